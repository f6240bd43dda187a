/**
 * Messages of K3s, RKE2, RKE, Talos, kOps (etcd-manager), Bitnami’s image and kubespray before or after the start of
 * etcd.
 */

import { t } from '../../../../base/language.ts';
import type { SetupPattern } from './kubeadm.ts';

const RANCHER_PATTERNS: readonly SetupPattern[] = [
  {
    match: /critical configuration (?:value )?mismatch(?:ed)?(?: between servers)?: (?<setting>[\w-]+)/,
    title: t`This server cannot join because its {setting} differs from the first server’s`,
    instructions: [
      t`Set {setting} to the first server’s value, in /etc/rancher/k3s/config.yaml (RKE2: /etc/rancher/rke2/config.yaml) or in the service flags.`,
      t`If the first server does not set it, remove it here too. Then restart this server.`,
    ],
    commands: ['sudo grep -rn {setting} /etc/rancher /etc/systemd/system', ({ restart }) => restart],
  },
  {
    match: /Node password rejected|unable to verify password for node|hash does not match.{0,40}node.?password/,
    title: t`Another machine is registered in the cluster under this node’s name`,
    instructions: [
      t`If this node was reinstalled, delete its old node password secret on a working server. Then restart this node.`,
      t`If the other machine is still running, give this node a unique name (node-name or with-node-id).`,
    ],
    commands: [
      'kubectl get nodes -o wide',
      'kubectl -n kube-system get secrets | grep node-password',
      'kubectl -n kube-system delete secret NODE.node-password.k3s',
    ],
  },
  {
    match: /\brke2\b.{0,300}failed to get CA certs: .{0,40}?https?:\/\/(?<server>[\w.-]+):6443\/cacerts/,
    title: t`RKE2 servers join on port 9345, but this server connects to 6443`,
    instructions: t`Set "server: https://{server}:9345" in /etc/rancher/rke2/config.yaml and restart the service. Port 6443 is for Kubernetes (and K3s).`,
    commands: ['curl -vk https://{server}:9345/cacerts', ({ restart }) => restart],
  },
  {
    match: /failed to get CA certs: .{0,40}?https?:\/\/(?<server>[\w.[\]:-]+)\/cacerts.{0,200}/,
    title: t`This server cannot reach the first server at {server}`,
    instructions: [
      t`The address comes from "server:" in this server’s configuration. RKE2 listens on port 9345, K3s on 6443: check that the first server is running, the port is correct and no firewall blocks it.`,
      t`The first server must not have "server:" set. If this is the first server, remove that line.`,
    ],
    commands: [
      'curl -vk https://{server}/cacerts',
      'sudo grep -n server /etc/rancher/k3s/config.yaml /etc/rancher/rke2/config.yaml',
    ],
  },
  {
    match: /please remove the cluster-reset flag|restart without --cluster-reset/,
    title: t`The reset is complete: restart the server without --cluster-reset`,
    instructions: [
      t`Remove cluster-reset and cluster-reset-restore-path from the flags and config.yaml, and start the service as usual.`,
      t`The other servers still have the previous cluster’s data. They can join only after this server is running, each with its server/db directory moved aside.`,
    ],
    commands: ['sudo grep -rn cluster-reset /etc/rancher /etc/systemd/system', ({ restart }) => restart],
  },
  {
    match: /cannot perform cluster-reset while server URL is set/,
    title: t`This server cannot be reset while it is set to join another server`,
    instructions: t`Remove "server:" (or --server, K3S_URL) from the configuration during the reset: this server becomes the cluster’s first server.`,
    commands: ['sudo grep -rn "server" /etc/rancher'],
  },
  {
    match: /etcd: snapshot path (?:does not exist|must be a file, not a directory): (?<file>\S+)/,
    title: t`There is no snapshot at {file}`,
    instructions: t`Specify the file’s full path on this server. For a snapshot in S3, pass only its name, with the same --etcd-s3 flags used to save it.`,
    commands: ['sudo ls -l /var/lib/rancher/k3s/server/db/snapshots /var/lib/rancher/rke2/server/db/snapshots'],
  },
  {
    match:
      /\[network\] Host \[(?<host>[^\]]+)\] is not able to connect to the following ports: \[(?<address>[^\],]+):(?<port>\d+)/,
    title: t`RKE reports that {host} cannot reach port {port} on {address}`,
    instructions: t`Open TCP 2379 and 2380 between all etcd hosts, in both directions, in both host firewalls and cloud security groups. Then rerun "rke up".`,
    commands: ['nc -zv {address} {port}', 'sudo iptables -S INPUT'],
  },
];

