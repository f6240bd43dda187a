/** Where files, certificates and settings are changed depends on what made them: a chart, kubeadm, kOps, a compose file. */

import { t } from '../../base/language.ts';
import type { Step } from '../types.ts';
import type { Command } from './service.ts';
import type { Setting } from './steps-by-setting.ts';

const SETTINGS = 'flag-value unknown-flag url-invalid key-pair-incomplete setting-given-twice initial-cluster-mismatch';

/** "…" stands for the usual words. */
const IN_MANIFEST = [
  '…',
  t`The kubelet starts etcd from its manifest. Correct it there, and in the ClusterConfiguration of kubeadm, or the next upgrade brings the old value back.`,
  '$ sudo cat /etc/kubernetes/manifests/etcd.yaml',
  '$ kubectl -n kube-system edit configmap kubeadm-config',
];

export const BY_SURROUNDINGS: Readonly<Record<`${string} @${Setting}`, readonly Step<Command>[]>> = {
  'name-unknown @localhost': [
    t`Every host has to know the name "localhost" by itself. Write it into /etc/hosts on this one, then start etcd again.`,
    `$ echo '127.0.0.1 localhost' | sudo tee -a /etc/hosts`,
    ({ restart }) => restart,
  ],
  'database-damaged @minikube': [
    t`minikube has a single etcd, inside its machine or container, and no second copy of the data. If nothing in the cluster is needed, make it anew: "minikube delete", then "minikube start". Everything in it is lost.`,
    t`If something is needed, copy the directory first, and try newer releases of etcd on the copy.`,
    '$ minikube ssh -- sudo ls -la /var/lib/minikube/etcd/member',
    '$ minikube logs --file=minikube.log',
  ],
  'address-not-local @k0s': [
    t`k0s gives etcd the address spec.storage.etcd.peerAddress of its configuration file. Write one there that the host has ({address} is none), and start k0s again.`,
    t`If the host has a new address for good, etcd’s member list needs it, too: the other controllers go on dialling the old one.`,
    '$ ip -brief address',
    '$ sudo grep -n -A3 "etcd:" /etc/k0s/k0s.yaml',
    '$ sudo k0s etcd member-list',
    ({ restart }) => restart,
  ],
  'address-not-local @static-pod': [
    t`kubeadm wrote the address that the host had then into etcd’s manifest. The simplest is to give the host that address back, as a second one: certificates and member list have it, too.`,
    t`If it has a new one for good: change it in the manifests of /etc/kubernetes/manifests, issue the certificates again for it, and tell the cluster ("etcdctl member update").`,
    '$ ip -brief address',
    '$ sudo grep -n -e "-urls=" /etc/kubernetes/manifests/etcd.yaml',
  ],
  'data-dir-is-file @static-pod': [
    t`kubeadm wants an empty directory. If this host is a control plane that is in use, there is nothing to set up: leave it as it is.`,
    t`If an earlier attempt failed, or that cluster is given up, save what you need of its data first: "kubeadm reset" deletes it. Run that on this host alone, then "init" or "join" again.`,
    t`If only "lost+found" is in it, because it is a disk of its own, let kubeadm go on with --ignore-preflight-errors=DirAvailable--var-lib-etcd.`,
    '$ ls -la /var/lib/etcd',
    '$ sudo crictl ps -a --name etcd',
  ],
  'address-not-local @rke': [
    t`RKE takes it from "address" and "internal_address" in cluster.yml. Write one there that the host has (a cloud machine rarely has its public one), then run "rke up".`,
    '$ ip -brief address',
    '$ grep -n address cluster.yml',
  ],
  'file-unreadable @openshift': [
    t`In the chart’s values, make the mounted secret readable for the user that OpenShift assigns to the pod.`,
    t`Bitnami’s chart, also as a part of others, leaves its own user and group out on OpenShift: set global.compatibility.openshift.adaptSecurityContext to disabled, and allow the pod’s service account that user (security context constraint nonroot-v2 or anyuid).`,
    t`With another chart, set defaultMode 0444 for the volume of the secret.`,
    ({ status }) => status,
  ],
  'file-unreadable @pod': [
    t`A mounted secret is changed through its pod, not at the file: give the pod an fsGroup that etcd’s user has, or the volume defaultMode 0444. Charts have both among their values (podSecurityContext).`,
    ({ status }) => status,
  ],
  'file-missing @pod': [
    t`The path is the pod’s own: mount the secret that has the file there, and see that its keys have the names that the chart expects (tls.crt, tls.key and ca.crt, or those in its values).`,
    ({ status }) => status,
    '$ kubectl get secrets',
  ],
  'file-missing @static-pod': [
    t`kubeadm makes the files of its own etcd: "kubeadm init phase certs all". For an external etcd copy its CA, and a client’s certificate and key, to this host, to the paths that the ClusterConfiguration has under etcd.external.`,
    '$ ls -ld {file}',
  ],
  'file-missing @k3s': [
    t`K3s and RKE2 make the files of their own etcd when their service starts: restart it. Its log has the reason if they are not there afterwards.`,
    ({ restart }) => restart,
    ({ log }) => log(),
  ],
  'file-missing @kubespray': [
    t`Kubespray makes these files, for each host one by its name in the inventory: run cluster.yml again for all hosts, without --limit. After a change of names there, also for those that it has already set up.`,
    '$ sudo ls -l /etc/ssl/etcd/ssl',
  ],
  'data-dir-not-writable @openshift': [
    t`OpenShift lets a pod run as a user of its project, and the volume belongs to another one. Give the pod an fsGroup from the range of the project, or let its service account keep the chart’s own user (security context constraint nonroot-v2 or anyuid).`,
    ({ status }) => status,
  ],
  'data-dir-not-writable @pod': [
    t`Give the volume to etcd’s user through the pod: fsGroup in the chart’s values (podSecurityContext), or volumePermissions.enabled=true where the storage ignores fsGroup, as NFS and hostPath do.`,
    ({ status }) => status,
  ],
  'disk-full @pod': [
    t`The volume of the pod is full, or the disk of its node. Enlarge its PVC if the storage class allows that; then the pod starts again on the same data.`,
    '$ kubectl get pvc',
    ({ status }) => status,
  ],
  'certificate-expired @static-pod': [
    t`kubeadm made them, for a year. Renew them on each control-plane host whose certificate is refused, then restart its static pods: move the manifests out of /etc/kubernetes/manifests for 20 seconds, and back. An upgrade with kubeadm renews them, too.`,
    t`Before Kubernetes 1.20 the command is "kubeadm alpha certs".`,
    '$ sudo kubeadm certs check-expiration',
    '$ sudo kubeadm certs renew all',
  ],
  'certificate-expired @etcd-manager': [
    t`etcd-manager of kOps makes them, for a year. Before 3.0.20200428 (kOps 1.15.3, 1.16.2) it does not renew them: upgrade kOps, and replace all control-plane hosts in turn, not only the one whose log has this.`,
    '$ sudo find /mnt -name me.crt -print -exec openssl x509 -enddate -noout -in {} \\;',
    '$ kops update cluster --yes',
    '$ kops rolling-update cluster --instance-group-roles=Master --cloudonly',
  ],
  'certificate-expired @rke': [
    t`RKE made them. It renews all of them at once, and restarts what uses them.`,
    '$ rke cert rotate --config cluster.yml',
  ],
  'certificate-expired @microk8s': [
    t`MicroK8s made it, and renews it from its own CA.`,
    '$ sudo microk8s refresh-certs -c',
    '$ sudo microk8s refresh-certs -e server.crt',
  ],
  'certificate-expired @pod': [
    t`Put a new certificate into the secret that the pod mounts, or let cert-manager or the chart do it, then restart the pods one by one.`,
    '$ kubectl get secrets',
    ({ status }) => status,
  ],
  'certificate-expired @container': [
    t`Issue it again, and put it into the folder of the host that the container mounts. etcd uses it from the next connection on; a container that mounts the single file has to be made again.`,
    ({ settings }) => settings,
  ],
  [`${SETTINGS} @static-pod`]: IN_MANIFEST,
  [`${SETTINGS} @pod`]: [
    '…',
    t`Correct it in the values of the chart, or in the pod’s own manifest, and apply that again: a change within the pod is lost.`,
    ({ status }) => status,
  ],
  [`${SETTINGS} @container`]: [
    '…',
    t`Correct it where the container is made (its compose file, or the command that ran it), and make the container anew: a restart keeps the old command.`,
    ({ settings }) => settings,
  ],
  'fd-limit @pod': [
    t`Count the connections by client: one that opens new ones and never closes them uses up any limit.`,
    t`A pod gets its limit of open files from the container runtime of its node: raise LimitNOFILE in the unit of containerd or CRI-O there, and restart it.`,
    ({ status }) => status,
  ],
  'fd-limit @container': [
    t`Count the connections by client: one that opens new ones and never closes them uses up any limit.`,
    t`Make the container anew with a higher limit: --ulimit nofile=65536:65536, or "ulimits:" in a compose file.`,
    ({ settings }) => settings,
  ],
  'out-of-memory @pod': [
    t`Raise the memory limit of the pod (resources.limits.memory in the chart’s values); defragment a large database.`,
    ({ status }) => status,
  ],
  'out-of-memory @container': [
    t`Raise the memory limit of the container (--memory, mem_limit in a compose file), or give its host more; defragment a large database.`,
    ({ settings }) => settings,
  ],
};
