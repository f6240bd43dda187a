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
  if (text.length > MAX_CACHED_LENGTH) return hide(text);
  // A newly registered secret makes the cached results stale.
  const isStale = cachedChangeCount !== countChanges();
  if (isStale || cache.size >= MAX_CACHE_SIZE || performance.now() - clearedAt > MAX_CACHE_AGE_MS) {
    cache.clear();
    cachedChangeCount = countChanges();
    clearedAt = performance.now();
  }
  const cachedResult = cache.get(text);
  if (cachedResult !== undefined) return cachedResult;
  const result = hide(text);
  cache.set(text, result);
  return result;
}

/**
 * Registered secrets (those that this run has read, see known.ts) come last, since one may be part of a longer secret.
 */
const hide = (text: string): string => hideKnown(hideByFormatOrName(text), HIDDEN);

const hideByFormatOrName = (text: string): string => hideNamed(hideForms(hideKeys(text), HIDDEN), HIDDEN);

/**
 * Whether the text has a secret by its format or name. Registered secrets do not count, since a password may be an
 * ordinary word.
 */
export const looksSecret = (text: string): boolean => hideByFormatOrName(text) !== text;

/** Results for short texts, which a screen draws many times a second. */
const cache = new Map<string, string>();
const MAX_CACHED_LENGTH = 200;
const MAX_CACHE_SIZE = 4000;
/** A live screen would otherwise collect its past measurements for hours. */
const MAX_CACHE_AGE_MS = 60_000;
let cachedChangeCount = 0;
let clearedAt = 0;

/** Whether {@link hideSecrets} would change the text. */
export const hasSecret = (text: string): boolean => hideSecrets(text) !== text;

/** Redacts the lines as one text, so that a secret that spans several lines is found. */
export const hideInLines = (lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : hideSecrets(lines.join('\n')).split('\n');

/** A replacer for `JSON.stringify` that redacts every string. */
export const hideInValue = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? hideSecrets(value) : value;
