/**
 * The journal lists the operations that have begun and not finished. Each feature says here how its kind of entry is
 * described and finished.
 */
import { t } from '../base/language.ts';
import type { UnfinishedOperation } from './controller-state.ts';

/** A kind of entry in the journal, as its feature registers it. */
interface JournalKind {
  /** A plan also shows it for a run that is still going on, so the text must not claim an interruption. */
  describe(operation: UnfinishedOperation): string;
  /** The id of the plan's warning about the entry. Default: `operation-unfinished`. */
  findingId?: string;
  /**
   * Any successful replay (a run that applies the whole profile) counts as finishing the operation. Set this if the
   * operation stores its changes before it starts, so that a replay applies them, or if it leaves nothing half done.
   */
  isFinishedByReplay?: true;
  /** The replay's plan still warns about the entry, because the replay cannot make the operation's changes. */
  isReportedByReplay?: true;
}

export type JournalKinds = Readonly<Record<string, JournalKind>>;

const REPLAY: JournalKind = { describe: () => t`The profile has not been fully applied.`, isFinishedByReplay: true };

/** A later release may have recorded a kind that this one does not know. It is described like a replay. */
export const getJournalKind = ({ kind }: UnfinishedOperation, kinds: JournalKinds = {}): JournalKind =>
  kind === 'replay' ? REPLAY : (kinds[kind] ?? { describe: REPLAY.describe });
