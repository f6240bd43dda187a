import { expect, it } from 'vitest';
import type { ManagerKind } from '../../../src/doctor/evidence.ts';
import { findClientFiles } from '../../../src/doctor/fix/client-files.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';

it.each<[string, ManagerKind, string | undefined]>([
  ['kubeadm', 'static-pod', 'kubeadm'],
  ['kubespray', 'systemd', 'Kubespray'],
  ['kubeadm in openshift-etcd', 'static-pod', undefined],
  ['kubeadm on microk8s', 'static-pod', undefined],
  ['kubeadm', 'rke', undefined],
  ['kubeadm', 'etcd-manager', undefined],
  ['kubeadm', 'talos', undefined],
  ['kubeadm', 'windows', undefined],
])('a client’s files for "%s" under %s are those of %s', (text, kind, owner) => {
  expect(findClientFiles({ door: 'lines', lines: parsePaste(text), manager: { kind } })?.owner).toBe(owner);
});

it('a client’s files are not guessed for a cluster that was inspected', () => {
  expect(findClientFiles({ door: 'endpoints', lines: parsePaste('kubeadm') })).toBeUndefined();
});
