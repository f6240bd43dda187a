import { afterEach, describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { createNotifyCheck, createSnapshotCheck } from '../../src/runner/check-timers.ts';
import { profileOf } from '../etcd/fixtures.ts';

const settings = { every: '1d', keep: 7, directory: '/var/backups' };
const fine = () => `ok ${Math.floor(Date.now() / 1000)} Saved revision 7.\n`;

/** @param answers by host; undefined never answers */
function check(
  answers: Record<string, string | Error | undefined>,
  limits = { interval: 60_000, retry: 0, first: 50 },
  given: Parameters<typeof createSnapshotCheck>[1] = settings,
) {
  let connections = 0;
  const open = async (name: string) => {
    connections += 1;
    const answer = answers[name];
    if (answer === undefined) return new Promise<Transport>(() => undefined);
    if (answer instanceof Error) throw answer;
    return { exec: async () => ({ code: 0, stdout: Buffer.from(answer) }) } as unknown as Transport;
  };
  const read = createSnapshotCheck(profileOf(), given, { open }, limits);
  return { read, count: () => connections };
}

afterEach(() => void vi.useRealTimers());

describe('the check of the hosts’ snapshots', () => {
  it('asks them again only after a while', async () => {
    const { read, count } = check({ pi1: fine(), pi2: fine(), pi3: fine() });
    expect(await read()).toEqual({ failures: new Map() });
    await read();
    expect(count()).toBe(3);
  });

  it('waits only briefly for a host that does not answer', async () => {
    const { read } = check({ pi1: fine(), pi2: 'failed 1 The disk is full\n' });
    expect(await read()).toEqual({ failures: new Map([['pi2', 'The disk is full.']]) });
  });

  it('knows when the hosts last looked after each other', async () => {
    const open = async () => ({ exec: async () => ({ code: 0, stdout: Buffer.from(fine()) }) }) as unknown as Transport;
    const { failures, lastAt = 0 } = await createNotifyCheck(profileOf(), { open })();
    expect([failures.size, Date.now() - lastAt < 60_000]).toEqual([0, true]);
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

  it('reports the newest snapshot, and of copies the newest of all hosts or why there is none', async () => {
    const now = Math.floor(Date.now() / 1000);
    const DAY = 86_400;
    const saved = (daysAgo: number) => `ok ${now} Saved.\nsaved ${now - daysAgo * DAY} 9 /var/backups/${daysAgo}.db\n`;
    const copied = (state: string, daysAgo?: number) =>
      `copies: ${state} ${now - 60} No disk is there\n${daysAgo === undefined ? '' : `copied: ${now - daysAgo * DAY} x\n`}`;
    const copying = { ...settings, copies: { to: '/mnt/disk', keep: 3 } };
    const answers = {
      pi1: saved(1) + copied('absent'),
      pi2: saved(0) + copied('ok', 1),
      pi3: saved(1) + copied('ok', 0),
    };
    expect(await check(answers, undefined, copying).read()).toEqual({
      failures: new Map(),
      lastAt: now * 1000,
      copiedAt: now * 1000,
    });
    const failing = { ...answers, pi2: saved(0), pi3: saved(1) + copied('failed', 9) };
    expect(await check(failing, undefined, copying).read()).toMatchObject({
      copiedAt: (now - 9 * DAY) * 1000,
      copyFailure: 'pi3: No disk is there.',
    });
    const refused = new Error('no route');
    expect(await check({ pi1: refused, pi2: refused, pi3: refused }, undefined, copying).read()).toEqual({
      failures: new Map(),
      unknown: expect.stringContaining('no route'),
    });
  });
});
