/**
 * Where an etcd for practice comes from, what is done for it and said of it, with programs and a server of the test in the place of apt
 * and etcd's releases. After a change: npx vitest run test/sandbox/fetched.test.ts -u
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { arch } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { findEtcdctl } from '../../src/sandbox/etcdctl.ts';
import { findEtcd } from '../../src/sandbox/find.ts';
import { createFolder } from '../create-folder.ts';

const folder = createFolder();
const at = (...names: string[]) => join(folder, ...names);
const write = (path: string, text: string) => {
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
};
const program = (version: string) => `#!/bin/sh\necho "etcd Version: ${version}"\n`;

const GO_ARCH: Record<string, string> = { x64: 'amd64', ppc64: 'ppc64le' };
const NAME = `etcd-v3.5.9-linux-${GO_ARCH[arch()] ?? arch()}`;
/** @returns a release with these programs, and its checksum */
function pack(etcd: string): { archive: Buffer; sums: string } {
  for (const name of ['etcd', 'etcdctl']) write(at('packed', NAME, name), etcd);
  const archive = execFileSync('tar', ['-czf', '-', '-C', at('packed'), NAME]);
  return { archive, sums: `${createHash('sha256').update(archive).digest('hex')}  ${NAME}.tar.gz\n` };
}
const usual = pack(program('3.5.9'));
const broken = pack('#!/bin/sh\nexit 1\n');
const cut = usual.archive.subarray(0, 100);

/** What the server of releases has; nothing by default. */
let release: { archive?: Buffer; sums?: string } = {};
const asked: string[] = [];
const server = createServer(({ url = '' }, response) => {
  asked.push(url);
  const body = url.endsWith('SHA256SUMS') ? release.sums : release.archive;
  response.writeHead(body === undefined ? 404 : 200).end(body);
});
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => void server.close());

/** `download` puts a package into the folder where it runs. */
const APT = (download: string, update = 'exit 0') =>
  `#!/bin/sh\ncase " $* " in *" update "*) ${update} ;; *) ${download} ;; esac\n`;
const NO_LISTS = 'echo "E: Unable to locate package etcd-server" >&2; exit 100';
const DPKG = `#!/bin/sh\nmkdir -p "$3/usr/bin"\ncp ${at('from-deb')} "$3/usr/bin/etcd"\n`;

interface Case {
  /** Programs on the PATH, beside the tools of every system. */
  programs?: Record<string, string>;
  /** Files in the cache. */
  cache?: Record<string, string>;
  release?: typeof release;
  isRoot?: true;
  wanted?: 'etcdctl';
  /** Before anything is fetched. */
  isInterrupted?: true;
}
const debian = (download: string, update?: string) => ({ 'apt-get': APT(download, update), dpkg: DPKG });

const CASES: Readonly<Record<string, Case>> = {
  'one that is installed': { programs: { etcd: program('3.4.0') } },
  'one that is too old, and a newer one in the cache': {
    programs: { etcd: program('3.3.25') },
    cache: { 'etcd/.part/etcd': program('3.5.1'), 'etcd/a/etcd': 'broken', 'etcd/b/etcd': program('3.5.2') },
  },
  'the package of the distribution': { programs: debian('echo >etcd-server.deb') },
  'the package of the distribution, for root': { programs: debian('echo >etcd-server.deb'), isRoot: true },
  'a machine without package lists': {
    programs: debian(`case "$*" in *Lists=*) echo >etcd-server.deb ;; *) ${NO_LISTS} ;; esac`),
  },
  'a distribution without the package': {
    programs: debian(NO_LISTS, 'echo "W: Failed to fetch" >&2; echo "Get:1 lists"; exit 0'),
    release: usual,
  },
  'an empty download': { programs: debian('exit 0'), release: usual },
  'a damaged package': {
    programs: { ...debian('echo >etcd-server.deb'), dpkg: '#!/bin/sh\necho "E: not a package" >&2\nexit 2\n' },
    release: usual,
  },
  'no apt': { release: usual },
  'no release': {},
  'a release that is not listed': { release: { ...usual, sums: usual.sums.replace('etcd-', 'other-') } },
  'a release with another checksum': { release: { ...usual, archive: broken.archive } },
  'a release that is cut off': {
    release: { archive: cut, sums: `${createHash('sha256').update(cut).digest('hex')}  ${NAME}.tar.gz\n` },
  },
  'a release for another processor': { release: broken },
  'an interruption': { release: usual, isInterrupted: true },
  'an etcdctl that is installed': { wanted: 'etcdctl', programs: { etcdctl: program('') } },
  'an etcdctl in the cache': {
    wanted: 'etcdctl',
    cache: { 'etcdctl/.1.part/etcdctl': '', 'etcdctl/3.5.2/etcdctl': '' },
  },
  'an etcdctl of a release': { wanted: 'etcdctl', release: usual },
  'no etcdctl': { wanted: 'etcdctl' },
};

