/** `snapshot list` and `snapshot schedule` on hosts in memory. */
import { beforeEach, expect, it } from 'vitest';
import { READ_COPIES_ON_HOST } from '../../../src/features/snapshots/copies/scripts.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const { pi1, pi2 } = cluster.hosts;
const LIST = 'snapshot list ./lab.yaml --accept-new-host-keys';
const HOUR = 3600;
const now = Math.floor(Date.now() / 1000);
/** What the host's timer reported last. */
const report = (state: string, hoursAgo: number, saved = hoursAgo) => ({
  stdout: `${state} ${now - hoursAgo * HOUR} Saved revision 7.\nsaved ${now - saved * HOUR} ${2 ** 20 * (saved + 1)} /var/backups/etcd/lab-${saved}.db\n`,
});

beforeEach(() => {
  pi1.answer = () => report('ok', 1);
  pi2.answer = () => report('ok', 2);
});

it('reports the newest snapshot of each host', async () => {
  await cluster.expectRun(LIST, 65, 'lab has no scheduled backups.');
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  await cluster.expectRun(`${LIST} --json`, 0, '"bytes":2097152,"file":"/var/backups/etcd/lab-1.db"},{"host":"pi2"');
});

it('says why a host has no snapshot, and exits with 6 if one cannot be asked', async () => {
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  pi1.answer = () => ({ stdout: `failed ${now} The disk is full.\n` });
  pi2.answer = () => report('ok', 50);
  await cluster.expectRun(LIST, 0, ['▲ pi1: The disk is full.', '▲ pi2: Its timer has not run since']);
  pi1.answer = () => ({});
  pi2.refusesLogins = true;
  await cluster.expectRun(LIST, 6, ['▲ pi1: Not set up yet', '▲ pi2: pi2 (10.0.11.2:SSH) denied the login for USER.']);
  await cluster.expectRun(`${LIST} --json`, 6, '{"host":"pi1","problem":"Not set up yet');
});

it('prints the replay that sets up missing backups, unless a host is off', async () => {
  const REPLAY = 'etcd-wizard replay ./lab.yaml';
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  expect(await cluster.expectRun(LIST, 0, [])).not.toContain(REPLAY);
  pi1.answer = () => ({});
  await cluster.expectRun(LIST, 0, REPLAY);
  pi2.refusesLogins = true;
  expect(await cluster.expectRun(LIST, 6, [])).not.toContain(REPLAY);
});

it('shows the copies elsewhere through the first host that reads them', async () => {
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
  const copyTo = (to: string) =>
    cluster.configure(`snapshots: { every: 1d, keep: 3, copies: { to: "${to}", keep: 4 } }`);
  await copyTo('ssh://backup@nas.home/srv');
  serve(pi1, 'no space left');
  serve(pi2, 'first\nconnection refused');
  await cluster.expectRun(LIST, 6, [
    'The copies in ssh://backup@nas.home/srv cannot be read.',
    'USER@10.0.11.1:SSH: no space left USER@10.0.11.2:SSH: connection refused',
  ]);
  await copyTo('/mnt/no-disk');
  await cluster.expectRun(`${LIST} --json`, 6, 'The copies in /mnt/no-disk cannot be read.');
  serve(pi2, 0);
  await cluster.expectRun(LIST, 0, 'There are no copies in /mnt/no-disk yet.');
  serve(pi2, 2);
  await cluster.expectRun(LIST, 0, 'etcd-wizard snapshot restore ./lab.yaml lab-pi1-TIME-r1-CHECKSUM.db');
  serve(pi1, 31);
  await cluster.expectRun(`${LIST} --from pi@nas.home:/old`, 0, [
    '-r0-CHECKSUM.db',
    '-r30-CHECKSUM.db --from pi@nas.home:/old',
  ]);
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
