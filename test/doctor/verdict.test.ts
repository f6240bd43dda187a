/** The verdict, its headline and its exit code, on evidence that the test writes. */

import { describe, expect, it } from 'vitest';
import { compareFindings } from '../../src/commands/doctor/fix/fix.ts';
import { getExitCode, toDiagnosisJson } from '../../src/commands/doctor/output/report.ts';
import { evaluateMembers } from '../../src/commands/doctor/services/doctor-report.ts';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { diagnoseEvidence } from '../../src/doctor/inspection.ts';
import { buildReportSections } from '../../src/doctor/report/render.ts';
import type { Finding } from '../../src/doctor/types.ts';
import { decideVerdict } from '../../src/doctor/verdict.ts';
import { caExtensions, POLICY_CONSTRAINTS } from '../pki/certificates.ts';
import { type Break, broken } from './clusters/break.ts';
import { all, crashed, fails, has, hasPart, logs, servesBelow, sets } from './clusters/changes.ts';
import { NOW } from './clusters/healthy.ts';

const inspect = async (...changes: Break[]) => diagnoseEvidence(await broken(all(...changes)));
const listIds = async (...changes: Break[]) => (await inspect(...changes)).diagnosis.findings.map(({ id }) => id);

const withoutRequests: Break = ({ evidence }) => {
  for (const member of evidence.members) member.sample = undefined;
};
const withoutEtcd: Break = ({ evidence }) => {
  const host = { name: 'db1', isAbsent: true, settings: [], unknownSettings: [], files: {}, addresses: [] };
  Object.assign(evidence, { source: 'endpoints', members: [host], dials: [], client: undefined });
};
const unread: Break = ({ evidence }) => {
  const host = { name: 'db1', settings: [], unknownSettings: [], files: {}, addresses: [] };
  Object.assign(evidence, { source: 'endpoints', members: [host], dials: [], client: undefined });
};

/** @param host undefined if it is the SSH login that needs the password */
const lacksPassword = (host: string | undefined): Break =>
  all(has({ host, sshError: 'no-terminal' }), ({ evidence }) => void Object.assign(evidence, { source: 'endpoints' }));

describe('a cluster without a finding', () => {
  it.each<[string, Break, string, string, string, number]>([
    ['serves', all(), 'works', 'ok', 'No problems found', 0],
    ['only completes handshakes', withoutRequests, 'unchecked', 'unknown', 'pi1, pi2', 0],
    ['has a member that was not asked', has({ sample: undefined }), 'unchecked', 'unknown', 'pi2 could not', 0],
    ['has a host without a login', has({ sshError: 'authentication' }), 'unchecked', 'unknown', 'login to pi2', 6],
    ['lacks a sudo password', has({ sshError: 'no-terminal' }), 'unchecked', 'unknown', 'login to pi2', 6],
    ['has a host without SSH', has({ sshError: 'connect' }), 'unchecked', 'unknown', 'login to pi2', 6],
    ['has an unknown host key', has({ sshError: 'host-key-unknown' }), 'unchecked', 'unknown', 'login to pi2', 6],
    ['has a withheld host', has({ sshError: 'host-withheld' }), 'unchecked', 'unknown', 'login to pi2', 0],
    ['has no profile and lacks a sudo password', lacksPassword('pi@pi2'), 'unchecked', 'unknown', 'login to pi2', 6],
    ['has no profile and a guessed login', lacksPassword(undefined), 'unchecked', 'unknown', 'login to pi2', 0],
    ['has a member that does not serve', hasPart('sample', { healthy: false }), 'fails', 'bad', 'pi2 fail', 5],
    [
      'has policy constraints',
      servesBelow({ extensions: [...caExtensions(), POLICY_CONSTRAINTS] }),
      'unchecked',
      'unknown',
      'chain',
      0,
    ],
    ['is not there', withoutEtcd, 'unchecked', 'unknown', 'No etcd', 6],
    ['is on a host that could not be read', unread, 'unchecked', 'unknown', 'db1', 6],
  ])('%s', async (_, change, result, mark, words, code) => {
    const inspection = await inspect(change);
    expect(toDiagnosisJson(inspection)).toMatchObject({ findings: [], verdict: { result } });
    expect(getExitCode(inspection.evidence, inspection.diagnosis)).toBe(code);
    expect(evaluateMembers(inspection) === 'sound').toBe(result === 'works');
    for (const full of [false, true]) {
      const [headline] = buildReportSections({ ...inspection, catalogue: CATALOGUE, environment: {}, full });
      expect(headline).toMatchObject({ mark, text: expect.stringContaining(words) });
    }
  });
});

it.each([
  ['request', 'passed', 'works'],
  ['request', 'skipped', 'unchecked'],
  ['handshake', 'passed', 'unchecked'],
])('a client without a finding, whose %s check is %s, has the verdict "%s"', async (id, state, result) => {
  const inspection = await inspect();
  Object.assign(inspection.diagnosis, { client: { verdict: 'works', checks: [{ id, state }] } });
  expect(decideVerdict(inspection).result).toBe(result);
});

