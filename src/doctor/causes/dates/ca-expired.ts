import { t } from '../../../base/language.ts';
import { certificateIsValid } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import type { Cause } from '../types.ts';

export const caExpired: Cause = {
  id: 'ca-expired',
  family: 'dates',
  title: t`The CA itself has expired`,
  explanation: t`When a CA has expired, every certificate that it signed is refused, whatever its own dates say. Renewing those certificates does not help. Renew the CA (same key, new dates), or replace it (trust the new one beside the old until every host has it).`,
  confusedWith: {
    'certificate-expired': t`If the end time in the line is notAfter of the certificate itself, only the certificate has expired.`,
  },
  patterns: [{ match: /error 10 at [1-9] depth/, certainty: 'proved', blames: 'nobody' }],
  checks: [checkHandshakes],
  ruledOutBy: [certificateIsValid],
  leadsTo: ['certificate-expired'],
  instructions: [
    t`Renew the CA with the same key and name, or replace it with overlap: first trust both CAs on every host, then issue certificates from the new one, then remove the old one.`,
    t`With a profile, certs rotate-ca does that. When the CA has expired already, all members change at once, and every client needs its new files afterwards.`,
    t`Replace an expired intermediate CA in the certificate file that includes it: etcd reads that file on every handshake.`,
    t`Then restart the members one by one: etcd reads its CA file only at its start.`,
  ],
  commands: ['etcd-wizard certs rotate-ca PROFILE', 'openssl x509 -in {file} -noout -subject -dates'],
  fixedBy: 'new-ca',
  approach: t`Renew or replace the CA on all members and clients.`,
};
