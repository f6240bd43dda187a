/** `handoff … --install` for programs that use etcd: what it says, and what it writes to their hosts. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { makeAuthority } from '../../health/cluster.ts';
import { ADDRESSES, describeHost, FakeCluster, PORTS } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'patroni'] });
const { pi3: other } = cluster.hosts;
const FLAGS = '--install --accept-new-host-keys';
const K3S = `handoff k3s ./lab.yaml ${FLAGS}`;
const consumer = (kind: string) => `consumers: [{ kind: ${kind}, hosts: [${JSON.stringify(describeHost('pi3'))}] }]`;

it('copies a client’s files after confirmation, and again only if they differ', async () => {
  await cluster.configure(consumer('k3s'));
  await cluster.expectRun(K3S, 64, 'Confirmation needed: Copy these files?');
  await cluster.expectRun(K3S, 0, 'Nothing was changed.', typing('n'));
  expect(other.files.size).toBe(0);
  await expect(await cluster.show(`${K3S} --yes`)).toMatchFileSnapshot('consumers-k3s.txt');
  await cluster.expectRun(`${K3S} --yes`, 0, '10.0.11.3: nothing to do');
  Object.assign(other.files.get('/etc/rancher/k3s/etcd/client-key.pem') ?? {}, { mode: '644' });
  await cluster.expectRun(`${K3S} --yes --json`, 0, ['{"kind":"k3s"', 'client-key.pem 0600 root:root']);
});

it('refuses a profile without such hosts, a client without files, and a host with another etcd’s CA', async () => {
  await cluster.expectRun(`${K3S} --yes`, 65, 'The profile lists no k3s hosts.');
  await cluster.configure(consumer('k3s'));
  await cluster.expectRun(`${K3S} --yes --client nobody`, 65, 'lab has no client "nobody".');
  await cluster.expectRun(`${K3S} --bundle ./none`, 1, 'There is nothing to copy.');
  other.files.set('/etc/rancher/k3s/etcd/ca.pem', { text: 'no certificate' });
  await cluster.expectRun(`${K3S} --yes`, 1, '/etc/rancher/k3s/etcd/ca.pem belongs to a different CA.');
  expect(cluster.lastChanges).toBe('');
});

it('gives Patroni its password, and needs its account', async () => {
  await cluster.configure(`${consumer('patroni')}
certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }`);
  const command = `handoff patroni ./lab.yaml ${FLAGS} --yes`;
  const shown = await cluster.expectRun(command, 0, [
    'username: patroni',
    '/etc/patroni/etcd-lab/etcd3.yml 0640 root:postgres',
  ]);
  expect(shown).not.toContain(await cluster.state.clients.findPassword('patroni'));
  other.answer = ({ args }) => ({ code: args[0] === 'postgres' ? 1 : 0 });
  await cluster.expectRun(command, 1, 'The account postgres does not exist.');
  const settings = other.files.get('/etc/patroni/etcd-lab/etcd3.yml')?.text ?? '';
  expect(settings).toContain(`password: ${await cluster.state.clients.findPassword('patroni')}`);
});

it('writes Prometheus’ targets, without a certificate where metrics need none', async () => {
  const command = `handoff prometheus ./lab.yaml ${FLAGS} --yes`;
  await cluster.configure(consumer('prometheus'));
  await cluster.expectRun(`${command} --format file-sd --client root`, 0, [
    '/etc/prometheus/etcd-lab/client-key.pem 0640 root:prometheus',
    '/etc/prometheus/file_sd/etcd-lab.yml 0644 root:root',
  ]);
  await cluster.expectRun('handoff prometheus ./lab.yaml --no-check', 0, 'scheme: https');
  // Only pi1 has metrics.
  for (const [name, status] of [['pi1', 200] as const, ['pi2', 404] as const]) {
    const server = createServer((_, response) => void response.writeHead(status).end('up 1\n'));
    await once(server.listen(PORTS.spare, ADDRESSES[name]), 'listening');
    onTestFinished(() => void server.close());
  }
  await cluster.configure(`${consumer('prometheus')}\netcd: { metricsUrl: "http://0.0.0.0:${PORTS.spare}" }`);
  await cluster.expectRun(`${command} --format targets`, 1, [
    'Checked from 10.0.11.3: 1 of 2 members serve metrics. pi2: no metrics found at http://10.0.11.2:2390',
    'sudo rm -r /etc/prometheus/etcd-lab',
  ]);
  await cluster.expectRun('handoff prometheus ./lab.yaml', 0, 'Checked from here: 1 of 2 members serve metrics.');
});

it('records where the copy went, and replaces a CA that signed a client of this cluster before', async () => {
  await cluster.configure(consumer('k3s'));
  const [former, foreign] = await Promise.all([makeAuthority('former'), makeAuthority('foreign')]);
  await cluster.state.clientLog.add((await former.issue({ role: 'client', commonName: 'root' })).certificatePem);
  const file = '/etc/rancher/k3s/etcd/ca.pem';
  const install = async (text: string) => {
    other.files.set(file, { text });
    await cluster.show(`${K3S} --yes`);
    return other.files.get(file)?.text;
  };
  const own = cluster.authority?.caPem;
  expect(await install(`${own}${foreign.caPem}`)).toBe(`${own}${foreign.caPem}`);
  expect(await install(former.caPem)).toBe(own);
  const copies = (await cluster.state.clientLog.read()).flatMap(({ copies }) => copies);
  expect(copies).toMatchObject([{ to: `k3s on ${ADDRESSES.pi3}` }]);
});

it('puts the private key into the key’s file alone', async () => {
  await cluster.configure(consumer('k3s'));
  await cluster.show(`${K3S} --yes`);
  const { caPem, certPem, keyPem = '' } = (await cluster.state.clients.read('root')) ?? {};
  const read = (name: string) => other.files.get(`/etc/rancher/k3s/etcd/${name}`)?.text;
  expect(['ca.pem', 'client.pem', 'client-key.pem'].map(read)).toEqual([
    caPem,
    certPem,
    expect.stringContaining(keyPem),
  ]);
});

it('exits with 1 if the host does not reach a member with its files, and names that one', async () => {
  await cluster.configure(consumer('k3s'));
  other.network = [ADDRESSES.pi1];
  expect(await cluster.show(`${K3S} --yes`)).toMatch(
    /\nChecked from 10\.0\.11\.3: 1 of 2 endpoints respond using these files\.\n {2}pi2: \S.*--- exit 1\n$/s,
  );
});

it('replaces a certificate file that holds the key, as 0.1.0 wrote it', async () => {
  await cluster.configure(consumer('k3s'));
  const install = () => cluster.show(`${K3S} --yes`);
  await install();
  const { certPem, keyPem } = (await cluster.state.clients.read('root')) ?? {};
  const path = '/etc/rancher/k3s/etcd/client.pem';
  Object.assign(other.files.get(path) ?? {}, { text: `${keyPem}${certPem}` });
  expect(other.files.get(path)?.text).toContain('PRIVATE KEY');
  await install();
  expect(other.files.get(path)?.text).toBe(certPem);
});
