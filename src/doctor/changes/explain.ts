/** Adds to a diagnosis what has changed since the cluster last worked, and blames it if no cause explains the fault. */

import { uniq } from 'es-toolkit/array/uniq';
import { clean, cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { CauseId } from '../causes/ids.ts';
import { isStarting } from '../checks/answers.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { hasLostData } from '../fix/conditions.ts';
import { formatTime } from '../queries.ts';
import type { Diagnosis, Finding } from '../types.ts';
import type { Change } from './compare.ts';

/** The logged time of a fault may be off by a few seconds. */
const TOLERANCE_MS = 5_000;

/** Findings that say that a member is down, but not why. */
export const UNEXPLAINED: ReadonlySet<string> = new Set<CauseId>(['member-down', 'service-restarts', 'start-timeout']);
/** Id of the finding that blames what changed. */
export const CHANGED = 'changed-since-healthy';
/** A slow disk delays members but stops none, so it does not explain a member that is down. */
const SLOW_DISK: CauseId = 'slow-disk';

export function explainByChanges(diagnosis: Diagnosis, evidence: Evidence): Diagnosis {
  const { findings } = diagnosis;
  const { sinceHealthy: since } = evidence;
  const hasUnhealthyMember = evidence.members.some(({ sample }) => sample !== undefined && !sample.healthy);
  if (since === undefined || (findings.length === 0 && !hasUnhealthyMember)) return diagnosis;
  const sinceHealthy = {
    at: since.at,
    // Drops the fields that are only for internal use.
    changes: since.changes.map(({ isReplayed: _, isExpected: _expected, path: _path, what, ...each }) => ({
      ...each,
      what: cleanLine(what),
    })),
  };
  const rootFindings = findings.filter(({ certainty, under }) => certainty !== 'possible' && under === undefined);
  const unexplainedFindings = rootFindings.filter((finding) => isUnexplained(finding, evidence));
  const explainingFindings = rootFindings.filter(
    (finding) =>
      !unexplainedFindings.includes(finding) && (finding.id !== SLOW_DISK || unexplainedFindings.length === 0),
  );
  // A merely possible finding, such as a few slow requests, is no sign that a change has broken a cluster that works.
  const needsCause = hasUnhealthyMember || unexplainedFindings.length > 0;
  if (explainingFindings.length > 0 || !needsCause) return { ...diagnosis, sinceHealthy };
  const hosts = unexplainedFindings.flatMap((finding) => finding.hosts);
  // An expected change comes from a step that the wizard told the user to take, so it is never blamed.
  const unexpectedChanges = since.changes.filter(({ isExpected }) => !isExpected);
  // The changes on the hosts that are down, or all of them if no finding points to a host.
  const relatedChanges = unexpectedChanges.filter(
    ({ host = '' }) => unexplainedFindings.length === 0 || hosts.includes(host),
  );
  const suspects = listSuspects(relatedChanges, findFirstError(evidence, since.at));
  if (suspects.length === 0) return { ...diagnosis, sinceHealthy };
  const cause = buildFinding(suspects, since.at, unexplainedFindings);
  return {
    ...diagnosis,
    findings: [
      cause,
      ...findings.map((each) => (unexplainedFindings.includes(each) ? { ...each, under: cause.id } : each)),
    ],
    sinceHealthy,
  };
}

const isStopped = ({ notRunning }: MemberEvidence): boolean => /^inactive/.test(notRunning?.said ?? '');

/**
 * Whether a finding says only that a member is down, and a change may be the reason. That excludes a member that was
 * stopped on purpose, one whose start may wait for such a member, and one that has lost its data, which undoing a
 * change cannot bring back.
 */
function isUnexplained({ id, hosts }: Finding, { members }: Evidence): boolean {
  const hasReason = (member: MemberEvidence) =>
    isStopped(member) || (isStarting(member) && members.some(isStopped)) || hasLostData(member);
  return UNEXPLAINED.has(id) && members.some((member) => hosts.includes(member.name) && !hasReason(member));
}

/** The time of the first logged error since the cluster was healthy, by this computer's clock. */
function findFirstError({ lines, members }: Evidence, healthyAt: number): number | undefined {
  const skews = new Map(members.map(({ name, clock }) => [name, clock?.skewMs ?? 0]));
  const times = lines.flatMap(({ at, level, host = '' }) =>
    at !== undefined && (level === 'error' || level === 'fatal') ? at - (skews.get(host) ?? 0) : [],
  );
  const later = times.filter((at) => at > healthyAt);
  return later.length === 0 ? undefined : Math.min(...later);
}

/**
 * Lists the changes before the first error, the latest first and those without a time last. If there are none, all
 * changes count.
 */
function listSuspects(changes: readonly Change[], firstError = Number.POSITIVE_INFINITY): Change[] {
  const before = changes.filter(({ at = 0 }) => at <= firstError + TOLERANCE_MS);
  return (before.length > 0 ? before : changes).toSorted((a, b) => (b.at ?? 0) - (a.at ?? 0));
}

function buildFinding(suspects: readonly Change[], healthyAt: number, consequences: readonly Finding[]): Finding {
  const canReplayUndo = suspects.some((change) => change.isReplayed);
  const isAutomatic = canReplayUndo || consequences.some(({ fix }) => fix.by === 'replay');
  return {
    id: CHANGED,
    title: t`Something has changed since the cluster last worked`,
    certainty: 'likely',
    hosts: uniq(suspects.flatMap(({ host }) => host ?? [])).map(cleanLine),
    evidence: suspects.map((change) => clean(formatChange(change))),
    explanation: t`The cluster was working at ${formatTime(healthyAt)}. No known cause matches, so a change between then and the first error is probably responsible.`,
    fix: {
      words: [
        t`Undo the change if it was unintended.`,
        ...(canReplayUndo
          ? [t`A replay restores the cluster’s files and settings. It previews the changes first.`]
          : []),
      ],
      commands: [
        ...(canReplayUndo ? ['etcd-wizard replay PROFILE'] : []),
        // Read-only commands: the member's state and log.
        ...uniq(consequences.flatMap((each) => each.fix.commands)),
      ],
      ...(isAutomatic && { by: 'replay' as const }),
    },
  };
}

export function formatChange({ host, what, at }: Change): string {
  const text = host === undefined ? what : `${host}: ${what}`;
  return at === undefined ? text : t`${text} (${formatTime(at)})`;
}
