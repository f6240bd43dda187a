/** Commands and variables with positions, in shell text, environment files and systemd units. */
import { quote, quoteUnitWord } from '../../../base/quote.ts';
import { splitShellWords } from '../../../base/shell-words.ts';
import {
  type Field,
  getLineSpan,
  type Section,
  type Source,
  type Splice,
  slice,
  type TextRange,
  type Value,
} from './source.ts';

export interface Word extends Value {
  /** An item of a YAML list, which can only be quoted as a whole. */
  isItem?: boolean;
}

export interface ShellCommand {
  words: Word[];
  /** Set by earlier lines, or by the container. */
  variables: Field[];
  container?: Section['container'];
  /** The line that reads variables from another file. */
  sourced?: Field | undefined;
  /** Inserts words at the position of another word. */
  insert(words: string[], anchor: Value, side: 'before' | 'after'): Splice[];
}

const CONTINUATION = /[\\`^][ \t]*\n/;
/** A quote spans lines only at the start of a value, so that an apostrophe in prose does not swallow the next command. */
const WORD_PARTS = [
  /\$\([^()\n]{0,999}\)|(?<==)\([^()]{0,9999}\)/,
  /(?<=[= ])(?:'[^']{0,9999}'|"(?:[^"\\]|\\[\s\S]){0,9999}")(?!\w)/,
  /'[^'\n]{0,9999}'|"[^"\n]{0,9999}"/,
  /\\\S|\\ (?![ \t]*\n)|[^\s;&|()`\\]/,
];
const TOKEN = new RegExp(
  `${CONTINUATION.source}|#.*|[\\n;&|()\`]|(?:${WORD_PARTS.map(({ source }) => source).join('|')}){1,9999}`,
  'g',
);
const ASSIGNMENT = /^([A-Za-z_]\w*)=/;
/** A command or a list of flags within a word: `sh -c "etcdctl …"`, `OPTIONS=(--cacert …)`, `$(etcdctl …)`. */
const NESTED =
  /^((?:\w+=)?(?:"?\$?\(|["']))(?=\s*--\w[\s\S]*[= ]|[\s\S]*(?:\s--?[a-z]|\betcdctl ))([\s\S]*?)(?:\)"?|["'])$/;
/** Its backslashes are not escapes. */
const WINDOWS_PATH = /^(?:[\w-]+=)?"?(?:[A-Za-z]:|\.{1,2})\\\w/;
const MAX_VARIABLES = 200;
const MAX_WORDS = 1000;

