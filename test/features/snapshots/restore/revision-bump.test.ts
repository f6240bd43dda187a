import { expect, it } from 'vitest';
import { chooseRevisionBump } from '../../../../src/features/snapshots/restore/revision-bump.ts';

const NOW = Date.UTC(2027, 0, 5);
const MINUTE = 60_000;
const restore = (snapshot: number, at: number, ...known: number[]) =>
  snapshot + chooseRevisionBump({ snapshot, known }, at);

it.each([
  ['the same snapshot', 5000, 5000],
  ['an older snapshot', 9_000_000, 5000],
])('passes an earlier restore and its writes with %s, without knowing of them', (_, first, second) => {
  expect(restore(second, NOW + MINUTE)).toBeGreaterThan(restore(first, NOW) + 500_000);
});

it('passes an earlier restore that knew the revision before it', () => {
  const second = restore(5000, NOW + MINUTE, restore(5000, NOW));
  expect(restore(5000, NOW + 2 * MINUTE)).toBeGreaterThan(second);
});

it.each([
  ['a known revision', 5000, [restore(5000, NOW)]],
  ['the snapshot', restore(5000, NOW), []],
])('passes %s if the clock is behind', (_, snapshot, known) => {
  expect(restore(snapshot, 0, ...known)).toBeGreaterThan(restore(5000, NOW) + 500_000);
});
