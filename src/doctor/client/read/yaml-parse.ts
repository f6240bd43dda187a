/**
 * Parses YAML as leniently as the parsers of Go and Python do, and finds the YAML in a paste between prose and log
 * lines.
 */

import { parseAllDocuments } from 'yaml';
import { findExceededLimit } from '../../../base/yaml-limits.ts';
import type { Source, TextRange } from './source.ts';

/** The start of a line of YAML or JSON: a key, a list item or a brace. */
const KEY_LINE = /^(?:["']?[\w./-]+["']?:(?:\s|$)|- +\S|\{\s*(?:"|$))/;
/** The start of an entry that is meant as a setting even if it does not parse, unlike "Error: dial: refused". */
const SETTING_START = /^\s*(?:[a-z][\w-]*:(?:\s*[\n#[]| +["'])|- +(?:--|\w+:))/;

/**
 * The error for a comment directly after a quote or a bracket. Go and Python accept that, and our parser reads on
 * correctly.
 */
const TOLERATED = 'Comments must be separated';

function parseStrictly(text: string) {
  if (findExceededLimit(text) !== undefined) return [];
  const documents = [...parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false })];
  for (const each of documents) each.errors = each.errors.filter(({ message }) => !message.startsWith(TOLERATED));
  return documents;
}

/** A comment, a string, a bracket or a line break. A `#` or quote within a word, as in `a#b` or `it's`, starts none. */
const FLOW_TOKEN = /(?<![^\s"'[\]{}])#.*|(?<![^\s[{,])(?:"(?:[^"\\]|\\.){0,999}"|'[^']{0,999}')|[[\]{}\n]/g;

/** Puts what is in brackets or quotes on one line. Offsets stay the same. */
function joinFlowLines(text: string): string {
  let depth = 0;
  return text.replace(FLOW_TOKEN, (token) => {
    if (token === '[' || token === '{') depth++;
    if (token === ']' || token === '}') depth = Math.max(0, depth - 1);
    if (/^["']/.test(token)) return token.replaceAll('\n', ' ');
    return depth > 0 && /^[#\n]/.test(token) ? ' '.repeat(token.length) : token;
  });
}

/** Unlike the standard, the parsers of Go and Python ignore indentation within brackets and quotes. */
export function parse(text: string): ReturnType<typeof parseStrictly> {
  const strict = parseStrictly(text);
  const [error] = strict.flatMap(({ errors }) => errors);
  if (!/sufficiently indented|Missing closing/.test(error?.message ?? '')) return strict;
  const lenient = parseStrictly(joinFlowLines(text));
  return lenient.every(({ errors }) => errors.length === 0) ? lenient : strict;
}

/** A line that looks like YAML, with the lines that belong to it. */
interface Entry extends TextRange {
  indent: number;
  /** What the line starts with: 'key', '-', '{' or '---'. */
  kind: string;
}

/** Whether a line belongs to the entry above it: it is indented further, or continues its list or its JSON object. */
function continuesEntry(entry: Entry, indent: number, row: string): boolean {
  if (indent !== entry.indent) return indent > entry.indent;
  return (entry.kind === '{' ? /^["}]/ : /^(?:-\s|\])/).test(row);
}

function listEntries({ text, lineStarts, currentFile }: Source): Entry[] {
  const entries: Entry[] = [];
  let current: Entry | undefined;
  for (const [index, start] of lineStarts.entries()) {
    if (start < currentFile.start || start >= currentFile.end) continue;
    const end = lineStarts[index + 1] ?? text.length;
    const row = text.slice(start, end).trimStart();
    if (row === '' || row.startsWith('#')) continue;
    const indent = end - start - row.length;
    if (current !== undefined && continuesEntry(current, indent, row)) {
      current.end = end;
      continue;
    }
    current = KEY_LINE.test(row) ? { start, end, indent, kind: /^[-{]/.exec(row)?.[0] ?? 'key' } : undefined;
    if (current !== undefined) entries.push(current);
    else if (row.startsWith('---')) entries.push({ start, end, indent, kind: '---' });
  }
  return entries;
}

/**
 * Joins consecutive entries of one kind and indent into documents. The lines between them are blanked, so offsets stay
 * the same.
 */
export function findDocuments(source: Source): { start: number; text: string; errorAt?: number | undefined }[] {
  const documents: (ReturnType<typeof findDocuments>[number] & { shape: string })[] = [];
  for (const { start, end, indent, kind } of listEntries(source)) {
    const text = source.text.slice(start, end);
    const error = parse(text)[0]?.errors[0];
    // Prose and log lines are dropped. A broken setting stays, so that its error is reported.
    if (error !== undefined && !SETTING_START.test(text)) continue;
    // Entries with the same shape form one document. Each JSON object is a document of its own.
    const shape = kind === '{' ? `${start}` : `${kind} ${indent}`;
    if (documents.at(-1)?.shape !== shape) documents.push({ start, text: '', shape });
    const document = documents.at(-1) as (typeof documents)[number];
    document.text += source.text.slice(document.start + document.text.length, start).replace(/[^\n]/g, ' ') + text;
    if (error !== undefined) document.errorAt ??= Math.min(start + error.pos[0], end - 1);
  }
  return documents;
}
