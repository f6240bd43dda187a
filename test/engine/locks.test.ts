/** Locks of several hosts at once, against hosts that keep theirs in memory and answer at their own pace. */

import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { withLocks } from '../../src/engine/locks.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { readProfile } from '../../src/profile/read.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const NAMES = ['pi1', 'pi2', 'pi3'];
const { profile } = readProfile(
  JSON.stringify({
    schemaVersion: 1,
    name: 'homelab',
    hosts: NAMES.map((name, index) => ({ name, address: `10.0.11.${index + 1}` })),
  }),
  'test',
);

/** Holders by host. */
type Held = Map<string, { run: string; lockOwner: string }>;

/** A host as the lock's script would answer; `delayMs` is how far away it is for this controller. */
function host(name: string, held: Held, delayMs: number): Transport {
  return fakeTransport(name, async (_, { args = [], input }) => {
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    const [lockOwner = '', run = ''] = (input ?? Buffer.alloc(0)).toString().trimEnd().split('\n').slice(-3);
    const [what, , ended] = args;
    const before = held.get(name);
    const answer = (code: number, stdout = '') => ({ code, stdout });
    if (what === 'release') {
      if (before?.run === run) held.delete(name);
      return answer(0);
    }
    if (what === 'refresh')
      return before?.run === run ? answer(0) : answer(2, `lost\t1\thomelab\t${before?.lockOwner}\n`);
    if (before !== undefined && before.run !== ended)
      return answer(2, `held\t1\thomelab\t${before.lockOwner}\t${before.run}\n`);
    held.set(name, { run, lockOwner });
    return answer(0, before === undefined ? '' : `stale\t1\thomelab\t${before.lockOwner}\t${before.run}\n`);
  });
}

const controller = (held: Held, lockOwner: string, delays: number[]) => ({
  profile,
  transports: new Map(NAMES.map((name, index) => [name, host(name, held, delays[index] ?? 0)])),
  lockOwner,
  emit: () => undefined,
  signal: new AbortController().signal,
});

describe('locks of all hosts', () => {
  afterEach(() => void vi.useRealTimers());

  it.each([
    [
      [1, 20, 40],
      [40, 20, 1],
    ],
    [
      [1, 1, 30],
      [30, 1, 1],
    ],
    [
      [5, 5, 5],
      [5, 5, 5],
    ],
  ])('go to one of two runs that begin together (delays in ms: %j and %j)', async (first, second) => {
    const held: Held = new Map();
    let working = 0;
    const work = async () => {
      expect(++working, 'alone').toBe(1);
      expect(held.size).toBe(3);
      await new Promise((resolve) => setTimeout(resolve, 300));
      working -= 1;
    };
    const runs = await Promise.allSettled([
      withLocks(controller(held, 'ann@laptop', first), work),
      withLocks(controller(held, 'bob@pc', second), work),
    ]);
    expect(runs.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    const refused = runs.find((run) => run.status === 'rejected');
    expect(refused?.reason).toMatchObject({
      code: 'locked',
      why: expect.stringMatching(/held by (ann@laptop|bob@pc)/),
    });
    expect(held.size, 'all are given back').toBe(0);
  });

  it('are all released if another run holds the lock of one host', async () => {
    const held: Held = new Map([['pi2', { run: 'theirs', lockOwner: 'ann@laptop' }]]);
    const work = () => Promise.reject(new Error('must not begin'));
    await expect(withLocks(controller(held, 'me', [1, 1, 1]), work)).rejects.toMatchObject({
      code: 'locked',
      host: 'pi2',
    });
    expect([...held.keys()]).toEqual(['pi2']);
  });

  it('are taken over, with a note, from a killed run of the same machine', async () => {
    const held: Held = new Map(NAMES.map((name) => [name, { run: 'mine-before', lockOwner: 'me@here' }]));
    const notes: string[] = [];
    const options = {
      ...controller(held, 'me@here', [1, 1, 1]),
      emit: (event: { type: string; text?: string }) => void notes.push(event.text ?? ''),
      runId: () => Promise.resolve({ id: 'mine-now', hasEnded: (run: string) => run === 'mine-before' }),
    };
    await withLocks(options, async () =>
      expect([...held.values()].map(({ run }) => run)).toEqual(Array(3).fill('mine-now')),
    );
    expect(notes).toHaveLength(3);
    expect(notes[0]).toContain('that run exited');
    expect(held.size).toBe(0);
  });

  it('are taken over from an earlier run of this process that could not release them', async () => {
    const held: Held = new Map();
    const options = controller(held, 'me', [1, 1, 1]);
    const second = options.transports.get('pi2');
    if (second === undefined) throw new Error('no host');
    const reachable = second.exec;
    const run = (id: string) => ({ ...options, runId: () => Promise.resolve({ id, hasEnded: () => false }) });
    await withLocks(run('first'), async () => {
      second.exec = () => Promise.reject(new WizardError('connect', 'The connection was lost.'));
    });
    expect([...held.keys()]).toEqual(['pi2']);
    second.exec = reachable;
    await withLocks(run('second'), async () => expect(held.get('pi2')).toMatchObject({ run: 'second' }));
    expect(held.size).toBe(0);
  });

  it('are released if the run fails', async () => {
    const held: Held = new Map();
    const failure = new WizardError('start', 'etcd did not start.');
    await expect(withLocks(controller(held, 'me', [1, 1, 1]), () => Promise.reject(failure))).rejects.toBe(failure);
    expect(held.size).toBe(0);
  });

  it('end the run if another run has taken one of them over', async () => {
    vi.useFakeTimers();
    const held: Held = new Map();
    const work = vi.fn((signal: AbortSignal) => {
      held.set('pi2', { run: 'theirs', lockOwner: 'bob@pc' });
      return new Promise<void>((_, reject) => {
        signal.addEventListener('abort', () => reject(new WizardError('interrupted', 'Interrupted.')));
      });
    });
    const run = withLocks(controller(held, 'me', [1, 1, 1]), work);
    const outcome = expect(run).rejects.toMatchObject({
      code: 'locked',
      host: 'pi2',
      why: expect.stringContaining('bob@pc'),
    });
    await vi.advanceTimersByTimeAsync(31_000);
    await outcome;
    expect([...held.entries()]).toEqual([['pi2', { run: 'theirs', lockOwner: 'bob@pc' }]]);
  });
});

it('locks are taken in the order of the hosts’ names, and not refreshed after the run', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const held: Held = new Map();
  const options = controller(held, 'me', []);
  const transports = new Map([...options.transports].reverse());
  const run = withLocks({ ...options, transports }, async () => [...held.keys()]);
  await vi.advanceTimersByTimeAsync(100);
  expect(await run).toEqual(NAMES);
  expect(vi.getTimerCount()).toBe(0);
});
