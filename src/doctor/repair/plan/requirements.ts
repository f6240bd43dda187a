/** What a member's certificate has to meet, and where the present one falls short. */

import { unique } from '../../../base/unique.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import { findSource, listRejectedSources } from '../../causes/name/peer-source-not-in-san.ts';
import { listCommonServerCas } from '../../checks/handshakes.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import {
  CLIENT,
  getClientUrls,
  getPeerUrls,
  getSettingUrls,
  isLoopback,
  isWildcardAddress,
  parseInitialCluster,
  parseUrl,
} from '../../queries.ts';
import type { Authorities } from './authority.ts';
import { isMoving } from './ca-move.ts';
import { findChain, isSameCa, isValid, listCas, readCertificates, type StoredCertificate } from './certificates.ts';
import { type Cluster, type Fault, hasFinding, type MemberChange, type Port, ROLES } from './change.ts';
import type { RepairEvidence } from './failing.ts';
import { isPermitted } from './names.ts';
import { listRegistrations } from './schemes.ts';

export interface Requirements {
  names: string[];
  /** Needed too, but outside the CA's name constraints. */
  forbiddenNames?: string[];
  /** Added to a new certificate, but no reason to issue one. */
  usefulNames: string[];
  usages: string[];
  /** The CAs of each side that verifies it. */
  verifiers: StoredCertificate[][];
  /** Signs a new certificate, directly or through an intermediate. */
  authority: StoredCertificate | undefined;
}

export interface Context extends Cluster {
  authorities: Authorities;
  /** Of all members, with their CA files planned. */
  changes: readonly MemberChange[];
}

/** @param ports those that share the certificate */
export function listRequirements(change: MemberChange, ports: readonly Port[], context: Context): Requirements {
  const all = ports.map((port) => (port === 'peer' ? ofPeerPort : ofClientPort)(change, context));
  const wanted = unique(all.flatMap(({ names }) => names)).filter((name) => !isWildcardAddress(name));
  const authority = all.findLast((each) => each.authority)?.authority;
  const cas = listIssuingCas(change, ports, authority, context);
  return {
    names: wanted.filter((name) => isPermitted(name, cas)),
    forbiddenNames: wanted.filter((name) => !isPermitted(name, cas)),
    usefulNames: all.flatMap(({ usefulNames }) => usefulNames).filter((name) => !isWildcardAddress(name)),
    usages: all.flatMap(({ usages }) => usages),
    verifiers: all.flatMap(({ verifiers }) => verifiers),
    authority,
  };
}

/** The CA, and the intermediates between it and the present certificates. */
function listIssuingCas(
  { member, files }: MemberChange,
  ports: readonly Port[],
  authority: StoredCertificate | undefined,
  context: Context,
): StoredCertificate[] {
  if (authority === undefined || isMoving(context, authority)) return [];
  const leaves = ports.flatMap((port) => readCertificates(files[ROLES[port].certificate], member.name).slice(0, 1));
  return [authority, ...leaves.flatMap((leaf) => findChain(leaf, [authority], listCas(context.evidence)) ?? [])];
}

function ofClientPort({ member }: MemberChange, context: Context): Requirements {
  const { evidence, authorities } = context;
  const { servers } = authorities;
  const urls = ['advertise-client-urls', 'listen-client-urls'].flatMap((flag) => getSettingUrls(member, flag));
  const faults = listClientComplaints(member, evidence);
  const gateway = 'server-without-client-auth';
  const hasFailingGateway = hasFinding(context, gateway, member) || faults.some(({ id }) => id === gateway);
  const dialed = faults.flatMap(({ probe }) => probe.endpoint.name ?? []);
  const ofClient = readCertificates(evidence.client?.ca, CLIENT);
  const trusted = evidence.client?.ca ? ofClient : listCommonServerCas(evidence);
  const accepted = [...listServerCas(ofClient, context), ...trusted];
  const isLost = (ca: StoredCertificate) => isMoving(context, ca) && !isValid(ca, context.now);
  return {
    names: [...getClientUrls(evidence, member).map(({ host }) => host), ...dialed],
    usefulNames: urls.map(({ host }) => host),
    usages: hasFailingGateway ? ['serverAuth', 'clientAuth'] : ['serverAuth'],
    verifiers: servers === undefined ? [] : [accepted.filter((ca) => !isLost(ca))],
    authority: servers ?? authorities.clients,
  };
}

