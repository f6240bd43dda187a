/** Topology and consumers in plain-text mode: the exact lines that a user reads and types. */
import { expect, it } from 'vitest';
import { STATIC_POD_VERSION } from '../../src/etcd/release-table.ts';
import { walkWizard } from './scripted.ts';

it('a multi-select question rejects invalid input, explains itself and keeps its answer after "<"', async () => {
  const { profile, text } = await walkWizard({
    ...{ name: 'lab', consumers: ['7', 'nomad', '?', '3 1'] },
    hosts: ['<consumers', '10.0.0.1'],
  });
  expect(profile.consumers).toEqual(['etcdctl', 'kubeadm', 'prometheus']);
  for (const words of [
    '  1. kubeadm - The API servers of a Kubernetes made by kubeadm.',
    'Always: etcdctl.',
    'Numbers, such as 1 2; 0 for none of them [0]: 7\n✗ Type numbers from the list, such as 1 2, or 0.',
    '✗ "nomad" is none of etcdctl, kubeadm, k3s, prometheus, patroni.',
    'Everything that connects to etcd shows a certificate.',
    'Numbers, such as 1 2; 0 for none of them [1 3]: ',
    'Used by        etcdctl, kubeadm, Prometheus',
    'etcd-wizard handoff kubeadm lab, etcd-wizard handoff prometheus lab.',
  ])
    expect(text).toContain(words);
});

it('a stacked cluster always serves kubeadm and asks for the etcd version, not for runtime or source', async () => {
  const { profile, text } = await walkWizard({ topology: 'stacked', consumers: '0', hosts: 'm1=10.0.0.1' });
  expect(profile).toMatchObject({
    topology: 'stacked',
    runtime: 'static-pod',
    etcd: { install: 'present', version: STATIC_POD_VERSION },
    consumers: ['etcdctl', 'kubeadm'],
    certificates: { clients: [{ commonName: 'root' }, { commonName: 'kube-apiserver-etcd-client' }] },
  });
  expect(text).toContain('Always: etcdctl, kubeadm.');
  expect(text).toMatch(/m1\n +server +10\.0\.0\.1 m1 localhost 127\.0\.0\.1 ::1\n +peer +10\.0\.0\.1 m1 localhost/);
  expect(text).not.toMatch(/What starts etcd|should etcd come from/);
});

it('"?" explains a question with a diagram of each choice and the effect of a failure', async () => {
  const { text } = await walkWizard({ topology: '?', runtime: '?', consumers: '0', hosts: '10.0.0.1' });
  for (const words of [
    'External: etcd is a service of its own.',
    'external:\n    Kubernetes, K3s, your programs\n',
    '  │ etcd  │──│ etcd  │──│ etcd  │',
    'Losing a host costs one member and nothing else.',
    '  │ API server │  │ API server │  │ API server │',
    'the kubelet, as a static pod:\n  ┌─ pi1 ',
    'neither does etcd.',
  ])
    expect(text).toContain(words);
});
