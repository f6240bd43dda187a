/**
 * Hosts in the output of any program: leases, neighbors, scans, members of another cluster. Takes the lines that have an address in
 * the same place, and the word beside it if that can only be the host's name.
 */
import { t } from '../../base/language.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { validateAddress } from '../hosts.ts';
import { describeOtherLines, joinNotes } from './notes.ts';
import { toListedHost } from './records.ts';
import { findField } from './titles.ts';
import type { ListReader } from './types.ts';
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
  /** A name in brackets, or with the address in brackets, is one even if no other row confirms it. */
  isSure: boolean;
  /** Rows of one kind have the address at the same word position, or begin with the same word. */
  kinds: readonly string[];
}

/** Comments, and hosts that do not answer. */
const IS_LEFT_OUT = /^\s*[#;]|\b(?:down|offline|failed|incomplete|unreachable)\b/i;
const MAC = /\b[\da-f]{1,2}(?::[\da-f]{1,2}){5}\b/i;
/** What programs print beside an address: prepositions, protocols, states. */
const NO_NAME = new RegExp(
  `^(?:${[
    'for|at|on|of|to|from|is|are|via|dev|by|in|and|with|the|local|none|null|unknown|true|false|yes|no',
    'ipv?[46]|inet6?|ether|tcp|udp|https?|ssh|mac',
    'up|alive|active|running|ready|online|(?:un)?started|static|dynamic|reachable|stale|delay|probe|permanent|bound',
    '(?:0x)?[\\da-f]{8,}|[\\d.]+',
  ].join('|')})$`,
  'i',
);

/** Long enough forevery name beside an address. */
const REACH = 100;
const MARKS = `\\s"'(),;|[\\]<>=`;
const LAST_WORD = new RegExp(`([^${MARKS}]+?):?[${MARKS}]*$`);
const FIRST_WORD = new RegExp(`^[${MARKS}]*([^${MARKS}]+)`);
/** Between two hosts of a list. Two addresses with only spaces between them may be columns. */
const BETWEEN = new RegExp(
  `^(?:[:/][^${MARKS}]*)?["')\\s]*(?:[,;|&+]|(?:and|et|und|и|和)\\s)[${MARKS}]*(?:[\\w.-]+@)?$`,
);

function pickName(given: string | undefined): string | undefined {
  const word = given === undefined ? '' : trimSetting(given);
  const isName = isDnsName(word) || MEMBER_NAME.test(word);
  const isOther = NO_NAME.test(word) || isInterface(word) || isHardwareAddress(word) || findField(word) !== undefined;
  return isName && !isOther ? word : undefined;
}

/** One row for each host of the line; none if it is unclear which address is the host's. */
function readRow(text: string, line: number): Row[] {
  const usable = findAddresses(text).filter(({ address }) => /^[\d.]+$/.test(address) || !validateAddress(address));
  const short = usable.filter(({ address }) => !address.includes(':'));
  // A host often has an IPv6 address beside the other one.
  const found = short.length === 1 ? short : usable;
  if (IS_LEFT_OUT.test(text)) return [];
  // Words behind the last one are columns of a table.
  const isList =
    found.length < 2 ||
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
  const all = lines.flatMap((each, index) => readRow(each, index + 1));
  const alike = selectKind(
    all.filter(({ address }) => validateAddress(address) === undefined || !/^(127|169)\./.test(address)),
  );
  const rows = [...new Map(alike.reverse().map((row) => [row.address, row])).values()].reverse();
  const sides = SIDES.filter((each) => isNameColumn(rows, each));
  const [side] = sides;
  // One of two different words may be a password.
  const isUnclear = rows.some((row) => new Set(sides.flatMap((each) => row[each] ?? [])).size > 1);
  if (rows.length === 0 || isUnclear) return undefined;
  const taken = new Set(alike.map(({ line }) => line));
  const others = lines.flatMap((each, index) =>
    !taken.has(index + 1) && findAddresses(each).length > 0 ? [index + 1] : [],
  );
  return {
    entries: rows.map(({ address, user, line, ...words }) => ({
      host: toListedHost({ ip: address, name: (side && words[side]) ?? '', user: user ?? '' }),
      line,
    })),
    note: joinNotes(
      side === undefined
        ? t`Only the addresses in this text were used.`
        : t`Only the addresses and names in this text were used.`,
      describeOtherLines(others),
    ),
  };
};
