/** Collects distinct log lines and counts repeats: a member that rejects a peer logs it twenty times a second. */

import { MAX_COUNT } from '../../base/limits.ts';
import { HIDDEN, hideSecrets } from '../../base/secrets/hide.ts';
import { KeyFilter } from '../../base/secrets/stream.ts';
import type { LogLine, Program } from '../evidence.ts';
import { mapPrefixes } from './common-starts.ts';
import { parseLine } from './read.ts';
import { isStart, joinBrokenRows, MIN_WIDTH, type Row, rejoinRows } from './rejoin.ts';

/** The most characters in all kept lines together. */
const MAX_TEXT = 8_000_000;
/** The most lines that are kept of those that differ only in words with digits. Further ones are only counted. */
const MAX_OF_A_KIND = 100;
/** For each line, this many row numbers are kept: the last ones, and the first, which is the latest in a log that has the newest line first. */
const MAX_OCCURRENCES = 32;
/** Up to this length, rows that a terminal or a web form has broken are joined again. */
const MAX_BROKEN_ROWS = 400;
/** The most characters that are buffered while a row's end is awaited. */
const MAX_UNFINISHED_ROW = 65_536;
/** Only this many characters of a row are kept in a paste, or compared to find repeats. */
const MAX_ROW_CHARACTERS = 4096;

export interface LogOrigin {
  host?: string;
  program?: Program;
  /** The present, for a text without times. */
  now?: number;
  /** Also record each line's last occurrence. For logs of a few megabytes. */
  tracksLastOccurrence?: boolean;
}

/**
 * Takes a log in chunks. A "row" is a line of the raw text, and a "line" is the parsed `LogLine`. Rows with the same
 * "shape" (see `getShape`) share one line, and similar lines are of one "kind" (see `getKind`). Secrets are redacted
 * before anything is derived from them.
 */
export class LogCollector {
  /** A line was too long to be read to its end. */
  hasCutLines = false;
  /** Removes private keys from the text. */
  readonly #filter = new KeyFilter();
  /** The previous row may have been wrapped within a secret. */
  #continuesSecret = false;
  readonly #linesByShape = new Map<string, LogLine>();
  readonly #latestRowByShape = new Map<string, string>();
  readonly #linesByKind = new Map<string, LogLine[]>();
  readonly #origin: LogOrigin;
  #rowNumber = 0;
  #unfinishedRow = '';
  #skipped = 0;
  #keptCharacters = 0;
  /** First raw rows; undefined once the log is too long for a paste. */
  #pasteRows: Row[] | undefined = [];

  constructor(origin: LogOrigin = {}) {
    this.#origin = origin;
  }

  /** Adds text; a line may span two chunks. */
  push(chunk: string): void {
    this.#addRows(this.#filter.push(chunk));
  }

  #addRows(chunk: string): void {
    // A lone \r also ends a row, except at the end of the chunk, where its \n may still follow.
    const rows = `${this.#unfinishedRow}${chunk}`.split(/\r?\n|\r(?!$)/);
    this.#unfinishedRow = rows.pop() ?? '';
    for (const row of rows) this.#add(row);
    // A line of many megabytes is not a log line: its start is enough.
    if (this.#unfinishedRow.length > MAX_UNFINISHED_ROW)
      this.#unfinishedRow = this.#unfinishedRow.slice(0, MAX_UNFINISHED_ROW);
  }

