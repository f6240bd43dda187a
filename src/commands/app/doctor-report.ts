/** Formats a diagnosis for the app. */

import type { DoctorReport } from '../../../components/features/doctor/services.ts';
import { CATALOGUE } from '../../doctor/catalogue.ts';
import { requireHosts } from '../../doctor/fix/choose.ts';
import { listActionable } from '../../doctor/fix/repair.ts';
import { groupCommands } from '../../doctor/report/command-groups.ts';
import { buildMatrices } from '../../doctor/report/matrix.ts';
import { CHECK_CLIENT } from '../../doctor/report/next-step.ts';
import { buildReportSections } from '../../doctor/report/render.ts';
import { BLANK, type ReportSection } from '../../doctor/report/sections.ts';
import type { Finding } from '../../doctor/types.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Inspection } from '../doctor/diagnosis.ts';

/** The findings to act on. Possible causes count if there is nothing better. */
export function pickSure({ evidence, diagnosis: { findings } }: Inspection): readonly Finding[] {
  const sure = findings.filter(({ certainty }) => certainty !== 'possible');
  return sure.length > 0 ? listActionable(sure, evidence, CATALOGUE.causes) : findings;
}

const isClientCommand = (section?: ReportSection): boolean =>
  section?.kind === 'command' && section.text.endsWith(CHECK_CLIENT.replace('etcd-wizard', ''));

/** The app tests a client by a key, so the command for it goes, with the sentence that introduces it. */
const dropClientCommand = (sections: readonly ReportSection[]): ReportSection[] =>
  sections.filter((section, index) => !isClientCommand(section) && !isClientCommand(sections[index + 1]));

/** @param fix set if the app offers the automatic fix; `command` runs it from a shell */
export function buildReport(
  { environment }: CommandIo,
  title: string,
  { evidence, diagnosis }: Inspection,
  next: readonly string[],
  fix?: { command: string | undefined },
): DoctorReport {
  const first = requireHosts(diagnosis, evidence)[0]?.fix;
  const offersFix = fix !== undefined && (evidence.source === 'endpoints' ? first?.steps : first?.by) !== undefined;
  const input = { evidence, diagnosis, catalogue: CATALOGUE, next, environment, offersFix };
  return {
    title,
    findings: diagnosis.findings,
    summary: dropClientCommand(buildReportSections({ ...input, full: false })),
    details: dropClientCommand(buildReportSections({ ...input, full: true })),
    commands: groupCommands(pickSure({ evidence, diagnosis }), { ...input, fixCommand: fix?.command }),
    matrices: buildMatrices(evidence, diagnosis.findings, CATALOGUE),
  };
}

export function withLead(report: DoctorReport, notes: readonly ReportSection[]): DoctorReport {
  const lead = notes.length === 0 ? [] : [...notes, BLANK];
  return { ...report, summary: [...lead, ...report.summary], details: [...lead, ...report.details] };
}
