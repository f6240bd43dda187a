/** `certs list` with certificates of all ages on hosts in memory. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'backup'] });
const { pi1, pi2 } = cluster.hosts;
const LIST = 'certs list ./lab.yaml --accept-new-host-keys';
const CLIENTS = 'certificates: { clients: [{ commonName: root }, { commonName: backup }, { commonName: absent }] }';

/** Writes the files of a member. @param daysAgo when each was issued, for 100 days */
async function certify(host: typeof pi1, daysAgo: Record<'server' | 'peer' | 'client', number>): Promise<void> {
  const { authority } = cluster;
  if (authority === undefined) throw new Error('not begun');
  host.files.set('/etc/etcd/ssl/ca.pem', { text: authority.caPem });
  for (const [role, days] of Object.entries(daysAgo) as ['server', number][]) {
    const leaf = await authority.issue({ role, commonName: role, ipAddresses: ['127.0.0.1'] }, days);
    host.files.set(`/etc/etcd/ssl/${role}.pem`, { text: leaf.certificatePem });
  }
}

it('shows what is left of each certificate, and where copies of clients went', async () => {
  const { clients, clientLog } = cluster.state;
  await clientLog.add(await readFile(clients.paths('backup').cert, 'utf8'), 'k3s on 10.0.40.1');
  await certify(pi1, { server: 95, peer: 0, client: 0 });
  await certify(pi2, { server: 0, peer: 0, client: 0 });
  await expect(await cluster.show(`${LIST} --textfile etcd.prom --ics etcd.ics`)).toMatchFileSnapshot('list.txt');
  expect(await readFile(join(cluster.path, 'etcd.prom'), 'utf8')).toMatch(
    /\{cluster="lab",host="pi2",certificate="peer"\} \d+\n/,
  );
});

it('exits with 0 while all is fine, and with 1 for what is missing, unreadable or expired', async () => {
  for (const host of [pi1, pi2]) await certify(host, { server: 0, peer: 0, client: 0 });
  await cluster.expectRun(LIST, 0, 'pi1 server 99 days');
  await certify(pi2, { server: 120, peer: 99, client: 0 });
  pi1.files.set('/etc/etcd/ssl/peer.pem', { text: 'damaged' });
  await cluster.configure(CLIENTS);
  await cluster.expectRun(LIST, 1, [
    'pi1 peer unreadable',
    'pi2 server expired',
    'pi2 peer 0 days, due',
    'client absent missing',
  ]);
});

it('replaces no other file by a reminder', async () => {
  await writeFile(join(cluster.path, 'notes.txt'), 'mine');
  await cluster.expectRun(`${LIST} --ics notes.txt`, 65, '~/notes.txt already exists and is not a reminder.');
  expect(await readFile(join(cluster.path, 'notes.txt'), 'utf8')).toBe('mine');
});

it('writes no reminder for a cluster without certificates', async () => {
  cluster.clear('.local');
  const { code, stderr } = await cluster.run([...LIST.split(' '), '--ics', 'etcd.ics']);
  expect([code, stderr]).toEqual([
    1,
    '✗ lab has no certificates yet.\n  Next:\n    Run a replay to issue them:\n      etcd-wizard replay ./lab.yaml\n',
  ]);
});

it('reports a change of the CA that is under way, also in JSON', async () => {
  const part = { certificatePem: cluster.authority?.caPem ?? '' };
  const rotation = { phase: 'trust', since: Date.UTC(2026, 0, 2), verified: true } as const;
  await cluster.state.cas.saveRotation({ ...rotation, cas: { client: { from: part, to: part } } });
  const { stdout } = await cluster.run([...LIST.split(' '), '--json']);
  expect(JSON.parse(stdout).rotation).toEqual(rotation);
  expect(await cluster.show(LIST)).toMatch(
    /\nCA rotation is in progress: phase 1 of 3,.* certs rotate-ca \.\/lab\.yaml\n/s,
  );
});

it('exits with 6 for a host that cannot be read, and names it and the reminder in JSON', async () => {
  await certify(pi1, { server: 0, peer: 0, client: 0 });
  pi2.refusesLogins = true;
  const { code, stdout } = await cluster.run([...LIST.split(' '), '--json', '--ics', 'etcd.ics']);
  await cluster.expectRun(LIST, 6, 'pi2 could not be checked; showing the recorded certificates');
  const { certificates, notLookedAt, reminder, ...rest } = JSON.parse(stdout);
  expect([code, rest]).toEqual([6, { clients: expect.any(Array) }]);
  expect(notLookedAt).toEqual([
    {
      host: 'pi2',
      what: expect.stringContaining('denied the login'),
      why: expect.stringContaining('No key, agent or password'),
    },
  ]);
  expect(certificates).toContainEqual(expect.objectContaining({ host: 'pi1', notAfter: expect.stringMatching(/Z$/) }));
  expect(reminder).toEqual({ file: join(cluster.path, 'etcd.ics'), date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/) });
  const calendar = (await readFile(reminder.file, 'utf8')).replaceAll('\r\n ', '');
  for (const part of [reminder.date.replaceAll('-', ''), ' ./lab.yaml', hostname()]) expect(calendar).toContain(part);
  expect((await stat(reminder.file)).mode & 0o777).toBe(0o644);
});

it('blames no host for an interruption', async () => {
  const { stdout } = await cluster.run(['certs', 'list', './lab.yaml', '--json'], {
    signal: AbortSignal.abort(),
  });
  expect(JSON.parse(stdout).error.code).toBe('interrupted');
});
