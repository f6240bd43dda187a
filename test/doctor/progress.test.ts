import { expect, it } from 'vitest';
import { type CheckEvent, type Checks, recordCheck } from '../../src/doctor/progress.ts';

it('a check keeps its place among those of its host, and shows its last state alone', () => {
  const events: CheckEvent[] = [
    { host: 'pi1', check: 'files', state: 'running', detail: '4 of 9' },
    { host: 'pi2', check: 'files', state: 'running' },
    { host: 'pi1', check: 'log', state: 'running' },
    { host: 'pi1', check: 'files', state: 'done' },
  ];
  const before: Checks = new Map();
  expect(Object.fromEntries(events.reduce(recordCheck, before))).toEqual({
    pi1: [
      { check: 'files', state: 'done' },
      { check: 'log', state: 'running' },
    ],
    pi2: [{ check: 'files', state: 'running' }],
  });
  expect(before.size).toBe(0);
});
