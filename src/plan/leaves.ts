/** Lists the certificates of a cluster, and checks existing ones against them. */

import { isIP } from 'node:net';
import { formatDays, formatRelativeTime } from '../base/format.ts';
import { t } from '../base/language.ts';
import { unique } from '../base/unique.ts';
import { countDaysLeft, getLifeShare, getValidity } from '../pki/expiry.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { CertificateInfo, LeafSpec } from '../pki/types.ts';
import { usesKubeadmLayout } from '../profile/kubeadm.ts';
import { isDnsName } from '../profile/names.ts';
import type { KeyAlgorithm, Profile } from '../profile/schema.ts';

/**
 * Share of a certificate's life from which on a replay renews it. `certs renew` does so as soon as it is due, so that a replay for
 * another reason does not change every host.
 */
const REISSUE = 0.9;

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
  const { allowedNames } = profile.ca;
  // Certificates that dial a port need the name that it requires.
  const requiredNames = (port: 'client' | 'peer') => [
    ...(allowedNames[port] === undefined ? [] : [allowedNames[port]]),
    ...effectiveNames[port],
  ];
  const { keyAlgorithm, validityDays, extraSans, clients } = profile.certificates;
  const common = { keyAlgorithm, validityDays };
  const extraNames = extraSans.filter((each) => isIP(each) === 0);
  const extraAddresses = extraSans.filter((each) => isIP(each) !== 0);
  const members = profile.hosts.flatMap(({ name, address, dnsNames }): LeafSpec[] => {
    // A Vault role allows names of hosts; a member's name is often none.
    const commonName = profile.ca.source === 'vault' ? (dnsNames[0] ?? name) : name;
    const own = { ...common, host: name, commonName };
    return [
      {
        ...own,
        id: `${name}/server`,
        role: 'server',
        anchor: 'client',
        dnsNames: unique([...dnsNames, ...extraNames, 'localhost', ...requiredNames('client')]),
        ipAddresses: unique([address, ...extraAddresses, '127.0.0.1', '::1'].map(normalizeIp)),
      },
      {
        ...own,
        id: `${name}/peer`,
        role: 'peer',
        anchor: profile.ca.peers === 'same' ? 'client' : 'peer',
        dnsNames: unique([...dnsNames, ...requiredNames('peer')]),
        ipAddresses: [normalizeIp(address)],
      },
      {
        ...own,
        id: `${name}/client`,
        role: 'client',
        anchor: 'client',
        dnsNames: unique(requiredNames('client')),
        ipAddresses: [],
      },
    ];
  });
  const bundles = clients.map(
    ({ commonName, anonymous }): LeafSpec => ({
      ...common,
      id: `client/${commonName}`,
      role: 'client',
      anchor: 'client',
      commonName,
      ...(anonymous && { anonymous }),
      dnsNames: unique(requiredNames('client')),
      ipAddresses: [],
    }),
  );
  const ofHosts = usesKubeadmLayout(profile) ? toKubeadmLeaves(members) : members;
  return [...ofHosts, ...bundles].map((leaf) => ({ ...leaf, keyAlgorithm: keyAlgorithms[leaf.id] ?? keyAlgorithm }));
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
        dnsNames: unique([...(isDnsName(host) ? [host.toLowerCase()] : []), 'localhost', ...leaf.dnsNames]),
        ipAddresses: unique([...leaf.ipAddresses, '127.0.0.1', '::1']),
      },
    ];
  });
}

/**
 * @param issuer the CA that should have signed it; absent if it does not exist yet
 * @param sent the certificates after it in its file
 * @param accepted true: accept additions of an external CA, which would be there again the next time. `usages`: accept additional
 *   usages only; a Vault role adds no names, so additional ones are from an earlier profile
 * @param now epoch milliseconds
 * @returns why the certificate has to be issued again; empty if it is right
 */
