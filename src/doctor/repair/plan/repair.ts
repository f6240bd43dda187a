/**
 * Plans one repair for all TLS faults of a cluster without a profile. It compares what each member has with what the handshakes need,
 * so it also repairs a fault that another one hides.
 */

import { cleanLine } from '../../../base/clean.ts';
import { formatStamp } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { uniqueBy } from '../../../base/unique.ts';
import { getTrueTime } from '../../checks/clocks.ts';
import { detectOutdatedCa } from '../../checks/trust.ts';
import type { Evidence, FileEvidence, MemberEvidence } from '../../evidence.ts';
import { explainOwnership } from '../../fix/rancher.ts';
import { getSettingValue, hasKnownSettings, hasNoEtcd, isSameCluster } from '../../queries.ts';
import type { Finding } from '../../types.ts';
import { planAccess } from './access.ts';
import { type Authorities, chooseAuthorities } from './authority.ts';
import { planCaFiles } from './ca-files.ts';
import { planCaMove } from './ca-move.ts';
import { NOT_REPAIRED, REPAIRED } from './causes.ts';
import { listKeyCopies, listSigningCas, type StoredCertificate } from './certificates.ts';
import { type Cluster, type Consent, createChange, type MemberChange, NoStepsError } from './change.ts';
import { checkClients } from './check-clients.ts';
import { checkRestarts } from './check-restarts.ts';
import { planHostClients, planOwnClient, THIS_COMPUTER } from './clients.ts';
import { planUnsetVariables, separateComposeEdits } from './compose-edits.ts';
import type { RepairEvidence } from './failing.ts';
import { planFileSteps } from './file-steps.ts';
import { createHostRecords } from './host-record.ts';
import { planKeyPairs } from './key-pairs.ts';
import { preferKubeadm } from './kubeadm.ts';
import { leavesStarts, listManualSteps } from './manual-start.ts';
import { describeLostFiles, MissingFilesError } from './misplaced.ts';
import { planPeerAddress } from './peer-address.ts';
import { describePresent } from './present.ts';
import { type ProgramChange, planProgram } from './program.ts';
import { listProgramSteps } from './program-steps.ts';
import { markRefusingMembers } from './refusals.ts';
import { countMembers, listRestarted, listRestartSteps } from './restart-steps.ts';
import { planSchemes, startChange } from './schemes.ts';
import { canRestart } from './service-commands.ts';
import { mergeSharedFiles } from './shared-files.ts';
import { planSnapshot } from './snapshot-step.ts';
import { planAutoTls, planStart } from './start.ts';
import { type HostLoss, listLosses, summarize } from './summary.ts';
import { mergeSteps, type Step } from './task.ts';

export interface Repair {
  cluster: Cluster;
  /** What changes, and what that takes away. */
  words: string[];
  /** What it takes away, the worst first. */
  losses: HostLoss[];
  steps: Step[];
  /** Of each member, and last of this computer. */
  changes: readonly MemberChange[];
  /** The files given to the doctor will work with the repaired members. */
  isClientSound: boolean;
  /** CAs that have to sign, and whose key was not found. */
  missingKeys: StoredCertificate[];
  /** The failing client of `doctor --client`. */
  program?: ProgramChange | undefined;
}

export const describeCluster = (evidence: RepairEvidence, findings: readonly Finding[]): Cluster => ({
  evidence,
  findings: findings.filter(({ certainty }) => certainty !== 'possible'),
  now: getTrueTime(evidence),
  stamp: formatStamp(evidence.stampedAt ?? evidence.at)
    .slice(0, -1)
    .replace('T', '-'),
  mayReplace: (path) => evidence.replaceable?.includes(path) === true,
});

/**
 * @param mayReplace default: the files that the user has named
 * @throws NoStepsError
 */
export function planRepair(all: Evidence, given: readonly Finding[], mayReplace?: Cluster['mayReplace']): Repair {
  const evidence = { ...all, members: all.members.filter((member) => !hasNoEtcd(member)) };
  const unmoved = { ...describeCluster(evidence, given), ...(mayReplace && { mayReplace }) };
  const alone = planProgramAlone(unmoved);
  if (alone !== undefined) return alone;
  checkKind(unmoved);
  const isComplete =
    evidence.members.length > 0 &&
    evidence.members.length >= countMembers(unmoved) &&
    evidence.members.every(isInspected);
  if (isComplete) return planMembers(unmoved);
  const commands = planCommandsAlone(unmoved);
  if (commands !== undefined) return commands;
  // Both the right CA and a safe restart depend on the other members.
  throw new NoStepsError(t`Every member’s host has to be inspected with root access (--ssh), and not all were.`);
}

