import { describe, expect, it } from 'vitest';
import type { FactQuestions } from '../../src/base/facts.ts';
import { parseClock, parseFactReport } from '../../src/hosts/facts-lines.ts';
import { parseFacts } from '../../src/hosts/facts-parse.ts';
import { variants } from '../support/variants.ts';
import { type Records, record, reportOf } from './discovery/report.ts';

const questions: FactQuestions = {
  files: ['/etc/a'],
  secrets: ['/etc/k'],
  publicKeys: true,
  dataDirs: ['/d'],
  mounts: [],
  names: ['etcd.az1.home'],
  services: ['etcd', 'kubelet', 'none'],
};
const HOST_NOW = 1_700_000_000_000;
const parse = (body: string) =>
  parseFacts(parseFactReport(`@etcd-wizard-facts\n${body}\nend\t`).records, {
    host: 'pi1',
    questions,
    user: 'pi',
    uid: 1000,
    privilege: 'sudo',
    clock: { skewMs: 5, errorMs: 2 },
    hostNow: HOST_NOW,
  });
const tagged = (key: string, text: string) =>
  text
    .split('\n')
    .map((line) => `${key}\t${line}`)
    .join('\n');

describe('parseFacts for addresses', () => {
  it.each([
    [
      'a static address',
      '2: eth0    inet 10.0.11.1/24 brd 10.0.11.255 scope global eth0\\       valid_lft forever',
      '',
      false,
    ],
    [
      'an address leased by DHCP',
      '2: eth0    inet 10.0.11.1/24 brd 10.0.11.255 scope global dynamic noprefixroute eth0\\  valid_lft 3598sec',
      '',
      true,
    ],
    ['a lease of systemd-networkd', '2: eth0    inet 10.0.11.1/24 scope global eth0', 'lease\tindex\t2', true],
    [
      'a lease of another interface',
      '2: eth0    inet 10.0.11.1/24 scope global eth0',
      'lease\tindex\t3\nlease\tname\twlan0',
      false,
    ],
    ['a lease of udhcpc', '2: eth0@if7    inet 10.0.11.1/24 scope global eth0', 'lease\tname\teth0', true],
  ])('detects whether the address is dynamic: %s', (_, line, lease, dynamic) => {
    expect(parse(`${tagged('ip', line)}\n${lease}`).addresses).toEqual([
      { interface: 'eth0', address: '10.0.11.1', dynamic },
    ]);
  });
});

describe('parseFacts for listeners', () => {
  it.each([
    [
      'ss',
      'LISTEN 0      4096       127.0.0.1:2379       0.0.0.0:*    users:(("etcd",pid=612,fd=7))',
      { address: '127.0.0.1', port: 2379, process: 'etcd', pid: 612 },
    ],
    [
      'ss',
      'LISTEN 0      4096            [::]:2380          [::]:*    users:(("etcd",pid=612,fd=3))',
      { address: '::', port: 2380, process: 'etcd', pid: 612 },
    ],
    ['ss', 'LISTEN 0      4096               *:2381             *:*', { address: '*', port: 2381 }],
    ['ss', 'LISTEN 0      4096   127.0.0.53%lo:53         0.0.0.0:*', { address: '127.0.0.53', port: 53 }],
    [
      'netstat',
      'tcp        0      0 10.0.11.1:2379          0.0.0.0:*               LISTEN      612/etcd            ',
      { address: '10.0.11.1', port: 2379, process: 'etcd', pid: 612 },
    ],
    [
      'netstat',
      'tcp        0      0 :::22                   :::*                    LISTEN      -',
      { address: '::', port: 22 },
    ],
    [
      'proctcp',
      '   0: 0100007F:094B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1',
      { address: '127.0.0.1', port: 2379 },
    ],
    [
      'proctcp',
      '   0: 00000000000000000000000001000000:094C 00000000000000000000000000000000:0000 0A',
      { address: '::1', port: 2380 },
    ],
  ])('reads a line of %s: %s', (key, line, listener) => {
    expect(parse(tagged(key, line)).listeners).toEqual([listener]);
  });
  it('ignores headings and malformed lines', () => {
    expect(
      parse(tagged('ss', 'State  Recv-Q Send-Q Local Address:Port Peer\nLISTEN\n\nLISTEN 0 0 x y z')).listeners,
    ).toEqual([]);
  });
});

it('parseFacts takes a service as enabled by the links on the disk, not by what systemd remembers', () => {
  const unit = tagged('unit', 'Id=etcd.service\nLoadState=loaded\nActiveState=active');
  expect(parse(unit).services.etcd).toMatchObject({ enabled: false });
  expect(parse(`${unit}\natboot\tetcd.service`).services.etcd).toMatchObject({ enabled: true });
});

