/**
 * Reads hosts as people type them: `pi@10.0.11.1:22`, `pi1=10.0.11.1 zone=az1`, `ssh -p 2222 pi@10.0.11.1`, lines from
 * /etc/hosts. They are separated by line breaks, commas or semicolons; `#` starts a comment.
 */

import { isIP } from 'node:net';
import { isHostile } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { HOSTILE, isZone, NAME_EXPECTED, parseLogin, ZONE_EXPECTED } from '../hosts.ts';
import { getNetwork } from './addresses.ts';
import { OUT_OF_USE } from './evidence.ts';
import { findRole } from './groups.ts';
import { LARGEST_CLUSTER } from './preselect.ts';
import { expandLine } from './ranges.ts';
import { findField } from './titles.ts';
import type { ListEntry, ListedHost, ListResult } from './types.ts';
import {
  findAddresses,
  isAddressLike,
  isHardwareAddress,
  isUsualLogin,
  isZoneName,
  trimAddress,
  trimSetting,
} from './words.ts';

type Parsed = ListEntry['host'];

/** Matches `pi@10.0.11,3`, where the comma is a mistyped dot and must not split the line into two hosts. */
const HAS_MISTYPED_DOT = /^([\w.-]+[=@]){0,2}\d{1,3}([.,]\d{1,3}){3}\s*$/;

/** A heading such as `Servers:`. */
const HEADING = /^[^\d@]*[^\d@:]:\s*$/;
/** `# etcd nodes`. A comment with a dot may be a host that was commented out. */
const COMMENT_HEADING = /^\s*#[^.]*$/;
/** `ips = [`, or a line of closing brackets. */
const BRACKET_LINE = /^[^.@]*[[({]\s*$|^[\s\])}]+$/;
const COMMENT = /(^|\s)(?:#|\/\/).*$/;
/** `(SSD, 8 GB)` after an address. Parentheses around another address do not match. */
const NOTE_AFTER_ADDRESS = /(?<=\d\s+)\((?![^()]*\d\.\d)[^()]*\)/g;
/** `- `, `1. ` or a shell's prompt. */
const BULLET = /^\s*(?:[-*•·–—$%>]|\d{1,3}[.)])\s+/;

