/** Helpers for the DNS names and IP addresses (SANs) of the certificates that a repair checks or issues. */

import { findConstraintViolation } from '../../../pki/name-constraints.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import { getSettingUrls, isIpAddress, isLoopback, isWildcardAddress } from '../../queries.ts';
import type { StoredCertificate } from './certificates.ts';
import type { Issuance } from './change.ts';

export const listHostNames = ({ info }: StoredCertificate): string[] => [...info.dnsNames, ...info.ipAddresses];

export const listIssuedNames = ({ names }: Issuance): string[] =>
  names.flatMap((each) => /^(?:DNS|IP):(.*)/.exec(each)?.[1] ?? []);

export const toNames = (names: readonly string[]): { dnsNames: string[]; ipAddresses: string[] } => ({
  dnsNames: names.filter((name) => !isIpAddress(name)),
  ipAddresses: names.filter(isIpAddress),
});

/** Whether the CAs' name constraints permit the name. One forbidden name makes Go reject the whole certificate. */
export function isPermitted(name: string, cas: readonly StoredCertificate[]): boolean {
  // The check takes a chain, so the name is wrapped in a minimal leaf, and each CA's constraints in a minimal CA.
  const certificate = { info: toNames([name]), rawSan: Buffer.alloc(0) };
  return cas.every(
    ({ nameConstraints }) => !findConstraintViolation([certificate, { info: toNames([]), nameConstraints }]),
  );
}

/** Whether the name leads to another member, and not to this one. */
export function isOfOtherHost(name: string, member: MemberEvidence, { members }: Evidence): boolean {
  const leadsTo = (each: MemberEvidence): boolean => {
    const urls = ['advertise-client-urls', 'initial-advertise-peer-urls'].flatMap((flag) => getSettingUrls(each, flag));
    const [firstLabel] = name.split('.');
    const isNamed = !isIpAddress(name) && [each.name, each.facts?.hostname.split('.')[0]].includes(firstLabel);
    return isNamed || each.addresses.includes(name) || urls.some(({ host }) => host === name);
  };
  return !isLoopback(name) && !leadsTo(member) && members.some(leadsTo);
}

const CONTAINER_INTERFACE = /^(?:docker|br-|podman|cni|veth)/;

/** The host's own names and addresses, if clients reach the member through a published port or a wildcard listener. */
export function listOuterNames(member: MemberEvidence): string[] {
  const { container, facts, login } = member;
  // A container is reachable at the host's addresses if its client port is published.
  const isOnEveryAddress = getSettingUrls(member, 'listen-client-urls').some(({ host, port }) =>
    container?.network
      ? container.network.ports.some(({ inside }) => String(inside) === port)
      : isWildcardAddress(host),
  );
  if (!isOnEveryAddress) return [];
  const addresses = (facts?.addresses ?? [])
    .filter((each) => !CONTAINER_INTERFACE.test(each.interface) && !each.isTemporary)
    .map(({ address }) => address)
    .filter((address) => !isLoopback(address) && !address.startsWith('fe80:'));
  return [login?.address ?? [], facts?.hostname ?? [], addresses].flat();
}
