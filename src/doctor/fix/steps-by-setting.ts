/**
 * Fixes that differ by what starts etcd, without a quorum, or with a profile. The catalogue has those for a service of systemd or
 * OpenRC.
 */
import { t } from '../../base/language.ts';
import type { ManagerKind } from '../evidence.ts';
import { ifOthersHealthy, ifQuorumLost, onlyIf, type Step } from '../types.ts';
import type { Surroundings } from './platform.ts';
import type { Command } from './service.ts';

/** Steps for a node of Rancher or RKE that was in another cluster before, which also a single one may have been. */
export const FORMER_RANCHER = {
  words: [
    t`Compare the date and fingerprint of kube-ca.pem on the nodes. A node that was in another cluster, or whose Rancher was reinstalled, still has the old one and has to be cleaned.`,
    t`If the node has nothing yet that is needed, clean it: stop and remove its Kubernetes containers, move /etc/kubernetes, /var/lib/etcd, /opt/rke, /etc/cni and /var/lib/cni aside (keep them until all works), and start the machine anew. Then register it again, or run "rke up".`,
    t`If the Rancher server runs on the same machine, leave its container and its folder (most often /var/lib/rancher) alone: they hold all clusters.`,
  ],
  commands: [
    'sudo ls -l --time-style=long-iso /etc/kubernetes/ssl/kube-ca.pem /var/lib/etcd',
    'openssl x509 -in /etc/kubernetes/ssl/kube-ca.pem -noout -dates -fingerprint -sha256',
    'sudo docker ps -a --format "{{.Names}} {{.Image}} {{.Status}}"',
  ],
} as const;

/** no-quorum: the members do not agree on a leader. no-majority: too few of them run for that. */
export type Setting = ManagerKind | Surroundings | 'no-quorum' | 'no-majority' | 'profile' | 'profile-without-majority';

const REPLACE = ifOthersHealthy('$ etcd-wizard member replace PROFILE NAME');
/** Of one node; its other settings stay. */
const WIPE_TALOS = '$ talosctl -n NODE reset --system-labels-to-wipe=EPHEMERAL --graceful=false --reboot';
const RESTORE = ifQuorumLost('$ etcd-wizard snapshot restore PROFILE FILE');

/**
 * Causes and the setting in which they are fixed so. Functions and steps that start with "$ " are commands; "…" stands for the usual
 * words.
 */
