/** What a hand-off says of members, users and names that it cannot check or use. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { MemoryCluster } from '../memory-cluster.ts';

const cluster = new MemoryCluster(['root', 'patroni']);

it('says that a password could not be checked while no member answers', async () => {
  const consumer = `{ kind: patroni, hosts: [{ address: 127.0.0.1, ssh: { port: ${cluster.hosts.other.port} } }] }`;
  await cluster.configure(`consumers: [${consumer}]
certificates: { clients: [{ commonName: root }, { commonName: patroni, anonymous: true }] }`);
  for (const member of cluster.etcd.members) member.isDown = true;
  const shown = await cluster.show('handoff patroni ./lab.yaml --install --accept-new-host-keys');
  await expect(shown).toMatchFileSnapshot('check-unreachable.txt');
});

it('installs on no host while one refuses the login', async () => {
  cluster.hosts.pi2.refusesLogins = true;
  const shown = await cluster.show('handoff etcdctl ./lab.yaml --install --accept-new-host-keys --yes');
  expect(shown).toMatch(/\n✗ pi2, logging in: pi2 \(127\.0\.0\.1:SSH-pi2\) does not let USER in\.\n.*\n--- exit 1\n$/s);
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
    'kubeadm takes no certificate names such as a_b.lan, c_d.lan (RFC 1123): they are not in the file.',
    'kubeadm will refuse my_pi as a node’s name (RFC 1123): change nodeRegistration.name.',
  ]);
});