export function readLines(text: string): ListResult {
  const entries: ListEntry[] = [];
  const loopbackEntries: ListEntry[] = [];
  let headingRoles: string[] = [];
  for (const [index, raw] of text.split('\n').entries()) {
    if (COMMENT_HEADING.test(raw) || HEADING.test(raw)) headingRoles = listRoles(raw);
    // Roles may follow the address, as in `10.0.11.1 # etcd`.
    const comment = /\d.*\s#(.*)/.exec(raw.slice(0, MAX_COUNT.hostCharacters))?.[1] ?? '';
    const groups = [...listRoles(comment), ...headingRoles];
    // `# retired` or `(spare)`
    const remark = /\s[#(].*/.exec(raw)?.[0] ?? '';
    const isOffline = OUT_OF_USE.test(remark);
    for (const part of splitLine(raw))
      for (const each of part.length > MAX_COUNT.hostCharacters ? [part] : splitHosts(part).flatMap(expandLine)) {
        const entry = {
          typedText: each,
          lineNumber: index + 1,
          host: parseLine(each),
          evidence: { groups, isOffline },
        };
        (isLoopbackLine(each) ? loopbackEntries : entries).push(entry);
      }
  }
  // Loopback lines are skipped only if the text has other entries.
  if (entries.length === 0) return { entries: loopbackEntries, scope: 'chosen' };
  if (isProse(entries)) return { problem: LIST_EXPECTED };
  // A line such as `127.0.1.1 pi1` names a real host, so the user is told that it was skipped. Standard lines such as
  // `127.0.0.1 localhost`, and names that are blocked with `0.0.0.0`, are skipped silently.
  const skippedHost = loopbackEntries.find(
    ({ typedText: line = '' }) => !/^(0\.0\.0\.0|::)\s|\s(localhost|ip6-|broadcasthost)/.test(line),
  );
  // The scope says where the list comes from. "survey": all devices of a network, such as a scan or /etc/hosts.
  // "inventory": a file that a person wrote. "chosen": typed for this wizard.
  // A line that ends in `{` opens a block, as in the files of a DHCP server.
  const isSurvey = loopbackEntries.length > 0 || /\{\s*$/m.test(text) || isScan(entries);
  const writtenScope = isTyped(entries) ? 'chosen' : 'inventory';
  return {
    // Up to three hosts are all meant for the cluster, so their roles are ignored.
    entries: dropLabels(entries).map((each) => (entries.length > 3 ? each : { ...each, evidence: {} })),
    scope: isSurvey ? 'survey' : writtenScope,
    ...(skippedHost !== undefined && {
      note: t`Skipped line ${skippedHost.lineNumber}: its address works only on the host itself. Add the host with its network address.`,
    }),
  };
}

/** Removes comments, notes and bullets from a line, and splits the rest at commas, semicolons and "and". */
function splitLine(raw: string): string[] {
  if (HEADING.test(raw)) return [];
  return raw
    .replace(BRACKET_LINE, '')
    .replace(COMMENT, '')
    .replace(NOTE_AFTER_ADDRESS, '')
    .split(HAS_MISTYPED_DOT.test(raw) ? ';' : /[,;]+/)
    .flatMap(splitSentence)
    .map((each) => each.replace(BULLET, '').trim())
    .filter((each) => each !== '');
}

/** The role words in a heading or a short comment. Other words are dropped, because one may be a password. */
function listRoles(text: string): string[] {
  const words = text.replace(/control plane/i, 'control-plane').match(/[\p{L}\d_-]*\p{L}[\p{L}\d_-]*/gu) ?? [];
  return words.length > 3 ? [] : words.filter((word) => /^[a-z_-]+$/i.test(word) && findRole(word) !== undefined);
}

/** Many bare addresses that are scattered over one network, one per line. */
function isScan(entries: readonly ListEntry[]): boolean {
  const addresses = entries.map(({ typedText = '' }) => typedText).filter((text) => isIP(text) === 4);
  const lastOctets = addresses.map((each) => Number(each.split('.')[3]));
  return (
    addresses.length > LARGEST_CLUSTER &&
    new Set(entries.map(({ lineNumber }) => lineNumber)).size === addresses.length &&
    new Set(addresses.map(getNetwork)).size === 1 &&
    Math.max(...lastOctets) - Math.min(...lastOctets) > 2 * lastOctets.length
  );
}

/**
 * Whether the user typed these hosts for the wizard. Lines such as `10.0.11.1 nas` or `NAS_IP="10.0.11.1"` come from a
 * file.
 */
function isTyped(entries: readonly ListEntry[]): boolean {
  const isOneLine = entries.at(-1)?.lineNumber === entries[0]?.lineNumber;
  if (isOneLine) return true;
  const hasDifferentRoles =
    entries.length > 3 && new Set(entries.map(({ evidence }) => evidence?.groups?.join())).size > 1;
  if (hasDifferentRoles) return false;
  // Typed lines are all single words, or use the wizard's syntax: `pi@…`, `ssh …` or `pi1=…`. A name in capitals,
  // as in `NAS_IP=…`, is a shell variable instead.
  return (
    entries.every(({ typedText = '' }) => !/[\s=]/.test(typedText)) ||
    entries.some(({ typedText = '' }) => /@|^ssh |[^\s"']=[^\s"']/.test(typedText) && !/^[A-Z\d_]+=/.test(typedText))
  );
}

/** Removes a name that all entries share: in `server 10.0.11.1`, `server 10.0.11.2` the first word is only a label. */
function dropLabels(entries: ListEntry[]): ListEntry[] {
  const names = new Set(entries.map(({ host }) => ('problem' in host ? undefined : host.name)));
  const [label] = names;
  if (entries.length < 2 || names.size > 1 || label === undefined) return entries;
  const isColumnTitle = findField(label) !== undefined;
  // Unlike the label in `Peer 10.0.11.1`, a word with a digit or `=` is a name typed twice. It stays, to be reported.
  if (!isColumnTitle && entries.some(({ typedText = '' }) => /^\S*[\d=]/.test(typedText))) return entries;
  return entries.map((each) => ({ ...each, host: { ...each.host, name: undefined } }));
}

const LIST_EXPECTED = t`This is not a list of hosts. Type one per line, such as pi@10.0.11.1 or pi1=10.0.11.1, or paste an inventory or a table with headers such as name;address;user.`;

/** Several lines, of which some are no hosts and most have no address. A single line can be corrected in its field. */
function isProse(entries: readonly ListEntry[]): boolean {
  const addresses = entries.map(({ host }) => ('problem' in host ? undefined : host.address));
  const isHost = (address: string | undefined) =>
    address !== undefined && (isAddressLike(address) || isDnsName(address));
  const hasSeveralLines = entries.at(-1)?.lineNumber !== entries[0]?.lineNumber;
  return (
    hasSeveralLines &&
    !addresses.every(isHost) &&
    addresses.filter((each) => isAddressLike(each ?? '')).length * 2 < entries.length
  );
}

/** Lines of /etc/hosts that every computer has: `127.0.0.1 localhost`, `ff02::1 ip6-allnodes`; and blocked names. */
const isLoopbackLine = (line: string): boolean =>
  /^(127\.[\d.]+|::1?|0\.0\.0\.0|f[ef]0[\da-f]::\d?|fe80::1%lo0|255\.255\.255\.255)\s+\w/i.test(line);

/**
 * Splits `10.0.11.1 and 10.0.11.2`, but only if every part has an address: after a `/`, a password may follow instead.
 */
function splitSentence(part: string): string[] {
  const hosts = part.split(/\s(?:and|et|und|и|&|[|/])\s/);
  return hosts.every((each) => findAddresses(each).length > 0) ? hosts : [part];
}

/** Addresses and logins with only spaces between them are separate hosts. */
function splitHosts(line: string): string[] {
  const words = line.split(/\s+/);
  const isHost = (word: string) => {
    const target = parseTarget(word.slice(word.indexOf('=') + 1));
    return isIP(target) !== 0 || (word.includes('@') && isDnsName(target));
  };
  return words.length > 1 && words.every(isHost) ? words : [line];
}

const parseTarget = (word: string): string => {
  const login = parseLogin(trimAddress(word));
  return login.ok ? login.value.target : '';
};

function parseLine(line: string): Parsed {
  if (line.length > MAX_COUNT.hostCharacters)
    return { problem: t`This is too long for a host: the limit is ${MAX_COUNT.hostCharacters} characters.` };
  if (isHostile(line.replace(/\t/g, ' '))) return { problem: HOSTILE };
  const plain = line
    // `pi1: 10.0.11.1` is a host, `password: …` is none.
    .replace(/^(["']?[\w.-]+["']?):\s+(?=\S*\d+\.\d+\.\d|\S*:\S*:)/, '$1=')
    // `pi1 - 10.0.11.1`, `pi1 -> 10.0.11.1`
    .replace(/^(\S+)\s+(?:[-–—→]|[-=]>)\s+(?=\S*\d+\.\d+\.\d|\S*:\S*:)/, '$1=')
    .replace(/(?:(?<!\s)\s+)?=\s*/g, '=');
  const words = splitQuoted(plain);
  if (/^ssh(-copy-id)?$/.test(words[0] ?? '') && words.length > 1) return parseSshCommand(splitQuoted(line).slice(1));
  const { zone, port, ...ssh } = readLabels(words);
  if (zone !== undefined && !isZone(zone)) return { problem: ZONE_EXPECTED };
  const [first = '', ...rest] = words.filter((word, index) => findLabel(word, index) === undefined);
  const parsed = parseWords(first, rest);
  if ('problem' in parsed) return parsed;
  return {
    ...parsed,
    ...(zone !== undefined && { zone }),
    ssh: { ...ssh, ...(port !== undefined && { port: Number(port) }), ...parsed.ssh },
  };
}

type Label = 'zone' | 'user' | 'port';

/** `zone=az1`, `user=pi`. As the first word, `user=…` or `port=…` is a host of that name. */
function findLabel(word: string, index: number): [Label, string] | undefined {
  const [, title = '', value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? [];
  const field = findField(title);
  return field === 'zone' || (index > 0 && (field === 'user' || field === 'port')) ? [field, value] : undefined;
}

const readLabels = (words: readonly string[]): Partial<Record<Label, string>> =>
  Object.fromEntries(words.flatMap((word, index) => [findLabel(word, index) ?? []].filter(({ length }) => length > 0)));

function parseWords(first: string, rest: readonly string[]): Parsed {
  const equals = first.indexOf('=');
  if (equals >= 0) return buildHost(first.slice(equals + 1), [first.slice(0, equals)], rest);
  const [second, ...more] = rest;
  if (second === undefined) return buildHost(first, [], []);
  const isAddressFirst = isAddressLike(parseTarget(first));
  const hasAddress = isAddressFirst || isAddressLike(parseTarget(second));
  const dottedWords = [first, ...rest].filter((each) => each.includes('.'));
  // Without an IP address, the one word with a dot is taken as the host's DNS name.
  if (!hasAddress && dottedWords.length !== 1)
    return {
      problem: t`An address is missing. Type one, such as pi1=10.0.11.1, or separate names with commas: pi1, pi2.`,
    };
  // `pi1 10.0.11.1`, `attic pi1.home`: the address may come second.
  const isAddressSecond = hasAddress || dottedWords[0] === second;
  const [endpoint, givenNames, others] =
    isAddressSecond && !isAddressFirst ? [second, [first], more] : [first, [], rest];
  return addLoginAndZone(buildHost(endpoint, givenNames, others), givenNames.length > 0, others);
}

/** @param given the member's name, if it was typed in front of the address */
function buildHost(endpoint: string, given: readonly string[], others: readonly string[]): Parsed {
  const givenNames = given.map((each) => trimSetting(each.replace(/\.$/, '')));
  const login = parseLogin(trimAddress(endpoint));
  const names = others.map(trimAddress);
  if (
    names.some((each) => !isDnsName(each) || isHardwareAddress(each)) ||
    givenNames.some((each) => !isDnsName(each) && !MEMBER_NAME.test(each))
  )
    return { problem: NAME_EXPECTED };
  if (!login.ok) return { problem: login.message };
  const { target: address, ...ssh } = login.value;
  const all = [...givenNames, ...(isDnsName(address) ? [address] : []), ...names];
  const name = givenNames[0] ?? names.find((each) => !each.includes('.')) ?? all[0];
  return { name: name?.split('.')[0], address, dnsNames: all.filter((each) => each.includes('.')), ssh };
}

/**
 * Columns without titles may hold a login or a zone.
 * @param isTable the address came second; otherwise further words are aliases, as in /etc/hosts
 */
function addLoginAndZone(host: Parsed, isTable: boolean, others: readonly string[]): Parsed {
  if ('problem' in host) return host;
  const labels = [host.name, ...(host.dnsNames ?? []).map((each) => each.split('.')[0])];
  const unexplainedWords = others.filter((each) => !each.includes('.') && !labels.includes(each));
  const user = unexplainedWords.find(isUsualLogin);
  const zone = unexplainedWords.find(isZoneName);
  if (isTable && unexplainedWords.some((each) => each !== user && each !== zone))
    return {
      problem: t`The last words were not recognized: type a login as pi@10.0.11.1 and a zone as zone=az1.`,
    };
  return {
    ...host,
    ...(zone !== undefined && { zone }),
    ssh: { ...(user !== undefined && { user }), ...host.ssh },
  };
}

/** Splits at spaces outside quotes, because the path of an SSH key may contain spaces. */
const splitQuoted = (line: string): string[] =>
  (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));

/** Options of ssh that take a value, and what they mean for a host. */
const SSH_OPTIONS: Readonly<Record<string, (value: string) => ListedHost['ssh']>> = {
  '-p': (value) => ({ port: Number(value) }),
  '-l': (user) => ({ user }),
  '-i': (identityFile) => ({ identityFile }),
  '-J': (jump) => ({ jump }),
};

/** `ssh -p 2222 pi@10.0.11.1` without the word `ssh`. */
function parseSshCommand(words: readonly string[]): Parsed {
  let given: ListedHost['ssh'] = {};
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const option = SSH_OPTIONS[word.slice(0, 2)];
    if (option !== undefined) given = { ...given, ...option(word.length > 2 ? word.slice(2) : (words[++at] ?? '')) };
    else if (word.startsWith('-')) return { problem: t`Type only the host, such as pi@10.0.11.1.` };
    else {
      const host = buildHost(word, [], []);
      return 'problem' in host ? host : { ...host, ssh: { ...given, ...host.ssh } };
    }
  }
  return { problem: t`Type only the host, such as pi@10.0.11.1.` };
}
