import { expect, it } from 'vitest';
import { COPIES } from '../../../../src/etcd/host-timers.ts';
import { createSnapshotCheck } from '../../../../src/features/snapshots/schedule/health.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { createFolderPerTest, folder } from '../../../hosts/shells.ts';
import { reporting } from '../../timer-results.ts';

const SETTINGS = { every: '1d', keep: 7, directory: '/var/backups', copies: { to: '/mnt/disk', keep: 3 } };
createFolderPerTest();
const DAY = 86_400;
const now = Math.floor(Date.now() / 1000);
const saved = (daysAgo: number) => `ok ${now} Saved.\nsaved ${now - daysAgo * DAY} 9 /var/backups/${daysAgo}.db\n`;
const copied = (state: string, daysAgo: number) =>
  `copies: ${state} ${now - 60} No disk is there\ncopied: ${now - daysAgo * DAY} x\n`;
const check = (results: Record<string, string>) =>
  createSnapshotCheck(profileOf(), SETTINGS, reporting(results), { folder })();

it('health reports the newest snapshot and the newest copy of all hosts', async () => {
  expect(
    await check({ pi1: saved(1), pi2: saved(0) + copied('ok', 1), pi3: saved(1) + copied('ok', 0) }),
  ).toMatchObject({
    failures: [],
    successes: [
      { field: 'snapshot', at: now * 1000, text: expect.stringMatching(/^Last backup: /) },
      { field: 'copy', at: now * 1000, text: expect.stringMatching(/^The latest off-site copy is of a backup taken /) },
    ],
    warnings: [],
  });
});

it('health reports hosts that save or copy no snapshots', async () => {
  expect(
    await check({ pi1: saved(0), pi2: 'failed 1 The disk is full\n', pi3: saved(1) + copied('failed', 9) }),
  ).toMatchObject({
    failures: [
      { member: 'pi2', field: 'snapshotFailure', text: 'its host is not taking snapshots. The disk is full.' },
    ],
    warnings: ['no recent off-site copy. pi3: No disk is there.'],
    unmet: { backups: 'failing', copies: 'failing' },
  });
});

it('health only warns of backups that were deleted early', async () => {
  const report = await check({ pi1: `${saved(0)}pruned: 4\n${copied('ok', 0)}` });
  expect(report).toMatchObject({ warnings: [expect.stringMatching(/pi1.* 4 /)], unmet: { backups: undefined } });
});

it('health does not take an emptied result of the copies for a missing setup', async () => {
  expect((await check({ pi1: saved(0) })).unmet?.copies).toBe('missing');
  expect((await check({ pi1: `file: ${now} ${COPIES.result}\n${saved(0)}` })).unmet?.copies).toBeUndefined();
});

it('health asks for the setup of copies only if a host can take snapshots', async () => {
  const away = 'unready 1 The disk is away\n';
  const blocked = await check({ pi1: away });
  expect(blocked).toMatchObject({ failures: [{ member: 'pi1' }], warnings: [] });
  expect(blocked.notSetUp).toBeUndefined();
  // The health report adds the replay command to `notSetUp`.
  expect(await check({ pi1: away, pi2: saved(0) })).toMatchObject({ notSetUp: expect.any(String), warnings: [] });
  expect((await check({ pi1: away, pi2: saved(0) + copied('ok', 0) })).notSetUp).toBeUndefined();
});

it('health says why no host could be asked about snapshots', async () => {
  expect(await check({})).toMatchObject({
    unchecked: expect.stringMatching(/^could not check whether the hosts take snapshots: .*no route/),
    warnings: [],
  });
});
