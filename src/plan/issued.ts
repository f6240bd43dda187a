/** The one list of the certificates that were issued for a cluster. Every revocation selects from it. Pure. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import type { HostFacts } from '../base/facts.ts';
import type { CertificateInfo } from '../pki/types.ts';
import { CLIENT_NAME } from '../profile/names.ts';
import { getLayout } from '../runtimes/index.ts';
import { findRecord, type MemberCertificate } from './applied/record.ts';
import type { ControllerState } from './controller-state.ts';
import type { PlanInput } from './input.ts';
import { chainsTo } from './leaves.ts';
import { inspectChain, tryInspect } from './view.ts';

export interface IssuedCertificate {
  serial: string;
  /** Epoch milliseconds. */
  notAfter: number;
  /** The member whose host has or had it. A certificate that was copied is listed once for each host. */
  member?: string | undefined;
  /** The name under which it connects. Absent for a server or peer certificate. */
  client?: string | undefined;
  fingerprint?: string | undefined;
}

type Sources = Pick<PlanInput, 'profile' | 'state' | 'clientLog' | 'facts' | 'leavingHost' | 'allowed' | 'inspect'>;

/**
 * Joins this computer's files and log, the members' hosts and their record. The record adds the certificates from other
 * computers, and those that were renewed since, whose keys stay on the host.
 */
export function listIssued(input: Sources): IssuedCertificate[] {
  const { profile, state, clientLog = [], facts, leavingHost, allowed } = input;
  const found = findRecord(facts);
  const record = found?.isAgreed && found.profile.name === profile.name ? found : undefined;
  const ofMembers = [
    ...(record?.members ?? []),
    ...listIssuedToMembers(input, state.issued),
    ...facts.flatMap((each) => readFromHost(input, each.host, each)),
    ...(leavingHost && allowed.leavingName ? readFromHost(input, allowed.leavingName, leavingHost.facts) : []),
  ];
  const onThisComputer = Object.entries(state.clients).flatMap(([client, pem]) => {
    const certificate = tryInspect(input, pem);
    return certificate ? { ...certificate, client } : [];
  });
  const obsolete = listObsoleteFingerprints(input);
  const ofClients = [...onThisComputer, ...clientLog, ...(record?.clients ?? [])].flatMap(
    ({ client, serial, fingerprint, notAfter }) =>
      serial && !obsolete.includes(fingerprint) ? { client, serial, fingerprint, notAfter } : [],
  );
  return [
    // The last entry wins, because a record of an earlier release has no client names.
    ...new Map(ofMembers.map((each) => [`${each.member} ${each.serial}`, each])).values(),
    ...uniqBy(ofClients, ({ client, serial }) => `${client} ${serial}`),
  ];
}

/** The client certificates of CAs that members no longer accept. A new CA may use their serial numbers again. */
function listObsoleteFingerprints(input: Sources): string[] {
  const trustedCas = listTrustedCas(input);
  const formerCas = (input.state.formerCas ?? []).flatMap((pem) => inspectChain(input, pem));
  const keyIds = formerCas
    .filter((each) => !trustedCas.some((ca) => ca.publicKey === each.publicKey || chainsTo(each, ca, formerCas)))
    .flatMap(({ subjectKeyId }) => subjectKeyId ?? []);
  return (input.clientLog ?? []).flatMap((each) => (keyIds.includes(each.issuerKeyId ?? '') ? each.fingerprint : []));
}

const listTrustedCas = (input: Sources): CertificateInfo[] =>
  Object.values(input.state.ca).flatMap(({ certificatePem }) => inspectChain(input, certificatePem));

/** The part of the list that goes into the record's `members`. */
export const pickMemberCertificates = (issued: readonly IssuedCertificate[]): MemberCertificate[] =>
  issued.flatMap(({ member, ...certificate }) => (member === undefined ? [] : { member, ...certificate }));

function toMemberCertificate(member: string, role: string, certificate: CertificateInfo): MemberCertificate {
  const { serial, notAfter, commonName = '' } = certificate;
  // The name may come from a host, and one that is no client's would make the record unreadable.
  const isClient = role !== 'server' && role !== 'peer' && CLIENT_NAME.test(commonName);
  return { member, serial, notAfter, ...(isClient && { client: commonName }) };
}

/** The certificates that this computer last wrote to each member's host. */
export const listIssuedToMembers = (
  input: Pick<PlanInput, 'inspect'>,
  issued: ControllerState['issued'],
): MemberCertificate[] =>
  Object.entries(issued).flatMap(([id, { certificatePem }]) => {
    const [member = '', role = ''] = id.split('/');
    const isOfMember = ['server', 'peer', 'client', 'apiserver'].includes(role);
    const certificate = isOfMember ? tryInspect(input, certificatePem) : undefined;
    return certificate ? toMemberCertificate(member, role, certificate) : [];
  });

/** The certificates in the files of a member's host, if this cluster's CAs have signed them. */
function readFromHost(input: Sources, member: string, facts: HostFacts): MemberCertificate[] {
  // Members that were set up by other means often share their certificates.
  if (input.state.adopted?.[member]) return [];
  const { certificates } = getLayout(input.profile, { name: member, init: facts.init });
  const issuers = listTrustedCas(input);
  return Object.entries(certificates).flatMap(([role, { cert }]) => {
    const [leaf, ...chain] = inspectChain(input, facts.files[cert]?.content ?? '');
    return leaf && issuers.some((ca) => chainsTo(leaf, ca, chain)) ? toMemberCertificate(member, role, leaf) : [];
  });
}
