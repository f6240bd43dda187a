/** Formats the `kubeadm init` and `kubeadm join` commands that the wizard prints for control plane hosts. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { MANIFESTS } from '../../../runtimes/static-pod/layout.ts';

const MANIFEST = posix.join(MANIFESTS, 'etcd.yaml');

/**
 * Ignores the errors that kubeadm's preflight checks (preflight/checks.go) report on a host whose member is a static pod: its
 * manifest exists, and the kubelet's port is in use. With etcd.external, kubeadm skips etcd's ports and data directory by
 * itself.
 */
export const IGNORE_STATIC_POD = `--ignore-preflight-errors=FileAvailable-${MANIFEST.replaceAll('/', '-')},Port-10250`;

interface KubeadmStart {
  /** The path of the ClusterConfiguration. */
  file: string;
  /** Further flags, each with a space before it. */
  flags: string;
  /** Whether etcd holds Kubernetes' data. Absent if etcd was not asked, or did not answer. */
  hasData?: boolean | undefined;
}

/**
 * Guard: `kubeadm init` is printed only for an etcd without Kubernetes' data. A second init would give a running
 * cluster another CA, and overwrite its configuration. `handoff kubeadm` calls this, as does every run that connects a
 * new host.
 * @returns undefined unless etcd is known to hold no Kubernetes cluster
 */
export const formatInit = ({ file, flags, hasData }: KubeadmStart): string | undefined =>
  hasData === false ? `kubeadm init --config ${file} --upload-certs${flags}` : undefined;

/**
 * Commands that print a fresh join command. The one from `kubeadm init` expires after two hours, and installs the etcd
 * certificates of that time.
 * @param sudo "sudo " with its space, or empty for root
 */
export const listJoinCommands = ({ file, flags }: KubeadmStart, sudo: string): string[] => [
  `key=$(${sudo}kubeadm init phase upload-certs --upload-certs --config ${file} | tail -n 1)`,
  `join=$(${sudo}kubeadm token create --print-join-command)`,
  `echo ${sudo}$join --control-plane --certificate-key $key${flags}`,
];

/**
 * The notes to print if `formatInit` gives no command and no control plane host is known.
 * @param recheckCommand the command that checks etcd again
 */
export function listJoinNotes(start: KubeadmStart, recheckCommand: string): string[] {
  const join = [
    t`To add a host, run this on a control plane host that has ${start.file}, and paste its output on the new one:`,
    `  ${listJoinCommands(start, 'sudo ').join(' && ')}`,
  ];
  if (start.hasData)
    return [
      t`etcd already holds a Kubernetes cluster. Creating another one would break it.`,
      ...join,
      t`If no control plane host is left, restore Kubernetes’ own keys and manifests in /etc/kubernetes from a backup.`,
    ];
  return [
    t`etcd was not checked for an existing Kubernetes cluster. To create one, run this while etcd is up:`,
    `  ${recheckCommand}`,
    ...join,
  ];
}
