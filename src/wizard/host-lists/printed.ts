/**
 * Hosts in the output of any program: leases, neighbors, scans, members of another cluster. Takes the lines that have an address in
 * the same place, and the word beside it if that can only be the host's name.
 */
import { t } from '../../base/language.ts';
import { uniqueBy } from '../../base/unique.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { validateAddress } from '../hosts.ts';
import { getNetwork, isContainerInterface } from './addresses.ts';
import { MAC, NETWORK_SETTINGS, readEvidence } from './evidence.ts';
import { type ListedRecord, toEntries } from './records.ts';
import { findField } from './titles.ts';
import type { Evidence, ListReader } from './types.ts';
import { findAddresses, isHardwareAddress, isInterface, trimSetting } from './words.ts';

interface Row {
  /** From 1. */
  line: number;
  address: string;
  user?: string;
  /** Words that can be a name: the line's first one, and those beside the address. */
  first?: string;
  before?: string;
  after?: string;
  /** False for one of several addresses in a sentence: only other rows can show which is the host's. */
  isClear: boolean;
  /** Such as the address of a gateway. */
  isSetting: boolean;
  /** A name in brackets, or with the address in brackets, is one even if no other row confirms it. */
  isSure: boolean;
  /** Rows of one kind have the address at the same word position, or begin with the same word. */
  kinds: readonly string[];
}

/** What programs print beside an address: prepositions, protocols, states. */
const NO_NAME = new RegExp(
  `^(?:${[
    'for|at|on|of|to|from|is|are|via|dev|by|in|and|with|the|local|none|null|unknown|true|false|yes|no',
    'ipv?[46]|inet6?|ether|tcp|udp|https?|ssh|mac',
    'up|alive|active|running|ready|online|(?:un)?started|static|dynamic|reachable|stale|delay|probe|permanent|bound',
    '(?:0x)?[\\da-f]{8,}|[\\d.]+|\\d+[smhdw]',
  ].join('|')})$`,
  'i',
);

/** Long enough for every name beside an address. */
const REACH = 100;
const MARKS = `\\s"'(),;|[\\]<>=`;
const LAST_WORD = new RegExp(`([^${MARKS}]+?):?[${MARKS}]*$`);
const FIRST_WORD = new RegExp(`^[${MARKS}]*([^${MARKS}]+)`);
/** Between two hosts of a list. Two addresses with only spaces between them may be columns. */
const BETWEEN = new RegExp(
  `^(?:[:/][^${MARKS}]*)?["')\\s]*(?:[,;|&+]|(?:and|et|und|и|和)\\s)[${MARKS}]*(?:[\\w.-]+@)?$`,
);