/** The real apt-get must never run here. */
function preparePath(programs: Record<string, string>): void {
  rmSync(at('bin'), { recursive: true, force: true });
  for (const [name, text] of Object.entries(programs)) write(at('bin', name), text);
  mkdirSync(at('bin'), { recursive: true });
  for (const tool of ['tar', 'gzip', 'mkdir', 'cp'])
    symlinkSync(execFileSync('/bin/sh', ['-c', `command -v ${tool}`], { encoding: 'utf8' }).trim(), at('bin', tool));
}

async function show({ programs = {}, cache = {}, isRoot, wanted, isInterrupted, ...more }: Case): Promise<string[]> {
  preparePath(programs);
  rmSync(at('cache'), { recursive: true, force: true });
  for (const [name, text] of Object.entries(cache)) write(at('cache', name), text);
  write(at('from-deb'), program('3.4.30'));
  release = more.release ?? {};
  asked.length = 0;
  const lines: string[] = [];
  const { port } = server.address() as AddressInfo;
  const options = {
    cacheDir: at('cache'),
    emit: (event: { type: string; text?: string; stream?: string; line?: string }) =>
      void lines.push(event.type === 'note' ? `${event.text}` : `${event.stream}: ${event.line}`),
    signal: isInterrupted ? AbortSignal.abort() : new AbortController().signal,
    release: { baseUrl: `http://127.0.0.1:${port}`, version: '3.5.9' },
  };
  vi.stubEnv('PATH', at('bin'));
  const user = vi.spyOn(process, 'getuid').mockReturnValue(isRoot ? 0 : 1000);
  try {
    const found =
      wanted === undefined
        ? await findEtcd({ ...options, folders: [], sources: ['distribution', 'archive'] })
        : await findEtcdctl({ ...options, path: `relative:${at('bin')}` });
    lines.push(`found: ${JSON.stringify(found)}`);
  } catch (error) {
    const { code, message, why, next = [], evidence = [] } = error as WizardError;
    lines.push(`✗ ${code}: ${message}`, `  ${why}`, ...next.map((line) => `  > ${line}`), ...evidence);
  } finally {
    vi.unstubAllEnvs();
    user.mockRestore();
  }
  const kept = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /^cache\/.*etcd(ctl)?$/.test(name),
  );
  return [
    ...lines,
    // Without the search for later patch releases.
    ...asked.filter((url) => url.startsWith('/v3.5.9/')).map((url) => `GET ${url}`),
    ...kept
      .filter((name) => !(name.slice('cache/'.length) in cache) && !/^cache\/etcd(ctl)?$/.test(name))
      .map((name) => `kept: ${name}, ${readFileSync(at(name), 'utf8').split('"')[1]}`),
  ].map((line) =>
    line
      .replaceAll(folder, '~')
      .replaceAll(`:${port}`, ':PORT')
      .replaceAll(`-${process.pid}.part`, '-PID.part')
      .replaceAll(NAME, 'etcd-v3.5.9-linux-ARCH')
      .replaceAll(new RegExp(`(?<=[-(])${arch()}\\b`, 'g'), 'ARCH')
      .replaceAll(/[\da-f]{64}/g, 'SUM')
      // Each tar has its own words.
      .replace(/(?<=Could not unpack the (?:package|release archive)\. )\S.*/, 'REASON'),
  );
}

it.skipIf(process.platform !== 'linux')('each source of an etcd leads to what is in the file', async () => {
  const texts: string[] = [];
  for (const [title, each] of Object.entries(CASES)) texts.push([`=== ${title}`, ...(await show(each)), ''].join('\n'));
  await expect(texts.join('\n')).toMatchFileSnapshot('fetched.txt');
});

it('releases come from the mirror that the environment names', async () => {
  // Nothing leaves this process.
  const fetch = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => new Response('', { status: 404 }));
  vi.stubEnv('ETCD_WIZARD_RELEASES', 'https://mirror.home/etcd/');
  try {
    const { signal } = new AbortController();
    const finding = findEtcdctl({ cacheDir: at('empty'), path: '', emit: () => undefined, signal });
    await expect(finding).rejects.toMatchObject({ code: 'install' });
    const [[url] = []] = fetch.mock.calls;
    expect(url).toMatch(/^https:\/\/mirror\.home\/etcd\/v[\d.]+\/SHA256SUMS$/);
  } finally {
    fetch.mockRestore();
    vi.unstubAllEnvs();
  }
});
