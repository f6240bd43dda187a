/** Backups in the app and in the plain menu. */
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { expectMenu, expectMenuShowsCommand, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

const FILE = 'lab-20261220T143000Z-r9-0123456789ab.db';

it('the app saves a snapshot into the current folder, and asks before it restores one', async () => {
  const folder = process.cwd();
  process.chdir(cluster.path);
  onTestFinished(() => process.chdir(folder));
  expect(await operateInApp(cluster, { kind: 'save-snapshot' })).toMatchObject({ outcome: 'saved' });
  const file = (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '';
  expect(await operateInApp(cluster, { kind: 'restore', file })).toMatchObject({ outcome: 'declined' });
  expect(await operateInApp(cluster, { kind: 'restore', file: 'none.db' })).toMatchObject({
    error: '~/none.db cannot be restored.',
  });
  expect(await operateInApp(cluster, { kind: 'restore-keys', file, keys: ['none'], prefixes: [] })).toMatchObject({
    error: 'The snapshot has no key "none".',
  });
});

it('the app plans daily snapshots and their copies', async () => {
  const daily = 'pi1: take a snapshot every day, saved in /var/backups/etcd-snapshots/lab';
  expect((await operateInApp(cluster, { kind: 'save-daily' })).steps).toContain(daily);
  expect((await operateInApp(cluster, { kind: 'copies', to: '/mnt/disk' })).steps).toContain(
    `${daily}, with a copy in /mnt/disk`,
  );
});

it('the app leads with the news once daily backups are on', async () => {
  const { summary } = await operateInApp(cluster, { kind: 'save-daily' }, { accepts: true });
  expect(summary).toMatch(/^Daily backups are on\.\s+lab is healthy: /);
});

it('the menu entry "save daily" shows what its command shows', () =>
  expectMenuShowsCommand(cluster, ['backups', 'back up daily'], 'snapshot schedule lab'));

it('the menu offers the present place of the copies, and checks what is typed', async () => {
  await cluster.configure('snapshots: { every: 1d, keep: 3, copies: { to: /mnt/disk, keep: 4 } }');
  await expectMenu(
    cluster,
    ['backups', 'copy off-site', '<', 'copy off-site', 'nowhere', 'restore', '<', 'restore', 'none.db', '<'],
    'The hosts copy their snapshots to /mnt/disk. Enter "none" to stop. Destination? [/mnt/disk]',
    'Backups are not set up on pi1.',
    '--copy-to: expected ssh://USER@HOST/FOLDER',
    '~/none.db cannot be restored.',
  );
});

it('the menu opens the folders of a snapshot until a key, or all that was deleted, is chosen', async () => {
  const { keys } = cluster.etcd;
  for (const key of ['app/a', 'app/b', 'app/deep/c', 'other']) keys.set(key, `${key} before`);
  await writeFile(join(cluster.path, FILE), cluster.etcd.formatSnapshot());
  keys.delete('app/a');
  keys.set('other', 'now');
  const restore = (lines: string[], part: string) =>
    expectMenu(cluster, ['backups', 'restore selected keys', ...lines, '<'], part);
  await restore(['1', 'app', 'app/deep', '<', 'none', '<', '<', '<'], 'none It contains no keys.');
  await restore(['', 'other', 'n'], '1 overwriting newer values: other.');
  await restore([`./${FILE}`, '1', 'n'], '1 no longer in the cluster: app/a.');
  await restore(['<'], 'Which snapshot? Number or path');
});

it('the menu opens a snapshot without a client certificate, and says why it cannot compare', async () => {
  await writeFile(join(cluster.path, FILE), cluster.etcd.formatSnapshot());
  cluster.clear('.local');
  await expectMenu(
    cluster,
    // The host's key is no longer known either, and is declined.
    ['backups', 'restore selected keys', 'n', '1', '<', '<'],
    'client certificate',
    'All keys It contains no keys.',
  );
});

it('the app saves a recovery kit as one file', async () => {
  const to = join(cluster.path, 'kit');
  const { summary } = await operateInApp(cluster, { kind: 'recovery-kit', to, passphrase: 'correct horse battery' });
  expect(summary).toMatch(/^Recovery kit saved\.\n {2}~\/kit\/lab-/);
  expect(await readdir(to)).toEqual([expect.stringMatching(/\.tar\.age$/)]);
});
