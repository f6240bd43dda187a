/** Logs of healthy members: errors during a start or stop are over. */

import { describe, expect, it } from 'vitest';
import type { LogLine } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { dropRecovered } from '../../../src/doctor/log/recovered.ts';

const line = (msg: string, fields: Record<string, unknown> = {}, level = 'warn'): string =>
  JSON.stringify({ level, ts: '2026-03-01T10:00:00.1Z', caller: 'rafthttp/x.go:1', msg, ...fields });
const peer = (id: string, msg: string, error?: string): string =>
  line(msg, { 'remote-peer-id': id, ...(error !== undefined && { error }) });
const REFUSED = 'dial tcp 10.0.0.13:2380: connect: connection refused';

const START = [
  line('Running: ', { args: ['etcd'] }, 'info'),
  line('1a is starting a new election at term 1', {}, 'info'),
  peer('2b', 'prober detected unhealthy status', REFUSED),
  line('failed to publish local member to cluster through raft', { error: 'etcdserver: request timed out' }),
  peer('2b', 'established TCP streaming connection with remote peer'),
  line('ready to serve client requests', {}, 'info'),
  line('failed to reach the peer URL', { 'remote-member-id': '3c', error: REFUSED }),
  line('leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk'),
  peer('3c', 'established TCP streaming connection with remote peer'),
  // The prober’s last result, before it asks again.
  peer('3c', 'prober detected unhealthy status', REFUSED),
];
const STOP = [
  line('received signal; shutting down', { signal: 'terminated' }, 'info'),
  peer('2b', 'lost TCP streaming connection with remote peer', 'EOF'),
  line('failed to reach the peer URL', { 'remote-member-id': '3c', error: REFUSED }),
  line('closed etcd server', {}, 'info'),
];
const LOST = [
  peer('3c', 'lost TCP streaming connection with remote peer', 'EOF'),
  peer('3c', 'prober detected unhealthy status', REFUSED),
];
const findingsOf = (rows: readonly string[]): string[] =>
  explainText(rows.join('\n')).diagnosis.findings.map(({ id }) => id);

describe('explainText', () => {
  it.each([
    ['a start', START],
    ['a start and a stop', [...START, ...STOP]],
    ['a restart', [...START, ...STOP, ...START]],
    [
      'starts and stops of two hosts',
      ['pi1', 'pi2'].flatMap((host) => [...START, ...STOP].map((row) => `${host}: ${row}`)),
    ],
    ['another member’s restart', [...LOST, peer('3c', 'established TCP streaming connection with remote peer')]],
    [
      'a leader’s restart',
      [line('raft.node: 1a lost leader 3c at term 4'), line('raft.node: 1a elected leader 2b at term 4')],
    ],
    ['a busy moment', [line('apply request took too long', { took: '131.12ms' })]],
  ])('ignores temporary errors in the log of %s', (_what, rows) => {
    expect(findingsOf(rows)).toEqual([]);
  });

  it('reports a lasting error even if the log ends with a stop', () => {
    const lasting = Array.from({ length: 9 }, () => peer('3c', 'prober detected unhealthy status', REFUSED));
    expect(findingsOf([...START, ...lasting, ...STOP])).toContain('member-down');
  });

  it('reports a member that stops after it was connected', () => {
    expect(findingsOf([...START, ...LOST])).toContain('member-down');
    expect(explainText([...START, ...LOST].join('\n')).diagnosis.findings[0]?.evidence.join()).toContain(REFUSED);
  });

  it('reports a member that is lost and back again and again', () => {
    const rows = [
      peer('3c', 'peer became inactive (message send to peer failed)'),
      peer('3c', 'established TCP streaming connection with remote peer'),
    ];
    expect(findingsOf(Array.from({ length: 20 }, (_, index) => rows[index % 2] ?? ''))).toContain('member-down');
  });

  it('reports an error that lasts after a start, however many forms its line has', () => {
    const forms = Array.from({ length: 150 }, (_, index) =>
      line('failed to reach the peer URL', { address: `https://a/${index}`, 'remote-member-id': '4d', error: REFUSED }),
    );
    const connected = peer('4d', 'established TCP streaming connection with remote peer');
    expect(findingsOf([...forms.slice(0, 100), ...START, connected, ...forms.slice(100)])).toContain('member-down');
  });

  it('reports a failed start above an older one that succeeded', () => {
    const at = (time: string, row: string): string => row.replace('10:00:00', time);
    const error = 'listen tcp 10.0.0.1:2380: bind: address already in use';
    const failed = [line('Running: ', {}, 'info'), line('discovery failed', { error }, 'fatal')];
    const [newer, older] = [failed.map((row) => at('11:00:00', row)), START.map((row) => at('09:00:00', row))];
    expect(findingsOf([...newer, ...older])).toContain('port-in-use');
    expect(findingsOf([...older, ...newer, ...START.map((row) => at('12:00:00', row))])).toEqual([]);
  });

  it.each([
    [6, true],
    [7, false],
  ])('takes a leader that is lost and elected %i times for restarts: %s', (count, isOver) => {
    const election = [line('1a lost leader 2b at term 2'), line('1a elected leader 2b at term 3', {}, 'info')];
    expect(findingsOf(Array.from({ length: count }, () => election).flat()).length === 0).toBe(isOver);
  });

  it('reports an error after a stop and a new start, although another stop follows', () => {
    const failed = line('failed to reach the peer URL', { 'remote-member-id': '4d', error: REFUSED });
    const [signal = '', , , closed = ''] = STOP;
    expect(findingsOf([signal, failed, closed])).toEqual([]);
    expect(findingsOf([signal, ...START, failed, closed])).toContain('member-down');
  });

  it('reports a refused certificate although the members are connected', () => {
    const error = 'x509: certificate is valid for 10.0.0.1, not 10.0.0.13';
    const row = peer('2b', 'prober detected unhealthy status', error);
    expect(findingsOf([row, ...START, ...STOP])).toEqual(['peer-san-missing']);
  });
});

