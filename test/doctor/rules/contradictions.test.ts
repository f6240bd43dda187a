/** Each row: a fact that was printed after a fault’s line, and what it shows instead; undefined if the fault holds. */
import { expect, it } from 'vitest';
import type { Evidence, LogLine } from '../../../src/doctor/evidence.ts';
import type { Printed, PrintedCertificate, PrintedFile } from '../../../src/doctor/printed/types.ts';
import {
  alarmIsOff,
  certificateHasUsages,
  certificateIsValid,
  chainIsVerified,
  clientIsServed,
  clusterIsHealthy,
  diskHasSpace,
  type Exclusion,
  endedEtcdIsRunning,
  etcdIsRunning,
  fileIsReadable,
  folderIsWritable,
  hostHasAddress,
  memberIsListed,
  nameResolves,
  portIsFree,
  portIsOpen,
  refusingMemberIsHealthy,
} from '../../../src/doctor/rules/contradictions.ts';

type Shown = Partial<Printed>;
type Row = [title: string, shown: string | undefined, later: Shown | Shown[], lines?: Partial<LogLine>[]];

const VALUES = {
  file: '/a',
  path: '/var/lib/kv',
  address: '10.0.0.5:2380',
  name: 'kv',
  target: 'http://10.0.0.5:2379',
};

/** The first line is the suspect’s; the others stand beside it. */
function check(exclusion: Exclusion, name: string, rows: Row[]): void {
  it.each(rows)(`${name}: %s`, (...[, shown, later, given = [{}]]) => {
    const base = { host: 'pi1', program: 'etcd', message: '', error: '', fields: {}, count: 1, raw: '' } as const;
    const lines = given.map((each): LogLine => ({ ...base, ...each }));
    const printed = [later].flat().map((each): Printed => ({ command: '', end: 9, ...each }));
    const evidence: Evidence = { door: 'lines', at: 0, members: [], dials: [], lookups: [], gaps: [], lines, printed };
    const suspect = {
      id: '',
      certainty: 'likely' as const,
      hosts: [],
      evidence: [],
      values: VALUES,
      lines: lines.slice(0, 1),
    };
    expect(exclusion(printed, suspect, evidence)).toBe(shown);
  });
}

const file = (mode: number, owner: string, more: Partial<PrintedFile> = {}): Shown => ({
  files: [{ path: '/a', exists: true, mode, owner, ...more }],
});
check(fileIsReadable, 'a file', [
  ['that all may read', 'etcd’s user may read /a.', file(0o644, 'root')],
  ['that only root may read', undefined, file(0o600, 'root')],
  ['that its owner may not read', undefined, file(0o200, 'etcd')],
]);
check(folderIsWritable, 'a folder', [
  ['of etcd', '/var/lib/kv belongs to etcd’s user.', file(0o700, 'etcd', { path: '/var/lib/kv' })],
  ['of root', undefined, file(0o700, 'root', { path: '/var/lib/kv' })],
  ['that its owner may not change', undefined, file(0o500, 'etcd', { path: '/var/lib/kv' })],
]);

const disks = (used: Record<string, number>): Shown => ({
  disks: Object.entries(used).map(([mountedOn, usedPercent]) => ({ mountedOn, usedPercent })),
});
check(diskHasSpace, 'the nearest disk', [
  ['has space', '94 % of the disk at /var are used.', disks({ '/var': 94, '/var/lib/k': 99, '/': 99 })],
  ['is full', undefined, disks({ '/var': 95, '/': 10 })],
]);
check(hostHasAddress, 'the address', [['is there', 'The host has the address 10.0.0.5.', { addresses: ['10.0.0.5'] }]]);
check(nameResolves, 'the name', [
  ['is known', 'kv resolves to ::1.', { lookups: [{ name: 'kv', addresses: ['::1'] }] }],
]);

const listens = (port: number, process: string): Shown => ({ listeners: [{ address: '10.0.0.5', port, process }] });
check(portIsFree, 'the port in use', [
  ['is free', 'Nothing listens on port 2380.', listens(22, 'sshd')],
  ['is etcd’s', 'etcd itself listens on port 2380.', listens(2380, 'etcd')],
  ['is another program’s', undefined, listens(2380, 'nginx')],
  ['is not shown', undefined, {}],
]);
check(portIsOpen, 'the dialled port', [
  ['is open', 'etcd listens at 10.0.0.5:2379.', listens(2379, 'etcd')],
  [
    'is open without a name',
    'A program listens at 10.0.0.5:2379.',
    { listeners: [{ address: '10.0.0.5', port: 2379 }] },
  ],
  ['is closed', undefined, listens(2380, 'etcd')],
]);

