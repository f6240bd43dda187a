/** Lists the leaf certificates that a cluster needs, and checks existing ones against them. */

import { isIP } from 'node:net';
import { uniq } from 'es-toolkit/array/uniq';
import { formatDays, formatRelativeTime } from '../base/format.ts';
import { t } from '../base/language.ts';
import { countDaysLeft, getLifeShare, getValidity } from '../pki/expiry.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { CertificateInfo, LeafSpec } from '../pki/types.ts';
import { hasLimitedClients, MEMBER_NAME, needsMemberName } from '../profile/client-access.ts';
import { usesKubeadmLayout } from '../profile/kubeadm.ts';
import { isDnsName } from '../profile/names.ts';
import type { KeyAlgorithm, Profile } from '../profile/schema.ts';
import type { PlanInput } from './input.ts';

/**
 * Fraction of a certificate's life after which an ordinary run renews it. That is later than with `certs renew`, so
 * that a run for another reason does not change every host.
 */
const REISSUE_AT_LIFE_SHARE = 0.9;

/** A CA outlives its certificates: ten years, or twice the leaves' validity where that is longer. */
export const getCaDays = (profile: Profile): number => Math.max(3650, profile.certificates.validityDays * 2);

/**
 * Three certificates a host (four in kubeadm’s layout), then one for each client on the controller; in the profile's order.
 * @param keyAlgorithms by leaf id: key types that the CA requires
 * @param effectiveNames by port: names that running members still require
 */
export function listLeafSpecs(
  profile: Profile,
  keyAlgorithms: Readonly<Record<string, KeyAlgorithm>> = {},
  effectiveNames: Readonly<Record<'client' | 'peer', readonly string[]>> = { client: [], peer: [] },
): LeafSpec[] {
  const allowedNames = { ...profile.ca.allowedNames, ...(needsMemberName(profile) && { peer: MEMBER_NAME }) };
  // A port may accept only certificates with a certain name: the profile's, and any that a running member still
  // requires.
  const requiredNames = (port: 'client' | 'peer') => [
    ...(allowedNames[port] === undefined ? [] : [allowedNames[port]]),
    ...effectiveNames[port],
  ];
  const { keyAlgorithm, validityDays, extraSans, clients } = profile.certificates;
  const common = { keyAlgorithm, validityDays };
  const extraNames = extraSans.filter((each) => isIP(each) === 0);
  const extraAddresses = extraSans.filter((each) => isIP(each) !== 0);
  // A Vault role allows only DNS names as common names, and a member's name is often not one.
  const getHostName = ({ name, dnsNames }: Profile['hosts'][number]) =>
    profile.ca.source === 'vault' ? (dnsNames[0] ?? name) : name;
  // etcd's JSON gateway acts under the server certificate's name, so no client may have it. That certificate is for
  // "localhost" anyway, so every CA signs this name.
  const clientNames = [...profile.hosts.map(getHostName), ...clients.map(({ commonName }) => commonName)];
  const serverName = clientNames.includes('localhost') ? 'etcd server' : 'localhost';
  const memberLeaves = profile.hosts.flatMap((host): LeafSpec[] => {
    const { name, address, dnsNames } = host;
    const hostFields = { ...common, host: name, commonName: getHostName(host) };
    return [
      {
        ...hostFields,
        id: `${name}/server`,
        role: 'server',
        commonName: serverName,
        anchor: 'client',
        dnsNames: uniq([...dnsNames, ...extraNames, 'localhost', ...requiredNames('client')]),
        ipAddresses: uniq([address, ...extraAddresses, '127.0.0.1', '::1'].map(normalizeIp)),
      },
      {
        ...hostFields,
        id: `${name}/peer`,
        role: 'peer',
        anchor: profile.ca.peers === 'same' ? 'client' : 'peer',
        dnsNames: uniq([...dnsNames, ...requiredNames('peer')]),
        ipAddresses: [normalizeIp(address)],
      },
      {
        ...hostFields,
        id: `${name}/client`,
        role: 'client',
        anchor: 'client',
        dnsNames: uniq(requiredNames('client')),
        ipAddresses: [],
      },
    ];
  });
  const clientLeaves = clients.map(
    ({ commonName, anonymous }): LeafSpec => ({
      ...common,
      id: `client/${commonName}`,
      role: 'client',
      anchor: 'client',
      commonName,
      ...(anonymous && { anonymous }),
      dnsNames: uniq(requiredNames('client')),
      ipAddresses: [],
    }),
  );
  const hostLeaves = usesKubeadmLayout(profile) ? toKubeadmLeaves(memberLeaves) : memberLeaves;
  return [...hostLeaves, ...clientLeaves].map((leaf) => ({
    ...leaf,
    keyAlgorithm: keyAlgorithms[leaf.id] ?? keyAlgorithm,
  }));
}

