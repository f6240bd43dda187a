import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWN, ifOthersHealthy } from '../types.ts';

export const dataDirIsFile: Cause = {
  id: 'data-dir-is-file',
  family: 'data',
  title: t`The data directory is not a directory, or holds something else`,
  explanation: t`The path is a file, holds something else than etcd’s data, or both a member and an old v2 proxy. kubeadm wants an empty directory for a new member, so that nothing of an earlier cluster is taken over by mistake.`,
  patterns: [
    {
      match:
        /: not a directory|[Bb]oth member and proxy directories exist|mkdir \S{1,300}: (?:file exists|no such file or directory)/,
      on: 'text',
      certainty: 'proved',
    },
    {
      match: /already initialized as proxy before/,
      on: 'text',
      // An intended proxy logs this too, so the user has to complain.
      when: ifText((lines) => lines.some(({ isProse }) => isProse === true)),
      title: t`This host was a proxy before, so etcd starts it as a proxy again`,
      instructions: [
        t`etcd falls back to a proxy where the cluster was already complete at its first start, and remembers that in the folder "proxy" of its data directory. A proxy has no data of the cluster.`,
        ifOthersHealthy(
          t`To make it a member: announce it on one that runs ("member add"), stop etcd here, rename the folder "proxy", and start it with --initial-cluster-state=existing and all members in --initial-cluster. Take --discovery out of its settings.`,
        ),
      ],
      commands: ['etcdctl member list', ({ settings }) => settings],
    },
    {
      match: /DirAvailable\S{0,40}\]: .{0,120} is not empty|\/var\/lib\/etcd\S{0,40} is not empty/,
      certainty: 'proved',
      summary: t`The data directory of HOST is not empty; it may hold the data of an earlier etcd.`,
    },
    // Older versions log no reason.
    { match: /(?:error listing data dir|failed to list data directory): (?!.{0,300}permission denied)/, on: 'text' },
  ],
  ruledOutBy: [etcdIsRunning],
  // A file cannot hold data.
  leadsTo: [...DOWN, 'already-bootstrapped'],
  instructions: [
    t`Correct --data-dir, or look at what lies there: it may be the data of a cluster.`,
    ifOthersHealthy(t`Move it away, and keep it.`),
  ],
  commands: ['ls -la /var/lib/etcd'],
  fixedBy: 'replay',
  remedies: {
    'static-pod': {
      instructions: [
        t`kubeadm wants an empty directory. If this host is a control plane that is in use, there is nothing to set up: leave it as it is.`,
        t`If an earlier attempt failed, or that cluster is given up, save what you need of its data first: "kubeadm reset" deletes it. Run that on this host alone, then "init" or "join" again.`,
        t`If only "lost+found" is in it, because it is a disk of its own, let kubeadm go on with --ignore-preflight-errors=DirAvailable--var-lib-etcd.`,
      ],
      commands: ['ls -la /var/lib/etcd', 'sudo crictl ps -a --name etcd'],
    },
  },
};
