/** Splits shell text into commands, words, flags and assignments, each with its position, and inserts new words. */
import { quote } from '../../../base/quote.ts';
import { type Field, getLineSpan, type Source, type Splice, slice, type TextRange, type Value } from './source.ts';

export interface Word extends Value {
  /** An item of a YAML list, which can only be quoted as a whole. */
  isYamlItem?: boolean;
}

/** The end of a line that continues, in a shell, PowerShell or cmd.exe. */
const CONTINUATION = /[\\`^][ \t]*\n/;
const WORD_PARTS = [
  // A substitution, or the array in NAME=(…).
  /`hostname(?: -[sf])?`|\$\([^()\n]*\)|(?<==)\([^()]*\)/,
  // A string over several lines. It has to start a value, so that an apostrophe in prose does not swallow the next command.
  /(?<=[= ])(?:'[^']*'|"(?:[^"\\]|\\[\s\S])*")(?!\w)/,
  // A string within one line.
  /'[^'\n]*'|"[^"\n]*"/,
  // An escaped or ordinary character.
  /\\\S|\\ (?![ \t]*\n)|[^\s;&|()`\\]/,
];
/** A continuation, a comment, a word or a separator. */
const TOKEN = new RegExp(
  `${CONTINUATION.source}|#.*|(?:${WORD_PARTS.map(({ source }) => source).join('|')})+|[\\n;&|()\`]`,
  'g',
);
export const ASSIGNMENT = /^([A-Za-z_]\w*)=/;