describe('dropRecovered', () => {
  const [START, SERVE, STOP, END] = [
    'Running: a',
    'serving client traffic',
    'received signal; shutting down',
    'closed etcd server',
  ];
  const [LOST, BACK] = ['peer 1a1a1a1a became inactive', 'peer 1a1a1a1a became active'];
  const FATAL = { message: 'failed', level: 'fatal' } as const;
  type Given = string | Partial<LogLine>;

  const at = (message: string, time: number) => ({ message, at: time });

  it.each<[string, Given[], number[]]>([
    ['a failed start before a good one', [FATAL, START, SERVE], [0]],
    ['a failed start after a good one', [START, SERVE, FATAL], []],
    ['a failed start alone', [FATAL], []],
    ['a failed start that is later by its time', [{ ...FATAL, at: 2 }, START, at(SERVE, 1)], []],
    ['a start that is later by its time', [FATAL, at(START, 2), at(SERVE, 1)], []],
    ['systemd’s other time zone', [{ ...FATAL, program: 'systemd', at: 2 }, START, at(SERVE, 1)], [0]],
    ['another process that served', [FATAL, SERVE, START], []],
    ['an error in a field', [START, { message: 'failed', error: 'EOF' }, SERVE], [1]],
    ['errors that do not pass', [START, 'no such file', 'x509: EOF', SERVE], []],
    ['a peer that is back', [LOST, 'peer 2b2b2b2b became inactive', BACK], [0]],
    ['a peer in a field', [{ message: 'EOF', fields: { 'peer-id': '1a1a1a1a' } }, BACK], [0]],
    ['a peer lost six times', [...Array(6).fill(LOST), BACK], [0, 1, 2, 3, 4, 5]],
    ['a peer lost seven times', [...Array(7).fill(LOST), BACK], []],
    ['an election', ['lost leader', 'elected leader'], [0]],
    ['an election before serving', [START, 'elected leader', 'lost leader', SERVE], [2]],
    ['endless elections', [...Array(7).fill('lost leader'), 'elected leader'], []],
    ['a loss just before a stop', ['EOF', { message: 'failed', error: 'lost TCP' }, STOP, 'EOF', END], [1, 3]],
    ['a stop that does not end', [STOP, 'EOF'], []],
    ['a start after a stop', [STOP, START, 'EOF', END], []],
    ['a late probe', [BACK, 'health check for peer 1a1a1a1a: EOF'], [1]],
    ['five slow requests', [START, SERVE, ...Array(5).fill('took too long')], [2, 3, 4, 5, 6]],
    ['six slow requests', [START, SERVE, ...Array(6).fill('took too long')], []],
  ])('drops what is over of %s', (_, given, dropped) => {
    const lines = given.map(
      (each): LogLine => ({
        program: 'etcd',
        message: '',
        error: '',
        fields: {},
        count: 1,
        raw: String(each),
        ...(typeof each === 'string' ? { message: each } : each),
      }),
    );
    for (const [index, each] of lines.entries()) each.rows = [index];
    const kept = dropRecovered(lines);
    expect(lines.flatMap((each, index) => (kept.includes(each) ? [] : index))).toEqual(dropped);
  });
});
