/** Archives on the controller: a real web server, real files. */
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createArchiveSource } from '../../../src/engine/archive/source.ts';
import type { Resolved } from '../../../src/plan/controller-state.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { RELEASES_URL, type ReleasedArch } from '../../../src/profile/releases.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { archive, elf, sumOf, TOP, usual } from './fixtures.ts';
import { startMirror } from './mirror.ts';

const NAME = `${TOP}.tar.gz`;
let folder: string;
let cacheDir: string;
let server: Server;
/** What the server has; a function answers by itself. */
let files: Map<string, Buffer>;
let asked: string[];
let base: string;
let good: Buffer;
let sum: string;
let events: RunEvent[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-source-'));
  cacheDir = join(folder, 'cache');
  good = await archive(usual());
  sum = sumOf(good);
  files = new Map([
    [`/v/${NAME}`, good],
    ['/v/SHA256SUMS', Buffer.from(`${'0'.repeat(64)}  etcd-v3.5.33-darwin-amd64.zip\n${sum}  ${NAME}\n`)],
  ]);
  asked = [];
  events = [];
  server = createServer((request, response) => {
    const url = request.url ?? '';
    asked.push(url);
    if (url.startsWith('/moved/')) {
      response.writeHead(302, { location: url.replace('/moved/', '/v/') }).end();
      return;
    }
    const file = files.get(url);
    if (url.startsWith('/short/')) {
      // As a server that dies in the middle.
      response.writeHead(200, { 'content-length': good.length });
      response.write(good.subarray(0, 200), () => response.destroy());
      return;
    }
    response.writeHead(file ? 200 : 404).end(file);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(async () => {
  await new Promise((resolve) => server.close(resolve));
  await rm(folder, { recursive: true });
});

const sourceOf = (entry: object, etcd: object = {}, environment: Record<string, string> = {}) =>
  createArchiveSource({
    profile: profileOf({ etcd: { install: 'archive', archives: [{ arch: 'amd64', ...entry }], ...etcd } }),
    cacheDir,
    environment: { HOME: folder, ...environment },
    emit: (event) => events.push(event),
    signal: AbortSignal.timeout(20_000),
  });
const needed = new Map<ReleasedArch, string[]>([['amd64', ['pi1', 'pi2']]]);
const examine = (entry: object, recorded?: Resolved['archives'], etcd = {}, environment = {}, isSetup = true) =>
  sourceOf(entry, etcd, environment).examine(needed, recorded, isSetup);
/** What is wrong, on one line; one finding there must be. */
async function refusal(...parts: Parameters<typeof examine>): Promise<string> {
  const { found, findings } = await examine(...parts);
  expect(found).toEqual({});
  expect(findings).toMatchObject([{ id: 'archive', severity: 'stop', hosts: ['pi1', 'pi2'] }]);
  return findings.flatMap(({ what, why, remedy }) => [what, why, ...remedy]).join(' ');
}

describe('a release that the profile names and that is not published', () => {
  const entry = { url: `${RELEASES_URL}/v3.6.18/etcd-v3.6.18-linux-amd64.tar.gz` };
  const refuse = async (published: string[], recorded?: Resolved['archives'], isSetup = true) =>
    refusal(entry, recorded, { version: '3.6.18' }, await startMirror(published), isSetup);

  it('stops the plan, which names the previous release', async () => {
    expect(await refuse(['3.6.17'])).toMatch(/3\.6\.17.*etcd\.version/);
    expect(await refuse([])).toContain('curl');
  });

  it('stays if the mirror has the release, and lacks only this archive', async () => {
    const said = await refuse(['3.6.17', '3.6.18']);
    expect(said).toContain('curl');
    expect(said).not.toContain('3.6.17');
  });

  it('stays for a cluster that runs', async () => {
    expect(await refuse(['3.6.17'], undefined, false)).not.toContain('3.6.17');
  });

  it('stays if the hosts already have it', async () => {
    const recorded = { amd64: { source: entry.url, sha256: sum, version: '3.6.18' } };
    expect(await refuse(['3.6.17'], recorded)).not.toContain('3.6.17');
  });
});

describe('an archive by URL', () => {
  it('is downloaded once, checked by the SHA256SUMS next to it, and cached by its checksum', async () => {
    const source = sourceOf({ url: `${base}/v/${NAME}` });
    const { found, findings } = await source.examine(needed, undefined);
    expect(findings).toEqual([]);
    expect(found.amd64).toMatchObject({ sha256: sum, version: '3.5.33', top: TOP, bytes: good.length });
    expect(await source.bytes('amd64')).toEqual(good);
    expect(await readdir(join(cacheDir, 'archives'))).toEqual([`${sum}.tar.gz`]);
    expect((await stat(join(cacheDir, 'archives', `${sum}.tar.gz`))).mode & 0o777).toBe(0o600);
    expect(events).toEqual([{ type: 'note', text: `Downloading ${NAME} to this computer.`, transient: true }]);
    await source.examine(needed, undefined);
    // Another run has the sum from what was recorded, and needs no server at all.
    const recorded = { amd64: { source: `${base}/v/${NAME}`, sha256: sum, version: '3.5.33' } };
    expect((await examine({ url: `${base}/v/${NAME}` }, recorded)).found.amd64).toMatchObject({ sha256: sum });
    expect(asked).toEqual(['/v/SHA256SUMS', `/v/${NAME}`]);
  });

  it('comes from the mirror of etcd’s releases that the environment names', async () => {
    const url = `${RELEASES_URL}/v3.5.33/${NAME}`;
    files.set(`/etcd/v3.5.33/${NAME}`, good);
    files.set('/etcd/v3.5.33/SHA256SUMS', Buffer.from(`${sum}  ${NAME}\n`));
    const environment = { ETCD_WIZARD_RELEASES: `${base}/etcd/` };
    const { found, findings } = await examine({ url }, undefined, {}, environment);
    expect(found.amd64).toMatchObject({ source: url, sha256: sum });
    expect(findings).toEqual([]);
    const elsewhere = await refusal({ url: `${base}/gone/${NAME}` }, undefined, {}, environment);
    expect(elsewhere).toContain(`${base}/gone/SHA256SUMS could not be downloaded`);
    for (const mirror of [
      'https://me:hunter2@mirror.home/etcd',
      'mirror.home',
      'file:///srv',
      'https://m/?a=hunter2',
    ]) {
      const said = await refusal({ url }, undefined, {}, { ETCD_WIZARD_RELEASES: mirror });
      expect(said).toMatch(/^ETCD_WIZARD_RELEASES is not a valid mirror URL/);
      expect(said).not.toContain('hunter2');
    }
  });

  it.each<[string, string, object?]>([
    ['an http server', `http://mirror.home/${NAME}`],
    ['a name that begins like this computer', `HTTP://localhost.mirror.home/${NAME}`],
    ['an http mirror', `${RELEASES_URL}/v3.5.33/${NAME}`, { ETCD_WIZARD_RELEASES: 'http://mirror.home/etcd' }],
  ])('is not fetched from %s until its checksum is known', async (_, url, environment = {}) => {
    const refused = await examine({ url }, undefined, {}, environment);
    expect(refused).toMatchObject({ found: {}, findings: [{ id: 'archive-plain-http', severity: 'stop' }] });
    expect(refused.findings[0]?.what).toMatch(/^http:\S+\.tar\.gz comes over plain http/i);
    expect(events).toEqual([]);
    await mkdir(join(cacheDir, 'archives'), { recursive: true });
    await writeFile(join(cacheDir, 'archives', `${sum}.tar.gz`), good);
    const recorded = { amd64: { source: url, sha256: sum, version: '3.5.33' } };
    for (const known of [
      await examine({ url, sha256: sum }, undefined, {}, environment),
      await examine({ url }, recorded, {}, environment),
    ])
      expect(known).toMatchObject({ found: { amd64: { sha256: sum } }, findings: [] });
  });

  it('is accepted after a redirect if its checksum matches', async () => {
    expect((await examine({ url: `${base}/moved/${NAME}`, sha256: sum })).findings).toEqual([]);
  });

  it('is downloaded again if the cached file has another checksum', async () => {
    await mkdir(join(cacheDir, 'archives'), { recursive: true });
    await writeFile(join(cacheDir, 'archives', `${sum}.tar.gz`), 'something else');
    expect((await examine({ url: `${base}/v/${NAME}`, sha256: sum })).findings).toEqual([]);
    expect(await readFile(join(cacheDir, 'archives', `${sum}.tar.gz`))).toEqual(good);
  });

  const page = Buffer.from('<!DOCTYPE html><title>Sign in</title>');
  const SUMS = '/v/SHA256SUMS';
  const serve = (path: string, bytes: Buffer | string) => files.set(path, Buffer.from(bytes));
  const REFUSED: [what: string, sha256: boolean, spoil: () => unknown, why: RegExp, at?: string][] = [
    ['that is not there', true, () => files.delete(`/v/${NAME}`), /not be downloaded.*returned 404.*curl -fLO/],
    ['without SHA256SUMS', false, () => files.delete(SUMS), /SHA256SUMS could not be downloaded/],
    [
      'without a line in SHA256SUMS',
      false,
      () => serve(SUMS, `${'1'.repeat(64)}  ${NAME}.asc\n`),
      /SHA256SUMS has no entry for etcd-v3\.5\.33-linux-amd64\.tar\.gz\. Without a checksum, the archive/,
    ],
    [
      'with a huge SHA256SUMS',
      false,
      () => serve(SUMS, Buffer.alloc((1 << 20) + 1, '\n')),
      /The download is far too large/,
    ],
    ['with a web page for SHA256SUMS', false, () => serve(SUMS, page), /has no entry.*It is a web page/],
    [
      'that is a web page',
      true,
      () => serve(`/v/${NAME}`, page),
      /not match the expected SHA-256.*web page, not an archive/,
    ],
    [
      'with another sum',
      false,
      () => serve(`/v/${NAME}`, Buffer.concat([good, Buffer.from('!')])),
      /does not match the expected SHA-256 checksum\..*Its checksum is [0-9a-f]{64}; SHA256SUMS lists/,
    ],
    [
      'that is cut off',
      true,
      () => serve(`/v/${NAME}`, good.subarray(0, good.length / 2)),
      /does not match the expected SHA-256.*It is truncated.*the profile specifies/,
    ],
    ['whose server dies in the middle', true, () => undefined, /could not be downloaded/, '/short/'],
    ['whose server is gone', true, () => server.close(), /could not be downloaded.*ECONNREFUSED/],
  ];
  it.each(REFUSED)('is refused and not cached if it is one %s', async (_, withSum, spoil, why, at = '/v/') => {
    spoil();
    expect(await refusal({ url: `${base}${at}${NAME}`, ...(withSum && { sha256: sum }) })).toMatch(why);
    expect(await readdir(join(cacheDir, 'archives')).catch(() => [])).toEqual([]);
  });

  it('is refused if an earlier run recorded another checksum', async () => {
    const url = `${base}/v/${NAME}`;
    const recorded = { amd64: { source: url, sha256: 'f'.repeat(64), version: '3.5.33' } };
    expect(await refusal({ url }, recorded)).toMatch(/Its checksum is [0-9a-f]{64}; an earlier run recorded f{64}/);
    // Of another address nothing was recorded.
    expect((await examine({ url }, { amd64: { ...recorded.amd64, source: `${url}?2` } })).findings).toEqual([]);
  });

  it('is refused with a hint that the environment’s proxy is not used', async () => {
    server.close();
    const said = await refusal(
      { url: `${base}/v/${NAME}`, sha256: sum },
      undefined,
      {},
      { HTTPS_PROXY: 'http://p:3128' },
    );
    expect(said).toContain('The proxy set in the environment is not used.');
    expect(said).toContain('set path: instead of url:');
  });
});

describe('an archive on this machine', () => {
  beforeEach(async () => {
    await writeFile(join(folder, NAME), good);
    await writeFile(join(folder, 'SHA256SUMS'), `${sum} *./${NAME}\r\n`);
  });

  it('is read in place, also by a path that begins with ~', async () => {
    for (const path of [join(folder, NAME), `~/${NAME}`])
      expect((await examine({ path })).found.amd64).toMatchObject({ source: path, sha256: sum });
    expect(asked).toEqual([]);
    expect(await readdir(folder)).not.toContain('cache');
  });

  it.each<[string, () => Promise<unknown>, RegExp]>([
    ['missing', () => rm(join(folder, NAME)), /Cannot read \S+\. It does not exist/],
    [
      'a folder',
      () => rm(join(folder, NAME)).then(() => mkdir(join(folder, NAME))),
      /Cannot read \S+\. It is a folder/,
    ],
    ['without a checksum', () => rm(join(folder, 'SHA256SUMS')), /There is no SHA256SUMS next to .*Without a checksum/],
    [
      'not the one in SHA256SUMS',
      () => writeFile(join(folder, NAME), 'x'.repeat(99)),
      /does not match the expected SHA-256.*not a gzip archive.*SHA256SUMS lists/,
    ],
  ])('is refused when it is %s', async (_, spoil, why) => {
    await spoil();
    expect(await refusal({ path: join(folder, NAME) })).toMatch(why);
  });

  it('is refused for another processor, or if its version is not known', async () => {
    const wrong = await archive(usual(TOP, elf('arm64')));
    await writeFile(join(folder, NAME), wrong);
    expect(await refusal({ path: join(folder, NAME), sha256: sumOf(wrong) })).toMatch(
      /is not an etcd release archive for amd64\. Its etcd is built for arm64/,
    );
    const own = await archive(usual('my-etcd'));
    await writeFile(join(folder, NAME), own);
    const entry = { path: join(folder, NAME), sha256: sumOf(own) };
    expect(await refusal(entry)).toMatch(/etcd version in .* cannot be determined.*Set etcd\.version/);
    expect((await examine(entry, undefined, { version: '3.5.9' })).found.amd64).toMatchObject({ version: '3.5.9' });
  });
});

it('the refusal of an archive names its place, and what to do', async () => {
  await writeFile(join(folder, 'a.tgz'), good);
  const own = await archive(usual('my-etcd'));
  const wrong = await archive(usual(TOP, elf('arm64')));
  files.set('/own.tgz', own).set('/wrong.tgz', wrong);
  const texts: string[] = [];
  for (const entry of [
    { url: `${base}/gone.tgz`, sha256: sum },
    { url: `${base}/own.tgz`, sha256: sum },
    { url: `${base}/own.tgz`, sha256: sumOf(own) },
    { url: `${base}/wrong.tgz`, sha256: sumOf(wrong) },
    { url: `${base}/v/other.tgz` },
    { path: '~/a.tgz' },
    { path: '~/a.tgz', sha256: sumOf(own) },
    { path: '~/gone.tgz', sha256: sum },
  ])
    texts.push((await refusal(entry)).replaceAll(base, 'SERVER').replaceAll(/[0-9a-f]{64}/g, 'SUM'));
  expect(texts).toMatchSnapshot();
});

it('a slow download reports its progress, and its end', async () => {
  let now = 0;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => (now += 3000));
  onTestFinished(() => clock.mockRestore());
  await examine({ url: `${base}/v/${NAME}`, sha256: sum });
  const reasons = events.flatMap((event) => (event.type === 'waiting' ? event.reason : []));
  expect([...new Set(reasons)]).toEqual([`${NAME}: 0 MiB`, `${NAME} downloaded`]);
});