export function findLeafProblems(
  spec: LeafSpec,
  info: CertificateInfo,
  now: number,
  issuer?: CertificateInfo,
  sent: readonly CertificateInfo[] = [],
  accepted: boolean | 'usages' = false,
): string[] {
  const usages = spec.role === 'client' ? ['clientAuth'] : ['serverAuth', 'clientAuth'];
  const has = info.extendedKeyUsage ?? [];
  const names = compareNames(spec.dnsNames, info.dnsNames, (name) => name.toLowerCase());
  const addresses = compareNames(spec.ipAddresses, info.ipAddresses, normalizeIp);
  const commonName = spec.anonymous ? undefined : spec.commonName;
  return [
    ...[...addresses.missing, ...names.missing].map((name) => t`it does not include ${name}`),
    ...(accepted === true ? [] : [...addresses.extra, ...names.extra].map((name) => t`it is also valid for ${name}`)),
    // etcd identifies clients by their common name, and ignores that of servers and peers.
    ...(info.commonName === commonName || (accepted !== false && spec.role !== 'client')
      ? []
      : [t`its common name is ${info.commonName ?? t`(none)`} instead of ${commonName ?? t`(none)`}`]),
    ...(info.isCa ? [t`it is a CA certificate`] : []),
    ...usages.filter((usage) => !has.includes(usage)).map((usage) => t`it cannot be used for ${usage}`),
    ...has
      .filter((usage) => accepted === false && !usages.includes(usage))
      .map((usage) => t`it can also be used for ${usage}`),
    ...(info.publicKeyAlgorithm === spec.keyAlgorithm
      ? []
      : [t`its key is ${info.publicKeyAlgorithm} instead of ${spec.keyAlgorithm}`]),
    ...(issuer === undefined || chainsTo(info, issuer, sent) ? [] : [t`it was signed by a different CA`]),
    ...findValidityProblem(info, now),
  ];
}

/** Compares key identifiers (RFC 5280, 4.2.1.1), which stay when a CA is renewed with the same key; else names. */
function isSignedBy(info: CertificateInfo, issuer: CertificateInfo): boolean {
  if (info.authorityKeyId !== undefined && issuer.subjectKeyId !== undefined)
    return info.authorityKeyId === issuer.subjectKeyId;
  return info.issuer === issuer.subject;
}

/** True if the anchor signed the certificate, directly or through the CAs in `sent`. */
export function chainsTo(info: CertificateInfo, anchor: CertificateInfo, sent: readonly CertificateInfo[]): boolean {
  if (isSignedBy(info, anchor)) return true;
  // Each CA is used once, so that CAs which signed each other cause no endless recursion.
  const issuer = sent.find((each) => each.isCa && isSignedBy(info, each));
  return (
    issuer !== undefined &&
    chainsTo(
      issuer,
      anchor,
      sent.filter((each) => each !== issuer),
    )
  );
}

/** The first of these CAs on the way up: during a rotation the new one may have signed the old one, or the other way round. */
export function findNearestCa(
  info: CertificateInfo,
  cas: readonly CertificateInfo[],
  sent: readonly CertificateInfo[],
): CertificateInfo | undefined {
  const direct = cas.find((each) => isSignedBy(info, each));
  const issuer = sent.find((each) => each.isCa && isSignedBy(info, each));
  if (direct || issuer === undefined) return direct;
  return findNearestCa(
    issuer,
    cas,
    sent.filter((each) => each !== issuer),
  );
}

function findValidityProblem(info: CertificateInfo, now: number): string[] {
  const days = countDaysLeft(info.notAfter, now);
  const validity = getValidity(info, now);
  if (validity === 'not-yet-valid') return [t`it is not valid yet`];
  if (validity === 'expired') return [t`it expired ${formatRelativeTime(info.notAfter, now)}`];
  return getLifeShare(info, now) >= REISSUE ? [t`it expires in ${formatDays(days)}`] : [];
}

export function compareNames(wanted: readonly string[], found: readonly string[], canonical: (text: string) => string) {
  const [left, right] = [wanted.map(canonical), found.map(canonical)];
  return {
    missing: wanted.filter((_, index) => !right.includes(left[index] ?? '')),
    extra: found.filter((_, index) => !left.includes(right[index] ?? '')),
  };
}