const TALOS: readonly SetupPattern[] = [
  {
    match: /Waiting for etcd spec/,
    title: t`Talos does not start etcd because it finds no suitable address on this node`,
    instructions: t`etcd uses a node address within cluster.etcd.advertisedSubnets in the machine configuration. Compare those subnets with the node’s addresses and correct them.`,
    commands: ['talosctl -n NODE get addresses', 'talosctl -n NODE get etcdspecs', 'talosctl -n NODE logs etcd'],
  },
  {
    // "talosctl service" lists the newest event first, on the line that starts with EVENTS.
    match: /please run `?talosctl bootstrap`?|^EVENTS +\[Preparing\]: Running pre state/,
    title: t`Talos is waiting for "talosctl bootstrap": the cluster has not been created yet`,
    instructions: [
      t`For a new cluster, run this once, on one control plane node only. The other nodes join automatically.`,
      t`If the cluster already exists, this node cannot reach the other nodes: compare its cluster.id, secrets and endpoint with theirs, and do not bootstrap again.`,
    ],
    commands: ['talosctl -n NODE bootstrap', 'talosctl -n NODE get members', 'talosctl -n NODE service etcd'],
  },
  {
    match: /\betcd data directory is not empty/,
    title: t`This node already has etcd data, so it cannot be bootstrapped`,
    instructions: t`Usually the cluster is already bootstrapped and there is nothing to do: check whether etcd is running. Run "bootstrap" only once, on one node.`,
    commands: ['talosctl -n NODE service etcd', 'talosctl -n NODE etcd members', 'talosctl -n NODE logs etcd'],
  },
  {
    match: /time is not in sync yet/,
    title: t`Talos does not start etcd until the node’s clock is synchronized`,
    instructions: t`Check which time server the node uses and whether it is reachable (UDP 123). Without internet access, set your own server in machine.time.servers. Then rerun the command.`,
    commands: ['talosctl -n NODE time', 'talosctl -n NODE get timeservers'],
  },
  {
    match: /etcd member count\((?<count>\d+)\) is insufficient to maintain quorum/,
    title: t`Talos refuses the upgrade because a {count}-member cluster would lose quorum`,
    instructions: t`Add a third control plane node first. Or upgrade with --preserve, which keeps this node’s data, and accept that etcd is unavailable while it restarts.`,
    commands: ['talosctl -n NODE etcd members'],
  },
];

const KOPS: readonly SetupPattern[] = [
  {
    match: /cannot find self "?(?<name>[\w.-]+)"? in list of peers|no volumes (?:found to mount|were mounted)/i,
    title: t`etcd-manager has no volume or cannot find itself among the control plane nodes`,
    instructions: [
      t`Check that each of etcd’s cloud volumes exists, is in its host’s zone, is not attached to an old host and has the tags k8s.io/etcd/main (or events) and KubernetesCluster.`,
      t`etcd’s data is on cloud volumes, which etcd-manager finds by their tags.`,
      t`Do not create new volumes: the old ones hold the data.`,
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
    title: t`The Bitnami startup script does not start etcd because no other pod responds; the data is intact`,
    instructions: [
      t`Upgrade the chart to 4.4.1 or later with the same values, and keep the volumes (PVC). Deleting them or starting from a snapshot would lose recent changes.`,
      t`Older charts wait for another pod to respond, which never happens with one replica or after all pods have stopped.`,
    ],
    commands: ['kubectl get pods,pvc', 'helm list', 'helm upgrade RELEASE bitnami/etcd --version 4.4.1 --reuse-values'],
  },
  {
    match: /ETCD_ROOT_PASSWORD environment variable is empty or not set/,
    title: t`The Bitnami image needs a root password, or permission to start without one`,
    instructions: t`Set ETCD_ROOT_PASSWORD. For testing, ALLOW_NONE_AUTHENTICATION=yes lets in anyone who can reach the port. In the chart, these are auth.rbac.rootPassword and auth.rbac.allowNoneAuthentication.`,
    commands: [({ restart }) => restart],
  },
  {
    match: /no snapshot was found|There was no snapshot to restore/,
    title: t`The Bitnami image is set to start from a snapshot but cannot find the file`,
    instructions: t`Mount the snapshot volume at /init-snapshot and name the file: existingClaim and snapshotFilename under startFromSnapshot in the chart. To start without a snapshot, set its enabled to false.`,
    commands: [({ status }) => status],
  },
  {
    match: /Cluster not healthy, not adding self to cluster for now/,
    title: t`This pod is waiting for the other pods to be healthy before it joins`,
    instructions: t`Nothing is wrong with this pod. Find the pod that is not running and read its log. More than half of the existing pods must respond.`,
    commands: ['kubectl get pods -l app.kubernetes.io/name=etcd -o wide', 'kubectl logs POD --previous'],
  },
  {
    match: /"assertion": "[^"]*etcd[^"]*(?:divisibleby 2|length is odd|% 2)/,
    title: t`Kubespray requires an odd number of etcd hosts`,
    instructions: t`Put one, three or five hosts in the inventory’s [etcd] group: a fourth adds no fault tolerance. The kube_control_plane group can be a different size.`,
    commands: ['ansible-inventory -i INVENTORY --graph etcd'],
  },
];

export const DISTRIBUTION_PATTERNS: readonly SetupPattern[] = [...RANCHER_PATTERNS, ...TALOS, ...KOPS, ...OTHERS];
