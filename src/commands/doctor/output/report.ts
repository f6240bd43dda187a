/** Prints a diagnosis on the command line, as text or JSON, and derives the exit code from it. */

import { EXIT, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { CATALOGUE } from '../../../doctor/catalogue.ts';
import type { Evidence } from '../../../doctor/evidence.ts';
import { chooseFix, type FixChoice } from '../../../doctor/fix/choose.ts';
import { describeChoice } from '../../../doctor/fix/repair.ts';
import { fixWithoutProfile, fixWithProfile } from '../../../doctor/fix/select.ts';
import type { Inspection } from '../../../doctor/inspection.ts';
import { buildMatrices } from '../../../doctor/report/matrix.ts';
import { buildReportSections } from '../../../doctor/report/render.ts';
import type { Diagnosis, Finding } from '../../../doctor/types.ts';
import { decideVerdict, type VerdictInput } from '../../../doctor/verdict.ts';
import { isUnseen } from '../../../doctor/verdict-queries.ts';
import { formatJsonLine } from '../../../frontends/headless.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { writeBundle } from './bundle.ts';
import { formatDiagnosis } from './text.ts';

const mapFindings = (diagnosis: Diagnosis, change: (finding: Finding) => Finding): Diagnosis => ({
  ...diagnosis,
  findings: diagnosis.findings.map(change),
  harmless: diagnosis.harmless.map(change),
});

/** Switches the fixes to this program's commands for the given profile. */
export const fillProfileName = (diagnosis: Diagnosis, profile: string): Diagnosis =>
  mapFindings(diagnosis, (finding) => fixWithProfile(finding, quote(profile)));

export const dropProfileCommands = (diagnosis: Diagnosis): Diagnosis => mapFindings(diagnosis, fixWithoutProfile);

/**
 * Fills in the profile's name if a pasted log is about a saved cluster.
 * @param next the suggested commands; the name is taken from `etcd-wizard doctor NAME` among them
 */
export function nameCluster(diagnosis: Diagnosis, next: readonly string[]): Diagnosis {
  const [savedName] = next.flatMap((each) => /^etcd-wizard doctor ([a-z0-9-]+)$/.exec(each)?.[1] ?? []);
  return savedName === undefined ? dropProfileCommands(diagnosis) : fillProfileName(diagnosis, savedName);
}

export interface ReportInput {
  evidence: Evidence;
  diagnosis: Diagnosis;
  /** Commands that would confirm the cause. */
  next: string[];
  /** Path of the support bundle. */
  bundle?: string | undefined;
  /** The profile's content, for the support bundle. */
  profile?: unknown;
  /** The name of a saved cluster, whose findings `--fix` may repair. */
  name?: string;
  /** The command that applies the first finding's fix. Default: `doctor NAME --fix`, if that fix is automatic. */
  fixCommand?: string | undefined;
  /** For a pasted text: the command that checks its cause and repairs it. */
  repairCommand?: string | undefined;
  /** The command that goes on to the failing client, shown if no member has a fault. It is not part of the JSON. */
  checkCommand?: string | undefined;
  /** A prompt follows the report. */
  isQuestionNext?: boolean | undefined;
  /** The automatic fix whose plan is shown after the report. */
  nextFix?: FixChoice | undefined;
}

/** Whether no member has a fault of its own. Guesses, and log lines about rejected clients, do not count. */
export const areMembersSound = ({ diagnosis }: { diagnosis: Diagnosis }): boolean =>
  diagnosis.findings.every(({ certainty, isOnlyLogged }) => certainty === 'possible' || isOnlyLogged === true);

/** @returns what the chosen fix does; undefined unless it is for the first finding, which a short report shows */
export function describePlannedFix(
  { evidence, diagnosis }: Inspection,
  choice: FixChoice | undefined,
): string | undefined {
  if (choice === undefined || choice.findings[0]?.id !== diagnosis.findings[0]?.id) return undefined;
  return describeChoice(choice, evidence, CATALOGUE.causes);
}

const hasAutomaticFix = ({ evidence, diagnosis: { findings } }: ReportInput): boolean =>
  chooseFix({ evidence, diagnosis: { findings: findings.slice(0, 1) } }, { isSaved: true }) !== undefined;

/**
 * Returns the `--fix` command if it could fix the first finding unattended. Other operations have their own command in
 * the finding.
 */
function findFixCommand(input: ReportInput): string | undefined {
  if (input.name === undefined || !hasAutomaticFix(input)) return undefined;
  return `etcd-wizard doctor ${quote(input.name)} --fix`;
}

/** A script must not take a client check without a single connection for a success. */
function findUntestedError({ client, gaps }: Diagnosis): WizardError | undefined {
  if (client?.verdict !== 'unchecked' || client.endpoints.length > 0) return undefined;
  const place = client.file ?? t`the input`;
  return new WizardError('bad-input', t`No etcd endpoint was found in ${place}.`, { why: gaps.join(' ') });
}

/** Prints a diagnosis. @returns 0 nothing found, 5 a fault, 6 nothing seen, 65 a client without an endpoint to test */
export async function printReport(io: CommandIo, input: ReportInput): Promise<number> {
  const { evidence, diagnosis, next, bundle, repairCommand } = input;
  const matrices = buildMatrices(evidence, diagnosis.findings, CATALOGUE);
  const fixCommand = input.fixCommand ?? findFixCommand(input);
  const formatReport = (full: boolean, width?: number) =>
    formatDiagnosis(
      buildReportSections({
        evidence,
        diagnosis,
        catalogue: CATALOGUE,
        full,
        next,
        fixCommand,
        // The report ends with one command, so the check of the client takes the place of a repair command.
        repairCommand: repairCommand ?? (areMembersSound(input) ? input.checkCommand : undefined),
        plannedFix: describePlannedFix(input, input.nextFix),
        isQuestionNext: input.isQuestionNext,
        environment: io.environment,
      }),
      full ? matrices : [],
      width,
    );
  const error = findUntestedError(diagnosis);
  if (io.flags.json)
    io.out(formatJsonLine({ ...toDiagnosisJson(input), matrices, next, repairCommand, ...error?.toJSON() }));
  else {
    // Not wrapped in a pipe, so that grep finds whole sentences.
    const width = io.stdout.isTTY ? Math.min(io.stdout.columns ?? 80, 110) - 1 : undefined;
    for (const line of formatReport(io.flags.verbose, width)) io.out(line, 'as-is');
  }
  if (bundle !== undefined) await writeBundle(io, bundle, { ...input, report: formatReport(true, 100) });
  return error?.exitCode ?? getExitCode(evidence, diagnosis);
}

export const toDiagnosisJson = (inspection: VerdictInput) => ({
  ...inspection.diagnosis,
  verdict: decideVerdict(inspection),
});

/** A partial check exits with 0, unless it saw nothing, left out a crashed etcd, or lacked access to a host. */
export function getExitCode(evidence: Evidence, diagnosis: Diagnosis): number {
  const verdict = decideVerdict({ evidence, diagnosis });
  if (verdict.result === 'fails') return EXIT.findings;
  const isUnknown = isUnseen(verdict, 'etcd') || evidence.hasCrashedCluster || hasSeenNothing(evidence);
  return isUnknown || lacksAccess(evidence) ? EXIT.unknown : EXIT.ok;
}

function lacksAccess({ source, members }: Evidence): boolean {
  return members.some(({ host, sshError }) => {
    // The user has decided that a withheld host gets no login.
    if (source === 'profile') return sshError !== undefined && sshError !== 'host-withheld';
    // Without a profile, the doctor also tries logins that the user has not named, so only sudo counts. A member has a
    // host once its login has succeeded.
    return sshError === 'privilege' || (sshError === 'no-terminal' && host !== undefined);
  });
}

/** Whether no host could be read, and no port of etcd was tried. */
function hasSeenNothing({ source, members, dials }: Evidence): boolean {
  const isPastedLog = source === 'lines';
  if (isPastedLog || members.length === 0 || dials.length > 0) return false;
  return members.every(({ process, sample }) => process === undefined && sample === undefined);
}
