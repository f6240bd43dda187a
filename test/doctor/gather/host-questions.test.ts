import { expect, it } from 'vitest';
import { getTestUser, listQuestions } from '../../../src/doctor/gather/host-questions.ts';
import type { EtcdInstance } from '../../../src/hosts/discovery/instances.ts';
import { discover } from '../../hosts/discovery/report.ts';

const instance = (more: object, settings: Record<string, string> = {}) =>
  ({
    effective: { settings: Object.entries(settings).map(([flag, value]) => ({ flag, value, kind: 'flag' })) },
    locate: (path: string) => ({ path }),
    ...more,
  }) as EtcdInstance;
const container = { mounts: [], roots: [] };
const ETCD = { user: 'etcd', uid: 998, gid: 997, groups: '997,4' };
const stoppedContainer = (user: string, more = {}) => ({
  container,
  manager: { launch: { user }, container: { hasOwnUsers: false }, ...more },
});

it.each<[string, object, object?]>([
  ['a process', { process: ETCD }, { name: 'etcd', ids: '998 997', groups: '997,4' }],
  ['a process whose group is unknown', { process: { ...ETCD, gid: undefined } }, { name: 'etcd' }],
  ['a process of root', { process: { ...ETCD, uid: 0 } }],
  ['a process that may read everything', { process: { ...ETCD, canReadAll: true } }],
  ['a container', { container, process: ETCD }, { name: '998', ids: '998 997', groups: '997,4' }],
  ['a container whose user is unknown', { container, process: { ...ETCD, uid: undefined } }],
  ['a stopped container', stoppedContainer('1001:5'), { name: '1001', ids: '1001 5', groups: '5' }],
  ['a stopped container without a group', stoppedContainer('1001'), { name: '1001', ids: '1001 0', groups: '0' }],
  ['a stopped container of root', stoppedContainer('0:5')],
  ['a stopped container with a user’s name', stoppedContainer('etcd')],
  ['a stopped rootless container', stoppedContainer('1001', { owner: 'pi' })],
  ['a stopped container with its own users', stoppedContainer('1001', { container: { hasOwnUsers: true } })],
  ['a stopped service', { manager: { launch: { user: 'etcd' } } }, { name: 'etcd' }],
  ...[
    {},
    { user: '' },
    { user: 'root' },
    { user: '0' },
    { user: 'etcd', dynamicUser: true },
    { user: 'etcd', capabilities: 'CAP_DAC_OVERRIDE' },
  ].map((launch): [string, object] => [`a stopped service with ${JSON.stringify(launch)}`, { manager: { launch } }]),
])('the user whose access is tested, of %s', (_, etcd, expected = undefined) => {
  expect(getTestUser(instance(etcd))).toEqual(expected);
});

const START_CHECK = 'access|/etc/etcd-wizard/start-check.sh';
const ask = (etcd: EtcdInstance | undefined, ...others: EtcdInstance[]) =>
  listQuestions({ etcd, others, found: discover() }).map((each) => each.join('|'));
const managed = (manager: object, settings = {}, more = {}) =>
  instance({ manager: { name: 'etcd', launch: {}, ...manager }, ...more }, settings);

it.each<[object, string[]]>([
  [{ kind: 'systemd', invocation: 'abc' }, [START_CHECK, 'journal|etcd.service|abc']],
  [
    { kind: 'k3s', name: 'k3s', launch: { logFiles: [] } },
    [String.raw`journal|k3s.service|words:"caller":|etcd|:2379|:2380|level=fatal|systemd\[1\]`],
  ],
  [{ kind: 'static-pod' }, ['log|/var/log/pods/*_etcd-*/*/*.log']],
  [{ kind: 'container', tool: 'docker' }, ['container|docker|etcd']],
  [
    { kind: 'container', tool: 'podman', owner: 'pi', unit: 'pod' },
    ['container|podman|etcd|pi', 'journal|pod.service|'],
  ],
])('the log of an etcd under %j is asked for', (manager, expected) => {
  expect(ask(managed(manager))).toEqual([...expected, 'kernel|']);
});

it('each file of a log is asked for once, with the user', () => {
  const manager = { kind: 'openrc', launch: { logFiles: ['/a.log', '/b.log'] } };
  expect(
    ask(
      managed(manager, { 'log-outputs': 'stderr,/b.log,/c.log' }, { process: { ...ETCD, pid: 7, output: '/a.log' } }),
    ),
  ).toEqual([
    ...[
      'ids|998 997|997,4',
      'user|etcd',
      'process|7',
      START_CHECK,
      'log|/a.log',
      'log|/b.log',
      'log|/c.log',
      'kernel|',
    ],
  ]);
});

it('the log of another service is asked for if it should run and may be this member', () => {
  const service = (name: string, member: string, manager = {}, more = {}) =>
    managed({ kind: 'systemd', name, ...manager }, { name: member }, more);
  const others = [
    service('twin', 'a'),
    service('apart', 'b'),
    service('idle', 'a', { isIdle: true }),
    service('running', 'a', {}, { process: {} }),
  ];
  expect(ask(service('etcd', 'a'), ...others)).toEqual([
    START_CHECK,
    'journal|etcd.service|',
    'journal|twin.service|',
    'kernel|',
  ]);
  expect(ask(undefined, ...others)).toEqual(['journal|twin.service|', 'journal|apart.service|', 'kernel|']);
});
