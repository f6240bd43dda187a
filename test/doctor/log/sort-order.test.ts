/** A failed start that is over ranks below today's fault, and one that goes on above it, whichever way the log is sorted. */

import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';

type Row = string | { level: string; msg: string; error?: string; name?: string };

const START: Row[] = [
  { level: 'info', msg: 'Running: ' },
  { level: 'info', msg: 'starting an etcd server' },
];
const SERVES: Row[] = [...START, { level: 'info', msg: 'ready to serve client requests' }];
const error = 'open nope.pem: no such file or directory';
/** This and the next are what etcd 3.6 logs. */
const LACKS_FILE: Row[] = [
  ...SERVES,
  { level: 'error', msg: 'registerGateway failed', error },
  { level: 'error', msg: 'setting up serving from embedded etcd failed.', error },
  { level: 'fatal', msg: 'listener failed', error },
];
const PANICS: Row[] = [
  ...START,
  { level: 'error', msg: 'both meta pages are invalid, meta0: invalid database, meta1: invalid database' },
  { level: 'panic', msg: 'failed to open database', error: 'invalid database' },
  'panic: failed to open database',
  'goroutine 127 [running]:',
  'go.etcd.io/etcd/server/v3/storage/backend.New(...)',
];
const REJECTS: Row = {
  level: 'warn',
  msg: 'rejected connection on client endpoint',
  error: 'tls: failed to verify certificate: x509: certificate signed by unknown authority',
};

/** The journal's clock is two hours ahead of etcd's. */
function formatRow(row: Row, second: number, host = 'pi1'): string {
  const at = Date.UTC(2026, 2, 1, 10, 0, second);
  const prefix = `Mar 01 ${new Date(at + 7_200_000).toISOString().slice(11, 19)} ${host} etcd[5]: `;
  if (typeof row === 'string') return prefix + row;
  const { level, ...rest } = row;
  return prefix + JSON.stringify({ level, ts: new Date(at).toISOString(), caller: 'embed/etcd.go:1', ...rest });
}

const repeat = (rows: Row[]): Row[] => Array.from({ length: 40 }, () => rows).flat();

it.each([
  ['a missing file that is back', [...LACKS_FILE, ...SERVES, REJECTS], 'wrong-ca'],
  ['a file that has gone', [...SERVES, REJECTS, ...LACKS_FILE], 'file-missing'],
  ['a panic that is over', [...PANICS, ...SERVES, REJECTS], 'wrong-ca'],
  ['a panic that is new', [...SERVES, REJECTS, ...PANICS], 'database-damaged'],
  ['many panics, and one after a start', [...repeat(PANICS), ...SERVES, REJECTS, ...PANICS], 'database-damaged'],
])('ranks %s', (_, rows, id) => {
  const texts = rows.map((row, index) => formatRow(row, index));
  for (const sorted of [texts, texts.toReversed()])
    expect(explainText(sorted.join('\n')).diagnosis.findings[0]?.id).toBe(id);
});

const formatLog = (rows: Row[], host: string, firstSecond = 0): string[] =>
  rows.map((row, index) => formatRow(row, firstSecond + index, host));
const FAILS = formatLog([...SERVES, REJECTS, ...LACKS_FILE], 'pi1');
const OTHER = formatLog([...SERVES, REJECTS], 'pi2', 60);

it.each([
  ['another member serves later in a log without names', [...FAILS, ...OTHER].map((row) => row.replace(/^.*?]: /, ''))],
  ['two reversed logs follow each other', [...FAILS.toReversed(), ...OTHER.toReversed()]],
  ['the clock was set back', [...formatLog(SERVES.slice(1), 'pi1', 3600), ...formatLog(LACKS_FILE, 'pi1')]],
])('keeps a failed start if %s', (_, texts) => {
  expect(explainText(texts.join('\n')).diagnosis.findings[0]?.id).toBe('file-missing');
});

/** As from `docker logs`: only the member's starts have its name. */
function formatNameless(...runs: [member: string, rows: Row[]][]): string {
  const rows = runs.flatMap(([name, run]) =>
    run.map((row) => (typeof row === 'object' && row === START[1] ? { ...row, name } : row)),
  );
  return rows.map((row, index) => formatRow(row, index).replace(/^.*?]: /, '')).join('\n');
}

describe.each([
  ['file-missing', LACKS_FILE],
  ['database-damaged', PANICS],
])('in a log without host names, %s', (id, crash) => {
  const findFirst = (...runs: [string, Row[]][]) => explainText(formatNameless(...runs)).diagnosis.findings[0]?.id;
  const works = [...SERVES, REJECTS];

  it('is over once the same member serves', () => {
    expect(findFirst(['pi1', crash], ['pi1', works])).toBe(findFirst(['pi1', works]));
    expect(findFirst(['pi1', works])).not.toBe(id);
  });

  it('goes on if another member serves, or may be the one that does', () => {
    expect(findFirst(['pi1', crash], ['pi2', works])).toBe(id);
    expect(findFirst(['pi1', crash.slice(START.length)], ['pi2', works])).toBe(id);
    expect(findFirst(['pi1', crash], ['pi2', works.slice(START.length)])).toBe(id);
    expect(findFirst(['pi1', crash], ['pi1', works], ['pi1', crash])).toBe(id);
  });
});
