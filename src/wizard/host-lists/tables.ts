/**
 * Reads hosts from tables, with or without a header row: CSV, spreadsheets, wiki tables and the aligned output of
 * commands.
 */
import { t } from '../../base/language.ts';
import { isDnsName } from '../../profile/names.ts';
import { isObservedTitle, readEvidence } from './evidence.ts';
import { describeOtherLines } from './notes.ts';
import { type HostRecord, toEntries } from './records.ts';
import { findField, isAddressTitle, normalizeTitle } from './titles.ts';
import type { HostList, ListReader, ListResult } from './types.ts';
import { findAddresses, isAddressLike, isUsualLogin, isZoneName, trimAddress } from './words.ts';

interface Row {
  cells: string[];
  /** From 1. */
  line: number;
}

/** How many lines are searched for the header row. A sheet's name or a date may come before it. */
const MAX_LINES_ABOVE = 10;
const MAX_COLUMNS = 50;
const DELIMITERS = ['\t', ';', '|', ','] as const;

export const readTable: ListReader = (text) => {
  for (const delimiter of DELIMITERS) {
    if (!text.includes(delimiter)) continue;
    const rows = splitRows(text, delimiter);
    const list = readTitled(rows) ?? readUntitled(rows, delimiter);
    // A legend above an aligned table may look like titles.
    if (list !== undefined && 'problem' in list) return readAligned(text) ?? list;
    if (list !== undefined && !isMisread(text, list)) return list;
  }
  return readAligned(text);
};

/**
 * A sentence with a comma and a word such as "name" can look like a table. Its addresses are then in no address column.
 */
const isMisread = (text: string, list: ListResult): boolean =>
  !('problem' in list) &&
  findAddresses(text).length > 0 &&
  !list.entries.some(({ host }) => !('problem' in host) && isAddressLike(host.address));

/**
 * Reads CSV: a quoted cell may contain the delimiter and line breaks. Drops empty rows, comments, and rules such as
 * `|---|---|`.
 */
function splitRows(text: string, delimiter: string): Row[] {
  const rows: Row[] = [];
  let cells: string[] = [];
  let cell = '';
  let isQuoted = false;
  let [line, start] = [1, 1];
  const endRow = () => {
    cells.push(cell.trim());
    if (cells.some((each) => !/^[-:=]*$/.test(each)) && !cells[0]?.startsWith('#')) rows.push({ cells, line: start });
    [cells, cell] = [[], ''];
  };
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '\n') line++;
    if (isQuoted) {
      if (character !== '"') cell += character;
      else if (text[at + 1] === '"') cell += text[++at];
      else isQuoted = false;
    } else if (character === '"' && cell.trim() === '') [isQuoted, cell] = [true, ''];
    else if (character === delimiter) {
      cells.push(cell.trim());
      cell = '';
    } else if (character === '\n') {
      endRow();
      start = line;
    } else cell += character;
  }
  endRow();
  return rows;
}

/** What exports write into an empty cell. */
const EMPTY = /^(<none>|<unknown>|none|\[?n\/a\]?|[-—*]+)$/i;

function readTitled(rows: readonly Row[]): ListResult | undefined {
  const headerIndex = rows.slice(0, MAX_LINES_ABOVE).findIndex(({ cells }) => isTitleRow(cells));
  const titles = rows[headerIndex]?.cells.map(normalizeTitle);
  // A single cell is a heading between the hosts.
  const hostRows = joinContinued(rows.slice(headerIndex + 1)).filter(
    ({ cells }) => titles?.length === 1 || cells.filter(Boolean).length > 1,
  );
  if (titles === undefined) return undefined;
  if (hostRows.length > 0) return readRecords(titles, hostRows);
  return isTitleLine(titles.join(' ')) ? { problem: t`This table has headers but no hosts.` } : undefined;
}

/** A row with nothing but addresses and their interfaces, as in "10.0.11.1 (eth0)", continues the cells above it. */
function joinContinued(rows: readonly Row[]): Row[] {
  const joined: Row[] = [];
  for (const row of rows) {
    const above = joined.at(-1);
    const isContinued = row.cells.every((cell) => /^$|^[\da-f.:/]+ \([\w.-]+\)$/i.test(cell)) && row.cells[0] === '';
    if (above === undefined || !isContinued) joined.push(row);
    else above.cells = above.cells.map((cell, index) => `${cell} ${row.cells[index] ?? ''}`.trim());
  }
  return joined;
}

/** @param skippedLines the numbers of the lines that are not hosts */
function readRecords(titles: readonly string[], rows: readonly Row[], skippedLines: readonly number[] = []): HostList {
  const records = rows.map(({ cells, line }) => {
    const record: Record<string, string> = {};
    for (const [index, title] of titles.entries()) record[title] ||= (cells[index] ?? '').replace(EMPTY, '');
    return { record, line };
  });
  const sums = records.filter(({ record }) => isSum(record)).map(({ line }) => line);
  return {
    entries: toEntries(records.filter(({ record }) => !isSum(record))),
    // A survey has whatever was seen on a network; an inventory is a list that someone maintains.
    scope: titles.some(isObservedTitle) ? 'survey' : 'inventory',
    note: describeOtherLines([...skippedLines, ...sums]),
  };
}

