/** What a hand-off says of members, users and names that it cannot check or use. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { describeHost, FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving', { clients: ['root', 'patroni'] });

it('says that a password could not be checked while no member answers', async () => {
  const consumer = `{ kind: patroni, hosts: [${JSON.stringify(describeHost('pi3'))}] }`;
  await cluster.configure(`consumers: [${consumer}]
certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }`);
  for (const member of cluster.etcd.members) member.isDown = true;
  const shown = await cluster.show('handoff patroni ./lab.yaml --install --accept-new-host-keys');
  await expect(shown).toMatchFileSnapshot('check-unreachable.txt');
});

it('installs on no host while one refuses the login', async () => {
  cluster.hosts.pi2.refusesLogins = true;
  const shown = await cluster.show('handoff etcdctl ./lab.yaml --install --accept-new-host-keys --yes');
  expect(shown).toMatch(/\n✗ pi2 \(10\.0\.11\.2:SSH\) denied the login for USER\.\n.*\n--- exit 1\n$/s);
  expect(shown).not.toContain('--- on the hosts');
});

it('names what kubeadm would refuse of a member’s names', async () => {
  const hosts = [{ name: 'my_pi', address: '127.0.0.1', dnsNames: ['pi.lan', 'a_b.lan', 'c_d.lan'] }];
  const profile = {
    schemaVersion: 1,
    name: 'lab',
    runtime: 'static-pod',
    etcd: { version: '3.6.1', token: 'a' },
    hosts,
  };
  await writeFile(join(cluster.path, 'lab.yaml'), JSON.stringify(profile));
  const lines = (await cluster.show('handoff kubeadm ./lab.yaml --member my_pi')).split('\n');
  expect(lines.filter((line) => /RFC 1123|\.lan$/.test(line)).map((line) => line.trim())).toEqual([
    '- pi.lan',
    '- pi.lan',
    'kubeadm rejects SANs such as a_b.lan, c_d.lan (RFC 1123), so they are omitted from the file.',
    'kubeadm will reject my_pi as a node name (RFC 1123): change nodeRegistration.name.',
  ]);
});

const readJson = async (line: string) => JSON.parse((await cluster.run(`handoff ${line} --json`.split(' '))).stdout);

it.each([
  ['etcdctl', 'root, patroni', 'root'],
  ['etcdctl --client patroni', 'root, patroni', 'patroni'],
  ['patroni', 'root, patroni', 'patroni'],
  ['patroni --client root', 'root, patroni', 'root'],
  // It has files here, but the profile does not name it.
  ['patroni', 'root', 'root'],
  // Its own has no files here.
  ['k3s', 'k3s, root', 'root'],
])('%s takes, of %s, the client %s', async (line, clients, client) => {
  const list = clients.replaceAll(/\w+/g, '{ commonName: $& }');
  await cluster.configure(`certificates: { clients: [${list}] }`);
  const printed = await readJson(`${line} ./lab.yaml --no-check`);
  expect([printed.client, printed.files, printed.checked]).toEqual([
    client,
    cluster.state.clients.paths(client),
    undefined,
  ]);
});

it('checks the files of an exported folder, and reports the oldest version and a member that is not healthy', async () => {
  await cluster.show('certs export ./lab.yaml --client root --out out');
  const [pi1] = cluster.etcd.members;
  Object.assign(pi1 ?? {}, { version: '3.10.0' });
  cluster.etcd.isFull = true;
  const { files, checked } = await readJson('etcdctl ./lab.yaml --bundle out');
  Object.assign(pi1 ?? {}, { version: '3.5.16' });
  const at = (name: string) => join(cluster.path, 'out', name);
  expect(files).toEqual({ ca: at('ca.pem'), cert: at('root.pem'), key: at('root-key.pem') });
  const problems = ['pi1', 'pi2'].map((name) => ({ name, error: expect.stringMatching(/NOSPACE|is unhealthy/) }));
  expect(checked).toEqual({ total: 2, answered: 2, problems, viaSsh: [], version: '3.5.16' });
});

it('gives the app its check before the instructions, and only on request', async () => {
  const { renderHandoff } = createAppServices(fakeIo(cluster.path));
  const render = (check: boolean) => renderHandoff(join(cluster.path, 'lab.yaml'), 'etcdctl', 'flags', check);
  const { content, notes } = await render(false);
  expect(content).toContain(`--endpoints ${cluster.etcd.members[0]?.clientUrl}`);
  expect(await render(true)).toEqual({
    content,
    notes: ['Checked from this computer: 2 of 2 endpoints respond using these files (client root).', ...notes],
  });
});
