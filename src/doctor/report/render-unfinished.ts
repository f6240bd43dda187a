/** An unfinished operation comes before the findings, which it may have caused. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { BLANK, command, head, more, type ReportInput, type ReportSection, text } from './sections.ts';

export function withUnfinished(report: ReportSection[], { diagnosis, full }: ReportInput): ReportSection[] {
  const { unfinished, findings } = diagnosis;
  if (unfinished === undefined) return report;
  const sections = [
    head('warn', cleanLine(unfinished.what)),
    { ...command(cleanLine(unfinished.command)), item: t`To continue:` },
    BLANK,
  ];
  const [first] = findings;
  if (full || !unfinished.isBlocking || first === undefined) return [...sections, ...report];
  return [...sections, text(t`Until then, expect findings such as: ${first.title}`), more(t`All findings`)];
}
