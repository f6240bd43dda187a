/** Files of directives and blocks: nginx.conf, haproxy.cfg and the Corefile. */
import {
  type Field,
  getIndent,
  getLineSpan,
  isPlainWord,
  parseOnce,
  type Source,
  type Splice,
  type Value,
} from './source.ts';

export interface ConfigDirective extends Field {
  parent?: ConfigDirective | undefined;
  children: ConfigDirective[];
  /** The offset of its opening brace. */
  open?: number;
}

const TOKEN =
  /#.*|"(?:[^"\\\n]|\\.){0,4096}"|'[^'\n]{0,4096}'|(?:\$\{\w+\}|\{[$%]\w+%?\}|\\.|[^\s;{}]){1,4096}|[\n;{}]/g;
/** Unbalanced braces in log lines must not make the chain of parents long. */
const MAX_DEPTH = 20;

export const writeWord = (text: string): string => (isPlainWord(text) ? text : JSON.stringify(text));

/** All directives in the order of the text. A line break ends one, which keeps foreign lines out of it. */
export const readDirectives = parseOnce((source): ConfigDirective[] => {
  const all: ConfigDirective[] = [];
  const root: ConfigDirective = { key: '', name: '', start: 0, end: 0, values: [], children: [] };
  const blocks = [root];
  let current: ConfigDirective | undefined;
  for (const { 0: token, index: start } of source.text.matchAll(TOKEN)) {
    const parent = blocks.at(-1) ?? root;
    const last = parent.children.at(-1);
    if (token.startsWith('#')) continue;
    // nginx allows the value on the next line.
    if (token === '\n' && current?.values.length === 0 && /^(?:proxy|grpc)_/.test(current.key)) continue;
    if (token === '{' && last !== undefined && blocks.length < MAX_DEPTH)
      blocks.push(Object.assign(last, { open: start }));
    if (token === '}' && blocks.length > 1) blocks.pop();
    const end = start + token.length;
    if (/^[\n;{}]$/.test(token)) current = undefined;
    else if (current === undefined) {
      current = { key: token, name: token, start, end, values: [], children: [], parent };
      parent.children.push(current);
      all.push(current);
    } else {
      const text = token.replace(/^(["'])(.*)\1$/, '$2').replace(/\\(["\\ ])/g, '$1');
      current.values.push({ start, end, text, write: writeWord } satisfies Value);
      current.end = end;
    }
  }
  return all;
});

export const getArguments = (directive: Field | undefined): string[] => directive?.values.map(({ text }) => text) ?? [];

/** Adds directives after `beside`: on lines of their own, or in its line if the block closes there. */
export function addDirectives(source: Source, beside: ConfigDirective, rows: string[]): Splice[] {
  const rest = source.text.slice(beside.end, getLineSpan(source, beside.end).end).replace(/#.*/, '');
  if (!rest.includes('}'))
    return [{ after: beside.end, text: rows.map((row) => getIndent(source, beside.start) + row).join('\n') }];
  const context = { start: beside.start, end: beside.start + beside.key.length };
  return [{ start: beside.start, end: beside.start, text: `${rows.join(' ')} `, context }];
}
