import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SETTLING } from '../../src/base/parallel.ts';
import { pollPastElection } from '../../src/health/election.ts';

beforeEach(() => {
  // The setup file lowers it again for the next file.
  SETTLING.factor = 1;
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 }).setTimerTickMode('nextTimerAsync');
});
afterEach(() => void vi.useRealTimers());

it('polls again while a leader is elected', async () => {
  const seen = ['electing', 'electing', 'elected', 'later'];
  expect(
    await pollPastElection(
      async () => seen.shift(),
      (state) => state === 'electing',
    ),
  ).toBe('elected');
  expect(seen).toEqual(['later']);
});

it('gives up after six polls in three seconds', async () => {
  const times: number[] = [];
  await pollPastElection(
    async () => times.push(Date.now()),
    () => true,
  );
  expect(times).toEqual([0, 600, 1200, 1800, 2400, 3000]);
});
