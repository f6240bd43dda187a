/** Cause: a CA's extended key usages exclude a usage that the certificates below it need. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import {
  allowsUsage,
  describeCertificate,
  isIssuer,
  listCertificates,
  listLeaves,
  nameFile,
} from '../../checks/printed-certificates.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';

const USAGE_ERROR = /x509: certificate specifies an incompatible key usage|not authorized for an extended key usage/;

/**
 * A pasted certificate has the needed usage, but a pasted CA lacks it, which restricts every certificate below that CA.
 */
const detectLimitedIssuer: Check = (evidence) => {
  const printedCertificates = listCertificates(evidence);
  const refused = evidence.lines.filter(({ error }) => USAGE_ERROR.test(error));
  // The side that dials verifies a server certificate; the side that accepts verifies a client certificate.
  const neededUsage = refused.some(({ side }) => side === 'dialler') ? 'serverAuth' : 'clientAuth';
  if (refused.length === 0 || !listLeaves(evidence).some((leaf) => leaf.usages && allowsUsage(leaf, neededUsage)))
    return [];
  return printedCertificates
    .filter((each) => isIssuer(each, printedCertificates) && !allowsUsage(each, neededUsage))
    .map((ca) => ({
      certainty: 'proved',
      text: [
        t`${describeCertificate(ca)} is a CA for ${formatList(ca.usages ?? [])} only, but the certificates below it need ${neededUsage} too.`,
        ...refused.map(quoteLine),
      ],
      values: nameFile(ca),
      lines: refused,
    }));
};

export const caUsageLimited: Cause = {
  id: 'ca-usage-limited',
  family: 'usage',
  title: t`The CA does not allow the usages that the certificate needs`,
  explanation: t`A CA certificate can list extended key usages. They restrict every certificate below it: a serverAuth-only CA cannot sign a client or peer certificate, whatever usages that certificate lists. A new certificate from the same CA is rejected in the same way.`,
  checks: [checkHandshakes, detectLimitedIssuer],
  leadsTo: ['client-without-client-auth', 'peer-without-client-auth', 'server-without-client-auth'],
  instructions: t`Reissue the CA certificate with the same key and no extended key usages (or with serverAuth and clientAuth), and install it wherever it is trusted or sent in a chain. Certificates that it signed stay valid.`,
  commands: ['openssl x509 -in {file} -noout -subject -ext extendedKeyUsage'],
};
