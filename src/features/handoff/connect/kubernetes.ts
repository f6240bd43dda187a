/**
 * What kubeadm and K3s share as connected programs: how to recognize Kubernetes' data in etcd, and what an outage, a restore or
 * a removal means for it.
 */
import { t } from '../../../base/language.ts';
import { isConnected, listConsumerKinds } from '../../../profile/consumers.ts';
import { usesStaticPods } from '../../../profile/kubeadm.ts';
import type { Program, ProgramData, SecretAccess } from './program.ts';

const SYSTEM_NAMESPACE = '/registry/namespaces/kube-system';

/** @returns undefined if etcd cannot be asked */
export async function hasKubernetesData({ listKeys }: Pick<SecretAccess, 'listKeys'>): Promise<boolean | undefined> {
  return (await listKeys(SYSTEM_NAMESPACE))?.includes(SYSTEM_NAMESPACE);
}

export const KUBERNETES_EFFECTS: Program['effects'] = {
  outage: t`Pods keep running. The Kubernetes API is down until etcd is back, and can take two more minutes to recover.`,
  restore: t`The Kubernetes API is down during the restore, and can take two more minutes to recover. Objects created since the snapshot disappear, and their pods stop.`,
  removal: t`The Kubernetes API stops working there. Pods keep running, but cannot be managed from there.`,
};

export const KUBERNETES_DATA: ProgramData = {
  keys: new RegExp(`^${SYSTEM_NAMESPACE}$`),
  // Kubernetes acts on stale data if a restore reuses revisions. This says what to restart, if the cluster seems to serve it.
  describeRevisions(keys, profile) {
    const isListed = listConsumerKinds(profile).some((kind) => kind === 'kubeadm' || kind === 'k3s');
    if (!isListed && !usesStaticPods(profile) && !keys.has(SYSTEM_NAMESPACE)) return undefined;
    const steps = [
      t`After the restore, restart all Kubernetes components: first the kubelet’s pods or K3s on control plane hosts, then the kubelets.`,
    ];
    const usesKubeadm = profile.topology === 'stacked' || listConsumerKinds(profile).includes('kubeadm');
    if (usesKubeadm && !isConnected(profile, 'kubeadm'))
      steps.push(t`If kubectl points to a lost host, connect kubeadm with --hosts and a new --control-plane-endpoint.`);
    return { program: 'Kubernetes', restart: steps.join(' ') };
  },
};
