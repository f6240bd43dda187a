/**
 * Adds the `rescue` command to a report. It comes after the findings, because the doctor cannot know whether the
 * missing hosts will return.
 */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { BLANK, command, type ReportInput, type ReportSection, text } from './sections.ts';

export function withRescue(report: ReportSection[], { diagnosis: { rescue } }: ReportInput): ReportSection[] {
  if (rescue === undefined) return report;
  const hosts = formatList(rescue.hosts, t`is`, t`are`);
  // The `more` section, the footer that points to the full report, stays last.
  return [
    ...report.filter(({ kind }) => kind !== 'more'),
    BLANK,
    text(t`If ${hosts} gone for good, rebuild the cluster from the data that is left:`),
    command(rescue.command),
    ...report.filter(({ kind }) => kind === 'more'),
  ];
}
