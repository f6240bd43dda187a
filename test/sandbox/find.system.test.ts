/** Where an etcd comes from: what is there, what was fetched, the distribution without root, the release archive with its sum. */
import { createHash } from 'node:crypto';
import { chmod, copyFile, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { arch, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { findEtcdctl } from '../../src/sandbox/etcdctl.ts';
import { type FindOptions, findEtcd } from '../../src/sandbox/find.ts';
import { findEtcd as testEtcd } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';

const binaries = await testEtcd('3.5');

describe.skipIf(binaries === undefined || process.platform !== 'linux')('findEtcd', () => {
  let folder: string;
  let notes: string[];
  let base: FindOptions;
  const etcd = binaries?.etcd ?? '';

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-find-'));
    notes = [];
    base = {
      cacheDir: join(folder, 'cache'),
      emit: (event) => void (event.type === 'note' && notes.push(event.text)),
      signal: new AbortController().signal,
      environment: { PATH: '' },
      folders: [],
      sources: [],
    };
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true, force: true });
  });

  const fake = async (name: string, script: string) => {
    await mkdir(join(folder, name), { recursive: true });
    await writeFile(join(folder, name, 'etcd'), script);
    await chmod(join(folder, name, 'etcd'), 0o755);
    return join(folder, name);
  };

  /** Lets apt know one source: a folder with the distribution's package of etcd. Tests have no network. */
  const offerLocalSource = async () => {
    const debs = binaries?.debs ?? '';
    const deb = (await readdir(debs)).find((name) => name.startsWith('etcd-server')) ?? '';
    const content = await readFile(join(debs, deb));
    const fields = [
      (await must('dpkg-deb', ['--field', join(debs, deb)])).trim(),
      `Filename: ./${deb}`,
      `Size: ${content.length}`,
      `SHA256: ${createHash('sha256').update(content).digest('hex')}`,
    ];
    const source = join(folder, 'source');
    await mkdir(source);
    await writeFile(join(source, deb), content);
    await writeFile(join(source, 'Packages'), `${fields.join('\n')}\n`);
    await writeFile(join(folder, 'sources.list'), `deb [trusted=yes] file:${source} ./\n`);
    const settings = {
      'Dir::Etc::SourceList': join(folder, 'sources.list'),
      'Dir::Etc::SourceParts': '-',
      'Dir::State::Lists': join(folder, 'no-lists'),
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`);
    await writeFile(join(folder, 'apt.conf'), lines.join(''));
    const wrapper = join(folder, 'wrapper');
    await mkdir(wrapper);
    await writeFile(
      join(wrapper, 'apt-get'),
      `#!/bin/sh\nexec /usr/bin/apt-get -c ${join(folder, 'apt.conf')} "$@"\n`,
      { mode: 0o755 },
    );
    vi.stubEnv('PATH', `${wrapper}:${process.env.PATH}`);
  };

  it('uses the first etcd on PATH that runs and is new enough', async () => {
    const broken = await fake('broken', '\x7fELF of another processor');
    const old = await fake('old', '#!/bin/sh\necho "etcd Version: 3.3.25"\n');
    const other = await fake('other', '#!/bin/sh\necho "something else"\n');
    const good = join(folder, 'good');
    await mkdir(good);
    await symlink(etcd, join(good, 'etcd'));
    const found = await findEtcd({ ...base, environment: { PATH: [broken, old, other, 'relative', good].join(':') } });
    expect(found).toMatchObject({
      path: join(good, 'etcd'),
      source: 'installed',
      version: expect.stringMatching(/^3\.5\./),
    });
  });

  it('searches system folders that PATH lacks', async () => {
    await mkdir(join(folder, 'sbin'));
    await symlink(etcd, join(folder, 'sbin/etcd'));
    expect(await findEtcd({ ...base, folders: [join(folder, 'sbin')] })).toMatchObject({ source: 'installed' });
  });

  it('unpacks the distribution’s package without installing it and reuses it', async () => {
    await offerLocalSource();
    const options: FindOptions = { ...base, sources: ['distribution'] };
    const found = await findEtcd(options);
    expect(found.source).toBe('distribution');
    expect(await must(found.path, ['--version'])).toContain(`etcd Version: ${found.version}`);
    expect(await readdir(join(folder, 'cache/etcd'))).toEqual([`distribution-${found.version}-${arch()}`]);
    expect(await findEtcd(options)).toEqual({ ...found, source: 'cache' });
  });

  describe('from the release archive', () => {
    let server: Server;
    let files: Map<string, Buffer>;
    const goArch = arch() === 'arm64' ? 'arm64' : 'amd64';
    const name = `etcd-v3.5.16-linux-${goArch}`;
    let options: FindOptions;

    beforeEach(async () => {
      await fake(name, '#!/bin/sh\necho "etcd Version: 3.5.16"\n');
      await copyFile(binaries?.etcdctl ?? '', join(folder, name, 'etcdctl'));
      await must('tar', ['-czf', join(folder, 'a.tar.gz'), '-C', folder, name]);
      const archive = await readFile(join(folder, 'a.tar.gz'));
      const sum = createHash('sha256').update(archive).digest('hex');
      files = new Map([
        [
          '/v3.5.16/SHA256SUMS',
          Buffer.from(`${'0'.repeat(64)}  etcd-v3.5.16-darwin-amd64.zip\n${sum}  ${name}.tar.gz\n`),
        ],
        [`/v3.5.16/${name}.tar.gz`, archive],
      ]);
      server = createServer((request, response) => {
        const file = files.get(request.url ?? '');
        response.writeHead(file ? 200 : 404).end(file);
      });
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      options = {
        ...base,
        sources: ['archive'],
        release: { baseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, version: '3.5.16' },
      };
    });
    afterEach(() => new Promise((resolve) => server.close(resolve)));

    it('finds an etcdctl on the PATH, and else downloads it once', async () => {
      const search = { ...base, release: options.release, path: '' };
      expect(await findEtcdctl({ ...search, path: join(folder, name) })).toBeUndefined();
      // One that cannot be run, such as from a backup without modes.
      const damaged = join(folder, 'cache/etcdctl', `3.5.16-${arch()}`);
      await mkdir(damaged, { recursive: true });
      await writeFile(join(damaged, 'etcdctl'), '', { mode: 0o644 });
      const found = (await findEtcdctl(search)) ?? '';
      expect(await must(join(found, 'etcdctl'), ['version'])).toContain('etcdctl version: 3.5');
      server.close();
      expect(await findEtcdctl(search)).toBe(found);
      expect(await readdir(join(folder, 'cache/etcdctl'))).toHaveLength(1);
    });

    it.each([
      [
        'wrong checksum',
        () => files.set(`/v3.5.16/${name}.tar.gz`, Buffer.from('not the archive')),
        /does not match its checksum/,
      ],
      ['no checksum for this archive', () => files.set('/v3.5.16/SHA256SUMS', Buffer.from('')), /does not list/],
      ['missing archive', () => files.delete(`/v3.5.16/${name}.tar.gz`), /returned 404/],
      ['no server', () => server.close(), /could not be downloaded/],
    ])('refuses a download and leaves no files behind: %s', async (_, spoil, why) => {
      spoil();
      await expect(findEtcd(options)).rejects.toMatchObject({ code: 'install', why: expect.stringMatching(why) });
      expect(await readdir(join(folder, 'cache/etcd'))).toEqual([]);
    });

    it('reports an interruption and leaves no files behind', async () => {
      const controller = new AbortController();
      controller.abort();
      await expect(findEtcd({ ...options, signal: controller.signal })).rejects.toMatchObject({ code: 'interrupted' });
      expect(await readdir(join(folder, 'cache/etcd'))).toEqual([]);
    });
  });
});
