/** Messages of kubeadm, the kubelet, Cluster API and OpenShift’s operator about etcd’s pod. */

import { t } from '../../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../../any-of.ts';
import type { LogLine } from '../../../evidence.ts';
import { ifText } from '../../../log/whole-text.ts';
import type { Pattern } from '../../types.ts';

const LIST_CONTAINERS = 'sudo crictl ps -a --name etcd';
const SHOW_LOG = 'sudo crictl logs --tail 50 $(sudo crictl ps -a --name etcd -q | head -n 1)';

export const IMAGE_PULL = /[Bb]ack-off pulling image \\{0,3}"?(?<image>[\w.:/@-]*\betcd[\w.:/@-]*)/;

/** kubeadm's upgrade timed out: it waits for the kubelet to report a new hash for etcd's pod. */
const SAME_HASH =
  /(?:Failed to upgrade|couldn't upgrade|upgrade\/apply).{0,400}static Pod hash for component etcd on Node (?<host>[\w.-]+) did not change/i;
const AFTER_SAME_HASH = /Etcd was rolled back|couldn't upgrade control plane|Failed to upgrade etcd|Static pod: etcd-/;
const COMPARE_IMAGES = [
  'sudo grep image: /etc/kubernetes/manifests/etcd.yaml',
  'kubeadm config images list | grep etcd',
];

/**
 * Whether the text names both a Kubernetes release from 1.28.0 to 1.28.2 and a later 1.28 or 1.29. That upgrade has a
 * known kubeadm bug.
 */
const isAffectedUpgrade = (lines: readonly LogLine[]): boolean =>
  [/\bv?1\.28\.[0-2]\b/, /\bv?1\.(?:28\.(?:[3-9]|\d\d)|29\.\d+)\b/].every((release) =>
    lines.some(({ raw }) => release.test(raw)),
  );

export interface SetupPattern extends Pattern {
  /** Other lines that are mere consequences or repetitions of the match. They count as explained too. */
  followedBy?: RegExp;
  /** Counts only if the text has neither an error from etcd itself nor a member list. */
  isVague?: true;
}

export const KUBEADM_PATTERNS: readonly SetupPattern[] = [
  {
    // Talos in Docker reports the same missing path.
    match: /\/proc\/sys\/net\/bridge\/[\w-]{1,60}:? (?:no such file|does not exist)/,
    title: t`The kernel module br_netfilter is not loaded on this host`,
    instructions: [
      t`Load the module, now and at every boot, then rerun the command. If this is a container, load the module on its host.`,
    ],
    commands: ['sudo modprobe br_netfilter', 'echo br_netfilter | sudo tee /etc/modules-load.d/br_netfilter.conf'],
  },
  {
    match: /error dialing backend: /,
    title: t`The API server cannot reach that node’s kubelet; etcd is not involved`,
    instructions: [
      t`"kubectl exec" and "kubectl logs" need port 10250 on the node and a kubelet serving certificate that the API server trusts. Check for certificates pending approval.`,
      t`In the meantime, run etcdctl on the node itself, in the etcd container.`,
    ],
    commands: ['kubectl get csr', 'sudo crictl exec -it $(sudo crictl ps --name etcd -q | head -n 1) sh'],
  },
  {
    match: IMAGE_PULL,
    followedBy: /:(?:6443|8443)\b.{0,200}(?:connection refused|EOF|timeout)|(?:ErrImagePull|ImagePullBackOff)/,
    title: t`The etcd image cannot be pulled, so etcd does not start`,
    instructions: [
      t`This host cannot pull {image}. Pull it manually: the error shows whether the registry is unreachable or does not have the image.`,
      t`If the registry is blocked, set imageRepository in the kubeadm configuration (or --image-repository), or the chart’s image.registry and image.repository, to a registry that the host can reach.`,
    ],
    commands: ['sudo crictl pull {image}', 'kubeadm config images list'],
  },
  {
    match: anyOf([
      /Container \{Name:etcd .{0,9000}is dead, but RestartPolicy/,
      /"StartContainer\\*" for \\*"etcd\\*" with(?! ErrImage| ImagePull)/,
      /[Bb]ack-off (?:\S+ )?restarting failed container[= ]"?etcd"?(?: in)? pod[= ]"?etcd-\S+kube-system/,
    ]),
    isVague: true,
    followedBy:
      /:(?:6443|8443)\b.{0,200}(?:connection refused|EOF|timeout)|restarting failed container|No such container/,
    title: t`The etcd container exits right after it starts, so the API server is down too`,
    instructions: [
      t`The kubelet keeps restarting the container. The reason is in the last log lines of the exited container: read them first. Port 6443 belongs to the API server, which is just waiting for etcd.`,
      t`"bind: cannot assign requested address" in that log means that a name such as localhost resolves to an address that this host does not have: correct /etc/hosts or the search domain in /etc/resolv.conf.`,
    ],
    commands: [LIST_CONTAINERS, SHOW_LOG, 'getent ahosts localhost'],
  },
  {
    match: anyOf([
      'timeout waiting for etcd cluster to be available',
      /control-plane-join\/etcd\S*: error creating local etcd static pod manifest file: (?:context deadline|timed out)/,
    ]),
    isVague: true,
    followedBy: /kubeadm\S*: (?:Main process exited|Failed with result)|\[kubelet-check\] Initial timeout/,
    title: t`kubeadm timed out before etcd on the new node was ready`,
    instructions: [
      t`On the new node, check whether the etcd container has started by now, and read its last log lines: they show the cause.`,
      t`If it is running, it just started late (its image had to be pulled, or the disk is slow). Pull the images first, run "kubeadm reset" on the new node only and join it again.`,
      t`If it exits or finds no leader, its last log lines show why. Usually port 2380 is blocked between the hosts in one direction.`,
      t`The first control plane node may stop responding in the meantime: two members depend on each other. Its data is intact, so leave it alone.`,
    ],
    commands: [LIST_CONTAINERS, SHOW_LOG, 'sudo kubeadm config images pull'],
  },
  {
    match: SAME_HASH,
    when: ifText(isAffectedUpgrade),
    followedBy: AFTER_SAME_HASH,
    title: t`kubeadm waits for an etcd pod change that never happens: a known bug after 1.28.0 to 1.28.2`,
    instructions: [
      t`etcd is still running, and its data is intact. kubeadm 1.28.0 to 1.28.2 wrote default values into the etcd manifest. Newer versions omit them and wait in vain for the kubelet to see a changed pod.`,
      t`If the etcd image stays the same, as it does within 1.28, rerun the upgrade with --etcd-upgrade=false.`,
    ],
    commands: [...COMPARE_IMAGES, 'sudo kubeadm upgrade apply VERSION --etcd-upgrade=false'],
  },
  {
    // The same message for all other releases: a line counts only for the first pattern that accepts it.
    match: SAME_HASH,
    followedBy: AFTER_SAME_HASH,
    title: t`The kubelet did not report a new etcd pod, so kubeadm rolled back the upgrade`,
    instructions: [
      t`etcd is still running, and its data is intact. Compare the image in its manifest with the one that kubeadm expects. If they match, etcd does not need an upgrade: rerun the command with --etcd-upgrade=false.`,
      t`If they differ, the kubelet did not start the new pod, and its log on {host} shows why. Often the image could not be pulled, or /etc/kubernetes/manifests contains a copy such as etcd.yaml.bak: the kubelet starts every file in that directory. Move the copy out, restart the kubelet and rerun the upgrade.`,
    ],
    commands: [
      ...COMPARE_IMAGES,
      'sudo journalctl -u kubelet -n 100 --no-pager | grep -i etcd',
      'ls -la /etc/kubernetes/manifests',
    ],
  },
  {
    match:
      /(?:Could not process manifest file|[Cc]an't process manifest file|Unable to read config path).{0,80}?(?<file>\/\S*etcd[\w.-]*?\.ya?ml)(?:.{0,200}?\b(?<place>line \d+))?/,
    title: t`The kubelet cannot read the etcd manifest, so it does not start etcd`,
    instructions: t`Correct {file} at the position in the message: wrong indentation, a tab or a value with ": " that needs quotes. The kubelet starts etcd automatically once it can read the file.`,
    commands: ['sudo cat -n {file}', 'sudo journalctl -u kubelet -n 20 --no-pager | grep -i manifest', LIST_CONTAINERS],
  },
  {
    match: /FileAvailable-\S*manifests-etcd\.yaml\]/,
    followedBy: /\[ERROR (?:DirAvailable|FileAvailable|Port-\d+)/,
    title: t`This host still has etcd files from an earlier "kubeadm init" or "join"`,
    instructions: [
      t`If this host is an active control plane node, there is nothing to set up: leave it as is.`,
      t`If the earlier attempt failed or that cluster is no longer needed, first back up any data you need: "kubeadm reset" deletes it. Run the reset on this host only, then rerun "init" or "join".`,
    ],
    commands: [
      'sudo ls -l /var/lib/etcd/member /etc/kubernetes/manifests',
      LIST_CONTAINERS,
      'sudo cp -a /var/lib/etcd /var/lib/etcd.before-$(date +%s) && sudo kubeadm reset',
    ],
  },
  {
    match:
      /failed to write or validate certificate "(?<name>[\w/-]+)": .{0,200}?is invalid: x509: .{0,200}?not (?<address>[\w.:-]+)/,
    title: t`This host has another host’s "{name}" certificate`,
    instructions: t`Control plane nodes share only the CAs and the "sa" key pair; each generates its other certificates itself. On this host, move {name}.crt, {name}.key and the other copied certificates out of /etc/kubernetes/pki, then rerun the command: it generates them for {address}.`,
    commands: [
      'sudo ls -lR /etc/kubernetes/pki',
      'sudo openssl x509 -in /etc/kubernetes/pki/{name}.crt -noout -subject -ext subjectAltName',
    ],
  },
  {
    match: /doesn't have a stable controlPlaneEndpoint address/,
    followedBy: /error execution phase preflight|conditions for hosting a new control plane/,
    title: t`A second control plane node needs a controlPlaneEndpoint, but the cluster has none`,
    instructions: [
      t`Choose a stable address (a DNS name or load balancer) that leads to port 6443 on the first control plane node. Set it as controlPlaneEndpoint in the ClusterConfiguration of the kubeadm ConfigMap.`,
      t`The API server certificate must also include that address: on the first control plane node, move apiserver.crt and apiserver.key aside, regenerate them and restart the API server pod. Then join with the --certificate-key from "upload-certs".`,
    ],
    commands: [
      'kubectl -n kube-system edit configmap kubeadm-config',
      'openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName',
      'sudo kubeadm init phase upload-certs --upload-certs',
    ],
  },
  {
    match: /no etcd endpoint annotations were found/,
    title: t`kubeadm cannot find etcd’s address because the pod’s annotation is missing`,
    instructions: [
      t`On each control plane node, add the annotation to /etc/kubernetes/manifests/etcd.yaml with that host’s own address: kubeadm.kubernetes.io/etcd.advertise-client-urls: https://ADDRESS:2379`,
      t`An old kubeadm created this pod, or its manifest was edited manually.`,
      t`The kubelet then restarts etcd, so change one host at a time.`,
    ],
    commands: ['grep -n advertise-client-urls /etc/kubernetes/manifests/etcd.yaml'],
  },
  {
    match: anyCaseOf([
      /failure loading certificate for (?:etcd )?CA: .{0,200}?(?<file>\/\S+?\.(?:crt|key))/,
      'the following required certificate or key',
      /certificates? (?:files? )?must be (?:copied|present) .{0,40}control[- ]plane/,
    ]),
    title: t`This host lacks the cluster CAs that an additional control plane node needs`,
    instructions: [
      t`Upload the CAs from a working control plane node. Then join with the --certificate-key that the upload prints: it is valid for two hours.`,
      t`Or copy ca, sa and front-proxy-ca from /etc/kubernetes/pki on that node, and ca from its etcd subdirectory, each as .crt and .key (sa as .pub and .key).`,
    ],
    commands: ['sudo kubeadm init phase upload-certs --upload-certs', 'sudo kubeadm token create --print-join-command'],
  },
  {
    match: anyCaseOf([
      'EtcdMemberHealthy condition is unknown',
      /Failed to connect to (?:the )?etcd (?:pod|Pod) on the (?<node>[\w.-]+) node/,
      /\bcreate etcd client: .{0,300}kubeadmcontrolplane/,
    ]),
    isVague: true,
    title: t`Cluster API cannot reach the etcd pod through that cluster’s API server`,
    instructions: [
      t`The controller reaches etcd through a port-forward from the API server to the node’s kubelet (port 10250). So etcd may still be healthy. Test the port-forward with that cluster’s kubeconfig.`,
      t`If the port-forward fails, open port 10250 between the control plane nodes, and make sure there is no proxy between the controller and the API server. If it works, restart the controller and check its log again.`,
    ],
    commands: [
      'kubectl --kubeconfig=CLUSTER.kubeconfig -n kube-system get pods -l component=etcd -o wide',
      'kubectl --kubeconfig=CLUSTER.kubeconfig -n kube-system port-forward pod/etcd-NODE 12379:2379',
    ],
  },
  {
    match: /etcd cluster has quorum of \d+ and \d+ healthy members which is not fault tolerant/,
    title: t`OpenShift is waiting because etcd would not survive the loss of another member`,
    instructions: t`Find the missing member and bring its node back. While a member is missing, the operator does not upgrade or change etcd.`,
    commands: [
      'oc -n openshift-etcd get pods -l app=etcd -o wide',
      'oc get nodes -l node-role.kubernetes.io/master',
      'oc get etcd cluster -o jsonpath=\'{.status.conditions[?(@.type=="EtcdMembersAvailable")].message}\'',
    ],
  },
];
