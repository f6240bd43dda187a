/**
 * Wraps plain output at the terminal's width, and tells commands from sentences, because commands must not be wrapped.
 */
import { displayWidth, wrap } from './width.ts';

/** One column less than the terminal, so that it never wraps a full line by itself. Unlimited for a file or a pipe. */
export const getLineWidth = ({ isTTY, columns }: { isTTY?: boolean; columns?: number }): number =>
  isTTY === true ? (columns || 80) - 1 : Number.POSITIVE_INFINITY;

/** Starts like a command, a path or a variable assignment. A sentence starts with a capital instead. */
const STARTS_LIKE_CODE = /^ *(?:[a-z~./$#([]|[A-Z_]+=)/;
/** Has a comma or colon between words before any quote, or columns two spaces apart, or ends like a sentence. */
const SENTENCE_OR_TABLE = /^[^'"]*(?:[:,] |[，；：])|\S {2,}[^ #]|[.:。：]$/;
/** A flag such as `--yes`, or a line of a profile such as `etcd: {`. */
const FLAG_OR_YAML = /^ *(?:--\w|[a-z][\w.]*: [{[])/;
/** `ssh -t …`, or `sudo …` unless it ends like a sentence. */
const HOST_COMMAND = /^ *(?:ssh -t |(?:sudo|doas) .*[^.:]$)/;
/** A first word that is no comment, section or label, and a second word. */
const HAS_ARGUMENTS = /^ *[^\s#[]\S*[^\s:] +\S/;
/** Starts with a path or a known program, or has a word that begins like a flag, a path or shell syntax. */
const SHELL_SYNTAX = /^ *(?:[./~]|(?:etcd-wizard|env|\w+ctl) )| (?:--?\w|[./~$"'|&<>])/;

/** Commands, paths and settings stay on one line, so that they can be copied. */
const isForCopying = (line: string): boolean => STARTS_LIKE_CODE.test(line) && !SENTENCE_OR_TABLE.test(line);

/** Whether a step that an error suggests is a command, a flag or a line of YAML, as opposed to a sentence. */
export const isCommand = (step: string): boolean => isForCopying(step) || FLAG_OR_YAML.test(step);

/** Whether the text is a program with arguments, as opposed to a path, a line of a file, or a phrase in lower case. */
export function isShellCommand(text: string): boolean {
  if (HOST_COMMAND.test(text)) return true;
  return isForCopying(text) && HAS_ARGUMENTS.test(text) && SHELL_SYNTAX.test(text);
}

const HANGING_INDENT = 2;

/** Breaks at spaces, with a hanging indent. Commands, and words that are longer than a line, stay whole. */
export const wrapLines = (lines: readonly string[], cells: number): string[] =>
  lines.flatMap((line) => {
    if (displayWidth(line) <= cells || isForCopying(line)) return [line];
    const text = line.trimStart();
    const indent = line.length - text.length;
    return wrap(text, cells - indent - HANGING_INDENT, { breaksWords: false }).map((each, row) =>
      `${' '.repeat(indent + (row > 0 ? HANGING_INDENT : 0))}${each}`.trimEnd(),
    );
  });
