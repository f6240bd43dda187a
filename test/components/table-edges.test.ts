/** Tables and details of clusters, members and certificates with long texts, and at the limits of their values. After a change: npx vitest run test/components/table-edges.test.ts -u */
import { expect, test } from 'vitest';
import {
  renderCertificate,
  renderFact,
  renderFingerprint,
} from '../../components/features/certs/certificate-details.ts';
import {
  renderCertificateDetail,
  renderCertificateTable,
  renderWarnings,
  sortWorstFirst,
} from '../../components/features/certs/certificate-table.ts';
import { renderMemberTable } from '../../components/features/members/table.ts';
import { toTexts } from '../../components/lines.ts';
import {
  type HealthView,
  isFullyHealthy,
  renderHealthBody,
  renderHealthTitle,
  renderMemberTitle,
} from '../../components/screens/health-lines.ts';
import { renderClusters, renderSelectedCluster, type SavedCluster } from '../../components/screens/home-lines.ts';
import { renderMember } from '../../components/screens/member-lines.ts';
import { renderEntries } from '../../components/screens/menu-screen.tsx';
import { flatten } from '../../src/base/nested.ts';
import { formatMoment } from '../../src/base/time.ts';
import type { ProfileStatus } from '../../src/health/status.ts';
import type { ClusterHealth, MemberHealth } from '../../src/health/types.ts';
import type { CertificateInfo } from '../../src/pki/types.ts';
import { CLUSTER, DAY, FINGERPRINT, NOW, row, toLoadedProfile } from '../terminal/fixtures/cluster.ts';
import { fakeHealth, fakeMember } from '../terminal/fixtures/health.ts';
import { fill, joinCases, markRows } from './marked.ts';

const view = (health: ClusterHealth | undefined, cells: number): HealthView => ({
  ...{ title: 'lab', health, history: new Map(), paused: false },
  ...{ time: '14:02:31', chosen: 0, cells },
});
const ONE = fakeHealth([fakeMember('pi1')]);
const INFO = row('pi1', 'server', 300).info as CertificateInfo;

test('the health pane is as in the file', async () => {
  const title = (cells: number) => renderHealthTitle(view(ONE, cells));
  const body = (health: ClusterHealth, cells: number) => renderHealthBody(view(health, cells));
  const member = fakeMember(fill(22), { lag: 1, daysLeft: 0 });
  const worked = { ...ONE, lastWorkedLines: [`The hosts last saved the data at ${formatMoment(NOW)}.`] };
  await expect(
    joinCases({
      'before the first sample': [renderHealthTitle(view(undefined, 80)), renderHealthBody(view(undefined, 80))],
      'the title in 72 and 71 columns': [title(72), title(71)],
      'in 40 and 39': [title(40), title(39)],
      'in 45 and 44 with a long name': [45, 44].map((cells) =>
        renderHealthTitle({ ...view(ONE, cells), title: fill(12) }),
      ),
      'the title of the second member': renderMemberTitle(
        { ...view(fakeHealth([member, member, member]), 80), chosen: 1 },
        fakeMember('pi2', { role: 'learner' }),
      ),
      'a long name, one entry behind, on the last day': [100, 80, 72, 60].map((cells) =>
        body(fakeHealth([member]), cells),
      ),
      'a warning of the cluster alone': body({ ...ONE, remarks: [fill(60)] }, 60),
      'a warning beside a long name': body(fakeHealth([{ ...member, remarks: [fill(40)] }]), 120),
      'the last snapshot': [72, 71, 58, 57, 56].map((cells) => flatten(body(worked, cells)).slice(-2)),
    }),
  ).toMatchFileSnapshot('table-edges-health.txt');
});

