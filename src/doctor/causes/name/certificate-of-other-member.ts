/** Cause: one member's certificate was copied to the other members. */

import { t } from '../../../base/language.ts';
import { detectCopiedCertificate } from '../../checks/handshake-causes.ts';
import { type Cause, ifContainer } from '../types.ts';

export const certificateOfOtherMember: Cause = {
  id: 'certificate-of-other-member',
  family: 'name',
  title: t`Several members share a certificate issued for only one of them`,
  explanation: t`The same certificate and key were copied to all members. The certificate covers only one member’s names and addresses, so it is rejected on connections from any other host.`,
  checks: [detectCopiedCertificate],
  rankAfterEvent: { 'host-remade': 5 },
  leadsTo: ['peer-source-not-in-san', 'peer-san-missing', 'server-san-missing'],
  instructions: [
    t`Issue each member a certificate with its own addresses and names, or issue one certificate that covers all members.`,
    ifContainer(
      t`With kubeadm: on each of the other hosts, move server.* and peer.* out of /etc/kubernetes/pki/etcd, then run "kubeadm init phase certs etcd-server" and "kubeadm init phase certs etcd-peer".`,
    ),
  ],
  fixedBy: 'replay',
};
