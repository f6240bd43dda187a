/** A cluster's data in a file, and back again: `snapshot save`, `show` and `restore-keys`, on a cluster in memory. */

import { chmod, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { cheapenScrypt } from '../../support/fast.ts';
import { type CommandOptions, typing } from '../../support/home.ts';

cheapenScrypt();

const cluster = new FakeCluster('serving');
const { etcd } = cluster;
const { pi1, pi2 } = cluster.hosts;
const bin = join(cluster.path, 'bin');
const env = { PATH: `${bin}:${process.env.PATH}` };
const SAVE = 'snapshot save ./lab.yaml --accept-new-host-keys';

const save = (options: string, code: number, parts: string | string[], more: CommandOptions = {}) =>
  cluster.expectRun(`${SAVE} ${options}`, code, parts, { env, ...more });

/** This machine has no tools of etcd, whatever is installed here. */
beforeEach(async () => {
  await mkdir(bin);
  const shell =
    '#!/bin/sh\ncase $2 in *find_tools*) echo "missing no tools here"; exit 71 ;; esac\nexec /bin/sh "$@"\n';
  await writeFile(join(bin, 'sh'), shell);
  await chmod(join(bin, 'sh'), 0o755);
});

beforeEach(() => {
  for (const host of [pi1, pi2]) host.answer = () => ({ code: 71, stdout: 'missing etcdctl\n' });
  for (const key of ['app/a', 'app/b', 'app/c', 'other']) etcd.keys.set(key, `${key} before`);
});

/** Answers with etcd's tools, which restore data of this checksum. */
const restoreTo =
  (sum: number): typeof pi1.answer =>
  ({ script, args }) => {
    if (script.includes('"folder $folder"')) return { stdout: `version 3.5.1\nfolder ${args[2]}\n` };
    const said = [{ HashKV: { header: { revision: etcd.revision }, hash: sum } }];
    return { stdout: `hash 0 ${JSON.stringify(said)}\n` };
  };

it('saves what a follower has, and says that it could not be tried out', async () => {
  const shown = await cluster.show(SAVE, { env });
  await expect(shown).toMatchFileSnapshot('data-save.txt');
  await save('--to saved --json', 0, [
    '{"type":"snapshot","file":"~/saved/lab-TIME-r9-CHECKSUM.db"',
    '"outcome":"saved"',
  ]);
});

it('tries the snapshot out where etcd’s tools are, and deletes one whose data differs', async () => {
  pi1.answer = restoreTo(77);
  await save('', 0, 'Verified: pi1 restored it into a temporary member, and the data matches the cluster’s.');
  pi1.answer = restoreTo(78);
  await save('--to different', 1, 'The restored data does not match the data on pi2, so the snapshot was deleted.');
  expect(await readdir(join(cluster.path, 'different'))).toEqual([]);
});

it('fails while no member answers', async () => {
  pi2.refusesLogins = true;
  for (const member of etcd.members) member.isDown = true;
  await save('', 1, 'Cannot take a snapshot: no member of lab is responding.');
});

it('packs what else a restore needs, under a passphrase that is typed or in a file', async () => {
  const passphrase = 'correct horse battery';
  await writeFile(join(cluster.path, 'passphrase'), `${passphrase}\n`, { mode: 0o600 });
  const next = 'Recovery kit saved.';
  await save('', 0, ['to make a recovery kit?', next], typing('y', passphrase, passphrase));
  await save('--with-state', 64, 'A passphrase is required.');
  await save('--with-state --passphrase-file passphrase', 0, next);
});

it('brings back the keys that are wanted, and can undo that', async () => {
  await writeFile(join(cluster.path, 'before.db'), etcd.formatSnapshot());
  etcd.keys.delete('app/a');
  etcd.keys.set('app/b', 'now').set('app/new', '');
  const restore = (options: string, code: number, ...parts: string[]) =>
    cluster.expectRun(`snapshot restore-keys ./lab.yaml ./before.db ${options}`, code, parts);
  await restore('', 64, 'Which keys do you want to restore?');
  await restore('--key app/none', 65, 'The snapshot has no key "app/none".');
  await restore('--prefix other --dry-run', 0, 'These keys in lab already match the snapshot.');
  await restore('--prefix app/ --dry-run', 2, '1 no longer in the cluster: app/a. 1 overwriting newer values: app/b.');
  await restore('--prefix app/ --dry-run --json', 2, '{"type":"plan"');
  await restore('--prefix app/ --deleted --without-lease --yes', 0, 'Restored 1 key.');
  expect(cluster.lastChanges).toBe('pi1: put app/a\n');
  const undo = "snapshot restore-keys ./lab.yaml ~/.local/state/etcd-wizard/lab/replaced-keys/TIME.json --prefix ''";
  await restore('--key app/b --yes', 0, `To restore those: etcd-wizard ${undo}`);
  expect(etcd.keys.get('app/b')).toBe('app/b before');
  const folder = join(cluster.state.folder, 'replaced-keys');
  const [file = ''] = await readdir(folder);
  await cluster.show(`snapshot restore-keys ./lab.yaml ${join(folder, file)} --prefix '' --yes`);
  expect(Object.fromEntries(etcd.keys)).toEqual({
    'app/a': 'app/a before',
    'app/b': 'now',
    'app/c': 'app/c before',
    'app/new': '',
    other: 'other before',
  });
});

it('packs nothing if the user declines, or gives only a passphrase', async () => {
  await writeFile(join(cluster.path, 'passphrase'), 'correct horse battery\n', { mode: 0o600 });
  const question = 'to make a recovery kit?';
  await save('--to ~/saved', 0, question, typing('n'));
  const unasked = await save('--to ~/saved --yes --passphrase-file passphrase', 0, '--with-state', { isTyped: true });
  expect(unasked).not.toContain(question);
  expect((await readdir(join(cluster.path, 'saved'))).filter((name) => !name.endsWith('.db'))).toEqual([]);
});
