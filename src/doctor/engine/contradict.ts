/** Takes back what newer facts of the same text contradict. One sentence about it stays in the report. */
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listLater, nameHost, nameSubject } from '../printed/later.ts';
import { findAnswer } from '../rules/client-tls-settings.ts';
import {
  alarmIsOff,
  certificateHasName,
  certificateHasUsages,
  certificateIsValid,
  chainIsVerified,
  clientIsServed,
  clusterIsHealthy,
  diskHasSpace,
  type Exclusion,
  endedEtcdIsRunning,
  etcdIsRunning,
  fileExists,
  fileIsReadable,
  folderIsWritable,
  hostHasAddress,
  memberIsListed,
  nameResolves,
  portHasTls,
  portIsFree,
  portIsOpen,
  refusingMemberIsHealthy,
} from '../rules/contradictions.ts';
import type { Cause, Observation, Symptom } from '../types.ts';

/** Causes and symptoms by what takes them back. A refused certificate is not over because etcd runs. */
const EXCLUSIONS: readonly (readonly [ids: string, Exclusion])[] = [
  ['file-missing', fileExists],
  ['file-unreadable', fileIsReadable],
  ['data-dir-not-writable', folderIsWritable],
  ['disk-full', diskHasSpace],
  ['address-not-local', hostHasAddress],
  ['name-unknown address-mistyped', nameResolves],
  ['server-san-missing peer-san-missing peer-source-not-in-san certificate-without-san', certificateHasName],
  ['certificate-expired certificate-not-yet-valid ca-expired dates-alert', certificateIsValid],
  ['server-without-client-auth peer-without-client-auth', certificateHasUsages],
  ['wrong-ca ca-same-name-other-key ca-not-a-ca ca-file-empty intermediate-missing unknown-ca-alert', chainIsVerified],
  ['wrong-ca intermediate-missing ca-file-empty', refusingMemberIsHealthy],
  ['port-in-use', portIsFree],
  ['tls-off-despite-files', portHasTls],
  ['member-down listens-elsewhere connection-refused', portIsOpen],
  ['quota-exceeded data-inconsistent', alarmIsOff],
  ['member-removed member-not-added member-not-started', memberIsListed],
  [
    'file-missing file-unreadable ca-file-empty key-pair-incomplete key-mismatch key-not-parsable certificate-not-pem wrong-file-content ca-not-a-ca advertised-client-url-wrong',
    endedEtcdIsRunning,
  ],
  [
    'port-in-use address-not-local url-invalid unsupported-arch wrong-binary nesting-forbidden service-environment container-failed unknown-flag flag-value setting-given-twice config-file-invalid initial-cluster-mismatch no-existing-cluster member-not-added peer-url-not-registered already-bootstrapped data-dir-not-writable data-dir-is-file data-dir-locked database-damaged disk-full service-restarts start-timeout host-restarted member-removed member-down',
    etcdIsRunning,
  ],
  [
    'member-down peer-unreachable silent-port listens-elsewhere member-not-started reconfiguration-refused version-incompatible no-quorum publish-timeout peer-inactive peer-eof connection-refused handshake-cut connection-closed client-gives-no-reason deadline-exceeded write-failed',
    clusterIsHealthy,
  ],
];

/** Ids of the table, for its test. */
export const EXCLUDED_IDS: readonly string[] = EXCLUSIONS.flatMap(([ids]) => ids.split(' '));

/**
 * @param lines later ones may tell of the same fault
 * @returns what the text shows instead; undefined if the suspicion holds
 */
export function findContradiction(
  suspect: Observation,
  evidence: Evidence,
  lines: readonly LogLine[] = [],
): string | undefined {
  const answer = findAnswer(suspect, evidence);
  if (answer !== undefined) return answer;
  const later = listLater(suspect, evidence, lines);
  const exclusions = EXCLUSIONS.filter(([ids]) => ids.split(' ').includes(suspect.id)).map(([, exclude]) => exclude);
  if (later.length === 0) return undefined;
  return [...exclusions, clientIsServed]
    .map((exclude) => exclude(later, suspect, evidence))
    .find((shown) => shown !== undefined);
}

/** Whether a sign of a contradicted cause is over with it: it is about the same host, and the text shows the end of both. */
export function isOverWith(cause: Observation, sign: Observation, evidence: Evidence): boolean {
  const hosts = (cause.lines ?? []).map((line) => nameSubject(cause, line, evidence));
  const isSame = (sign.lines ?? []).every((line) => {
    // An alert comes from the other end, which may be at fault itself.
    const ends = [nameSubject(sign, line, evidence), isAlert(line) ? nameHost(line.remote, evidence) : undefined];
    return ends.some((host) => host !== undefined && hosts.includes(host));
  });
  return isSame && findContradiction(cause, evidence, sign.lines) !== undefined;
}

const isAlert = ({ error, remote }: LogLine): boolean => remote !== undefined && error.startsWith('remote error: ');

interface Sorted {
  left: Observation[];
  contradicted: Observation[];
  /** A sentence about each contradiction. */
  past: string[];
}

export function dropContradicted(
  observations: readonly Observation[],
  known: readonly (Cause | Symptom)[],
  evidence: Evidence,
): Sorted {
  const sorted: Sorted = { left: [], contradicted: [], past: [] };
  const answers = observations.map((observation) => findContradiction(observation, evidence));
  // Of two rules that match one line, only one may know the file or the port that it is about.
  const isOver = ({ id, lines = [] }: Observation): boolean =>
    lines.length > 0 &&
    observations.some(
      (other, index) =>
        answers[index] !== undefined && other.id === id && lines.every((line) => other.lines?.includes(line)),
    );
  for (const [index, observation] of observations.entries()) {
    const shown = answers[index];
    if (shown === undefined) {
      (isOver(observation) ? sorted.contradicted : sorted.left).push(observation);
      continue;
    }
    sorted.contradicted.push(observation);
    const about = known.find(({ id }) => id === observation.id);
    const title = about === undefined ? observation.id : 'title' in about ? about.title : about.example;
    sorted.past.push(cleanLine(t`"${title}" was reported, but further down the text shows: ${shown}`));
  }
  return sorted;
}
