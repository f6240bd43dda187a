/** What the records of the facts script say of etcd's processes, file systems and packages. */
import { expect, it } from 'vitest';
import { process, type Records, record, reportOf, text } from './discovery/report.ts';

const read = (...records: Records) => reportOf(...records).facts;

it.each<[Record<string, string>, config: string, dataDir: string]>([
  [{}, '', '/default.etcd'],
  [{ ETCD_NAME: 'a' }, '', '/a.etcd'],
  [{ ETCD_NAME: 'a', ETCD_CONFIG_FILE: '/c' }, 'debug: true', '/default.etcd'],
  [{ ETCD_CONFIG_FILE: '/c' }, '"name": b', '/b.etcd'],
  [{ ETCD_CONFIG_FILE: '/c' }, "'data-dir': /data", '/data'],
])('a process with the variables %j and the file %j has its data in %s', (environment, config, dataDir) => {
  expect(read(text('/c', config), process({ pid: 7, environment })).etcdProcesses).toMatchObject([{ dataDir }]);
});

it('a process has its effective ids and its groups, and a shell that runs a script named etcd is none', () => {
  const { etcdProcesses } = read(
    process({ pid: 7 }),
    ...['Uid 1 2 3 4', 'Gid 5 6 7 8', 'Groups 9 10 '].map((line) => record('status', [line])),
    process({ pid: 8 }),
    record('argv', [''], '/bin/sh\0/etc/init.d/etcd\0'),
  );
  expect(etcdProcesses).toMatchObject([{ pid: 7, uid: 2, gid: 6, groups: '9,10' }]);
});

it('an address counts as leased by a lease only', () => {
  const { addresses } = read(
    ...['2: eth0 inet 10.0.0.1/24', '3: eth1 inet 10.0.1.1/24'].map((line) => record('ip', [line])),
    ...[record('lease', ['name', 'eth0']), record('other', ['name', 'eth1'])],
  );
  expect(addresses.map(({ dynamic }) => dynamic)).toEqual([true, false]);
});

it('the version of OpenSSL is found behind other packages of Alpine', () => {
  const installed = ['etcd-3.5.24-r1 x86_64', 'openssl-3.5.1-r0 x86_64'].map((line) => record('apkinstalled', [line]));
  expect(read(installed).openssl).toBe('3.5.1-r0');
});
