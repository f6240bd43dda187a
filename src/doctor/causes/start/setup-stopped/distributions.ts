/** Messages of K3s, RKE2, RKE, Talos, kOps (etcd-manager), Bitnami’s image and kubespray before or after the start of etcd. */

import { t } from '../../../../base/language.ts';
import type { SetupPattern } from './kubeadm.ts';

const K3S: readonly SetupPattern[] = [
  {
    match: /critical configuration (?:value )?mismatch(?:ed)?(?: between servers)?: (?<setting>[\w-]+)/,
    title: t`This server has another {setting} than the first one, so it may not join`,
    instructions: t`Give {setting} the value of the first server, in /etc/rancher/k3s/config.yaml (RKE2: /etc/rancher/rke2/config.yaml) or in the flags of the service. If the first one does not set it, take it out here, too. Then start this server again.`,
    commands: ['sudo grep -rn {setting} /etc/rancher /etc/systemd/system', ({ restart }) => restart],
  },
  {
    match: /Node password rejected|unable to verify password for node|hash does not match.{0,40}node.?password/,
    title: t`The cluster knows another machine by this node’s name`,
    instructions: [
      t`If this machine was set up anew, delete the secret of its old node password on a server that works. Then start it again.`,
      t`If the other machine still runs, give this one a name of its own (node-name, or with-node-id).`,
    ],
    commands: [
      'kubectl get nodes -o wide',
      'kubectl -n kube-system get secrets | grep node-password',
      'kubectl -n kube-system delete secret NODE.node-password.k3s',
    ],
  },
  {
    match: /\brke2\b.{0,300}failed to get CA certs: .{0,40}?https?:\/\/(?<server>[\w.-]+):6443\/cacerts/,
    title: t`RKE2 servers join at port 9345, and this one dials 6443`,
    instructions: t`Write "server: https://{server}:9345" into /etc/rancher/rke2/config.yaml, and start the service again. Port 6443 is that of Kubernetes (and of K3s).`,
    commands: ['curl -vk https://{server}:9345/cacerts', ({ restart }) => restart],
  },
  {
    match: /failed to get CA certs: .{0,40}?https?:\/\/(?<server>[\w.[\]:-]+)\/cacerts.{0,200}/,
    title: t`This server cannot ask the first one at {server}`,
    instructions: [
      t`The address is that of "server:" in its configuration. RKE2 answers there on port 9345, K3s on 6443: see that the first server runs, that the port is right, and that no firewall closes it.`,
      t`The first server itself has no "server:". If this is the first one, take that line out.`,
    ],
    commands: [
      'curl -vk https://{server}/cacerts',
      'sudo grep -n server /etc/rancher/k3s/config.yaml /etc/rancher/rke2/config.yaml',
    ],
  },
  {
    match: /please remove the cluster-reset flag|restart without --cluster-reset/,
    title: t`The reset is done: start the server again without --cluster-reset`,
    instructions: [
      t`Take cluster-reset and cluster-reset-restore-path out of the flags and of config.yaml, and start the service as usual.`,
      t`Further servers still have the data of the cluster before. They join only after this one runs, each with its folder server/db moved aside.`,
    ],
    commands: ['sudo grep -rn cluster-reset /etc/rancher /etc/systemd/system', ({ restart }) => restart],
  },
  {
    match: /cannot perform cluster-reset while server URL is set/,
    title: t`For a reset this server must not name another one to join`,
    instructions: t`Take "server:" (or --server, K3S_URL) out of its configuration for as long as the reset runs: it becomes the first server of the cluster.`,
    commands: ['sudo grep -rn "server" /etc/rancher'],
  },
  {
    match: /etcd: snapshot path (?:does not exist|must be a file, not a directory): (?<file>\S+)/,
    title: t`There is no snapshot at {file}`,
    instructions: t`Name the file with its whole path, on this server. For one in S3 give its name alone, with the same --etcd-s3 flags that saved it.`,
    commands: ['sudo ls -l /var/lib/rancher/k3s/server/db/snapshots /var/lib/rancher/rke2/server/db/snapshots'],
  },
  {
    match:
      /\[network\] Host \[(?<host>[^\]]+)\] is not able to connect to the following ports: \[(?<address>[^\],]+):(?<port>\d+)/,
    title: t`RKE finds port {port} of {address} closed for {host}`,
    instructions: t`Open TCP 2379 and 2380 between all etcd hosts, in both directions: in the firewall of the hosts, and in the security groups of the cloud. Then run "rke up" again.`,
    commands: ['nc -zv {address} {port}', 'sudo iptables -S INPUT'],
  },
];