  #add(rawRow: string): void {
    this.#rowNumber++;
    if (rawRow.length > MAX_COUNT.logLineCharacters) this.hasCutLines = true;
    const row = this.#pasteRows === undefined ? rawRow : this.#hideInPaste(rawRow);
    if (
      this.#pasteRows !== undefined &&
      this.#pasteRows.push({ text: row.slice(0, MAX_ROW_CHARACTERS), width: rawRow.length }) > MAX_COUNT.pasteLines
    )
      this.#pasteRows = undefined;
    if (row.trim() === '') return;
    // Most of a long log repeats: repeats are counted without parsing.
    const shape = getShape(row);
    const knownLine = this.#linesByShape.get(shape);
    if (knownLine !== undefined) {
      this.#repeat(knownLine);
      if (this.#origin.tracksLastOccurrence) this.#latestRowByShape.set(shape, row);
      return;
    }
    if (this.#linesByShape.size >= MAX_COUNT.logLines || this.#keptCharacters >= MAX_TEXT) {
      this.#skipped++;
      return;
    }
    const kind = getKind(shape);
    const similarLines = this.#linesByKind.get(kind);
    const last = similarLines?.at(-1);
    if (similarLines !== undefined && last !== undefined && similarLines.length >= MAX_OF_A_KIND) {
      this.#repeat(last);
      return;
    }
    const line = parseLine(row, this.#origin);
    if (line === undefined) return;
    if (similarLines === undefined) this.#linesByKind.set(kind, [line]);
    else similarLines.push(line);
    line.rows = [this.#rowNumber];
    this.#keptCharacters += line.raw.length + shape.length;
    this.#linesByShape.set(shape, line);
  }

  /** A terminal may have wrapped a line within a password, so that its rest starts the next line. */
  #hideInPaste(row: string): string {
    const hidden = hideSecrets(row);
    // The first word is hidden, unless it is the marker HIDDEN ("[left out]") already.
    const text = this.#continuesSecret && !isStart(row) ? hidden.replace(/^(?!\[left out)\S+/, HIDDEN) : hidden;
    this.#continuesSecret = row.length >= MIN_WIDTH && hidden.endsWith(HIDDEN);
    return text;
  }

  #repeat(line: LogLine): void {
    line.count++;
    const { rows } = line;
    if (rows !== undefined && rows.push(this.#rowNumber) > MAX_OCCURRENCES) rows.splice(1, 1);
  }

  /** The rows of the text; none if it was too long to count as a paste. */
  getPaste = (): readonly string[] => (this.#pasteRows ?? []).map(({ text }) => text);

  /** Returns the lines in order of first occurrence, plus the rejoined broken lines of a short paste. */
  end(): { lines: LogLine[]; skipped: number } {
    this.#addRows(this.#filter.end());
    const last = this.#unfinishedRow.replace(/\r$/, '');
    if (last !== '') this.#add(last);
    this.#unfinishedRow = '';
    for (const [shape, row] of this.#latestRowByShape) {
      const [line, lastAt] = [this.#linesByShape.get(shape), parseLine(row, this.#origin)?.at];
      if (line !== undefined && lastAt !== undefined) line.lastAt = lastAt;
    }
    const shortPaste = this.#rowNumber > MAX_BROKEN_ROWS ? [] : (this.#pasteRows ?? []);
    // If the broken rows can be joined with certainty, the repaired text is parsed again in place of this one.
    const rejoined = rejoinRows(shortPaste);
    if (rejoined !== undefined) {
      this.#pasteRows = rejoined.map((text) => ({ text, width: text.length }));
      const rejoinedCollector = new LogCollector(this.#origin);
      rejoinedCollector.push(rejoined.join('\n'));
      return rejoinedCollector.end();
    }
    // Otherwise, rows that may belong together are added as further lines, and their parts are kept.
    const lines = [...this.#linesByShape.values()];
    const getText = ({ message, error }: LogLine) => `${message} ${error}`;
    const seenTexts = new Set(lines.map(getText));
    const texts = shortPaste.map(({ text }) => text);
    const rows = new Set(texts);
    const joinedRows = joinBrokenRows(texts).filter((row) => !rows.has(row));
    const joinedLines = joinedRows.flatMap((row) => parseLine(row, this.#origin) ?? []);
    this.#placeAtHeads(joinedLines, lines);
    for (const line of joinedLines) {
      if (!seenTexts.has(getText(line))) lines.push(line);
      seenTexts.add(getText(line));
    }
    return { lines, skipped: this.#skipped };
  }

  /** Gives each joined line the rows of the first line with which it starts. */
  #placeAtHeads(joinedLines: readonly LogLine[], lines: readonly LogLine[]): void {
    if (joinedLines.length === 0) return;
    const prefixes = mapPrefixes([...lines, ...joinedLines].map(({ raw }) => raw));
    const positions = new Map(lines.map(({ raw }, index) => [raw, index] as const).reverse());
    for (const line of joinedLines) {
      let first = lines.length;
      for (let text: string | undefined = line.raw; text !== undefined; text = prefixes.get(text))
        first = Math.min(first, positions.get(text) ?? first);
      const head = lines[first];
      if (head !== undefined) line.rows = [...(head.rows ?? [])];
    }
  }
}

/**
 * Returns a text that is equal for repeats of a line: it ignores times, durations, ports and process IDs, but neither
 * addresses nor names.
 */
const getShape = (text: string): string =>
  text
    .slice(0, MAX_ROW_CHARACTERS)
    // 2024-05-01T10:00:00.123Z
    .replace(/\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?/g, 'T')
    // syslog: May  1 10:00:00
    .replace(/\b[A-Z][a-z]{2} +\d{1,2} \d\d:\d\d:\d\d(?:\.\d+)?/g, 'T')
    // klog, with its thread ID: E0501 10:00:00.123456  1234
    .replace(/\b([IWEF])\d{4} \d\d:\d\d:\d\d\.\d+\s+\d+/g, '$1')
    // The port of a quoted address: "10.0.0.1:51234"
    .replace(/([\d\]]):\d{4,5}"/g, '$1:P"')
    // etcd[1234]:
    .replace(/\[\d+\]: /g, ': ')
    // A pointer: 0xc000123456
    .replace(/0x[0-9a-f]{6,}/g, '0x')
    // A duration: 1.5ms
    .replace(/(?<![\w.:-])\d+(?:\.\d+)?(?:µs|ms|s|m)\b/g, 'D');

/** Returns a text that is equal for similar lines: the message and error, with each word that has a digit masked. */
function getKind(shape: string): string {
  const message = /"(?:msg|message)":\s{0,4}"([^"]{0,120})/.exec(shape)?.[1];
  const error = message === undefined ? undefined : /"error":\s{0,4}"((?:[^"\\]|\\.){0,240})/.exec(shape)?.[1];
  const words = message === undefined ? shape : `${message} ${error ?? ''}`;
  return words
    .slice(0, 400)
    .split(' ')
    .map((word) => (/\d/.test(word) ? '#' : word))
    .join(' ');
}

export function parsePaste(text: string, origin: LogOrigin = {}): LogLine[] {
  const collector = new LogCollector(origin);
  collector.push(text);
  return collector.end().lines;
}
