/**
 * Reads and writes the FAMILY.txt files beside this one:
 *
 *     === VERDICT: title       a case; the pasted text follows
 *     --- VERDICT: title       a variant of the last "===" text. "old ⇒ new" replaces, "⇒ new" appends, ⏎ is a line break
 *     ✓ fix: WORDS             optional: a part of the `Answer` contains these words. "fix ~ PATTERN" matches, "not fix: …" denies
 *     → …                      the summary of the answer, written by `vitest -u`
 */
import { readFileSync } from 'node:fs';

export interface TextCase {
  verdict: string;
  title: string;
  text: string;
  checks: string[];
  /** Its lines in the file, without the summary. */
  source: string[];
}

export const breakLines = (text: string): string => text.replace(/ ?⏎ ?/g, '\n');

function applyEdit(text: string, edit: string): string {
  const [old = '', replacement = ''] = edit.split(/ ?⇒ ?/).map(breakLines);
  if (!text.includes(old)) throw new Error(`The text does not contain "${old}".`);
  return old === '' ? `${text}\n${replacement}` : text.replaceAll(old, () => replacement);
}

export function readTextCases(family: string): TextCase[] {
  const blocks = readFileSync(new URL(`${family}.txt`, import.meta.url), 'utf8').split(/^(?=(?:===|---) \S.*: )/m);
  let original = '';
  return blocks.map((block) => {
    const source = block
      .trimEnd()
      .split('\n')
      .filter((line) => !line.startsWith('→ '));
    const [heading = '', ...rest] = source;
    const [, mark, verdict = '', title = ''] = /^(\S+) (.+?): (.+)$/.exec(heading) ?? [];
    const body = rest.filter((line) => !line.startsWith('✓ '));
    const checks = rest.filter((line) => line.startsWith('✓ ')).map((line) => line.slice(2));
    if (mark === '===') original = body.join('\n');
    return { verdict, title, checks, source, text: mark === '===' ? original : body.reduce(applyEdit, original) };
  });
}

export const formatTextCase = ({ source }: TextCase, summary: readonly string[]): string =>
  [...source, ...summary.map((line) => `→ ${line}`)].join('\n');