/** `Total;2` below the hosts: a number in place of an address. */
const isSum = (record: HostRecord): boolean => {
  const addressCells = Object.entries(record).filter(([title, text]) => text !== '' && findField(title) === 'address');
  return addressCells.length > 0 && addressCells.every(([, text]) => /^\d+$/.test(text));
};

function isTitleRow(cells: readonly string[]): boolean {
  const fields = cells.map(findField);
  const isTitled = (['address', 'login', 'name'] as const).some((field) => fields.includes(field));
  return isTitled && !cells.some((each) => isAddressLike(trimAddress(each)));
}

/** Whether a line is a header row. It needs two known titles, because a single one may be the name of a host. */
export const isTitleLine = (line: string): boolean =>
  isTitleRow(line.split(/[\t;|,]|\s+/)) && line.split(/[\t;|,]|\s+/).filter(findField).length > 1;

/**
 * Columns with only spaces between them, as commands print them. Cells may be empty, and long ones push the others
 * aside.
 */
function readAligned(text: string): ListResult | undefined {
  const lines = text
    .split('\n')
    .flatMap((each, index) => (/[\p{L}\d]/u.test(each) ? [{ text: each, line: index + 1 }] : []));
  const header = findAlignedHeader(lines.slice(0, MAX_LINES_ABOVE).map((each) => each.text));
  if (header === undefined) return undefined;
  const { addressColumn } = header;
  const skippedLines: number[] = [];
  const rows: Row[] = [];
  for (const { text: row, line } of lines.slice(header.index + 1)) {
    const previousCells = rows.at(-1)?.cells;
    // An indented address on a line of its own is another address of the host above it.
    if (previousCells !== undefined && addressColumn > 0 && /^\s/.test(row) && isAddressLike(row.trim())) {
      previousCells[addressColumn] += ` ${row.trim()}`;
      continue;
    }
    const cells = splitAlignedRow(row, header);
    if (cells === undefined) skippedLines.push(line);
    else rows.push({ cells, line });
  }
  if (rows.length === 0) return undefined;
  const titles = header.columns.map(({ cell }) => normalizeTitle(cell));
  return readRecords(titles, rows, skippedLines);
}

interface AlignedHeader {
  /** Its position among the lines. */
  index: number;
  columns: ReturnType<typeof splitColumns>;
  /** What each column holds, if its title is known. */
  fields: ReturnType<typeof findField>[];
  /** -1 for a table whose only column has names. */
  addressColumn: number;
  /** The titles are at least two spaces apart, so their positions show where the cells are. */
  isSpaced: boolean;
}

function findAlignedHeader(lines: readonly string[]): AlignedHeader | undefined {
  const candidates = lines.map(splitColumns);
  const index = candidates.findIndex(
    (columns) => isTitleRow(columns.map(({ cell }) => cell)) && !columns[0]?.cell.endsWith(':'),
  );
  const columns = candidates[index];
  if (columns === undefined) return undefined;
  const fields = columns.map(({ cell }) => findField(cell));
  let addressColumn = fields.findIndex((each) => each === 'address' || each === 'login');
  if (addressColumn < 0)
    addressColumn = columns.findIndex(({ cell }) => cell.split(' ').length < 3 && isAddressTitle(cell));
  const isSpaced = WIDE_GAP.test(lines[index] ?? '');
  // Words with single spaces between them may be a sentence, so two of them must be known titles.
  const looksLikeHeader = isSpaced || fields.filter(Boolean).length >= 2;
  if (columns.length > 1 && (addressColumn < 0 || !looksLikeHeader)) return undefined;
  return { index, columns, fields, addressColumn, isSpaced };
}

/** @returns undefined if the line is no host */
function splitAlignedRow(
  row: string,
  { columns, fields, addressColumn, isSpaced }: AlignedHeader,
): string[] | undefined {
  const words = row.trim().split(/\s+/);
  // A single word continues the cell above it. `arp` prints "(incomplete)" for a neighbor that did not answer.
  if ((words.length === 1 && columns.length > 1) || words.includes('(incomplete)')) return undefined;
  // The cells are found by their position below the titles, or else by taking one word for each.
  const placements = isSpaced ? placeWords(row, columns) : [];
  if (!isSpaced || words.length === columns.length) placements.push(words);
  const withAddress = placements.find((each) => addressColumn < 0 || isAddressCell(each[addressColumn] ?? ''));
  if (withAddress !== undefined) return withAddress;
  // A host that is switched off may have no address.
  if (findAddresses(row).length === 0) return readEvidence(row).isOffline ? placements[0] : undefined;
  return findCells(row, fields, addressColumn);
}

