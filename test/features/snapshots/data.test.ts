/** A cluster's data in a file, and back again: `snapshot save`, `show` and `restore-keys`, on a cluster in memory. */
import { chmod, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { etcd } = cluster;
const { pi1, pi2 } = cluster.hosts;
const bin = join(cluster.path, 'bin');
const env = { PATH: `${bin}:${process.env.PATH}` };
const SAVE = 'snapshot save ./lab.yaml --accept-new-host-keys';

/** Without what differs from run to run: hosts connect in any order. */
const show = async (line: string, options = {}) =>
  (await cluster.show(line, { env, ...options }))
    .replaceAll(/DATE[ T]\d\d:\d\d(:\d\d\.\d{3}Z)?/g, 'MOMENT')
    .replaceAll(/"elapsedMs":\d+/g, '"elapsedMs":MS')
    .replaceAll(/^\{"type":"host".*\n/gm, '');

/** This machine has no tools of etcd, whatever is installed here. */
beforeEach(async () => {
  await mkdir(bin);
  const shell =
    '#!/bin/sh\ncase $2 in *find_tools*) echo "missing no tools here"; exit 71 ;; esac\nexec /bin/sh "$@"\n';
  await writeFile(join(bin, 'sh'), shell);
  await chmod(join(bin, 'sh'), 0o755);
});

beforeEach(() => {
  pi2.refusesLogins = false;
  for (const member of etcd.members) member.isDown = false;
  for (const host of [pi1, pi2]) host.answer = () => ({ code: 71, stdout: 'missing etcdctl\n' });
  etcd.keys.clear();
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

it('saves what a follower has, and tries it out where etcd’s tools are', async () => {
  const shown = [await show(SAVE), await show(`${SAVE} --to saved --json`)];
  pi1.answer = restoreTo(77);
  shown.push(await show(`${SAVE} --to saved`));
  pi1.answer = restoreTo(78);
  shown.push(await show(`${SAVE} --to different`), `left: ${await readdir(join(cluster.path, 'different'))}\n`);
  pi2.refusesLogins = true;
  for (const member of etcd.members) member.isDown = true;
  shown.push(await show(SAVE));
  await expect(shown.join('\n')).toMatchFileSnapshot('data-save.txt');
});

it('packs what else a restore needs, if the user wants that', async () => {
  const passphrase = 'correct horse battery\n';
  await writeFile(join(cluster.path, 'passphrase'), passphrase, { mode: 0o600 });
  const shown = [
    await show(SAVE, { isTyped: true, input: `y\n${passphrase}${passphrase}` }),
    await show(`${SAVE} --with-state`),
    await show(`${SAVE} --with-state --passphrase-file passphrase`),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('data-packed.txt');
});

it('shows the keys of a file, and brings back those that are wanted', async () => {
  await writeFile(join(cluster.path, 'before.db'), etcd.formatSnapshot());
  etcd.keys.delete('app/a');
  etcd.keys.set('app/b', 'now').set('app/new', '');
  const restore = (options: string) => show(`snapshot restore-keys ./lab.yaml ./before.db ${options}`.trim());
  const shown = [
    await show('snapshot show ./before.db'),
    await show('snapshot show ./before.db app/ --compare ./lab.yaml'),
    await show('snapshot show ./before.db app/ --compare ./lab.yaml --json'),
    await show('snapshot show ./before.db none'),
    await restore(''),
    await restore('--key app/none'),
    await restore('--prefix other --dry-run'),
    await restore('--prefix app/ --dry-run'),
    await restore('--prefix app/ --dry-run --json'),
    await restore('--prefix app/ --deleted --without-lease --yes'),
    await restore('--key app/b --yes'),
  ];
  const folder = join(cluster.state.folder, 'replaced-keys');
  const [file = ''] = await readdir(folder);
  shown.push(await show(`snapshot restore-keys ./lab.yaml ${join(folder, file)} --prefix '' --yes`));
  await expect(shown.join('\n')).toMatchFileSnapshot('data-keys.txt');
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
  const question = 'Pack these into one file';
  expect(await show(`${SAVE} --to ~/saved`, { isTyped: true, input: 'n\n' })).toContain(question);
  const unasked = await show(`${SAVE} --to ~/saved --yes --passphrase-file passphrase`, { isTyped: true });
  expect([unasked.includes(question), unasked.includes('--with-state')]).toEqual([false, true]);
  expect((await readdir(join(cluster.path, 'saved'))).filter((name) => !name.endsWith('.db'))).toEqual([]);
});
