/** Cause: a member's certificate lacks serverAuth or clientAuth. A peer certificate needs both. */

import { t } from '../../../base/language.ts';
import { certificateHasUsages } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { buildUsagePatterns } from '../../checks/refused-usage.ts';
import type { Cause } from '../types.ts';

export const peerWithoutClientAuth: Cause = {
  id: 'peer-without-client-auth',
  family: 'usage',
  title: t`A member’s certificate lacks one of its two required usages`,
  explanation: t`The side that accepts a connection must present a certificate with the extended key usage serverAuth; the side that connects needs clientAuth. Members do both with their peer certificate. Every client rejects a certificate issued with a client profile. Usages listed by a CA above it also restrict it. One direction is enough for Raft, so the cluster may still look healthy.`,
  patterns: [
    ...buildUsagePatterns('peer'),
    {
      match: /unsuitable certificate purpose|INVALID_PURPOSE\b|verify error:num=26:|unsupported certificate purpose/i,
      certainty: 'proved',
      blames: 'other-end',
    },
  ],
  checks: [checkHandshakes, checkPastedClients],
  covers: ['peer-without-server-auth'],
  ruledOutByLaterOutput: [certificateHasUsages],
  instructions: t`Reissue the certificate for {remote} with serverAuth and clientAuth.`,
  commands: ['openssl x509 -in {file} -noout -ext extendedKeyUsage'],
  fixedBy: 'replay',
};
