/**
 * Hosts as groups of settings: `~/.ssh/config`, corosync's nodes, a DHCP server's reservations, a form with a value on each line.
 * A group ends with its bracket, with its indentation, or where one of its settings comes again.
 */
import { t } from '../../base/language.ts';
import { isEvidenceTitle, MAC, NETWORK_SETTINGS } from './evidence.ts';
import { IGNORED_PROXY } from './notes.ts';
import { type HostRecord, readName, toEntries } from './records.ts';
import { findField, normalizeTitle } from './titles.ts';
import type { HostList, ListReader } from './types.ts';
import { findAddresses, isAddressLike } from './words.ts';

/** `name: pi1`, `"ip" = "10.0.11.1"`, `Host pi1`, `option ip '10.0.11.1'`, `dhcp.@host[0].ip='10.0.11.1'`. */
const SETTING =
  /^(?:option |set )?\s*(?:(?<path>[\w.@[\]-]{1,80})\.)?["']?(?:(?<title>[\p{L}\d][\p{L}\d _-]{0,40})["']?\s*(?:=|:(?=\s|$))|(?<word>[\p{L}\d][\p{L}\d_-]{0,40})["']?(?:\s|:|$))\s*(?<value>.*)$/u;

/** Longer ones do not describe hosts. */
const MAX_LENGTH = 512;

interface Group {
  values: Record<string, string>;
  line: number;
  /** The title of its block: the host's name, unless other blocks have it, too. */
  title?: string;
  /** Settings that describe the host, but do not start or end a group. */
  details?: Record<string, string>;
}

/** XML elements and INI sections as blocks in brackets, on the same lines. */
const toBlocks = (line: string): string =>
  line
    .replace(/<!\[CDATA\[|\]\]>/g, '')
    .replace(/<([\w-]+)>([^<>]*)<\/\1>/g, '$1: $2;')
    .replace(/<\/[\w-]+>/g, '}')
    .replace(/<([\w-]+)(?: uuid="[\w-]*")?>|^\[{1,2}(?:[\w-]+\.)*([\w-]+)\]{1,2}\s*$/g, '$1$2 {');

export const readSettings: ListReader = (text) => {
  const groups: Group[] = [];
  let group: Group | undefined;
  let wasIndented = false;
  let lastPath: string | undefined;
  for (const [index, line] of text.split('\n').entries()) {
    const isIndented = /^\s/.test(line);
    if (line.trim() !== '' && wasIndented && !isIndented) group = undefined;
    if (line.trim() !== '') wasIndented = isIndented;
    // `<host name='pi1' ip='10.0.11.1'/>`
    const pairs = [...line.matchAll(/([\w-]{1,40})=("[^"]*"|'[^']*'|[^\s,;"']+)/g)].filter(([, key = '']) =>
      findField(key),
    );
    if (pairs.length > 1) {
      const values = pairs.map(([, key = '', value = '']) => [normalizeTitle(key), value.replace(/["']/g, '')]);
      groups.push({ values: Object.fromEntries(values), line: index + 1, details: { mac: MAC.exec(line)?.[0] ?? '' } });
      continue;
    }
    const parts = toBlocks(line)
      .replace(/(^|\s)(?:#|\/\/).*$/, '')
      .split(/(?<=[{}])|(?=})|;/);
    for (const part of parts.map((each) => each.trim()).filter((each) => each.length <= MAX_LENGTH)) {
      const opens = /[[{(]$/.test(part);
      if (opens || /^[\]})]/.test(part)) group = undefined;
      const {
        path,
        title,
        word = '',
        value = '',
      } = SETTING.exec(opens ? part.slice(0, -1).trimEnd() : part)?.groups ?? {};
      const plain = value.replace(/^["'[]+|["'\],]+$/g, '');
      const own = normalizeTitle(title ?? word);
      // `Server: 10.0.11.1`
      const key = title !== undefined && findField(own) === 'name' && isAddressLike(plain) ? 'ip' : own;
      if (key === '' || part === '') continue;
      if (path !== lastPath || (findField(key) !== undefined && group?.values[key] !== undefined)) group = undefined;
      lastPath = path;
      if (group === undefined) {
        group = { values: {}, line: index + 1 };
        groups.push(group);
      }
      // `Host pi1 pi1.home` has aliases; `"pi1" = {` has the name alone.
      if (findField(key) !== undefined) group.values[key] = title === undefined ? (plain.split(/\s+/)[0] ?? '') : plain;
      else if (opens && plain === '') group.title = title ?? word;
      else if (opens && isAddressLike(plain)) group.values.ip = plain;
      else if (MAC.test(plain)) group.details = { ...group.details, mac: plain };
      else if (isEvidenceTitle(key) || key === 'proxycommand') group.details = { ...group.details, [key]: plain };
    }
  }
  const list = toList(groups);
  // The configuration of a single host mentions others in ways that no group of settings describes.
  const mentioned = text.split('\n').filter((each) => findAddresses(each).length > 0 && !NETWORK_SETTINGS.test(each));
  return list?.entries.length === 1 && mentioned.length > 3 ? undefined : list;
};

function toList(groups: readonly Group[]): HostList | undefined {
  const listed = groups.filter(({ values }) => hasAddress(values));
  // One of several typed lines may have a host named "server".
  if (!listed.some(({ values, title }) => Object.keys(values).length > (title === undefined ? 1 : 0))) return undefined;
  // Settings for several hosts of `~/.ssh/config` are no host.
  const hosts = groups.filter(({ values }) => hasAddress(values) || !/^$|[*?]/.test(values.host ?? ''));
  const titles = listed.map(({ title }) => title);
  // A DHCP server notes each renewal.
  const latest = new Map(hosts.map((each) => [JSON.stringify(each.values), each]));
  const records = [...latest.values()].map(({ values, line, title, details }) => {
    const isOwn = titles.indexOf(title) === titles.lastIndexOf(title);
    const name = readName(values) === undefined && isOwn ? title : undefined;
    return {
      record: { ...details, ...values, ...(name && { name }) },
      line,
      ...(!hasAddress(values) && { objection: t`no IP address` }),
    };
  });
  const isSurvey = hosts.some(({ values, details }) => details?.mac || (values.host && values.hostname));
  const hasSharedProxy = groups.some(
    (each) => (each.values.proxyjump ?? each.details?.proxycommand) && /[*?]/.test(each.values.host ?? ''),
  );
  return {
    entries: toEntries(records),
    scope: isSurvey ? 'survey' : 'inventory',
    ...(hasSharedProxy && { note: IGNORED_PROXY }),
  };
}

/** `Host` and `HostName` of `~/.ssh/config` may be addresses. */
const hasAddress = (values: HostRecord): boolean =>
  Object.entries(values).some(
    ([key, value]) =>
      (/^host(name)?$/.test(key) || ['address', 'login'].includes(findField(key) ?? '')) &&
      findAddresses(value).length > 0,
  );
