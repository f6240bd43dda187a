/**
 * The engine's entry point, which brings the hosts to the state of a profile: it connects, sets waiting edits aside,
 * opens the CA and runs the phases. "Waiting edits" are changes to the profile that this operation leaves to a later
 * replay, the run that applies the whole profile.
 */

import { asWizardError, WizardError } from '../base/errors.ts';
import type { HostFacts } from '../base/facts.ts';
import { formatStamp } from '../base/format.ts';
import type { Transport } from '../hosts/transport.ts';
import { listNeededEdits } from '../plan/applied/needed-edits.ts';
import type { PlanInput } from '../plan/input.ts';
import { type Difference, withoutOverlapping } from '../profile/differences.ts';
import { waitForCertificates } from './await-certificates.ts';
import { addProgress, markRetry } from './failures.ts';
import { pickMembers } from './gather.ts';
import { toUnreachableHosts } from './host-errors.ts';
import type { ConvergeOptions } from './options.ts';
import { type ConvergeResult, type RoundResult, runPhases } from './phases.ts';
import { createPlanner, type PlanNow } from './planner.ts';
import { recordHealthy } from './record-healthy.ts';
import { findWaitingEdits, withoutWaitingEdits } from './scope.ts';
import { toSummary } from './summary.ts';
import { listUndone } from './undone.ts';
import { shareRecord } from './write-record.ts';

export type { ConvergeResult };

/**
 * @returns `declined` also after a dry run
 * @throws WizardError `preflight` if a finding stops the plan; the error of a failed step, or `partly-applied` if hosts were
 *   changed before it; `waiting` for certificates of an external CA; `interrupted`
 */
export async function converge(options: ConvergeOptions): Promise<ConvergeResult> {
  for (;;) {
    const result = await connectAndRun(options);
    if (result.outcome !== 'waiting') return result;
    await waitForCertificates(options, result.waiting);
  }
}

/** By host: its open connection, or why it could not be opened. */
type Connections = Map<string, Transport | WizardError>;

async function connectAndRun(givenOptions: ConvergeOptions): Promise<RoundResult> {
  const connections: Connections = new Map();
  const connect = async (options: ConvergeOptions) => {
    const triedHosts = [...connections.keys()];
    for (const [host, result] of await options.connect(triedHosts)) connections.set(host, result);
    return splitConnections(connections).transports;
  };
  try {
    let edits = await findWaitingEdits(givenOptions, connect);
    for (;;) {
      const options = await withoutWaitingEdits(givenOptions, edits);
      await connect(options);
      const result = await planAndRun(options, connections);
      if (result.outcome !== 'needs-edits') return result;
      // The plan is blocked without some of the waiting edits, so the run plans again with them.
      edits = {
        waitingEdits: withoutOverlapping(edits.waitingEdits, result.edits),
        neededEdits: [...edits.neededEdits, ...result.edits],
      };
    }
  } catch (thrown) {
    const error = asWizardError(thrown);
    // An interruption after a change already carries the progress, with a command in `next`.
    const wasInterruptedBeforeChanges = error.code === 'interrupted' && error.next.length === 0;
    if (wasInterruptedBeforeChanges) throw addProgress(error, new Set(), givenOptions);
    throw markRetry(error, givenOptions);
  } finally {
    const { transports } = splitConnections(connections);
    await Promise.all([...transports.values()].map((transport) => transport.close().catch(() => undefined)));
  }
}

function splitConnections(connections: Connections) {
  const transports = new Map<string, Transport>();
  const errors = new Map<string, WizardError>();
  for (const [host, result] of connections) {
    if (result instanceof WizardError) errors.set(host, result);
    else transports.set(host, result);
  }
  return { transports, errors };
}

/** The result of a plan that is blocked without these waiting edits. Nothing has been shown or changed yet. */
interface NeededEdits {
  outcome: 'needs-edits';
  edits: Difference[];
}

async function planAndRun(givenOptions: ConvergeOptions, connections: Connections): Promise<RoundResult | NeededEdits> {
  const { transports, errors } = splitConnections(connections);
  // An operation may change the options before planning, to decide which hosts take part.
  const settled = (await givenOptions.operation.settle?.(givenOptions, transports)) ?? givenOptions;
  const options = { ...settled, clients: await settled.openClients?.() };
  const unreachableHosts = toUnreachableHosts(pickMembers(options.profile, errors));
  const stamp = formatStamp(options.now());
  const caSource = await options.authority(transports);
  try {
    let facts: readonly HostFacts[] = [];
    const onPlanned = (input: PlanInput) => {
      facts = input.facts;
      options.onPlanned?.(input);
    };
    const planner = await createPlanner({ ...options, onPlanned }, transports, unreachableHosts, caSource, stamp);
    const firstPlan = await planner();
    const edits = listNeededEdits(firstPlan, options.history?.waitingEdits ?? []);
    if (edits.length > 0) return { outcome: 'needs-edits', edits };
    // The phases start with the plan that was just made, instead of reading the hosts again.
    const unusedPlans = [firstPlan];
    const planNow: PlanNow = async (...args) => unusedPlans.pop() ?? planner(...args);
    const members = pickMembers(options.profile, transports);
    const result = await runPhases({ options, transports, members, source: caSource, planNow, stamp });
    const unwritten =
      result.outcome === 'declined'
        ? []
        : await shareRecord(options, members, 'plan' in result ? result.plan : firstPlan);
    if (result.outcome === 'waiting') return result;
    result.summary.push(...toSummary(unwritten));
    const missed = [...listUndone(options.operation, result.plan, options.clients?.warnings), ...unwritten];
    if (missed.length > 0) result.missed = missed;
    if (result.outcome === 'declined') return result;
    if (result.plan.skipped) return { ...result, skipped: result.plan.skipped.hosts };
    // The hosts' healthy state is saved as a baseline for the doctor. After changes, `runPhases` has done that. Without
    // changes, the facts that were read for the plan still hold. A cluster that is taken down gets none.
    if (result.outcome === 'nothing-to-do' && !result.plan.isUninstall) await recordHealthy(options, facts);
    return result;
  } finally {
    await caSource.close().finally(() => options.clients?.close());
  }
}
