import { t } from '../../../base/language.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { buildUsagePatterns } from '../../checks/refused-usage.ts';
import type { Cause } from '../types.ts';

export const clientWithoutClientAuth: Cause = {
  id: 'client-without-client-auth',
  family: 'usage',
  title: t`A client’s certificate lacks the client usage`,
  explanation: t`A client must present a certificate with the extended key usage clientAuth (or with none listed). Often the client has a server certificate, or one issued with the server’s profile. If a CA above it lists usages, those are limits, too.`,
  confusedWith: {
    'server-without-client-auth': t`If the refused address is etcd’s own, its gateway is refused.`,
    'peer-without-client-auth': t`If the line is about the peer port, a peer certificate lacks the usage.`,
  },
  patterns: buildUsagePatterns('client'),
  checks: [checkHandshakes],
  blocksRequests: true,
  instructions: t`Issue the certificate of the client at {remote} again with clientAuth.`,
  commands: [
    'openssl x509 -in {file} -noout -ext extendedKeyUsage',
    'etcd-wizard certs export PROFILE --client root --out .',
  ],
  fixedBy: 'renew',
};
