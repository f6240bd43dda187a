import { afterEach, describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { findJobFailure } from '../../src/plan/timer-result.ts';
import { createTimerCheck } from '../../src/runner/check-timers.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const JOB = {
  timer: SNAPSHOTS,
  findFailure: (result: string, now: number) => findJobFailure(result, { timer: SNAPSHOTS, now, maxAgeMs: 3_600_000 }),
  findLast: () => undefined,
};
const fine = () => `ok ${Math.floor(Date.now() / 1000)} Saved revision 7.\n`;

/** @param answers by host; undefined never answers */
function check(
  answers: Record<string, string | Error | undefined>,
  limits = { interval: 60_000, retry: 0, first: 50 },
) {
  let connections = 0;
  const open = async (name: string) => {
    connections += 1;
    const answer = answers[name];
    if (answer === undefined) return new Promise<Transport>(() => undefined);
    if (answer instanceof Error) throw answer;
    return fakeTransport(name, () => ({ stdout: answer }));
  };
  const readAll = createTimerCheck(profileOf(), { open }, JOB, limits);
  const read = () => readAll().then(({ failures, unknown }) => ({ failures, unknown }));
  return { read, count: () => connections };
}

afterEach(() => void vi.useRealTimers());

describe('the check of a job on the hosts', () => {
  it('asks them again only after a while', async () => {
    const { read, count } = check({ pi1: fine(), pi2: fine(), pi3: fine() });
    expect(await read()).toEqual({ failures: new Map() });
    await read();
    expect(count()).toBe(3);
  });

  it('waits only briefly for a host that does not answer', async () => {
    const { read } = check({ pi1: fine(), pi2: 'failed 1 The disk is full\n' });
    expect(await read()).toEqual({ failures: new Map([['pi2', { code: 'failing', why: 'The disk is full.' }]]) });
  });

  it('says why no host could be asked', async () => {
    const refused = new WizardError('connect', 'pi1 wants a password.');
    const { read } = check({ pi1: refused, pi2: refused, pi3: refused });
    expect(await read()).toEqual({ failures: new Map(), unknown: 'pi1 wants a password.' });
  });

  it('asks them sooner while something is wrong, until all is well', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    const answers: Record<string, string | Error> = { pi1: fine(), pi2: fine(), pi3: new Error('no route') };
    const { read, count } = check(answers, { interval: 60_000, retry: 10_000, first: 1000 });
    const countAfter = async (ms: number) => {
      vi.setSystemTime(Date.now() + ms);
      await read();
      // Only the first reading is waited for.
      await new Promise(setImmediate);
      return count();
    };
    const counts = [await countAfter(0), await countAfter(10_000), await countAfter(1)];
    answers.pi3 = 'failed 1 The disk is full\n';
    counts.push(await countAfter(10_001), await countAfter(10_001));
    answers.pi3 = fine();
    counts.push(await countAfter(10_001), await countAfter(0), await countAfter(60_000), await countAfter(1));
    expect(counts).toEqual([3, 3, 6, 9, 12, 15, 15, 15, 18]);
  });
});