/** What the failing client found wrong with this member's certificate. */
function listClientComplaints({ files }: MemberEvidence, { failing }: RepairEvidence) {
  const own = files['server-cert']?.certificates[0]?.fingerprint;
  return failing?.memberFaults.filter(({ probe }) => own && probe.port.chain[0]?.fingerprint === own) ?? [];
}

/** A client that trusts only the successor shows that the user's clients have already moved. */
function listServerCas(ofClient: readonly StoredCertificate[], context: Context): StoredCertificate[] {
  const { move, authorities } = context;
  if (authorities.servers === undefined) return [];
  if (move === undefined || !isMoving(context, authorities.servers)) return [authorities.servers];
  const hasMoved = ofClient.some((each) => isSameCa(each, move.successor));
  return hasMoved ? [move.successor] : [authorities.servers, move.successor];
}

function ofPeerPort(change: MemberChange, context: Context): Requirements {
  const { evidence, authorities, changes } = context;
  const { member, files, registration } = change;
  const others = changes.filter((each) => each.member !== member);
  const verifiers = others.flatMap(({ trusts }) => (trusts.peer ? [trusts.peer] : []));
  const dialed = others.flatMap((other) => getPeerUrls(other.member, member)).map(({ host }) => host);
  const isChecked = verifiers.length > 0 && files['peer-cert'] === member.files['peer-cert'];
  return {
    names: [
      ...dialed,
      ...(others.length > 0 ? listRegisteredHosts(member, context) : []),
      ...(registration?.peerUrls ?? []).flatMap((url) => parseUrl(url)?.host ?? []),
      ...(isChecked ? listRejectedSources(evidence, member) : []),
      ...listLoggedSources(member, evidence),
    ],
    usefulNames: [
      ...['initial-advertise-peer-urls', 'listen-peer-urls']
        .flatMap((flag) => getSettingUrls(member, flag))
        .map(({ host }) => host),
      ...others.flatMap((other) => findSource(evidence, member, other.member) ?? []),
    ],
    usages: verifiers.length > 0 ? ['serverAuth', 'clientAuth'] : ['serverAuth'],
    verifiers,
    authority: authorities.peers,
  };
}

/** The members dial what their data says, which may differ from the URLs that they advertise now. */
function listRegisteredHosts(member: MemberEvidence, cluster: Cluster): string[] {
  const initial = cluster.evidence.members
    .flatMap(parseInitialCluster)
    .flatMap(({ name, url }) => (name === member.name ? (parseUrl(url)?.host ?? []) : []));
  const shortName = member.facts?.hostname.split('.')[0];
  const isOwn = (host: string) => member.addresses.includes(host) || initial.includes(host) || host === shortName;
  return listRegistrations(cluster)
    .flatMap(({ peerUrls }) => peerUrls.map((url) => parseUrl(url)?.host ?? ''))
    .filter((host) => isOwn(host) && !isLoopback(host));
}

/** Its own addresses that a peer misses in its certificate. Any other address comes from NAT, and may change. */
function listLoggedSources({ addresses, container }: MemberEvidence, { lines }: Evidence): string[] {
  // A container that is being stopped logs this about every peer, because it can no longer look up their names.
  if (container?.routes !== undefined) return [];
  const errors = lines.flatMap(({ side, error }) => (side === 'acceptor' ? error : []));
  return addresses.filter((address) =>
    errors.some((error) => error.includes(`"${address}" does not match`) || error.endsWith(`, not ${address}`)),
  );
}

/** @returns the intermediates with which every verifier accepts the certificate; undefined if one never does */
export function completeChain(
  certificate: StoredCertificate,
  { verifiers }: Requirements,
  intermediates: readonly StoredCertificate[],
): StoredCertificate[] | undefined {
  let longest: StoredCertificate[] = [];
  for (const roots of verifiers) {
    const chain = findChain(certificate, roots, intermediates);
    if (chain === undefined) return undefined;
    if (chain.length > longest.length) longest = chain;
  }
  return longest;
}

/** Faults that only a new certificate repairs, apart from its issuer. */
export function listDefects(leaf: StoredCertificate, { names, usages }: Requirements, now: number): Fault[] {
  const { extendedKeyUsage: allowed = usages } = leaf.info;
  const faults: Fault[] = [];
  if (!isValid(leaf, now)) faults.push('dates');
  if (!names.every((name) => isValidForHost(leaf.info, name))) faults.push('name');
  if (!allowed.includes('anyExtendedKeyUsage') && !usages.every((usage) => allowed.includes(usage)))
    faults.push('usage');
  return faults;
}
