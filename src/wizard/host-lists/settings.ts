/**
 * Reads hosts from blocks of settings: `~/.ssh/config`, corosync's nodes, a DHCP server's reservations, or a form with
 * one value on each line. The settings of one host form a group, which ends at a bracket, where its indentation ends,
 * or where one of its settings comes again.
 */
import { t } from '../../base/language.ts';
import { isEvidenceTitle, MAC, NETWORK_SETTINGS } from './evidence.ts';
import { IGNORED_PROXY } from './notes.ts';
import { type HostRecord, readName, toEntries } from './records.ts';
import { findField, normalizeTitle } from './titles.ts';
import type { HostList, ListReader } from './types.ts';
import { findAddresses, isAddressLike } from './words.ts';

/**
 * `name: pi1`, `"ip" = "10.0.11.1"`, `Host pi1`, `option ip '10.0.11.1'`, `dhcp.@host[0].ip='10.0.11.1'`. The setting's
 * name is captured as `title` in an assignment (`=` or `: `), and otherwise as `word`.
 */
const SETTING =
  /^(?:option |set )?\s*(?:(?<path>[\w.@[\]-]{1,80})\.)?["']?(?:(?<title>[\p{L}\d][\p{L}\d _-]{0,40})["']?\s*(?:=|:(?=\s|$))|(?<word>[\p{L}\d][\p{L}\d_-]{0,40})["']?(?:\s|:|$))\s*(?<value>.*)$/u;

/** Longer settings are ignored, because they do not describe hosts. */
const MAX_LENGTH = 512;

interface Group {
  /** By normalized name: the settings that `findField` knows as a field of a host, such as its name or address. */
  values: Record<string, string>;
  line: number;
  /** The title of its block. It serves as the host's name, unless other blocks have the same title. */
  title?: string;
  /** Settings that describe the host, but do not start or end a group. */
  details?: Record<string, string>;
}

/**
 * Rewrites XML elements and INI sections as settings and blocks in braces, without changing the number of lines:
 * `<ip>x</ip>` becomes `ip: x;`, `<host>` and `[nodes.host]` become `host {`, and `</host>` becomes `}`.
 */
const toBlocks = (line: string): string =>
  line
    .replace(/<!\[CDATA\[|\]\]>/g, '')
    .replace(/<([\w-]+)>([^<>]*)<\/\1>/g, '$1: $2;')
    .replace(/<\/[\w-]+>/g, '}')
    .replace(/<([\w-]+)(?: uuid="[\w-]*")?>|^\[{1,2}(?:[\w-]+\.)*([\w-]+)\]{1,2}\s*$/g, '$1$2 {');

export const readSettings: ListReader = (text) => {
  const collector = new GroupCollector();
  for (const [index, line] of text.split('\n').entries()) collector.readLine(line, index + 1);
  const list = toList(collector.groups);
  // A single group among many lines with addresses is one host's own configuration, not a list of hosts.
  const addressLines = text
    .split('\n')
    .filter((each) => findAddresses(each).length > 0 && !NETWORK_SETTINGS.test(each));
  return list?.entries.length === 1 && addressLines.length > 3 ? undefined : list;
};

/** Reads settings line by line, and decides where the settings of the next host begin. */
class GroupCollector {
  readonly groups: Group[] = [];
  /** The group that takes the next setting. Undefined: that setting starts a new group. */
  #openGroup: Group | undefined;
  #wasIndented = false;
  #lastPath: string | undefined;

