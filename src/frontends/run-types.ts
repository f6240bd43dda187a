/** How a run starts and ends, for all front ends. */

import { t } from '../base/language.ts';
import type { RunContext } from '../plan/interaction.ts';

export interface RunEnd {
  outcome: 'healthy' | 'saved' | 'removed' | 'nothing-to-do' | 'declined';
  /** Printed after the run. The first line is its headline: what was achieved. Details and next steps follow. */
  summary: string[];
  /** Hosts that a repair has left out, which makes its result partial. */
  skipped?: string[] | undefined;
  /** Ids of what was asked for and not done, such as `client-outdated`. Any of them makes the exit code 4. */
  undone?: string[] | undefined;
  /** The run has verified that the hosts match the whole profile. */
  meetsProfile?: boolean | undefined;
  /** The run has finished an operation that an earlier one began. */
  isResumed?: boolean | undefined;
}

/** The user went back before anything was done. */
export const DECLINED: RunEnd = { outcome: 'declined', summary: [t`Nothing was changed.`] };

/** @throws the error that made the run fail */
export type StartRun = (run: RunContext) => Promise<RunEnd>;
