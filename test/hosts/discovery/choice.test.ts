/** Which of several etcd on a host is the member, what manages each process, and where its settings come from. */
import { describe, expect, it } from 'vitest';
import {
  chooseEtcd,
  getSetting,
  isConflicting,
  type MemberTarget,
  parsePort,
} from '../../../src/hosts/discovery/instances.ts';
import { discover, process, type Records, record, text, unit } from './report.ts';

const [ONE, TWO] = ['1a'.repeat(32), '2b'.repeat(32)];
const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
const IDLE = { ActiveState: 'inactive', SubState: 'dead' };
const FAILED = { ActiveState: 'failed', SubState: 'failed' };
const URLS = { clientUrl: 'https://10.0.0.1:2479', peerUrl: 'https://10.0.0.1:2480' };

const service = (name: string, flags: string, state = {}, ...lines: string[]) =>
  unit(name, ['[Service]', `ExecStart=/usr/bin/etcd ${flags}`, ...lines].join('\n'), state);
const container = (id: string, name: string, about: object = {}) =>
  record(
    'container',
    ['docker', id],
    JSON.stringify({ Name: name, Path: 'etcd', Args: [], Image: IMAGE, Status: 'exited', ...about }),
  );
const pod = (name: string, ...flags: string[]): Records[number] => [
  record('manifest', [`/${name}`]),
  text(`/${name}`, JSON.stringify({ spec: { containers: [{ command: ['etcd', ...flags] }] } })),
];
const choose = (records: Records, wanted: Partial<MemberTarget> = {}) =>
  chooseEtcd(discover(...records), { name: 'a', ...wanted });

describe('the member', () => {
  const BROKEN = text('/broken.yml', 'name: [');
  it.each<[string, Records, Partial<MemberTarget>, boolean]>([
    ['a service of another name and port', [service('kv', '--name=b')], URLS, false],
    ['such a service where only the peer URL is known', [service('kv', '--name=b')], { peerUrl: URLS.peerUrl }, false],
    ['a service whose file is broken', [service('kv', '--config-file=/broken.yml'), BROKEN], URLS, true],
    ['a process whose variables are hidden', [process({ pid: 7, environment: null })], URLS, true],
    ['a process in a container', [process({ pid: 7, container: ONE })], URLS, true],
    ['a stopped container', [container(ONE, 'kv')], URLS, true],
    ['a static pod', [pod('kv')], URLS, true],
    ['an idle service of that name without URLs', [service('kv', '--name=a', IDLE)], URLS, false],
    ['a failed one', [service('kv', '--name=a', FAILED)], URLS, true],
    ['an idle one with a URL', [service('kv', '--name=a --listen-peer-urls=http://10.0.0.9:1', IDLE)], URLS, true],
    [
      'an idle one that runs',
      [service('kv', '', IDLE), process({ pid: 7, service: 'kv', argv: ['--name=a'] })],
      URLS,
      true,
    ],
    [
      'a URL between blanks',
      [process({ pid: 7, argv: [`--advertise-client-urls=http://b:1, ${URLS.clientUrl} `] })],
      URLS,
      true,
    ],
  ])('may be %s: %#', (_title, records, wanted, expected) => {
    expect(choose(records, wanted).member !== undefined).toBe(expected);
  });

  const running = (...argv: string[]) => process({ pid: 7, argv });
  it.each<[string, Records, Partial<MemberTarget>]>([
    ['a process before a failed service', [service('kv', '', FAILED), running()], {}],
    [
      'a process with its name before a failed service with its name',
      [service('kv', '--name=a', FAILED), running('--name=a')],
      URLS,
    ],
  ])('is %s', (_title, records, wanted) => {
    expect(choose(records, wanted).member?.label).toBe('by hand');
  });

  it('is a failed service with its URL before a process that has only its port', () => {
    const failed = service('kv', `--listen-client-urls=${URLS.clientUrl}`, FAILED);
    expect(choose([running('--listen-client-urls=http://10.0.0.9:2479'), failed], URLS).member?.label).toBe(
      'systemd: kv.service',
    );
  });
});

