/**
 * The fallback reader for an imported list in an unknown format: DHCP leases, ARP tables, scans, or any program's
 * output. It takes the lines that have an address in the same place, and the word beside it if that can only be the
 * host's name.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { t } from '../../base/language.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { validateAddress } from '../hosts.ts';
import { getNetwork, isContainerInterface } from './addresses.ts';
import { MAC, NETWORK_SETTINGS, readEvidence } from './evidence.ts';
import { type ListedRecord, toEntries } from './records.ts';
import { findField } from './titles.ts';
import type { Evidence, ListReader } from './types.ts';
import { findAddresses, isHardwareAddress, isInterface, trimSetting } from './words.ts';

/** One address in a line of the text, with the words around it. */
interface Row {
  /** From 1. */
  line: number;
  address: string;
  user?: string;
  /** Words that can be a name: the line's first one, and those beside the address. */
  first?: string;
  before?: string;
  after?: string;
  /**
   * The address is alone in its line, or the line is a list of hosts. False if the line describes one host with several
   * addresses, such as its own and a gateway's: only other rows can show which is the host's.
   */
  isClear: boolean;
  /** Such as the address of a gateway. */
  isSetting: boolean;
  /**
   * The name can be trusted without other rows to compare: it or the address is in parentheses, or the line has a MAC.
   */
  isSure: boolean;
  /**
   * Two keys for grouping similar rows: the address's word position, and the line's first word. Rows that share either
   * are of one "kind".
   */
  kinds: readonly string[];
}

/** What programs print beside an address: prepositions, protocols, states. */
const NOT_A_NAME = new RegExp(
  `^(?:${[
    'for|at|on|of|to|from|is|are|via|dev|by|in|and|with|the|local|none|null|unknown|true|false|yes|no',
    'ipv?[46]|inet6?|ether|tcp|udp|https?|ssh|mac',
    'up|alive|active|running|ready|online|(?:un)?started|static|dynamic|reachable|stale|delay|probe|permanent|bound',
    '(?:0x)?[\\da-f]{8,}|[\\d.]+|\\d+[smhdw]',
  ].join('|')})$`,
  'i',
);

/** How many characters beside an address are searched for a name. */
const NAME_DISTANCE = 100;
const SEPARATORS = `\\s"'(),;|[\\]<>=`;
const LAST_WORD = new RegExp(`([^${SEPARATORS}]+?):?[${SEPARATORS}]*$`);
const FIRST_WORD = new RegExp(`^[${SEPARATORS}]*([^${SEPARATORS}]+)`);
/** What stands between two hosts in one line: a comma, "and" or the like. Spaces alone may separate columns instead. */
const LIST_SEPARATOR = new RegExp(
  `^(?:[:/][^${SEPARATORS}]*)?["')\\s]*(?:[,;|&+]|(?:and|et|und|и|和)\\s)[${SEPARATORS}]*(?:[\\w.-]+@)?$`,
);

