/** `handoff list`, `limit` and `remove`, on a fake cluster in memory. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import type { ConnectedProgram } from '../../../components/features/handoff/connected.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster, START } from '../../support/fake-cluster.ts';
import { MemoryUsers } from '../../support/memory-users.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const run = (line: string, code = 0) => cluster.expectRun(`${line} --yes`, code, []);
const connectApp = () => run('handoff program lab --client app --out files');
const readProfile = async () =>
  parse(await readFile(join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'), 'utf8'));
const readAppCertificate = async () => inspectCertificate(await readFile(join(cluster.path, 'files/app.pem'), 'utf8'));
const listRevoked = async () => (await cluster.state.read()).resolved?.revoked ?? [];

async function list(): Promise<ConnectedProgram[]> {
  const { code, stdout } = await cluster.run(['handoff', 'list', 'lab', '--json']);
  expect(code).toBe(0);
  return JSON.parse(stdout).programs;
}

it('lists nothing at first, and then each program with its access, files and expiry', async () => {
  expect(await list()).toEqual([]);
  await connectApp();
  await run('handoff program lab --client app --host pi2');
  await run('handoff k3s lab --hosts pi1 --no-check');
  const notAfter = new Date((await readAppCertificate()).notAfter).toISOString();
  expect(await list()).toMatchObject([
    { name: 'k3s', access: 'all', files: [{ host: 'pi1', folder: '/etc/rancher/k3s/etcd', state: 'current' }] },
    {
      name: 'app',
      notAfter,
      files: [
        { host: 'pi2', folder: '/etc/etcd-clients/lab-app', state: 'current' },
        { folder: join(cluster.path, 'files'), notAfter, state: 'current' },
      ],
    },
  ]);
  await cluster.expectRun('handoff list lab', 0, ['pi2:/etc/etcd-clients/lab-app']);
});

variant('reports files whose certificate is revoked, until they are written again', async () => {
  await connectApp();
  await run('certs revoke lab app');
  expect((await list())[0]?.files).toMatchObject([{ state: 'revoked' }]);
  const write = { kind: 'write-files', client: 'app', out: join(cluster.path, 'files') } as const;
  expect(await operateInApp(cluster, write)).toMatchObject({ outcome: 'declined' });
  expect(await operateInApp(cluster, write, { accepts: true })).toMatchObject({ outcome: 'healthy' });
  expect((await list())[0]?.files).toMatchObject([{ state: 'current' }]);
});

variant('limits an existing client without a new certificate, and lifts the limit', async () => {
  await connectApp();
  await run('handoff limit lab app --prefix /a/ --dry-run', 2);
  expect((await list())[0]?.access).toBe('all');
  await run('handoff limit lab app --prefix /a/ --prefix /b/');
  const access = ['/a/', '/b/'].map((prefix) => ({ prefix, may: 'write' }));
  expect(await list()).toMatchObject([{ access, files: [{ state: 'current' }], hasPendingEdits: false }]);
  const limit = 'handoff limit lab app --prefix /c/';
  await cluster.expectRun('handoff program lab --client app --out files --prefix /c/ --yes', 65, [limit]);
  expect(await list()).toMatchObject([{ access, hasPendingEdits: false }]);
  await run(limit);
  expect((await list())[0]?.access).toEqual([{ prefix: '/c/', may: 'write' }]);
  await run('handoff limit lab app --all-keys');
  expect((await list())[0]?.access).toBe('all');
  await run('plan lab');
});

it('is degraded while the limits are seen to be off', async () => {
  const users = new MemoryUsers();
  cluster.etcd.users = users;
  await connectApp();
  await run('handoff limit lab app --prefix /a/');
  await run('health lab --once');
  users.isOn = false;
  await cluster.expectRun('health lab --once --json', 3, ['"unmet":{"limits":"failing"}']);
});

variant('restarts the members after a limit, also if the run is interrupted in between and repeated', async () => {
  cluster.etcd.users = new MemoryUsers();
  await connectApp();
  const limit = 'handoff limit lab app --prefix /a/ --yes';
  await cluster.interrupt(limit, 'pi2', START);
  expect(cluster.etcd.users.isOn).toBe(true);
  await cluster.expectRun('plan lab --json', 2, '"restart:pi1"');
  await cluster.expectRun(`${limit} --json`, 0, '"host":"pi1","kind":"restart","state":"done"');
  await run('plan lab');
});

it('refuses to remove a client before the program that uses it', async () => {
  await connectApp();
  await run('handoff patroni lab --client app --hosts pi1 --no-check');
  const before = await readProfile();
  for (const name of ['app', 'client/app'])
    await cluster.expectRun(`handoff remove lab ${name} --yes`, 65, 'etcd-wizard handoff remove lab patroni');
  expect(await readProfile()).toEqual(before);
  expect(await listRevoked()).toEqual([]);
  // The exported files stop working, because Patroni's host had the same certificate.
  await run('handoff remove lab patroni', 4);
  await run('handoff remove lab app');
  expect(await list()).toEqual([]);
});

variant('refuses a name that is both a client and a program with another client', async () => {
  await connectApp();
  await run('handoff program lab --client k3s --out k3s');
  await run('handoff k3s lab --client app --hosts pi1 --no-check');
  expect(await list()).toMatchObject([{ name: 'program/k3s', client: 'app' }, { name: 'client/k3s' }]);
  await run('handoff limit lab k3s --prefix /a/', 65);
  await run('handoff remove lab k3s', 65);
  await run('handoff remove lab program/k3s --dry-run', 2);
  await run('handoff remove lab client/k3s');
  expect(await list()).toMatchObject([{ name: 'k3s', client: 'app' }]);
});

it('lists the access that is in effect, and keeps a read-only client from writing', async () => {
  await connectApp();
  await cluster.edit(/commonName: app/, 'commonName: app\n      access: [{ prefix: "", may: read }]');
  expect(await list()).toMatchObject([{ access: 'all', hasPendingEdits: true }]);
  await run('handoff limit lab app --prefix /a/');
  expect((await list())[0]?.access).toEqual([{ prefix: '/a/', may: 'read' }]);
});

it('refuses bad requests before it changes anything', async () => {
  await connectApp();
  const before = await readProfile();
  await run('handoff limit lab app', 64);
  await run('handoff limit lab app --prefix /a/ --all-keys', 64);
  await run('handoff limit lab app --prefix=', 64);
  for (const name of ['root', 'nosuch', 'pi1']) {
    await run(`handoff limit lab ${name} --prefix /a/`, 65);
    await run(`handoff remove lab ${name}`, 65);
  }
  await run('handoff remove lab app --dry-run', 2);
  expect(await readProfile()).toEqual(before);
  expect(await listRevoked()).toEqual([]);
});

it('removes a program, revokes its certificate, and can do so again', async () => {
  await connectApp();
  const { serial } = await readAppCertificate();
  await run('handoff remove lab app');
  expect(await list()).toEqual([]);
  expect(await listRevoked()).toContainEqual(expect.objectContaining({ serial }));
  await run('handoff remove lab app');
  await run('plan lab');
});

it('removes a connected program with its files, its client and its entry', async () => {
  await run('handoff k3s lab --hosts pi1 --no-check');
  const key = '/etc/rancher/k3s/etcd/client-key.pem';
  expect(cluster.hosts.pi1.files.has(key)).toBe(true);
  await run('handoff remove lab k3s');
  expect(await list()).toEqual([]);
  expect(JSON.stringify(await readProfile())).not.toContain('k3s');
  expect(await listRevoked()).toContainEqual(expect.objectContaining({ client: 'k3s' }));
  await run('plan lab');
});

variant('keeps a client that another program uses', async () => {
  await run('handoff k3s lab --hosts pi1 --no-check');
  await run('handoff prometheus lab --hosts pi2 --client k3s --no-check');
  await run('handoff remove lab k3s');
  expect((await readProfile()).certificates.clients).toContainEqual({ commonName: 'k3s' });
  expect(await list()).toContainEqual(
    expect.objectContaining({ name: 'prometheus', files: [expect.objectContaining({ state: 'current' })] }),
  );
});

variant('reports a removal as not done if its last plan is declined', async () => {
  await run('handoff k3s lab --hosts pi1 --no-check');
  const { code } = await cluster.run(['handoff', 'remove', 'lab', 'k3s'], { isTyped: true, input: 'y\ny\nn\n' });
  expect(code).toBe(4);
  expect(await list()).toMatchObject([{ name: 'k3s', files: [] }]);
});

variant('closes the metrics port when Prometheus is removed', async () => {
  await run('handoff prometheus lab');
  expect(await list()).toMatchObject([{ name: 'prometheus', access: 'metrics' }]);
  await run('handoff remove lab prometheus');
  expect(await list()).toEqual([]);
  expect(cluster.hosts.pi1.files.get('/etc/etcd/etcd.conf')?.text).toContain('http://127.0.0.1:2381');
  await run('plan lab');
});

variant('limits, writes and removes a program in the plain menu', async () => {
  await connectApp();
  await rm(join(cluster.path, 'files/ca.pem'));
  const lines = ['5', 'programs', 'app', 'limit', '', 'y', 'write', 'remove', 'y', '<'];
  await expectMenu(cluster, lines, 'app can read and write /app/');
  expect(await readFile(join(cluster.path, 'files/ca.pem'), 'utf8')).toContain('CERTIFICATE');
  expect(await list()).toEqual([]);
});
