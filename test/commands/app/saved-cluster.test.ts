/** The menu of a saved cluster, which runs on hosts in memory, at a terminal that cannot move its cursor. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster(['root', 'backup']);
const menu = (...lines: string[]) =>
  cluster.show('--plain', { isTyped: true, input: `${['lab', ...lines, '<', 'q'].join('\n')}\n` });

/** Without the menus, which are the same each time. */
const trim = (shown: string) => shown.replaceAll(/^ +\d+\. .*\n(?: {4,}.*\n)*/gm, '');

beforeEach(async () => {
  await cluster.configure(`certificates: { clients: [{ commonName: root }, { commonName: backup }] }
snapshots: { every: 1d, keep: 3, copies: { to: /mnt/disk, keep: 4 } }
notify: { to: "ntfy:https://ntfy.example/lab" }`);
  await cluster.pin(['profile', 'import', './lab.yaml', '--yes']);
  // Its menus ask about host keys otherwise.
  await cluster.pin(['certs', 'list', 'lab', '--accept-new-host-keys']);
});

it('does what is chosen there, and asks for what it needs', async () => {
  await mkdir(join(cluster.path, 'other'));
  await writeFile(join(cluster.path, 'other/root.pem'), 'another');
  const shown = [
    await menu('members', 'free space'),
    await menu('certificates', 'export', 'backup', 'out', 'export', '<', 'revoke', '<', 'export', '2', 'out', '<'),
    await menu('certificates', 'export', '1', 'other', 'n', 'export', '', 'other', 'y', '<'),
    await menu('certificates', 'remind me', '', 'remind me', '<', 'requests', '<'),
    await menu('backups', 'copy elsewhere', '<', 'restore', '<', 'restore single keys', '<', '<'),
    await menu('messages', '<'),
    await menu('profile', 'path', 'export', 'copy.yaml', '<', 'forget', 'n'),
  ];
  await expect(trim(shown.join('\n'))).toMatchFileSnapshot('saved-cluster.txt');
});

it('opens the folders of a snapshot until a key, or all that was deleted, is chosen', async () => {
  const { keys } = cluster.etcd;
  for (const key of ['app/a', 'app/b', 'app/deep/c', 'other']) keys.set(key, `${key} before`);
  const file = 'lab-20261220T143000Z-r9-0123456789ab.db';
  await writeFile(join(cluster.path, file), cluster.etcd.formatSnapshot());
  keys.delete('app/a');
  keys.set('other', 'now');
  const restore = (...lines: string[]) => menu('backups', 'restore single keys', ...lines, '<');
  const shown = [
    await restore('1', '<'),
    await restore('1', 'app', 'app/deep', '<', 'none', '<', '<', '<'),
    await restore('', 'other', 'n'),
    await restore(`./${file}`, '1', 'n'),
    await restore('none.db'),
  ];
  await expect(trim(shown.join('\n'))).toMatchFileSnapshot('saved-cluster-keys.txt');
});

it('offers what has a name or an address, and takes others as they are typed', async () => {
  const shown = [
    await menu('backups', 'copy elsewhere', '', 'copy elsewhere', 'nowhere', 'restore', 'none.db', '<'),
    await menu('messages', 'mail', '', '', '', 'messages', 'off'),
    await menu(
      'hand-offs',
      'etcdctl',
      'env',
      'save',
      '<',
      'save',
      'env.sh',
      'profile',
      'save',
      'env.sh',
      'y',
      '<',
      '<',
    ),
  ];
  // Of the plans that follow only what they say of these settings.
  const text = trim(shown.join('\n')).replaceAll(/^(?:STOP|note): .*\n(?: .*\n)*\n|^✓ checked .*\n/gm, '');
  await expect(text).toMatchFileSnapshot('saved-cluster-typed.txt');
});
