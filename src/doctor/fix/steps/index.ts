/**
 * Builds one fix for all TLS faults of a cluster without a profile. It compares what each member has with what the handshakes need,
 * so it also repairs a fault that another one hides.
 */

import { cleanLine } from '../../../base/clean.ts';
import { formatList, formatStamp } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import type { CauseId } from '../../causes/ids.ts';
import { getTrueTime } from '../../checks/clocks.ts';
import { detectOutdatedCa } from '../../checks/trust.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import { CLIENT, getSettingValue, hasKnownSettings, isSameCluster } from '../../queries.ts';
import type { Diagnosis, Finding, FixStep } from '../../types.ts';
import { planAccess } from './access.ts';
import { chooseAuthorities, isClientSound } from './authority.ts';
import { planCaFiles } from './ca-files.ts';
import { type Cluster, createChange, type Fault, type MemberChange, NoStepsError } from './change.ts';
import { editSettings } from './edit-settings.ts';
import { listFileSteps } from './file-steps.ts';
import { planKeyPairs } from './key-pairs.ts';
import { preferKubeadm } from './kubeadm.ts';
import { countMembers, listRestartSteps } from './restart-steps.ts';
import { listTlsPorts, planSchemes, type Registration } from './schemes.ts';
import { formatSteps, type HostStep } from './shell.ts';

/** The findings that end when a fault of that kind is repaired. */
const CAUSES: Record<Fault, readonly CauseId[]> = {
  trust: [
    'wrong-ca',
    'ca-same-name-other-key',
    'ca-not-a-ca',
    'intermediate-missing',
    'self-signed-server',
    'weak-signature',
  ],
  name: [
    'server-san-missing',
    'peer-san-missing',
    'peer-source-not-in-san',
    'certificate-without-san',
    'certificate-of-other-member',
  ],
  usage: ['peer-without-client-auth', 'server-without-client-auth'],
  dates: ['certificate-expired', 'certificate-not-yet-valid', 'ca-expired'],
  file: [
    'file-missing',
    'key-mismatch',
    'key-not-parsable',
    'key-pair-incomplete',
    'ca-file-empty',
    'certificate-not-pem',
    'wrong-file-content',
  ],
  access: ['file-unreadable'],
  scheme: ['tls-off-despite-files', 'peer-http-https-mix', 'tls-to-http-port'],
};

interface Fix {
  words: string[];
  steps: FixStep[];
  changes: readonly MemberChange[];
  /** The files given to the doctor will work with the repaired members. */
  isClientSound: boolean;
}

/** Replaces the catalog's general advice. If it cannot, it adds the reason. */
export function addFixSteps(diagnosis: Diagnosis, evidence: Evidence): Diagnosis {
  const findings = diagnosis.findings.filter(({ certainty }) => certainty !== 'possible');
  const known: string[] = Object.values(CAUSES).flat();
  const candidates = findings.filter(({ id }) => known.includes(id));
  // K3s issues its own certificates. With a wrong clock, new certificates would be rejected as well.
  const isManual = evidence.members.some(
    ({ resources, manager }) => resources !== undefined && manager?.kind !== 'k3s',
  );
  if (candidates.length === 0 || !isManual || findings.some(({ id }) => id === 'clock-wrong')) return diagnosis;
  const update = (change: (finding: Finding) => Finding) => ({
    ...diagnosis,
    findings: diagnosis.findings.map(change),
  });

  try {
    const stamp = formatStamp(evidence.at).slice(4, -1).replace('T', '-');
    const fix = buildFix({ evidence, findings, now: getTrueTime(evidence), stamp });
    const fixed = candidates.filter(
      (each) => listRepaired(each, fix).length > 0 && (fix.isClientSound || isOfMembers(each)),
    );
    return update((finding) => (fixed.includes(finding) ? attach(fix, finding, fixed[0] ?? finding) : finding));
  } catch (error) {
    if (!(error instanceof NoStepsError)) throw error;
    const reason = t`No exact steps are available. ${cleanLine(error.message)}`;
    const first = candidates.find(isOfMembers);
    return update((each) =>
      each === first ? { ...each, fix: { ...each.fix, words: [...each.fix.words, reason] } } : each,
    );
  }
}

const isOfMembers = ({ hosts }: Finding): boolean => hosts.length !== 1 || hosts[0] !== CLIENT;

const listRepaired = ({ id }: Finding, { changes }: Fix): string[] =>
  changes
    .filter(({ faults }) => [...faults].some((fault) => CAUSES[fault].some((each) => each === id)))
    .map(({ member }) => cleanLine(member.name));

