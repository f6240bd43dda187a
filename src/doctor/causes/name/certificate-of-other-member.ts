import { t } from '../../../base/language.ts';
import type { Cause } from '../types.ts';

export const certificateOfOtherMember: Cause = {
  id: 'certificate-of-other-member',
  family: 'name',
  title: t`Several members present one certificate, and it was issued for one of them`,
  explanation: t`The same pair of files was copied to all members. Its names and addresses are those of one member, so the others refuse every connection that comes from elsewhere with it.`,
  suggestedBy: { 'host-remade': 5 },
  leadsTo: ['peer-source-not-in-san', 'peer-san-missing'],
  instructions: [
    t`Give each member a certificate of its own, with its own addresses and names; or issue one that lists those of all members.`,
    t`With kubeadm: on each of the other hosts move server.* and peer.* in /etc/kubernetes/pki/etcd away, then run "kubeadm init phase certs etcd-server" and "kubeadm init phase certs etcd-peer".`,
  ],
  fixedBy: 'replay',
};