const PEER = { raw: 'peerTLS: cert = /peer.pem, key = /key.pem' };
const CLIENT = { raw: 'ClientTLS: cert = /server.pem, key = /key.pem' };
const DIALS = { side: 'dialler', port: 'peer' } as const;
const ACCEPTS = { side: 'acceptor', port: 'client' } as const;
const ITSELF = { ...ACCEPTS, remote: '127.0.0.1', row: 1 };
const GATEWAY = { raw: 'grpc: addrConn.createTransport failed to connect to {127.0.0.1:2379}', row: 2 };
const verified = { verified: ['/other.pem', '/server.pem', '/peer.pem'] };
check(chainIsVerified, 'a verified file', [
  ['is presented to peers', 'openssl verifies /peer.pem.', verified, [DIALS, CLIENT, PEER]],
  ['is presented to a peer that dials', 'openssl verifies /peer.pem.', verified, [{ ...ACCEPTS, port: 'peer' }, PEER]],
  ['is presented at the client port', 'openssl verifies /server.pem.', verified, [{ side: 'dialler' }, CLIENT]],
  [
    'was refused by a client',
    'openssl verifies /server.pem.',
    verified,
    [{ ...ACCEPTS, error: 'remote error' }, CLIENT],
  ],
  ['is not that of a refused client', undefined, verified, [ACCEPTS, CLIENT]],
  [
    'is that of the gateway, which complains later',
    'openssl verifies /server.pem.',
    verified,
    [ITSELF, CLIENT, GATEWAY],
  ],
  ['is not that of a client after the gateway', undefined, verified, [{ ...ITSELF, row: 3 }, CLIENT, GATEWAY]],
  ['is not that of a client on another host', undefined, verified, [{ ...ITSELF, remote: 'pi2' }, CLIENT, GATEWAY]],
  ['says nothing of a line without a connection', undefined, verified, [{}, CLIENT]],
  ['is that of another host', undefined, verified, [DIALS, { ...PEER, host: 'pi2' }]],
  ['is one of two', undefined, verified, [DIALS, PEER, { raw: 'peerTLS: cert = /other.pem' }]],
]);

const shows = (...certificates: PrintedCertificate[]): Shown => ({ certificates });
const USABLE = 'The certificate /peer.pem is for servers and clients.';
check(certificateHasUsages, 'a certificate without limits', [
  ['is presented', USABLE, shows({ path: '/other.pem' }, { path: '/peer.pem', usages: [] }), [DIALS, PEER]],
  ['is named by the line', USABLE, shows({ path: '/peer.pem', usages: [] }), [{ raw: 'bad: /peer.pem' }]],
  ['is not known to have none', undefined, shows({ path: '/peer.pem' }), [DIALS, PEER]],
  ['is of no known file', undefined, shows({ usages: [] })],
]);

const [JANUARY, MARCH, MAY] = ['01', '03', '05'].map((month) => Date.parse(`2025-${month}-01`)) as [
  number,
  number,
  number,
];
const EXPIRED = { raw: 'current time is after 2025-01-01T00:00:00Z' };
const renewed = (notBefore: number, notAfter: number) =>
  shows({ path: '/a', notAfter: JANUARY }, { path: '/a', notBefore, notAfter });
const VALID = 'The certificate /a is valid until 2025-05-01T00:00:00Z.';
check(certificateIsValid, 'a certificate', [
  ['is valid from the time of the line', VALID, renewed(MARCH, MAY), [{ ...EXPIRED, at: MARCH }]],
  ['is renewed beside another one', VALID, [renewed(MARCH, MAY), shows({ path: '/b' })], [{ ...EXPIRED, at: MARCH }]],
  ['ends at the time of the line', undefined, renewed(JANUARY, MARCH), [{ ...EXPIRED, at: MARCH }]],
  ['is renewed, at an unknown time', undefined, renewed(0, MAY), [EXPIRED]],
  ['has another end than the refused one', undefined, shows({ notAfter: MAY }), [{ ...EXPIRED, at: MARCH }]],
  [
    'has become valid by the printed time',
    VALID,
    [shows({ path: '/a', notBefore: MARCH, notAfter: MAY }), { time: MARCH }],
    [{ raw: 'current time is before 2025-03-01T00:00:00Z', at: JANUARY }],
  ],
]);

