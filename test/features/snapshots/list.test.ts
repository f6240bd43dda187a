/** `snapshot list` and `snapshot schedule` on hosts in memory. */
import { beforeEach, expect, it } from 'vitest';
import { READ_COPIES_ON_HOST } from '../../../src/features/snapshots/copies/scripts.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { pi1, pi2 } = cluster.hosts;
const LIST = 'snapshot list ./lab.yaml --accept-new-host-keys';
const HOUR = 3600;
const now = Math.floor(Date.now() / 1000);
/** What the host's timer reported last. */
const report = (state: string, hoursAgo: number, saved = hoursAgo) => ({
  stdout: `${state} ${now - hoursAgo * HOUR} Saved revision 7.\nsaved ${now - saved * HOUR} ${2 ** 20 * (saved + 1)} /var/backups/etcd/lab-${saved}.db\n`,
});

beforeEach(async () => {
  await cluster.configure();
  pi1.answer = () => report('ok', 1);
  pi2.answer = () => report('ok', 2);
  pi2.refusesLogins = false;
});

it('shows the newest snapshot of each host, why there is none, and how to copy the latest', async () => {
  const shown = [await cluster.show(LIST)];
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  shown.push(await cluster.show(LIST), await cluster.show(`${LIST} --json`));
  pi1.answer = () => ({ stdout: `failed ${now} The disk is full.\n` });
  pi2.answer = () => report('ok', 50);
  shown.push(await cluster.show(LIST));
  pi1.answer = () => ({});
  pi2.refusesLogins = true;
  shown.push(await cluster.show(LIST), await cluster.show(`${LIST} --json`));
  const text = shown.join('\n').replaceAll(/DATE[ T]\d\d:\d\d(:\d\d\.\d{3}Z)?/g, 'MOMENT');
  await expect(text).toMatchFileSnapshot('list.txt');
});

it('shows the copies elsewhere, as many as fit, through the first host that reads them', async () => {
  const nameCopy = (index: number) =>
    `lab-pi1-20261${Math.floor(index / 20)}${10 + (index % 20)}T143000Z-r${index}-0123456789ab.db`;
  /** @param copies how many there are, the oldest first, or why they cannot be read */
  const serve = (host: typeof pi1, copies: number | string) => {
    const answer =
      typeof copies === 'string'
        ? { code: 1, stderr: copies }
        : { stdout: ['another file', ...Array.from({ length: copies }, (_, index) => nameCopy(index))].join('\n') };
    host.answer = ({ script }) => (script === READ_COPIES_ON_HOST ? answer : report('ok', 1));
  };
  const shown: string[] = [];
  for (const to of ['ssh://backup@nas.home/srv', '/mnt/no-disk']) {
    await cluster.configure(`snapshots: { every: 1d, keep: 3, copies: { to: "${to}", keep: 4 } }`);
    serve(pi1, 'no space left');
    serve(pi2, 'first\nconnection refused');
    shown.push(await cluster.show(LIST), await cluster.show(`${LIST} --json`));
  }
  serve(pi2, 0);
  shown.push(await cluster.show(LIST));
  serve(pi2, 2);
  shown.push(await cluster.show(LIST), await cluster.show(`${LIST} --json`));
  serve(pi1, 30);
  shown.push(await cluster.show(LIST));
  serve(pi1, 31);
  shown.push(await cluster.show(`${LIST} --from pi@nas.home:/old`));
  const text = shown.join('\n').replaceAll(/DATE[ T]\d\d:\d\d(:\d\d\.\d{3}Z)?/g, 'MOMENT');
  await expect(text).toMatchFileSnapshot('list-copies.txt');
});

it('names the flag of a schedule that is wrong, and the lines for a profile in a file of the user’s own', async () => {
  const shown: string[] = [];
  for (const options of [
    ...['', '--every 12h --keep 5 --directory /srv/etcd', '--off', '--every 5x --keep 0', '--keep-copies 3'],
    ...['--copy-to /mnt/disk --keep-copies 9', '--copy-to /mnt/disk --keep-copies 0', '--copy-to nowhere'],
  ])
    shown.push(await cluster.show(`snapshot schedule ./lab.yaml ${options}`.trim()));
  await cluster.configure('snapshots: { every: 2d, keep: 3, copies: { to: /mnt/disk, keep: 4 } }');
  for (const options of ['--keep 4', '--keep-copies 5', '--copy-to none', '--off'])
    shown.push(await cluster.show(`snapshot schedule ./lab.yaml ${options}`));
  await expect(shown.join('\n')).toMatchFileSnapshot('schedule.txt');
});

it('lists only the copies with --from, also without a schedule, and fails if they cannot be read', async () => {
  const file = 'lab-pi1-20260102T143000Z-r7-0123456789ab.db';
  const list = async () => {
    const line = `${LIST} --from /mnt/no-disk --json`.split(' ');
    const { code, stdout } = await cluster.run(line);
    return [code, JSON.parse(stdout)];
  };
  pi1.answer = () => ({ stdout: file });
  expect(await list()).toEqual([0, { copies: [{ file, at: '2026-01-02T14:30:00.000Z' }] }]);
  for (const host of [pi1, pi2]) host.answer = () => ({ code: 1, stderr: 'no space left' });
  expect(await list()).toEqual([
    1,
    { error: expect.objectContaining({ why: expect.stringContaining('no space left') }) },
  ]);
});
