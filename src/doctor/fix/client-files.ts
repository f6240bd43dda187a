/**
 * The usual paths of a client's certificate files in the clusters of kubeadm, K3s and other installers. They fill the
 * commands that are suggested for a pasted text.
 */

import { anyOf } from '../any-of.ts';
import type { Evidence } from '../evidence.ts';
import { memoizeByLog } from '../log/whole-text.ts';
import { listPlatforms } from './platform.ts';

export interface ClientFiles {
  /** The program that created the files. */
  owner: string;
  ca: string;
  certificate: string;
  key: string;
}

const inFolder = (owner: string, folder: string): ClientFiles => ({
  owner,
  ca: `${folder}/ca.crt`,
  certificate: `${folder}/healthcheck-client.crt`,
  key: `${folder}/healthcheck-client.key`,
});

const KUBEADM = inFolder('kubeadm', '/etc/kubernetes/pki/etcd');
const MINIKUBE = inFolder('minikube', '/var/lib/minikube/certs/etcd');
const K0S: ClientFiles = {
  owner: 'k0s',
  ca: '/var/lib/k0s/pki/etcd/ca.crt',
  certificate: '/var/lib/k0s/pki/apiserver-etcd-client.crt',
  key: '/var/lib/k0s/pki/apiserver-etcd-client.key',
};
const KUBESPRAY: ClientFiles = {
  owner: 'Kubespray',
  ca: '/etc/ssl/etcd/ssl/ca.pem',
  certificate: '/etc/ssl/etcd/ssl/admin-HOST.pem',
  key: '/etc/ssl/etcd/ssl/admin-HOST-key.pem',
};

const getRancherFiles = (name: 'k3s' | 'rke2'): ClientFiles => {
  const folder = `/var/lib/rancher/${name}/server/tls/etcd`;
  return {
    owner: name === 'k3s' ? 'K3s' : 'RKE2',
    ca: `${folder}/server-ca.crt`,
    certificate: `${folder}/server-client.crt`,
    key: `${folder}/server-client.key`,
  };
};

/** Text that shows an etcd which kubeadm has set up. */
const KUBEADM_SIGNS = anyOf([
  /\bkubeadm\b/,
  /\/etc\/kubernetes\/(?:manifests|pki\/etcd)/,
  // A pod "etcd-NODE" in the namespace kube-system, in either order.
  /\bkube-system\b.{0,80}\betcd-/,
  /\betcd-\S+(?:[^\S\n].{0,79})?\bkube-system\b/,
  // Docker's name for that pod's container.
  /\bk8s_etcd_/,
]);

const mentionsKubeadm = memoizeByLog((lines) => lines.some(({ raw }) => KUBEADM_SIGNS.test(raw)));

/** Only for pasted text. Undefined if unknown, or if etcdctl is preconfigured there (OpenShift, RKE). */
export function findClientFiles(evidence: Pick<Evidence, 'source' | 'lines' | 'manager'>): ClientFiles | undefined {
  const platforms = listPlatforms(evidence);
  const { kind, name = '' } = evidence.manager ?? {};
  if (evidence.source !== 'lines' || platforms.includes('openshift') || platforms.includes('microk8s'))
    return undefined;
  if (platforms.includes('minikube')) return MINIKUBE;
  if (platforms.includes('kubespray')) return KUBESPRAY;
  if (kind === 'k3s') return getRancherFiles(name.startsWith('rke2') ? 'rke2' : 'k3s');
  if (kind === 'k0s') return K0S;
  const isOtherInstaller = kind === 'rke' || kind === 'etcd-manager' || kind === 'talos' || kind === 'windows';
  return !isOtherInstaller && mentionsKubeadm(evidence.lines) ? KUBEADM : undefined;
}

export const formatClientFlags = ({ ca, certificate, key }: ClientFiles): string =>
  `--cacert ${ca} --cert ${certificate} --key ${key}`;
