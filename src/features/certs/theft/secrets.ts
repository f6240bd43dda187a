/**
 * Lists the other secrets that a thief may have, which a new CA does not change. The table in docs/security.md has the same
 * list.
 */

import { t } from '../../../base/language.ts';
import { hasParentCa, signsAfterLogin } from '../../../profile/authority.ts';
import { listConsumerKinds } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getSchedule } from '../../../profile/snapshots-schema.ts';
import { formatKitCommand } from '../../../state/last-pack.ts';

/** What was stolen: a computer that runs etcd-wizard, one of the cluster's hosts, or a recovery kit. */
export type Stolen = 'computer' | 'host' | 'kit';

/** @param stolen undefined if the user could not be asked */
export function listSecrets(
  { notify, snapshots, ca, consumers, topology }: Profile,
  stolen: Stolen | undefined,
  profileArg: string,
): string[] {
  const clientPrograms = listConsumerKinds({ consumers });
  const hasKubeadm = topology === 'stacked' || clientPrograms.includes('kubeadm');
  const secrets = [
    t`passwords and tokens that are stored in etcd, such as Kubernetes secrets`,
    stolen !== 'kit' && t`the SSH and sudo passwords of the hosts`,
    stolen === 'computer' && t`its SSH key on other machines, such as a jump host`,
    notify && t`the password, token or webhook URL for alerts`,
    getSchedule({ snapshots })?.copies && t`the password and login for off-site copies, which also open future copies`,
    stolen !== 'kit' &&
      hasKubeadm &&
      t`Kubernetes’ CA and service account keys in /etc/kubernetes/pki, if the thief could read a control plane host`,
    clientPrograms.includes('k3s') && t`K3s’s token`,
    signsAfterLogin({ ca }) && t`the logins to Vault`,
    // A stolen host does not give away an intermediate CA's key, which is never on a host.
    stolen !== 'host' &&
      hasParentCa({ ca }) &&
      t`the old intermediate CAs, whose keys were on the computer and in its kits: what they sign is still trusted wherever your root CA is. Revoke them with your CA; if your programs do not check revocations, replace the root CA`,
  ];
  return [
    t`The thief may also have these. Change them:`,
    ...secrets.flatMap((each) => (each ? `- ${each}` : [])),
    '',
    t`Save a new recovery kit:`,
    `  ${formatKitCommand(profileArg)}`,
  ];
}
