/**
 * Detects, in a pasted text, a client that reaches etcd, switches to the client URLs that etcd advertises, and cannot
 * use those.
 */

import type { LogLine } from '../evidence.ts';
import { isLoopback, isWildcardAddress, parseUrl, type UrlParts } from '../queries.ts';
import { memoizeByLog } from './whole-text.ts';

/** Whether the text shows that etcd serves clients at that address: a client from there may be its own JSON gateway. */
export const isServedAt = (address: string, lines: readonly LogLine[]): boolean =>
  listServing(lines).some((text) => text.includes(` ${address}:`));

/** The lines that name an address at which etcd serves. etcd's own "Failed to dial" is its gateway dialing one. */
const listServing = memoizeByLog((lines) =>
  lines
    // etcdctl also prints "Failed to dial", but without a level.
    .filter(
      ({ message, level }) =>
        /^serving (?:insecure )?client (?:requests|traffic)/.test(message) ||
        (level !== undefined && /^Failed to dial \S{1,200}: connection error/.test(message)),
    )
    .map(({ message, fields }) => `${message} ${fields.address ?? ''}`),
);

/** Clients that log the list: Patroni and python-etcd, the etcdctl of v2, and answers of etcd itself. */
const ENDPOINT_LIST =
  /(?:Retrieved list of machines|Machines cache initialised to|got endpoints|"clientURLs" ?|\bclientURLs=)[:= ]*[[(]?(?<urls>[^\])]{0,2000})/;
const URL = /https?:\/\/(?:\[[\da-f:]+\]|[\w.-]+)(?::\d{1,5})?/gi;
/** Limits the work: the text around each list is searched, and a client logs the same list repeatedly. */
const MAX_LISTS = 20;
/** Addresses of docker’s own networks. */
const IN_CONTAINER = /^172\.(?:1[7-9]|2\d|3[01])\.0\.\d{1,3}$/;
const NOT_RESOLVED = /Name or service not known|no such host|could not resolve|ENOTFOUND/i;
const FAILS = new RegExp(`refused|unreachable|timed? ?out|no route|deadline exceeded|${NOT_RESOLVED.source}`, 'i');

const listUrls = (text: string): UrlParts[] => (text.match(URL) ?? []).flatMap((url) => parseUrl(url) ?? []);

const isOnlyLocal = ({ host }: UrlParts): boolean =>
  isLoopback(host) || isWildcardAddress(host) || IN_CONTAINER.test(host);

/** localhost is dialed as 127.0.0.1. */
const mentionsHost = (text: string, { host }: UrlParts): boolean =>
  text.includes(host) || (isLoopback(host) && /\b127\.0\.0\.1\b|\blocalhost\b|\[::1\]/.test(text));

export interface UnusableAdvertisedUrl {
  /** The client's configured address, which answered. */
  given: UrlParts;
  /** The address that etcd advertised. */
  listed: UrlParts;
  /** A later line shows that the client failed to connect to an advertised address. */
  hasFailed: boolean;
  lines: LogLine[];
}

/** Finds an advertised address that only etcd's host can use, or a name that the client cannot resolve. */
export const findUnusableAdvertisedUrl = memoizeByLog((lines): UnusableAdvertisedUrl | undefined => {
  const lists = lines.filter(({ raw }) => ENDPOINT_LIST.test(raw)).slice(0, MAX_LISTS);
  for (const line of lists) {
    const index = lines.indexOf(line);
    const listed = listUrls(ENDPOINT_LIST.exec(line.raw)?.groups?.urls ?? '');
    if (listed.length === 0) continue;
    const earlierLines = lines.slice(0, index).filter(({ program }) => program !== 'etcd');
    // The last address before the list is the one that answered.
    const given = earlierLines.flatMap(({ raw }) => listUrls(raw)).findLast((url) => !isOnlyLocal(url));
    if (given === undefined || listed.some(({ host }) => host === given.host)) continue;
    const laterLines = lines.slice(index + 1);
    const failedLines = laterLines.filter(({ raw }) => FAILS.test(raw) && listed.some((url) => mentionsHost(raw, url)));
    const isUnknownName = ({ host }: UrlParts) =>
      failedLines.some(({ raw }) => NOT_RESOLVED.test(raw) && raw.includes(host));
    const unusableUrl = listed.find(isOnlyLocal) ?? listed.find(isUnknownName);
    if (unusableUrl !== undefined)
      return { given, listed: unusableUrl, hasFailed: failedLines.length > 0, lines: [line, ...failedLines] };
  }
  return undefined;
});
