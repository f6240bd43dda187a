/** A linked profile: the user's own file, as in a Git repository, is the only copy. */
import { chmod, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ProfileStore } from '../../../src/profile/store.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { Home, typing } from '../../support/home.ts';

const TEXT = `# mine
schemaVersion: 1
name: lab
hosts:
  - { name: pi1, address: 127.0.0.9, ssh: { port: 1 } } # in the cupboard
`;

describe('a linked file', () => {
  const home = new Home();
  const store = new ProfileStore(join(home.path, '.config/etcd-wizard'));
  const repository = join(home.path, 'git');
  const file = join(repository, 'cluster.yaml');
  const link = (path = 'git/cluster.yaml', code = 0) => home.expectRun(`profile import ${path} --link --yes`, code, []);
  const runJson = async (...args: string[]) => JSON.parse((await home.run([...args, '--json'])).stdout);
  beforeEach(async () => {
    home.clear();
    await mkdir(repository);
    await writeFile(file, TEXT);
  });

  it('is named by import, path and list', async () => {
    expect(await runJson('profile', 'import', file, '--link', '--yes')).toEqual({ name: 'lab', path: file });
    expect(await runJson('profile', 'path', 'lab')).toEqual({ path: file });
    expect((await runJson('profile', 'list')).profiles).toMatchObject([{ name: 'lab', path: file, isLinked: true }]);
  });

  it('is edited in place, with its comments, mode and line endings', async () => {
    await writeFile(file, TEXT.replaceAll('\n', '\r\n'));
    await chmod(file, 0o664);
    await link();
    await store.record(await store.load('lab'), (each) => ({ ...each, etcd: { token: 'lab-1' } }));
    expect(await readFile(file, 'utf8')).toBe(`${TEXT}etcd:\n  token: lab-1\n`.replaceAll('\n', '\r\n'));
    expect((await stat(file)).mode & 0o777).toBe(0o664);
    expect(await readdir(repository)).toEqual(['cluster.yaml']);
  });

  it.each([
    ['saves', 0, `${TEXT}# more\n`],
    ['fails', 1, TEXT],
  ])('gets no file beside it from an editor that %s', async (_, status, text) => {
    await link();
    const editor = join(home.path, 'editor');
    await writeFile(editor, `#!/bin/sh\necho '# more' >>"$1"\nexit ${status}\n`, { mode: 0o755 });
    await home.show('profile edit lab', { env: { VISUAL: editor }, isTyped: true });
    expect(await readFile(file, 'utf8')).toBe(text);
    expect(await readdir(repository)).toEqual(['cluster.yaml']);
    expect(store.resolve('lab').isLinked).toBe(true);
  });

  it('has paths that start at its folder, and stay relative in the file', async () => {
    const paths = `ca: { source: existing, existing: { certFile: ../ca.pem, keyFile: ~/ca.key, chainFile: ${repository}/chain.pem } }
etcd: { install: archive, archives: [{ arch: arm64, path: old.tar.gz }] }\n`;
    await writeFile(file, TEXT + paths);
    await link();
    const loaded = await store.load('lab');
    for (const { ca, etcd } of [loaded.file, loaded.profile]) {
      expect(ca?.existing).toMatchObject({ certFile: join(home.path, 'ca.pem'), keyFile: '~/ca.key' });
      expect(etcd?.archives?.[0]?.path).toBe(join(repository, 'old.tar.gz'));
    }
    const archives = [{ arch: 'arm64' as const, path: join(repository, 'new.tar.gz') }];
    await store.record(loaded, (each) => ({ ...each, etcd: { ...each.etcd, archives } }));
    expect(await readFile(file, 'utf8')).toBe(TEXT + paths.replace('old.tar.gz', './new.tar.gz'));
  });

  it('outlives "profile delete"', async () => {
    await link();
    await home.expectRun('profile delete lab --yes', 0, 'only the link');
    expect(await store.names()).toEqual([]);
    expect(await readFile(file, 'utf8')).toBe(TEXT);
  });

  it('is reported when it has moved, and can be linked again', async () => {
    await link();
    await rename(repository, join(home.path, 'moved'));
    for (const [line, code] of [
      ['plan lab', 65],
      ['profile list', 0],
    ] as const)
      await home.expectRun(line, code, ['~/git/cluster.yaml', 'profile import FILE --link']);
    expect(await store.list()).toMatchObject([{ isMissing: true }]);
    await home.expectRun(
      '--plain',
      0,
      'Imported lab.',
      typing('lab', 'link again', 'moved/cluster.yaml', 'y', '<', 'q'),
    );
    expect((await store.load('lab')).path).toBe(join(home.path, 'moved/cluster.yaml'));
  });

  it.each([
    ['merge conflict', `${TEXT}<<<<<<< HEAD\ntopology: external\n=======\ntopology: stacked\n>>>>>>> other\n`],
    ['describes the cluster other', TEXT.replace('name: lab', 'name: other')],
  ])('stops a command with "%s"', async (message, text) => {
    await link();
    await writeFile(file, text);
    await home.expectRun('replay lab --yes', 65, message);
    expect(await readFile(file, 'utf8')).toBe(text);
  });

  it('replaces a saved profile of the same cluster, and keeps a copy if that differs', async () => {
    await home.expectRun('profile import git/cluster.yaml --yes', 0, []);
    await writeFile(file, `# edited\n${TEXT}`);
    await link();
    const [, copy = ''] = (await readdir(store.folder)).sort();
    expect(await readFile(join(store.folder, copy), 'utf8')).toBe(TEXT);
    expect((await store.load('lab')).path).toBe(file);
  });

  it('does not replace another cluster, or the saved profile with itself', async () => {
    await home.expectRun('profile import git/cluster.yaml --yes', 0, []);
    await writeFile(file, TEXT.replace('127.0.0.9', '127.0.0.8'));
    await link('git/cluster.yaml', 65);
    await link(store.path('lab'), 65);
    await link('git/cluster.yaml --name other', 64);
    expect(await store.list()).toEqual([{ name: 'lab', path: store.path('lab'), hosts: 1, topology: 'external' }]);
  });

  it('is not overwritten by the import of a copy', async () => {
    await link();
    await writeFile(join(home.path, 'copy.yaml'), `# copy\n${TEXT}`);
    await home.expectRun('profile import copy.yaml --yes', 65, 'already exists');
    expect(await readFile(file, 'utf8')).toBe(TEXT);
  });

  it.each([
    ['', true],
    ['n', undefined],
  ])('is chosen in the plain menu with the answer "%s": %s', async (answer, isLinked) => {
    await home.expectRun('--plain', 0, 'Imported lab.', typing('import', 'git/cluster.yaml', answer, 'y', '<', 'q'));
    expect(store.resolve('lab').isLinked).toBe(isLinked);
  });
});

