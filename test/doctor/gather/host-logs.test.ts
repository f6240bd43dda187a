import { gzipSync as gzip } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { listLoggedPeers, parseLogs, selectLastStarts } from '../../../src/doctor/gather/host-logs.ts';

describe('the log of a host', () => {
  const at = (seconds: number, tag: string, text: string) =>
    `2026-01-02T10:00:${String(seconds).padStart(2, '0')}+0100 pi1 ${tag}[1]: ${text}`;
  const attempt = (second: number, error: string) => [
    at(second, 'systemd', 'Starting etcd.service - etcd...'),
    at(
      second,
      'etcd',
      `{"level":"fatal","ts":"2026-01-02T09:00:0${second}Z","caller":"etcdmain/etcd.go:1","msg":"${error}"}`,
    ),
    at(second, 'systemd', 'etcd.service: Main process exited, code=exited, status=1/FAILURE'),
  ];
  it('contains only the last starts of the service', () => {
    const text = [...attempt(1, 'old'), ...attempt(3, 'new'), ...attempt(5, 'new')].join('\n');
    expect(selectLastStarts(text, 2)).not.toContain('old');
    expect(selectLastStarts(text, 2).match(/new/g)).toHaveLength(2);
    expect(selectLastStarts(text, 1).match(/new/g)).toHaveLength(1);
    expect(selectLastStarts('no start in it', 1)).toBe('no start in it');
  });
  it('contains only etcd’s last start if it is a file', () => {
    const begin = (name: string) =>
      `{"level":"info","ts":"2026-01-02T09:00:00Z","msg":"etcd-version: ${name}"}\n{"level":"info","ts":"2026-01-02T09:00:00Z","msg":"starting an etcd server"}\n`;
    const end = '{"level":"info","ts":"2026-01-02T09:00:00Z","msg":"closed etcd server"}\n';
    expect(selectLastStarts(`${begin('a')}x\n${end}${begin('b')}y`, 1)).toMatch(/^\{.*starting an etcd server"\}\ny$/);
  });
  it('has the first and last time of a repeated line', () => {
    const line = (second: number) =>
      at(
        second,
        'etcd',
        `{"level":"warn","ts":"2026-01-02T09:00:0${second}.000Z","msg":"rejected connection","remote-addr":"10.0.0.1:4${second}000","error":"EOF"}`,
      );
    const data = gzip([line(1), line(2), line(4)].join('\n'));
    const { lines, broken } = parseLogs(
      [
        { name: 'etcd', kind: 'journal', data },
        { name: 'cut', kind: 'file', data: data.subarray(0, 20) },
      ],
      'pi1',
      true,
    );
    expect(lines).toMatchObject([
      { host: 'pi1', count: 3, at: Date.parse('2026-01-02T09:00:01Z'), lastAt: Date.parse('2026-01-02T09:00:04Z') },
    ]);
    expect(broken).toEqual(['cut']);
  });
});

describe('the last starts', () => {
  const [STARTING, STARTED, STOPPED] = ['Starting', 'Started', 'Stopped'].map(
    (word) => `Mar  1 10:00:00 pi1 systemd[1]: ${word} etcd`,
  );

  it.each([
    ['begin at the first mark of a start', ['old', STARTING, 'a', STARTED], 1],
    ['begin after a stop', [STARTING, STOPPED, STARTING, STARTED], 2],
    ['have marks 59 rows apart', ['old', STARTING, ...Array(58).fill('a'), STARTED], 1],
    ['have no marks 60 rows apart', ['old', STARTING, ...Array(59).fill('a'), STARTED], 61],
  ])('%s', (_, rows, from) => expect(selectLastStarts(rows.join('\n'), 1)).toBe(rows.slice(from).join('\n')));

  it.each([
    [true, ['c']],
    [false, ['b', 'c']],
  ])('are one if etcd runs, else two: %s', (isRunning, expected) => {
    const data = gzip([...'abc'].flatMap((name) => [STARTING, `E | raft: ${name}`, STOPPED]).join('\n'));
    const logs = [
      { name: 'etcd', kind: 'journal', data },
      { name: 'empty', kind: 'file', data: Buffer.alloc(0) },
    ];
    const { lines, broken } = parseLogs(logs, 'pi1', isRunning);
    expect([lines.flatMap(({ level, message }) => (level === 'error' ? message : [])), broken]).toEqual([expected, []]);
  });
});

it('takes the last member that a log names for an address, not that of an earlier cluster', () => {
  const rows = [
    'etcd[1]: added member aa [https://10.0.0.1:2380] to cluster 1',
    '{"msg":"added member","added-peer-id":"bb","added-peer-peer-urls":["http://10.0.0.1:2380"]}',
  ];
  const logs = [{ name: 'etcd', kind: 'journal', data: gzip(rows.join('\n')) }];
  expect(listLoggedPeers(logs)).toEqual([{ id: 'bb', peerUrls: ['http://10.0.0.1:2380'] }]);
});
