/** The health pane: selecting a member, the member page at every size, and the doctor. */

import { describe, expect, test, vi } from 'vitest';
import { renderFingerprint } from '../../components/features/certs/certificate-details.ts';
import { toText, toTexts } from '../../components/lines.ts';
import { HealthPane } from '../../components/screens/health-pane.tsx';
import { renderMember } from '../../components/screens/member-lines.ts';
import { renderGraph, summarizeValues } from '../../components/widgets/meters.ts';
import type { ClusterHealth, HealthSource } from '../../src/health/types.ts';
import type { CertificateInfo } from '../../src/pki/types.ts';
import { displayWidth } from '../../src/terminal/width.ts';
import { fakeHealth, fakeMember, livingSource } from '../terminal/fixtures/health.ts';
import { draw, expectFits, KEY, WINDOWS } from './draw.tsx';

const LEFT = '\x1b[D';
const RIGHT = '\x1b[C';
const NOW = Date.UTC(2026, 10, 21, 14, 2, 31);
const DAY = 86_400_000;
const PRINT = `SHA256:${Array.from({ length: 32 }, (_, index) => (index + 160).toString(16).toUpperCase()).join(':')}`;

const certificate = (more: Partial<CertificateInfo> = {}): CertificateInfo => ({
  fingerprint: PRINT,
  subject: 'CN=pi1',
  commonName: 'pi1',
  issuer: 'CN=homelab CA',
  serial: '0A1B2C',
  dnsNames: ['etcd.az1.home', 'localhost'],
  ipAddresses: ['10.0.11.1'],
  notBefore: NOW - 10 * DAY,
  notAfter: NOW + 312.5 * DAY,
  isCa: false,
  keyUsage: [],
  extendedKeyUsage: ['serverAuth', 'clientAuth'],
  publicKeyAlgorithm: 'ecdsa-p256',
  signatureAlgorithm: 'ecdsa-with-SHA256',
  publicKey: '',
  selfSigned: false,
  ...more,
});
const ROOT = certificate({
  subject: 'CN=homelab CA',
  issuer: 'CN=homelab CA',
  fingerprint: PRINT.replace('A0', 'FF'),
  isCa: true,
  selfSigned: true,
  dnsNames: [],
  ipAddresses: [],
});

const cluster = (): ClusterHealth =>
  fakeHealth([
    fakeMember('pi1', {}, { chain: [certificate(), ROOT] }),
    fakeMember('pi2', { role: 'leader' }),
    fakeMember('pi3', { role: 'learner', remarks: ['a learner: has no vote yet'] }),
  ]);

const sourceOf = (health: () => ClusterHealth, recorded: HealthSource['recorded'] = []): HealthSource => ({
  title: 'homelab',
  recorded,
  sample: async () => health(),
  close: () => {},
});

const show = (tree: React.ReactNode, columns = 80, rows = 24, unicode = true) => draw(tree, { columns, rows }, unicode);

describe('the health pane', () => {
  test('selects members with arrows and j/k, opens one with Enter and switches with arrows and Tab', async () => {
    const pane = show(<HealthPane source={sourceOf(cluster)} interval={60_000} onQuit={() => {}} />);
    await pane.shows('❯ pi1');
    await pane.press(KEY.down, 'j', 'k', KEY.enter);
    await pane.shows('2 of 3');
    expect(pane.text()).toContain('leader: every write goes through it');
    await pane.press(RIGHT);
    await pane.shows('3 of 3');
    expect(pane.text()).toContain('has no vote yet and does not count');
    await pane.press(KEY.tab);
    await pane.shows('1 of 3');
    await pane.press(LEFT);
    await pane.shows('pi3   learner   3 of 3');
    await pane.press(KEY.escape);
    await pane.shows('❯ pi3');
  });

  test('quits on q, also from a member page, without a pointer in the last frame', async () => {
    const onQuit = vi.fn();
    const pane = show(<HealthPane source={sourceOf(cluster)} interval={60_000} onQuit={onQuit} />);
    await pane.shows('❯ pi1');
    await pane.press(KEY.enter, 'q');
    expect(onQuit).toHaveBeenCalledOnce();
    const overview = show(<HealthPane source={sourceOf(cluster)} interval={60_000} onQuit={onQuit} />);
    await overview.shows('❯ pi1');
    await overview.press('q');
    expect(overview.text()).not.toMatch(/❯|quit/);
  });

  test('shows another member if the open one disappears', async () => {
    let health = cluster();
    const pane = show(<HealthPane source={sourceOf(() => health)} interval={60_000} onQuit={() => {}} />);
    await pane.shows('❯ pi1');
    await pane.press(KEY.up, KEY.enter);
    await pane.shows('3 of 3');
    health = fakeHealth([fakeMember('pi1')]);
    await pane.press('r');
    await pane.shows('pi1   follower   1 of 1');
  });

  test('waits for a slow sample instead of taking a second one', async () => {
    const sample = vi.fn(() => new Promise<ClusterHealth>(() => {}));
    const pane = show(<HealthPane source={{ ...sourceOf(cluster), sample }} interval={10} onQuit={() => {}} />);
    await pane.shows('checking every endpoint');
    await pane.press('r', 'r');
    expect(sample).toHaveBeenCalledOnce();
  });

  test('pauses, refreshes, changes its interval, shows details, quits', async () => {
    const source = livingSource();
    const onQuit = vi.fn();
    const { shows, press } = show(<HealthPane source={source} interval={60_000} onQuit={onQuit} />, 100, 30);
    await shows('3 of 3 up, 1 may fail');
    expect(source.looks).toBe(1);
    await press(' ');
    await shows('paused');
    await press('r');
    await vi.waitFor(() => expect(source.looks).toBe(2));
    await press('-', '-');
    await shows('every 10 s');
    await press('+');
    await shows('every 30 s');
    await press(KEY.enter);
    await shows('verified both ways');
    await press(KEY.escape);
    await shows('certificates');
    await press('q');
    expect(onQuit).toHaveBeenCalledOnce();
  });
});

