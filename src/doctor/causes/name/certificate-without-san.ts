import { t } from '../../../base/language.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import type { Cause } from '../types.ts';

export const certificateWithoutSan: Cause = {
  id: 'certificate-without-san',
  family: 'name',
  title: t`The certificate has the name in a form that Go ignores: as common name, with a dot at its end, or an address as DNS name`,
  explanation: t`Only subject alternative names count. The common name (CN) used to count as the host’s name, but not since Go 1.15, and so not for etcd, etcdctl and Kubernetes. curl and Node still accept such a certificate, so a test with them looks fine. And "etcd1.lan.", as in a zone file, is not "etcd1.lan": the error then reads as if a name did not match itself.`,
  patterns: [
    {
      match: /^x509: certificate relies on legacy Common Name field/,
      on: 'error',
      certainty: 'proved',
      blames: 'other',
    },
    // As openssl prints a certificate.
    { match: /\bDNS:(?<name>\d{1,3}(?:\.\d{1,3}){3})\b/, blames: 'nobody' },
    {
      match: /^x509: certificate is valid for (?<has>.{1,2000}), not (?<wanted>[^\s"\\]+)/,
      on: 'error',
      certainty: 'proved',
      blames: 'other',
      when: (_line, { groups }) => groups?.has?.split(', ').includes(`${groups.wanted}.`) === true,
    },
  ],
  checks: [checkHandshakes, checkPastedClients],
  covers: ['san-trailing-dot'],
  ruledOutBy: [certificateHasName],
  leadsTo: ['server-san-missing', 'peer-san-missing'],
  instructions: t`Issue the certificate again with its names (DNS:) and addresses (IP:) as subject alternative names, without a dot at the end. GODEBUG=x509ignoreCN=0 has no effect any more since Go 1.17.`,
  commands: ['openssl x509 -in {file} -noout -subject -ext subjectAltName'],
  fixedBy: 'replay',
};
