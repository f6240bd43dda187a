/**
 * The last lines of the answer to a pasted text: the command that checks and repairs it, or why the doctor cannot log
 * in.
 */

import { explainOutOfReach, explainRepair, PASTE_MORE, showsFault } from './next-step.ts';
import { command, type ReportInput, type ReportSection, text } from './sections.ts';

/** @returns no sections if there is no repair command to suggest, and the text is not from a platform without a login */
export function reportEnding({ evidence, diagnosis, repairCommand }: ReportInput): ReportSection[] {
  if (repairCommand !== undefined)
    return [text(explainRepair(repairCommand, !showsFault(diagnosis))), command(repairCommand)];
  const reason = explainOutOfReach(evidence);
  return reason === undefined ? [] : [text(reason), command(PASTE_MORE)];
}
