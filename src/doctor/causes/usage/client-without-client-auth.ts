/** Cause: a client certificate lacks the extended key usage clientAuth. */

import { t } from '../../../base/language.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { buildUsagePatterns } from '../../checks/refused-usage.ts';
import type { Cause } from '../types.ts';

export const clientWithoutClientAuth: Cause = {
  id: 'client-without-client-auth',
  family: 'usage',
  title: t`A client certificate lacks the clientAuth usage`,
  explanation: t`A client must present a certificate with the extended key usage clientAuth (or with no usages listed). Often the client has a server certificate, or one issued with the server profile. Usages listed by a CA above it also restrict it.`,
  confusedWith: {
    'server-without-client-auth': t`If the rejected address is etcd’s own, its gateway is being rejected.`,
    'peer-without-client-auth': t`If the line is about the peer port, a peer certificate lacks the usage.`,
  },
  patterns: buildUsagePatterns('client'),
  checks: [checkHandshakes],
  blocksRequests: true,
  instructions: t`Reissue the certificate for the client at {remote} with clientAuth.`,
  commands: [
    'openssl x509 -in {file} -noout -ext extendedKeyUsage',
    'etcd-wizard certs export PROFILE --client root --out .',
  ],
  fixedBy: 'renew',
};
