import { expect, it } from 'vitest';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');

it('a renewal that fails only its verification is finished by the replay that it names', async () => {
  const listed = cluster.etcd.members[0] ?? expect.unreachable();
  const { peerUrl } = listed;
  const host = cluster.hosts.pi1;
  const readCertificate = () => host.files.get('/etc/etcd/ssl/server.pem')?.text;
  const before = readCertificate();
  // After the plan, only the verification reads the peer URL.
  const get = () => (readCertificate() === before ? peerUrl : 'https://other.invalid:2380');
  Object.defineProperty(listed, 'peerUrl', { get });
  await cluster.expectRun('certs renew lab --all --yes', 4, 'etcd-wizard replay lab');
  Object.defineProperty(listed, 'peerUrl', { value: peerUrl });
  await cluster.expectRun('replay lab --yes', 0, 'lab is healthy');
  expect(await cluster.state.operations.read()).toEqual([]);
});
