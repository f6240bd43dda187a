/**
 * Joins log lines of a short paste that a terminal, an email or a web form has broken into several rows. `rejoinRows`
 * recognizes three kinds of wrapping. If none fits, `joinBrokenRows` makes a looser guess.
 */

import { isConfigKey } from '../../etcd/known-flags.ts';
import { anyOf } from '../any-of.ts';
import { stripPrefixes } from './prefix.ts';
import { findSettings } from './settings-block.ts';
import { isKnownWord } from './typos.ts';

export interface Row {
  /** Without secrets. */
  text: string;
  /** Length before redaction. */
  width: number;
}

/** Start of a log line, a stack frame or a prompt. */
const LINE_START = new RegExp(
  String.raw`^\s*(?:[>|]\s*)?(?:${
    anyOf([
      // zap's JSON, logrus
      /\{"|(?:DEBU|INFO|WARN|ERRO|FATA)\[\d/,
      // Shell prompts
      /[$#] (?=[a-z])|\[?[\w.+-]{1,32}@[\w.-]{1,253}[: ][^#$%>]{0,200}[#$%>] /,
      // A date, unless it continues "current time … is after …"
      /\d{4}[-/]\d\d(?!-\d\dT[\d:.]+Z(?: is (?:before|after)\b|\W*$))/,
      // syslog, klog, capnslog, raft's logger, a time alone, logfmt
      /[A-Z][a-z]{2} +\d{1,2} \d\d:|[IWEFD]\d{4} \d\d:|[DINWEC] \| |raft\d{4}\/|\[?\d\d:\d\d:|(?:time|ts|level)=/,
      // etcdctl member list
      /[0-9a-f]{8,16}, (?:un)?started, /,
      // Stack traces of Java, Python and Go
      /at \S{1,300}\(|File "|Caused by: |\.\.\. \d+ more|panic: |fatal error: |goroutine \d+ \[|\[signal /,
      // Digests of openssl and md5sum
      /(?:[A-Z][\w-]*)?\(stdin\)= |[\da-f]{32,64} {2}-$/,
    ]).source
  })`,
);

/** Output of ls, ss, netstat, ip and openssl, which starts a new line even after a long command. */
const OUTPUT_START =
  /^\s*(?:[-dlbcps][rwxsStT-]{9}[.+@]? +\S|total \d+$|(?:Access|Modify|Change|Birth): |LISTEN +\d|tcp6? +\d|inet6? |(?:subject|issuer|notBefore|notAfter) ?=)/;
