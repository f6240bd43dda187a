/** Cause: the signing certificate is not marked as a CA, or its constraints forbid this certificate. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { chainIsVerified, etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import type { Cause } from '../types.ts';

export const caNotACa: Cause = {
  id: 'ca-not-a-ca',
  family: 'trust',
  title: t`The CA is not allowed to sign this certificate`,
  explanation: t`A CA certificate must be marked as a CA (basicConstraints CA:TRUE) and, if it restricts key usage, must allow certificate signing (keyCertSign). Certificates created with "openssl x509 -req" and no extensions have neither. A CA can also limit the number of CAs below it (pathlen) and the names it may sign for (name constraints). Go rejects anything signed outside those limits.`,
  patterns: [
    {
      match: anyCaseOf([
        'parent certificate cannot sign this kind of certificate',
        'certificate is not authorized to sign other certificates',
        'invalid CA certificate',
        /INVALID_CA\b/,
        'key usage does not include certificate signing',
        /verify error:num=(?:24|32|79):/,
        'too many intermediates for path length constraint',
        'PATH_LENGTH_EXCEEDED',
        'path length constraint exceeded',
        'not authorized to sign for this name',
        'issuer has name constraints but leaf',
        'permitted subtree violation',
        'excluded subtree violation',
      ]),
      certainty: 'proved',
      blames: 'unknown',
    },
  ],
  checks: [checkHandshakes],
  covers: ['path-length', 'name-constraint'],
  ruledOutByLaterOutput: [chainIsVerified, etcdRunsAfterFatalError],
  leadsTo: ['no-existing-cluster', 'wrong-ca'],
  instructions: [
    t`If the CA certificate is not marked as a CA or cannot sign certificates, recreate it with basicConstraints CA:TRUE and keyUsage keyCertSign, and install it on every host. If the CA keeps its key, the certificates that it signed stay valid.`,
    t`If the CA restricts names or the CAs below it, omit the names that it may not sign for, or use a CA that is allowed to sign.`,
  ],
  commands: ['openssl x509 -in CA-FILE -noout -ext basicConstraints,keyUsage,nameConstraints'],
  fixedBy: 'replay',
};
