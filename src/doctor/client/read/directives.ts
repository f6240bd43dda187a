/** Files of directives and blocks: nginx.conf, haproxy.cfg and the Corefile. */
import { openFiles } from './files.ts';
import {
  type Field,
  getIndent,
  getLineSpan,
  getOwnText,
  isPlainWord,
  type Note,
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
  hasSemicolon?: true;
  /** The files that it includes have been read. */
  isFollowed?: boolean;
}

const TOKEN =
  /#.*|"(?:[^"\\\n]|\\.){0,4096}"|'[^'\n]{0,4096}'|(?:\$\{\w+\}|\{[$%]\w+%?\}|\\.|[^\s;{}]){1,4096}|[\n;{}]/g;
/** Unbalanced braces in log lines must not make the chain of parents long. */
const MAX_DEPTH = 20;

export const writeWord = (text: string): string => (isPlainWord(text) ? text : JSON.stringify(text));

const MAX_INCLUDES = 200;
/** nginx's own files, which have no settings for a connection. */
const STOCK_FILE = /mime\.types$|(?:cgi|wsgi)_params$|\/modules/;

/** All directives in order, with those of included files. A line break ends one, which keeps foreign lines out of it. */
export const parseDirectives = parseOnce((source) => {
  const all: ConfigDirective[] = [];
  const notes: Note[] = [];
  const root: ConfigDirective = { key: '', name: '', start: 0, end: 0, values: [], children: [] };
  const blocks = [root];
  let unmatchedAt: number | undefined;
  let includes = 0;
  const include = (directive: ConfigDirective, outer: Source[]) => {
    const [path = ''] = getArguments(directive);
    const snippet = root.children.find(({ key }) => key === `(${path})`);
    if (snippet) directive.parent?.children.push(...snippet.children.slice(0, 50));
    if (snippet || STOCK_FILE.test(path)) return;
    const files = openFiles(source, path, { at: directive.start, notes });
    directive.isFollowed = files.length > 0;
    for (const file of files) if (!outer.some(({ part }) => part === file.part)) scan(file, outer);
  };
  const scan = (file: Source, outer: Source[]) => {
    let current: ConfigDirective | undefined;
    for (const { 0: token, index } of getOwnText(file).matchAll(TOKEN)) {
      const start = file.part.start + index;
      const parent = blocks.at(-1) ?? root;
      const last = parent.children.at(-1);
      if (token.startsWith('#')) continue;
      // nginx allows the value on the next line.
      if (token === '\n' && current?.values.length === 0 && /^(?:proxy|grpc)_/.test(current.key)) continue;
      if (token === ';' && last !== undefined) last.hasSemicolon = true;
      if (token === '{' && last !== undefined && blocks.length < MAX_DEPTH)
        blocks.push(Object.assign(last, { open: start }));
      if (token === '}' && blocks.length === 1) unmatchedAt ??= start;
      else if (token === '}') blocks.pop();
      const end = start + token.length;
      if (/^[\n;{}]$/.test(token)) {
        if (current && /^(?:include|import)$/.test(current.key) && includes++ < MAX_INCLUDES)
          include(current, [...outer, file]);
        current = undefined;
      } else if (current === undefined) {
        current = { key: token, name: token, start, end, values: [], children: [], parent };
        parent.children.push(current);
        all.push(current);
      } else {
        const text = token.replace(/^(["'])(.*)\1$/, '$2').replace(/\\(["\\ ])/g, '$1');
        current.values.push({ start, end, text, write: writeWord } satisfies Value);
        current.end = end;
      }
    }
  };
  scan(source, []);
  return { all, notes, unmatchedAt: unmatchedAt ?? blocks.at(-1)?.open };
});

export const readDirectives = (source: Source): ConfigDirective[] => parseDirectives(source).all;

export const getArguments = (directive: Field | undefined): string[] => directive?.values.map(({ text }) => text) ?? [];

/** Adds directives after `beside`: on lines of their own, or in its line if the block closes there. */
export function addDirectives(source: Source, beside: ConfigDirective, rows: string[]): Splice[] {
  const rest = source.text.slice(beside.end, getLineSpan(source, beside.end).end).replace(/#.*/, '');
  if (!rest.includes('}'))
    return [{ after: beside.end, text: rows.map((row) => getIndent(source, beside.start) + row).join('\n') }];
  const context = { start: beside.start, end: beside.start + beside.key.length };
  return [{ start: beside.start, end: beside.start, text: `${rows.join(' ')} `, context }];
}
