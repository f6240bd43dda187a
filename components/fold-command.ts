/** Wraps commands so that a shell still reads them correctly after copying. */

import { runsInPowerShell } from '../src/base/program-name.ts';
import { quote } from '../src/base/quote.ts';
import { displayWidth, wrap } from '../src/terminal/width.ts';
import { foldForPowerShell } from './fold-powershell.ts';

/** One word of a shell command, including its quotes and backslashes. */
const SHELL_WORD = /(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s'"\\])+/g;

/**
 * @param cells the width in terminal columns
 * @returns rows of at most that width, with their indent. A word that is too long continues in the first column.
 */
export function foldCommand(command: string, cells: number, indent = 0): string[] {
  const room = cells - indent;
  const forPowerShell = runsInPowerShell(command) ? foldForPowerShell(command, room) : undefined;
  if (forPowerShell !== undefined) return forPowerShell.map((row) => ' '.repeat(indent) + row);
  const rows = foldSshCommand(command, room) ?? command.split('\n').flatMap((each) => splitCommand(each, room));
  const scanner = new QuoteScanner();
  return rows.flatMap((row) => foldLongRow(`${' '.repeat(indent)}${row}`, cells, scanner));
}

/**
 * Splits a command for a host into lines that work as pasted, however they are indented. A line break inside the quotes
 * would end the remote command, so each line is an argument of its own, which ssh joins with spaces.
 * @returns undefined if it fits, or is another kind of command
 */
function foldSshCommand(command: string, cells: number): string[] | undefined {
  // A command for this computer starts with sudo or doas instead of ssh. A final period or colon marks a sentence.
  const isLocal = /^(?:sudo|doas) .*[^.:]$/.test(command);
  if (displayWidth(command) <= cells || !(isLocal || command.startsWith('ssh -t '))) return undefined;
  const words: string[] = command.match(SHELL_WORD) ?? [];
  if (words.join(' ') !== command) return undefined;
  // ssh's last argument is the single-quoted remote command. It is unquoted here, and quoted again line by line.
  const script = !isLocal && words.at(-1)?.startsWith("'") ? words.pop() : undefined;
  const remoteWords = script?.slice(1, -1).replaceAll("'\\''", "'").split(' ') ?? [];
  const lines = [...fillLines(words, cells - 2), ...fillLines(remoteWords, cells - 2, quote)];
  if (lines.some((each) => displayWidth(each) > cells - 2)) return undefined;
  return lines.map((each, index) => (index < lines.length - 1 ? `${each} \\` : each));
}

/** Puts as many words on each line as fit into `cells` once `format` is applied to the line. */
function fillLines(words: readonly string[], cells: number, format = (text: string) => text): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const joined = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && displayWidth(format(joined)) <= cells) lines[lines.length - 1] = joined;
    else lines.push(word);
  }
  return lines.map((each) => format(each));
}

/**
 * Splits a command into lines that end in " \". Breaks only between words and never inside quotes; a word longer than
 * the window stays whole.
 */
export function splitCommand(command: string, cells: number): string[] {
  if (displayWidth(command) <= cells) return [command];
  const indent = /^ */.exec(command)?.[0] ?? '';
  const words = splitWords(command);
  // A backslash does not continue a comment, so a comment is wrapped on its own and placed above the code.
  const commentIndex = words.findIndex((word) => word.startsWith('#'));
  if (commentIndex >= 0) {
    const comment = wrap((words[commentIndex] ?? '').replace(/^#+ ?/, ''), Math.max(1, cells - indent.length - 2));
    const code = commentIndex === 0 ? [] : splitCommand(`${indent}${words.slice(0, commentIndex).join(' ')}`, cells);
    return [...comment.map((each) => `${indent}# ${each}`), ...code];
  }
  const lines: string[] = [];
  let row = '';
  for (const word of words) {
    const joined = row === '' ? `${indent}${word.trimStart()}` : `${row} ${word}`;
    // Leave space for " \".
    if (displayWidth(joined) > cells - 2 && row !== '') {
      lines.push(`${row} \\`);
      row = `${indent}  ${word}`;
    } else row = joined;
  }
  return [...lines, row];
}

/** Splits at unquoted spaces; a comment is one word. Returns the command whole if a quote stays open. */
function splitWords(command: string): string[] {
  const scanner = new QuoteScanner();
  const words = [''];
  for (const character of command) {
    if (character === ' ' && scanner.canBreak && !scanner.isQuoted) words.push('');
    else words[words.length - 1] += character;
    scanner.read(character);
  }
  return scanner.isQuoted ? [command] : words.filter(Boolean);
}

/**
 * Breaks a row that is still too long, even inside a word: a shell removes a backslash together with its line break.
 * That does not hold between single quotes, so those are closed before the break and reopened after it.
 */
function foldLongRow(row: string, cells: number, scanner: QuoteScanner): string[] {
  const rows = [''];
  let remainingCells = displayWidth(row);
  let usedCells = 0;
  for (const character of row) {
    const current = rows.at(-1) ?? '';
    const characterCells = displayWidth(character);
    // The rest does not fit on this row, and this character would take the room that the break's marks need.
    const isFull = usedCells + remainingCells > cells && usedCells + characterCells > cells - MARK_CELLS;
    if (isFull && scanner.canBreak && current.trim().length > 1) {
      const quoteMark = scanner.isSingleQuoted ? "'" : '';
      rows.splice(-1, 1, `${current}${quoteMark}\\`, quoteMark);
      usedCells = quoteMark.length;
    }
    rows[rows.length - 1] += character;
    usedCells += characterCells;
    remainingCells -= characterCells;
    scanner.read(character);
  }
  scanner.read('\n');
  return rows;
}

/** Room at the end of a row: for a closing quote, the backslash, and an escaped character that cannot be moved. */
const MARK_CELLS = 3;

/** Follows a shell's quoting through a command. */
class QuoteScanner {
  /** The open quotes and parentheses, innermost last. `#` is a comment. */
  readonly #open: string[] = [];
  #previous = ' ';
  #isEscaped = false;

  get isSingleQuoted(): boolean {
    return this.#open.at(-1) === "'";
  }

  get isQuoted(): boolean {
    return this.#open.includes("'") || this.#open.includes('"');
  }

  get canBreak(): boolean {
    return !this.#isEscaped && this.#open.at(-1) !== '#';
  }

  read(character: string): void {
    // Between single quotes and in a comment, only the closer counts. Between double quotes, \ and $( count too.
    const inner = this.#open.at(-1);
    const previous = this.#previous;
    this.#previous = character;
    if (this.#isEscaped) this.#isEscaped = false;
    else if (character === CLOSERS[inner ?? '']) this.#open.pop();
    else if (inner === "'" || inner === '#') return;
    else if (character === '\\') this.#isEscaped = true;
    else if (character === '(' && (inner !== '"' || previous === '$')) this.#open.push(character);
    else if (inner === '"') return;
    else if (/['"]/.test(character) || (character === '#' && /\s/.test(previous))) this.#open.push(character);
  }
}

const CLOSERS: Readonly<Record<string, string>> = { "'": "'", '"': '"', '(': ')', '#': '\n' };
