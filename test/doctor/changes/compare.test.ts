/** What differs between a host, or the members, as they are and as they were. */
import { expect, it } from 'vitest';
import { compareHost, compareMembers, type PresentHost } from '../../../src/doctor/changes/compare.ts';
import type { HealthyHost } from '../../../src/state/last-healthy.ts';

const AT = 1_800_000_000_000;
const MINUTE = 60_000;
const FILE = { access: '640 root:etcd', sum: 'aa' };
const HOST: HealthyHost = {
  at: AT,
  files: { '/a': FILE, '/key': { access: '600 root:root', changedAt: 5 } },
  unitFiles: ['/etc/systemd/system/etcd.service', '/a'],
  settings: { name: 'pi1', 'snapshot-count': '5' },
  versions: { etcd: '3.5.16', openssl: '3.0.15', other: '1' },
  addresses: ['10.0.0.1', 'fd00::1'],
  names: { 'pi1.lan': ['10.0.0.1'], 'pi2.lan': [] },
  bootedAt: AT,
};

const without = <T extends object>(all: T, key: keyof T): T => {
  const { [key]: _, ...rest } = all;
  return rest as T;
};

const compare = (now: Partial<HealthyHost>, present: Partial<PresentHost> = {}, before = HOST): string[] =>
  compareHost('pi1', before, {
    record: { ...HOST, ...now },
    skewMs: 0,
    pathsInUse: new Set(['/a', '/b', '/key']),
    changedAt: () => undefined,
    ...present,
  }).map(({ host, what, at, isReplayed }) =>
    [host, what, at === undefined ? '' : `at ${at - AT}`, isReplayed ? 'replayed' : ''].filter(Boolean).join(' | '),
  );

const files = (changes: HealthyHost['files']) => ({ files: { ...HOST.files, ...changes } });

it.each<[what: string, now: Partial<HealthyHost>, expected: string[], present?: Partial<PresentHost>]>([
  ['nothing', {}, []],
  [
    'only the files of timers',
    {
      ...files({ '/etc/etcd-wizard/snapshots/last': FILE, '/etc/etcd-wizard/notify/last': FILE }),
      unitFiles: [...HOST.unitFiles, '/etc/systemd/system/etcd-wizard-snapshot.timer'],
    },
    [],
    { changedAt: () => AT + MINUTE },
  ],
  ['a file’s content', files({ '/a': { ...FILE, sum: 'bb' } }), ['pi1 | /a was modified | replayed']],
  [
    'a file’s content, by a clock that is 7 ms ahead',
    files({ '/a': { ...FILE, sum: 'bb' } }),
    ['pi1 | /a was modified | at 13 | replayed'],
    { skewMs: 7, changedAt: (path) => (path === '/a' ? AT + 20 : undefined) },
  ],
  [
    'a file’s mode, although its content was not read',
    files({ '/a': { access: '644 root:root' } }),
    ['pi1 | permissions on /a changed from 640 root:etcd to 644 root:root | replayed'],
  ],
  [
    'a secret that was written again',
    files({ '/key': { access: '600 root:root', changedAt: 6 } }),
    ['pi1 | /key was rewritten | replayed'],
  ],
  ['a file that is gone', { files: without(HOST.files, '/key') }, ['pi1 | /key was removed | replayed']],
  ['a file that etcd does not read', { files: without(HOST.files, '/key') }, [], { pathsInUse: new Set(['/a']) }],
  ['a file of the same time', files({ '/b': FILE }), [], { changedAt: () => AT }],
  ['a later file', files({ '/b': FILE }), ['pi1 | /b was added | at 1 | replayed'], { changedAt: () => AT + 1 }],
  [
    'a folder that an earlier record lacks',
    files({ '/b': { access: '750 root:etcd' } }),
    [],
    { changedAt: () => AT + 1 },
  ],
  ['a file without a time', files({ '/b': FILE }), []],
  [
    'unit files, but for those that are compared above',
    { unitFiles: ['/etc/systemd/system/etcd.service.d/a.conf'] },
    ['pi1 | /etc/systemd/system/etcd.service.d/a.conf was added', 'pi1 | /etc/systemd/system/etcd.service was removed'],
  ],
  [
    'settings',
    { settings: { name: 'pi9', debug: 'true' } },
    [
      'pi1 | name changed from pi1 to pi9 | replayed',
      'pi1 | snapshot-count=5 was removed | replayed',
      'pi1 | debug=true was added | replayed',
    ],
  ],
  ['settings that could not be read', { settings: undefined }, []],
  [
    'versions, if both are known',
    { versions: { etcd: '3.5.17', other: '2', kernel: '6.12' } },
    ['pi1 | etcd version changed from 3.5.16 to 3.5.17', 'pi1 | version changed from 1 to 2'],
  ],
  ['an address less', { addresses: ['10.0.0.1'] }, ['pi1 | address fd00::1 was removed']],
  ['an address more', { addresses: [...HOST.addresses, '10.0.0.7'] }, ['pi1 | address 10.0.0.7 was added']],
  [
    'other addresses',
    { addresses: ['10.0.0.7', '10.0.0.8'] },
    ['pi1 | address changed from 10.0.0.1, fd00::1 to 10.0.0.7, 10.0.0.8'],
  ],
  [
    'names, if both answers are known',
    { names: { 'pi1.lan': [], 'pi2.lan': ['10.0.0.2', '10.0.0.3'], 'pi3.lan': ['10.0.0.3'] } },
    [
      'pi1 | pi1.lan now resolves to no address, previously 10.0.0.1',
      'pi1 | pi2.lan now resolves to 10.0.0.2, 10.0.0.3, previously none',
    ],
  ],
  ['a boot that a clock moved', { bootedAt: AT + MINUTE - 1 }, []],
  ['a boot a minute later', { bootedAt: AT + MINUTE }, [`pi1 | the host was rebooted | at ${MINUTE}`]],
  ['a boot that is not known', { bootedAt: undefined }, []],
])('a host shows %s', (_what, now, expected, present) => {
  expect(compare(now, present)).toEqual(expected);
});

it.each<[string, Parameters<typeof compareMembers>[1], string[]]>([
  ['no list', [], []],
  [
    'the same, with a URL more',
    [
      { name: 'pi1', peerUrls: ['http://10.0.0.9:2380', 'https://10.0.0.1:2380'] },
      { name: 'pi2', peerUrls: ['https://10.0.0.2:2380'] },
    ],
    [],
  ],
  [
    'one that left, one that moved, and one that has not started',
    [
      { name: 'pi1', peerUrls: ['https://10.0.0.7:2380'] },
      { name: '', peerUrls: ['https://10.0.0.3:2380'] },
      { name: 'pi4', peerUrls: ['https://10.0.0.4:2380'] },
    ],
    [
      'pi2 left the cluster',
      'pi1’s peer URL changed from https://10.0.0.1:2380 to https://10.0.0.7:2380',
      'the cluster has a new member: https://10.0.0.3:2380',
      'the cluster has a new member: pi4',
    ],
  ],
])('members: %s', (_what, list, expected) => {
  const before = { pi1: 'https://10.0.0.1:2380', pi2: 'https://10.0.0.2:2380' };
  expect(compareMembers(before, list).map(({ what }) => what)).toEqual(expected);
});