const isAddressCell = (cell: string): boolean =>
  findAddresses(cell).length > 0 || (cell.includes('.') && isDnsName(trimAddress(cell)));

/** Salvages a row that does not line up with the titles: its addresses, and its first word if names come first. */
function findCells(row: string, fields: readonly unknown[], addressColumn: number): string[] | undefined {
  const found = findAddresses(row).map((each) => each.address);
  if (found.length === 0) return undefined;
  return fields.map((field, index) => {
    if (index === addressColumn) return found.join(' ');
    return index === 0 && field === 'name' ? (row.trim().split(/\s+/)[0] ?? '') : '';
  });
}

const WIDE_GAP = /\S\s{2,}\S/;

/**
 * Splits a header line into titles. If the line has wide gaps, a single space belongs to a title, as in "IP Address".
 */
function splitColumns(line: string): { cell: string; start: number }[] {
  const pattern = WIDE_GAP.test(line) ? /\S+(?: \S+)*/g : /\S+/g;
  return [...line.matchAll(pattern)].map(({ 0: cell, index }) => ({ cell, start: index }));
}

/**
 * Puts each word below the last title that begins at most one column after it. That tolerance is for a copied table,
 * which may lack its first space.
 * @returns a list with the row's cells, or an empty list if a cell would contain a wide gap
 */
function placeWords(row: string, columns: readonly { start: number }[]): string[][] {
  const cells = columns.map(() => '');
  const ends = columns.map(() => 0);
  for (const { 0: word, index } of row.matchAll(/\S+/g)) {
    const column = Math.max(
      0,
      columns.findLastIndex(({ start }) => start <= index + 1),
    );
    if (cells[column] !== '' && index - (ends[column] ?? 0) > 1) return [];
    cells[column] = `${cells[column]} ${word}`.trim();
    ends[column] = index + word.length;
  }
  return [cells];
}

/** Infers missing column titles from the shape of the cells. Each title is used once. */
const COLUMN_SHAPES: readonly (readonly [title: string, matches: (cell: string, row: number) => boolean])[] = [
  ['ip', (cell) => isAddressLike(trimAddress(cell.replace(/^.*@/, '')))],
  ['number', (cell, row) => cell.replace(/\.$/, '') === String(row + 1)],
  ['user', isUsualLogin],
  ['port', (cell) => /^\d{2,5}$/.test(cell)],
  ['zone', isZoneName],
  ['dns', (cell) => cell.includes('.') && isDnsName(trimAddress(cell))],
  ['name', isDnsName],
];

function readUntitled(rows: readonly Row[], delimiter: string): ListResult | undefined {
  const [first] = rows;
  // `pi1, 10.0.11.2` on one line are two hosts.
  if (first === undefined || (delimiter === ',' && rows.length === 1)) return undefined;
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  if (width > MAX_COLUMNS) return undefined;
  const titles: string[] = [];
  for (let column = 0; column < width; column++) {
    const cells = rows.map(({ cells: all }) => all[column] ?? '');
    const isUnique = new Set(cells).size === cells.length;
    const [title = 'unknown'] =
      COLUMN_SHAPES.find(
        ([name, matches]) =>
          !titles.includes(name) &&
          // Host names must be unique, and the address column must have no empty cell.
          (name !== 'name' || isUnique) &&
          cells.every((cell, row) => (cell === '' ? name !== 'ip' : matches(cell, row))),
      ) ?? [];
    titles.push(cells.every((each) => each === '') ? 'empty' : title);
  }
  const others = titles.filter((title) => title !== 'ip' && title !== 'empty');
  // Each cell is a host if there is no address column, no other column, or the first row has only IPv4-like cells.
  const isFlat = !titles.includes('ip') || others.length === 0 || first.cells.every((each) => /\d\.\d/.test(each));
  // /etc/hosts has tabs, too.
  const isHostsFile =
    titles[0] === 'ip' && delimiter === '\t' && !others.some((each) => ['user', 'port', 'zone'].includes(each));
  // Rows of bare words may be names with passwords, which must not be sent to a resolver. One series (pi1, pi2, …) is
  // safe.
  const stems = new Set(
    rows.flatMap(({ cells }) => cells.filter(Boolean).map((each) => each.replace(/(?<!\d)\d+$/, ''))),
  );
  const mayHavePasswords =
    rows.length > 1 &&
    stems.size > 1 &&
    !titles.includes('ip') &&
    rows.every(({ cells }) => cells.filter(Boolean).length > 1 && cells.some((each) => /^[^.@]+$/.test(each)));
  // Such text is no table, and is left to the other readers.
  if ((isFlat && !mayHavePasswords) || isHostsFile) return undefined;
  return mayHavePasswords || titles.includes('unknown')
    ? { problem: t`Add a header row to this table, such as: name;address;user;zone.` }
    : readRecords(titles, rows);
}