it('calls a fault fixed only if its member serves', async () => {
  const before = await inspect(crashed);
  expect(compareFindings(before, await inspect())[0]).toMatch(/^✓/);
  expect(compareFindings(before, await inspect(has({ sample: undefined })))[0]).toMatch(/^\?/);
});

describe('a finding that is gone', () => {
  const OFF = '10.0.20.99';
  const listed = (name: string, address: string) => ({
    id: '1',
    name,
    peerUrls: [`https://${address}:2380`],
    clientUrls: [],
    isLearner: false,
  });
  const lists =
    (...more: ReturnType<typeof listed>[]): Break =>
    ({ evidence }) => {
      const memberList = [...evidence.members.map(({ name, addresses }) => listed(name, addresses[0] ?? '')), ...more];
      for (const member of evidence.members) member.memberList = memberList;
    };
  const withOffHost = lists(listed('pi4', OFF));
  const logsOffHost = logs(`dial tcp ${OFF}:2380: i/o timeout`);
  const isOwnProbe: Break = ({ evidence }) => void Object.assign(evidence.lines.at(-1) ?? {}, { isFromWizard: true });
  const losesEtcd = has({ isAbsent: true, sample: undefined, process: undefined, manager: undefined });
  const finding = (id: string, host: string): Finding => ({
    id,
    title: id,
    certainty: 'likely',
    hosts: [host],
    evidence: [],
    explanation: '',
    fix: { words: [], commands: [] },
  });
  async function check(change: Break, ...findings: Finding[]) {
    const { evidence, diagnosis } = await inspect(change);
    return { evidence, diagnosis: { ...diagnosis, findings } };
  }

  it.each<[string, string, Break, Break, string]>([
    ['names a serving member by its address', '10.0.20.12', lists(), lists(), '✓'],
    ['names a member that has left the cluster', OFF, withOffHost, lists(), '✓'],
    ['names a member that only the profile has lost', OFF, withOffHost, withOffHost, '?'],
    ['names an address that only a log has', OFF, logsOffHost, all(), '?'],
    ['names this computer by its address', OFF, all(logsOffHost, isOwnProbe), all(), '✓'],
    ['names a member whose etcd is gone', 'pi2', all(), losesEtcd, '?'],
    ['names a member whose process was not read again', 'pi2', all(), has({ process: undefined }), '?'],
    ['leaves a fault without a cause', 'pi2', all(), has({ cannotReach: ['pi3'] }), '?'],
  ])('%s', async (_, host, before, after, mark) => {
    expect(compareFindings(await check(before, finding('old', host)), await check(after))[0]?.[0]).toBe(mark);
  });

  it.each([
    ['pi2', '?'],
    ['pi3', '✓'],
  ])('of pi2 is followed by a new one of %s', async (host, mark) => {
    const [before, after] = [await check(all(), finding('old', 'pi2')), await check(all(), finding('new', host))];
    expect(compareFindings(before, after)[0]?.[0]).toBe(mark);
  });
});

it.each([
  ['http', 'advertised-client-url-wrong'],
  ['https', 'http-to-tls-port'],
])('explains plain HTTP to the TLS port of a lone member that advertises %s by %s', async (scheme, id) => {
  const isAlone: Break = ({ evidence, pi2 }) => {
    const dials = evidence.dials.filter(({ from, to }) => from === 'controller' && to === 'pi2');
    Object.assign(evidence, { members: [pi2], dials, client: undefined });
  };
  const chosenBy = scheme === 'http' ? 'member' : 'user';
  const dial = fails({ url: 'http://10.0.20.12:2379', chosenBy, stage: 'plain', plain: 'tls' });
  expect(await listIds(sets('advertise-client-urls', `${scheme}://10.0.20.12:2379`), dial, isAlone)).toEqual([id]);
});

describe('the log of a stopped member', () => {
  const loggedAt = NOW - 60_000;
  const log = (msg: string, error?: string) =>
    logs(JSON.stringify({ level: 'fatal', ts: new Date(loggedAt), msg, error }));

  it.each([
    ['rejected stream from remote peer because it was removed', false],
    ['the member has been permanently removed from the cluster', true],
  ])('with "%s" shows its removal: %s', async (message, isRemoved) => {
    expect((await listIds(crashed, log(message))).includes('member-removed')).toBe(isRemoved);
  });

  it.each([
    ['before', -30_000, true],
    ['after', 30_000, false],
  ])('is compared with data that was created %s the damage', async (_, offset, isDamaged) => {
    const data = hasPart('dataDir', { createdAt: loggedAt + offset });
    const ids = await listIds(crashed, data, log('discovery failed', 'walpb: crc mismatch'));
    expect(ids.includes('database-damaged')).toBe(isDamaged);
  });
});