it.each([
  ['started\tyes\t7', { exists: true, active: 'active', enabled: true }],
  ['crashed\tno\t7', { exists: true, active: 'failed', enabled: false }],
  ['inactive\tno\t', { exists: true, active: 'inactive' }],
])('parseFacts reads the state of an OpenRC service: %j', (state, expected) => {
  expect(parse(`rc\tetcd\t${state}`).services.etcd).toMatchObject(expected);
});

it.each([
  [
    'package\tapt\tarm64\ninstalled\tetcd-server\tinstalled\t3.5.16-4+b4',
    { manager: 'apt', name: 'etcd-server', installed: '3.5.16-4+b4' },
  ],
  [
    'package\tapt\tarm64\ninstalled\tetcd-server\tconfig-files\t3.4.23-4\npolicy\tetcd-server:\npolicy\t  Installed: (none)\npolicy\t  Candidate: 3.5.16-4',
    { manager: 'apt', name: 'etcd-server', candidate: '3.5.16-4', canBePurged: true },
  ],
  [
    'package\tapt\tarm64\npolicy\tetcd-server:\npolicy\t  Candidate: (none)\npolicy\tetcd:\npolicy\t  Candidate: 3.3.25',
    { manager: 'apt', name: 'etcd', candidate: '3.3.25' },
  ],
  [
    'package\tapk\taarch64\napkinstalled\tetcd-3.5.18-r2 aarch64 {etcd} (Apache-2.0) [installed]',
    { manager: 'apk', name: 'etcd', installed: '3.5.18-r2' },
  ],
  [
    'package\tapk\taarch64\napkavailable\t(1/2) Installing etcd (3.7.4-r0)\napkavailable\t(2/2) Installing etcd-utl (3.7.4-r0)\napkavailable\tOK: 99 MiB in 62 packages',
    { manager: 'apk', name: 'etcd', candidate: '3.7.4-r0', optional: true },
  ],
  [
    'package\tapk\taarch64\napkinstalled\tetcd-3.5.18-r2 aarch64 {etcd} (Apache-2.0) [installed]\napkavailable\t(1/3) Upgrading musl (1.2.5-r9 -> 1.2.5-r10)\napkavailable\t(2/3) Upgrading etcd (3.5.18-r2 -> 3.5.24-r1)\napkavailable\tOK: 99 MiB in 62 packages',
    { manager: 'apk', name: 'etcd', installed: '3.5.18-r2', candidate: '3.5.24-r1' },
  ],
  [
    'package\tapk\taarch64\napkinstalled\tetcd-3.7.4-r0 aarch64 {etcd} (Apache-2.0) [installed]\napkinstalled\tetcd-utl-3.7.4-r0 aarch64 {etcd} (Apache-2.0) [installed]\napkavailable\tOK: 99 MiB in 62 packages',
    { manager: 'apk', name: 'etcd', installed: '3.7.4-r0', candidate: '3.7.4-r0', optional: true },
  ],
  [
    'package\tdnf\t\ninstalled\tetcd\tinstalled\t3.5.16-1.fc42',
    { manager: 'dnf', name: 'etcd', installed: '3.5.16-1.fc42' },
  ],
  [
    'package\tdnf\t\ndnfavailable\tLast metadata expiration check: 0:00:01 ago.\ndnfavailable\t@etcd 3.5.16-1.fc42\ndnfavailable\t@end 0',
    { manager: 'dnf', name: 'etcd', candidate: '3.5.16-1.fc42' },
  ],
  [
    'package\tdnf\t\ndnfavailable\tUpdating Subscription Management repositories.\ndnfavailable\t@end 0',
    { manager: 'dnf', none: true },
  ],
  // dnf 4 ends as if all were well.
  [
    "package\tdnf\t\ndnfavailable\tError: Cache-only enabled but no cache for 'fedora'\ndnfavailable\tIgnoring repositories: fedora\ndnfavailable\t@end 0",
    { manager: 'dnf' },
  ],
  ['package\tdnf\t\ndnfavailable\t@end 124', { manager: 'dnf' }],
  ['package\tnone\t', { manager: 'none' }],
  ['package\tapt\tarm64', { manager: 'apt' }],
  ['package\tapt\tarm64\nlists\tthere', { manager: 'apt', none: true }],
  [
    'package\tapk\taarch64\nlists\tthere\napkavailable\tERROR: unable to select packages:\napkavailable\t  etcd (no such package):',
    { manager: 'apk', none: true },
  ],
  // Without lists apk knows no package at all.
  ['package\tapk\taarch64\napkavailable\t  etcd (no such package):', { manager: 'apk' }],
  // Something else is wrong there; the installation will say what.
  ['package\tapk\taarch64\nlists\tthere\napkavailable\tERROR: unable to select packages:', { manager: 'apk' }],
])('parseFacts finds the installed or available etcd package: %j', (body, expected) => {
  expect(parse(body).package).toEqual(expected);
});

