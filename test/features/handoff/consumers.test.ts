/** `handoff … --install` for programs that use etcd: what it says, and what it writes to their hosts. */
import { beforeEach, expect, it } from 'vitest';
import { makeAuthority } from '../../health/cluster.ts';
import { plainServer, respond } from '../../health/servers.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster(['root', 'patroni']);
const { other } = cluster.hosts;
const FLAGS = '--install --accept-new-host-keys';
const consumer = (kind: string) =>
  `consumers: [{ kind: ${kind}, hosts: [{ address: 127.0.0.1, ssh: { port: ${other.port} } }] }]`;

beforeEach(() => {
  other.files.clear();
  other.answer = () => ({});
});

it('copies a client’s files once, replaces one that was changed, and leaves another etcd’s CA alone', async () => {
  const command = `handoff k3s ./lab.yaml ${FLAGS}`;
  const shown = [await cluster.show(`${command} --yes`)];
  await cluster.configure(consumer('k3s'));
  shown.push(
    await cluster.show(command),
    await cluster.show(command, { isTyped: true, input: 'n\n' }),
    await cluster.show(command, { isTyped: true, input: 'y\n' }),
    await cluster.show(`${command} --yes`),
  );
  const key = other.files.get('/etc/rancher/k3s/etcd/client-key.pem');
  if (key) key.mode = '644';
  shown.push(await cluster.show(`${command} --yes --json`));
  for (const text of ['no certificate', (await makeAuthority('other')).caPem]) {
    other.files.set('/etc/rancher/k3s/etcd/ca.pem', { text });
    shown.push(await cluster.show(`${command} --yes`));
  }
  shown.push(await cluster.show(`${command} --yes --client nobody`), await cluster.show(`${command} --bundle ./none`));
  await expect(shown.join('\n')).toMatchFileSnapshot('consumers-k3s.txt');
});

it('gives Patroni its password, and needs its account', async () => {
  await cluster.configure(`${consumer('patroni')}
certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }`);
  const shown = [await cluster.show(`handoff patroni ./lab.yaml ${FLAGS} --yes`)];
  other.answer = ({ args }) => ({ code: args[0] === 'postgres' ? 1 : 0 });
  shown.push(await cluster.show(`handoff patroni ./lab.yaml ${FLAGS} --yes`));
  await expect(shown.join('\n')).toMatchFileSnapshot('consumers-patroni.txt');
  const settings = other.files.get('/etc/patroni/etcd-lab/etcd3.yml')?.text ?? '';
  expect(settings).toContain(`password: ${await cluster.state.clients.readPassword('patroni')}`);
});

it('writes Prometheus’ targets, without a certificate where metrics need none', async () => {
  const metrics = await plainServer((socket) => void socket.once('data', () => respond(socket, 'up 1\n')));
  const broken = await plainServer((socket) => void socket.once('data', () => respond(socket, '', 'HTTP/1.1 404 No')));
  const command = `handoff prometheus ./lab.yaml ${FLAGS} --yes`;
  await cluster.configure(consumer('prometheus'));
  const shown = [await cluster.show(`${command} --format file-sd`)];
  cluster.words.set(`${metrics.port}`, 'METRICS-pi1').set(`${broken.port}`, 'METRICS-pi2');
  for (const { port } of [metrics, broken]) other.routes.set(`127.0.0.1:${port}`, port);
  await cluster.configure(consumer('prometheus'), {
    pi1: `metricsUrl: "http://0.0.0.0:${metrics.port}"`,
    pi2: `metricsUrl: "http://0.0.0.0:${broken.port}"`,
  });
  shown.push(await cluster.show(`${command} --format targets`), await cluster.show('handoff prometheus ./lab.yaml'));
  await metrics.close();
  await broken.close();
  await expect(shown.join('\n')).toMatchFileSnapshot('consumers-prometheus.txt');
});

it('records where the copy went, and replaces a CA that signed a client of this cluster before', async () => {
  await cluster.configure(consumer('k3s'));
  const [former, foreign] = await Promise.all([makeAuthority('former'), makeAuthority('foreign')]);
  await cluster.state.clientLog.add((await former.issue({ role: 'client', commonName: 'root' })).certificatePem);
  const file = '/etc/rancher/k3s/etcd/ca.pem';
  const install = async (text: string) => {
    other.files.set(file, { text });
    await cluster.show(`handoff k3s ./lab.yaml ${FLAGS} --yes`);
    return other.files.get(file)?.text;
  };
  const own = cluster.authority?.caPem;
  expect(await install(`${own}${foreign.caPem}`)).toBe(`${own}${foreign.caPem}`);
  expect(await install(former.caPem)).toBe(own);
  const copies = (await cluster.state.clientLog.read()).flatMap(({ copies }) => copies);
  expect(copies).toMatchObject([{ to: 'k3s on 127.0.0.1' }]);
});

it('puts the private key into the key’s file alone', async () => {
  await cluster.configure(consumer('k3s'));
  await cluster.show(`handoff k3s ./lab.yaml ${FLAGS} --yes`);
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
  other.routes.delete([...other.routes.keys()][1] ?? '');
  expect(await cluster.show(`handoff k3s ./lab.yaml ${FLAGS} --yes`)).toMatch(
    /\nChecked from 127\.0\.0\.1: 1 of 2 endpoints answer with these files\.\n {2}pi2: \S.*--- exit 1\n$/s,
  );
});

it('replaces a certificate file that holds the key, as 0.1.0 wrote it', async () => {
  await cluster.configure(consumer('k3s'));
  const install = () => cluster.show(`handoff k3s ./lab.yaml ${FLAGS} --yes`);
  await install();
  const { certPem, keyPem } = (await cluster.state.clients.read('root')) ?? {};
  const path = '/etc/rancher/k3s/etcd/client.pem';
  Object.assign(other.files.get(path) ?? {}, { text: `${keyPem}${certPem}` });
  expect(other.files.get(path)?.text).toContain('PRIVATE KEY');
  await install();
  expect(other.files.get(path)?.text).toBe(certPem);
});
