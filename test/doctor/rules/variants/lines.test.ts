/** The same words mean another thing by their program, side, port and level, and by the lines around them. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../../src/doctor/catalogue.ts';
import type { LogLine } from '../../../../src/doctor/evidence.ts';
import { explainText } from '../../../../src/doctor/explain-text.ts';
import { observeLines } from '../../../../src/doctor/observe.ts';
import { findRunningRelease, listBlamedReleases } from '../../../../src/doctor/rules/releases.ts';
import { isMeantForEtcd } from '../../../../src/doctor/rules/setting.ts';
import { isFromGateway } from '../../../../src/doctor/symptoms/client.ts';

const line = (text: string, more: Partial<LogLine> = {}): LogLine => ({
  program: 'etcd',
  message: text,
  error: text,
  raw: text,
  fields: {},
  count: 1,
  ...more,
});

function observe(id: string, lines: readonly LogLine[]) {
  const known = [...CATALOGUE.causes, ...CATALOGUE.symptoms].filter((each) => each.id === id);
  expect(known).toHaveLength(1);
  return observeLines(known, lines);
}

const ACCEPTOR = { side: 'acceptor' } as const;
const PEER = { port: 'peer' } as const;
const GO = { program: 'go' } as const;
const PLAIN = 'tls: first record does not look like a TLS handshake';

/** A cause or symptom, a line of it, and what makes the line none. */
it.each<[string, string, Partial<LogLine>, Partial<LogLine>[]]>([
  ['peer-refused-there', 'remote error: tls: bad certificate', PEER, [ACCEPTOR, { port: 'client' }]],
  ['peer-eof', 'EOF', PEER, [ACCEPTOR, { port: 'client' }]],
  ['handshake-cut', 'authentication handshake failed: EOF', GO, [ACCEPTOR, PEER]],
  ['connection-closed', 'http2: client connection lost', GO, [ACCEPTOR, PEER]],
  ['connection-closed', 'EOF', GO, [ACCEPTOR, PEER]],
  ['http-to-tls-port', PLAIN, {}, [PEER, { side: 'dialler' }]],
  ['http-to-tls-port', PLAIN, ACCEPTOR, [PEER]],
  ['tls-to-http-port', PLAIN, {}, [PEER, ACCEPTOR]],
  ['tls-to-http-port', 'SSL routines: wrong version number', GO, [{ raw: 'wrong version number' }]],
  [
    'client-dials-peer-port',
    '--endpoints=https://10.0.0.1:2380',
    GO,
    [{ program: 'etcd' }, { raw: 'grpc-proxy --endpoints=https://10.0.0.1:2380' }],
  ],
  ['database-damaged', 'nodeID should always be equal', {}, [{ level: 'info' }, { level: 'debug' }]],
  [
    'etcd-crashed',
    'impossible',
    { level: 'fatal', fields: { package: 'mvcc' } },
    [{ level: 'warn' }, { fields: { package: 'embed' } }],
  ],
  [
    'request-refused',
    'etcd client: PreconditionFailedError',
    GO,
    [{ program: 'etcd' }, { raw: 'etcd volume: PreconditionFailedError' }, { raw: 'PreconditionFailedError' }],
  ],
  [
    'request-refused',
    'kubelet at 10.0.0.1:2379: PreconditionFailedError',
    GO,
    [{ raw: 'kubelet: PreconditionFailedError' }],
  ],
  [
    'container-failed',
    'image "etcd": cgroups: cgroup mountpoint does not exist',
    { program: 'container' },
    [{ raw: 'image "web": cgroups: cgroup mountpoint does not exist' }],
  ],
])('%s is read from "%s" %j, and not from its neighbours', (id, text, more, neighbours) => {
  expect(observe(id, [line(text, more)])).not.toEqual([]);
  for (const other of neighbours)
    expect(observe(id, [line(text, { ...more, ...other })]), JSON.stringify(other)).toEqual([]);
});

describe('an election', () => {
  const begins = (count: number) => line('a1 is starting a new election at term 7', { host: 'pi1', at: 2000, count });
  const won = (more: Partial<LogLine> = {}) => line('a1 became leader at term 8', { host: 'pi1', at: 3000, ...more });

  it.each([
    ['is over once it is won', [begins(2), won()], false],
    ['is over however often the winner is logged', [begins(1), won({ count: 5 })], false],
    ['is a symptom from the third time on', [begins(3), won()], true],
    ['is not ended by the log of another host', [begins(1), won({ host: 'pi2' })], true],
    ['is not ended by an earlier leader', [won({ at: 1000 }), begins(1)], true],
    ['is over in a log without times', [{ ...begins(1), at: undefined }, won({ at: undefined })], false],
  ])('%s', (_, lines, isSymptom) => expect(observe('no-quorum', lines).length > 0).toBe(isSymptom));
});