test('the help of a small window can be read to its end', async () => {
  const source = livingSource();
  const { shows, press, text } = show(<HealthPane source={source} interval={1000} onQuit={() => {}} />, 60, 12);
  await shows('3 of 3 up');
  await press('?');
  await shows('↓');
  const first = text();
  await press(KEY.pageDown);
  expect(text()).toContain('press any key to go back');
  expect(text()).not.toBe(first);
  await press('x');
  await shows('3 of 3 up');
});

describe('the doctor key in the health pane', () => {
  test('is offered only if there is a problem and a doctor is available', async () => {
    const onDiagnose = vi.fn();
    const well = sourceOf(() => fakeHealth([fakeMember('pi1')]));
    const calm = show(<HealthPane source={well} interval={60_000} onQuit={() => {}} onDiagnose={onDiagnose} />);
    await calm.shows('nothing to report');
    await calm.press('d');
    expect(calm.text()).not.toContain('diagnose');
    const without = show(<HealthPane source={sourceOf(cluster)} interval={60_000} onQuit={() => {}} />);
    await without.shows('has no vote yet');
    expect(without.text()).not.toContain('diagnose');
    expect(onDiagnose).not.toHaveBeenCalled();
    const ill = show(
      <HealthPane source={sourceOf(cluster)} interval={60_000} onQuit={() => {}} onDiagnose={onDiagnose} />,
    );
    await ill.shows('d diagnose');
    await ill.press(KEY.enter);
    await ill.shows('d diagnose');
    await ill.press('d');
    expect(onDiagnose).toHaveBeenCalledOnce();
  });
});