/**
 * Guard: whether `commonName`, in the place of this leaf's, would give the rights of an etcd user to JSON requests without a
 * login. That is a known fault of etcd (`gateway-identity`).
 */
export function lendsRights(
  { profile, observed }: Pick<PlanInput, 'profile' | 'observed'>,
  leaf: LeafSpec,
  { commonName = '' }: { commonName?: string | undefined },
): boolean {
  if (leaf.role !== 'server' || commonName === leaf.commonName) return false;
  if (Object.hasOwn(observed?.users?.users ?? {}, commonName)) return true;
  const futureUsers = hasLimitedClients(profile) ? listLeafSpecs(profile).filter(({ role }) => role === 'client') : [];
  return futureUsers.some((client) => client.commonName === commonName);
}

/**
 * Turns a host's certificates into those of kubeadm (its certlist.go and pki_helpers.go): server and peer certificates are also valid
 * for the node's name and loopback. Client certificates get kubeadm's common names and no organization (kubeadm has none since 1.29).
 * All other names stay.
 */
function toKubeadmLeaves(members: readonly LeafSpec[]): LeafSpec[] {
  return members.flatMap((leaf) => {
    const { host = '', role } = leaf;
    if (role === 'client') {
      return [
        { ...leaf, commonName: 'kube-etcd-healthcheck-client' },
        { ...leaf, id: `${host}/apiserver`, commonName: 'kube-apiserver-etcd-client' },
      ];
    }
    return [
      {
        ...leaf,
        dnsNames: uniq([...(isDnsName(host) ? [host.toLowerCase()] : []), 'localhost', ...leaf.dnsNames]),
        ipAddresses: uniq([...leaf.ipAddresses, '127.0.0.1', '::1']),
      },
    ];
  });
}

/**
 * @param issuer the CA that should have signed it; absent if it does not exist yet
 * @param intermediates the certificates after it in its file
 * @param toleratedAdditions what the certificate may have beyond its spec. true: any names and usages, because an
 *   external CA would add them again. `usages`: only usages, because a Vault role adds no names. false: nothing
 * @param now epoch milliseconds
 * @returns why the certificate has to be issued again; empty if it is right
 */
