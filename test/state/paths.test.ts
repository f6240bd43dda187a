/** Paths as users type them, where no shell has expanded `~`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { buildRequest } from '../../src/features/upgrade/run.ts';
import type { CommandIo } from '../../src/frontends/io.ts';
import { openProfile, ProfileStore } from '../../src/profile/store.ts';
import { controllerPaths, expandHome } from '../../src/state/paths.ts';
import { readSecretFile } from '../../src/state/secret-file.ts';

const home = mkdtempSync(join(tmpdir(), 'home-'));
beforeEach(() => void vi.stubEnv('HOME', home));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

it.each([
  ['~', home],
  ['~/ca/ca.crt', join(home, 'ca/ca.crt')],
  ['~other/ca.crt', '~other/ca.crt'],
  ['./~', './~'],
  ['/srv/~/ca.crt', '/srv/~/ca.crt'],
])('%s is %s', (typed, path) => expect(expandHome(typed)).toBe(path));

it('a secret and an archive may lie in the home folder', async () => {
  writeFileSync(join(home, 'secret'), 'correct horse\n', { mode: 0o600 });
  expect(await readSecretFile('~/secret')).toBe('correct horse');
  const name = 'etcd-v3.5.33-linux-arm64.tar.gz';
  const io = { environment: { HOME: home }, paths: controllerPaths({ HOME: home }) } as Partial<CommandIo> as CommandIo;
  const hosts = [{ name: 'pi1', address: '127.0.0.1' }];
  await new ProfileStore(io.paths.config).save({ schemaVersion: 1, name: 'lab', hosts, etcd: { install: 'package' } });
  const request = await buildRequest(io, await openProfile(io, 'lab'), 'lab', { archive: [`~/${name}`] });
  expect(request.profile.profile.etcd.archives).toMatchObject([{ arch: 'arm64', path: join(home, name) }]);
});

it('the cache lies in the home folder unless a variable names another one', () => {
  const caches = [{}, { XDG_CACHE_HOME: '/c' }].map((more) => controllerPaths({ HOME: '/h', ...more }).cache);
  expect(caches).toEqual(['/h/.cache/etcd-wizard', '/c/etcd-wizard']);
});
