import { t } from '../../../base/language.ts';
import { listKeyCopies } from './certificates.ts';
import type { Cluster, MemberChange } from './change.ts';
import { toWord } from './shell.ts';

const KUBEADM_FILE = /^\/etc\/kubernetes\/pki\/etcd\/(?:server|peer)\.crt$/;

/**
 * kubeadm's certificates expire together, the API server's included, so it should renew them all. It also replaces their keys, which
 * rules out other changes to the same files.
 * @returns whether kubeadm takes over
 */
export function preferKubeadm(change: MemberChange, { evidence }: Cluster): boolean {
  const { member, faults, installations } = change;
  const kubeadm = member.resources?.tools.kubeadm;
  const canRenew = installations.every(({ target: { path }, issuance, certificates }) => {
    if (issuance === undefined || certificates.length > 0 || !KUBEADM_FILE.test(path)) return false;
    return listKeyCopies(evidence, issuance.signer).some(
      ({ host, isEncrypted }) => host === member.name && !isEncrypted,
    );
  });
  if (kubeadm === undefined || !canRenew || faults.size !== 1 || !faults.has('dates')) return false;
  change.installations = [];
  change.replaced.push('/etc/kubernetes');
  change.commands.push(`${toWord(kubeadm)} certs renew all`);
  change.summary = [t`Run "kubeadm certs renew all", then restart the other control-plane pods, as it tells you.`];
  return true;
}
