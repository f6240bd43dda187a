/** Cause: the data directory is a file, or holds something that etcd or kubeadm does not expect. */

import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { hasSeenData } from '../../fix/conditions.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWNTIME_EFFECTS, ifOthersHealthy } from '../types.ts';

export const dataDirIsFile: Cause = {
  id: 'data-dir-is-file',
  family: 'data',
  title: t`The data directory is not a directory or has unexpected contents`,
  explanation: t`The path is a file, contains something other than etcd data, or contains both a member and an old v2 proxy. kubeadm requires an empty directory for a new member so that data from an earlier cluster is not reused by mistake.`,
  patterns: [
    {
      match:
        /: not a directory|[Bb]oth member and proxy directories exist|mkdir \S{1,300}: (?:file exists|no such file or directory)/,
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      match: /already initialized as proxy before/,
      searchIn: 'message-and-error',
      // A host that is meant to be a proxy logs this too, so it counts only if the user describes a problem.
      when: ifText((lines) => lines.some(({ isProse }) => isProse === true)),
      title: t`This host used to be a proxy, so etcd starts as a proxy again`,
      instructions: [
        t`etcd falls back to proxy mode if the cluster is already complete on its first start, and records this in the "proxy" subdirectory of its data directory. A proxy holds no cluster data.`,
        ifOthersHealthy(
          t`To make it a member: run "member add" on a running member, stop etcd on this host, rename the "proxy" directory and start etcd with --initial-cluster-state=existing and all members in --initial-cluster. Remove --discovery from its settings.`,
        ),
      ],
      commands: ['etcdctl member list', ({ settings }) => settings],
    },
    {
      match: /DirAvailable\S{0,40}\]: .{0,120} is not empty|\/var\/lib\/etcd\S{0,40} is not empty/,
      certainty: 'proved',
      summary: t`The data directory on HOST is not empty; it may contain data from an earlier etcd.`,
    },
    // Older versions log no reason.
    {
      match: /(?:error listing data dir|failed to list data directory): (?!.{0,300}permission denied)/,
      searchIn: 'message-and-error',
    },
  ],
  ruledOutByLaterOutput: [etcdIsRunning],
  // A member with a file in place of its data directory also looks as if it had lost its data.
  leadsTo: [...DOWNTIME_EFFECTS, 'already-bootstrapped'],
  instructions: [
    t`Correct --data-dir, or inspect its contents: they may be a cluster’s data.`,
    ifOthersHealthy(t`Move it aside and keep it.`),
  ],
  commands: ['ls -la /var/lib/etcd'],
  fixedBy: 'replay',
  isFixable: hasSeenData,
  remedies: {
    'static-pod': {
      instructions: [
        t`kubeadm requires an empty directory. If this host is an active control plane, there is nothing to set up: leave it as is.`,
        t`If an earlier attempt failed or the cluster is retired, back up any data you need first: "kubeadm reset" deletes it. Run that on this host only, then retry "init" or "join".`,
        t`If it is a dedicated disk that contains only "lost+found", run kubeadm with --ignore-preflight-errors=DirAvailable--var-lib-etcd.`,
      ],
      commands: ['ls -la /var/lib/etcd', 'sudo crictl ps -a --name etcd'],
    },
  },
};
