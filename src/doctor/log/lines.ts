/** Collects distinct log lines and counts repeats: a member that rejects a peer logs it twenty times a second. */
import { HIDDEN, hideSecrets } from '../../base/secrets/hide.ts';
import { KeyFilter } from '../../base/secrets/stream.ts';
import type { LogLine, Program } from '../evidence.ts';
import { parseLine } from './read.ts';
import { isStart, joinBrokenRows, MIN_WIDTH, type Row, rejoinRows } from './rejoin.ts';

/** Distinct lines; more add no information. */
const MAX_LINES = 8_000;
/** Characters of all kept lines. */
const MAX_TEXT = 8_000_000;
/** Lines that differ only in numbers and names; further ones are counted. */
const MAX_OF_A_KIND = 100;
/** Last occurrences of a line whose rows are known. */
const MAX_OCCURRENCES = 32;
/** A paste may show commands and settings below its log. */
const MAX_PASTE_ROWS = 5_000;
/** Short pastes may have lines broken by a terminal or form. */
const MAX_BROKEN_ROWS = 400;

export interface LogOrigin {
  host?: string;
  program?: Program;
  /** The present, for a text without times. */
  now?: number;
  /** Also record each line's last occurrence. For logs of a few megabytes. */
  tracksLast?: boolean;
}

/** Redacts secrets before anything is derived from the log. */
export class LogCollector {
  readonly #filter = new KeyFilter();
  #continuesSecret = false;
  readonly #lines = new Map<string, LogLine>();
  readonly #latest = new Map<string, string>();
  readonly #kinds = new Map<string, LogLine[]>();
  readonly #known: LogOrigin;
  readonly #occurrences = new Map<LogLine, number[]>();
  #row = 0;
  #rest = '';
  #skipped = 0;
  #kept = 0;
  /** First raw rows; undefined once the log is too long for a paste. */
  #rows: Row[] | undefined = [];

  constructor(known: LogOrigin = {}) {
    this.#known = known;
  }

  /** Adds text; a line may span two chunks. */
  push(chunk: string): void {
    this.#take(this.#filter.push(chunk));
  }

  #take(chunk: string): void {
    const rows = `${this.#rest}${chunk}`.split(/\r?\n|\r(?!$)/);
    this.#rest = rows.pop() ?? '';
    for (const row of rows) this.#add(row);
    // A line of many megabytes is not a log line: its start is enough.
    if (this.#rest.length > 65_536) this.#rest = this.#rest.slice(0, 65_536);
  }

  #add(given: string): void {
    this.#row++;
    const row = this.#rows === undefined ? given : this.#hideInPaste(given);
    if (this.#rows !== undefined && this.#rows.push({ text: row.slice(0, 4096), width: given.length }) > MAX_PASTE_ROWS)
      this.#rows = undefined;
    if (row.trim() === '') return;
    // Most of a long log repeats: repeats are counted without parsing.
    const shape = getShape(row);
    const before = this.#lines.get(shape);
    if (before !== undefined) {
      this.#repeat(before);
      if (this.#known.tracksLast) this.#latest.set(shape, row);
      return;
    }
    if (this.#lines.size >= MAX_LINES || this.#kept >= MAX_TEXT) {
      this.#skipped++;
      return;
    }
    const kind = getKind(shape);
    const alike = this.#kinds.get(kind);
    const last = alike?.at(-1);
    if (alike !== undefined && last !== undefined && alike.length >= MAX_OF_A_KIND) {
      this.#repeat(last);
      return;
    }
    const line = parseLine(row, this.#known);
    if (line === undefined) return;
    if (alike === undefined) this.#kinds.set(kind, [line]);
    else alike.push(line);
    this.#occurrences.set(line, [this.#row]);
    this.#kept += line.raw.length + shape.length;
    this.#lines.set(shape, line);
  }

  /** A terminal may have wrapped a line within a password, so that its rest starts the next line. */
  #hideInPaste(row: string): string {
    const hidden = hideSecrets(row);
    const text = this.#continuesSecret && !isStart(row) ? hidden.replace(/^(?!\[left out)\S+/, HIDDEN) : hidden;
    this.#continuesSecret = row.length >= MIN_WIDTH && hidden.endsWith(HIDDEN);
    return text;
  }

  #repeat(line: LogLine): void {
    line.count++;
    const rows = this.#occurrences.get(line);
    if (rows !== undefined && rows.push(this.#row) > MAX_OCCURRENCES) rows.shift();
  }

  getPaste = (): readonly string[] => (this.#rows ?? []).map(({ text }) => text);

  /** The rows in which a line occurs, at most its last ones. */
  getRows = (line: LogLine): readonly number[] => this.#occurrences.get(line) ?? [];

  /** Returns the lines in order of first occurrence, plus the rejoined broken lines of a short paste. */
  end(): { lines: LogLine[]; skipped: number } {
    this.#take(this.#filter.end());
    const last = this.#rest.replace(/\r$/, '');
    if (last !== '') this.#add(last);
    this.#rest = '';
    for (const [shape, row] of this.#latest) {
      const [line, lastAt] = [this.#lines.get(shape), parseLine(row, this.#known)?.at];
      if (line !== undefined && lastAt !== undefined) line.lastAt = lastAt;
    }
    const short = this.#row > MAX_BROKEN_ROWS ? [] : (this.#rows ?? []);
    const rejoined = rejoinRows(short);
    if (rejoined !== undefined) {
      this.#rows = rejoined.map((text) => ({ text, width: text.length }));
      const whole = new LogCollector(this.#known);
      whole.push(rejoined.join('\n'));
      const found = whole.end();
      for (const line of found.lines) this.#occurrences.set(line, [...whole.getRows(line)]);
      return found;
    }
    const lines = [...this.#lines.values()];
    const getText = ({ message, error }: LogLine) => `${message} ${error}`;
    const seen = new Set(lines.map(getText));
    const texts = short.map(({ text }) => text);
    const rows = new Set(texts);
    const together = joinBrokenRows(texts).filter((row) => !rows.has(row));
    const whole = together.flatMap((row) => parseLine(row, this.#known) ?? []);
    for (const line of whole) {
      const head = lines.find(({ raw }) => line.raw.startsWith(raw));
      if (head !== undefined) this.#occurrences.set(line, [...this.getRows(head)]);
    }
    return {
      lines: [...lines, ...whole.filter((line) => !seen.has(getText(line)) && seen.add(getText(line)))],
      skipped: this.#skipped,
    };
  }
}

/** Identifies equal lines: ignores times, counters, ports and ids, but neither addresses nor names. */
const getShape = (text: string): string =>
  text
    .slice(0, 4096)
    .replace(/\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?/g, 'T')
    .replace(/\b[A-Z][a-z]{2} +\d{1,2} \d\d:\d\d:\d\d(?:\.\d+)?/g, 'T')
    .replace(/\b([IWEF])\d{4} \d\d:\d\d:\d\d\.\d+\s+\d+/g, '$1')
    .replace(/([\d\]]):\d{4,5}"/g, '$1:P"')
    .replace(/\[\d+\]: /g, ': ')
    .replace(/0x[0-9a-f]{6,}/g, '0x')
    .replace(/(?<![\w.:-])\d+(?:\.\d+)?(?:µs|ms|s|m)\b/g, 'D');

/** Groups similar lines by message and error, ignoring words with digits. */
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

export function parsePaste(text: string, known: LogOrigin = {}): LogLine[] {
  const collector = new LogCollector(known);
  collector.push(text);
  return collector.end().lines;
}