describe('a failed dial of gRPC', () => {
  const DIAL = 'addrConn.createTransport failed to connect to {10.0.0.1:2379}';

  it.each<[string, Partial<LogLine>, string | undefined, boolean]>([
    ['is the gateway’s in etcd’s log', {}, 'pi1', true],
    ['is the gateway’s under an unknown tag beside etcd', { program: 'unknown', host: 'pi1' }, 'pi1', true],
    ['is a client’s on another host', { program: 'unknown', host: 'pi2' }, 'pi1', false],
    ['is a client’s if no host is known', { program: 'unknown' }, undefined, false],
    ['is a client’s in the log of another program', { program: 'go', host: 'pi1' }, 'pi1', false],
  ])('%s', (_, more, host, expected) =>
    expect(isFromGateway(line(DIAL, more), [line('ready', { host })])).toBe(expected),
  );
});

describe('lists of members that join', () => {
  const joins = (...names: string[]) =>
    line(
      `etcd --initial-cluster-state=existing --initial-cluster=${names.map((name) => `${name}=http://${name}:2380`).join(',')}`,
      { error: '' },
    );
  const next = (...lines: LogLine[]) =>
    observe('members-to-join', lines).map(({ values }) => [values?.name, values?.url]);

  it('name the first newcomer, in whatever order they stand', () =>
    expect(next(joins('a', 'b', 'c'), line('ready', { error: '' }), joins('a'), joins('a', 'b'))).toEqual([
      ['b', 'http://b:2380'],
    ]));

  it.each([
    ['grow by two', [joins('a'), joins('a', 'b'), joins('a', 'b', 'c', 'd')]],
    ['lose a member', [joins('a'), joins('c', 'b')]],
    ['stand beside an error', [joins('a'), joins('a', 'b'), line('EOF')]],
  ])('name none if they %s', (_, lines) => expect(next(...lines)).toEqual([]));
});

describe('a denied request', () => {
  const isForRoot = (...typed: string[]): boolean =>
    observe(
      'auth-permission-denied',
      [...typed, 'etcdctl says: etcdserver: permission denied'].map((each) => line(each, { program: 'etcdctl' })),
    ).some(({ title }) => title === 'This request is only for users with the role root');

  it.each([
    [['etcdctl snapshot save a.db', 'ready'], true],
    [['etcdctl snapshot save a.db', 'etcdctl get a'], false],
    [[], false],
  ])('after %j is one for root: %s', (typed, expected) => expect(isForRoot(...typed)).toBe(expected));
});

it('takes the architecture from a field of the log', () => {
  const refusal = line('Refusing to run etcd on unsupported architecture', { fields: { arch: 'riscv64' } });
  expect(observe('unsupported-arch', [refusal]).map(({ values }) => values?.arch)).toEqual(['riscv64']);
});

it.each([
  ['We have etcd 3.5.1 on all of our hosts.', '3.5.1', ['3.5.1']],
  ['We have etcd 3.5.1 and the app is at a version of 2.1.0.', undefined, ['3.5.1', '2.1.0']],
  ['We have moved the app from 2.0.1 to 2.1.0 this week.', undefined, []],
  ['We upgraded etcd from 3.4.20 to 3.5.1 yesterday.', '3.5.1', ['3.5.1']],
  ['It works with etcd 3.4.20, but we have this with etcd 3.5.1.\n$ etcdctl get a', undefined, ['3.5.1']],
  ['etcdctl version: 3.4.20\netcd Version: 3.5.1', '3.5.1', ['3.4.20', '3.5.1']],
])('in %j runs %s, and %j may be at fault', (text, running, blamed) => {
  const { evidence } = explainText(text);
  expect([findRunningRelease(evidence), listBlamedReleases(evidence)]).toEqual([running, blamed]);
});

it.each([
  ['ETCD_NAMX', true],
  ['ETCD_NXMX', false],
  ['ETCD_DXTA_DIX', true],
  ['ETCD_XNITXAL_CLUSTER_TOKEX', true],
  ['ETCD_XNITXAL_CLUSTXR_TOKEX', false],
  ['ETCD_LISTEN_CLIENT', true],
  ['ETCD_LISTEN', false],
])('the variable %s is meant for etcd: %s', (name, expected) => expect(isMeantForEtcd(name)).toBe(expected));