/** A "#" before a client's command, which may be root's prompt instead of a comment. */
const ROOT_PROMPT = /^# +(?=\S*(?:etcdctl|curl|wget|ETCDCTL_)|export |sudo )/;
/** A comment, a continuation, or the ">" that a shell prints before a continuation line. */
const NO_WORD = /^(?:#|[\\`^]\s*\n|>$)/;

/**
 * Whether a line that starts with this word was meant to continue the command above it. In a file, any flag or URL
 * counts. In typed or pasted text, only a long flag such as `--cacert` does.
 */
const continuesCommand = ({ isVerbatimFile }: Source, word: string): boolean =>
  (isVerbatimFile ? /^['"]?(?:--?\w|https?:\/\/)/ : /^['"]?--\w/).test(word);

/** The words of each command. A line that starts with a flag continues the command above it, even without a backslash. */
export function splitCommands(source: Source, { start, end }: TextRange): TextRange[][] {
  const commands: TextRange[][] = [];
  /** What has come since the last word. */
  let separator: 'none' | 'line-break' | 'operator' = 'operator';
  for (const { 0: token, index } of source.text.slice(start, end).matchAll(TOKEN)) {
    const span = { start: start + index, end: start + index + token.length };
    // "# etcdctl" is a root prompt in pasted text, and a comment further down in a file.
    const isReadAsPaste = source.knownClientsOnly;
    const mayBePrompt = isReadAsPaste || (span.start === 0 && !source.isVerbatimFile);
    const prompt = mayBePrompt ? ROOT_PROMPT.exec(token) : null;
    if (prompt !== null) {
      commands.push(...splitCommands(source, { start: span.start + prompt[0].length, end: span.end }));
      separator = 'line-break';
    } else if (token === '\n') {
      if (separator === 'none') separator = 'line-break';
    } else if (/^[;&|()`]$/.test(token)) {
      separator = 'operator';
    } else if (!NO_WORD.test(token)) {
      if (separator === 'operator' || (separator === 'line-break' && !continuesCommand(source, token)))
        commands.push([]);
      commands.at(-1)?.push(span);
      separator = 'none';
    }
  }
  return commands;
}

/**
 * Reads `--name=value` or `NAME=value` as a field. If quotes enclose the whole word, an edit of the value rewrites all
 * of it.
 */
function splitAssignment(source: Source, word: Word, key: string): Field {
  const text = word.text.slice(key.length + 1);
  const value =
    !word.isYamlItem && slice(source, word).startsWith(`${key}=`)
      ? { ...word, text, start: word.start + key.length + 1 }
      : { ...word, text, requote: (next: string) => word.requote(`${key}=${next}`) };
  return { key, name: key, start: word.start, end: word.end, values: [value] };
}

export function readAssignments(source: Source, words: Value[]): Field[] {
  return words.flatMap((word) => {
    const key = ASSIGNMENT.exec(word.text)?.[1];
    return key === undefined ? [] : splitAssignment(source, word, key);
  });
}

/** Inserts words beside `anchor`. If the command has one flag on each line, they get lines of their own below it. */
export function insertWords(source: Source, words: string[], anchor: Value, side: 'before' | 'after'): Splice[] {
  const line = getLineSpan(source, anchor.end);
  const restOfLine = slice(source, { start: anchor.end, end: line.end });
  // A flag must not be separated from its value on the next line.
  const hasValueOnLine = side === 'after' || anchor.text.includes('=') || /^\s+[^\s\\]/.test(restOfLine);
  // The line continues with a backslash, and has no further flag, operator or quote.
  if (hasValueOnLine && restOfLine.endsWith('\\') && !/\s-|[;&|"']/.test(restOfLine)) {
    // The new lines are indented like the next one. 99 only bounds the search.
    const indent = /^[ \t]*/.exec(source.text.slice(line.end + 1, line.end + 99))?.[0];
    return [{ belowLineAt: anchor.end, text: words.map((word) => `${indent}${word} \\`).join('\n') }];
  }
  const text = words.join(' ');
  // The anchor without its value, such as `--cert` of `--cert=a.pem`.
  const name = /^["']?[^=\s]*/.exec(slice(source, anchor))?.[0] ?? '';
  const shownRange = { start: anchor.start, end: side === 'after' ? anchor.end : anchor.start + name.length };
  return side === 'after'
    ? [{ start: anchor.end, end: anchor.end, text: ` ${text}`, shownRange }]
    : [{ start: anchor.start, end: anchor.start, text: `${text} `, shownRange }];
}

/**
 * Quotes a word of a command that is nested in another word.
 * @param opening the outer word up to its opening quote or bracket, such as `$(`, `CMD="` or `'`
 */
export function quoteWithin(opening: string, text: string): string {
  if (opening.endsWith('(') || quote(text) === text) return quote(text);
  // Within double quotes, the quoted word also has to be escaped for the outer shell.
  if (opening.endsWith('"')) return quote(text).replace(/["$`\\]/g, '\\$&');
  // Within single quotes, the word gets double quotes, and an apostrophe is written as '\''.
  return `"${text.replace(/["$`\\]/g, '\\$&').replaceAll("'", "'\\''")}"`;
}

/** A flag without `=` gets the next word as its value, unless it is one of the `switches`. */
export function readFlags(source: Source, words: Word[], switches: RegExp): Field[] {
  return words.flatMap((word, index) => {
    const [, key, equals] = /^(--?[A-Za-z][\w.-]*)(=|$)/.exec(word.text) ?? [];
    if (key === undefined) return [];
    if (equals) return splitAssignment(source, word, key);
    const next = words[index + 1];
    const value =
      next === undefined || next.text.startsWith('-') || switches.test(key) ? { ...word, text: 'true' } : next;
    return { key, name: key, start: word.start, end: value.end, values: [value] };
  });
}

/**
 * Whether a reference such as `$NAME` or `"${NAME[@]}"` yields all words of the variable separately.
 * @param value the variable's value; that of an array starts with "("
 */
export function splitsInShell(reference: string, value = ''): boolean {
  // Without a subscript, an array yields only its first item.
  if (value.startsWith('(') && !reference.includes('[')) return false;
  return !reference.startsWith('"') || reference.includes('[@]');
}

/**
 * How a command stands within a word: in `$(…)`, stored in a variable or alias, or as an argument such as that of
 * `sh -c`. `script` is any of these with branches or functions.
 */
export type Nesting = 'substitution' | 'stored' | 'argument' | 'script';

/**
 * @param opening the word up to its opening quote or bracket
 * @param inner the text inside
 */
export function findNesting(opening: string, inner: string): Nesting {
  // Matches a branch, a loop, the `()` of a function, or `||` before anything but `true`, `echo`, `exit` or `:`.
  if (/(?:^|[;\s])(?:if|case|while|until) |\(\)|\|\|(?! *(?:true|echo|exit|:))/.test(inner)) return 'script';
  if (opening.includes('$')) return 'substitution';
  return ASSIGNMENT.test(opening) ? 'stored' : 'argument';
}
