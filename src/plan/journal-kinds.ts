import { t } from '../base/language.ts';
import type { UnfinishedOperation } from './controller-state.ts';

/** A kind of entry in the journal, as its feature registers it. */
interface JournalKind {
  /** A plan also shows it for a run that is still going on, so the text must not claim an interruption. */
  describe(operation: UnfinishedOperation): string;
  /** Of the plan's warning. Default: `operation-unfinished`. */
  findingId?: string;
  /** Any verified replay finishes it: its changes are recorded before it starts, or it leaves nothing half done. */
  isFinishedByReplay?: true;
  /** Until then a replay still warns about it, because the replay cannot make its changes. */
  isReportedByReplay?: true;
}

export type JournalKinds = Readonly<Record<string, JournalKind>>;

const REPLAY: JournalKind = { describe: () => t`The profile has not been fully applied.`, isFinishedByReplay: true };

/** A later version may have recorded a kind that this one does not know. */
export const getJournalKind = ({ kind }: UnfinishedOperation, kinds: JournalKinds = {}): JournalKind =>
  kind === 'replay' ? REPLAY : (kinds[kind] ?? { describe: REPLAY.describe });
