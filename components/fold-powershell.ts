/** Wraps commands for PowerShell, where a backtick continues a line and a backslash is an ordinary character. */

import { displayWidth, take } from '../src/terminal/width.ts';

/** One word of a command, including its quotes. */
const WORD = /(?:'[^']*'|"[^"]*"|[^\s'"])+/g;
/** A word in which PowerShell expands nothing. */
const LITERAL = /^(?:'(?<quoted>(?:[^'‘’‚‛]|'')*)'|(?<bare>[\w%+=:./\\-]+))$/;
const CONTINUATION = ' `';
const CONTINUATION_INDENT = '  ';
/** The parenthesis and quotes around a piece of a long word, and what follows it. */
const PIECE_MARK_CELLS = 6;

/**
 * @param cells the width in terminal columns
 * @returns the rows; undefined if the command cannot be split into words by PowerShell's quoting rules
 */
export function foldForPowerShell(command: string, cells: number): string[] | undefined {
  if (displayWidth(command) <= cells) return [command];
  const room = cells - CONTINUATION.length;
  const [program = command, ...words] = command.match(WORD) ?? [];
  if ([program, ...words].join(' ') !== command) return undefined;
  const rows: string[] = [];
  let row = program;
  for (const word of words) {
    if (displayWidth(`${row} ${word}`) <= room) {
      row += ` ${word}`;
      continue;
    }
    const pieces = splitLongWord(word, room - CONTINUATION_INDENT.length).map((piece) => CONTINUATION_INDENT + piece);
    rows.push(row + CONTINUATION, ...pieces.slice(0, -1));
    row = pieces.at(-1) ?? '';
  }
  return [...rows, row];
}

/**
 * PowerShell cannot continue a line within a word, so the word becomes a concatenation: ('abc' + 'def'). A word with
 * anything to expand stays whole.
 */
function splitLongWord(word: string, cells: number): string[] {
  const { quoted, bare } = LITERAL.exec(word)?.groups ?? {};
  let rest = quoted?.replaceAll("''", "'") ?? bare;
  if (rest === undefined || displayWidth(word) <= cells) return [word];
  const pieces: string[] = [];
  while (rest !== '') {
    const room = cells - PIECE_MARK_CELLS;
    // A single quote is escaped by doubling it, so each one takes another cell.
    const quotes = take(rest, room).split("'").length - 1;
    const piece: string = take(rest, Math.max(2, room - quotes));
    pieces.push(`'${piece.replaceAll("'", "''")}'`);
    rest = rest.slice(piece.length);
  }
  return `(${pieces.join(' +\n')})`.split('\n');
}