const TALOS: readonly SetupPattern[] = [
  {
    match: /Waiting for etcd spec/,
    title: t`Talos finds no address of this node for etcd, so it does not start it`,
    instructions: t`etcd gets an address of the node that is in cluster.etcd.advertisedSubnets of the machine configuration. Compare these subnets with the addresses that the node has, and correct them.`,
    commands: ['talosctl -n NODE get addresses', 'talosctl -n NODE get etcdspecs', 'talosctl -n NODE logs etcd'],
  },
  {
    // The newest event comes first.
    match: /please run `?talosctl bootstrap`?|^EVENTS +\[Preparing\]: Running pre state/,
    title: t`Talos waits for "talosctl bootstrap": the cluster has not been made yet`,
    instructions: [
      t`If it is a new cluster, run this once, for one control plane alone. The others join by themselves.`,
      t`If the cluster exists already, this node does not reach the others: compare its cluster.id, secrets and endpoint with theirs, and do not bootstrap again.`,
    ],
    commands: ['talosctl -n NODE bootstrap', 'talosctl -n NODE get members', 'talosctl -n NODE service etcd'],
  },
  {
    match: /\betcd data directory is not empty/,
    title: t`This node has etcd’s data already, so it cannot be bootstrapped`,
    instructions: t`Most often the cluster was bootstrapped before, and nothing is to be done: see whether etcd runs. "bootstrap" is for one node, once.`,
    commands: ['talosctl -n NODE service etcd', 'talosctl -n NODE etcd members', 'talosctl -n NODE logs etcd'],
  },
  {
    match: /time is not in sync yet/,
    title: t`Talos starts etcd only once the clock of the node is set`,
    instructions: t`See which time server the node asks, and whether it gets there (UDP 123). Without access to the internet name one of your own under machine.time.servers. Then repeat the command.`,
    commands: ['talosctl -n NODE time', 'talosctl -n NODE get timeservers'],
  },
  {
    match: /etcd member count\((?<count>\d+)\) is insufficient to maintain quorum/,
    title: t`Talos refuses the upgrade, because {count} members cannot spare one`,
    instructions: t`Let a third control plane join first. Or upgrade with --preserve, which keeps the data of this node, and accept that etcd does not answer while it restarts.`,
    commands: ['talosctl -n NODE etcd members'],
  },
];

const KOPS: readonly SetupPattern[] = [
  {
    match: /cannot find self "?(?<name>[\w.-]+)"? in list of peers|no volumes (?:found to mount|were mounted)/i,
    title: t`etcd-manager has no volume, or does not find itself among the control planes`,
    instructions: [
      t`etcd’s data is on volumes of the cloud, which etcd-manager finds by their tags. See that each one exists, is in the zone of its host, is not attached to an old host, and has the tags k8s.io/etcd/main (or events) and KubernetesCluster.`,
      t`Do not make new volumes: the old ones have the data.`,
    ],
    commands: [
      'aws ec2 describe-volumes --filters Name=tag-key,Values=k8s.io/etcd/main --query "Volumes[].[VolumeId,AvailabilityZone,State,Attachments[0].InstanceId]"',
      ({ log }) => log(200),
    ],
  },
];

const OTHERS: readonly SetupPattern[] = [
  {
    match: /Disaster recovery is disabled, the cluster cannot be recovered/,
    followedBy: /==> (?:Detected data from previous|Cluster not responding|Disaster recovery is disabled)/,
    title: t`Bitnami’s start script does not let etcd start, because no other pod answers; the data is sound`,
    instructions: [
      t`Upgrade the chart to 4.4.1 or later with the same values, and keep the volumes (PVC). Without them, or with a start from a snapshot, newer changes would be lost.`,
      t`Older charts wait for another pod to answer, which never happens with one replica or after all pods have stopped.`,
    ],
    commands: ['kubectl get pods,pvc', 'helm list', 'helm upgrade RELEASE bitnami/etcd --version 4.4.1 --reuse-values'],
  },
  {
    match: /ETCD_ROOT_PASSWORD environment variable is empty or not set/,
    title: t`Bitnami’s image starts only with a root password, or if it may do without`,
    instructions: t`Set ETCD_ROOT_PASSWORD. For a test, ALLOW_NONE_AUTHENTICATION=yes lets everybody in who reaches the port. In the chart these are auth.rbac.rootPassword and auth.rbac.allowNoneAuthentication.`,
    commands: [({ restart }) => restart],
  },
  {
    match: /no snapshot was found|There was no snapshot to restore/,
    title: t`Bitnami’s image is to start from a snapshot, and does not find the file`,
    instructions: t`Mount the volume with the snapshot at /init-snapshot, and give its file name: startFromSnapshot.existingClaim and startFromSnapshot.snapshotFilename in the chart. For a start without one, set startFromSnapshot.enabled to false.`,
    commands: [({ status }) => status],
  },
  {
    match: /Cluster not healthy, not adding self to cluster for now/,
    title: t`This pod waits until the other ones are healthy, and joins only then`,
    instructions: t`Nothing is wrong with this pod. Find the one that does not run, and read its log. More than half of the old ones have to answer.`,
    commands: ['kubectl get pods -l app.kubernetes.io/name=etcd -o wide', 'kubectl logs POD --previous'],
  },
  {
    match: /"assertion": "[^"]*etcd[^"]*(?:divisibleby 2|length is odd|% 2)/,
    title: t`Kubespray wants an odd number of etcd hosts`,
    instructions: t`Put one, three or five hosts into the group [etcd] of the inventory: a fourth one adds no safety. The group kube_control_plane may have another number.`,
    commands: ['ansible-inventory -i INVENTORY --graph etcd'],
  },
];

export const DISTRIBUTION_PATTERNS: readonly SetupPattern[] = [...K3S, ...TALOS, ...KOPS, ...OTHERS];
