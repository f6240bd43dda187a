/**
 * The kubelet as etcd's service manager on a host without Kubernetes, as in Kubernetes' documentation for an external etcd:
 * a separate configuration, and a systemd drop-in that starts the kubelet with it.
 */
import { stringify } from 'yaml';
import type { HostFacts } from '../../base/facts.ts';
import { quoteUnitWord } from '../../base/quote.ts';
import { renderHeader } from '../../etcd/render.ts';
import type { RuntimeHost } from '../types.ts';

/** Sockets of the container runtimes that a kubelet can use, in order of preference. */
export const RUNTIME_SOCKETS = [
  '/run/containerd/containerd.sock',
  '/run/crio/crio.sock',
  '/run/cri-dockerd.sock',
] as const;

/** kubeadm writes this file when it joins a host to a cluster: the kubelet then belongs to Kubernetes and is not changed. */
export const NODE_CONFIG = '/var/lib/kubelet/config.yaml';

export function renderKubeletConfig(cluster: string, manifests: string, socket: string): string {
  const config = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    // Without an API server the kubelet can authenticate no client, so it listens on loopback only.
    authentication: { anonymous: { enabled: false }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    cgroupDriver: 'systemd',
    address: '127.0.0.1',
    containerRuntimeEndpoint: `unix://${socket}`,
    staticPodPath: manifests,
  };
  return `${renderHeader(cluster)}\n${stringify(config, { lineWidth: 0 })}`;
}

export const KUBELET_DROP_IN = '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf';

/**
 * A shell test for a host that kubeadm has made a node. `kubeadm init` writes kubelet.conf and `kubeadm join`
 * bootstrap-kubelet.conf, before they restart the kubelet.
 */
const IS_NODE = `test -e ${NODE_CONFIG} && test -e /etc/kubernetes/kubelet.conf -o -e /etc/kubernetes/bootstrap-kubelet.conf`;

/** @param binary path of the kubelet */
export function renderKubeletDropIn(cluster: string, binary: string, configFile: string): string {
  return `${renderHeader(cluster)}
[Service]
# Once kubeadm has configured this host, the kubelet starts with kubeadm's settings, and keeps running etcd.
ExecStartPre=/bin/sh -c 'if ${IS_NODE}; then rm -f ${KUBELET_DROP_IN} && systemctl daemon-reload; fi'
ExecStart=
ExecStart=${quoteUnitWord(binary)} ${quoteUnitWord(`--config=${configFile}`)}
Restart=always
`;
}

/** @returns the folder whose manifests that kubelet runs, undefined when its configuration names none */
export const readStaticPodPath = (config: string): string | undefined =>
  /^staticPodPath:[ \t]*["']?([^"'\s#]+)/m.exec(config)?.[1]?.replace(/(.)\/$/, '$1');

export const findRuntimeSocket = ({ files }: HostFacts): string | undefined =>
  RUNTIME_SOCKETS.find((path) => files[path] !== undefined);

/** Whether the kubelet belongs to a Kubernetes cluster. While it has our drop-in, it runs only etcd. */
export const isKubernetesNode = ({ facts: { files }, layout }: RuntimeHost): boolean =>
  files[NODE_CONFIG] !== undefined && files[layout.kubelet?.dropIn ?? ''] === undefined;