/** The corrected command of a member that does not start changes nothing, and puts no quorum at risk. */
function planCommandsAlone(cluster: Cluster): Repair | undefined {
  const members = cluster.evidence.members.filter((each) => isInspected(each) && each.manualStart && !each.process);
  if (members.length === 0) return undefined;
  const repair = planMembers({ ...cluster, evidence: { ...cluster.evidence, members } });
  return repair.steps.length > 0 && repair.steps.every(({ manualStart }) => manualStart) ? repair : undefined;
}

function planMembers(unmoved: Cluster): Repair {
  checkMembers(unmoved);
  const authorities = chooseAuthorities(unmoved);
  const first = planWithPresentFiles(unmoved, authorities);
  const move = planCaMove(unmoved, authorities, first.missingKeys);
  const cluster = { ...unmoved, move };
  const planned = move ? planChanges(cluster, authorities) : first;
  const { members, own } = planned;
  const restarted = listRestarted(members, cluster);
  const checked = [
    checkRestarts(
      members.filter((each) => restarted.includes(each) || each.registration?.isToHttps),
      cluster,
    ),
    checkClients(own, { ...cluster, authorities, changes: members }),
  ];
  for (const { member, losses } of members) losses.push(...checked.flatMap((each) => each.get(member) ?? []));
  const ahead = separateComposeEdits(members, cluster.evidence);
  return ahead
    ? writeSteps({ ...planned, members: ahead }, undefined, cluster)
    : writeSteps(planned, restarted, cluster);
}

function planWithPresentFiles(cluster: Cluster, authorities: Authorities): Planned {
  try {
    return planChanges(cluster, authorities);
  } catch (error) {
    const lost = describeLostFiles(cluster.evidence);
    if (!(error instanceof NoStepsError) || lost === undefined || authorities.clients !== undefined) throw error;
    throw new MissingFilesError(lost);
  }
}

type Planned = ReturnType<typeof planChanges>;

/** @param restarted absent: the steps only provide files that no member uses yet */
function writeSteps(planned: Planned, restarted: readonly MemberChange[] | undefined, cluster: Cluster): Repair {
  const { members, own, program, isClientSound, missingKeys } = planned;
  const changes = [...members, own];
  const records = createHostRecords(members, cluster);
  const files = planFileSteps(program ? [...changes, program] : changes, records, cluster);
  // Certificates come first: open connections outlast a bad one, but a restarted member could not open new ones.
  const installs = changes.flatMap((change) => files.install('first', change));
  const listRestarts = (stopping: readonly MemberChange[]) =>
    leavesStarts(members, stopping)
      ? listManualSteps(stopping, records, files, cluster.evidence)
      : listRestartSteps({ changes: members, restarted: stopping, records, files, cluster });
  const restarts = restarted ? listRestarts(restarted) : [];
  const snapshot = restarts.some((step) => step.restarts) ? planSnapshot(members, cluster) : undefined;
  const ofProgram = program ? listProgramSteps(program, files.listPrepared(program), cluster) : [];
  const all = [...files.preparation, ...(snapshot ? [snapshot] : []), ...installs, ...restarts, ...ofProgram];
  const steps = mergeSteps(all).map((step) => ({ ...step, text: cleanLine(step.text) }));
  const losses = [
    ...listLosses(changes, steps, cluster),
    ...(program?.losses ?? []).map((loss) => ({ ...loss, hosts: [] })),
  ];
  const sentences = [...summarize(changes, steps), ...ofProgram.map(({ text }) => text)];
  const words = [...sentences, ...losses.map(({ what }) => what)].map(cleanLine);
  return { cluster, words, losses, steps, changes, isClientSound, missingKeys, program };
}

/** Members stay as they are unless the client fails because of them, or the user has asked for another CA. */
function planProgramAlone(cluster: Cluster): Repair | undefined {
  const { evidence } = cluster;
  if (evidence.failing === undefined) return undefined;
  const inspected = evidence.members.filter(isInspected);
  const isComplete = inspected.length > 0 && inspected.length >= countMembers(cluster);
  if (isComplete && evidence.failing.memberFaults.length > 0) return undefined;
  const authorities = chooseAuthorities(cluster);
  const changes = inspected.map((member) => describePresent(member, cluster));
  const program = planProgram({ ...cluster, authorities, changes });
  if (program !== undefined) checkOwner(program, evidence);
  const missingKeys = listMissingKeys(program ? [program] : [], cluster);
  if (isComplete && planCaMove(cluster, authorities, missingKeys) !== undefined) return undefined;
  const own = createChange(THIS_COMPUTER, []);
  return writeSteps({ members: [], own, program, isClientSound: true, missingKeys }, [], cluster);
}

