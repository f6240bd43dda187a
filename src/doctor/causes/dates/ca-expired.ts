/** Cause: a CA in the chain has expired. */

import { t } from '../../../base/language.ts';
import { certificateIsValid } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import type { Cause } from '../types.ts';

export const caExpired: Cause = {
  id: 'ca-expired',
  family: 'dates',
  title: t`The CA itself has expired`,
  explanation: t`When a CA expires, every certificate it signed is rejected, regardless of its own dates. Renewing those certificates does not help. Renew the CA (same key, new dates) or replace it (trust both CAs until every host has the new one).`,
  confusedWith: {
    'certificate-expired': t`If the expiry in the log line matches the certificate’s own notAfter, only the certificate has expired.`,
  },
  // From "openssl verify": error 10 means expired, and any depth above 0 is a CA.
  patterns: [{ match: /error 10 at [1-9] depth/, certainty: 'proved', blames: 'unknown' }],
  checks: [checkHandshakes],
  ruledOutByLaterOutput: [certificateIsValid],
  leadsTo: ['certificate-expired'],
  instructions: [
    t`Renew the CA with the same key and name, or rotate it: first trust both CAs on every host, then issue certificates from the new CA, then remove the old one.`,
    t`With a profile, use certs rotate-ca. If the CA has already expired, all members switch at once, and every client then needs its new files.`,
    t`Replace an expired intermediate CA in the certificate file that includes it: etcd reads that file on every handshake.`,
    t`Then restart the members one at a time: etcd reads its CA file only at startup.`,
  ],
  commands: ['etcd-wizard certs rotate-ca PROFILE', 'openssl x509 -in {file} -noout -subject -dates'],
  fixedBy: 'new-ca',
  approach: t`Renew or replace the CA on all members and clients.`,
};
