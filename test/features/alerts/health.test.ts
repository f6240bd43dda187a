import { expect, it } from 'vitest';
import { NOTIFY } from '../../../src/etcd/host-timers.ts';
import { createAlertsCheck } from '../../../src/features/alerts/health.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { reporting } from '../timer-results.ts';

const check = (results: Record<string, string>) => createAlertsCheck(profileOf(), reporting(results))();

it('health reports hosts that cannot send alerts, and when the job last ran', async () => {
  const now = Math.floor(Date.now() / 1000);
  expect(await check({ pi1: `ok ${now} Fine.\n`, pi2: `failed ${now + 1} No such host\n` })).toEqual({
    failures: [
      {
        member: 'pi2',
        field: 'notifyFailure',
        why: 'No such host.',
        text: 'its host cannot send alerts right now. No such host.',
      },
    ],
    unmet: { alerts: 'failing' },
    warnings: [],
    successes: [
      {
        field: 'notify',
        at: now * 1000,
        text: expect.stringMatching(/^The hosts last checked each other .* (ago|now)\.$/),
      },
    ],
  });
});

it('health takes an empty result for unknown, and only a missing one for alerts that are not set up', async () => {
  const empty = await check({ pi1: `file: ${Math.floor(Date.now() / 1000)} ${NOTIFY.result}\n` });
  expect(empty).toMatchObject({
    failures: [],
    unmet: { alerts: undefined },
    warnings: [expect.stringContaining('pi1')],
  });
  expect((await check({ pi1: '' })).unmet).toEqual({ alerts: 'missing' });
});

it('health says why no host could be asked about alerts', async () => {
  expect((await check({})).unchecked).toMatch(/^could not check whether the hosts can send alerts: .*no route/);
});