describe('a running cluster whose profile is linked', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });
  const repository = join(cluster.path, 'git');
  const file = join(repository, 'lab.yaml');
  let committed = '';
  /** Git replaces a file instead of writing into it. */
  const checkOut = (text: string) => rm(file).then(() => writeFile(file, text));
  beforeEach(async () => {
    await cluster.expectRun('profile export lab git/lab.yaml', 0, []);
    await cluster.expectRun('profile import git/lab.yaml --link --yes', 0, []);
    committed = await readFile(file, 'utf8');
  });

  it('takes a checkout, and its revert, as pending edits', async () => {
    await cluster.expectRun('plan lab', 0, []);
    await checkOut(`${committed}certificates: { extraSans: [etcd.home] }\n`);
    await cluster.expectRun('restart lab --dry-run --json', 2, 'settings-differ');
    await cluster.expectRun('replay lab --yes', 0, []);
    await checkOut(committed);
    await cluster.expectRun('plan lab --json', 2, 'extraSans');
  });

  it('gets only the state from a pack', async () => {
    await writeFile(join(cluster.path, 'passphrase'), 'plum tree swing', { mode: 0o600 });
    await cluster.expectRun('profile export lab --with-state --passphrase-file passphrase', 0, []);
    await checkOut(`# newer\n${committed}`);
    const importPack = 'profile import lab.etcd-wizard --passphrase-file passphrase --yes';
    await cluster.expectRun(`${importPack} --link`, 64, []);
    await cluster.expectRun(importPack, 0, []);
    await rm(cluster.state.folder, { recursive: true });
    await cluster.expectRun(importPack, 0, []);
    await cluster.expectRun('profile path lab', 0, '~/git/lab.yaml');
    await cluster.expectRun('plan lab', 0, []);
    expect(await readFile(file, 'utf8')).toBe(`# newer\n${committed}`);
    expect(await readdir(repository)).toEqual(['lab.yaml']);
  });

  it('pulls a change into the file, and keeps the backup out of the repository', async () => {
    await writeFile(join(cluster.path, 'other.yaml'), `${committed}certificates: { extraSans: [etcd.home] }\n`);
    await cluster.expectRun('replay other.yaml --yes', 0, []);
    await cluster.expectRun('profile pull lab --yes', 0, []);
    expect(await readFile(file, 'utf8')).toContain('etcd.home');
    expect(await readdir(repository)).toEqual(['lab.yaml']);
  });

  it('is advised git pull first if it is behind, but only in a repository', async () => {
    await writeFile(join(cluster.path, 'other.yaml'), `${committed}certificates: { extraSans: [etcd.home] }\n`);
    await cluster.expectRun('replay other.yaml --yes', 0, []);
    const readAdvice = async () => (await cluster.expectRun('plan lab', 1, [])).match(/git -C \S+ pull|profile pull/g);
    expect(await readAdvice()).toEqual(['profile pull']);
    await mkdir(join(repository, '.git'));
    expect(await readAdvice()).toEqual(['git -C ~/git pull', 'profile pull']);
  });

  it('names the file at the end of a setup, and only then', async () => {
    const replay = async () =>
      (await cluster.run(['replay', 'lab', '--yes', '--json'])).stdout.trim().split('\n').at(-1);
    expect(JSON.parse((await replay()) ?? '')).not.toHaveProperty('profilePath');
    await cluster.expectRun('uninstall lab --confirm lab --yes', 0, []);
    expect(JSON.parse((await replay()) ?? '')).toMatchObject({ type: 'finished', profilePath: file });
  });

  it('does not send a renamed copy to a pack', async () => {
    await writeFile(join(cluster.path, 'copy.yaml'), committed.replace('name: lab', 'name: staging'));
    expect(await cluster.expectRun('profile import copy.yaml --yes', 0, 'plan staging')).not.toContain('--with-state');
    await cluster.expectRun('uninstall lab --confirm lab --yes', 0, []);
    expect(await cluster.expectRun('plan staging', 1, 'ca.fingerprint and etcd.token')).not.toContain('--with-state');
  });
});
