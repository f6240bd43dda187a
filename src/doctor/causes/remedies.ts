/** Steps and remedies that several causes share. */

import { t } from '../../base/language.ts';
import { type Cause, ifOthersHealthy, ifQuorumLost, onlyIf, type Remedy } from './types.ts';

/** Commands that take a member out of its cluster and add it again. */
export const REMOVE_MEMBER = ifOthersHealthy('etcdctl member remove ID');
/** Adds a former member again. */
export const ADD_MEMBER = ifOthersHealthy('etcdctl member add NAME --peer-urls=https://ADDRESS:2380');
export const MOVE_DATA = onlyIf(['others-healthy', 'data-copied'], 'sudo mv /var/lib/etcd /var/lib/etcd.old');
export const UPDATE_MEMBER = onlyIf('quorum', 'etcdctl member update ID --peer-urls=https://ADDRESS:2380');

/** For a Rancher or RKE node that belonged to another cluster before. */
export const FORMER_RANCHER: Remedy = {
  instructions: [
    t`Compare the date and fingerprint of kube-ca.pem on the nodes. A node that was in another cluster, or whose Rancher was reinstalled, still has the old one and has to be cleaned.`,
    t`If the node has nothing yet that is needed, clean it: stop and remove its Kubernetes containers, move /etc/kubernetes, /var/lib/etcd, /opt/rke, /etc/cni and /var/lib/cni aside (keep them until all works), and start the machine anew. Then register it again, or run "rke up".`,
    t`If the Rancher server runs on the same machine, leave its container and its folder (most often /var/lib/rancher) alone: they hold all clusters.`,
  ],
  commands: [
    'sudo ls -l --time-style=long-iso /etc/kubernetes/ssl/kube-ca.pem /var/lib/etcd',
    'openssl x509 -in /etc/kubernetes/ssl/kube-ca.pem -noout -dates -fingerprint -sha256',
    'sudo docker ps -a --format "{{.Names}} {{.Image}} {{.Status}}"',
  ],
};

export const REPLACE_WITH_PROFILE = ifOthersHealthy('etcd-wizard member replace PROFILE NAME');
/** Wipes one node's data and keeps its configuration. */
export const WIPE_TALOS = 'talosctl -n NODE reset --system-labels-to-wipe=EPHEMERAL --graceful=false --reboot';
export const RESTORE_WITH_PROFILE = ifQuorumLost('etcd-wizard snapshot restore PROFILE FILE');

export const REJOIN_REMEDIES: Cause['remedies'] = {
  k3s: {
    instructions: [
      ifOthersHealthy(
        t`Delete this node in Kubernetes, stop its service, move its folder server/db away (keep it), and start the service: it joins again.`,
      ),
      ifQuorumLost(
        t`If no other server is left: start it once with --cluster-reset --cluster-reset-restore-path and its newest snapshot.`,
      ),
    ],
  },
  pod: {
    instructions: [
      t`Keep the volumes of all pods for now.`,
      ifOthersHealthy(
        t`Save a snapshot on another pod, and remove this member there ("etcdctl member remove"). Then delete this pod’s volume claim and the pod: it joins with an empty volume.`,
      ),
      ifQuorumLost(t`If no other pod is left: restore the newest snapshot into a new release of the chart.`),
    ],
    commands: [({ log }) => log()],
  },
  rke: {
    instructions: [
      ifOthersHealthy(
        t`Take this node out of cluster.yml and run "rke up". On the node move /var/lib/etcd away (keep it), then add it again.`,
      ),
      ifQuorumLost(
        t`If no other node of etcd is left: "rke etcd snapshot-restore" restores the newest snapshot on all.`,
      ),
    ],
    commands: [({ log }) => log()],
  },
  talos: {
    instructions: [
      ifOthersHealthy(
        t`Remove this member on another node, and reset this node alone: it joins again with empty data.`,
      ),
      ifQuorumLost(
        t`If no control plane node is left, reset them all and start the first one from the newest snapshot.`,
      ),
    ],
    commands: [
      ifOthersHealthy(WIPE_TALOS),
      ifQuorumLost('talosctl -n NODE bootstrap --recover-from=./backup.snapshot'),
    ],
  },
};

export const INSPECT_POD: Remedy = {
  instructions: t`Read the last lines that etcd wrote before it was ended, and the events of its pod: a probe that timed out, too little memory, or a volume that cannot be mounted.`,
  commands: [({ log }) => log(), ({ status }) => status],
};

export const STOPPED_REMEDIES: Cause['remedies'] = {
  k3s: {
    instructions: [
      t`K3s runs etcd in its own process: the reason is in the log of its service. RKE2 runs it as a pod: see /var/log/pods/kube-system_etcd-*/etcd/*.log on that server.`,
      t`A server that joins also needs the ports 2379, 2380 and 6443 of the others (RKE2: 9345, too).`,
      ifOthersHealthy(t`If it is gone for good, delete its node in Kubernetes: that removes its member.`),
    ],
    commands: [({ log }) => log(200)],
  },
  'static-pod': {
    instructions: t`On that host, find out why etcd’s container is not running; the last lines of its log have the reason.`,
    commands: [({ all }) => all, ({ log }) => log()],
  },
};

export const LOST_HOST_REMEDIES: Cause['remedies'] = {
  profile: {
    instructions: ['…', ifOthersHealthy(t`If its host or disk is gone for good, put a new member in its place.`)],
    commands: [REPLACE_WITH_PROFILE],
  },
  'profile-without-majority': {
    instructions: [
      t`More than half of the members must run. Start their hosts and wait: then nothing is lost.`,
      t`If a host is gone for good, put a new one in its place into the profile, and ask the doctor again.`,
      ifQuorumLost(
        t`If etcd cannot be started any more on most of them, save the data of a member that is left, and restore it on all hosts. Changes that this member had not received yet are lost; "snapshot save" names its last revision.`,
      ),
      ifQuorumLost(t`If no member is left, restore the newest snapshot: every later change is lost.`),
    ],
    commands: [
      'etcd-wizard health PROFILE --once',
      ifQuorumLost('etcd-wizard snapshot save PROFILE'),
      RESTORE_WITH_PROFILE,
    ],
  },
};

export const UPDATE_PEER_URLS: Remedy = {
  instructions: t`Give the members the peer URLs of the profile, in the cluster and in their settings. Their data stays.`,
  commands: ['etcd-wizard member update PROFILE'],
};

export const SETTING_REMEDIES: Cause['remedies'] = {
  'static-pod': {
    instructions: [
      '…',
      t`The kubelet starts etcd from its manifest. Correct it there, and in the ClusterConfiguration of kubeadm, or the next upgrade brings the old value back.`,
    ],
    commands: ['sudo cat /etc/kubernetes/manifests/etcd.yaml', 'kubectl -n kube-system edit configmap kubeadm-config'],
  },
  pod: {
    instructions: [
      '…',
      t`Correct it in the values of the chart, or in the pod’s own manifest, and apply that again: a change within the pod is lost.`,
    ],
    commands: [({ status }) => status],
  },
  container: {
    instructions: [
      '…',
      t`Correct it where the container is made (its compose file, or the command that ran it), and make the container anew: a restart keeps the old command.`,
    ],
    commands: [({ settings }) => settings],
  },
};

export const RESTORE_SNAPSHOT = ifQuorumLost('etcdutl snapshot restore backup.db --data-dir /var/lib/etcd-new');