it.each([
  ['apt', 'installed\topenssl\tinstalled\t3.0.17-1~deb12u2', '3.0.17-1~deb12u2'],
  ['apt', 'installed\topenssl\tconfig-files\t3.0.17-1~deb12u2', undefined],
  ['apk', 'apkinstalled\topenssl-3.5.1-r0 aarch64 {openssl} (Apache-2.0) [installed]', '3.5.1-r0'],
])('parseFacts finds the installed OpenSSL, and does not take it for etcd: %s, %j', (manager, line, version) => {
  const { openssl, package: etcd } = parse(`package\t${manager}\t\n${line}`);
  expect(openssl).toBe(version);
  expect(etcd).toEqual({ manager });
});

describe('parseFacts for etcd processes', () => {
  const encode = (text: string) => Buffer.from(text).toString('base64');
  it.each([
    ['the flag', ['etcd', '--data-dir=/a', '--name', 'n'], 'ETCD_DATA_DIR=/b\n', undefined, '/a'],
    ['the flag with one dash and a separate value', ['etcd', '-data-dir', '/a'], '', undefined, '/a'],
    ['the environment', ['etcd', '--name', 'n'], 'ETCD_DATA_DIR=/b\n', undefined, '/b'],
    ['the member name', ['etcd', '--name=n'], '', undefined, '/srv/n.etcd'],
    [
      'the configuration file, which overrides flags and environment',
      ['etcd', '--config-file', 'c', '--data-dir=/a'],
      'ETCD_DATA_DIR=/b\n',
      'name: x\ndata-dir: "/c" # kept\n',
      '/c',
    ],
    ['the member name in the configuration file', ['etcd', '--config-file', 'c'], '', "name: 'x y'\n", '/srv/x y.etcd'],
  ])('takes the data directory from %s', (_, argv, environment, config, expected) => {
    const lines = [
      'uptime\t1000.50',
      'etcdprocess\t7\tetcd\tetcd\t/srv',
      'started\t90000',
      'argv\t',
      encode(argv.map((word) => `${word}\0`).join('')),
      'environ\t',
      encode(environment),
    ];
    if (config !== undefined) lines.push('text\t/srv/c\t', encode(config));
    const [found] = parse(lines.join('\n')).etcdProcesses;
    // Started 900 s after a boot that was 1000.5 s ago.
    const startedAt = HOST_NOW - 100_500;
    expect(found).toMatchObject({ pid: 7, user: 'etcd', service: 'etcd', argv, dataDir: expected, startedAt });
  });

  it('reads a program without arguments from the record itself', () => {
    const [found] = parse('etcdprocess\t7\tetcd\tetcd\t/srv\nargv\t/usr/bin/etcd').etcdProcesses;
    expect(found?.argv).toEqual(['/usr/bin/etcd']);
  });

  it.each([
    ['"etcd --version"', ['/usr/bin/etcd', '--version']],
    ['a service script named etcd', ['/bin/sh', '/etc/init.d/etcd', 'start']],
    ['a process that has ended', []],
  ])('ignores %s', (_, argv) => {
    const lines = [
      'etcdprocess\t7\tpi\tssh.service\t/home/pi',
      'argv\t',
      encode(argv.map((word) => `${word}\0`).join('')),
    ];
    expect(parse(lines.join('\n')).etcdProcesses).toEqual([]);
  });
});

it.each([
  ['sdcard\t/', { sdCard: true }],
  ['sdcard\t/mnt', {}],
  ['', {}],
])('parseFacts assigns an SD card only to the mount that it holds: %j', (line, expected) => {
  const body = `mount\t/var/lib/etcd/x\t/\n${line}\nfs\t4096\t1000\t10\text2/ext3\t/\nmounted\t/\text4\t/dev/root`;
  expect(parse(body).mounts.map(({ sdCard }) => ({ ...(sdCard && { sdCard }) }))).toEqual([expected]);
});

it.each([
  ['memorycgroup\toff', false],
  ['', undefined],
])('parseFacts reads the memory cgroup: %j', (line, expected) => expect(parse(line).memoryCgroup).toBe(expected));

