/** What `snapshot schedule` adds to a run. */
import { userInfo } from 'node:os';
import { expect, it } from 'vitest';
import { scheduleOperation } from '../../../src/features/snapshots/operations.ts';
import type { ScheduleOptions } from '../../../src/features/snapshots/schedule/run.ts';
import { RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const NEXT = ['To list the backups:', '  etcd-wizard snapshot list lab'];

it.each<[ScheduleOptions, 'healthy' | 'declined', string[]]>([
  [{ every: '12h' }, 'healthy', NEXT],
  [{ copyTo: 'none' }, 'healthy', NEXT],
  [{ every: '12h' }, 'declined', []],
  [{ off: true }, 'healthy', []],
])(
  '%j asks for no access to the copies, and names the list if snapshots are saved: %s',
  async (options, outcome, next) => {
    await home.load('snapshots: { every: 1d, keep: 3, copies: { to: /mnt/disk } }');
    const request = await scheduleOperation.build(home.io(), 'lab', options);
    const { end, requests } = await runAround(request, [outcome]);
    expect(end).toEqual({ outcome, summary: ['(its summary)', ...next] });
    expect(requests).toEqual([request]);
    expect(request).not.toHaveProperty('copySecrets');
  },
);

it('plans copies without their password', async () => {
  await home.load();
  expect(await scheduleOperation.build(home.io(), 'lab', { copyTo: '/mnt/disk', dryRun: true })).toMatchObject({
    copySecrets: { password: '' },
    edit: { when: 'planned' },
    profile: { profile: { snapshots: { every: '1d', keep: 7, copies: { to: '/mnt/disk' } } } },
  });
});

it('refuses root and the hosts’ login as a new account for the copies', async () => {
  const schedule = (user: string) => scheduleOperation.build(home.io(), 'lab', { copyTo: `${user}@nas.example:/srv` });
  const { profile } = await home.load();
  for (const user of ['root', profile.hosts[0]?.ssh.user ?? userInfo().username])
    await expect(schedule(user)).rejects.toMatchObject({
      code: 'usage',
      message: `Off-site copies need a dedicated account on nas.example, not ${user}.`,
    });
  await schedule('backup');
  await home.load('snapshots: { copies: { to: "ssh://root@nas.example/srv" } }');
  await schedule('root');
});

const SAVED = 'snapshots: { every: 12h, keep: 9, copies: { to: /mnt/usb, keep: 5 } }';

it.each([
  ['--every 6h --keep 20 --directory /srv/etcd', '', 'snapshots: {"every":"6h","keep":20,"directory":"/srv/etcd"}'],
  ['--copy-to /mnt/usb/', '', 'snapshots: {"every":"1d","keep":7,"copies":{"to":"/mnt/usb"}}'],
  ['--copy-to me@nas.home:/srv', '', '"copies":{"to":"ssh://me@nas.home/srv"}'],
  ['--copy-to ssh://me@[fd00::1]:2222/srv', '', '"copies":{"to":"ssh://me@[fd00::1]:2222/srv"}'],
  ['--keep 3', SAVED, 'snapshots: {"every":"12h","keep":3,"copies":{"to":"/mnt/usb","keep":5}}'],
  ['--keep-copies 8', SAVED, '"copies":{"to":"/mnt/usb","keep":8}'],
  ['--copy-to none', SAVED, 'snapshots: {"every":"12h","keep":9}'],
  ['--off', SAVED, 'snapshots: false'],
])('names the line for a file of the user’s own with %s', (options, more, line) =>
  home.expectAdvice(`snapshot schedule ./lab.yaml ${options}`, more, line),
);

it.each([
  ['--keep-copies 8', '--keep-copies requires --copy-to: off-site copies are not set up yet.'],
  ['--every 5x --keep 0', 'such as 6h or 1d. --keep: expected the number of snapshots each host keeps'],
  ['--copy-to /mnt/disk --keep-copies 0', '--keep-copies: expected the number of copies to keep'],
  ['--copy-to nowhere', '--copy-to: expected ssh://USER@HOST/FOLDER'],
])('refuses %s', async (options, message) => {
  await home.load();
  await home.expectRun(`snapshot schedule lab ${options}`, 64, message);
});
