/**
 * Chooses the smallest automatic fix for the findings of a saved or embedded cluster. Other findings need manual steps.
 * Guard: a fix is offered only if its operation addresses a measured finding, as each cause's `isFixable` confirms.
 * Every such fix passes `chooseFix`.
 */

import { CATALOGUE } from '../catalogue.ts';
import type { CauseId } from '../causes/ids.ts';
import { canRepair, isSkipped } from '../checks/lost-hosts.ts';
import { findCause } from '../engine/finding.ts';
import type { Evidence } from '../evidence.ts';
import type { Diagnosis, Finding } from '../types.ts';
import { canReplace, isAboutLostMembers } from './conditions.ts';
import { buildRemediation, type Remediation } from './remediation.ts';

/** `renew-due` renews only expired certificates, `renew-all` issues every certificate again. */
export type FixRun = 'replay' | 'renew-due' | 'renew-all' | 'defrag' | 'replace';

export interface FixChoice {
  run: FixRun;
  /** The findings that the run fixes, in the order of the report. */
  findings: Finding[];
  /** What a replay has to fix beyond the cluster's own files. */
  remediation?: Remediation | undefined;
  /** The member to replace. */
  member?: string | undefined;
}

export interface FixLimits {
  /** Earlier runs, which did not fix the remaining findings. */
  tried?: readonly FixChoice[];
  /** The cluster has a profile: its CA and members can be replaced, unlike those of an embedded one, and its hosts have names. */
  isSaved?: boolean | undefined;
  /** A user confirms the plan. A script's `--yes` is no consent to delete old revisions or to replace a member. */
  isAttended?: boolean | undefined;
}

/** Fixed by renewing the certificates that are due. Revoked or weak ones are not due, so they need `renew-all`. */
const CAUSES_OF_DUE_RENEWAL: ReadonlySet<string> = new Set<CauseId>([
  'certificate-expired',
  'certificate-not-yet-valid',
  'host-renewal-failed',
]);

/** @returns undefined if no run of this program fixes any finding */
export function chooseFix(
  { evidence, diagnosis }: { evidence: Evidence; diagnosis: Pick<Diagnosis, 'findings'> },
  { tried = [], isSaved, isAttended }: FixLimits = {},
): FixChoice | undefined {
  const findings = adaptFixes(diagnosis, evidence);
  const runFixKinds: FixKind[] = ['replay', 'renew', 'clock', 'restart', 'peer-tls'];
  if (isSaved) runFixKinds.push('new-ca', 'names');
  // Whether a replay or a renewal ends the finding. The consequences of any other finding, such as a full database,
  // wait for its own fix.
  const isFixedByRun = ({ fix }: Finding) => runFixKinds.includes(fix.by);
  const rootFindings = findings.filter((each) => isRoot(each, findings, isFixedByRun));
  const listFixedBy = (kind: FixKind): Finding[] => rootFindings.filter(({ fix }) => fix.by === kind);
  const renewals = listFixedBy('renew');
  const dueRenewals = renewals.filter(({ id }) => CAUSES_OF_DUE_RENEWAL.has(id));
  // Without the member list it is not known whether the peer URLs need https, or only a configuration is outdated.
  const hasMemberList = evidence.members.some(({ memberList = [] }) => memberList.length > 0);
  const replays = rootFindings.filter(
    (each) => isFixedByRun(each) && !renewals.includes(each) && (hasMemberList || each.fix.by !== 'peer-tls'),
  );
  const buildReplay = (found: Finding[]): FixChoice => ({
    run: 'replay',
    findings: rootFindings.filter((each) => found.includes(each)),
    remediation: found.length === 0 ? undefined : buildRemediation(evidence, diagnosis),
  });
  const choices: FixChoice[] = [
    // A replay also renews expired certificates: one run for both.
    buildReplay(replays.length > 0 ? [...replays, ...dueRenewals] : []),
    { run: 'renew-due', findings: replays.length > 0 ? [] : dueRenewals },
    { run: 'renew-all', findings: renewals.filter((each) => !dueRenewals.includes(each)) },
    // These two are for findings that remain after one of the above was tried.
    { run: 'renew-due', findings: dueRenewals },
    buildReplay(renewals),
  ];
  const isUntried = (choice: FixChoice) => choice.findings.length > 0 && !isTried(choice, tried);
  const usualChoice = choices.find(isUntried);
  if (!isSaved || !isAttended) return usualChoice;
  const member = evidence.members.find(({ name }) => listFixedBy('replace')[0]?.hosts.includes(name))?.name;
  const attendedChoices: FixChoice[] = [
    { run: 'replace', findings: listFixedBy('replace'), member },
    { run: 'defrag', findings: listFixedBy('defrag') },
  ];
  // The finding that the report shows first gets the first run.
  const rank = (choice: FixChoice) => rootFindings.findIndex((each) => choice.findings.includes(each));
  return [...(usualChoice ? [usualChoice] : []), ...attendedChoices.filter(isUntried)].sort(
    (one, other) => rank(one) - rank(other),
  )[0];
}

type FixKind = Finding['fix']['by'];

/** Whether this fix has run before. A replay counts as a new one if it moves drop-ins aside that no earlier one did. */
function isTried(choice: FixChoice, tried: readonly FixChoice[]): boolean {
  const same = tried.filter(({ run, member }) => run === choice.run && member === choice.member);
  const movedAside = same.flatMap(listDropIns);
  return same.length > 0 && listDropIns(choice).every((each) => movedAside.includes(each));
}

const listDropIns = ({ remediation }: FixChoice): string[] =>
  (remediation?.dropIns ?? []).map(({ host, path }) => `${host} ${path}`);

/** Whether no finding above it needs other steps: a replay does not fix the consequences of a full disk. */
function isRoot(finding: Finding, findings: readonly Finding[], isFixedByRun: (finding: Finding) => boolean): boolean {
  const above = findings.find(({ id }) => id === finding.under);
  if (above === undefined || above.certainty === 'possible') return true;
  return isFixedByRun(above) && isRoot(above, findings, isFixedByRun);
}

/**
 * Clears `fix.by` where the automatic fix cannot help in this cluster. For example, a run changes nothing on a host
 * that it skips, and no names on this computer.
 */
export function adaptFixes({ findings }: Pick<Diagnosis, 'findings'>, evidence: Evidence): Finding[] {
  const { members } = evidence;
  const isRepairPossible = canRepair(evidence);
  const absentHosts = members.filter(isSkipped).map(({ name }) => name);
  const isReached = (host: string) => members.some(({ name, facts }) => name === host && facts !== undefined);
  const isManual = (finding: Finding): boolean => {
    const { id, fix, hosts, certainty } = finding;
    // Only a measured fault justifies a run.
    if (fix.by === undefined || certainty === 'possible') return true;
    if (findCause(CATALOGUE.causes, id)?.isFixable?.(finding, evidence) === false) return true;
    if (!isRepairPossible && (fix.by !== 'renew' || members.some(({ answersAs }) => answersAs))) return true;
    if (hosts.length === 0) return false;
    if (hosts.every((host) => absentHosts.includes(host))) return true;
    return fix.by === 'names' && !hosts.some(isReached);
  };
  const chooseFixKind = (finding: Finding): FixKind => {
    if (isManual(finding)) return undefined;
    if (finding.fix.by !== 'replay' || !isAboutLostMembers(finding, evidence)) return finding.fix.by;
    return canReplace(finding, evidence) ? 'replace' : undefined;
  };
  return findings.map((each) => ({ ...each, fix: { ...each.fix, by: chooseFixKind(each) } }));
}