test.each<[string, ClusterHealth, boolean]>([
  ['nothing to report', ONE, true],
  ['a member less', { ...ONE, state: 'degraded' }, false],
  ['a warning', { ...ONE, remarks: ['Versions differ.'] }, false],
  ['a warning of one member', fakeHealth([fakeMember('pi1'), fakeMember('pi2', { remarks: ['slow'] })]), false],
])('a cluster with %s is fully healthy or not', (_case, health, expected) => {
  expect(isFullyHealthy(health)).toBe(expected);
});

test('the page of a member is as in the file', async () => {
  const page = (member: MemberHealth, latencies: number[] = []) =>
    renderMember({ member, latencies, recorded: [], cells: 50 });
  const sample = { raftAppliedIndex: 13_294, dbBytes: 1000, dbInUseBytes: 1000, memberId: '255', clusterId: '4096' };
  await expect(
    joinCases({
      'one entry behind, with a full database': page(
        fakeMember('pi1', { lag: 1, remarks: [fill(50)] }, sample),
        [1, 2],
      ),
      'an alarm': page(fakeMember('pi1', {}, { alarms: ['CORRUPT'] })),
    }),
  ).toMatchFileSnapshot('table-edges-member.txt');
});

test('the page of a member has its own installed certificates, and warns if it presents another one', () => {
  const other = { ...INFO, fingerprint: 'SHA256:01' };
  const recorded = [
    { member: 'pi1', use: 'server' as const, certificate: other },
    { member: 'pi1', use: 'peer' as const, certificate: INFO },
    { member: 'pi2', use: 'peer' as const, certificate: other },
  ];
  const member = fakeMember('pi1', {}, { chain: [INFO], at: NOW });
  const texts = toTexts(renderMember({ member, latencies: [], recorded, cells: 200 }));
  expect(texts.filter((text) => /certificate|▲/.test(text))).toEqual([
    ' Server certificate, as presented',
    ' Server certificate, as installed',
    '   ▲ The member presents a different one: it was renewed elsewhere, or is not the file installed from here.',
  ]);
});

test('the table of members is as in the file', async () => {
  const hosts = [
    { name: `pi1${fill(23)}`, address: '10.0.11.1', zone: fill(18), dnsNames: [`${fill(46)}.home`] },
    ...[2, 3, 4].map((number) => ({ name: `pi${number}`, address: `10.0.${number}1.1` })),
  ];
  const { profile } = toLoadedProfile({ ...CLUSTER, addressing: 'ip', hosts });
  const value = fakeHealth([
    fakeMember('pi2', { role: 'unknown' }),
    fakeMember('pi3', { up: false }),
    fakeMember('pi4', { role: 'learner' }),
  ]);
  const cases = [150, 130, 80, 60].map((cells) => [`${cells} columns`, renderMemberTable(profile, { value }, cells)]);
  await expect(joinCases(Object.fromEntries(cases))).toMatchFileSnapshot('table-edges-members.txt');
});

test('the table of members has no zones if no host has one, and never cuts a URL', () => {
  const { profile } = toLoadedProfile({ ...CLUSTER, addressing: 'ip', hosts: [{ name: 'pi1', address: '10.0.11.1' }] });
  expect([65, 64].map((cells) => toTexts(renderMemberTable(profile, {}, cells))[1])).toEqual([
    ' pi1     10.0.11.1  · asking    none       https://10.0.11.1:2379',
    ' pi1     10.0.11.1  · asking    none',
  ]);
});

test('saved clusters are as in the file', async () => {
  const saved = (name: string, status: Partial<ProfileStatus>): SavedCluster => ({
    ...{ name, hosts: 3, topology: 'external' },
    status: { state: 'healthy', text: '3 of 3 up', ...status },
  });
  const today = { expiry: { daysLeft: 0, whose: 'pi1/peer' } };
  const clusters = [saved(fill(26), today), saved('lab', { expiry: { daysLeft: 99, whose: 'CA' } })];
  const cases = [115, 110, 109, 71].map((cells) => [`${cells} columns`, renderClusters(clusters, 1, cells)]);
  await expect(
    joinCases({
      ...Object.fromEntries(cases),
      'a long status': renderClusters([saved('lab', { text: `3 of 3 up, ${fill(30)}` })], 0, 50),
      'the last day': renderSelectedCluster(saved('lab', { ...today, remark: fill(60) }), 60),
      'a long name of a certificate': renderSelectedCluster(
        saved('lab', { expiry: { daysLeft: 9, whose: fill(60) } }),
        60,
      ),
      damaged: renderSelectedCluster({ ...saved('lab', {}), problem: fill(60) }, 60),
    }),
  ).toMatchFileSnapshot('table-edges-clusters.txt');
});

