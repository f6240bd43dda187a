/** `adopt` of etcds in kubeadm's static pods, beside a Kubernetes control plane and without one. */
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { makeAuthority } from '../../health/cluster.ts';
import { ForeignCluster, KUBEADM_PKI } from './foreign-cluster.ts';

const cluster = new ForeignCluster();
const { pi1, pi2 } = cluster.hosts;
let authority: Awaited<ReturnType<typeof makeAuthority>>;

beforeAll(async () => {
  authority = await makeAuthority('etcd-ca');
});

/** Each member's certificate has names of its own, beside one that both have. */
beforeEach(async () => {
  const issue = (...names: string[]) =>
    authority.issue({ role: 'server', dnsNames: ['localhost', ...names], ipAddresses: ['127.0.0.1', '10.0.0.9'] });
  const [first, second] = await Promise.all([
    issue('pi1', 'ETCD.example'),
    issue('pi2', 'etcd.example', 'only.example'),
  ]);
  for (const [host, pair] of [[pi1, first] as const, [pi2, second] as const]) {
    host.files.set(`${KUBEADM_PKI}/server.crt`, { text: pair.certificatePem });
    host.files.set(`${KUBEADM_PKI}/ca.crt`, { text: authority.caPem });
  }
  pi1.files.set(`${KUBEADM_PKI}/ca.key`, { text: authority.caKeyPem });
  const pair = { cert: first.certificatePem, key: first.keyPem };
  await cluster.serve({ '127.0.0.1': 'pi1', '127.0.0.2': 'pi2' }, { pair });
});

it('keeps their images and all names of their certificates', async () => {
  cluster.startPod('pi1');
  cluster.startPod('pi2');
  const shown = [await cluster.adopt('--name pods'), await cluster.showProfile('pods')];
  for (const host of ['pi1', 'pi2'] as const) cluster.startPod(host, { image: 'registry.example/etcd:3.5.24-0' });
  shown.push(await cluster.adopt('--name mirrored'), await cluster.showProfile('mirrored'));
  await expect(shown.join('\n')).toMatchFileSnapshot('pods.txt');
});

it('leaves to kubeadm what it decides in a control plane, whose members may run different images', async () => {
  cluster.startPod('pi1', { isControlPlane: true });
  cluster.startPod('pi2', { isControlPlane: true, image: 'registry.k8s.io/etcd:3.5.21-0' });
  const shown = [await cluster.adopt('--name stacked'), await cluster.showProfile('stacked')];
  await expect(shown.join('\n')).toMatchFileSnapshot('pods-stacked.txt');
});

it('refuses members of different kinds, and pods that are not laid out as kubeadm has them', async () => {
  cluster.startPod('pi1');
  cluster.startPod('pi2', { image: 'registry.k8s.io/etcd:3.5.21-0' });
  const shown = [await cluster.adopt()];
  cluster.startPod('pi2', { isControlPlane: true });
  shown.push(await cluster.adopt());
  cluster.startPod('pi1', { data: '/srv/etcd', pki: '/etc/ssl/etcd' });
  shown.push(await cluster.adopt());
  await expect(shown.join('\n')).toMatchFileSnapshot('pods-refused.txt');
});