export const BY_SETTING: Readonly<Record<`${string} @${Setting}`, readonly Step<Command>[]>> = {
  'file-unreadable @container': [
    t`The path is the container’s own. Find out which folder on the host is mounted there, and give the container’s user read access to the files in it, and to every folder above.`,
    t`With SELinux (a dot after the mode in "ls -l") also mount the folder with :z.`,
  ],
  'flag-value @profile': ['…', t`In the profile it is under etcd.extraArgs.`],
  'file-missing @container': [
    t`The path is the container’s own: mount the folder of the host that has the file, or correct the path.`,
  ],
  'peer-source-not-in-san @container': [
    t`{name} is an address of the container network, or of its bridge: a published port hides from where a call comes. Start the members with --network host, so that they see each other’s own addresses.`,
    t`If all members are on one host, put them into one network of containers, and issue certificates with the names that they have there.`,
  ],
  'data-dir-not-writable @container': [
    t`On the host, give the folder that is mounted there to the container’s user. Bitnami’s image runs as user 1001: sudo chown -R 1001 FOLDER`,
  ],
  'member-removed already-bootstrapped database-damaged @k3s': [
    ifOthersHealthy(
      t`Delete this node in Kubernetes, stop its service, move its folder server/db away (keep it), and start the service: it joins again.`,
    ),
    ifQuorumLost(
      t`If no other server is left: start it once with --cluster-reset --cluster-reset-restore-path and its newest snapshot.`,
    ),
  ],
  'member-removed already-bootstrapped database-damaged @pod': [
    t`Keep the volumes of all pods for now.`,
    ifOthersHealthy(
      t`Save a snapshot on another pod, and remove this member there ("etcdctl member remove"). Then delete this pod’s volume claim and the pod: it joins with an empty volume.`,
    ),
    ifQuorumLost(t`If no other pod is left: restore the newest snapshot into a new release of the chart.`),
    ({ log }) => log(),
  ],
  'wrong-ca ca-same-name-other-key @rke': [
    ...FORMER_RANCHER.words,
    ...FORMER_RANCHER.commands.map((command) => `$ ${command}`),
  ],
  'member-removed already-bootstrapped database-damaged @rke': [
    ifOthersHealthy(
      t`Take this node out of cluster.yml and run "rke up". On the node move /var/lib/etcd away (keep it), then add it again.`,
    ),
    ifQuorumLost(t`If no other node of etcd is left: "rke etcd snapshot-restore" restores the newest snapshot on all.`),
    ({ log }) => log(),
  ],
  'learner @talos': [
    t`Wait while it catches up; its log has what keeps it from that. Do not add another control plane node meanwhile.`,
    ifOthersHealthy(t`If it never gets there, remove it from etcd and reset this node alone: it joins again.`),
    ({ log }) => log(),
    '$ etcdctl member list',
    ifOthersHealthy(WIPE_TALOS),
  ],
  'member-removed already-bootstrapped database-damaged @talos': [
    ifOthersHealthy(t`Remove this member on another node, and reset this node alone: it joins again with empty data.`),
    ifQuorumLost(t`If no control plane node is left, reset them all and start the first one from the newest snapshot.`),
    ifOthersHealthy(WIPE_TALOS),
    ifQuorumLost('$ talosctl -n NODE bootstrap --recover-from=./backup.snapshot'),
  ],
  'auth-permission-denied @pod': [
    t`The volume keeps the users and passwords of its first installation, and that a login is needed, whatever a later one is given. So another password, or auth.rbac.create=false, locks the chart’s own probes out.`,
    t`To keep the data: install with auth.rbac.create=true, and the first password as auth.rbac.rootPassword.`,
    t`To go on without a login: switch it off once, as root with the first password ("auth disable"). After that auth.rbac.create=false is right.`,
    t`If nothing in it is needed, or the password is lost: install under another release name, which gets new volumes. The old ones stay.`,
    t`For another client: create its user, and give it a role for its keys.`,
    '$ kubectl get pvc',
    '$ kubectl exec POD -- etcdctl --user root auth disable',
  ],
  'member-not-added @pod': [
    t`The chart adds a pod to the cluster by itself, if its volume is empty and the other pods answer. Compare the member list on a pod that runs with the number of replicas: each pod needs one entry, with its own name.`,
    t`After a change of the number of replicas, go up by one at a time, and wait until each new pod is ready.`,
    ifOthersHealthy(
      t`For a pod that never became ready: remove its entry, then delete its volume claim and the pod. It joins with an empty volume.`,
    ),
    '$ kubectl exec POD -- etcdctl member list',
    ({ log }) => log(),
  ],
  'learner @k3s': [
    t`One server at a time can join. Wait until the one before is ready; if it never gets there, its log has the reason. Then start this one again.`,
    ifOthersHealthy(t`If the one before is given up, delete its node in Kubernetes: that removes its member.`),
    '$ kubectl get nodes',
    ({ log }) => log(),
  ],
  'snapshot-restore @k3s': [
    t`Name a snapshot that is whole: "k3s etcd-snapshot ls" lists them, and a name that ends in .part is an unfinished one. Unpack a .zip first.`,
  ],
  'host-restarted service-restarts member-down @pod': [
    t`Read the last lines that etcd wrote before it was ended, and the events of its pod: a probe that timed out, too little memory, or a volume that cannot be mounted.`,
    ({ log }) => log(),
    ({ status }) => status,
  ],
  'host-restarted @static-pod': [
    t`If all pods are ended every few minutes, the container runtime and the kubelet use different cgroup drivers: set SystemdCgroup = true in /etc/containerd/config.toml, then restart containerd and the kubelet.`,
    t`Otherwise the kubelet ended etcd after a failed liveness probe; its log says so.`,
    '$ grep -n SystemdCgroup /etc/containerd/config.toml',
    '$ sudo journalctl -u kubelet -n 50 --no-pager | grep -i etcd',
  ],
  'certificate-expired @k3s': [
    t`On one server after another: stop the service, run "k3s certificate rotate" (RKE2: "rke2 certificate rotate"), and start it again.`,
  ],
  'no-existing-cluster @k3s': [
    t`The server that was asked closed the connection or did not answer. Its log at the same second shows why: look for "rejected connection", and for the address that this server calls from.`,
    t`Check for a proxy or a load balancer between the servers, and that all of them were started with the same token.`,
    ({ log }) => `${log(200)} | grep -i "rejected connection"`,
  ],
  'peer-url-not-registered @k3s': [
    t`The server’s address has changed (a container gets a new one at each start unless its network gives it a fixed one). Give it its old address back.`,
    ifOthersHealthy(
      t`If it has a new address for good: delete this node in Kubernetes and let it join again with an empty server/db.`,
    ),
    onlyIf(
      'alone',
      t`If it has a new address for good: set node-ip in its configuration, stop the service, and start it once with --cluster-reset. It is the only server, and its data is kept.`,
    ),
  ],
  'peer-source-not-in-san @k3s': [
    t`The server that connects from {name} has more than one address. Set the right one as node-ip in its configuration and restart the service, or remove the second address from the host.`,
    t`No address translation (NAT) is allowed between servers.`,
  ],
  'peer-san-missing @no-quorum': [
    t`If the certificates were exchanged a short time ago, put each member’s old certificate and key back: the members then find each other again, without a restart.`,
    t`Otherwise issue the peer certificates again with {name} and the addresses of the other members among their SANs. The peer URLs can only be changed once there is a quorum again.`,
  ],
  'unsupported-arch @k0s': [
    t`K0s starts etcd itself, so K0s has to get the variable. "export" before "sudo" does not help: sudo drops it. Newer releases of K0s set it themselves.`,
    '$ sudo ETCD_UNSUPPORTED_ARCH={arch} k0s controller',
  ],
  'unsupported-arch @command': [
    t`Set the variable in the same command: "export" before "sudo" does not help, because sudo drops it.`,
    '$ ETCD_UNSUPPORTED_ARCH={arch} etcd',
  ],
  'unsupported-arch @container': [
    t`Set the variable in the container: -e ETCD_UNSUPPORTED_ARCH={arch} when it is created, or under "environment:" of a compose file.`,
  ],
  'unsupported-arch @static-pod': [
    t`Put the variable into the manifest, under "env:" of the container: the kubelet then starts it again.`,
    '$ sudo grep -n -A3 env: /etc/kubernetes/manifests/etcd.yaml',
  ],
  'name-unknown @pod': [
    t`The name of a pod exists only while that pod is ready. Find out why the other one is not: its events and its log have the reason.`,
    '$ kubectl get pods -o wide',
  ],
  'service-restarts member-down @k3s': [
    t`K3s runs etcd in its own process: the reason is in the log of its service. RKE2 runs it as a pod: see /var/log/pods/kube-system_etcd-*/etcd/*.log on that server.`,
    t`A server that joins also needs the ports 2379, 2380 and 6443 of the others (RKE2: 9345, too).`,
    ifOthersHealthy(t`If it is gone for good, delete its node in Kubernetes: that removes its member.`),
    ({ log }) => log(200),
  ],
  'member-down @no-majority': [
    t`More than half of the members must run. Start those that are down; if one does not start, the last lines of its log have the reason.`,
    ifQuorumLost(
      t`If they are lost for good: copy the data directory of a member that is left, start that one once with --force-new-cluster, then without it, and add new members. Removing the lost ones needs a quorum, too.`,
    ),
    ({ status }) => status,
    ({ log }) => log(),
    '$ sudo ss -ltnp | grep -E ":(2379|2380)"',
  ],
  'service-restarts member-down @static-pod': [
    t`On that host, find out why etcd’s container is not running; the last lines of its log have the reason.`,
    ({ all }) => all,
    ({ log }) => log(),
  ],
  'already-bootstrapped @profile': [
    t`If its disk is only not mounted, mount it and start etcd.`,
    ifOthersHealthy(t`Otherwise put a new member in its place: it copies the data from the others.`),
    REPLACE,
  ],
  'member-removed @profile': [
    t`If it is to stay out, stop and disable the service.`,
    ifOthersHealthy(t`Otherwise put a new member in its place; its old data is moved aside.`),
    REPLACE,
  ],
  'database-damaged @profile': [
    ifOthersHealthy(
      t`Put a new member in its place: it copies the data from the others, and the damaged data is moved aside.`,
    ),
    REPLACE,
    ifQuorumLost(t`If too few other members can be started, restore the newest snapshot.`),
    RESTORE,
  ],
  'data-inconsistent @profile': [
    t`Take a snapshot of a good member, and find the one whose hash differs.`,
    ifOthersHealthy(t`Put a new member in its place, then disarm the alarm.`),
    REPLACE,
  ],
  'quota-exceeded @profile': [
    t`This deletes former values of keys, gives back unused space, one member after another, and clears the alarm. Then it shows what else fills the database.`,
    '$ etcd-wizard defrag PROFILE',
    '$ etcd-wizard defrag PROFILE --usage',
  ],
  'cluster-split @profile': [
    t`Stop it at once, because the other members do not get what clients write to it. Start the others: they still form a cluster.`,
    ifOthersHealthy(
      t`Then put a new member in its place. Its data is moved aside: it may hold writes that are wanted.`,
    ),
    REPLACE,
  ],
  'member-down peer-unreachable @profile': [
    '…',
    ifOthersHealthy(t`If its host or disk is gone for good, put a new member in its place.`),
    REPLACE,
  ],
  'member-down peer-unreachable @profile-without-majority': [
    t`More than half of the members must run. Start their hosts and wait: then nothing is lost.`,
    t`If a host is gone for good, put a new one in its place into the profile, and ask the doctor again.`,
    ifQuorumLost(
      t`If etcd cannot be started any more on most of them, save the data of a member that is left, and restore it on all hosts. Changes that this member had not received yet are lost; "snapshot save" names its last revision.`,
    ),
    ifQuorumLost(t`If no member is left, restore the newest snapshot: every later change is lost.`),
    '$ etcd-wizard health PROFILE --once',
    ifQuorumLost('$ etcd-wizard snapshot save PROFILE'),
    RESTORE,
  ],
  'member-not-added @profile': [
    t`Let it join: this announces it to the cluster and starts it with the right list.`,
    onlyIf('quorum', '$ etcd-wizard member add PROFILE NAME'),
  ],
  'address-not-local @profile': [
    '…',
    t`If the host has another address for good, tell the cluster (all data stays); after a new router, with an --address for each member.`,
    '$ etcd-wizard member update PROFILE --address NAME=IP',
  ],
  'tls-to-http-port @profile': [
    t`If it is the client port of a member, a replay gives it TLS, and all data stays. The metrics port has none: dial http:// there.`,
    '$ etcd-wizard replay PROFILE',
  ],
  'peer-url-not-registered peer-dials-client-port @profile': [
    t`Give the members the peer URLs of the profile, in the cluster and in their settings. Their data stays.`,
    '$ etcd-wizard member update PROFILE',
  ],
};
