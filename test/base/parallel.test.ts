import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { forEachHost, pause, unlessAborted, withTimeout } from '../../src/base/parallel.ts';

const never = new Promise<never>(() => undefined);

describe('forEachHost', () => {
  const failing = (errors: unknown[]) =>
    forEachHost(errors, async (error) => {
      if (error !== undefined) throw error;
    }).then(
      () => undefined,
      (error) => error,
    );
  const timeout = new WizardError('timeout', 'It is slow.', {
    host: 'pi2',
    step: 'waiting',
    why: 'Load.',
    next: ['Wait.'],
    evidence: ['log'],
  });

  it('reports the first failure, and names the others after its cause', async () => {
    expect(await failing([undefined])).toBeUndefined();
    expect(await failing([undefined, timeout])).toBe(timeout);
    const odd = new WizardError('remote', 'It is odd.', { host: 'pi3' });
    expect(await failing([timeout, odd, new Error('x')])).toMatchObject({
      code: 'timeout',
      message: 'It is slow.',
      host: 'pi2',
      step: 'waiting',
      next: ['Wait.'],
      why: 'Load.\npi3: It is odd.',
      evidence: ['log'],
    });
  });

  it('reports the same failure of several hosts once', async () => {
    const errors = ['pi1', 'pi2'].map((host) => new WizardError('install', `${host}: no internet access.`, { host }));
    expect(await failing(errors)).toMatchObject({ headline: 'pi1, pi2: no internet access.', why: undefined });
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

describe('withTimeout', () => {
  it('times out although the garbage collector has run', async () => {
    setFlagsFromString('--expose-gc');
    const collectGarbage: () => void = runInNewContext('gc');
    const signal = withTimeout(new AbortController().signal, 200);
    const aborted = once(signal, 'abort');
    // A weak reference keeps its target until the current task ends.
    await setImmediate();
    collectGarbage();
    await aborted;
    expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
  });

  it('aborts with the given signal, and not before', () => {
    const user = new AbortController();
    const signal = withTimeout(user.signal, 60_000);
    expect(signal.aborted).toBe(false);
    user.abort('interrupted');
    expect(signal.reason).toBe('interrupted');
  });
});
