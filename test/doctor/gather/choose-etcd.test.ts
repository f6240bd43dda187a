/** Which of a host's clusters the user's evidence selects. */
import { describe, expect, it } from 'vitest';
import { type Candidate, selectClusters, type UserEvidence } from '../../../src/doctor/gather/choose-etcd.ts';
import type { EtcdInstance } from '../../../src/hosts/discovery/instances.ts';
import { fileOf, healthy } from '../clusters/healthy.ts';

function createEtcd(flags: Record<string, string>, manager?: object, kind = 'flag'): EtcdInstance {
  const settings = Object.entries(flags).map(([flag, value]) => ({ flag, value, kind, from: 'command line' }));
  return { effective: { settings }, manager } as EtcdInstance;
}

const createCluster = (instances: EtcdInstance[], more: Partial<Candidate> = {}): Candidate => ({
  name: '',
  names: [],
  instances,
  isRival: false,
  files: [],
  ...more,
});

const listensAt = (url: string, manager?: object) => createEtcd({ 'listen-client-urls': url }, manager);
const BLANK = createEtcd({});

/** @returns the positions of the selected clusters */
const select = (all: Candidate[], evidence: Partial<UserEvidence> = {}): number[] =>
  selectClusters(all, { endpoints: [], fellows: [], client: {}, ...evidence }).map((each) => all.indexOf(each));

describe('endpoints', () => {
  const container = (...ports: object[]) => ({ container: { network: { ports } } });
  const PUBLISHED = container({ inside: 2379, outside: 3379 });

  it.each<[string, EtcdInstance, EtcdInstance, string, number[]]>([
    ['select by address', listensAt('https://a:2379'), listensAt('https://b:2379'), 'b:2379', [1]],
    ['select by port on one address', listensAt('https://a:2379'), listensAt('https://a:3379'), 'a:3379', [1]],
    ['select by port under another name', listensAt('https://a:2379'), listensAt('https://a:3379'), 'c:3379', [1]],
    ['prefer the port to the address', listensAt('https://a:2379'), listensAt('https://b:3379'), 'a:3379', [1]],
    ['select by loopback', listensAt('https://a:2379'), listensAt('https://127.0.0.1:2379'), '127.0.0.1:2379', [1]],
    ['select by a published port', listensAt('https://a:2379'), listensAt('https://b:2379', PUBLISHED), 'c:3379', [1]],
    [
      'skip a container’s loopback',
      listensAt('https://127.0.0.1:2379', container()),
      listensAt('https://a:2379'),
      '127.0.0.1:2379',
      [1],
    ],
    [
      'skip a wildcard address',
      listensAt('https://0.0.0.0:2379', container()),
      listensAt('https://a:2379'),
      '0.0.0.0:2379',
      [1],
    ],
    ['select nothing if they fit neither', listensAt('https://a:2379'), listensAt('https://b:2379'), 'c:9', [0, 1]],
  ])('%s', (_, first, second, endpoint, expected) => {
    const all = [createCluster([first]), createCluster([BLANK, second])];
    expect(select(all, { endpoints: ['https://elsewhere:1', endpoint] })).toEqual(expected);
  });
});

describe('a pasted text', () => {
  const ALL = [
    createCluster([
      createEtcd({ name: 'main', 'data-dir': '/srv/a', 'cert-file': '/tls/a.pem' }),
      listensAt('https://a:2379'),
    ]),
    createCluster([createEtcd({ name: 'events', 'data-dir': '/srv/b' }), listensAt('https://a:3379')]),
    createCluster([
      createEtcd({ 'cert-file': '/tls/a.pem' }),
      createEtcd({ 'wal-dir': '/srv/wal' }, undefined, 'default'),
    ]),
  ];

  it.each([
    ['selects by a path', 'open /srv/b: permission denied', [1]],
    ['selects by a port', 'dial tcp 10.0.0.1:3379: i/o timeout', [1]],
    ['does not take a line of Go for a port', 'failed at server.go:3379', [0, 1, 2]],
    ['does not select by a bare name', 'no events were received', [0, 1, 2]],
    ['does not select by a path that two clusters have', 'open /tls/a.pem: permission denied', [0, 1, 2]],
    ['does not select by a default', 'open /srv/wal: permission denied', [0, 1, 2]],
    ['does not select by a comment', '# /srv/b', [0, 1, 2]],
  ])('%s', (_, text, expected) => {
    expect(select(ALL, { text })).toEqual(expected);
  });

  it.each([
    [
      'outweighs the endpoints if it has etcd’s settings',
      'ETCD_NAME=events\nETCD_DATA_DIR=/srv/b\nETCD_INITIAL_CLUSTER_STATE=new',
      [1],
    ],
    ['yields to the endpoints if it is an error', 'open /srv/b: permission denied', [0]],
  ])('%s', (_, text, expected) => {
    expect(select(ALL, { text, endpoints: ['a:2379'] })).toEqual(expected);
  });
});

it('a member on one of the other hosts selects the cluster that it lists', () => {
  const member = createEtcd({ name: 'b', 'initial-advertise-peer-urls': 'https://b:2380' });
  const fellows = [BLANK, createEtcd({ 'initial-cluster': 'b=https://b:2380' })];
  expect(select([createCluster([BLANK]), createCluster([BLANK, member])], { fellows })).toEqual([1]);
});

describe('a rival for another etcd’s port', () => {
  const TLS = createEtcd({ 'cert-file': '/tls/a.pem' });
  const IDLE = { ...TLS, manager: { isIdle: true } } as EtcdInstance;

  it.each<[string, EtcdInstance[], EtcdInstance[], number[]]>([
    ['remains if only it has TLS', [BLANK], [BLANK, TLS], [0, 1]],
    ['remains if one of its members should run', [BLANK], [IDLE, TLS], [0, 1]],
    ['is dropped if it is not meant to run', [BLANK], [IDLE], [0]],
    ['is dropped without TLS', [BLANK], [BLANK], [0]],
    ['is dropped if the other has TLS, too', [TLS], [TLS], [0]],
  ])('%s', (_, first, rival, expected) => {
    expect(select([createCluster(first), createCluster(rival, { isRival: true })])).toEqual(expected);
  });
});

describe('a client’s files', async () => {
  const { evidence } = await healthy({ name: 'two CAs', separateCas: true });
  const {
    'server-cert': server,
    'client-ca': ca,
    'peer-ca': otherCa,
    'peer-cert': otherLeaf,
  } = evidence.members[0]?.files ?? {};
  const NONE = fileOf('/empty.pem', '');
  const withFiles = (serverCert = NONE, clientCa = NONE) =>
    createCluster([BLANK], { files: [{}, { 'server-cert': serverCert, 'client-ca': clientCa }] });

  it.each<[string, Candidate, Candidate, object]>([
    ['whose server their CA has signed', withFiles(otherLeaf), withFiles(server), { ca }],
    ['that trusts their CA', withFiles(NONE, otherCa), withFiles(NONE, ca), { ca }],
    ['that accepts their certificate', withFiles(NONE, ca), withFiles(NONE, otherCa), { certificate: otherLeaf }],
    [
      'that fits both of them',
      withFiles(otherLeaf, otherCa),
      withFiles(server, otherCa),
      { ca, certificate: otherLeaf },
    ],
  ])('select the cluster %s', (_, first, second, client) => {
    expect(select([first, second], { client })).toEqual([1]);
  });
});
