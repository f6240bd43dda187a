import { expect, it } from 'vitest';
import { findNearestName } from '../../src/base/nearest.ts';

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
