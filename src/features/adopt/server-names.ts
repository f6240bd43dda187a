/** Names by which clients may reach members, beyond those that a profile has of each host. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { isLoopback, normalizeIp } from '../../pki/ip.ts';
import { isCertificateName } from '../../profile/names.ts';
import { readCertificates } from './pki-files.ts';
import type { FailedMember, FoundMember } from './running-member.ts';

/**
 * Further names in the members' server certificates, such as that of a load balancer. New certificates need them, too.
 * @returns those that a profile can have, and a sentence for the others
 */
export function collectServerNames(
  members: readonly FoundMember[],
  all: readonly FailedMember[],
): { extraSans: string[]; dropped: string[] } {
  const hosts = all.flatMap(({ listed, address }) => [
    listed.name.toLowerCase(),
    address,
    ...listed.peerUrls.concat(listed.clientUrls).flatMap((url) => (URL.canParse(url) ? new URL(url).hostname : [])),
  ]);
  const known = new Set(hosts.map((each) => each.replace(/^\[|\]$/g, '')));
  const found = members.map(({ running: { settings, files } }) => {
    const [server] = readCertificates(files, settings['cert-file']);
    const names = (server?.info.dnsNames ?? [])
      .map((name) => name.toLowerCase())
      .filter((name) => name !== 'localhost');
    const addresses = (server?.info.ipAddresses ?? []).map(normalizeIp).filter((each) => !isLoopback(each));
    return [...names, ...addresses].filter((name) => !known.has(name));
  });
  const extra = [...new Set(found.flat())];
  // A name that a control plane's certificate lacks would have it replaced.
  const isPartial = (name: string) =>
    members.some(({ running }) => running.isControlPlane) && !found.every((names) => names.includes(name));
  const extraSans = extra.filter((name) => isCertificateName(name) && !isPartial(name));
  const lost = extra.filter((name) => !extraSans.includes(name));
  return {
    extraSans,
    dropped: lost.length === 0 ? [] : [t`New server certificates are not valid for ${formatList(lost)}.`],
  };
}
