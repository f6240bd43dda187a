/** Gray text in an empty field looks like a value that Enter takes. */
import { expect, it } from 'vitest';
import { sources } from '../sources.ts';

const ALLOWED = [
  // A message, or a choice between messages.
  /^(?:t`|describe[A-Z]|[^?`]+ \? t`[^`]+` : (?:t`|''))/,
  // A type, or a placeholder that is passed on.
  /^(?:string\b|focused\?\.placeholder)/,
];

it('a placeholder is a message such as "e.g. …", never a bare value, unless it is the proposal that Enter takes', () => {
  const placeholders = sources
    .filter(({ path }) => path.startsWith('components/'))
    .flatMap(({ path, text }) =>
      [...text.matchAll(/\bplaceholder(?:: |=\{?)(.+)/g)].map(([, value = '']) => ({ path, value })),
    );
  expect(placeholders.length).toBeGreaterThan(20);
  expect(placeholders.filter(({ value }) => !ALLOWED.some((pattern) => pattern.test(value)))).toEqual([]);
});
