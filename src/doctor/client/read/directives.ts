/** Parses configuration files that consist of directives and blocks: nginx.conf, haproxy.cfg and the Corefile. */

import { MAX_READ } from '../../../base/limits.ts';
import { takeFirst } from './exceeded.ts';
import { openFiles } from './files.ts';
import { MAX_NOTES } from './notes.ts';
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

/** A comment, a string in either quotes, a word (which may contain `${VAR}` or `{$VAR}`), or a separator. */
const TOKEN =
  /#.*|"(?:[^"\\\n]|\\.){0,4096}"|'[^'\n]{0,4096}'|(?:\$\{\w+\}|\{[$%]\w+%?\}|\\.|[^\s;{}]){1,4096}|[\n;{}]/g;

export const writeWord = (text: string): string => (isPlainWord(text) ? text : JSON.stringify(text));

/** nginx's own files, which have no settings for a connection. */
const STOCK_FILE = /mime\.types$|(?:cgi|wsgi)_params$|\/modules/;

/** Collects the directives of a file and of those that it includes. */
class DirectiveParser {
  readonly all: ConfigDirective[] = [];
  readonly notes: Note[] = [];
  readonly #source: Source;
  readonly #root: ConfigDirective = { key: '', name: '', start: 0, end: 0, values: [], children: [] };
  /** The blocks that are open, outermost first. */
  readonly #blocks = [this.#root];
  /** The first top-level directive of each name. */
  readonly #topLevel = new Map<string, ConfigDirective>();
  #strayBraceAt: number | undefined;
  #includeCount = 0;

  constructor(source: Source) {
    this.#source = source;
    this.#scan(source, []);
  }

  /** The offset of the first brace that closes nothing, or else of the innermost one that is never closed. */
  findUnmatchedBrace(): number | undefined {
    return this.#strayBraceAt ?? this.#blocks.at(-1)?.open;
  }

  /** @param includers the files that lead to this one, which must not be included again */
  #scan(file: Source, includers: Source[]): void {
    let current: ConfigDirective | undefined;
    for (const { 0: token, index } of getOwnText(file).matchAll(TOKEN)) {
      const start = file.currentFile.start + index;
      if (token.startsWith('#') || (token === '\n' && awaitsValue(current))) continue;
      if (/^[\n;{}]$/.test(token)) {
        this.#readSeparator(token, start);
        if (current && /^(?:include|import)$/.test(current.key)) this.#include(current, [...includers, file]);
        current = undefined;
      } else if (current === undefined) current = this.#startDirective(token, start);
      else addValue(current, token, start);
    }
  }

  #startDirective(key: string, start: number): ConfigDirective {
    const parent = this.#blocks.at(-1) ?? this.#root;
    const directive = { key, name: key, start, end: start + key.length, values: [], children: [], parent };
    parent.children.push(directive);
    if (parent === this.#root) this.#topLevel.getOrInsert(key, directive);
    this.all.push(directive);
    return directive;
  }

  #readSeparator(token: string, start: number): void {
    const blocks = this.#blocks;
    const last = (blocks.at(-1) ?? this.#root).children.at(-1);
    if (token === ';' && last !== undefined) last.hasSemicolon = true;
    if (token === '{' && blocks.length > MAX_READ.blockLevels) this.#source.exceeded.add('blockLevels');
    else if (token === '{' && last !== undefined) {
      last.open = start;
      blocks.push(last);
    }
    if (token !== '}') return;
    if (blocks.length === 1) this.#strayBraceAt ??= start;
    else blocks.pop();
  }

  #include(directive: ConfigDirective, includers: Source[]): void {
    if (this.#includeCount++ >= MAX_READ.includes) {
      this.#source.exceeded.add('includes');
      return;
    }
    const [path = ''] = getArguments(directive);
    // A Corefile can also import a snippet, which it defines as "(name) { … }".
    const snippet = this.#topLevel.get(`(${path})`);
    if (snippet) directive.parent?.children.push(...takeFirst(this.#source, snippet.children, 'blockSettings'));
    if (snippet || STOCK_FILE.test(path)) return;
    const files = openFiles(this.#source, path, { at: directive.start, notes: this.notes });
    directive.isFollowed = files.length > 0;
    for (const file of files)
      if (!includers.some(({ currentFile }) => currentFile === file.currentFile)) this.#scan(file, includers);
  }
}

/**
 * Whether the directive continues on the next line. nginx allows that for any, but only proxy_* and grpc_* matter here.
 */
const awaitsValue = (directive: ConfigDirective | undefined): boolean =>
  directive?.values.length === 0 && /^(?:proxy|grpc)_/.test(directive.key);

function addValue(directive: ConfigDirective, token: string, start: number): void {
  const end = start + token.length;
  const text = token.replace(/^(["'])(.*)\1$/, '$2').replace(/\\(["\\ ])/g, '$1');
  directive.values.push({ start, end, text, requote: writeWord } satisfies Value);
  directive.end = end;
}

/**
 * All directives in order, with those of included files. A line break ends a directive, so that a pasted log line does
 * not become part of one.
 */
export const parseDirectives = parseOnce((source) => {
  const parser = new DirectiveParser(source);
  // Every connection gets these notes, and a report shows no more.
  return { all: parser.all, notes: parser.notes.slice(0, MAX_NOTES), unmatchedAt: parser.findUnmatchedBrace() };
});

export const readDirectives = (source: Source): ConfigDirective[] => parseDirectives(source).all;

export const getArguments = (directive: Field | undefined): string[] => directive?.values.map(({ text }) => text) ?? [];

/** Adds directives after `beside`: on lines of their own, or in its line if the block closes there. */
export function addDirectives(source: Source, beside: ConfigDirective, rows: string[]): Splice[] {
  const rest = source.text.slice(beside.end, getLineSpan(source, beside.end).end).replace(/#.*/, '');
  if (!rest.includes('}'))
    return [{ belowLineAt: beside.end, text: rows.map((row) => getIndent(source, beside.start) + row).join('\n') }];
  const shownRange = { start: beside.start, end: beside.start + beside.key.length };
  return [{ start: beside.start, end: beside.start, text: `${rows.join(' ')} `, shownRange }];
}
