/** Starts a member with its previous settings if it does not return with the new ones, or says why that is not done. */

import { asWizardError, type ErrorCode, type WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { COMPARISON } from '../../etcd/member-state.ts';
import { sampleCluster } from '../../health/wait.ts';
import { type Fallback, listChangedSettings } from '../../plan/fallback.ts';
import type { StartAction, Turn } from '../../plan/rounds.ts';
import type { ApplyContext } from '../options.ts';
import { showDefinition } from '../verify/same-data.ts';
import { putFiles } from './files.ts';
import { getHealthTarget } from './start.ts';

/** With any other error, the member may be fine, or its host out of reach. */
const FAILED_STARTS: readonly ErrorCode[] = ['start', 'timeout', 'quorum'];

const describeObstacle = (fallback: Exclude<Fallback, 'previous-settings'>): string =>
  ({
    'nothing-written': t`This run changed none of its files, so there is nothing to put back.`,
    'same-settings': t`This run changed none of its settings, so there are none to put back.`,
    'was-down': t`Its previous files were not put back, because it was not working before this run either.`,
    'new-version': t`Putting its previous files back is not safe, because a new minor version of etcd may convert its data.`,
    'new-identity': t`Its previous files were not put back: they no longer match its data or its place in the cluster.`,
    'new-trust': t`Its previous files were not put back: they could admit certificates that must be refused.`,
    'unsafe-settings': t`Its previous files were not put back: they were missing, or not safe to start it with.`,
  })[fallback];

/**
 * The run fails either way, so nothing records the new settings as applied.
 * @param start starts the member and waits for it
 * @throws WizardError of the failed start, with what became of the member
 */
export async function startOrGoBack(
  context: ApplyContext,
  turn: Turn & { start: StartAction },
  start: (action: StartAction) => Promise<void>,
): Promise<void> {
  try {
    await start(turn.start);
  } catch (thrown) {
    const error = asWizardError(thrown);
    const fallback = context.plan.fallbacks?.[turn.start.id];
    if (fallback === undefined || !FAILED_STARTS.includes(error.code) || (await hasReturned(context, turn.host)))
      throw error;
    // A pod's previous manifest also names its previous release.
    const startAgain = () => start({ ...turn.start, version: undefined });
    if (fallback === 'previous-settings') throw await goBack(context, turn, startAgain, error);
    const next = fallback === 'nothing-written' ? [...error.next, ...adviseOnDefinition(context, turn)] : error.next;
    throw addOutcome(error, describeObstacle(fallback), next);
  }
}

/** The wait may have failed because of another member. */
async function hasReturned(context: ApplyContext, host: string): Promise<boolean> {
  const target = await getHealthTarget(context);
  const { members } = await sampleCluster({ ...target, members: target.members.filter(({ name }) => name === host) });
  return members.some(({ sample }) => sample.quorumRead);
}

function adviseOnDefinition({ profile, transports, embedded }: ApplyContext, { host }: Turn): string[] {
  if (embedded) return [];
  return [t`Check how the host starts etcd, and correct that:`, ...showDefinition(profile, transports.get(host))];
}

/** @param error has etcd's reason, which the next start would push out of the log */
async function goBack(
  context: ApplyContext,
  turn: Turn,
  start: () => Promise<void>,
  error: WizardError,
): Promise<WizardError> {
  const { host, steps } = turn;
  context.emit({ type: 'waiting', host, reason: t`did not return: putting its previous settings back` });
  for (const action of steps.filter((each) => each.kind === 'files')) {
    const files = listChangedSettings([action]).map(({ before = '', ...file }) => ({
      ...file,
      content: { kind: 'text' as const, text: before },
    }));
    const { versioned, whileStopped, expiredKeys, ...rest } = action;
    try {
      await putFiles(context, { ...rest, files, leaves: [], folders: [], enable: false });
    } catch (thrown) {
      return explainSecondFailure(error, thrown, t`Its previous settings could not be put back.`, error.next);
    }
  }
  try {
    await start();
  } catch (thrown) {
    const text = t`Its previous settings were put back, but it does not return with those either.`;
    return explainSecondFailure(error, thrown, text, [...error.next, ...adviseOnDefinition(context, turn)]);
  }
  const fields = context.plan.changes?.map(({ field }) => field) ?? [];
  const kept =
    fields.length > 0
      ? t`The profile still has the change to ${formatList(fields)}.`
      : t`The profile still asks for the settings that failed.`;
  const next = [t`Correct the profile:`, `etcd-wizard profile edit ${context.profileArg}`];
  return addOutcome(error, `${t`Its previous settings were put back, and it is running again.`} ${kept}`, next);
}

/** On a line of its own, since etcd's reason is long. */
const addOutcome = (error: WizardError, outcome: string, next: readonly string[]): WizardError =>
  error.extend({ why: `\n${outcome}`, next });

function explainSecondFailure(first: WizardError, thrown: unknown, text: string, next: readonly string[]): WizardError {
  const second = asWizardError(thrown);
  if (second.code === 'interrupted' || second.step === COMPARISON) return second;
  return addOutcome(first, `${text} ${second.message}`, next).extend({ evidence: second.evidence });
}
