/** Each limit after which a line is over, from both sides. Times are milliseconds before the inspection. */
import { describe, expect, it } from 'vitest';
import { dropOutdatedLines } from '../../../src/doctor/engine/outdated-lines.ts';
import type { Evidence, LogLine, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { down } from './break.ts';
import { healthy, NOW } from './healthy.ts';

type Alter = (pi1: MemberEvidence, evidence: Evidence) => void;
type Row = [what: string, limit: number, line: Partial<LogLine>, alter?: Alter];

/** Whether a line of pi1 is kept that was logged for a minute, and for the last time so long ago. */
async function isKept(age: number, line: Partial<LogLine>, ...changes: (Alter | undefined)[]): Promise<boolean> {
  const { evidence } = await healthy();
  const [pi1] = evidence.members;
  if (pi1 === undefined) throw new Error('no member');
  delete pi1.clock;
  for (const alter of changes) alter?.(pi1, evidence);
  const times = { at: NOW - age - 60_000, lastAt: NOW - age };
  const usual = { host: 'pi1', program: 'etcd', message: 'a', error: '', fields: {}, raw: 'a', count: 3 } as const;
  return dropOutdatedLines({ ...evidence, lines: [{ ...usual, ...times, ...line }] }).lines.length === 1;
}

const started =
  (age: number, restarts = 0): Alter =>
  ({ process }) =>
    void Object.assign(process ?? {}, { startedAt: NOW - age, restarts });
const skewed =
  (skewMs: number, alter?: Alter): Alter =>
  (pi1, evidence) => {
    pi1.clock = { skewMs, errorMs: 1 };
    alter?.(pi1, evidence);
  };
const REFUSAL = { message: 'rejected connection' };

describe('in a healthy cluster', () => {
  const isWell: Alter = (_pi1, evidence) => {
    evidence.dials = evidence.dials.filter(({ stage }) => stage === 'ok');
  };

  it.each<Row>([
    ['any line', 30_000, {}],
    ['a line of a clock that is ahead', 25_000, {}, skewed(5000)],
    ['a line of a start', 17_000, {}, started(20_000)],
    ['a line of another member’s start', 22_000 - 10, { host: 'pi2' }, skewed(5000, started(20_000))],
    [
      'a line before a replay',
      10_000,
      {},
      (_pi1, evidence) => void Object.assign(evidence, { changedAt: NOW - 10_000 }),
    ],
  ])('%s is over after %i ms', async (_what, limit, line, alter) => {
    expect([await isKept(limit, line, isWell, alter), await isKept(limit + 1, line, isWell, alter)]).toEqual([
      true,
      false,
    ]);
  });

  it.each<[string, Partial<LogLine>, boolean]>([
    ['two occurrences', { count: 2 }, false],
    ['three within 4999 ms', { at: NOW - 4999 }, false],
    ['three within 5000 ms', { at: NOW - 5000 }, true],
    ['three without a time', { at: undefined, lastAt: undefined } as never, true],
  ])('%s are a fault: %j, %s', async (_what, line, kept) => {
    expect(await isKept(0, line, isWell)).toBe(kept);
  });
});

describe('beside a member that is down', () => {
  const isFaulty: Alter = (_pi1, evidence) => down(evidence, evidence.members[2] as MemberEvidence);
  const peer = (side: 'dialler' | 'acceptor', remote: string) => ({ side, port: 'peer', remote }) as const;

  it.each<Row>([
    ['a repeated line', 600_000, {}],
    ['a line of an earlier process', 20_000, {}, started(20_000)],
    ['a line before the last restart, 30 s ago', 30_001, {}, started(30_001, 4)],
    ['a line of a process that is restarted again and again', 600_000, {}, started(30_000, 4)],
    ['a line of systemd before the start', 600_000, { program: 'systemd' }, started(20_000)],
    ['a failed dial of that member', 90_000, peer('dialler', '10.0.20.13')],
    ['a refusal of an unknown host', 150_000, peer('acceptor', '10.0.20.99')],
    ['a failed dial that works now', 10_000, peer('dialler', '10.0.20.12')],
    ['a refusal of a member that is accepted now', 10_000, peer('acceptor', '10.0.20.12')],
    ['a single visit', 5000, { ...REFUSAL, at: NOW - 9999 }],
  ])('%s is over after %i ms', async (_what, limit, line, alter) => {
    expect([await isKept(limit, line, isFaulty, alter), await isKept(limit + 1, line, isFaulty, alter)]).toEqual([
      true,
      false,
    ]);
  });

  it.each<[string, Partial<LogLine>]>([
    ['a line that was not repeated', { count: 2 }],
    ['a line of the member that is down', { host: 'pi3' }],
  ])('%s stays', async (_what, line) => {
    expect(await isKept(3_600_000, line, isFaulty)).toBe(true);
  });
});

it('drops lines about a full database as soon as the alarm is cleared', async () => {
  const line = { raw: 'failed to apply request: etcdserver: no space' };
  const withAlarms =
    (...alarms: string[]): Alter =>
    ({ sample }) =>
      void Object.assign(sample ?? {}, { alarms });
  expect(await isKept(1000, line, withAlarms('NOSPACE'))).toBe(true);
  expect(await isKept(1000, line, withAlarms())).toBe(false);
});

describe('after a repair, while another member is still down', () => {
  const isDegraded: Alter = (_pi1, evidence) => {
    down(evidence, evidence.members[2] as MemberEvidence);
    evidence.dials = evidence.dials.filter(({ from }) => from !== 'pi3');
  };
  const error = 'tls: bad certificate';
  const rejection = { ...REFUSAL, side: 'acceptor', port: 'peer', error, raw: error } as const;
  const replacesFile: Alter = (_pi1, { members }) =>
    void Object.assign(members[2]?.files['peer-cert'] ?? {}, { changedAt: NOW - 5000 });

  it.each<[string, boolean, number, Partial<LogLine>]>([
    ['a rejection from before the peer’s new certificate', false, 6000, { ...rejection, remote: '10.0.20.13' }],
    ['a rejection from after it', true, 3000, { ...rejection, remote: '10.0.20.13' }],
    ['an earlier line that is not about TLS', true, 6000, { port: 'peer', remote: '10.0.20.13' }],
    ['a rejection of a peer that connects now', false, 3000, { ...rejection, remote: '10.0.20.12' }],
    ['a rejection that goes on although the files look right', true, 500, { ...rejection, remote: '10.0.20.12' }],
  ])('%s is kept: %s', async (_title, expected, age, line) => {
    expect(await isKept(age, line, isDegraded, replacesFile)).toBe(expected);
  });
});

it('drops slow requests of a member without a leader, but not its slow disk writes', async () => {
  const { evidence } = await healthy();
  down(evidence, evidence.members[2] as MemberEvidence);
  const messages = ['apply request took too long', 'slow fdatasync', '1a is starting a new election at term 2'];
  const usual = { host: 'pi1', program: 'etcd', error: '', fields: {}, count: 3, at: NOW } as const;
  const lines = messages.map((message) => ({ ...usual, message, raw: message }));
  expect(dropOutdatedLines({ ...evidence, lines }).lines).toEqual(lines.slice(1));
  expect(dropOutdatedLines({ ...evidence, lines: lines.slice(0, 2) }).lines).toHaveLength(2);
});
