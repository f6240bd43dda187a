/** Saved clusters, and certificates of one, as screens show them. After a change: npx vitest run test/components/table-frames.test.ts -u */
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  renderCertificateDetail,
  renderCertificateTable,
  renderSource,
  renderWarnings,
  sortWorstFirst,
} from '../../components/features/certs/certificate-table.ts';
import { line, toTexts } from '../../components/lines.ts';
import {
  renderClusters,
  renderSavedHeading,
  renderSelectedCluster,
  type SavedCluster,
} from '../../components/screens/home-lines.ts';
import { renderMember } from '../../components/screens/member-lines.ts';
import type { CertificateFacts } from '../../components/services.ts';
import type { ProfileStatus } from '../../src/health/status.ts';
import type { ExpiryRow } from '../../src/plan/expiry-table.ts';
import { fakeMember } from '../terminal/fixtures/health.ts';
import { joinRows, listColours } from './draw.tsx';

const cluster = (name: string, status?: Partial<ProfileStatus>, more: Partial<SavedCluster> = {}): SavedCluster => ({
  name,
  hosts: 3,
  topology: 'external',
  ...(status && { status: { state: 'healthy', text: '3 of 3 up, 1 may fail', ...status } }),
  ...more,
});
const CLUSTERS: readonly SavedCluster[] = [
  cluster('attic', { expiry: { daysLeft: 300, whose: 'pi1/server' } }),
  cluster('barn', { expiry: { daysLeft: 1, whose: 'pi2/peer' }, remark: 'slow disk on pi1' }),
  cluster('cellar', { expiry: { daysLeft: 1, whose: 'pi2/peer', isShortLived: true }, remark: 'slow disk on pi1' }),
  cluster('den', {
    ...{ state: 'degraded', text: '2 of 3 up, none may fail', members: { up: 2, of: 3, mayFail: 0 } },
    ...{ expiry: { daysLeft: 5, whose: 'pi2/peer' }, remark: 'pi3 is down' },
  }),
  cluster('engine', { state: 'no-quorum', text: '1 of 3 up', expiry: { daysLeft: -2, whose: 'the CA' } }),
  cluster('flat', { state: 'unknown', text: 'no answer: a timeout' }),
  cluster('garage', { state: 'new', text: 'not set up yet' }, { topology: 'stacked', hosts: 1 }),
  cluster('hall'),
  cluster('island', undefined, { problem: 'hosts: the address is missing' }),
  cluster('kiosk', undefined, { problem: `hosts: ${'the address is missing; '.repeat(7)}` }),
  cluster('lodge', { remark: `${'pi1 and pi2 answer late; '.repeat(7)}` }),
  cluster('mill', { expiry: { daysLeft: 0, whose: `pi1: ${'a certificate with a long name '.repeat(4)}` } }),
];

it.each([60, 80, 130])('saved clusters are as in the file, %i columns wide', async (cells) => {
  const details = CLUSTERS.flatMap((each) => [
    `=== ${each.name}`,
    joinRows(renderSelectedCluster(each, cells, true)),
    joinRows(renderSelectedCluster(each, cells)),
  ]);
  const checked = CLUSTERS.filter(({ status }) => status !== undefined);
  const headings = [CLUSTERS, checked].map((clusters) => line(renderSavedHeading(clusters)));
  const rows = [joinRows(headings), joinRows(renderClusters(CLUSTERS, 1, cells))];
  await expect([...rows, ...details, ''].join('\n')).toMatchFileSnapshot(`saved-clusters-${cells}.txt`);
});

it('colours of saved clusters are as in the file', async () => {
  const rows = [renderClusters(CLUSTERS, 1, 130), CLUSTERS.map((each) => renderSelectedCluster(each, 130))];
  await expect([...listColours(rows), ''].join('\n')).toMatchFileSnapshot('saved-clusters-colours.txt');
});

it('writes the commands that help as they work after npm start', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('npm_lifecycle_event', 'start');
  vi.stubEnv('npm_package_name', 'etcd-wizard');
  const facts = { rows: [], failed: [], pendingRequests: '2 requests are open' } as never;
  const full = fakeMember('pi1', {}, { alarms: ['NOSPACE'] });
  const rows = [
    renderSelectedCluster(cluster('island', undefined, { problem: 'hosts: the address is missing' }), 80),
    renderWarnings('lab', facts, 80),
    renderMember({ member: full, latencies: [], recorded: [], cells: 80 }),
  ];
  expect(toTexts(rows).filter((text) => /npm|etcd-wizard/.test(text))).toEqual([
    '   npm start --silent -- profile validate island',
    '   npm start --silent -- certs requests lab',
    '   npm start --silent -- certs import lab FILE...',
    '     npm start --silent -- defrag',
  ]);
});

const NOW = Date.UTC(2026, 10, 21, 14, 2);
const row = (
  host: string,
  certificate: string,
  state: ExpiryRow['state'],
  more: Partial<ExpiryRow> = {},
): ExpiryRow => ({
  host,
  certificate,
  state,
  names: [`${host}.lan`],
  ...more,
});
const ROWS: readonly ExpiryRow[] = [
  row('pi1', 'server', 'fine', { daysLeft: 300, notAfter: NOW + 300 * 86_400_000, issuer: 'lab etcd client CA' }),
  row('pi1', 'peer', 'due', { daysLeft: 20, notAfter: NOW + 20 * 86_400_000, issuer: 'Home CA' }),
  row('pi2', 'server', 'expired', { daysLeft: -1 }),
  row('pi2', 'peer', 'unreadable'),
  row('pi3', 'server', 'missing'),
  row('pi3', 'peer', 'missing', { recorded: true }),
  row('controller', 'client root', 'fine', { daysLeft: 20, recorded: true }),
  row('controller', 'CA', 'due', { daysLeft: 100 }),
];
const FACTS: Readonly<Record<string, CertificateFacts>> = {
  'as installed': { rows: [...ROWS], failed: [] } as never,
  'as found': { rows: [...ROWS], failed: [], inspectedAt: NOW, rotation: 'The CA is being replaced.' } as never,
  'no host answers': {
    rows: ROWS.slice(0, 1),
    ...{ failed: [{ host: 'pi1', what: 'It is off.' }], inspectedAt: NOW, pendingRequests: '2 requests are open' },
  } as never,
  'nothing is installed': { rows: [row('pi1', 'server', 'missing')], failed: [] } as never,
};

it.each([60, 130])('certificates are as in the file, %i columns wide', async (cells) => {
  const sorted = sortWorstFirst(ROWS);
  const texts = [
    joinRows(renderCertificateTable('lab', sorted, 2, cells)),
    ...Object.entries(FACTS).flatMap(([title, facts]) => [
      `=== ${title}`,
      joinRows([renderSource(facts)]),
      joinRows(renderWarnings('lab', facts, cells)),
    ]),
    ...sorted
      .filter(({ state }) => state === 'missing' || state === 'unreadable')
      .flatMap((each) => [`=== ${each.host} ${each.certificate}`, joinRows(renderCertificateDetail(each, cells, NOW))]),
  ];
  await expect([...texts, ''].join('\n')).toMatchFileSnapshot(`certificate-frames-${cells}.txt`);
});