function pickName(given: string | undefined): string | undefined {
  const word = given === undefined ? '' : trimSetting(given.replace(/^\//, ''));
  const isName = isDnsName(word) || MEMBER_NAME.test(word);
  const isOther = NO_NAME.test(word) || isInterface(word) || isHardwareAddress(word) || findField(word) !== undefined;
  return isName && !isOther ? word : undefined;
}

/** One row for each host of the line; none if it is unclear which address is the host's. */
function readRow(text: string, line: number): Row[] {
  if (/^\s*[#;]/.test(text)) return [];
  const all = findAddresses(text).filter(({ address }) => /^[\d.]+$/.test(address) || !validateAddress(address));
  const isSetting = ({ start }: { start: number }) =>
    NETWORK_SETTINGS.test(LAST_WORD.exec(text.slice(Math.max(0, start - 30), start))?.[1]?.split('.')[0] ?? '');
  const own = all.filter((each) => !isSetting(each) && !each.address.startsWith('255.'));
  const usable = own.length > 0 ? own : all.slice(0, 1);
  const short = usable.filter(({ address }) => !address.includes(':'));
  // A host often has an IPv6 address beside the other one.
  const found = short.length === 1 ? short : usable;
  // Words behind the last one are columns of a table.
  const isList =
    found.length < 2 ||
    (found.length > 2 && new Set(found.map(({ address }) => getNetwork(address))).size === 1) ||
    (/^(?:[:/]\w*)*[\s"'\])}.,;]*$/.test(text.slice(found.at(-1)?.end)) &&
      found.every(
        ({ start }, index) => index === 0 || BETWEEN.test(text.slice(found[index - 1]?.end, start).slice(0, REACH)),
      ));
  return found.map(({ address, start, end }) => {
    const beside = text.slice(Math.max(0, start - REACH), start);
    const user = /[\w.-]+(?=@$)/.exec(beside)?.[0];
    const left = user === undefined ? beside : beside.slice(0, -user.length - 1);
    const right = text.slice(end, end + REACH).replace(/^[:/][^\s,;|]*/, '');
    const isAlone = found.length === 1 || !isList;
    return {
      line,
      address,
      user,
      first: isAlone ? pickName(FIRST_WORD.exec(text.slice(0, REACH))?.[1]) : undefined,
      before: isAlone ? pickName(LAST_WORD.exec(left.replace(/\w+:\/\/$/, ''))?.[1]) : undefined,
      after: isAlone ? pickName(FIRST_WORD.exec(right)?.[1]) : undefined,
      isClear: isList,
      isSetting: own.length === 0 && !MAC.test(text),
      isSure: /\($/.test(left) || /^\s*\(/.test(right) || MAC.test(text),
      kinds: [`${text.slice(0, start).trim().split(/\s+/).length}`, /^\s*([a-z]\S*)\s/i.exec(text)?.[1] ?? `${line}.`],
    };
  });
}

/** The rows of the most frequent kind; of two, the one with the address further left. */
function selectKind(rows: readonly Row[]): Row[] {
  const counts = new Map<string, number>();
  const clear = rows.filter(({ isClear }) => isClear);
  for (const kind of clear.flatMap(({ kinds }) => kinds)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const count = ({ kinds }: Row) => Math.max(...kinds.map((kind) => counts.get(kind) ?? 0));
  const [best] = clear.sort((a, b) => count(b) - count(a) || Number(a.kinds[0]) - Number(b.kinds[0]));
  return rows.filter(({ kinds, isClear }) =>
    isClear ? kinds.some((kind) => best?.kinds.includes(kind)) : kinds[0] === best?.kinds[0],
  );
}

const SIDES = ['before', 'after', 'first'] as const;

/** True if the words at this place are names: each belongs to one host. */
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
  const live = all.filter(
    ({ address, line, isSetting }) =>
      !isSetting && !evidence[line - 1]?.isOffline && !/^(?:0|127|169\.254|22[4-9]|2[3-5]\d)\./.test(address),
  );
  const alike = selectKind(live);
  // Where most lines have several addresses, no position is known to be the host's.
  const covered = new Set(alike.map(({ line }) => line));
  const open = uniqueBy(
    live.filter(({ line, isClear }) => !isClear && !covered.has(line)),
    ({ line }) => line,
  );
  const isOpen = open.length > covered.size;
  const rows = uniqueBy(isOpen ? open : alike, ({ address }) => address);
  if (rows.length === 0) return undefined;
  const sides = SIDES.filter((each) => isNameColumn(rows, each));
  // One of two different words may be a password.
  const isUnclear = rows.some((row) => new Set(sides.flatMap((each) => row[each] ?? [])).size > 1);
  const side = isUnclear ? undefined : sides[0];
  const [taken, isLive] = [new Set(rows.map(({ line }) => line)), new Set(live)];
  const others = all.filter(({ line }) => !taken.has(line));
  const isMain = new Set(rows);
  const listed = uniqueBy(
    [...rows, ...others.filter((row) => row.isClear || row === byLine[row.line - 1]?.[0])],
    ({ address }) => address,
  );
  const records = listed
    .sort((a, b) => a.line - b.line)
    .map((row): ListedRecord => {
      const { address, user = '', line, isClear, kinds } = row;
      const name = side !== undefined && (isMain.has(row) || kinds[0] === rows[0]?.kinds[0]) ? row[side] : undefined;
      const further = isClear
        ? []
        : (byLine[line - 1] ?? []).map((each) => ({ address: each.address, isSecondary: !isOpen }));
      const isStray = isLive.has(row) && !isMain.has(row);
      return {
        ...evidence[line - 1],
        // The rest of the line may say what the host is for.
        record: { ip: address, name: name ?? '', user, rest: isClear ? removeHost(lines[line - 1] ?? '', name) : '' },
        line,
        addresses: [{ address }, ...further],
        ...(isStray && { objection: t`its line differs from the others` }),
        ...(row.isSetting && { objection: t`a gateway or other network setting` }),
      };
    });
  const strays = listed.filter((row) => isLive.has(row) && !isMain.has(row));
  return {
    entries: toEntries(records),
    scope: 'survey',
    note:
      side === undefined
        ? t`Only the addresses in this text were used.`
        : t`Only the addresses and names in this text were used.`,
    doubt:
      isUnclear || isOpen || strays.length * 2 >= rows.length
        ? t`The format of this list was not recognized, so it may have been misread.`
        : undefined,
  };
};

const removeHost = (text: string, name = ''): string =>
  text
    .slice(0, 5 * REACH)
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
    // A sentence about several hosts describes none of them.
    if (text === undefined || (first?.isClear && second !== undefined)) return undefined;
    const isBridge =
      text.split(/[\s()]+/).some((word) => /\d/.test(word) && isContainerInterface(word)) && !MAC.test(text);
    return {
      ...readEvidence(text),
      ...(/\d:23(?:79|80)\b/.test(text) && { groups: ['etcd'] }),
      ...(isBridge && /\.[01]$/.test(first?.address ?? '') && { objection: t`a container network` }),
    };
  });
}
