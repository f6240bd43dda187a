import { t } from '../../../base/language.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { detectPrintedNameMissing } from '../../checks/printed-certificates.ts';
import type { Cause } from '../types.ts';

export const peerSanMissing: Cause = {
  id: 'peer-san-missing',
  family: 'name',
  title: t`A peer’s certificate does not name the address that the other members dial`,
  explanation: t`Members dial each other at the peer URLs of the member list. The certificate presented there must hold exactly that host, name or address, in its subject alternative names. Otherwise the dialling member closes the connection, and the dialled member only logs "bad certificate", although its own certificate is the problem.`,
  confusedWith: {
    'peer-source-not-in-san': t`If the line has "rejected connection", the dialled member refuses the source address of the dialling one.`,
    'server-san-missing': t`If the line comes from a client on the client port, the server certificate lacks the name.`,
  },
  checks: [checkHandshakes, checkPastedClients, detectPrintedNameMissing('peer')],
  ruledOutBy: [certificateHasName],
  suggestedBy: { 'address-changed': 2, 'certificates-changed': 4 },
  instructions: [
    t`Issue the peer certificate of that member again with {name} among its SANs.`,
    t`If the peer URL is wrong instead, correct it with "etcdctl member update".`,
  ],
  commands: ['etcd-wizard replay PROFILE'],
  fixedBy: 'replay',
  remedies: {
    'no-quorum': {
      instructions: [
        t`If the certificates were exchanged a short time ago, put each member’s old certificate and key back: the members then find each other again, without a restart.`,
        t`Otherwise issue the peer certificates again with {name} and the addresses of the other members among their SANs. The peer URLs can only be changed once there is a quorum again.`,
      ],
    },
  },
};