test('certificates are as in the file', async () => {
  const rows = [
    row(fill(22), `client ${fill(20)}`, 300, { issuer: fill(28), names: [fill(62)] }),
    row('pi1', 'metrics', 300),
  ];
  const facts = (...some: typeof rows) => renderWarnings('lab', { rows: some, failed: [] }, 80);
  const cases = [200, 130, 115, 100, 70].map((cells) => [
    `${cells} columns`,
    renderCertificateTable('lab', rows, 1, cells),
  ]);
  await expect(
    joinCases({
      ...Object.fromEntries(cases),
      'a valid CA beside a certificate that is due': facts(row('controller', 'CA', 300), row('pi1', 'peer', 9)),
      'as found': renderCertificateDetail(row('pi1', 'server', 300), 80, NOW),
      'a long fact': renderFact('names', fill(30), 40),
      'a fingerprint': [110, 109, 79, 78].map((cells) => renderFingerprint(FINGERPRINT, cells)),
    }),
  ).toMatchFileSnapshot('table-edges-certificates.txt');
});

test('an expired CA leads to the key that replaces it', () => {
  const facts = { rows: [row('controller', 'CA', -1)], failed: [] };
  expect(toTexts(renderWarnings('lab', facts, 80))).toEqual([expect.stringMatching(/: n replaces it\.$/)]);
});

test('certificates without a date follow those with one, in their order', () => {
  const [first, second] = ['a', 'b'].map((host) => row(host, 'server', 300, { daysLeft: undefined }));
  const dated = row('c', 'server', 300);
  for (const rows of [
    [first, second, dated],
    [dated, first, second],
  ])
    expect(sortWorstFirst(rows.flatMap((each) => each ?? [])).map(({ host }) => host)).toEqual(['c', 'a', 'b']);
});

test.each<[string, Partial<CertificateInfo>, string]>([
  ['its last day', { notAfter: NOW + 1 }, '{warn|▲ '],
  ['a near end', { notAfter: NOW + 9 * DAY }, '{warn|▲ 9 days left}'],
  ['a short life', { notBefore: NOW - DAY, notAfter: NOW + 9 * DAY }, '{dim|9 days left}'],
  ['a start in the future', { notBefore: NOW + DAY }, '{bad|2026-05-05 12:00 UTC}'],
  ['another use', { extendedKeyUsage: ['codeSigning'] }, 'ecdsa-p256, for codeSigning'],
])('the details of a certificate show %s', (_case, more, expected) => {
  expect(markRows(renderCertificate({ ...INFO, ...more }, 80, NOW)).join('\n')).toContain(expected);
});

test.each<[number, string | undefined, string]>([
  [21, 'o', ' {accent|❯ }{*|Open}   {accent|o}  {dim|one, two}'],
  [20, 'o', ' {accent|❯ }{*|Open}   {accent|o}  {dim|one}'],
  [18, undefined, ' {accent|❯ }{*|Open}   {dim|one, two}'],
  [17, undefined, ' {accent|❯ }{*|Open}   {dim|one}'],
  [12, undefined, ' {accent|❯ }{*|Open}   {dim|one, two, three}'],
])('a menu of %i columns with the key %s has the clauses that fit', (cells, key, expected) => {
  expect(markRows(renderEntries([{ title: 'Open', detail: 'one, two, three', key }], 0, cells))).toEqual([expected]);
});
