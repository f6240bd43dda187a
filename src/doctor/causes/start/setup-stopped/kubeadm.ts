/** Messages of kubeadm, the kubelet, Cluster API and OpenShift’s operator about etcd’s pod. */

import { t } from '../../../../base/language.ts';
import type { LogLine } from '../../../evidence.ts';
import { ifText } from '../../../log/whole-text.ts';
import type { Pattern } from '../../types.ts';

const CONTAINERS = 'sudo crictl ps -a --name etcd';
const LOG = 'sudo crictl logs --tail 50 $(sudo crictl ps -a --name etcd -q | head -n 1)';

/** kubeadm compares the hash that the kubelet reports for etcd’s pod. */
const SAME_HASH =
  /(?:Failed to upgrade|couldn't upgrade|upgrade\/apply).{0,400}static Pod hash for component etcd on Node (?<host>[\w.-]+) did not change/i;
const AFTER_SAME_HASH = /Etcd was rolled back|couldn't upgrade control plane|Failed to upgrade etcd|Static pod: etcd-/;
const COMPARE_IMAGES = [
  'sudo grep image: /etc/kubernetes/manifests/etcd.yaml',
  'kubeadm config images list | grep etcd',
];

const isAffectedUpgrade = (lines: readonly LogLine[]): boolean =>
  [/\bv?1\.28\.[0-2]\b/, /\bv?1\.(?:28\.(?:[3-9]|\d\d)|29\.\d+)\b/].every((release) =>
    lines.some(({ raw }) => release.test(raw)),
  );

export interface SetupPattern extends Pattern {
  /** Lines that only follow from this one, or repeat it. */
  followedBy?: RegExp;
  /** Counts only if etcd itself reports no error. */
  isVague?: true;
}

export const KUBEADM_PATTERNS: readonly SetupPattern[] = [
  {
    // Talos in Docker looks there, too.
    match: /\/proc\/sys\/net\/bridge\/[\w-]{1,60}:? (?:no such file|does not exist)/,
    title: t`The kernel module br_netfilter is not loaded on this host`,
    instructions: [
      t`Load it, also at each start of the host, then run the same command again. If this is a container, load it on its host.`,
    ],
    commands: ['sudo modprobe br_netfilter', 'echo br_netfilter | sudo tee /etc/modules-load.d/br_netfilter.conf'],
  },
  {
    match: /error dialing backend: /,
    title: t`The API server does not get through to the kubelet of that node; etcd is not concerned`,
    instructions: [
      t`"kubectl exec" and "kubectl logs" need port 10250 of the node, and a serving certificate of its kubelet that the API server trusts. See whether certificates wait for approval.`,
      t`Until then run etcdctl on the node itself, in etcd’s container.`,
    ],
    commands: ['kubectl get csr', 'sudo crictl exec -it $(sudo crictl ps --name etcd -q | head -n 1) sh'],
  },
  {
    match: /[Bb]ack-off pulling image "?(?<image>[\w.:/@-]*\betcd[\w.:/@-]*)/,
    followedBy: /:(?:6443|8443)\b.{0,200}(?:connection refused|EOF|timeout)|(?:ErrImagePull|ImagePullBackOff)/,
    title: t`The image of etcd cannot be pulled, so etcd does not start`,
    instructions: [
      t`This host does not get {image}. Pull it by hand: the error says whether the registry cannot be reached, or does not have that image.`,
      t`Where the registry is closed, set imageRepository in kubeadm’s configuration (or --image-repository) to one that the host reaches, or the chart’s image.registry and image.repository.`,
    ],
    commands: ['sudo crictl pull {image}', 'kubeadm config images list'],
  },
  {
    match:
      /Container \{Name:etcd .{0,9000}is dead, but RestartPolicy|"StartContainer\\*" for \\*"etcd\\*" with|[Bb]ack-off (?:\S+ )?restarting failed container[= ]"?etcd"?(?: in)? pod[= ]"?etcd-\S+kube-system/,
    isVague: true,
    followedBy:
      /:(?:6443|8443)\b.{0,200}(?:connection refused|EOF|timeout)|restarting failed container|No such container/,
    title: t`etcd’s container ends right after its start, and so the API server does not run either`,
    instructions: [
      t`The kubelet starts it again and again. The reason is in the last lines of the container that ended: read them first. Port 6443 is that of the API server, which only waits for etcd.`,
      t`"bind: cannot assign requested address" there means that a name such as localhost leads to an address that this host does not have: correct /etc/hosts, or the search domain in /etc/resolv.conf.`,
    ],
    commands: [CONTAINERS, LOG, 'getent ahosts localhost'],
  },
  {
    match:
      /timeout waiting for etcd cluster to be available|control-plane-join\/etcd\S*: error creating local etcd static pod manifest file: (?:context deadline|timed out)/,
    isVague: true,
    followedBy: /kubeadm\S*: (?:Main process exited|Failed with result)|\[kubelet-check\] Initial timeout/,
    title: t`kubeadm gave up waiting before etcd on the new node was ready`,
    instructions: [
      t`On the new node, see whether etcd’s container has started by now, and what it logged last: that decides.`,
      t`If it runs, it was only late (its image had to be pulled, or the disk is slow). Pull the images first, run "kubeadm reset" on the new node, and on no other one, and join it again.`,
      t`If it ends or finds no leader, its last lines have the reason. Most often port 2380 is closed between the hosts, in one of the two directions.`,
      t`The first control plane may stop answering meanwhile: two members need each other. Its data is right, so leave it alone.`,
    ],
    commands: [CONTAINERS, LOG, 'sudo kubeadm config images pull'],
  },
  {
    match: SAME_HASH,
    when: ifText(isAffectedUpgrade),
    followedBy: AFTER_SAME_HASH,
    title: t`kubeadm waits for a change of etcd’s pod that does not come: a known fault after 1.28.0 to 1.28.2`,
    instructions: [
      t`etcd runs as before, and its data is sound. kubeadm 1.28.0 to 1.28.2 wrote default values into etcd’s manifest. A newer one leaves them out, and waits in vain for the kubelet to see another pod.`,
      t`If etcd’s image stays the same, as within 1.28, repeat the upgrade with --etcd-upgrade=false.`,
    ],
    commands: [...COMPARE_IMAGES, 'sudo kubeadm upgrade apply VERSION --etcd-upgrade=false'],
  },
  {
    match: SAME_HASH,
    followedBy: AFTER_SAME_HASH,
    title: t`The kubelet reported no new pod of etcd, so kubeadm took the upgrade back`,
    instructions: [
      t`etcd runs as before, and its data is sound. Compare the image in its manifest with the one that kubeadm wants. If it is the same, etcd needs no upgrade: repeat the command with --etcd-upgrade=false.`,
      t`If it is another one, the kubelet did not start the new pod, and its log on {host} says why. Often the image could not be pulled, or a copy such as etcd.yaml.bak lies in /etc/kubernetes/manifests: the kubelet starts every file there. Move it away, restart the kubelet, and repeat the upgrade.`,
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
    title: t`The kubelet cannot read etcd’s manifest, so it does not start etcd`,
    instructions: t`Correct {file} where the message says: a wrong indentation, a tab, or a value with ": " that needs quotation marks. The kubelet starts etcd by itself once it can read the file.`,
    commands: ['sudo cat -n {file}', 'sudo journalctl -u kubelet -n 20 --no-pager | grep -i manifest', CONTAINERS],
  },
  {
    match: /FileAvailable-\S*manifests-etcd\.yaml\]/,
    followedBy: /\[ERROR (?:DirAvailable|FileAvailable|Port-\d+)/,
    title: t`This host still has etcd’s files of an earlier "kubeadm init" or "join"`,
    instructions: [
      t`If this host is a control plane that is in use, there is nothing to set up: leave it as it is.`,
      t`If the earlier attempt failed, or that cluster is given up, save what you need of its data first: "kubeadm reset" deletes it. Run that on this host alone, then "init" or "join" again.`,
    ],
    commands: ['sudo ls -l /var/lib/etcd/member /etc/kubernetes/manifests', CONTAINERS, 'sudo kubeadm reset'],
  },
  {
    match:
      /failed to write or validate certificate "(?<name>[\w/-]+)": .{0,200}?is invalid: x509: .{0,200}?not (?<address>[\w.:-]+)/,
    title: t`This host has the certificate "{name}" of another one`,
    instructions: t`Only the CAs and the key pair "sa" are the same on all control planes; each makes its other certificates by itself. Move {name}.crt and {name}.key out of /etc/kubernetes/pki here, with the others that were copied, and run the same command again: it makes them for {address}.`,
    commands: [
      'sudo ls -lR /etc/kubernetes/pki',
      'sudo openssl x509 -in /etc/kubernetes/pki/{name}.crt -noout -subject -ext subjectAltName',
    ],
  },
  {
    match: /doesn't have a stable controlPlaneEndpoint address/,
    followedBy: /error execution phase preflight|conditions for hosting a new control plane/,
    title: t`A second control plane needs a controlPlaneEndpoint, which the cluster does not have`,
    instructions: [
      t`Choose an address that stays (a name, or that of a load balancer) and leads to port 6443 of the first control plane. Write it as controlPlaneEndpoint into the ClusterConfiguration of kubeadm’s ConfigMap.`,
      t`The API server’s certificate has to name it, too: on the first control plane move apiserver.crt and apiserver.key aside, make them anew, and restart its pod. Then join with the --certificate-key of "upload-certs".`,
    ],
    commands: [
      'kubectl -n kube-system edit configmap kubeadm-config',
      'openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName',
      'sudo kubeadm init phase upload-certs --upload-certs',
    ],
  },
  {
    match: /no etcd endpoint annotations were found/,
    title: t`kubeadm does not find etcd’s address, because its pod has no annotation`,
    instructions: [
      t`An old kubeadm made this pod, or its manifest was changed by hand. On each control plane add the annotation to /etc/kubernetes/manifests/etcd.yaml, with that host’s own address: kubeadm.kubernetes.io/etcd.advertise-client-urls: https://ADDRESS:2379`,
      t`The kubelet starts etcd anew after that: change one host after another.`,
    ],
    commands: ['grep -n advertise-client-urls /etc/kubernetes/manifests/etcd.yaml'],
  },
  {
    match:
      /failure loading certificate for (?:etcd )?CA: .{0,200}?(?<file>\/\S+?\.(?:crt|key))|the following required certificate or key|certificates? (?:files? )?must be (?:copied|present) .{0,40}control[- ]plane/i,
    title: t`This host lacks the CAs of the cluster, which a further control plane needs`,
    instructions: [
      t`On a control plane that works, upload them. Then join with the --certificate-key that this prints: it is valid for two hours.`,
      t`Or copy ca, sa and front-proxy-ca from /etc/kubernetes/pki there, and ca from its folder etcd, each as .crt and .key (sa as .pub and .key).`,
    ],
    commands: ['sudo kubeadm init phase upload-certs --upload-certs', 'sudo kubeadm token create --print-join-command'],
  },
  {
    match:
      /EtcdMemberHealthy condition is unknown|Failed to connect to (?:the )?etcd (?:pod|Pod) on the (?<node>[\w.-]+) node|\bcreate etcd client: .{0,300}kubeadmcontrolplane/i,
    isVague: true,
    title: t`Cluster API does not reach etcd’s pod through the API server of that cluster`,
    instructions: [
      t`Its controller gets to etcd by a port-forward: from the API server to the kubelet (port 10250) of the node. So etcd can be healthy all the same. Try that way with the kubeconfig of that cluster.`,
      t`If the port-forward fails, open port 10250 between the control planes, and see that no proxy lies between the controller and the API server. If it works, restart the controller, and read its log again.`,
    ],
    commands: [
      'kubectl --kubeconfig=CLUSTER.kubeconfig -n kube-system get pods -l component=etcd -o wide',
      'kubectl --kubeconfig=CLUSTER.kubeconfig -n kube-system port-forward pod/etcd-NODE 12379:2379',
    ],
  },
  {
    match: /etcd cluster has quorum of \d+ and \d+ healthy members which is not fault tolerant/,
    title: t`OpenShift waits, because etcd would not survive the loss of one more member`,
    instructions: t`Find the member that is missing, and bring its node back. While one is missing, the operator neither upgrades nor changes etcd.`,
    commands: [
      'oc -n openshift-etcd get pods -l app=etcd -o wide',
      'oc get nodes -l node-role.kubernetes.io/master',
      'oc get etcd cluster -o jsonpath=\'{.status.conditions[?(@.type=="EtcdMembersAvailable")].message}\'',
    ],
  },
];
