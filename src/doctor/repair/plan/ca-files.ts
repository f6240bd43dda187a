/** Plans the CA file of each port. */

import { t } from '../../../base/language.ts';
import { unique, uniqueBy } from '../../../base/unique.ts';
import type { FileEvidence } from '../../evidence.ts';
import { CLIENT, isFlagOn } from '../../queries.ts';
import type { Authorities } from './authority.ts';
import { isMoving } from './ca-move.ts';
import {
  findChain,
  isLoadable,
  isSameCa,
  isValid,
  labelCa,
  MAX_BUNDLE,
  readCertificates,
  type StoredCertificate,
} from './certificates.ts';
import {
  assignFile,
  type Cluster,
  canOverwrite,
  chooseNewFile,
  hasConsent,
  hasFinding,
  listHostFiles,
  type MemberChange,
  markCutOff,
  NoStepsError,
  type Port,
  ROLES,
} from './change.ts';
import { hasEtcdPath } from './ownership.ts';

export function planCaFiles(change: MemberChange, authorities: Authorities, cluster: Cluster): void {
  const { member } = change;
  const getCa = (port: Port) => (port === 'peer' ? authorities.peers : authorities.clients);
  const faulty = change.ports.filter((port) => needsCa(change, port, getCa(port), cluster));
  for (const port of change.ports) {
    const role = ROLES[port].ca;
    const file = member.files[role];
    if (file !== undefined) change.trusts[port] = readCertificates(file, member.name);
    if (!faulty.includes(port)) continue;

    const ca = getCa(port);
    if (ca === undefined) throw new NoStepsError(t`The cluster’s CA certificate was not found.`);
    const sharing = faulty.filter((each) => getCa(each) === ca);
    const isForClients = file !== undefined && file.path === member.files['client-ca']?.path;
    const keepsAll = port === 'client' || (isForClients && sharing.includes('client'));
    const content = listContent(change.trusts[port] ?? [], { ca, keepsAll }, cluster);
    assignFile(change, role, provideCa(change, port, { ca, content, sharing }, cluster));
    change.faults.add('trust').add('file');
    if (change.trusts[port]?.some((each) => !isValid(each, cluster.now))) change.faults.add('dates');
    // A member that only gains a CA still accepts its peers.
    const keepsPeers = change.trusts[port]?.some((each) => isValid(each, cluster.now) && isSameCa(each, ca));
    if (port === 'peer' && !(keepsPeers && file && isLoadable(file))) {
      markCutOff(change, file);
      change.refusesPeers = member.peerUrl?.startsWith('https:') === true;
    }
    change.trusts[port] = content;
    change.hasNewCa = true;
  }
}

/**
 * A file that has the cluster's CA keeps its other valid CAs. Any other file is the wrong one for peers.
 * @param keepsAll clients that the doctor cannot see may have certificates from any of them
 */
function listContent(
  held: readonly StoredCertificate[],
  { ca, keepsAll }: { ca: StoredCertificate; keepsAll: boolean },
  cluster: Cluster,
): StoredCertificate[] {
  const { move, now } = cluster;
  const isRightFile = held.some((each) => isSameCa(each, ca) || isMoving(cluster, each));
  const kept = held.filter((each) => isValid(each, now) && (isRightFile || (keepsAll && each.info.isCa)));
  // A lost CA cannot be renewed.
  const wanted = move && isMoving(cluster, ca) ? [ca, move.successor].filter((each) => isValid(each, now)) : [ca];
  return uniqueBy([...kept, ...wanted], ({ info }) => `${info.publicKey} ${info.subject}`);
}

