/** The certificates of a saved cluster in the app: their table, checks, renewal and export. */

import { describe, expect, test, vi } from 'vitest';
import {
  renderCertificateDetail,
  renderCertificateTable,
  renderWarnings,
  sortWorstFirst,
} from '../../../components/features/certs/certificate-table.ts';
import { toText, toTexts } from '../../../components/lines.ts';
import type { AppServices, CertificateFacts } from '../../../components/services.ts';
import { WizardError } from '../../../src/base/errors.ts';
import { openCluster, toEntry } from '../../components/cluster-page.ts';
import { hang, KEY } from '../../components/draw.tsx';
import { expectWithin, joinRows } from '../../components/rows.ts';
import { CLUSTER, FINGERPRINT, fakeCluster, NOW, ROWS, row } from '../../terminal/fixtures/cluster.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';

describe('the certificate table', () => {
  test('lists the worst certificates first and keeps the order of valid ones', () => {
    const rows = [
      row('pi1', 'server', 800),
      row('pi1', 'peer', 50),
      { host: 'pi2', certificate: 'server', state: 'missing' as const, recorded: true as const, names: [] },
      { host: 'pi3', certificate: 'server', state: 'missing' as const, names: [] },
      row('pi2', 'peer', -1),
      row('pi3', 'peer', 800),
    ];
    expect(sortWorstFirst(rows).map(({ host, certificate }) => `${host} ${certificate}`)).toEqual([
      'pi2 peer',
      'pi3 server',
      'pi1 peer',
      'pi1 server',
      'pi3 peer',
      'pi2 server',
    ]);
  });

  test.each<[string, Parameters<typeof renderCertificateTable>[1][number], string]>([
    ['fine', row('pi1', 'server', 800), '✓ 2 years'],
    ['due', row('pi1', 'server', 1), '▲ 1 day, due'],
    ['expired', row('pi1', 'server', -1), '✗ expired'],
    ['missing', { host: 'pi1', certificate: 'server', state: 'missing', names: [] }, '✗ missing'],
    ['unreadable', { host: 'pi1', certificate: 'server', state: 'unreadable', names: [] }, '✗ unreadable'],
    [
      'not recorded',
      { host: 'pi1', certificate: 'server', state: 'missing', recorded: true, names: [] },
      '· no local record',
    ],
  ])('describes the certificate state: %s', (_case, each, expected) => {
    const [, text = ''] = renderCertificateTable('homelab', [each], 0, 80).map(toText);
    expect(text).toContain(expected);
    expect(text).toContain('❯ pi1');
  });

  test('shows the CA at 60 columns, the purpose at 80 and the expiry date at 120', () => {
    const at = (cells: number) =>
      toText(renderCertificateTable('homelab', [row('pi1', 'peer', 800)], 0, cells)[1] ?? { spans: [] });
    expect(at(60)).toMatch(/pi1 +peer +✓ 2 years +peer CA/);
    expect(at(80)).toMatch(/peer CA +peer traffic/);
    expect(at(120)).toMatch(/peer CA +peer traffic +2028-07-\d\d/);
  });

  test('escapes control characters from certificates', () => {
    const hostile = row('pi1', 'server', 800, { issuer: 'x\x1b]0;y\x07', names: ['\u202eevil'] });
    const text = renderCertificateTable('homelab', [hostile], 0, 200).map(toText).join('\n');
    expect(text).toContain('x\\x1b]0;y');
    expect(text).toContain('\\u{202e}evil');
  });

  const warnings = (facts: Partial<CertificateFacts>) =>
    toTexts(renderWarnings('homelab', { rows: ROWS, failed: [], ...facts }, 80)).join('\n');

  test('suggests to renew, to replay or to import signed certificates', () => {
    expect(warnings({})).toContain('✗ 1 expired, 1 due: press w to renew');
    expect(warnings({ rows: [row('pi1', 'server', 800)] })).toBe('');
    expect(warnings({ rows: [row('controller', 'CA', 20)] })).toContain('A CA expires soon');
    expect(warnings({ rows: [row('controller', 'CA', -1)] })).toContain('A CA has expired');
    const rotation = 'CA rotation is in progress: phase 1 of 3, since 2026-11-21.';
    expect(warnings({ rows: [row('pi1', 'server', 800)], rotation }).replaceAll(/\s+/g, ' ')).toContain(
      `${rotation} Press n to continue.`,
    );
    const missing = { certificate: 'peer', state: 'missing' as const, names: [] };
    expect(warnings({ rows: [...ROWS, { host: 'pi4', ...missing }] })).toContain('replace missing or unreadable');
    expect(warnings({ rows: [{ host: 'pi1', ...missing }] })).toContain(
      'Nothing has been installed from this computer',
    );
    expect(warnings({ rows: [row('pi2', 'peer', 800), { host: 'pi1', ...missing, recorded: true }] })).toBe('');
    expect(warnings({ failed: [{ host: 'pi2', what: 'pi2 does not answer.' }] })).toContain(
      'pi2 could not be checked, so the table shows what was last installed.',
    );
    expect(warnings({ pendingRequests: '2 of 9 certificates are still missing' })).toMatch(
      /^ {3}etcd-wizard certs requests homelab$/m,
    );
  });

  test('leads from an expired CA to the key that replaces it', () => {
    const facts = { rows: [row('controller', 'CA', -1)], failed: [] };
    expect(toTexts(renderWarnings('lab', facts, 80))).toEqual([expect.stringMatching(/\. Press n to replace it\.$/)]);
  });

  test.each([60, 80, 120])('has details with the whole fingerprint in %i columns', (cells) => {
    const text = expectWithin(renderCertificateDetail(row('pi1', 'server', 800), cells, NOW), cells);
    expect(text.replace(/[: ]/g, '')).toContain(FINGERPRINT.slice('SHA256:'.length).replaceAll(':', ''));
  });

  test.each([
    [{ state: 'missing' }, 'missing'],
    [{ state: 'missing', recorded: true }, 'no local record'],
    [{ state: 'unreadable' }, '✗ unreadable'],
  ] as const)('has details of a certificate that is %j', (more, expected) => {
    const absent = { host: 'pi1', certificate: 'server', names: [], ...more };
    expect(joinRows(renderCertificateDetail(absent, 80, NOW))).toContain(expected);
  });
});

