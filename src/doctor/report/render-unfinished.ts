/** A running or unfinished operation comes before the findings, which it may have caused. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { BLANK, command, head, more, type ReportInput, type ReportSection, text } from './sections.ts';

export function withUnfinished(report: ReportSection[], { diagnosis, full }: ReportInput): ReportSection[] {
  const { unfinished, running, findings } = diagnosis;
  const [first] = findings;
  if (running !== undefined) {
    const lead = [head('warn', running.what), BLANK];
    // A run that only waits for an external CA has changed nothing, and may wait for days.
    if (full || unfinished === undefined || first === undefined) return [...lead, ...report];
    return [...lead, text(t`Until it ends, expect findings such as: ${first.title}`), more(t`All findings`)];
  }
  if (unfinished === undefined) return report;
  const sections = [
    head('warn', cleanLine(unfinished.what)),
    { ...command(cleanLine(unfinished.command)), item: t`To continue:` },
    BLANK,
  ];
  if (full || !unfinished.isBlocking || first === undefined) return [...sections, ...report];
  return [...sections, text(t`Until then, expect findings such as: ${first.title}`), more(t`All findings`)];
}
