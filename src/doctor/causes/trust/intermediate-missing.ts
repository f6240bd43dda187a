/** Cause: the certificate file lacks the intermediate CA that leads to the trusted root. */

import { t } from '../../../base/language.ts';
import { chainIsVerified, refusingMemberIsHealthy } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import type { Cause } from '../types.ts';
import { isRefusedByMember, UNKNOWN_AUTHORITY } from './shared.ts';

export const intermediateMissing: Cause = {
  id: 'intermediate-missing',
  family: 'trust',
  title: t`An intermediate CA is missing between the certificate and the trusted CA`,
  explanation: t`Often a root CA signs an intermediate CA, which signs the certificates. The other side trusts only the root, so the intermediate must be sent too: it belongs in the certificate file, after the certificate itself. Without it, the chain cannot be verified.`,
  confusedWith: {
    'wrong-ca': t`Check the certificate’s issuer. If the trusted CA did not sign that issuer, the certificate comes from a different CA.`,
  },
  patterns: [
    {
      match: UNKNOWN_AUTHORITY,
      searchIn: 'error',
      certainty: 'possible',
      blames: 'other-end',
      when: isRefusedByMember,
    },
    { match: /UNABLE_TO_GET_ISSUER_CERT\b|unable to get issuer certificate|verify error:num=2:/i, blames: 'unknown' },
  ],
  checks: [checkHandshakes],
  ruledOutByLaterOutput: [chainIsVerified, refusingMemberIsHealthy],
  leadsTo: ['no-existing-cluster'],
  instructions: [
    t`Append the intermediate CA to the certificate file, after the certificate itself. etcd does not need a restart.`,
    t`Or add the intermediate to the CA files, then restart the members one at a time.`,
  ],
  commands: [
    // The certificate file may not end with a line break.
    '(echo; cat INTERMEDIATE.pem) >> LEAF.pem',
    'openssl verify -CAfile CA-FILE -untrusted INTERMEDIATE.pem LEAF.pem',
  ],
  fixedBy: 'replay',
};
