/**
 * Checks that a member comes back from a start as itself: in the same cluster, with its members and its data.
 * `waitForHealth` in `start.ts` passes every start through here, and `listDifferences` in `etcd/member-state.ts` makes
 * the comparison.
 */

import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import {
  type Baseline,
  type Difference,
  describeStop,
  findBaseline,
  hasOtherData,
  listDifferences,
} from '../../etcd/member-state.ts';
import type { Link } from '../../health/link.ts';
import { readMemberState, readMemberStates } from '../../health/member-state.ts';
import type { ClusterTarget } from '../../health/wait.ts';
import { isRestore } from '../../plan/allowed.ts';
import { forgetBeforeRestart, saveBeforeRestart } from '../../state/before-restart.ts';
import type { ApplyContext } from '../options.ts';
import { createDifferenceError } from '../verify/same-data.ts';
import { getTransport } from './context.ts';
import { hurryStop } from './hurry-stop.ts';

/** The state that each member must come back with after its start, by member name. */
export type Baselines = ReadonlyMap<string, Baseline>;

/** etcd transfers its leadership and closes its database. The unit allows a minute for that. */
const STOP_TIMEOUT_MS = 90_000;

/**
 * Reads the state that these members must come back with. Call it before any step that may stop them. It uses only what
 * the members report now: a member that differs gets stopped, so an outdated record would do harm.
 */
export async function readBaselines(
  { plan, operation, profile, state, signal }: ApplyContext,
  hosts: readonly string[],
  getTarget: () => Promise<ClusterTarget>,
): Promise<Baselines> {
  if (hosts.length === 0) return new Map();
  // A new or restored cluster has no earlier state to keep.
  if (plan.state === 'new' || isRestore(operation)) {
    await forgetBeforeRestart(state);
    return new Map();
  }
  const states = await readMemberStates(await getTarget(), signal);
  const baselines = new Map(hosts.map((host) => [host, findBaseline(host, states, profile.hosts.length)]));
  // The first baseline is saved, so that a later run can still compare if this one is interrupted.
  const [{ clusterId, revision } = {}] = baselines.values();
  if (clusterId !== undefined && revision !== undefined) await saveBeforeRestart(state, { clusterId, revision });
  return baselines;
}

/**
 * Compares each member as soon as it answers: one that has left the cluster would keep the wait for the quorum going for minutes.
 * @returns what to call after each poll of the members' connections; it throws WizardError `proof` (a failed
 *   verification) on a difference
 */
export function watchReturn(context: ApplyContext, baselines: Baselines): (links: readonly Link[]) => Promise<void> {
  const uncompared = new Map([...baselines].filter(([, { clusterId }]) => clusterId !== undefined));
  return async (links) => {
    for (const link of links) {
      const { name } = link.endpoint;
      const before = uncompared.get(name);
      const after = before && (await readMemberState(link));
      if (before === undefined || after === undefined) continue;
      const differences = listDifferences(before, after);
      if (differences.length > 0) throw await rejectMember(context, name, differences, [...baselines.keys()]);
      // The revision comes from a quorum read, so a member without a quorum is compared again at the next poll.
      if (!after.hasQuorum) continue;
      uncompared.delete(name);
      if (uncompared.size === 0) await forgetBeforeRestart(context.state);
    }
  };
}

/**
 * Returns the error for a member that came back different. If it has the wrong data, it is stopped first: the writes
 * that it accepts would be lost once the right data is back.
 */
async function rejectMember(
  context: ApplyContext,
  host: string,
  differences: readonly Difference[],
  started: readonly string[],
) {
  const member = { host, transport: context.transports.get(host) };
  if (!hasOtherData(differences)) return createDifferenceError(context, member, differences, t`The run stopped there.`);
  // Members that share a quorum share its revision, so a wrong revision stops all that were started.
  const hosts = differences.some(({ kind }) => kind === 'revision') ? started : [host];
  try {
    const stops = hosts.map(async (name) => {
      if (hosts === started) await hurryStop(context, name);
      await context.service.stop(getTransport(context, name), { timeoutMs: STOP_TIMEOUT_MS });
    });
    await Promise.all(stops);
  } catch (thrown) {
    const outcome = t`Clients can use the wrong data until you stop etcd. ${asWizardError(thrown).message}`;
    return createDifferenceError(context, member, differences, outcome);
  }
  return createDifferenceError(context, member, differences, describeStop(hosts));
}
