/** The words, flags and assignments of shell text, with their positions. */
import { quote } from '../../../base/quote.ts';
import { type Field, getLineSpan, type Source, type Splice, slice, type TextRange, type Value } from './source.ts';

export interface Word extends Value {
  /** An item of a YAML list, which can only be quoted as a whole. */
  isItem?: boolean;
}

const CONTINUATION = /[\\`^][ \t]*\n/;
/** A quote spans lines only at the start of a value, so that an apostrophe in prose does not swallow the next command. */
const WORD_PARTS = [
  /`hostname(?: -[sf])?`|\$\([^()\n]{0,999}\)|(?<==)\([^()]{0,9999}\)/,
  /(?<=[= ])(?:'[^']{0,9999}'|"(?:[^"\\]|\\[\s\S]){0,9999}")(?!\w)/,
  /'[^'\n]{0,9999}'|"[^"\n]{0,9999}"/,
  /\\\S|\\ (?![ \t]*\n)|[^\s;&|()`\\]/,
];
const TOKEN = new RegExp(
  `${CONTINUATION.source}|#.*|(?:${WORD_PARTS.map(({ source }) => source).join('|')}){1,9999}|[\\n;&|()\`]`,
  'g',
);
export const ASSIGNMENT = /^([A-Za-z_]\w*)=/;

/** The words of each command. A line that starts with a flag continues the command above it. */
export function splitCommands(source: Source, { start, end }: TextRange): TextRange[][] {
  const commands: TextRange[][] = [];
  let separator = ';';
  for (const { 0: token, index } of source.text.slice(start, end).matchAll(TOKEN)) {
    // "# etcdctl" is a root prompt in pasted text, and a comment further down in a file.
    const prompt =
      source.knownOnly || (start + index === 0 && !source.isFile)
        ? /^# +(?=\S*(?:etcdctl|curl|wget|ETCDCTL_)|export |sudo )/.exec(token)
        : null;
    if (prompt !== null) {
      commands.push(
        ...splitCommands(source, { start: start + index + prompt[0].length, end: start + index + token.length }),
      );
      separator = '\n';
    } else if (/^[\n;&|()`]$/.test(token)) separator = separator === ';' || token !== '\n' ? ';' : token;
    else if (!/^(?:#|[\\`^]\s*\n|>$)/.test(token)) {
      if (
        separator === ';' ||
        (separator === '\n' && !(source.isFile ? /^['"]?(?:--?\w|https?:\/\/)/ : /^['"]?--\w/).test(token))
      )
        commands.push([]);
      commands.at(-1)?.push({ start: start + index, end: start + index + token.length });
      separator = '';
    }
  }
  return commands;
}

/** `--name=value` or `NAME=value`. The value keeps its own span unless quotes enclose the whole word. */
function splitAssignment(source: Source, word: Word, key: string): Field {
  const text = word.text.slice(key.length + 1);
  const value =
    !word.isItem && slice(source, word).startsWith(`${key}=`)
      ? { ...word, text, start: word.start + key.length + 1 }
      : { ...word, text, write: (next: string) => word.write(`${key}=${next}`) };
  return { key, name: key, start: word.start, end: word.end, values: [value] };
}

export function readAssignments(source: Source, words: Value[]): Field[] {
  return words.flatMap((word) => {
    const key = ASSIGNMENT.exec(word.text)?.[1];
    return key === undefined ? [] : splitAssignment(source, word, key);
  });
}

export function insertWords(source: Source, words: string[], anchor: Value, side: 'before' | 'after'): Splice[] {
  const line = getLineSpan(source, anchor.end);
  const rest = slice(source, { start: anchor.end, end: line.end });
  // A flag must not be separated from its value on the next line.
  const isComplete = side === 'after' || anchor.text.includes('=') || /^\s+[^\s\\]/.test(rest);
  if (isComplete && rest.endsWith('\\') && !/\s-|[;&|"']/.test(rest)) {
    const indent = /^[ \t]*/.exec(source.text.slice(line.end + 1, line.end + 99))?.[0];
    return [{ after: anchor.end, text: words.map((word) => `${indent}${word} \\`).join('\n') }];
  }
  const text = words.join(' ');
  const name = /^["']?[^=\s]*/.exec(slice(source, anchor))?.[0] ?? '';
  const context = { start: anchor.start, end: side === 'after' ? anchor.end : anchor.start + name.length };
  return side === 'after'
    ? [{ start: anchor.end, end: anchor.end, text: ` ${text}`, context }]
    : [{ start: anchor.start, end: anchor.start, text: `${text} `, context }];
}

/** Quotes a word within a string that `opening` starts. */
export function quoteWithin(opening: string, text: string): string {
  if (opening.endsWith('(') || quote(text) === text) return quote(text);
  if (opening.endsWith('"')) return quote(text).replace(/["$`\\]/g, '\\$&');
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

/** Whether a reference to a string or an array yields all of its words separately. */
export function splitsInShell(reference: string, value = ''): boolean {
  if (value.startsWith('(') && !reference.includes('[')) return false;
  return !reference.startsWith('"') || reference.includes('[@]');
}

/** Of a command within a word: `$(…)`, a variable or alias, an argument of `sh -c`, or any of these with branches. */
export type Nesting = 'substitution' | 'stored' | 'argument' | 'script';

export function findNesting(opening: string, inner: string): Nesting {
  if (/(?:^|[;\s])(?:if|case|while|until) |\(\)|\|\|(?! *(?:true|echo|exit|:))/.test(inner)) return 'script';
  if (opening.includes('$')) return 'substitution';
  return ASSIGNMENT.test(opening) ? 'stored' : 'argument';
}