  readLine(text: string, line: number): void {
    if (text.trim() !== '') {
      const isIndented = /^\s/.test(text);
      if (this.#wasIndented && !isIndented) this.#openGroup = undefined;
      this.#wasIndented = isIndented;
    }
    const oneLineGroup = readOneLineGroup(text, line);
    if (oneLineGroup !== undefined) this.groups.push(oneLineGroup);
    else for (const statement of splitStatements(text)) this.#readStatement(statement, line);
  }

  #readStatement(statement: string, line: number): void {
    const opensBlock = /[[{(]$/.test(statement);
    if (opensBlock || /^[\]})]/.test(statement)) this.#openGroup = undefined;
    const setting = parseSetting(opensBlock ? statement.slice(0, -1).trimEnd() : statement);
    if (setting === undefined) return;
    const isRepeated = findField(setting.key) !== undefined && this.#openGroup?.values[setting.key] !== undefined;
    if (this.#openGroup === undefined || setting.path !== this.#lastPath || isRepeated) {
      this.#openGroup = { values: {}, line };
      this.groups.push(this.#openGroup);
    }
    this.#lastPath = setting.path;
    addSetting(this.#openGroup, setting, opensBlock);
  }
}

/** Reads a whole host from the attributes of one line: `<host name='pi1' ip='10.0.11.1'/>`. */
function readOneLineGroup(text: string, line: number): Group | undefined {
  const attributes = [...text.matchAll(/([\w-]{1,40})=("[^"]*"|'[^']*'|[^\s,;"']+)/g)];
  const knownAttributes = attributes.filter(([, key = '']) => findField(key));
  if (knownAttributes.length < 2) return undefined;
  const values = knownAttributes.map(([, key = '', value = '']) => [normalizeTitle(key), value.replace(/["']/g, '')]);
  return { values: Object.fromEntries(values), line, details: { mac: MAC.exec(text)?.[0] ?? '' } };
}

/** Drops a comment, and splits the rest of the line at braces and semicolons. */
const splitStatements = (text: string): string[] =>
  toBlocks(text)
    .replace(/(^|\s)(?:#|\/\/).*$/, '')
    .split(/(?<=[{}])|(?=})|;/)
    .map((each) => each.trim())
    .filter((each) => each.length <= MAX_LENGTH);

interface Setting {
  /** What precedes the name, such as `dhcp.@host[0]`. Another path means another host. */
  path: string | undefined;
  /** The name as written. */
  name: string;
  /** The normalized name. */
  key: string;
  value: string;
  /** False if only a space separates name and value, as in `Host pi1`. */
  isAssignment: boolean;
}

function parseSetting(text: string): Setting | undefined {
  const { path, title, word = '', value: quotedValue = '' } = SETTING.exec(text)?.groups ?? {};
  const value = quotedValue.replace(/^["'[]+|["'\],]+$/g, '');
  const name = title ?? word;
  const isAssignment = title !== undefined;
  const normalName = normalizeTitle(name);
  // "Server" usually introduces a name, but in `Server: 10.0.11.1` its value is the address.
  const key = isAssignment && findField(normalName) === 'name' && isAddressLike(value) ? 'ip' : normalName;
  return key === '' ? undefined : { path, name, key, value, isAssignment };
}

function addSetting(group: Group, { name, key, value, isAssignment }: Setting, opensBlock: boolean): void {
  // In `Host pi1 pi1.home`, the words after the first are aliases.
  if (findField(key) !== undefined) group.values[key] = isAssignment ? value : (value.split(/\s+/)[0] ?? '');
  // `"pi1" = {` gives its block a title.
  else if (opensBlock && value === '') group.title = name;
  // `lease 10.0.11.1 {` gives it an address.
  else if (opensBlock && isAddressLike(value)) group.values.ip = value;
  else if (MAC.test(value)) group.details = { ...group.details, mac: value };
  else if (isEvidenceTitle(key) || key === 'proxycommand') group.details = { ...group.details, [key]: value };
}

function toList(groups: readonly Group[]): HostList | undefined {
  const groupsWithAddress = groups.filter(({ values }) => hasAddress(values));
  // Some group must have more than an address. Otherwise these are typed lines, such as one with a host named "server".
  const hasMoreThanAddress = ({ values, title }: Group) => Object.keys(values).length > (title === undefined ? 1 : 0);
  if (!groupsWithAddress.some(hasMoreThanAddress)) return undefined;
  // A `Host` of ~/.ssh/config is listed even without an address, unless it is a pattern such as `*`.
  const hosts = groups.filter(({ values }) => hasAddress(values) || !/^$|[*?]/.test(values.host ?? ''));
  const titles = groupsWithAddress.map(({ title }) => title);
  // Equal groups count once, because a DHCP server records each renewal of a lease.
  const distinctHosts = new Map(hosts.map((each) => [JSON.stringify(each.values), each]));
  const records = [...distinctHosts.values()].map(({ values, line, title, details }) => {
    const hasUniqueTitle = titles.indexOf(title) === titles.lastIndexOf(title);
    const name = readName(values) === undefined && hasUniqueTitle ? title : undefined;
    return {
      record: { ...details, ...values, ...(name && { name }) },
      line,
      ...(!hasAddress(values) && { objection: t`no IP address` }),
    };
  });
  // DHCP leases (with a MAC) and ~/.ssh/config (Host with HostName) list all kinds of devices, which makes them a
  // "survey". An "inventory" is a list of hosts that someone maintains.
  const isSurvey = hosts.some(({ values, details }) => details?.mac || (values.host && values.hostname));
  // A proxy under a pattern such as `Host *` is not applied to the listed hosts, so the user gets a note.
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
