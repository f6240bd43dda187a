import { expect, it } from 'vitest';
import { countEdits, findNearestName } from '../../src/base/nearest.ts';

const NAMES = ['name', 'install', 'clientPort', 'clients'];

it.each([
  ['Client-port', 'clientPort'],
  ['nme', 'name'],
  ['nm', undefined],
  // One edit for each three letters.
  ['instxxl', 'install'],
  ['insxxxl', undefined],
  ['client', 'clients'],
  ['cliens', 'clients'],
  ['', undefined],
])('takes "%s" for %s', (typed, meant) => {
  expect(findNearestName(typed, NAMES)).toBe(meant);
});

it('allows one edit in a name of two letters, and two in one of six', () => {
  const typed = ['cb', 'xy', 'clixxt'];
  expect(typed.map((each) => findNearestName(each, ['ca', 'client']))).toEqual(['ca', undefined, 'client']);
});

it.each([
  ['', 'abc', 3],
  ['abc', '', 3],
  ['xabc', 'abc', 1],
  ['kitten', 'sitting', 3],
  ['a'.repeat(70), '', 64],
])('counts the edits from %j to %j', (one, other, edits) => {
  expect(countEdits(one, other)).toBe(edits);
});
