import { expect, it } from 'vitest';
import { readDisks } from '../../src/etcd/data-disk.ts';
import { getLayout, listPossibleLayouts } from '../../src/runtimes/layout.ts';
import { profileOf } from './fixtures.ts';
import { RUNTIMES, WRITTEN, writeFiles } from './written.ts';

const HOST = { name: 'pi1' };
const withOctalModes = (key: string, value: unknown) => (key === 'mode' ? Number(value).toString(8) : value);

it('paths, owners and modes on hosts stay as they are, since existing clusters have them', async () => {
  const layouts = [
    ...RUNTIMES.map((runtime) => getLayout(profileOf({ runtime }), HOST)),
    getLayout(profileOf(), HOST, { root: '/try', etcdPath: '/bin/etcd', etcdVersion: '3.6.17' }),
  ];
  const texts = layouts.map((layout) =>
    Object.entries(layout).map(([field, value]) => `${field}: ${JSON.stringify(value, withOctalModes)}\n`),
  );
  await expect(texts.map((lines) => lines.join('')).join('\n')).toMatchFileSnapshot('layout.txt');
});

it('a host’s own data directory counts for that host alone', () => {
  const hosts = [
    { name: 'pi1', address: '10.0.0.1' },
    { name: 'pi2', address: '10.0.0.2', dataDir: '/srv/etcd' },
  ];
  const folders = hosts.map((host) => getLayout(profileOf({ hosts }), host).dataDir);
  expect(folders).toEqual(['/var/lib/etcd/homelab', '/srv/etcd']);
});

it.each([
  ['auto', ['systemd', 'openrc']],
  ['openrc', ['openrc']],
])('with runtime: %s a host may have the layouts %j', (runtime, kinds) => {
  expect(listPossibleLayouts(profileOf({ runtime }), HOST).map(({ kind }) => kind)).toEqual(kinds);
});

it.each(RUNTIMES)('the disk of the data is read back from the files of %s', (runtime) => {
  const files = writeFiles(runtime, WRITTEN['data on a disk of its own'] ?? []);
  expect(readDisks(typeof files === 'string' ? files : [...files.values()].join('\n'))).toEqual(['/mnt/usb-disk']);
});
