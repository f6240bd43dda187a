/** Extracts the etcd hosts that a pasted text names, so that the doctor can tell which cluster the text is about. */

import { uniq } from 'es-toolkit/array/uniq';
import type { Evidence, LogLine } from '../evidence.ts';

export interface Pasted {
  evidence: Pick<Evidence, 'lines' | 'manager'>;
  /** The text itself, or its start. */
  text?: string | undefined;
}

export const getSearchedText = ({ text = '' }: Pasted): string => text.toLowerCase();

/** An IPv6 address in brackets, an IPv4 address or a DNS name. */
const HOST = String.raw`(\[[0-9a-f:]{2,45}\]|[a-z0-9][\w.-]{0,252})`;
/** How clients name the host that they dialed, where the log parser sees no address. */
const DIALED_HOST_PATTERNS = [
  String.raw`(?<![\w.-])${HOST}(?::| port |', port=)23(?:79|80)\b`,
  // Go
  `, not ${HOST}`,
  `(?:validate certificate for|wanted to match) ${HOST}`,
  // curl, Python and gRPC
  `(?:target (?:host ?name|ipv[46] address)|not valid for|hostname) '${HOST}'`,
  `peer name ${HOST} is not`,
].map((pattern) => new RegExp(pattern, 'g'));
/** Source files are no hosts, although "client.go:2379" looks like a host and a port. */
const SOURCE_FILE = /\.(?:go|py|[cm]?js|java|rb|rs|cc?)$/;

/** Lists the hosts that were dialed, in lower case. Loopback and masked addresses are included. */
export function listDialedHosts(pasted: Pasted): string[] {
  const text = getSearchedText(pasted);
  const listsCertificateNames = text.includes('certificate is valid for');
  const hostsInText = DIALED_HOST_PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)])
    // A bare word after "not" is prose, unless a certificate is the subject.
    .filter(([match]) => listsCertificateNames || !match.startsWith(', not'))
    // Strips the brackets of an IPv6 address, and a trailing period.
    .map(([, host = '']) => host.replace(/^\[|[\].]$/g, ''));
  const hostsInLogLines = pasted.evidence.lines.flatMap(listMemberAddresses);
  return uniq([...hostsInLogLines, ...hostsInText]).filter((host) => !SOURCE_FILE.test(host));
}

/** A member that rejects a client logs the name by which it was dialed. */
export const listServerNames = ({ evidence }: Pasted): string[] =>
  evidence.lines.flatMap(({ fields }) => fields['server-name']?.toLowerCase() ?? []);

/**
 * Lists the names in a certificate that a client refused. They are weak evidence: it may be a copy from another
 * cluster.
 */
export function listCertificateNames(pasted: Pasted): string[] {
  const lists = [...getSearchedText(pasted).matchAll(/certificate is valid for (.{1,2000}?), not /g)];
  return lists.flatMap(([, names = '']) => names.split(', '));
}

/** The host of the member at the other end of a logged connection, as a list of one or none. */
export function listMemberAddresses({ target, remote, side, port }: LogLine): string[] {
  // An accepted connection counts only on the peer port: connections to a client port come from clients.
  const dialed = side === 'acceptor' && port !== 'peer' ? undefined : (target ?? remote);
  const host = dialed === undefined || OTHER_SERVICE.test(dialed) ? undefined : parseHost(dialed);
  return host === undefined ? [] : [host];
}

/**
 * Targets that are not etcd: URLs without a port, and the ports of SSH, DNS, web servers, registries and Kubernetes.
 */
const OTHER_SERVICE = /^https?:\/\/[^:/]+(?:\/|$)|:(?:22|53|80|443|5000|6443|8080|8443)(?:\/|$)/;

function parseHost(target: string): string | undefined {
  const url = /^[a-z]+:\/\//i.test(target) ? target : `https://${isBareIpv6(target) ? `[${target}]` : target}`;
  const host = URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase() : '';
  return /^[a-z0-9]([a-z0-9.:-]{0,252})$/.test(host) ? host : undefined;
}

const isBareIpv6 = (text: string): boolean => !text.startsWith('[') && (text.match(/:/g) ?? []).length > 1;

/** Users hide addresses: xxx.xx.x.xx, 10.x.x.5, a.b.c.d. */
export const isMasked = (host: string): boolean => /(?:^|\.)x{1,3}(?=\.|$|:)|^(?:[a-z]\.){3}[a-z]$/i.test(host);

/** Whether a host can tell clusters apart. Loopback and masked addresses could be those of any cluster. */
export const isIdentifying = (host: string): boolean =>
  !/^(?:127\.|0\.0\.0\.0$|::1?$|localhost$)/.test(host) && !isMasked(host);