describe('the member page', () => {
  const recorded = [
    { member: 'pi1', use: 'server', certificate: certificate() },
    {
      member: 'pi1',
      use: 'peer',
      certificate: certificate({ fingerprint: PRINT.replace('A0', 'EE'), notAfter: NOW - DAY }),
    },
    { member: 'pi2', use: 'peer', certificate: certificate({ subject: 'CN=somebody else' }) },
  ];
  const page = (
    cells: number,
    member = cluster().members[0] ?? fakeMember('pi1'),
    latencies: (number | undefined)[] = [1, 2, undefined, 4],
  ) => toTexts(renderMember({ member, latencies, recorded, cells }));

  test.each([60, 80, 120, 200])('shows all details within %i columns', (cells) => {
    const lines = page(cells);
    const text = lines.join('\n');
    for (const part of [
      'https://pi1.home:2379',
      '3.5.16',
      'index 13 295',
      'term 4',
      '4.5 MB',
      '(27 %)',
      'alarms      none',
      'min 1.0 ms',
      'median 2.0 ms',
      'max 4.0 ms',
      'of the last 4 samples, 1 failed',
      'etcd.az1.home',
      'CN=homelab CA',
      '0A1B2C',
      '2026-11-11 14:02 UTC',
      '312 days left',
      'signed by  the root',
      'Peer certificate, as installed',
      'expired 1 day ago',
      'for servers and clients',
    ])
      expect(text).toContain(part);
    expect(text).not.toContain('somebody else');
    // The recorded server certificate is the one that it presents: it stands there once.
    expect(text).not.toContain('Server certificate, as installed');
    for (const line of lines) expect(displayWidth(line)).toBeLessThanOrEqual(cells);
  });

  test.each([
    [120, [PRINT.slice(7)]],
    [80, [PRINT.slice(7).replaceAll(':', '')]],
  ])('shows a fingerprint on one line at %i columns', (cells, expected) => {
    expect(renderFingerprint(PRINT, cells).map((each) => toText(each).replace('SHA-256', '').trim())).toEqual(expected);
  });
  test('splits a fingerprint into two halves at 60 columns', () => {
    expect(renderFingerprint(PRINT, 60).map((each) => toText(each).replace('SHA-256', '').trim().length)).toEqual([
      32, 32,
    ]);
  });

  test('explains alarms and the commands that help', () => {
    const text = page(80, fakeMember('pi1', {}, { alarms: ['NOSPACE', 'CORRUPT', 'NEW'] })).join('\n');
    for (const part of ['takes only reads and deletes', 'etcd-wizard defrag', 'hashkv', 'Alarm NEW'])
      expect(text).toContain(part);
  });

  test('reports a server certificate that differs from the installed one', () => {
    const member = fakeMember('pi1', {}, { chain: [certificate({ fingerprint: PRINT.replace('A0', '11') })] });
    expect(page(80, member).join('\n')).toContain('The member presents a different one');
  });

  test('suggests a wrong clock if a certificate is not valid yet', () => {
    const member = fakeMember('pi1', {}, { chain: [certificate({ notBefore: NOW + DAY })] });
    expect(page(80, member).join('\n')).toContain('not valid yet: is a clock wrong?');
  });

  test('escapes control characters from certificates', () => {
    const member = fakeMember(
      'pi1',
      {},
      { chain: [certificate({ subject: 'CN=\x1b]0;x\x07', dnsNames: ['a\u202eb'] })] },
    );
    const text = page(80, member).join('\n');
    expect(text).toContain('CN=\\x1b]0;x\\x07');
    expect(text).toContain('a\\u{202e}b');
  });

  test.each(WINDOWS)('scrolls in a window of $columns x $rows', async ({ columns, rows }) => {
    const pane = show(
      <HealthPane source={sourceOf(cluster, recorded)} interval={60_000} onQuit={() => {}} />,
      columns,
      rows,
    );
    await pane.shows('❯ pi1');
    await pane.press(KEY.enter);
    await pane.shows('1 of 3');
    await pane.press('G');
    await pane.shows('expired 1 day ago');
    expectFits(pane, { columns, rows });
  });

  test('uses only ASCII without Unicode', async () => {
    const pane = show(
      <HealthPane source={sourceOf(cluster, recorded)} interval={60_000} onQuit={() => {}} />,
      80,
      50,
      false,
    );
    await pane.shows('> pi1');
    await pane.press(KEY.enter);
    await pane.shows('Latency');
    expect(pane.text()).toMatch(/^[\x20-\x7e\n]+$/);
  });
});

describe('the latency graph', () => {
  const rowsOf = (values: (number | undefined)[], cells = 20, rows = 2) =>
    renderGraph(values, { cells, rows }).map(toText);

  test.each<[string, (number | undefined)[], string[]]>([
    ['grows with the value', [1, 2, 4, 8], ['   10 ms     ▅', '    0 ms  ▂▃▆█']],
    ['marks failed samples at the bottom', [5, undefined, 5], ['    5 ms  █ █', '    0 ms  █✗█']],
    ['keeps tiny values visible', [0.01, 100], ['  100 ms   █', '    0 ms  ▁█']],
    [
      'shows only the latest values that fit',
      Array.from({ length: 30 }, () => 1),
      ['    1 ms  ██████████', '    0 ms  ██████████'],
    ],
  ])('%s', (_what, values, expected) => {
    expect(rowsOf(values).map((each) => each.trimEnd())).toEqual(expected);
  });

  test.each([
    [[3, 1, 2], { min: 1, median: 2, max: 3 }],
    [[4, undefined, 2], { min: 2, median: 3, max: 4 }],
    [[undefined], undefined],
    [[], undefined],
  ])('summarizes %j as %j', (values, expected) => {
    expect(summarizeValues(values)).toEqual(expected);
  });
});