it('parseFacts ignores the content of a secret file', () => {
  const { files } = parse(
    `stat\t/etc/k\t400\tetcd\tetcd\t5\tregular file\ncontent\t/etc/k\n${Buffer.from('secret').toString('base64')}`,
  );
  expect(files['/etc/k']).toEqual({ path: '/etc/k', mode: 0o400, owner: 'etcd', group: 'etcd', size: 5, kind: 'file' });
});

it('parseFacts ignores names and services that were not requested', () => {
  const facts = parse(
    'address\t__proto__\t6.6.6.6\naddress\tother\t6.6.6.6\naddress\tetcd.az1.home\t10.0.11.1\naddress\tetcd.az1.home\t10.0.11.1\nrc\tforeign\tstarted\tyes\t1',
  );
  expect(facts.resolves).toEqual({ 'etcd.az1.home': ['10.0.11.1'] });
  expect(Object.keys(facts.services)).toEqual(questions.services);
});

// Quadratic reading would take minutes: the test's time limit tells.
it.each([
  ...variants(['150,000 processes', 'etcdprocess\t1\n'.repeat(150_000)]),
  ['a very long line of ss', `ss\tLISTEN 0 0 a:1 ${'users:(("'.repeat(200_000)}`],
  ['a very long line of netstat', `netstat\ttcp 0 0 a:1 b LISTEN 1/${' '.repeat(1_000_000)}x`],
])('parseFacts reads %s without delay', (_, text) => {
  expect(parse(text).etcdProcesses).toEqual([]);
});

it.each(['', 'banner only', '@etcd-wizard-facts', 'a\tb\n@etcd-wizard-facts\nuid\t0'])(
  'parseFactReport marks %j as incomplete',
  (text) => {
    expect(parseFactReport(text).complete).toBe(false);
  },
);

it.each([
  ['1795262511123456789', { epochMs: 1_795_262_511_123.4568, resolutionMs: 0 }],
  ['1795262511%N', { epochMs: 1_795_262_511_500, resolutionMs: 500 }],
  ['1795262511', { epochMs: 1_795_262_511_500, resolutionMs: 500 }],
  ['0%N', undefined],
  ['-', undefined],
])('parseClock reads %j', (word, expected) => {
  const clock = parseClock(`banner\n@etcd-wizard-clock ${word}\nrest`);
  if (expected === undefined) expect(clock).toBeUndefined();
  else expect(clock).toEqual({ epochMs: expect.closeTo(expected.epochMs, 3), resolutionMs: expected.resolutionMs });
});

describe('parseFacts for the kubelet', () => {
  it.each([
    ['kubelet\t/usr/bin/kubelet', { path: '/usr/bin/kubelet' }],
    ['kubelet\t', undefined],
    ['', undefined],
  ])('reads its path from %j', (line, expected) => expect(parse(line).kubelet).toEqual(expected));
});

const read = (...records: Records) => reportOf(...records).facts;

it('an address counts as leased by a lease only', () => {
  const { addresses } = read(
    ...['2: eth0 inet 10.0.0.1/24', '3: eth1 inet 10.0.1.1/24'].map((line) => record('ip', [line])),
    ...[record('lease', ['name', 'eth0']), record('other', ['name', 'eth1'])],
  );
  expect(addresses.map(({ dynamic }) => dynamic)).toEqual([true, false]);
});

it('parseFacts assigns a path to its deepest and latest mount, and unescapes mount points', () => {
  const body = [
    'mount\t/var/lib/etcd/x\t/var/lib/my disk\t/x',
    'fstab\t/mnt/my\\040ssd/',
    'fs\t4096\t1000\t10\text2/ext3\t/var/lib/my disk',
    'mounted\t/\text4\t/dev/root',
    'mounted\t/var/lib/my\\040disk\txfs\t/dev/sda1',
    'mounted\t/var/lib/my\\040disk\ttmpfs\ttmpfs',
    'mounted\t/var/lib/my\\040disk2\tbtrfs\t/dev/sdb',
  ].join('\n');
  expect(parse(body).mountPoints?.inFstab).toEqual(['/mnt/my ssd']);
  expect(parse(body).mounts).toEqual([
    {
      path: '/var/lib/etcd/x',
      realPath: '/var/lib/my disk/x',
      point: '/var/lib/my disk',
      fsType: 'tmpfs',
      source: 'tmpfs',
      availableBytes: 40_960,
      sizeBytes: 4_096_000,
    },
  ]);
});
