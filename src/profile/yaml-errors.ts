/** Explains YAML syntax errors for people who edit the file by hand. Pure. */

import { type Document, type ErrorCode, isScalar, type LineCounter, visit, type YAMLError, YAMLParseError } from 'yaml';
import { t } from '../base/language.ts';

/** More errors than this are usually consequences of one mistake. */
const MAX_MESSAGES = 9;

const EXPLANATIONS: Partial<Record<ErrorCode, string>> = {
  TAB_AS_INDENT: t`the line starts with a tab; use spaces`,
  DUPLICATE_KEY: t`duplicate field; remove one of them`,
  MULTIPLE_DOCS: t`a second document starts here; only one per file is allowed`,
  BAD_DQ_ESCAPE: t`a backslash is an escape character in double quotes; use single quotes`,
  BAD_SCALAR_START: t`a value that starts with this character needs quotes`,
  BAD_ALIAS: t`a value that starts with * needs quotes`,
  TAG_RESOLVE_FAILED: t`a value that starts with ! needs quotes`,
  MULTILINE_IMPLICIT_KEY: t`a field name must be followed by a colon and a space`,
};
const MISSING_QUOTE = t`a closing quotation mark is missing`;
const BAD_STRUCTURE = t`this line or the next is indented inconsistently, or a bracket is not closed`;

/** Typos that the parser only notices further down. */
const TYPOS: readonly [RegExp, string][] = [
  // "-name" without a space, or a typographic dash.
  [/^\s*(?:-(?=[\p{L}"'{])|[–—]\s*[\p{L}"'{])/u, t`a list item must start with "-" and a space`],
  // "name:value" without a space, a full-width colon, or "name = value".
  [/^\s*(?:- +)?[A-Za-z]\w*(?::[\w"'[{](?!\S*:)|：| = )/, EXPLANATIONS.MULTILINE_IMPLICIT_KEY ?? ''],
];

/**
 * The parser recovers from these errors, so the next error is reported too. After any other kind it loses its place,
 * and later errors are only consequences.
 */
const SELF_CONTAINED_ERRORS: readonly ErrorCode[] = [
  'DUPLICATE_KEY',
  'BAD_DQ_ESCAPE',
  'BAD_SCALAR_START',
  'MULTILINE_IMPLICIT_KEY',
];

/** Fields that a mapping has twice. Takes linear time, unlike the parser's own check. */
export function findRepeatedFields(document: Document): YAMLParseError[] {
  const errors: YAMLParseError[] = [];
  visit(document, {
    Map(_key, { items }) {
      const names = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0, end = start] = key.range ?? [];
        if (names.has(key.value)) errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', 'repeated'));
        names.add(key.value);
      }
    },
  });
  return errors;
}

/** One line per mistake, as far as they can be separated: `line 14, "…": it begins with a tab; use spaces`. */
export function explainSyntaxErrors(
  text: string,
  errors: readonly YAMLError[],
  lines: LineCounter,
  formatLine: (line: string) => string,
): string[] {
  const messages: string[] = [];
  const textLines = text.split(/\r?\n/);
  for (const [pattern, explanation] of TYPOS) {
    const typos = textLines.flatMap((row, index) =>
      pattern.test(row) ? [t`line ${index + 1}, ${formatLine(row.trim())}: ${explanation}`] : [],
    );
    if (typos.length > 0) return typos.slice(0, MAX_MESSAGES);
  }
  const reported = new Set<number>();
  for (const { code, message, pos } of errors) {
    const { line } = lines.linePos(pos[0]);
    // The line without its comment.
    const row = (textLines[line - 1] ?? '').replace(/(^|\s)#.*/, '').trim();
    if (reported.has(line)) continue;
    reported.add(line);
    messages.push(t`line ${line}${row === '' ? '' : `, ${formatLine(row)}`}: ${explainCode(code, message, row)}`);
    if (messages.length === MAX_MESSAGES || !(SELF_CONTAINED_ERRORS.includes(code) || isMissingSpace(message))) break;
  }
  return messages;
}

/** The parser's message for "name:value" without a space, from which it also recovers. */
const isMissingSpace = (message: string): boolean => message.startsWith('Implicit map keys need');

function explainCode(code: ErrorCode, message: string, row: string): string {
  // Unusual spaces come with text that was copied from a web page, and are invisible in an editor.
  if (/[\u00a0\u2000-\u200a\u202f\u3000]/.test(row))
    return t`the line contains a nonstandard space character; retype it`;
  if (row.startsWith('```')) return t`this is markup from the page you copied from; remove it`;
  if (code === 'MISSING_CHAR')
    return message.startsWith('Missing closing') ? MISSING_QUOTE : (EXPLANATIONS.MULTILINE_IMPLICIT_KEY ?? '');
  return EXPLANATIONS[code] ?? BAD_STRUCTURE;
}
