/** The one-line summary of a saved cluster. */
import { describe, expect, test } from 'vitest';
import { findFirstExpiry, type ProfileStatus, summarizeStatus } from '../../src/health/status.ts';
import type { ClusterHealth, Sample } from '../../src/health/types.ts';
import type { CertificateInfo } from '../../src/pki/types.ts';
import type { ExpiryRow } from '../../src/plan/expiry-table.ts';
import { fakeHealth, fakeMember } from '../terminal/fixtures/health.ts';

const row = (host: string, certificate: string, daysLeft?: number): ExpiryRow => ({
  host,
  certificate,
  state: daysLeft === undefined ? 'missing' : 'due',
  names: [],
  ...(daysLeft !== undefined && { daysLeft }),
});

describe('findFirstExpiry', () => {
  const member = (daysLeft: number, tls: Sample['tls'] = 'verified') =>
    fakeHealth([fakeMember('pi1', { daysLeft }, { tls })]);
  test.each<[string, ExpiryRow[], ClusterHealth | undefined, daysLeft?: number, whose?: string]>([
    ['nothing if no expiry date is known', [row('pi1', 'server')], undefined],
    [
      'the host certificate that expires first',
      [row('pi1', 'server', 9), row('pi3', 'peer', 3)],
      undefined,
      3,
      'pi3: peer certificate',
    ],
    [
      'a client certificate on the controller',
      [row('controller', 'client root', 3)],
      undefined,
      3,
      'certificate for client root',
    ],
    ['the client CA', [row('controller', 'CA', 3)], undefined, 3, 'the CA'],
    ['the peer CA', [row('controller', 'peer CA', 3)], undefined, 3, 'the peer CA'],
    [
      'the certificate that a member presents, if it expires first',
      [row('pi1', 'peer', 9)],
      member(2),
      2,
      'pi1: server certificate',
    ],
    [
      'the recorded certificate if the presented one is not trusted',
      [row('pi1', 'peer', 9)],
      member(2, 'refused-by-us'),
      9,
      'pi1: peer certificate',
    ],
    [
      'the recorded certificate if both expire on the same day',
      [row('pi1', 'peer', 9)],
      member(9),
      9,
      'pi1: peer certificate',
    ],
  ])('returns %s', (_what, rows, health, daysLeft, whose) => {
    expect(findFirstExpiry(rows, health)).toEqual(daysLeft === undefined ? undefined : { daysLeft, whose });
  });
});

test('findFirstExpiry leaves out what a host has renewed by itself', () => {
  const info = { notBefore: 1 } as CertificateInfo;
  const health = fakeHealth([fakeMember('pi1', { daysLeft: 40 }, { chain: [{ ...info, notBefore: 2 }] })]);
  const rows = [{ ...row('pi1', 'peer', 9), info }];
  expect([false, true].map((renewsOnHosts) => findFirstExpiry(rows, health, renewsOnHosts)?.daysLeft)).toEqual([9, 40]);
});

describe('summarizeStatus', () => {
  const down = (name: string, failure: Sample['failure'], error = 'no response') =>
    fakeMember(name, { up: false, role: 'unknown' }, { failure, error, failedAt: 'tcp', tls: 'none' });
  const lost = (failure: Sample['failure']) =>
    fakeHealth([down('pi1', failure)], { state: 'unknown', up: 0, total: 1, mayFail: -1, quorum: 'nothing known' });
  const late = { daysLeft: -1, whose: 'pi3: peer certificate' };

  const well = fakeHealth([fakeMember('pi1')]);
  const slow = fakeHealth([fakeMember('pi1', { remarks: ['responding slowly'] })]);
  const mixed = fakeHealth([fakeMember('pi1'), down('pi2', 'refused')], { state: 'degraded', remarks: ['more'] });
  const noWay = { text: 'unreachable from here', members: undefined, expiry: late };
  test.each<[string, ClusterHealth, Partial<ProfileStatus>, Parameters<typeof summarizeStatus>[1]?]>([
    ['a healthy cluster', well, { state: 'healthy', text: '1 of 1 up' }],
    ['an expired certificate as degraded', well, { state: 'degraded', expiry: late }, late],
    ['no remark about a slow member of a healthy cluster', slow, { remark: undefined }],
    ['a remark about the whole cluster', { ...well, remarks: ['versions differ'] }, { remark: 'versions differ' }],
    [
      'the error of a failed member before other remarks',
      mixed,
      { remark: 'pi2: no response', members: { up: 1, of: 2, mayFail: 1 } },
    ],
    ['a cluster that does not answer', lost('timeout'), { state: 'unknown', ...noWay }, late],
    [
      'an untrusted server certificate',
      lost('server-certificate'),
      { state: 'unknown', text: 'identity not verified' },
    ],
    ['a refused client certificate', lost('client-certificate'), { state: 'unknown', text: 'client cert rejected' }],
    ['any other failure as unknown', lost('not-http'), { state: 'unknown', text: 'no information' }],
  ])('reports %s', (_what, health, expected, expiry) => {
    const status = summarizeStatus(health, expiry, true);
    for (const [key, value] of Object.entries(expected)) expect(status[key as keyof ProfileStatus]).toEqual(value);
    // What home has room for at 80 columns.
    expect(status.text.length).toBeLessThanOrEqual(24);
  });

  test('reports an unreachable cluster as new if its set-up was never finished', () => {
    expect(summarizeStatus(lost('timeout'), undefined, false)).toEqual({ state: 'new', text: 'setup incomplete' });
    expect(summarizeStatus(well, undefined, false).state).toBe('healthy');
  });
});
