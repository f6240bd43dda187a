/** Which run of `try` somebody means who dials a port of it. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findRunningMembers } from '../../src/sandbox/running.ts';
import { createFolder } from '../create-folder.ts';

const cache = createFolder();

beforeAll(async () => {
  for (const [run, first] of [
    ['run-a', 21000],
    ['run-b', 22000],
  ] as const)
    for (const index of [1, 2]) {
      const folder = join(cache, 'try', run, `m${index}`);
      await mkdir(folder, { recursive: true });
      const url = (port: number) => `https://127.0.0.1:${first + index * 10 + port}`;
      await writeFile(
        join(folder, 'etcd.conf'),
        `ETCD_ADVERTISE_CLIENT_URLS="${url(0)}"\nETCD_INITIAL_ADVERTISE_PEER_URLS="${url(1)}"\n`,
      );
    }
  await mkdir(join(cache, 'try/run-a/client'));
});

const namesAt = async (...endpoints: string[]) =>
  (await findRunningMembers(cache, endpoints)).map(({ name, folder }) => `${folder.split('/').at(-2)}/${name}`);

describe('findRunningMembers', () => {
  it.each([
    ['a client port', 'https://127.0.0.1:21010', ['run-a/m1', 'run-a/m2']],
    ['a peer port, by name and without scheme', 'localhost:22021', ['run-b/m1', 'run-b/m2']],
    ['an unused port', 'https://127.0.0.1:23000', []],
    ['the same port on another machine', 'https://192.0.2.1:21010', []],
    ['an invalid URL', 'https://', []],
  ])('finds the members of the run that an endpoint belongs to: %s', async (_, endpoint, expected) => {
    expect(await namesAt(endpoint)).toEqual(expected);
  });

  it('finds them by one matching endpoint of several, and none without a cache folder', async () => {
    expect(await namesAt('https://127.0.0.1:9', 'https://127.0.0.1:22010')).toEqual(['run-b/m1', 'run-b/m2']);
    expect(await findRunningMembers(join(cache, 'none'), ['https://127.0.0.1:21010'])).toEqual([]);
  });

  it('takes the address on which a member listens if it advertises none', async () => {
    const folder = join(cache, 'try/run-c/m1');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'etcd.conf'), 'ETCD_LISTEN_CLIENT_URLS="https://127.0.0.1:24000,https://[::1]:9"\n');
    const member = { name: 'm1', folder, clientUrl: 'https://127.0.0.1:24000', peerUrl: '' };
    expect(await findRunningMembers(cache, ['[::1]:24000'])).toEqual([member]);
    expect(await namesAt('https://192.0.2.1:24000', 'https://')).toEqual([]);
  });
});
