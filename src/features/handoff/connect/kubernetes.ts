/**
 * What kubeadm and K3s share as connected programs: how to recognize Kubernetes' data in etcd, and what an outage, a restore or
 * a removal means for it.
 */
import { t } from '../../../base/language.ts';
import type { Program, SecretAccess } from './program.ts';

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