it.each<[string, Records, string]>([
  ['the container with its id', [container(TWO, 'other'), container(ONE, 'kv'), pod('pod')], 'docker: kv'],
  [
    'the pod with its arguments in any order',
    [pod('x', '--b', '--c', '--d'), pod('y', '--c', '--a', '--b')],
    'static pod: /y',
  ],
  [
    'the first pod if its manifest was changed',
    [service('kv', ''), pod('x', '--d'), pod('y', '--e')],
    'static pod: /x',
  ],
  ['nothing that is known', [service('kv', ''), container(TWO, 'other')], 'a container'],
])('a process in a container belongs to %s', (_title, records, label) => {
  const { member, others } = choose([...records, process({ pid: 7, container: ONE, argv: ['--b', '--a', '--c'] })]);
  expect([member, ...others].find((each) => each?.process)?.label).toBe(label);
});

it.each<[Records, string]>([
  [[service('other', ''), service('etcd', '')], 'systemd: etcd.service'],
  [[pod('etcd'), container('etcd', 'etcd')], 'by hand'],
])('a process of the service etcd belongs to a service of that name only (%#)', (records, label) => {
  expect(choose([...records, process({ pid: 7, service: 'etcd' })]).member?.label).toBe(label);
});

describe('an instance', () => {
  it('has the version of its image if its process tells none', () => {
    const { member } = choose([container(ONE, 'kv'), process({ pid: 7, container: ONE, version: '' })]);
    expect(member?.process?.version).toBe('3.5.16');
  });

  it('has the name of the container that its unit would start', () => {
    const { member } = choose([unit('unit', `[Service]\nExecStart=docker run --name=kv ${IMAGE}`)]);
    expect(member?.container?.name).toBe('kv');
  });

  it.each([
    ['on the host', text('/srv/etcd.yml', 'name: a')],
    ['in the container', text('/conf/etcd.yml', 'name: a', ONE)],
  ])('in a stopped container has the settings of a file that was read %s', (_title, file) => {
    const about = { Args: ['--config-file=/conf/etcd.yml'], Mounts: [{ Source: '/srv', Destination: '/conf' }] };
    const { member } = choose([container(ONE, 'kv', about), file]);
    expect(member && getSetting(member, 'name')).toBe('a');
  });

  it('names a variable of OpenRC that is not exported', () => {
    const { member } = choose([record('rc', ['kv', 'stopped']), text('/etc/init.d/kv', 'command=etcd\nETCD_NAME=a')]);
    expect(member?.effective.unknown).toEqual([
      { name: 'ETCD_NAME', from: '/etc/init.d/kv:2, without "export": etcd does not see it' },
    ]);
  });

  it('has the line of each variable, and knows which flags were added to or removed from its unit', () => {
    const { member } = choose([
      service('kv', '--data-dir=/new', {}, 'Environment=ETCD_NAME=a', 'Environment=OTHER=a'),
      process({ pid: 7, service: 'kv', argv: ['--heartbeat-interval=7'], environment: { ETCD_NAME: 'a' } }),
    ]);
    const settings = member?.effective.settings ?? [];
    expect(settings.find(({ flag }) => flag === 'name')?.from).toBe('/etc/systemd/system/kv.service:3');
    expect(settings.flatMap(({ flag, onDisk }) => (onDisk ? [`${flag}=${onDisk.value}`] : [])).sort()).toEqual([
      'data-dir=/new',
      'heartbeat-interval=100',
    ]);
  });

  it('has no conflict with one on other ports that shares only defaults', () => {
    const at = (pid: number) =>
      process({
        pid,
        argv: [`--listen-client-urls=http://a:${pid}1`, `--listen-peer-urls=http://a:${pid}2`],
        cwd: `/${pid}`,
      });
    const { member, others } = choose([at(7), at(8)]);
    expect(others.map((other) => member && isConflicting(member, other))).toEqual([false]);
  });
});

it('the port of a URL is found before a slash and blanks', () => {
  expect(['http://a:1/ ', 'http://a', undefined].map(parsePort)).toEqual([':1', undefined, undefined]);
});