/** The words of each command. A line that starts with a flag continues the command above it. */
function splitCommands(source: Source, { start, end }: TextRange): TextRange[][] {
  const commands: TextRange[][] = [];
  let separator = ';';
  for (const { 0: token, index } of source.text.slice(start, end).matchAll(TOKEN)) {
    // "# etcdctl" is a root prompt in pasted text, and a comment further down in a file.
    const prompt =
      source.knownOnly || start + index === 0
        ? /^# +(?=\S*(?:etcdctl|curl|wget|ETCDCTL_)|export |sudo )/.exec(token)
        : null;
    if (prompt !== null) {
      commands.push(
        ...splitCommands(source, { start: start + index + prompt[0].length, end: start + index + token.length }),
      );
      separator = '\n';
    } else if (/^[\n;&|()`]$/.test(token)) separator = separator === ';' || token !== '\n' ? ';' : token;
    else if (!/^(?:#|[\\`^]\s*\n|>$)/.test(token)) {
      if (separator === ';' || (separator === '\n' && !/^['"]?--\w/.test(token))) commands.push([]);
      commands.at(-1)?.push({ start: start + index, end: start + index + token.length });
      separator = '';
    }
  }
  return commands;
}

/** `--name=value` or `NAME=value`. The value keeps its own span unless quotes enclose the whole word. */
export function splitAssignment(source: Source, word: Word, key: string): Field {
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

function insertWords(source: Source, words: string[], anchor: Value, side: 'before' | 'after'): Splice[] {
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
function quoteWithin(opening: string, text: string): string {
  if (opening.endsWith('(') || quote(text) === text) return quote(text);
  if (opening.endsWith('"')) return quote(text).replace(/["$`\\]/g, '\\$&');
  return `"${text.replace(/["$`\\]/g, '\\$&').replaceAll("'", "'\\''")}"`;
}

export function readShell(source: Source): { commands: ShellCommand[]; variables: Field[] } {
  const isUnit = /^(?:\[Service\]|ExecStart=)/m.test(source.text);
  const environment = new Map(Object.entries((!isUnit && source.environment) || {}));
  const commands: ShellCommand[] = [];
  /** Variables that hold several words. */
  const lists = new Map<string, Word[]>();
  let variables: Field[] = [];
  let sourced: Field | undefined;
  const lookUp = (name: string) => variables.find(({ key }) => key === name)?.values[0]?.text ?? environment.get(name);
  const expand = (span: TextRange, write: Value['write']): Word | Word[] => {
    const raw = slice(source, span).replace(/^(\w+=)?~(?=\/)/, '$1$HOME');
    if (WINDOWS_PATH.test(raw)) return { ...span, text: raw.replaceAll('"', ''), write };
    const text = /["'\\$]/.test(raw) ? splitShellWords(raw, lookUp).join(' ').slice(0, 9999) : raw;
    return lists.get(/^"?\$\{?(\w+)(?:\[[@*]\])?\}?"?$/.exec(raw)?.[1] ?? '') ?? { ...span, text, write };
  };
  const visitNested = (word: Word, outer: Word[]): void => {
    const [, opening, inner = ''] = NESTED.exec(slice(source, word)) ?? [];
    if (opening === undefined || /^["']--[\w-]+=(?!.*\s--)/.test(slice(source, word))) return;
    const start = word.start + opening.length;
    const spans = splitCommands(source, { start, end: start + inner.length });
    const words = spans.flatMap((each) => visit(each, (text) => quoteWithin(opening, text), outer));
    const name = ASSIGNMENT.exec(opening)?.[1];
    if (name !== undefined && !opening.includes('$')) lists.set(name, words.slice(0, 200));
  };
  const visit = (spans: TextRange[], write: Value['write'], outer?: Word[]): Word[] => {
    const words = spans
      .slice(0, MAX_WORDS)
      .flatMap((span) => expand(span, write))
      .slice(0, MAX_WORDS);
    for (const [index, word] of outer === undefined ? words.entries() : [])
      if (word.start >= (spans[0]?.start ?? 0)) visitNested(word, words.slice(Math.max(0, index - 50), index));
    const [first] = words;
    if (first && /^(?:\.$|source$|EnvironmentFile=)/.test(first.text))
      sourced = { ...first, key: '', name: first.text.split('=')[0] ?? '', values: [] };
    // The last alternative is a shell prompt.
    if (words.every(({ text }) => ASSIGNMENT.test(text) || /^(?:export|declare|-x|ENV|\S*[$#%])$/.test(text)))
      for (const field of readAssignments(source, words))
        variables = [...variables.filter(({ key }) => key !== field.key).slice(-MAX_VARIABLES), field];
    else
      commands.push({
        words: [...(outer ?? []), ...words],
        variables,
        sourced,
        insert: (...args) => insertWords(source, ...args),
      });
    return words;
  };
  // In a unit, variables apply regardless of their position.
  const rank = ([first]: TextRange[]) => Number(!isUnit || !source.text.startsWith('Environment', first?.start));
  for (const spans of splitCommands(source, { start: 0, end: source.text.length }).sort((a, b) => rank(a) - rank(b))) {
    if (spans[0]) spans[0].start += /^(?:Environment=|Exec\w+=[-@+!]*)/.exec(slice(source, spans[0]))?.[0].length ?? 0;
    visit(spans, isUnit ? quoteUnitWord : quote);
  }
  return { commands, variables };
}