function listMissingKeys(changes: readonly MemberChange[], { evidence, now }: Cluster): StoredCertificate[] {
  const signers = changes.flatMap(({ installations }) => listSigningCas(installations, now));
  return uniqueBy(signers, ({ info }) => info.publicKey).filter((ca) => listKeyCopies(evidence, ca).length === 0);
}

/** The changes that a repair would make only if the user asks for them, and has not yet. */
export function listOpenConsents(evidence: Evidence, findings: readonly Finding[]): HostConsent[] {
  // Without the user's consent there may be no repair at all, as if etcd's settings cannot be edited.
  for (const mayReplace of [undefined, () => true]) {
    try {
      const { changes, program } = planRepair(evidence, findings, mayReplace);
      return [...changes, ...(program ? [program] : [])]
        .flatMap(({ member, consents }) => consents.map((each) => ({ ...each, host: member.name })))
        .filter(({ path }) => !evidence.replaceable?.includes(path));
    } catch (error) {
      if (!(error instanceof NoStepsError)) throw error;
    }
  }
  return [];
}

export type HostConsent = Consent & { host: string };

const isInspected = (member: MemberEvidence): boolean =>
  member.resources !== undefined &&
  hasKnownSettings(member) &&
  Object.values(member.files).every(({ unreadable }) => unreadable === undefined);

function checkKind(cluster: Cluster): void {
  const { members } = cluster.evidence;
  const manager = members.find((each) => each.manager?.kind === 'k3s')?.manager;
  if (manager !== undefined)
    throw new NoStepsError(manager.rancher ? explainOwnership(manager.rancher) : t`K3s issues its own certificates.`);
  if (cluster.findings.some(({ id }) => id === 'clock-wrong')) throw new NoStepsError(NOT_REPAIRED['clock-wrong']);
}

/** A client may borrow the files of K3s or RKE2. */
function checkOwner({ installations, opened }: ProgramChange, { members }: Evidence): void {
  const paths = [...installations.map(({ target }) => target.path), ...opened];
  for (const rancher of members.flatMap(({ manager }) => manager?.rancher ?? []))
    if (paths.some((path) => `${path}/`.startsWith(`${rancher.dataDir}/server/`)))
      throw new NoStepsError(explainOwnership(rancher));
}

function checkMembers({ evidence: { members } }: Cluster): void {
  if (!members.every((one) => members.every((other) => isSameCluster(one, other))))
    throw new NoStepsError(t`The members belong to different clusters.`);
  if (members.some((member) => getSettingValue(member, 'peer-client-cert-file') !== ''))
    throw new NoStepsError(t`The file in peer-client-cert-file was not checked.`);
}

function planChanges(cluster: Cluster, authorities: Authorities) {
  const { evidence } = cluster;
  const members = evidence.members.map((member) => startChange(member, cluster));
  const withOldCa = detectOutdatedCa(evidence).flatMap(({ hosts = [] }) => hosts);
  // Certificates have to fit the CA files as they will be.
  for (const change of members) {
    planUnsetVariables(change);
    planCaFiles(change, authorities, cluster);
    planPeerAddress(change, cluster);
    planReload(change, withOldCa.includes(change.member.name), cluster);
  }
  const context = { ...cluster, authorities, changes: members };
  for (const change of members) {
    planKeyPairs(change, context);
    planAccess(change, cluster);
    planSchemes(change, cluster);
    if (!preferKubeadm(change, cluster)) planHostClients(change, context);
    planAutoTls(change, cluster);
    planStart(change, cluster);
  }
  mergeSharedFiles(members);
  markRefusingMembers(members, cluster);
  const { change: own, isSound: isClientSound } = planOwnClient(context);
  const program = planProgram(context);
  const missingKeys = listMissingKeys([...members, own, ...(program ? [program] : [])], cluster);
  return { members, own, program, isClientSound, missingKeys };
}

/**
 * etcd reads its CA files only at startup. A renewed or regenerated CA has the old name, so a handshake may not show which one it has.
 * @param isProved a handshake does show the old one
 */
function planReload(change: MemberChange, isProved: boolean, { findings, move }: Cluster): void {
  const { files, process, sample } = change.member;
  const { startedAt = Number.POSITIVE_INFINITY } = process ?? {};
  const isUnread = (file: FileEvidence | undefined): boolean => (file?.modifiedAt ?? 0) > startedAt;
  const causes: string[] = [...REPAIRED.trust, ...REPAIRED.dates];
  const isSuspect = move !== undefined || (canRestart(change.member) && findings.some(({ id }) => causes.includes(id)));
  if (!isProved && !(isSuspect && [files['client-ca'], files['peer-ca']].some(isUnread))) return;
  change.hasNewCa = true;
  change.faults.add('trust').add('dates').add('outdated-ca');
  if (isUnread(files['peer-ca']) && (isProved || sample?.healthy !== true)) change.refusesPeers = true;
}
