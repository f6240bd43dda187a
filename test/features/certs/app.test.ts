/** Certificates in the app and in the plain menu. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { expectMenu, expectMenuShowsCommand, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it.each([
  [{ kind: 'replay', renew: 'all' }, 'controller: issue the client certificate root'],
  [{ kind: 'revoke', client: 'root' }, 'pi1: write /etc/etcd/revoked.crl'],
  [{ kind: 'rotate-ca' }, 'controller: trust the new CA alongside the old one'],
] as const)('the app plans %j', async (operation, step) => {
  expect(await operateInApp(cluster, operation)).toMatchObject({
    outcome: 'declined',
    steps: expect.arrayContaining([step]),
  });
});

it.each([
  ['renew due', 'certs renew lab'],
  ['renew all', 'certs renew lab --all'],
  ['revoke', 'certs revoke lab root'],
])('the menu entry "%s" shows what "%s" shows', (entry, line) =>
  expectMenuShowsCommand(cluster, ['certificates', entry], line),
);

it('the app stops at the result of a rotation’s first phase, with what clients need before the second', async () => {
  const { outcome, steps, summary } = await operateInApp(cluster, { kind: 'rotate-ca' }, { accepts: true });
  expect({ outcome, summary }).toMatchObject({
    outcome: 'healthy',
    summary: expect.stringContaining('Before phase 2'),
  });
  expect(steps).not.toContain('controller: start signing with the new CA');
});

it('the menu asks whose files are meant, and goes back from that choice', async () => {
  await cluster.configure('certificates: { clients: [{ commonName: backup }, { commonName: root }] }');
  const lines = ['certificates', 'export', '<', 'revoke', '<', 'export', 'root', 'out', '<'];
  await expectMenu(
    cluster,
    lines,
    'Export which client? [1]: <',
    'Revoke which client? [1]: <',
    'Written: ~/out/ca.pem ~/out/root.pem',
  );
});

it('the menu replaces another file only after confirmation', async () => {
  await mkdir(join(cluster.path, 'other'));
  await writeFile(join(cluster.path, 'other/root.pem'), 'another');
  const question = '~/other/root.pem already exists with different content. Replace it?';
  await expectMenu(cluster, ['certificates', 'export', 'other', 'n', '<'], question);
  expect(await readFile(join(cluster.path, 'other/root.pem'), 'utf8')).toBe('another');
  await expectMenu(cluster, ['certificates', 'export', 'other', 'y', '<'], 'Written: ~/other/ca.pem');
});

it('the menu writes a reminder, and lists requests', async () => {
  const lines = ['certificates', 'remind me', '<', 'remind me', '', 'requests', '<'];
  await expectMenu(cluster, lines, 'File [./lab.ics]', 'No open certificate signing requests.');
  expect(await readFile(join(cluster.path, 'lab.ics'), 'utf8')).toContain('BEGIN:VCALENDAR');
});

it('revokes the certificate of a file, also if a host has it', async () => {
  await writeFile(join(cluster.path, 'one.pem'), cluster.hosts.pi1.files.get('/etc/etcd/ssl/client.pem')?.text ?? '');
  await writeFile(join(cluster.path, 'text.pem'), 'hello');
  const revoke = 'certs revoke lab root --dry-run --certificate one.pem';
  await cluster.expectRun(revoke, 2, ['it has a revoked certificate', 'pi1 rejects the revoked certificates of root.']);
  await cluster.expectRun(`${revoke} text.pem`, 65, 'This is not a certificate or key in PEM format.');
});