function needsCa(change: MemberChange, port: Port, ca: StoredCertificate | undefined, cluster: Cluster): boolean {
  const { member } = change;
  const file = member.files[ROLES[port].ca];
  if (file === undefined) {
    if (hasFinding(cluster, 'wrong-ca', member)) return port === 'peer' || isFlagOn(member, 'client-cert-auth');
    // A member that uses https without complaints finds the CA in the system's store.
    const isUntested = member.process === undefined || member.peerUrl?.startsWith('http:') === true;
    // Go checks names before the CA, so a wrong name hides the complaint.
    const isHidden = member.sample?.healthy !== true && cluster.findings.some(({ id }) => id === 'peer-san-missing');
    return port === 'peer' && ca !== undefined && (isUntested || isHidden || isMoving(cluster, ca));
  }
  if (file.certificates.length > MAX_BUNDLE) return false;
  if (!isLoadable(file)) return true;
  const trusted = readCertificates(file, member.name).filter((each) => isValid(each, cluster.now));
  const { move } = cluster;
  if (move && isMoving(cluster, ca) && !trusted.some((each) => isSameCa(each, move.successor))) return true;
  if (ca === undefined || trusted.some((each) => isSameCa(each, ca))) return false;
  if (isMoving(cluster, ca) && !isValid(ca, cluster.now)) return false;
  const { members, client } = cluster.evidence;
  const chains =
    port === 'peer'
      ? members.map(({ name, files }) => readCertificates(files['peer-cert'], name))
      : [readCertificates(client?.certificate, CLIENT)];
  return !chains.every(([leaf, ...rest]) => leaf && findChain(leaf, trusted, rest));
}

const isShared = (file: FileEvidence): boolean => file.exists && !hasEtcdPath(file);

/** @returns a file of the host that has that content, or will have it */
function provideCa(
  change: MemberChange,
  port: Port,
  { ca, content, sharing }: { ca: StoredCertificate; content: StoredCertificate[]; sharing: readonly Port[] },
  cluster: Cluster,
): FileEvidence {
  const { member, installations } = change;
  const { evidence, now, move } = cluster;
  const role = ROLES[port].ca;
  const join = (all: readonly { fingerprint: string }[]) =>
    unique(all.map((each) => each.fingerprint))
      .toSorted()
      .join();
  const hasOnly = (file: FileEvidence | undefined, cas: readonly StoredCertificate[]): boolean =>
    file !== undefined && isLoadable(file) && join(file.certificates) === join(cas.map(({ info }) => info));
  const isCurrent = content.every((each) => isValid(each, now));
  const present = isCurrent ? listHostFiles(member).find((file) => hasOnly(file, content)) : undefined;
  if (present !== undefined) return present;

  const old = member.files[role];
  const held = readCertificates(old, member.name);
  // At another path than on the other members, it is probably another program's CA.
  const isUsualPath = evidence.members.some(
    ({ files }) => files[role]?.path === old?.path && hasOnly(files[role], [ca]),
  );
  const isOwn = held.length === 0 || held.some((each) => isSameCa(each, ca) || isMoving(cluster, each));
  const roles = sharing.map((each) => ROLES[each].ca);
  const canReplace = old !== undefined && (isUsualPath || isOwn) && canOverwrite(change, old, roles);
  const name = labelCa(evidence, ca);
  const consent = { kind: 'shared-ca' as const, path: old?.path ?? '', subject: name };
  const spares = canReplace && isShared(old) && !hasConsent(change, consent, cluster) ? old.path : undefined;
  const isReplaced = canReplace && spares === undefined;
  const planned = installations.find(
    ({ certificates }) => join(certificates.map(({ info }) => info)) === join(content.map(({ info }) => info)),
  );
  if (planned !== undefined && (!isReplaced || planned.target.path === old.path)) return planned.target;

  const target = isReplaced
    ? old
    : chooseNewFile(member, sharing.length > 1 && installations.length === 0 ? 'ca' : role, cluster);
  installations.push({ target, certificates: content, isShared: isShared(target), spares });
  let text = t`Install the renewed CA ${name} as ${target.path}. Every client needs it as its new CA file.`;
  if (move && isMoving(cluster, ca)) text = t`Add the CA ${labelCa(evidence, move.successor)} to ${target.path}.`;
  else if (isCurrent) text = t`Install the cluster’s CA ${name} as ${target.path}.`;
  change.summary.push({ text });
  return target;
}
