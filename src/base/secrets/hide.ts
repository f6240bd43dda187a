/**
 * The one place that knows what a secret is. All text that leaves the program passes here: what is printed, logged, stored, packed
 * or given to another program. Text of several lines passes as a whole, before it is cut.
 */
import { hideForms } from './forms.ts';
import { hideKeys } from './keys.ts';
import { countChanges, hideKnown } from './known.ts';
import { hideNamed } from './named.ts';

export const HIDDEN = '[left out]';

/** Replaces secrets by a note: those of this run, private keys, and what is a password or a token by its form or name. */
export function hideSecrets(text: string): string {
  if (text.length > LONGEST_REPEATED) return hide(text);
  if (repeated.size >= MOST_REPEATED || changesBefore !== countChanges()) repeated.clear();
  changesBefore = countChanges();
  const before = repeated.get(text);
  if (before !== undefined) return before;
  const result = hide(text);
  repeated.set(text, result);
  return result;
}

/** The known ones last: a part of a longer value may be one. */
const hide = (text: string): string => hideKnown(hideByForm(text), HIDDEN);

const hideByForm = (text: string): string => hideNamed(hideForms(hideKeys(text), HIDDEN), HIDDEN);

/** By its form alone: an ordinary word may be somebody's password. */
export const looksSecret = (text: string): boolean => hideByForm(text) !== text;

/** A screen draws the same short texts many times a second. */
const repeated = new Map<string, string>();
const LONGEST_REPEATED = 200;
const MOST_REPEATED = 4000;
let changesBefore = 0;

/** Whether {@link hideSecrets} would change the text. */
export const hasSecret = (text: string): boolean => hideSecrets(text) !== text;

/** Also finds what takes several lines. */
export const hideInLines = (lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : hideSecrets(lines.join('\n')).split('\n');

/** For `JSON.stringify`. */
export const hideInValue = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? hideSecrets(value) : value;
