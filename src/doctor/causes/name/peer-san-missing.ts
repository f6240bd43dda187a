/** Cause: a member's peer certificate lacks the name or address that the other members dial. */

import { t } from '../../../base/language.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { detectPrintedNameMissing } from '../../checks/printed-certificates.ts';
import type { Cause } from '../types.ts';

export const peerSanMissing: Cause = {
  id: 'peer-san-missing',
  family: 'name',
  title: t`A peer certificate is not valid for the address the other members connect to`,
  explanation: t`Members connect to each other at the peer URLs in the member list. The presented certificate must include that exact host name or address in its subject alternative names. Otherwise the connecting member closes the connection, and the receiving member logs only "bad certificate", even though its own certificate is the problem.`,
  confusedWith: {
    'peer-source-not-in-san': t`If the line contains "rejected connection", the receiving member is rejecting the connecting member’s source address.`,
    'server-san-missing': t`If the line comes from a client on the client port, the name is missing from the server certificate.`,
  },
  checks: [checkHandshakes, checkPastedClients, detectPrintedNameMissing('peer')],
  ruledOutByLaterOutput: [certificateHasName],
  rankAfterEvent: { 'address-changed': 2, 'certificates-changed': 4 },
  instructions: [
    t`Reissue that member’s peer certificate with {name} in its SANs.`,
    t`If the peer URL is wrong instead, correct it with "etcdctl member update".`,
  ],
  commands: ['etcd-wizard replay PROFILE'],
  fixedBy: 'replay',
  remedies: {
    'no-quorum': {
      instructions: [
        t`If the certificates were replaced recently, restore each member’s old certificate and key: the members reconnect without a restart.`,
        t`Otherwise, reissue the peer certificates with {name} and the other members’ addresses in their SANs. The peer URLs cannot be changed until quorum is restored.`,
      ],
    },
  },
};
