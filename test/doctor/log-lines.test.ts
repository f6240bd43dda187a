/** Diagnoses each line of log-lines.txt on its own. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { explainText } from '../../src/doctor/explain-text.ts';
import { fatal, peer, rejected, status } from './log-samples.ts';
import { expectShortAnswer } from './short-answer.ts';

/** The log line around a text, by the column "logged by". */
const LOGGED: Readonly<Record<string, (text: string) => string>> = {
  '-': (text) => text,
  start: fatal,
  prober: peer,
  etcdctl: status,
  server: (text) => rejected(text),
  'client port': (text) => rejected(text, 'client'),
  'peer port': (text) => rejected(text, 'peer'),
  'own client': (text) => rejected(text, 'client', '127.0.0.1'),
  'unknown variable': (text) =>
    `{"level":"warn","msg":"unrecognized environment variable","environment-variable":"${text}"}`,
  'gRPC greeting': (text) =>
    `grpc: Server.Serve failed to create ServerTransport: connection error: desc = "transport: http2Server.HandleStreams received bogus greeting from client: \\"${text}\\""`,
};

const ROWS = readFileSync(new URL('log-lines.txt', import.meta.url), 'utf8')
  .split(/\r?\n/)
  .filter((row) => row !== '' && !row.startsWith('#'));

it.each(ROWS)('finds the cause of a log line: %s', (row) => {
  const [, id = '', mark, by = '', text = ''] = /^(.+?)([?!+])? \| (.+?) \| (.+)$/.exec(row) ?? [];
  const explained = explainText(LOGGED[by]?.(text.replaceAll(' ⏎ ', '\n')) ?? '');
  expectShortAnswer(explained);
  const { findings, harmless } = explained.diagnosis;
  const ids = findings.map((finding) => finding.id);
  if (id === 'none') expect([...findings, ...harmless]).toEqual([]);
  else if (id.startsWith('(')) {
    expect(ids).toEqual([]);
    expect(harmless.map((finding) => `(${finding.id})`)).toContain(id);
  } else if (mark === '?') {
    expect(ids).toEqual(expect.arrayContaining(id.split(', ')));
    for (const { certainty, decide = [] } of findings) {
      expect(certainty).toBe('possible');
      expect(decide).not.toEqual([]);
    }
  } else if (mark === '!') expect(ids).toEqual([id]);
  else if (mark === '+') expect(ids[0]).toBe(id);
  else {
    // A second cause would show the user a second fix for the same line.
    const others = findings.slice(1).filter(({ certainty }) => certainty !== 'possible');
    expect([ids[0], ...others.map((finding) => finding.id)]).toEqual([id]);
  }
});

it('finds possible causes for an ambiguous line beside a refused connection, as for each alone', () => {
  const ambiguous = new Map(
    ROWS.flatMap((row) => {
      const [, causes = '', by = '', text = ''] = /^([^|]+)\? \| (.+?) \| (.+)$/.exec(row) ?? [];
      return causes === '' ? [] : [[causes, LOGGED[by]?.(text.replaceAll(' ⏎ ', '\n')) ?? ''] as const];
    }),
  );
  const silent = [...ambiguous.values()]
    .map((text) => `${text}\ndial tcp 127.0.0.1:2379: connect: connection refused`)
    .filter((text) => explainText(text).diagnosis.findings.length === 0);
  expect(silent).toEqual([]);
});

it.each([
  [
    'a list of members',
    '|        ID        | STATUS  | NAME |\n+------------------+---------+------+\n| 8e9e05c52164694d | started | pi1  |',
  ],
  ['Patroni at work', '2024-03-22 14:19:22,095 INFO: no action. I am (pi1), the leader with the lock'],
])('finds nothing unknown in %s', (_what, text) => {
  expect(explainText(text).diagnosis).toMatchObject({ findings: [], unknown: { lines: [] } });
});

it('finds nothing wrong or unknown in a healthy start', () => {
  const text = [
    '{"level":"info","msg":"Running: ","args":["etcd","--name=pi1"]}',
    '{"level":"info","msg":"configuring peer listeners","listen-peer-urls":["https://10.0.0.11:2380"]}',
    '{"level":"info","msg":"starting with peer TLS","tls-info":"cert = /etc/etcd/peer.pem, key = /etc/etcd/peer-key.pem, client-cert-auth = true"}',
    '{"level":"warn","msg":"simple token is not cryptographically signed"}',
    '{"level":"info","msg":"f2e5dce677584999 became candidate at term 2"}',
    '{"level":"info","msg":"raft.node: f2e5dce677584999 elected leader f2e5dce677584999 at term 2"}',
    'raft2026/03/01 10:00:00 INFO: 1a switched to configuration voters=(1)',
    '{"level":"info","msg":"published local member to cluster through raft","publish-timeout":"7s"}',
    '{"level":"info","msg":"ready to serve client requests"}',
    '{"level":"info","msg":"serving client traffic securely","address":"10.0.0.11:2379"}',
    'https://10.0.0.11:2379 is healthy: successfully committed proposal: took = 10.76016ms',
  ].join('\n');
  expect(explainText(text).diagnosis).toMatchObject({ findings: [], unknown: { lines: [] } });
});
