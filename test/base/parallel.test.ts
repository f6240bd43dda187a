import { getEventListeners } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { forEachHost, pause, unlessAborted } from '../../src/base/parallel.ts';

const never = new Promise<never>(() => undefined);

describe('forEachHost', () => {
  it('works on so many at once, and on each once', async () => {
    let [open, most] = [0, 0];
    const done: number[] = [];
    const work = async (item: number) => {
      open += 1;
      most = Math.max(most, open);
      await new Promise(setImmediate);
      open -= 1;
      done.push(item);
    };
    await forEachHost([1, 2, 3, 4, 5], work, 2);
    expect([most, done.sort()]).toEqual([2, [1, 2, 3, 4, 5]]);
  });

  const failing = (errors: unknown[]) =>
    forEachHost(errors, async (error) => {
      if (error !== undefined) throw error;
    }).then(
      () => undefined,
      (error) => error,
    );
  const timeout = new WizardError('timeout', 'It is slow.', {
    ...{ host: 'pi2', step: 'waiting', why: 'Load.' },
    ...{ next: ['Wait.'], evidence: ['log'] },
  });

  it('reports the first failure, with the others as evidence', async () => {
    expect(await failing([undefined])).toBeUndefined();
    expect(await failing([undefined, timeout])).toBe(timeout);
    expect(await failing([timeout, new WizardError('remote', 'It is odd.'), new Error('x')])).toMatchObject({
      ...{ code: 'timeout', message: 'It is slow.', host: 'pi2', step: 'waiting', why: 'Load.', next: ['Wait.'] },
      evidence: ['log', 'another host: It is odd.'],
    });
  });

  it('reports an interruption before every other failure', async () => {
    const interrupted = new WizardError('interrupted', 'Interrupted.');
    expect(await failing([timeout, interrupted])).toBe(interrupted);
  });
});

describe('an interruption', () => {
  it.each([
    ['before', true],
    ['during', false],
  ])('%s a pause ends it', async (_when, isEarly) => {
    const controller = new AbortController();
    if (isEarly) controller.abort();
    const paused = pause(60_000, controller.signal);
    controller.abort();
    await expect(paused).rejects.toMatchObject({ code: 'interrupted' });
  });

  it('ends the wait for work, which keeps its own result otherwise', async () => {
    const controller = new AbortController();
    expect(await unlessAborted(Promise.resolve(1))).toBe(1);
    expect(await unlessAborted(Promise.resolve(2), controller.signal)).toBe(2);
    const waiting = unlessAborted(never, controller.signal);
    controller.abort(new Error('stopped'));
    await expect(waiting).rejects.toThrow('stopped');
    await expect(unlessAborted(Promise.resolve(3), controller.signal)).rejects.toThrow('stopped');
  });
});

it('the first host’s error counts although it comes last, and is the cause of the one with evidence', async () => {
  const errors = ['pi1', 'pi2'].map((host) => new WizardError('remote', 'refused', { host }));
  const failed = forEachHost(errors, async (error) => {
    if (error.host === 'pi1') await new Promise(setImmediate);
    throw error;
  });
  await expect(failed).rejects.toMatchObject({ host: 'pi1', evidence: ['pi2: refused'], cause: errors[0] });
});

it('fifty hosts are worked on at once', () => {
  const work = vi.fn(() => never);
  void forEachHost(Array(60).fill(0), work);
  expect(work).toHaveBeenCalledTimes(50);
});

it('waiting leaves no timer and no listener behind, however it ends', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const controller = new AbortController();
  const { signal } = controller;
  await Promise.all([pause(5, signal), unlessAborted(vi.advanceTimersByTimeAsync(5), signal)]);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
  const interrupted = pause(5, signal);
  controller.abort();
  expect(vi.getTimerCount()).toBe(0);
  await expect(interrupted).rejects.toMatchObject({ code: 'interrupted' });
});
