/** Members that were set up by other means than etcd-wizard, as their hosts report them. */
import { process, record, text, unit } from '../../hosts/discovery/report.ts';
import { ADDRESSES, type FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';

export const KUBEADM_PKI = '/etc/kubernetes/pki/etcd';

export const loginOf = (name: Name): string => `root@${ADDRESSES[name]}:${PORTS.ssh}`;

const listAddressFlags = (name: Name, scheme: string): string[] => {
  const [client, peer] = [PORTS.client, PORTS.peer].map((port) => `${scheme}://${ADDRESSES[name]}:${port}`);
  return [
    ...[`--name=${name}`, '--data-dir=/var/lib/etcd'],
    ...[`--advertise-client-urls=${client}`, `--listen-client-urls=${client}`],
    ...[`--initial-advertise-peer-urls=${peer}`, `--listen-peer-urls=${peer}`],
  ];
};

/** Its scripts print a file, whose path is an argument or the input. */
function openHost(cluster: FakeCluster, name: Name) {
  const host = cluster.hosts[name];
  host.answer = ({ args, input }) => {
    const file = host.files.get(input.toString().trim() || (args[0] ?? ''));
    return file ? { stdout: file.text } : { code: 1 };
  };
  return host;
}

/** A unit of systemd starts etcd. */
export function runByUnit(cluster: FakeCluster, name: Name, flags: readonly string[] = [], scheme = 'http'): void {
  openHost(cluster, name).records = [
    ...process({ pid: 7, service: 'etcd', argv: [...listAddressFlags(name, scheme), ...flags] }),
    ...unit('etcd', '[Service]\nExecStart=/usr/bin/etcd\n', { MainPID: 7 }),
    record('ip', [`2: eth0    inet ${ADDRESSES[name]}/24 scope global eth0`]),
    record('init', ['systemd']),
  ];
}

/** kubeadm's static pod runs etcd. */
export function runInPod(
  cluster: FakeCluster,
  name: Name,
  { image = 'registry.k8s.io/etcd:3.5.24-0', data = '/var/lib/etcd', pki = KUBEADM_PKI, isControlPlane = false } = {},
): void {
  const host = openHost(cluster, name);
  const argv = [
    ...[...listAddressFlags(name, 'https'), '--client-cert-auth=true'],
    ...[`--cert-file=${pki}/server.crt`, `--key-file=${pki}/server.key`, `--trusted-ca-file=${pki}/ca.crt`],
    `--peer-trusted-ca-file=${pki}/ca.crt`,
  ];
  const manifest = '/etc/kubernetes/manifests/etcd.yaml';
  host.records = [
    ...process({ pid: 7, container: 'f00', user: 'root', argv }),
    record('manifest', [manifest]),
    text(
      manifest,
      `apiVersion: v1\nkind: Pod\nmetadata: { name: etcd }\nspec:\n  containers:
  - { command: [etcd, ${argv.join(', ')}], image: ${image}, volumeMounts: [{ mountPath: /var/lib/etcd, name: data }] }
  volumes: [{ hostPath: { path: ${data} }, name: data }]\n`,
    ),
    record('ip', [`2: eth0    inet ${ADDRESSES[name]}/24 scope global eth0`]),
    record('init', ['systemd']),
  ];
  if (isControlPlane) host.files.set('/etc/kubernetes/manifests/kube-apiserver.yaml', { text: '' });
}