function pickName(given: string | undefined): string | undefined {
  const word = given === undefined ? '' : trimSetting(given.replace(/^\//, ''));
  const isName = isDnsName(word) || MEMBER_NAME.test(word);
  const isOther =
    NOT_A_NAME.test(word) || isInterface(word) || isHardwareAddress(word) || findField(word) !== undefined;
  return isName && !isOther ? word : undefined;
}

/**
 * Whether the addresses of a line are one host each, as opposed to a host's address among others, such as a gateway's.
 */
function isListOfHosts(text: string, addresses: ReturnType<typeof findAddresses>): boolean {
  if (addresses.length < 2) return true;
  const networks = new Set(addresses.map(({ address }) => getNetwork(address)));
  if (addresses.length > 2 && networks.size === 1) return true;
  // Words behind the last address are columns of a table.
  const endsWithAddress = /^(?:[:/]\w*)*[\s"'\])}.,;]*$/.test(text.slice(addresses.at(-1)?.end));
  const getGapBefore = (index: number, start: number) =>
    text.slice(addresses[index - 1]?.end, start).slice(0, NAME_DISTANCE);
  return (
    endsWithAddress &&
    addresses.every(({ start }, index) => index === 0 || LIST_SEPARATOR.test(getGapBefore(index, start)))
  );
}

/** @returns a row for each address of the line that may be a host's */
function readRow(text: string, line: number): Row[] {
  if (/^\s*[#;]/.test(text)) return [];
  // Every IPv4 address is kept, even an invalid one, so that a typo is reported. An IPv6 address must be usable.
  const all = findAddresses(text).filter(({ address }) => /^[\d.]+$/.test(address) || !validateAddress(address));
  const followsSettingName = ({ start }: { start: number }) =>
    NETWORK_SETTINGS.test(LAST_WORD.exec(text.slice(Math.max(0, start - 30), start))?.[1]?.split('.')[0] ?? '');
  const hostAddresses = all.filter((each) => !followsSettingName(each) && !each.address.startsWith('255.'));
  // A line with only settings, such as a gateway, still gives one row, which is listed but not proposed.
  const usable = hostAddresses.length > 0 ? hostAddresses : all.slice(0, 1);
  const ipv4Addresses = usable.filter(({ address }) => !address.includes(':'));
  // A host often has an IPv6 address beside the other one.
  const found = ipv4Addresses.length === 1 ? ipv4Addresses : usable;
  const isOneHostPerAddress = isListOfHosts(text, found);
  const hasMac = MAC.test(text);
  const firstName = pickName(FIRST_WORD.exec(text.slice(0, NAME_DISTANCE))?.[1]);
  // A line that starts with no word gets a key that no other line has.
  const firstWord = /^\s*([a-z]\S*)\s/i.exec(text)?.[1] ?? `${line}.`;
  const wordStarts = Array.from(text.matchAll(/\S+/g), ({ index }) => index);
  let wordsBefore = 0;
  return found.map(({ address, start, end }) => {
    const beside = text.slice(Math.max(0, start - NAME_DISTANCE), start);
    // The user in "pi@10.0.0.5".
    const user = /[\w.-]+(?=@$)/.exec(beside)?.[0];
    const left = user === undefined ? beside : beside.slice(0, -user.length - 1);
    // A port or a prefix length, such as ":2379" or "/24", is skipped.
    const right = text.slice(end, end + NAME_DISTANCE).replace(/^[:/][^\s,;|]*/, '');
    // In a list of hosts, a word beside an address could belong to its neighbor.
    const isOnlyHostInLine = found.length === 1 || !isOneHostPerAddress;
    while ((wordStarts[wordsBefore] ?? start) < start) wordsBefore++;
    const wordPosition = `${Math.max(1, wordsBefore)}`;
    return {
      line,
      address,
      user,
      first: isOnlyHostInLine ? firstName : undefined,
      before: isOnlyHostInLine ? pickName(LAST_WORD.exec(left.replace(/\w+:\/\/$/, ''))?.[1]) : undefined,
      after: isOnlyHostInLine ? pickName(FIRST_WORD.exec(right)?.[1]) : undefined,
      isClear: isOneHostPerAddress,
      isSetting: hostAddresses.length === 0 && !hasMac,
      isSure: /\($/.test(left) || /^\s*\(/.test(right) || hasMac,
      kinds: [wordPosition, firstWord],
    };
  });
}

/** Selects the rows of the most frequent kind. In a tie, the kind with the address further left wins. */
function selectKind(rows: readonly Row[]): Row[] {
  const counts = new Map<string, number>();
  const clear = rows.filter(({ isClear }) => isClear);
  for (const kind of clear.flatMap(({ kinds }) => kinds)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const count = ({ kinds }: Row) => Math.max(...kinds.map((kind) => counts.get(kind) ?? 0));
  const [best] = clear.sort((a, b) => count(b) - count(a) || Number(a.kinds[0]) - Number(b.kinds[0]));
  // One of several addresses in a line counts only if it has the word position (`kinds[0]`) of the best row.
  return rows.filter(({ kinds, isClear }) =>
    isClear ? kinds.some((kind) => best?.kinds.includes(kind)) : kinds[0] === best?.kinds[0],
  );
}

const SIDES = ['before', 'after', 'first'] as const;

/** Whether the words on this side of the addresses are host names, which requires that none is repeated. */
function isNameColumn(rows: readonly Row[], side: (typeof SIDES)[number]): boolean {
  const names = rows.flatMap((row) => row[side]?.split('.')[0]?.toLowerCase() ?? []);
  return (
    names.length > 0 &&
    new Set(names).size === names.length &&
    (rows.length > 1 || (side !== 'first' && rows[0]?.isSure === true))
  );
}

export const readPrinted: ListReader = (text) => {
  const lines = text.split('\n');
  const byLine = lines.map((each, index) => readRow(each, index + 1));
  const evidence = describeLines(lines, byLine);
  const all = byLine.flat();
  // Network settings, offline hosts, and unspecified, loopback, link-local and multicast addresses cannot be members.
  const liveRows = all.filter(
    ({ address, line, isSetting }) =>
      !isSetting && !evidence[line - 1]?.isOffline && !/^(?:0|127|169\.254|22[4-9]|2[3-5]\d)\./.test(address),
  );
  const similarRows = selectKind(liveRows);
  // Where most lines have several addresses, no position is known to be the host's.
  const coveredLines = new Set(similarRows.map(({ line }) => line));
  const ambiguousRows = uniqBy(
    liveRows.filter(({ line, isClear }) => !isClear && !coveredLines.has(line)),
    ({ line }) => line,
  );
  const isMostlyAmbiguous = ambiguousRows.length > coveredLines.size;
  const rows = uniqBy(isMostlyAmbiguous ? ambiguousRows : similarRows, ({ address }) => address);
  if (rows.length === 0) return undefined;
  const sides = SIDES.filter((each) => isNameColumn(rows, each));
  // If a line has two different words that could be its name, neither is used, because one may be a password.
  const hasTwoNames = rows.some((row) => new Set(sides.flatMap((each) => row[each] ?? [])).size > 1);
  const side = hasTwoNames ? undefined : sides[0];
  const [mainLines, liveSet] = [new Set(rows.map(({ line }) => line)), new Set(liveRows)];
  const otherRows = all.filter(({ line }) => !mainLines.has(line));
  const mainSet = new Set(rows);
  // The other lines are listed too, so that the user can still select them. An ambiguous line gives only its first
  // address.
  const listed = uniqBy(
    [...rows, ...otherRows.filter((row) => row.isClear || row === byLine[row.line - 1]?.[0])],
    ({ address }) => address,
  );
  const records = listed
    .sort((a, b) => a.line - b.line)
    .map((row): ListedRecord => {
      const { address, user = '', line, isClear, kinds } = row;
      // A row outside the main ones gets a name only if its address has the same word position as theirs.
      const name = side !== undefined && (mainSet.has(row) || kinds[0] === rows[0]?.kinds[0]) ? row[side] : undefined;
      const furtherAddresses = isClear
        ? []
        : (byLine[line - 1] ?? []).map((each) => ({ address: each.address, isSecondary: !isMostlyAmbiguous }));
      const isStray = liveSet.has(row) && !mainSet.has(row);
      return {
        ...evidence[line - 1],
        // `rest` acts as a column with an unknown title, in which differences.ts looks for roles such as "etcd".
        record: {
          ip: address,
          name: name ?? '',
          user,
          rest: isClear ? removeNameAndAddresses(lines[line - 1] ?? '', name) : '',
        },
        line,
        addresses: [{ address }, ...furtherAddresses],
        ...(isStray && { objection: t`its line differs from the others` }),
        ...(row.isSetting && { objection: t`a gateway or other network setting` }),
      };
    });
  // Strays are possible hosts whose lines differ from the main rows. Many of them cast doubt on the reading.
  const strays = listed.filter((row) => liveSet.has(row) && !mainSet.has(row));
  return {
    entries: toEntries(records),
    scope: 'survey',
    note:
      side === undefined
        ? t`Only the addresses in this text were used.`
        : t`Only the addresses and names in this text were used.`,
    doubt:
      hasTwoNames || isMostlyAmbiguous || strays.length * 2 >= rows.length
        ? t`The format of this list was not recognized, so it may have been misread.`
        : undefined,
  };
};

/** The start of a line, without the host's name and without IPv4 addresses. */
const removeNameAndAddresses = (text: string, name = ''): string =>
  text
    .slice(0, 5 * NAME_DISTANCE)
    .replaceAll(name, '')
    .replace(/[\d.]{7,}/g, '');

/** The evidence in each line that has an address, and in a line below it that has only the MAC address. */
function describeLines(lines: readonly string[], byLine: readonly Row[][]): (Evidence | undefined)[] {
  const texts = lines.map((text, index) => (byLine[index]?.length ? text : undefined));
  let last = -1;
  for (const [index, text] of lines.entries())
    if (texts[index] !== undefined) last = index;
    else if (last >= 0 && MAC.test(text) && !MAC.test(texts[last] ?? '')) texts[last] += ` ${text}`;
  return texts.map((text, index) => {
    const [first, second] = byLine[index] ?? [];
    const listsSeveralHosts = first?.isClear && second !== undefined;
    // A sentence about several hosts describes none of them.
    if (text === undefined || listsSeveralHosts) return undefined;
    const isBridge =
      text.split(/[\s()]+/).some((word) => /\d/.test(word) && isContainerInterface(word)) && !MAC.test(text);
    return {
      ...readEvidence(text),
      // An address with one of etcd's ports belongs to a member.
      ...(/\d:23(?:79|80)\b/.test(text) && { groups: ['etcd'] }),
      // An address that ends in .0 or .1 is the container network itself or its gateway, as in 172.17.0.1 on docker0.
      ...(isBridge && /\.[01]$/.test(first?.address ?? '') && { objection: t`a container network` }),
    };
  });
}
