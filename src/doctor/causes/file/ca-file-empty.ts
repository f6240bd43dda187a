/** Cause: a CA file has no certificate that can be parsed, so every certificate is rejected. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { chainIsVerified, etcdRunsAfterFatalError, refusingMemberIsHealthy } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { isRefusedGateway } from '../../checks/refused-usage.ts';
import { ifText } from '../../log/whole-text.ts';
import type { Cause } from '../types.ts';

export const caFileEmpty: Cause = {
  id: 'ca-file-empty',
  family: 'file',
  title: t`A CA file contains no readable certificate, so nothing is trusted`,
  explanation: t`etcd reports no error when it finds no certificate in its CA file (the file is empty or binary, BEGIN and END are missing, or two blocks share a line). It starts, trusts no CA and rejects every certificate as signed by an unknown authority.`,
  confusedWith: {
    'wrong-ca': t`If openssl s_client lists a CA name, the file does contain a CA, but a different one.`,
  },
  patterns: [
    {
      match: anyCaseOf([
        'error setting certificate verify locations',
        'error adding trust anchors',
        /unable to load (?:root|CA) certificates/,
        /failed to parse (?:root|CA) certificate/,
        /no certificates? found in (?:the )?CA/,
        'Could not load any root certificate',
        'trustAnchors parameter must be non-empty',
        /could not parse (?:any )?(?:CA|root) cert/,
        'x509: no certificate',
        'NO_CERTIFICATE_OR_CRL_FOUND',
        'curl: (77)',
      ]),
    },
    {
      // Go adds "(possibly because …)" if it has a CA of that name, so the file is not empty then.
      match: /^x509: certificate signed by unknown authority(?! \(p)/,
      searchIn: 'error',
      certainty: 'possible',
      when: (line, _match, lines) => line.side === 'acceptor' && !isRefusedGateway(line, lines),
    },
    {
      match: /No client certificate CA names sent/,
      certainty: 'possible',
      blames: 'unknown',
      // If the handshake did not get that far, the server sent nothing at all.
      when: ifText((lines) => !lines.some(({ raw }) => /no peer certificate available/.test(raw))),
    },
  ],
  checks: [checkFiles],
  ruledOutByLaterOutput: [chainIsVerified, refusingMemberIsHealthy, etcdRunsAfterFatalError],
  leadsTo: ['wrong-ca'],
  instructions: t`Install the CA in PEM format, each block on its own lines, then restart the members one at a time: etcd reads its CA file only at startup.`,
  commands: ['openssl crl2pkcs7 -nocrl -certfile {file} | openssl pkcs7 -print_certs -noout'],
  fixedBy: 'replay',
};
