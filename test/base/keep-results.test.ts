import { expect, it } from 'vitest';
import { keepResults } from '../../src/base/keep-results.ts';

it('a result is computed again only after newer ones have taken its place', () => {
  const computed: string[] = [];
  const get = keepResults(2, (key: string) => computed.push(key));
  expect([...'ababcba'].map(get)).toEqual([1, 2, 1, 2, 3, 2, 4]);
});
