/** Cause: etcd cannot read its certificate revocation list, and closes every connection. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { checkFiles } from '../../checks/files.ts';
import type { Cause } from '../types.ts';

export const crlNotReadable: Cause = {
  id: 'crl-not-readable',
  family: 'file',
  title: t`The revocation list cannot be read, so every connection is closed`,
  explanation: t`etcd reads --client-crl-file or --peer-crl-file on each connection. If the file is missing or not a CRL, etcd closes every connection after the handshake, without an alert.`,
  patterns: [
    {
      match: anyCaseOf([
        /open (?<file>[^\s:"]{1,300}\.crl(?:\.\w{1,4})?): /,
        /x509: (?:malformed (?:tbs )?crl|malformed reasonCode|unsupported crl|trailing data after CRL)/,
        'failed to parse CRL',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
  ],
  checks: [checkFiles],
  leadsTo: ['file-missing', 'file-unreadable'],
  instructions: [
    t`Restore the list. If etcd-wizard created it, a replay does this for you.`,
    t`Remove the setting only as a last resort: etcd then accepts every revoked certificate again.`,
  ],
  commands: ['openssl crl -in {file} -noout -text'],
  fixedBy: 'replay',
};
