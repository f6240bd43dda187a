/** What a restore means for an adopted kubeadm control plane, and what the user does afterward. Pure. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { formatOnHost, toRootCommands } from '../../../hosts/service-commands.ts';
import { type Findings, note } from '../../../plan/finding.ts';
import type { ClusterView } from '../../../plan/view.ts';
import type { LostHost } from '../../../state/lost-hosts.ts';

export const CONTROL_PLANE_RESTORE = 'control-plane-restore';

/** The kubelet starts the components again. pkill fails if they are all down. */
const RESTART = `sh -c 'pkill -f "^kube-(apiserver|controller-manager|scheduler) "; systemctl restart kubelet'`;

export function noteControlPlane({ hosts }: ClusterView, { leftOut = [] }: { leftOut?: LostHost[] }): Findings {
  const nodes = hosts.filter(({ isControlPlane }) => isControlPlane);
  if (nodes.length === 0) return [];
  return note(CONTROL_PLANE_RESTORE, nodes, {
    what: t`Only the data is replaced; etcd’s manifest stays kubeadm’s.`,
    why: '',
    remedy: [
      t`Restart Kubernetes, so that it uses the restored data:`,
      ...nodes.map(({ host, facts }) => `  ${formatOnHost(host, toRootCommands(facts, [RESTART]), facts)}`),
      t`Then run this on each worker node:`,
      '  sudo systemctl restart kubelet',
      ...(leftOut.length > 0
        ? [
            t`Make sure that Kubernetes’ control plane endpoint leads to a remaining host, such as ${nodes[0]?.host.address}.`,
            t`To replace ${formatList(leftOut)}, use "kubectl delete node" and "kubeadm join", then adopt the cluster again.`,
          ]
        : []),
    ],
  });
}
