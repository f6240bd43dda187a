/**
 * Marks as expected what `kubeadm init` and `kubeadm join` change on the host of a static pod member, so that those
 * changes are not blamed for a fault.
 */

import { KUBELET_DROP_IN, NODE_CONFIG } from '../../runtimes/static-pod/kubelet.ts';
import type { HealthyHost } from '../../state/last-healthy.ts';
import type { Change } from './compare.ts';

export function markTakeover(changes: Change[], before: HealthyHost, now: HealthyHost): Change[] {
  // kubeadm has taken over the kubelet: etcd-wizard's drop-in for it is gone, and the node's configuration exists.
  const isTakenOver = KUBELET_DROP_IN in before.files && !(KUBELET_DROP_IN in now.files) && NODE_CONFIG in now.files;
  if (!isTakenOver) return changes;
  return changes.map((change) => {
    const { path = '' } = change;
    const isExpected = path === KUBELET_DROP_IN || path === NODE_CONFIG;
    return isExpected ? { ...change, isExpected } : change;
  });
}