describe('the certificate page', () => {
  test('shows all certificates, the details of one, and the form for a reminder', async () => {
    const screen = await openCluster({}, 't');
    await screen.matchesSnapshot('✗ expired 3 days ago');
    await screen.press(KEY.enter);
    await screen.matchesSnapshot('SHA-256');
    await screen.press(KEY.escape, 'i');
    await screen.matchesSnapshot('File: ./homelab.ics');
  });

  test('contacts hosts only after the user presses r', async () => {
    const listCertificates = vi.fn(fakeCluster().listCertificates);
    const screen = await openCluster({ cluster: { listCertificates } }, 't');
    await screen.shows('as installed from this computer; press r to check the hosts');
    expect(listCertificates.mock.calls).toEqual([['homelab']]);
    await screen.press('r');
    await screen.shows(/as found on the hosts (in )?\d+ minutes/);
    expect(listCertificates.mock.calls[1]?.[1]).toHaveProperty('interaction');
  });

  test('asks for a host key during a check and cancels the check on Esc', async () => {
    let ended: AbortSignal | undefined;
    const listCertificates: AppServices['listCertificates'] = async (_name, look) => {
      ended = look?.signal;
      if (look === undefined) return { rows: ROWS, failed: [] };
      const key = { host: 'pi1', address: '10.0.11.1', type: 'ssh-ed25519', fingerprint: 'SHA256:abc' };
      expect(await look.interaction.acceptHostKey(key)).toBe(true);
      return new Promise(() => {});
    };
    const screen = await openCluster({ cluster: { listCertificates } }, 't', 'r');
    await screen.shows('SHA256:abc');
    await screen.shows('y it matches');
    await screen.press('y');
    await screen.shows('checking the hosts over SSH');
    expect(screen.text()).not.toContain('check hosts');
    await screen.press(KEY.escape);
    await screen.shows('leader pi2');
    expect(ended?.aborted).toBe(true);
  });

  test('reports a failed check and keeps the known certificates', async () => {
    const listCertificates: AppServices['listCertificates'] = async (_name, look) => {
      if (look === undefined) return { rows: ROWS, failed: [] };
      throw new WizardError('connect', 'No way to any host.', { next: ['ssh pi@10.0.11.1'] });
    };
    const screen = await openCluster({ cluster: { listCertificates }, rows: 40 }, 't', 'r');
    await screen.shows('✗ No way to any host.');
    expect(screen.text()).toContain('ssh pi@10.0.11.1');
    expect(screen.text()).toContain('✗ expired 3 days ago');
  });

  test.each([
    ['w', 'due'],
    ['W', 'all'],
  ] as const)('shows the plan on %s, renews certificates (%s) and reloads the list', async (key, renew) => {
    const listCertificates = vi.fn(fakeCluster().listCertificates);
    const operate = vi.fn(fakeServices({ pace: 1 }).operate);
    const screen = await openCluster({ cluster: { listCertificates }, services: { operate } }, 't');
    await screen.shows('expired 3 days ago');
    await screen.press(key);
    await screen.shows('not applied yet');
    expect(operate.mock.calls[0]?.[1]).toEqual({ kind: 'replay', renew });
    await screen.shows('y apply');
    await screen.press('y');
    await screen.shows('continue');
    await screen.press(KEY.enter);
    await screen.shows('as installed from this computer');
    expect(listCertificates).toHaveBeenCalledTimes(2);
    await screen.press(key);
    await screen.shows('not applied yet');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
    await screen.shows('expired 3 days ago');
  });

  test('revokes a client on x after the plan, and offers that for no member', async () => {
    const operate = vi.fn(fakeServices({ pace: 1 }).operate);
    const screen = await openCluster({ services: { operate }, columns: 120 }, 't');
    await screen.shows('expired 3 days ago');
    expect(screen.text()).not.toContain('revoke');
    await screen.press('x', ...ROWS.slice(3).map(() => KEY.down));
    await screen.shows('x revoke');
    await screen.press('x');
    await screen.shows('Plan for homelab');
    expect(operate.mock.calls.map(([, operation]) => operation)).toEqual([{ kind: 'revoke', client: 'root' }]);
    await screen.press(KEY.escape);
    await screen.shows('expired 3 days ago');
  });

  test('imports signed certificates on g, says what cannot be used, and reloads the list', async () => {
    let pendingRequests = '2 of 9 certificates are still missing';
    const listCertificates = async () => ({ rows: ROWS, failed: [], pendingRequests });
    const importCertificates = vi.fn(async (_name: string, files: string) => {
      if (files === 'x') throw new WizardError('bad-input', 'Cannot read x.');
      pendingRequests = 'All 9 certificates have arrived';
    });
    const screen = await openCluster({ cluster: { listCertificates, importCertificates }, rows: 40 }, 't', 'g');
    await screen.press('x', KEY.enter);
    await screen.shows('Cannot read x.');
    await screen.press('.cer, y.cer', KEY.enter);
    await screen.shows('All 9 certificates have arrived');
    expect(importCertificates.mock.calls.at(-1)).toEqual(['homelab', 'x.cer, y.cer']);
  });

  test('aborts a check and declines its open prompt when the app closes', async () => {
    let signal: AbortSignal | undefined;
    let secret: Promise<string | undefined> | undefined;
    const listCertificates: AppServices['listCertificates'] = (_name, check) => {
      signal = check?.signal;
      secret = check?.interaction.secret({ id: 'pi1', kind: 'ssh-password', prompt: 'Password', retry: false });
      return hang();
    };
    const screen = await openCluster({ cluster: { listCertificates } }, 't', 'r');
    await screen.shows('Login password required');
    screen.close();
    expect(await secret).toBeUndefined();
    expect(signal?.aborted).toBe(true);
  });

  test('shows the plan for a new CA before anything is replaced', async () => {
    const screen = await openCluster({}, ...toEntry('certificates'));
    await screen.shows('new CA');
    await screen.press('n');
    await screen.shows('not applied yet');
    await screen.press(KEY.escape);
    await screen.shows('Nothing was changed.');
  });

  const ROLES = { server: 'a', peer: 'b', client: 'c' };

  test('sets up automatic renewal on o: by this computer, or by the hosts if Vault signs', async () => {
    const setUpTimer = vi.fn(async () => ({ lines: ['This computer renews them.'] }));
    const removeTimer = vi.fn(async () => {
      throw new WizardError('install', 'crontab is missing.');
    });
    const operate = vi.fn(fakeServices({ pace: 1 }).operate);
    const vault = { address: 'https://vault.home:8200', auth: 'approle', roleId: '{host}', roles: ROLES };
    const files = { homelab: { ...CLUSTER, ca: { source: 'vault', vault } } } as unknown as Record<
      string,
      typeof CLUSTER
    >;
    const screen = await openCluster({ cluster: { setUpTimer, removeTimer }, services: { operate }, files }, 't', 'o');
    await screen.matchesSnapshot('Enable on the hosts');
    await screen.press(KEY.enter);
    await screen.shows('This computer renews them.');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('crontab is missing.');
    await screen.press(KEY.down, KEY.enter);
    await screen.shows('Plan for homelab');
    const [, operation] = operate.mock.calls[0] ?? [];
    const change = operation?.kind === 'settings' ? operation.apply : undefined;
    expect(change?.(files.homelab as never).ca?.vault).toEqual({ ...vault, renewOnHosts: true });
    const other = await openCluster({}, 't', 'o', KEY.end, KEY.enter);
    await other.shows('Reminder for homelab');
  });

  test('offers alerts by a key where a timer would need a password', async () => {
    const setUpTimer = async () => ({ lines: ['It needs a password.', '  etcd-wizard notify homelab'] });
    const screen = await openCluster({ cluster: { setUpTimer } }, 't', 'o', KEY.enter);
    await screen.shows('A  Alerts');
    await screen.press('A');
    await screen.shows('ntfy');
  });
});

