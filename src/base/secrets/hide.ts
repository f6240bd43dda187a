/**
 * Redacts secrets. All text that leaves the program goes through here, whether printed, logged, stored, archived or
 * passed to another program. Multiline text must be redacted before it is split.
 */
import { hideForms } from './forms.ts';
import { hideKeys } from './keys.ts';
import { countChanges, hideKnown } from './known.ts';
import { hideNamed } from './named.ts';

export const HIDDEN = '[left out]';

/**
 * Replaces secrets with a placeholder: those registered in this run, private keys, and passwords and tokens recognized
 * by format or name.
 */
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

/** Registered secrets come last, since one may be part of a longer secret. */
const hide = (text: string): string => hideKnown(hideByForm(text), HIDDEN);

const hideByForm = (text: string): string => hideNamed(hideForms(hideKeys(text), HIDDEN), HIDDEN);

/** By format only, since a registered password may be an ordinary word. */
export const looksSecret = (text: string): boolean => hideByForm(text) !== text;

/** A screen draws the same short texts many times a second. */
const repeated = new Map<string, string>();
const LONGEST_REPEATED = 200;
const MOST_REPEATED = 4000;
let changesBefore = 0;

/** Whether {@link hideSecrets} would change the text. */
export const hasSecret = (text: string): boolean => hideSecrets(text) !== text;

/** Also finds secrets that span lines. */
export const hideInLines = (lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : hideSecrets(lines.join('\n')).split('\n');

/** For `JSON.stringify`. */
export const hideInValue = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? hideSecrets(value) : value;