/** @param first gets the steps; the others refer to it */
function attach(fix: Fix, finding: Finding, first: Finding): Finding {
  const { words, steps, isClientSound } = fix;
  const { by } = finding.fix;
  const blamesClient = finding.hosts.includes(CLIENT);
  // A client that rejects every member looks like the odd one out.
  const hosts = blamesClient && isClientSound ? listRepaired(finding, fix) : finding.hosts;
  const rest = blamesClient && !isClientSound ? [t`The client’s own files need a separate fix.`] : [];
  if (finding !== first)
    return {
      ...finding,
      hosts,
      fix: { by, words: [t`The steps above also fix this.`, ...rest], commands: [], partOf: first.id },
    };
  const commands = steps.flatMap(({ command }) => command ?? []);
  return { ...finding, hosts, fix: { by, words: [...words, ...rest], commands, steps } };
}

const isInspected = (member: MemberEvidence): boolean =>
  member.resources !== undefined &&
  hasKnownSettings(member) &&
  Object.values(member.files).every(({ unreadable }) => unreadable === undefined);

function checkEvidence(cluster: Cluster): void {
  const { members } = cluster.evidence;
  // Both the right CA and a safe restart depend on the other members.
  if (members.length < countMembers(cluster) || !members.every(isInspected))
    throw new NoStepsError(t`They need a login with root access to every member’s host (--ssh).`);
  if (!members.every((one) => members.every((other) => isSameCluster(one, other))))
    throw new NoStepsError(t`The members belong to different clusters.`);
  if (members.some((member) => getSettingValue(member, 'peer-client-cert-file') !== ''))
    throw new NoStepsError(t`The file in peer-client-cert-file was not checked.`);
}

/** @throws NoStepsError */
function buildFix(cluster: Cluster): Fix {
  checkEvidence(cluster);
  const { evidence } = cluster;
  const authorities = chooseAuthorities(cluster);
  const changes = evidence.members.map((member) => createChange(member, listTlsPorts(member, cluster)));
  // Certificates have to fit the CA files as they will be.
  for (const change of changes) planCaFiles(change, authorities, cluster);
  const withOldCa = detectOutdatedCa(evidence).flatMap(({ hosts = [] }) => hosts);
  const moves = new Map<MemberChange, Registration>();
  for (const change of changes) {
    planKeyPairs(change, { ...cluster, authorities, changes });
    planAccess(change, cluster);
    const move = planSchemes(change, cluster);
    if (move !== undefined) moves.set(change, move);
    preferKubeadm(change, cluster);
    if (withOldCa.includes(change.member.name)) change.hasNewCa = true;
  }
  // Files come first: open connections outlast a bad certificate, but a restarted member could not open new ones.
  const steps = [...listFileSteps(changes, cluster), ...listRestartSteps(changes, moves, cluster)];
  return {
    words: summarize(changes, moves).map(cleanLine),
    steps: formatSteps(joinNeighbors(steps), cluster).map((step) => ({ ...step, text: cleanLine(step.text) })),
    changes,
    isClientSound: isClientSound(authorities, cluster),
  };
}

/** One login, and one sudo password, for consecutive steps on a host. */
function joinNeighbors(steps: readonly HostStep[]): HostStep[] {
  const joined: Required<HostStep>[] = [];
  for (const { host, text, commands, reads = [], writes = [] } of steps) {
    const last = joined.at(-1);
    if (last?.host !== host || last.commands.length === 0 || commands.length === 0) {
      joined.push({ host, text, commands: [...commands], reads: [...reads], writes: [...writes] });
      continue;
    }
    last.text += ` ${text}`;
    last.commands.push(...commands);
    last.reads.push(...reads);
    last.writes.push(...writes);
  }
  return joined;
}

function summarize(changes: readonly MemberChange[], moves: ReadonlyMap<MemberChange, Registration>): string[] {
  const describe = (change: MemberChange): string => {
    const { member, summary, settings } = change;
    const sentences = [...unique(summary), ...editSettings(member, settings).sentences];
    if (moves.has(change))
      sentences.push(t`Move to https one member at a time: "member update" first, then its settings.`);
    return sentences.join(' ');
  };
  const words = [...groupBy(changes, describe)]
    .filter(([text]) => text !== '')
    .map(([text, alike]) => t`On ${formatList(alike.map(({ member }) => member))}: ${text}`);
  if (changes.some(({ settings }) => settings.has('listen-client-urls')))
    words.push(t`Clients that use http will have to switch to https.`);
  if (changes.length < 3 && (moves.size > 0 || changes.some(({ settings, hasNewCa }) => settings.size > 0 || hasNewCa)))
    words.push(t`With fewer than three members, a restart interrupts the cluster.`);
  return words;
}