describe('the client certificate export', () => {
  test('asks for client and folder and writes the files there', async () => {
    const exportClient = vi.fn(fakeCluster().exportClient);
    const screen = await openCluster({ cluster: { exportClient } }, 't', 's', KEY.down, KEY.enter);
    await screen.shows('Folder: ./homelab-prometheus');
    await screen.press('/keys', KEY.enter);
    await screen.matchesSnapshot('./homelab-prometheus/keys/prometheus-key.pem');
    expect(exportClient.mock.calls).toEqual([['homelab', 'prometheus', './homelab-prometheus/keys', false]]);
    await screen.press(KEY.enter);
    await screen.shows('renew due');
  });

  test('skips the client selection if there is only one client', async () => {
    const screen = await openCluster({ files: { homelab: { ...CLUSTER, certificates: {} } } }, 't', 's');
    await screen.shows('Folder: ./homelab-root');
  });

  test('asks before it replaces files and shows a write error next to the field', async () => {
    const exportClient = vi.fn<AppServices['exportClient']>(async (_name, _client, folder, replace) => {
      if (folder.endsWith('x'))
        throw new WizardError('state', 'Could not write ./homelab-rootx.', { why: 'The disk is full.' });
      return replace ? { files: ['/a/ca.pem'] } : { existing: '/a/ca.pem' };
    });
    const screen = await openCluster({ cluster: { exportClient } }, 't', 's', KEY.enter, 'x', KEY.enter);
    await screen.shows('The disk is full.');
    expect(screen.text()).toContain('Folder: ./homelab-rootx');
    await screen.press(KEY.backspace, KEY.enter);
    await screen.shows('/a/ca.pem already exists with different contents.');
    await screen.press('n');
    await screen.shows('Folder: ./homelab-root');
    await screen.press(KEY.enter);
    await screen.matchesSnapshot('y yes');
    await screen.press('y');
    await screen.shows('✓ Saved.');
    expect(exportClient.mock.calls.map(([, , , replace]) => replace)).toEqual([false, false, false, true]);
  });
});
