/** Checks of the kubelet for static pods: installation, container runtime and manifest folder. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getEtcdPackages } from '../../etcd/packages.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { SYSTEMD_INIT } from '../systemd/init.ts';
import type { Blocker, RuntimeCheck, RuntimeHost } from '../types.ts';
import { findRuntimeSocket, isKubernetesNode, NODE_CONFIG, RUNTIME_SOCKETS, readStaticPodPath } from './kubelet.ts';
import { MANIFESTS } from './layout.ts';

export const checkKubelet: RuntimeCheck = (hosts, profile) => {
  const { install = 'present' } = profile.etcd;
  const isStacked = profile.topology === 'stacked';
  const hostsWithoutVersion = hosts.filter(({ version }) => version === undefined);
  // A host without systemd has a finding of its own, and the kubelet cannot work there anyway.
  const systemdHosts = hosts.filter(({ facts }) => facts.init === SYSTEMD_INIT.name);
  const hostsWithoutKubelet = systemdHosts.filter(
    ({ facts, service }) => facts.kubelet === undefined || service?.exists !== true,
  );
  return [
    install !== 'present' && {
      id: 'static-pod-install',
      hosts: [],
      what: t`etcd.install: ${install} cannot be used with runtime: static-pod.`,
      why: t`The kubelet runs etcd from a container image that it pulls automatically; nothing is installed on the host.`,
      remedy: [t`In the profile, set etcd.install to present and etcd.version to the image’s version.`],
    },
    hostsWithoutVersion.length > 0 && {
      id: 'static-pod-version',
      hosts: hostsWithoutVersion,
      what: t`The profile does not specify an etcd version for the static pods.`,
      why: t`etcd’s settings and the image tag depend on the version.`,
      remedy: [
        t`Set etcd.version to the version that kubeadm would use; to find it, run this where kubeadm is installed:`,
        'kubeadm config images list',
      ],
    },
    hostsWithoutKubelet.length > 0 && {
      id: 'kubelet-missing',
      hosts: hostsWithoutKubelet,
      what: t`The kubelet is not installed on ${formatList(hostsWithoutKubelet)}, or has no service.`,
      why: t`With ${isStacked ? 'topology: stacked' : 'runtime: static-pod'}, the kubelet starts etcd.`,
      remedy: [
        t`Install the kubelet package from the Kubernetes repository, or ${isStacked ? t`run etcd without it: set topology to external` : t`set runtime to systemd`} in the profile.`,
      ],
    },
    checkContainerRuntime(systemdHosts),
    ...systemdHosts.map(checkManifestFolder),
  ];
};

function checkContainerRuntime(hosts: readonly RuntimeHost[]): Blocker | false {
  const hostsWithoutRuntime = hosts.filter(
    (host) => !isKubernetesNode(host) && findRuntimeSocket(host.facts) === undefined,
  );
  const [first] = hostsWithoutRuntime;
  if (first === undefined) return false;
  const { install = 'apt-get install' } = getEtcdPackages(first.facts.package.manager) ?? {};
  return {
    id: 'runtime-missing',
    hosts: hostsWithoutRuntime,
    what: t`No container runtime is running on ${formatList(hostsWithoutRuntime)}.`,
    why: t`The kubelet starts etcd in a container. None of ${formatList(RUNTIME_SOCKETS)} exists.`,
    remedy: [
      t`Install and start one on the host, for example:`,
      ...toRootCommands(first.facts, [`${install} containerd`]),
    ],
  };
}

/** A kubelet that belongs to Kubernetes is never reconfigured, so it must already read our folder of manifests. */
function checkManifestFolder(host: RuntimeHost): Blocker | false {
  const { name, facts } = host;
  const folder = isKubernetesNode(host) ? readStaticPodPath(facts.files[NODE_CONFIG]?.content ?? '') : MANIFESTS;
  if (folder === MANIFESTS) return false;
  return {
    id: 'static-pod-path',
    hosts: [host],
    what:
      folder === undefined
        ? t`The kubelet on ${name} does not read static pods from ${MANIFESTS} or anywhere else.`
        : t`The kubelet on ${name} reads static pods from ${folder}, not from ${MANIFESTS}.`,
    why: t`This is set in ${NODE_CONFIG}, which belongs to Kubernetes on that host and is not changed.`,
    remedy: [t`Set staticPodPath: ${MANIFESTS} in that file and restart the kubelet, or choose another host.`],
  };
}
