import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { performAction } from '../../src/engine/perform.ts';
import { planAction } from '../../src/plan/action.ts';
import type { RunEvent } from '../../src/plan/events.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

const ABOUT = { type: 'action', id: 'compact', host: 'm1', kind: 'mend' };

async function perform(work: () => string | undefined, signal = new AbortController().signal) {
  const events: RunEvent[] = [];
  for (const action of planAction('mend', 'm1', { id: 'compact', title: '', why: '', commands: ['etcdctl compact'] }))
    await performAction(action, { emit: (event) => events.push(event), signal }, async () => {
      vi.advanceTimersByTime(70);
      return work();
    }).catch(() => undefined);
  return events;
}

it.each([
  [{ state: 'done' }, (): undefined => undefined],
  [{ state: 'skipped', detail: 'needless' }, () => 'needless'],
  [
    { state: 'failed', detail: 'refused' },
    () => {
      throw new Error('refused');
    },
  ],
])('an action is reported with its commands, and ends as %j', async (end, work) => {
  expect(await perform(work)).toStrictEqual([
    { ...ABOUT, state: 'started' },
    { type: 'log', host: 'm1', stream: 'command', line: 'etcdctl compact' },
    { ...ABOUT, ...end, elapsedMs: 70 },
  ]);
});

it('no action begins after an interruption', async () => {
  expect(await perform(() => undefined, AbortSignal.abort())).toEqual([]);
});
