import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { hasMoreValues, isNestedTooDeeply, linkAliases } from '../../src/base/yaml-limits.ts';

it.each([
  ['a: 1\nb: 2\n', 4, false],
  ['a: 1\nb: 2\n', 3, true],
  ['[a, "b", {c: d}]', 5, true],
  ['[a, "b", {c: d}]', 20, false],
])('%j has more than %i names and values: %s', (text, most, expected) => {
  expect(hasMoreValues(text, most)).toBe(expected);
});

it.each([
  ['lists', 499, '['.repeat(499) + ']'.repeat(499), false],
  ['lists', 501, '['.repeat(501) + ']'.repeat(501), false],
  ['lists', 502, '['.repeat(502) + ']'.repeat(502), true],
  ['fields', 502, `${Array.from({ length: 502 }, (_, level) => `${' '.repeat(level)}a:`).join('\n')} 1`, true],
  ['fields beside each other', 502, Array.from({ length: 502 }, (_, index) => `a${index}: 1`).join('\n'), false],
  ['items', 120_000, `${'- '.repeat(120_000)}a\nb`, true],
  ['documents', 2, `a: 1\n---\n${'['.repeat(502)}${']'.repeat(502)}`, true],
])('%s in %i levels are nested too deeply: %#', (_what, _count, text, expected) => {
  expect(isNestedTooDeeply(text)).toBe(expected);
});

it.each([
  ['a: &x [1]\nb: *x\n', undefined],
  ['a: &x [*x]\n', 'x'],
  ['a: &x { b: &y [*x] }\n', 'x'],
  ['a: &x 1\nb: &x [2]\nc: *x\n', undefined],
  // The alias means the nearer of two.
  ['a: &x [&x 1, *x]\n', undefined],
  // The alias means the earlier of two.
  ['a: &x 1\nb: &x [*y]\n', undefined],
])('%j has the endless alias %s', (text, expected) => {
  expect(linkAliases(parseDocument(text))).toBe(expected);
});
