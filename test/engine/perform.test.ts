import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { performAction } from '../../src/engine/perform.ts';
import { planAction } from '../../src/plan/action.ts';
import type { RunEvent } from '../../src/plan/events.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

async function perform(work: () => string | undefined, signal = new AbortController().signal) {
  const events: RunEvent[] = [];
  for (const action of planAction('mend', 'm1', { id: 'compact', title: '', why: '', commands: ['etcdctl compact'] }))
    await performAction(action, { emit: (event) => events.push(event), signal }, async () => {
      vi.advanceTimersByTime(70);
      return work();
    }).catch(() => undefined);
  return events;
}

it('no action begins after an interruption', async () => {
  expect(await perform(() => undefined, AbortSignal.abort())).toEqual([]);
});
