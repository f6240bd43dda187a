/** Folders of runs: private, removed with the run or by the next one, and never anybody else's. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parseProfile } from '../../src/profile/parse.ts';
import { findEtcdctl } from '../../src/sandbox/etcdctl.ts';
import { findEtcd } from '../../src/sandbox/find.ts';
import { createRunFolder, removeStaleFolders } from '../../src/sandbox/folder.ts';
import { createTryProfile } from '../../src/sandbox/profile.ts';

describe('folder of an embedded cluster', () => {
  let cache: string;
  beforeEach(async () => {
    cache = await mkdtemp(join(tmpdir(), 'etcd-wizard-folder-'));
  });
  afterEach(() => rm(cache, { recursive: true, force: true }));

  const createLeftover = async (name: string, owner?: string) => {
    const path = join(cache, 'try', name);
    await mkdir(path, { recursive: true });
    if (owner !== undefined) await writeFile(join(path, '.etcd-wizard-run'), owner);
    return path;
  };
  /** A process that has ended; its number is not soon given out again. */
  const getEndedPid = () => spawnSync('true').pid;

  it('is readable only by its user and stays while the run lives', async () => {
    const run = await createRunFolder(cache);
    expect((await stat(run.path)).mode & 0o777).toBe(0o700);
    expect(await removeStaleFolders(cache)).toEqual([]);
    await run.remove();
    expect(existsSync(run.path)).toBe(false);
  });

  it.runIf(process.platform === 'linux')(
    'is another for each run, and names its process with the start time',
    async () => {
      const [first, second] = [await createRunFolder(cache), await createRunFolder(cache)];
      expect(first.path).toMatch(/\/try\/run-[\da-f]{8}$/);
      expect(second.path).not.toBe(first.path);
      const started = /\) (?:\S+ ){19}(\d+) /.exec(await readFile('/proc/self/stat', 'utf8'))?.[1];
      const owner = join(first.path, '.etcd-wizard-run');
      expect([await readFile(owner, 'utf8'), (await stat(owner)).mode & 0o777]).toEqual([
        `${process.pid} ${started}\n`,
        0o600,
      ]);
    },
  );

  it('is removed by the next run after a crash', async () => {
    const crashed = await createLeftover('run-crashed', `${getEndedPid()} 12345\n`);
    // The number lives again, but as another process.
    const reused = await createLeftover('run-reused', `${process.pid} 1\n`);
    expect((await removeStaleFolders(cache)).sort()).toEqual([crashed, reused].sort());
    expect(existsSync(crashed)).toBe(false);
  });

  it('is kept when another program may own it', async () => {
    const nameless = await createLeftover('run-nameless');
    const garbled = await createLeftover('run-garbled', 'something else');
    const other = await createLeftover('data', `${getEndedPid()} 12345\n`);
    const outside = await mkdtemp(join(tmpdir(), 'etcd-wizard-outside-'));
    await writeFile(join(outside, '.etcd-wizard-run'), `${getEndedPid()} 12345\n`);
    await symlink(outside, join(cache, 'try/run-link'));
    expect(await removeStaleFolders(cache)).toEqual([]);
    for (const path of [nameless, garbled, other, outside]) expect(existsSync(path)).toBe(true);
    await rm(outside, { recursive: true });
  });

  it('names a cache folder that cannot be written, as the search for etcd does', async () => {
    const cacheDir = join(cache, 'file');
    await writeFile(cacheDir, '');
    expect(await removeStaleFolders(cacheDir)).toEqual([]);
    const unwritable = expect.stringContaining(`Could not write ${cacheDir}/`);
    await expect(createRunFolder(cacheDir)).rejects.toMatchObject({ code: 'state', message: unwritable });
    const options = { cacheDir, emit: () => {}, signal: new AbortController().signal };
    await expect(findEtcdctl({ ...options, path: '' })).rejects.toMatchObject({ code: 'state', message: unwritable });
    const etcd = findEtcd({ ...options, environment: {}, folders: [], sources: ['archive'] });
    await expect(etcd).rejects.toMatchObject({ code: 'install', why: unwritable });
  });
});

describe('createTryProfile', () => {
  it.each([1, 3, 9])('creates a valid profile for %i members, each with its own ports', async (members) => {
    const parsed = parseProfile(await createTryProfile(members));
    expect(parsed.ok).toBe(true);
    if (!parsed.ok) return;
    const ports = parsed.profile.hosts.flatMap((host) =>
      [host.clientPort, host.peerPort, new URL(host.metricsUrl ?? '').port].map(Number),
    );
    expect(new Set(ports).size).toBe(members * 3);
    expect(parsed.profile).toMatchObject({ name: 'try', addressing: 'ip', ca: { peers: 'separate' } });
  });
});
