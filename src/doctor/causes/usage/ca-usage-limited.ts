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

const OF_USAGE = /x509: certificate specifies an incompatible key usage|not authorized for an extended key usage/;

/** The refused certificate has the usage, but its CA is limited to others, and so is whatever it signs. */
const detectLimitedIssuer: Check = (evidence) => {
  const all = listCertificates(evidence);
  const refused = evidence.lines.filter(({ error }) => OF_USAGE.test(error));
  const needed = refused.some(({ side }) => side === 'dialler') ? 'serverAuth' : 'clientAuth';
  if (refused.length === 0 || !listLeaves(evidence).some((leaf) => leaf.usages && allowsUsage(leaf, needed))) return [];
  return all
    .filter((each) => isIssuer(each, all) && !allowsUsage(each, needed))
    .map((ca) => ({
      certainty: 'proved',
      text: [
        t`${describeCertificate(ca)} is a CA for ${formatList(ca.usages ?? [])} only, and the certificates below it need ${needed}, too.`,
        ...refused.map(quoteLine),
      ],
      values: nameFile(ca),
      lines: refused,
    }));
};

export const caUsageLimited: Cause = {
  id: 'ca-usage-limited',
  family: 'usage',
  title: t`The CA is limited to other usages than the certificate needs`,
  explanation: t`A CA’s certificate can list extended key usages. They limit every certificate below it: one for serverAuth alone cannot sign a client’s or a peer’s certificate, whatever that certificate itself lists. A new certificate from the same CA is refused in the same way.`,
  checks: [checkHandshakes, detectLimitedIssuer],
  leadsTo: ['client-without-client-auth', 'peer-without-client-auth', 'server-without-client-auth'],
  instructions: t`Issue the CA’s certificate again, with the same key and without extended key usages (or with serverAuth and clientAuth), and install it wherever it is trusted or sent along. Certificates that it signed stay valid.`,
  commands: ['openssl x509 -in {file} -noout -subject -ext extendedKeyUsage'],
};