/** "host:~ user$" and "host:/etc# " */
const OTHER_PROMPT = /^[\w.-]{1,100}:[~/]\S{0,200}(?: [\w.-]{1,32})? ?[#$%] /;

/** Quote marks of mails and issues. */
const QUOTE_MARKS = /^(?:\s{0,3}>\s?)+/;

/** A setting of an environment or configuration file. */
const isSetting = (row: string): boolean => {
  const key = /^\s*([a-z]+(?:-[a-z0-9]+)+):(?:\s|$)/.exec(row)?.[1];
  return /^ETCD_[A-Z0-9_]+=/.test(row) || (key !== undefined && isConfigKey([key], undefined));
};

/** Whether a row begins a line of its own, so that it cannot be the rest of the row above. */
export const isStart = (row: string): boolean =>
  [LINE_START, OUTPUT_START, OTHER_PROMPT].some((start) => start.test(row)) ||
  isSetting(row) ||
  stripPrefixes(row).rest !== row;

/** Narrower terminals are rare. */
export const MIN_WIDTH = 60;

/** @returns undefined if no line was broken */
export const rejoinRows = (rows: readonly Row[]): string[] | undefined =>
  joinWordWrapped(rows) ?? joinTerminalWrapped(rows) ?? joinUnfinishedRows(rows);

const endsInBlank = (row: Row | undefined): boolean => /\S {1,2}$/.test(row?.text ?? '');

/** A mail breaks the line between the prefix of journald or syslog and the message. */
const isPrefixAlone = (text: string): boolean =>
  /\w/.test(text) && stripPrefixes(`${text.trimEnd()} `).rest.trim() === '';

/**
 * Whether the row stops where JSON is still to come: after a journal prefix, or after the message of a zap console
 * line, as in "embed/etcd.go:124  configuring peer listeners".
 */
const lacksFields = (text: string): boolean => isPrefixAlone(text) || /\b[\w/-]+\.go:\d+\s+[^{]{1,80}$/.test(text);

/** Whether the row `text` can be the rest of the row `before`. JSON starts a new line, unless `before` still lacks it. */
const canContinue = (before: string, text: string): boolean =>
  text.trim() !== '' && (!isStart(text) || (/^\s?\{"/.test(text) && lacksFields(before)));

/**
 * Joins rows that were wrapped between words. `fold -s` and format=flowed emails keep the trailing space, and split
 * only words longer than a line.
 */
function joinWordWrapped(quotedRows: readonly Row[]): string[] | undefined {
  const rows = quotedRows.map(stripQuoteMarks);
  const longest = Math.max(0, ...rows.map(({ width }) => width));
  const isContinuation = ({ text }: Row, index: number): boolean => {
    const before = rows[index - 1];
    if (before === undefined || /^\s/.test(text) || !canContinue(before.text, text)) return false;
    const isFull = before.width + findFirstWord(text).length > Math.min(longest, MAIL_FILL);
    return isFull && (endsInBlank(before) || before.width >= longest - 1);
  };
  if (longest < MIN_WIDTH || !rows.some((row, index) => isContinuation(row, index) && endsInBlank(rows[index - 1])))
    return undefined;
  return joinRows(rows, isContinuation, longest);
}

function stripQuoteMarks({ text, width }: Row): Row {
  const plain = text.replace(QUOTE_MARKS, '');
  return { text: plain, width: width - text.length + plain.length };
}

const findFirstWord = (text: string): string => text.trim().split(' ', 1)[0] ?? '';

/** Whether the row has at least four columns. Rows of one table have the same width without being wrapped. */
const isTableRow = (row: string): boolean => row.split(/(?<=\S) {2,}(?=\S)/, 4).length > 3;

/**
 * Joins rows that a terminal cut at its width. That is assumed only if at least two different rows have the greatest
 * width.
 */
function joinTerminalWrapped(rows: readonly Row[]): string[] | undefined {
  const width = Math.max(0, ...rows.map((row) => row.width));
  // Copying may drop a trailing space.
  const isFull = (row: Row | undefined): boolean => row !== undefined && row.width >= width - 1;
  const isContinuation = ({ text }: Row, index: number) =>
    index > 0 &&
    isFull(rows[index - 1]) &&
    !isStart(text) &&
    // An indent comes from a web form's wrapping, not from a terminal's.
    !/^\s{2}/.test(text) &&
    !(isTableRow(text) && isTableRow(rows[index - 1]?.text ?? '')) &&
    // Two lines may have the same length by chance.
    !(PROGRAM_MESSAGE.test(text) && /[\w.)]$/.test(rows[index - 1]?.text ?? ''));
  // Digits are removed so that one message, repeated with other times, counts once.
  const distinctFullRows = new Set(rows.filter(isFull).map(({ text }) => text.replace(/\d/g, '')));
  // Most full rows must be continued. Otherwise they may be one command, repeated with other names of the same length,
  // of which only the last is followed by output.
  const newLinesAfterFullRows = rows.filter(
    (row, index) => index > 0 && isFull(rows[index - 1]) && !isContinuation(row, index),
  );
  if (
    width < MIN_WIDTH ||
    distinctFullRows.size < 2 ||
    rows.filter(isContinuation).length <= newLinesAfterFullRows.length
  )
    return undefined;
  const joinedRows = joinRows(rows, isContinuation, width);
  // If a quotation still continues on the next row, the text was wrapped by an email, not by a terminal.
  const isWrappedByMail = joinedRows.some(
    (text, index) => hasOpenQuote([text]) && canContinue(text, joinedRows[index + 1] ?? ''),
  );
  return isWrappedByMail ? undefined : joinedRows;
}

/** Whether the break is at a word boundary. Paths, URLs and flag values are split anywhere. */
const isBetweenWords = (before: string, next: string): boolean =>
  /^["'({-]/.test(next) || /(?:^|\s)["'({]*[A-Za-z]+["',;:.)}]*$/.test(before);

/** Concatenates the pieces, restoring the lost space where a row is shorter than the longest and ends a word. */
function joinRows(
  rows: readonly Row[],
  isContinuation: (row: Row, index: number) => boolean,
  longest: number,
): string[] {
  const joinedRows: string[] = [];
  for (const [index, row] of rows.entries()) {
    const before = rows[index - 1];
    const hasLostBlank =
      before !== undefined && before.width < longest && !endsInBlank(before) && isBetweenWords(before.text, row.text);
    if (isContinuation(row, index)) joinedRows[joinedRows.length - 1] += `${hasLostBlank ? ' ' : ''}${row.text}`;
    else joinedRows.push(row.text);
  }
  return joinedRows;
}

/** Joins lines while a quotation is open, and where the line before has no room for the next word. */
function joinUnfinishedRows(rows: readonly Row[]): string[] | undefined {
  const plain = rows.map(({ text }) => text.replace(QUOTE_MARKS, ''));
  const width = Math.max(...plain.map(({ length }) => length));
  const joinedRows: string[][] = [];
  for (const row of plain) {
    const pieces = joinedRows.at(-1);
    const last = pieces?.at(-1) ?? '';
    const isWrapped =
      width >= MIN_WIDTH &&
      width <= MAIL_WIDTH &&
      last.length + findFirstWord(row).length >= width &&
      !PROGRAM_MESSAGE.test(row);
    const mayContinue = pieces !== undefined && canContinue(last, row);
    const isUnfinished = (rowsSoFar: readonly string[]): boolean =>
      hasOpenQuote(rowsSoFar) ||
      isPrefixAlone(last) ||
      (/^\s?\{"/.test(row) && lacksFields(last)) ||
      isCutByTerminal(last, width) ||
      (isWrapped && isStart(rowsSoFar[0] ?? ''));
    if (mayContinue && isUnfinished(pieces)) pieces.push(row);
    else joinedRows.push([row]);
  }
  return joinedRows.length === rows.length ? undefined : joinedRows.map((pieces) => joinPieces(pieces, width));
}

const MAIL_WIDTH = 80;
/** Column at which mails wrap. */
const MAIL_FILL = 72;
/** Another program's message. */
const PROGRAM_MESSAGE =
  /^(?:x509|tls|rpc error|curl|Error|ERROR|panic|fatal|WARNING|etcd\w*|(?:ba)?sh|systemd)(?:\[\d+\])?: /;
/** Whether the row is as long as a usual terminal is wide. A row of `MIN_WIDTH` often is by chance, so it must also end in a word character. */
const isTerminalWidth = (row: string): boolean =>
  (row.length >= 80 && (row.length % 20 === 0 || row.length === 132)) || (row.length === MIN_WIDTH && /\w$/.test(row));

/** Whether the row has a usual terminal width and is about the longest. Two columns are allowed for a web form's indent. */
const isCutByTerminal = (row: string, longest: number): boolean =>
  row.length >= longest - 2 && isTerminalWidth(row.replace(/^ {2}/, ''));

/** Whether a log line has an unclosed quotation. */
function hasOpenQuote(pieces: readonly string[]): boolean {
  const text = pieces.join(' ');
  // An even number of parts means an odd number of unescaped quotes. Very long lines are not extended further.
  return isStart(pieces[0] ?? '') && text.length < 4096 && text.replace(/\\./g, '').split('"').length % 2 === 0;
}

/** A quote or bracket also starts a word. */
const startsWithWord = (text = ''): boolean => /^['([]/.test(text) || isKnownWord(/^\w*/.exec(text)?.[0]);

/** A terminal wraps within words at a fixed width; a mail wraps between words. */
function joinPieces([first = '', ...others]: readonly string[], longest: number): string {
  const indent = Math.min(...others.map((each) => each.search(/\S/)));
  // An indent of a single space is kept, because it may be part of the line.
  const rest = others.map((each) => each.slice(indent > 1 ? indent : 0));
  const isCutAtFixedWidth =
    // A mail would have broken the line at an earlier space.
    (isTerminalWidth(first) || first.trimEnd().lastIndexOf(' ') > MAIL_WIDTH) &&
    rest.slice(0, -1).every(({ length }) => length === first.length) &&
    // A mail's line may have a terminal's width by chance.
    !(isKnownWord(/\w*$/.exec(first)?.[0]) && startsWithWord(rest[0]));
  if (isCutAtFixedWidth) return [first, ...rest].join('');
  const pieces = [first, ...rest];
  return pieces
    .map((each, index) => `${isCutWord(pieces[index - 1] ?? '', each, longest) ? '' : ' '}${each.trim()}`)
    .join('')
    .trim();
}

/** `fold -s` splits only words longer than a line. Other programs keep them whole, on a longer line. */
const isCutWord = (before: string, next: string, longest: number): boolean =>
  longest <= MAIL_WIDTH &&
  before.length === longest &&
  (before.split(' ').at(-1) ?? '').length + findFirstWord(next).length > longest;

/** Whether a mail program would have wrapped after `line`, because the first word of `next` did not fit. */
const isFullMailLine = (line: string, next: string): boolean =>
  line.length <= MAIL_WIDTH && `${line} ${findFirstWord(next)}`.length > MAIL_FILL;

/** Appends rows that do not start like a log line to the row before. */
export function joinBrokenRows(rows: readonly string[]): string[] {
  const joinedRows: string[][] = [];
  const isConfigRow = findSettings(rows);
  for (const [index, given] of rows.entries()) {
    const row = given.replace(QUOTE_MARKS, '');
    const parts = joinedRows.at(-1) ?? [];
    const last = parts.at(-1);
    // A row continues the one above if it is indented, follows trailing punctuation, reads like the middle of a
    // sentence, or follows a full line of a mail.
    const isContinuation =
      last !== undefined &&
      !isConfigRow[index] &&
      !isConfigRow[index - 1] &&
      last.trim() !== '' &&
      row.trim() !== '' &&
      !isStart(row) &&
      (/^\s+\S/.test(row) ||
        /[:;,(]\s*$/.test(last) ||
        /^[a-z][\w ]*[^:=|]*$/.test(row) ||
        // After a full line, the row must start with a lowercase word (but not "program: "), a parenthesis, a quote,
        // a --flag, or a connection such as "10.0.11.1:2380->".
        (/^(?![\w/.-]+: )(?:[a-z("']|--\w)|^[\d.:]+->/.test(row) && isFullMailLine(rows[index - 1] ?? '', row)));
    if (isContinuation) parts.splice(-1, 1, last.trimEnd(), row.trim());
    else joinedRows.push([row]);
  }
  return joinedRows.map((parts) => parts.join(' '));
}
