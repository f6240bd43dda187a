/** A restore from a copy that is elsewhere, and is brought here through a host first. */
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { HOST_BACKUPS, MISSING } from '../../../../src/features/snapshots/backups/on-hosts.ts';
import { READ_COPIES_ON_HOST } from '../../../../src/features/snapshots/copies/scripts.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const NAME = 'lab-pi1-20261220T143000Z-r9-0123456789ab.db';
const PLACE = 'ssh://backup@nas.home/srv';
const COPIES = `snapshots: { every: 1d, keep: 3, copies: { to: "${PLACE}", keep: 4 } }`;
const cluster = new FakeCluster('serving');
const { pi1, pi2 } = cluster.hosts;
const path = join(cluster.path, NAME);
const asked: string[] = [];
const restore = (options = '') =>
  cluster.run([
    ...['snapshot', 'restore', './lab.yaml', NAME, '--dry-run', '--accept-new-host-keys'],
    ...options.split(' ').filter(Boolean),
  ]);

beforeEach(async () => {
  asked.length = 0;
  await cluster.configure(COPIES);
  for (const [name, host] of Object.entries({ pi1, pi2 }))
    host.answer = ({ script, args }) => {
      if (script === HOST_BACKUPS) return { code: MISSING };
      if (script !== READ_COPIES_ON_HOST) return {};
      asked.push(`${name} ${args.slice(1).join(' ')}`);
      return { stdout: cluster.etcd.formatSnapshot() };
    };
});

const left = async () => (await readdir(cluster.path)).filter((name) => name.includes('.db'));

it('fetches the copy whole, and keeps no file of it', async () => {
  const { stderr } = await restore();
  expect(stderr).toContain(`Fetching ${NAME}`);
  expect(asked).toEqual([`pi1 sftp:copies:/srv/lab backup@nas.home 22 ${NAME}`]);
  expect(stderr).toContain(`Checking ${NAME}`);
  expect(stderr).not.toContain('cannot be restored');
  expect(await left()).toEqual([]);
});

it('leaves nothing of a copy that breaks off, and says why', async () => {
  for (const host of [pi1, pi2])
    host.answer = ({ script }) =>
      script === HOST_BACKUPS
        ? { code: MISSING }
        : { code: 1, stdout: 'SQLite', stderr: 'first\nthe connection broke off\n' };
  const { code, stderr } = await restore();
  expect(code).not.toBe(0);
  expect(stderr).toContain(`The copies in ${PLACE} cannot be read.`);
  expect(stderr.match(/the connection broke off/g)).toHaveLength(2);
  expect(stderr).not.toContain('first');
  expect(await left()).toEqual([]);
});

it('takes a file of that name that is here, and asks no host for it', async () => {
  await writeFile(path, cluster.etcd.formatSnapshot());
  expect((await restore()).stderr).not.toContain('Downloading');
  expect(asked).toEqual([]);
});

it('reads no copies if the profile has no copies', async () => {
  await cluster.configure();
  expect((await restore()).stderr).toContain(NAME);
  expect(asked).toEqual([]);
  await restore('--from backup@nas.home:/old');
  expect(asked).toEqual([`pi1 sftp:copies:/old/lab backup@nas.home 22 ${NAME}`]);
});
