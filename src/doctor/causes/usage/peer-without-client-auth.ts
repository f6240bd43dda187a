import { t } from '../../../base/language.ts';
import { certificateHasUsages } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { buildUsagePatterns } from '../../checks/refused-usage.ts';
import type { Cause } from '../types.ts';

export const peerWithoutClientAuth: Cause = {
  id: 'peer-without-client-auth',
  family: 'usage',
  title: t`A member’s certificate lacks one of the two usages that it needs`,
  explanation: t`The side that is dialled must present a certificate with the extended key usage serverAuth, the side that dials one with clientAuth. Members do both with their peer certificate. Every client refuses a certificate that was issued with a client profile. If a CA above it lists usages, those are limits, too. One direction is enough for Raft, so the cluster may still look healthy.`,
  patterns: [
    ...buildUsagePatterns('peer'),
    {
      match: /unsuitable certificate purpose|INVALID_PURPOSE\b|verify error:num=26:|unsupported certificate purpose/i,
      certainty: 'proved',
      blames: 'other',
    },
  ],
  checks: [checkHandshakes, checkPastedClients],
  covers: ['peer-without-server-auth'],
  ruledOutBy: [certificateHasUsages],
  instructions: t`Issue the certificate of {remote} again with serverAuth and clientAuth.`,
  commands: ['openssl x509 -in {file} -noout -ext extendedKeyUsage'],
  fixedBy: 'replay',
};