const health = (url: string, isHealthy = true, more: Shown = {}): Shown => ({ health: [{ url, isHealthy }], ...more });
const listed = (count: number): Shown => ({
  memberList: Array.from({ length: count }, () => ({
    id: '1',
    name: 'a',
    peerUrls: [],
    clientUrls: [],
    isLearner: false,
  })),
});
const ALL = health('pi1:2379', true, { command: 'etcdctl endpoint health --cluster' });
const WELL = 'etcd is healthy at pi1:2379.';
const [BOTH, LOCAL] = ['etcd is healthy at pi1:2379 and pi1:4001.', 'localhost:2379'];
check(clusterIsHealthy, 'a healthy cluster', [
  ['answers etcdctl', WELL, ALL, [{ program: 'etcdctl' }]],
  ['answers no other client', undefined, ALL, [{ program: 'go' }]],
  ['answers no member that dials a peer', undefined, ALL, [{ ...DIALS, remote: 'pi2' }]],
  ['answers a member that dials no known peer', WELL, ALL, [DIALS]],
  ['answers a member that is dialled', WELL, ALL, [{ side: 'acceptor', port: 'peer', remote: 'pi2' }]],
  ['answers a member that dials a client port', WELL, ALL, [{ side: 'dialler', port: 'client', remote: 'pi2' }]],
  ['is not shown by one endpoint of an unknown number', undefined, health('pi1:2379')],
  ['is shown by the only member of the last list', WELL, [listed(2), listed(1), health('pi1:2379')]],
  ['is shown by the newest answer', WELL, [health('pi1:2379', false), ALL]],
  ['is shown by two ports of a member', BOTH, [ALL, health('pi1:4001')]],
  [
    'is not shown by one of two hosts',
    undefined,
    [ALL, health(LOCAL, false, { host: 'pi2' }), health(LOCAL, true, { host: 'pi3' })],
  ],
]);

const ASKS = { program: 'etcdctl', target: 'pi1:2379' } as const;
check(clientIsServed, 'a client', [
  ['is served where it failed', WELL, ALL, [ASKS]],
  ['is not etcdctl', undefined, ALL, [{ ...ASKS, program: 'go' }]],
  ['is served without its checks', undefined, { ...ALL, command: 'etcdctl --insecure-skip-tls-verify' }, [ASKS]],
  ['is served at another port', undefined, health('pi1:4001'), [ASKS]],
  ['is served on another host', undefined, health(LOCAL, true, { host: 'pi2' }), [{ ...ASKS, target: LOCAL }]],
]);

const refuses = (remote: string): Partial<LogLine> => ({ side: 'acceptor', port: 'peer', remote });
check(refusingMemberIsHealthy, 'a healthy member', [
  ['has refused all its peers', WELL, [listed(3), ALL], [refuses('pi2'), refuses('pi3')]],
  [
    'has refused one for another reason',
    undefined,
    [listed(3), ALL],
    [refuses('pi2'), { ...refuses('pi3'), error: 'EOF' }],
  ],
  ['has refused one as a client', undefined, [listed(3), ALL], [refuses('pi2'), { ...refuses('pi3'), port: 'client' }]],
  ['is one of two that refuse', undefined, [listed(3), ALL], [refuses('pi2'), { ...refuses('pi3'), host: 'pi2' }]],
  ['has refused one of two', undefined, [listed(3), ALL], [refuses('pi2')]],
]);

const runs = (...names: string[]): Shown => ({ services: names.map((name) => ({ name, isRunning: true })) });
check(etcdIsRunning, 'etcd', [
  ['runs as one service', 'The service is running (kv).', runs('kv')],
  ['runs as two services', 'The service is running.', runs('kv', 'kv2')],
  ['answers itself', WELL, ALL],
  ['answers on another host', undefined, health('pi2:2379')],
]);
check(endedEtcdIsRunning, 'a running etcd', [
  ['had ended', 'The service is running (kv).', runs('kv'), [{ level: 'fatal' }]],
  ['had only warned', undefined, runs('kv'), [{ level: 'warn' }]],
  ['had failed to connect', undefined, runs('kv'), [{ ...DIALS, level: 'error' }]],
]);
check(alarmIsOff, 'an alarm', [
  ['is gone from the last list', 'No alarm is raised.', [{ alarms: ['NOSPACE'] }, { alarms: [] }]],
]);

const named = (name: string): Shown => ({
  memberList: [{ id: '1', name, peerUrls: [], clientUrls: [], isLearner: false }],
});
check(memberIsListed, 'the last list', [
  ['has the member that the line names', 'The member list has kv, which is started.', [named('old'), named('kv')]],
  ['has the member that logged it', 'The member list has pi1, which is started.', named('pi1')],
  ['has another member', undefined, named('pi2')],
]);