export function findLeafProblems(
  spec: LeafSpec,
  info: CertificateInfo,
  now: number,
  issuer?: CertificateInfo,
  intermediates: readonly CertificateInfo[] = [],
  toleratedAdditions: boolean | 'usages' = false,
): string[] {
  const neededUsages = spec.role === 'client' ? ['clientAuth'] : ['serverAuth', 'clientAuth'];
  const actualUsages = info.extendedKeyUsage ?? [];
  const names = compareNames(spec.dnsNames, info.dnsNames, (name) => name.toLowerCase());
  const addresses = compareNames(spec.ipAddresses, info.ipAddresses, normalizeIp);
  const commonName = spec.anonymous ? undefined : spec.commonName;
  // Lifting the last limit needs no new signatures.
  const isLeftOver = (name: string) => spec.role === 'peer' && name === MEMBER_NAME;
  const extraNames =
    toleratedAdditions === true ? [] : [...addresses.extra, ...names.extra.filter((name) => !isLeftOver(name))];
  // etcd identifies clients by their common name. An external CA may change that of a server or peer.
  const hasRightName = info.commonName === commonName || (toleratedAdditions !== false && spec.role !== 'client');
  const missingUsages = neededUsages.filter((usage) => !actualUsages.includes(usage));
  const extraUsages = toleratedAdditions === false ? actualUsages.filter((usage) => !neededUsages.includes(usage)) : [];
  const hasRightKey = info.publicKeyAlgorithm === spec.keyAlgorithm;
  const hasRightIssuer = issuer === undefined || chainsTo(info, issuer, intermediates);
  return [
    ...[...addresses.missing, ...names.missing].map((name) => t`it does not include ${name}`),
    ...extraNames.map((name) => t`it is also valid for ${name}`),
    ...(hasRightName
      ? []
      : [t`its common name is ${info.commonName ?? t`(none)`} instead of ${commonName ?? t`(none)`}`]),
    ...(info.isCa ? [t`it is a CA certificate`] : []),
    ...missingUsages.map((usage) => t`it cannot be used for ${usage}`),
    ...extraUsages.map((usage) => t`it can also be used for ${usage}`),
    ...(hasRightKey ? [] : [t`its key is ${info.publicKeyAlgorithm} instead of ${spec.keyAlgorithm}`]),
    ...(hasRightIssuer ? [] : [t`it was signed by a different CA`]),
    ...findValidityProblem(info, now),
  ];
}

/** Compares key identifiers (RFC 5280, 4.2.1.1), which stay when a CA is renewed with the same key; else names. */
function isSignedBy(info: CertificateInfo, issuer: CertificateInfo): boolean {
  if (info.authorityKeyId !== undefined && issuer.subjectKeyId !== undefined)
    return info.authorityKeyId === issuer.subjectKeyId;
  return info.issuer === issuer.subject;
}

/** True if the anchor signed the certificate, directly or through the CAs in `intermediates`. */
export function chainsTo(
  info: CertificateInfo,
  anchor: CertificateInfo,
  intermediates: readonly CertificateInfo[],
): boolean {
  if (isSignedBy(info, anchor)) return true;
  // Each CA is used once, so that CAs which signed each other cause no endless recursion.
  const issuer = intermediates.find((each) => each.isCa && isSignedBy(info, each));
  return (
    issuer !== undefined &&
    chainsTo(
      issuer,
      anchor,
      intermediates.filter((each) => each !== issuer),
    )
  );
}

/**
 * The first of these CAs on the way up the certificate's chain. During a rotation both may be in it, since one may have
 * signed the other.
 */
export function findNearestCa(
  info: CertificateInfo,
  cas: readonly CertificateInfo[],
  intermediates: readonly CertificateInfo[],
): CertificateInfo | undefined {
  const direct = cas.find((each) => isSignedBy(info, each));
  const issuer = intermediates.find((each) => each.isCa && isSignedBy(info, each));
  if (direct || issuer === undefined) return direct;
  return findNearestCa(
    issuer,
    cas,
    intermediates.filter((each) => each !== issuer),
  );
}

function findValidityProblem(info: CertificateInfo, now: number): string[] {
  const days = countDaysLeft(info.notAfter, now);
  const validity = getValidity(info, now);
  if (validity === 'not-yet-valid') return [t`it is not valid yet`];
  if (validity === 'expired') return [t`it expired ${formatRelativeTime(info.notAfter, now)}`];
  return getLifeShare(info, now) >= REISSUE_AT_LIFE_SHARE ? [t`it expires in ${formatDays(days)}`] : [];
}

/**
 * Lists the wanted names that are missing, and the found names that are not wanted. `canonical` normalizes their
 * spelling.
 */
export function compareNames(wanted: readonly string[], found: readonly string[], canonical: (text: string) => string) {
  const [wantedNames, foundNames] = [wanted.map(canonical), found.map(canonical)];
  return {
    missing: wanted.filter((_, index) => !foundNames.includes(wantedNames[index] ?? '')),
    extra: found.filter((_, index) => !wantedNames.includes(foundNames[index] ?? '')),
  };
}
