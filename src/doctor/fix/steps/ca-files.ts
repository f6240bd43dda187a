/** Plans the CA file of each port. */

import { t } from '../../../base/language.ts';
import type { FileEvidence } from '../../evidence.ts';
import { CLIENT, isFlagOn } from '../../queries.ts';
import type { Authorities } from './authority.ts';
import {
  findChain,
  isSameCa,
  isValid,
  MAX_BUNDLE,
  nameCertificate,
  readCertificates,
  type StoredCertificate,
} from './certificates.ts';
import {
  assignFile,
  type Cluster,
  canOverwrite,
  chooseNewFile,
  hasFinding,
  listHostFiles,
  type MemberChange,
  markCutOff,
  NoStepsError,
  type Port,
  ROLES,
} from './change.ts';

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
    assignFile(change, role, provideCa(change, port, { ca, sharing }, cluster));
    change.faults.add('trust').add('file');
    if (change.trusts[port]?.some((each) => !isValid(each, cluster.now))) change.faults.add('dates');
    if (port === 'client') warnOfLockout(change, ca, cluster);
    change.trusts[port] = [ca];
    change.hasNewCa = true;
    if (port === 'peer') markCutOff(change, file);
  }
}

/** The doctor cannot know which clients use the CAs that the member trusts now. */
function warnOfLockout({ trusts, summary }: MemberChange, kept: StoredCertificate, { now }: Cluster): void {
  const dropped = trusts.client?.filter((each) => isValid(each, now) && !isSameCa(each, kept)) ?? [];
  if (dropped.length === 0) return;
  const names = dropped.map((each) => `"${nameCertificate(each)}"`).join(', ');
  summary.push(t`This locks out any client with a certificate from the previous CA ${names}.`);
}

/** etcd refuses a CA file with any other block. */
const isLoadable = ({ blocks = [], malformed = [] }: FileEvidence): boolean =>
  blocks.length > 0 && blocks.every((label) => label.endsWith('CERTIFICATE')) && malformed.length === 0;

function needsCa(change: MemberChange, port: Port, ca: StoredCertificate | undefined, cluster: Cluster): boolean {
  const { member } = change;
  const file = member.files[ROLES[port].ca];
  if (file === undefined) {
    if (hasFinding(cluster, 'wrong-ca', member)) return port === 'peer' || isFlagOn(member, 'client-cert-auth');
    // A member that uses https without complaints finds the CA in the system's store.
    const isUntested = member.process === undefined || member.peerUrl?.startsWith('http:') === true;
    return port === 'peer' && isUntested && ca !== undefined;
  }
  if (file.certificates.length > MAX_BUNDLE) return false;
  if (!isLoadable(file)) return true;
  const trusted = readCertificates(file, member.name).filter((each) => isValid(each, cluster.now));
  if (ca === undefined || trusted.some((each) => isSameCa(each, ca))) return false;
  const { members, client } = cluster.evidence;
  const chains =
    port === 'peer'
      ? members.map(({ name, files }) => readCertificates(files['peer-cert'], name))
      : [readCertificates(client?.certificate, CLIENT)];
  return !chains.every(([leaf, ...rest]) => leaf && findChain(leaf, trusted, rest));
}

/** @returns a file of the host that has the CA, or will have it */
function provideCa(
  change: MemberChange,
  port: Port,
  { ca, sharing }: { ca: StoredCertificate; sharing: readonly Port[] },
  cluster: Cluster,
): FileEvidence {
  const { member, installations } = change;
  const role = ROLES[port].ca;
  const hasOnlyCa = (file: FileEvidence | undefined): boolean =>
    file !== undefined &&
    isLoadable(file) &&
    file.certificates.every((each) => each.fingerprint === ca.info.fingerprint);
  const present = isValid(ca, cluster.now) ? listHostFiles(member).find(hasOnlyCa) : undefined;
  if (present !== undefined) return present;

  const old = member.files[role];
  // At another path than on the other members, it is probably another program's CA.
  const isUsualPath = cluster.evidence.members.some(
    ({ files }) => files[role]?.path === old?.path && hasOnlyCa(files[role]),
  );
  const hasNoOtherCa = readCertificates(old, member.name).every((each) => isSameCa(each, ca));
  const roles = sharing.map((each) => ROLES[each].ca);
  const isReplaced = old !== undefined && (isUsualPath || hasNoOtherCa) && canOverwrite(change, old, roles);
  const target = isReplaced ? old : chooseNewFile(member, sharing.length > 1 ? 'ca' : role, cluster);
  if (installations.some(({ path }) => path === target.path)) return target;

  installations.push({ path: target.path, isReplacing: target.exists, certificates: [ca] });
  const name = nameCertificate(ca);
  change.summary.push(
    isValid(ca, cluster.now)
      ? t`Install the CA "${name}" that the rest of the cluster uses as ${target.path}.`
      : t`Install the renewed CA "${name}" as ${target.path}.`,
  );
  return target;
}
