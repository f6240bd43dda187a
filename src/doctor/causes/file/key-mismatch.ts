/** Cause: a private key does not belong to the first certificate in the certificate file. */

import { t } from '../../../base/language.ts';
import { etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { listFacts } from '../../printed/later.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';

/** Compares the pasted digests of a certificate's and a key's public key ("openssl … -modulus | openssl md5"). */
const detectOtherKey: Check = ({ printed = [] }) => {
  const keys = listFacts(printed, 'publicKey').map(({ fact }) => fact);
  const certificate = keys.findLast(({ isCertificate }) => isCertificate);
  const key = keys.findLast(({ isCertificate }) => !isCertificate);
  if (certificate === undefined || key === undefined || certificate.digest === key.digest) return [];
  return {
    title: t`${key.path} is not the key for ${certificate.path}`,
    text: t`The public keys of ${certificate.path} and ${key.path} differ.`,
    values: { file: certificate.path },
  };
};

export const keyMismatch: Cause = {
  id: 'key-mismatch',
  family: 'file',
  title: t`A key does not match its certificate, or the certificates are in the wrong order`,
  explanation: t`This certificate and key are not a pair: the files were mixed up, or only one was renewed. Or the file starts with a CA: Go compares the key with the first certificate only, so the member’s certificate must come first, then the intermediates.`,
  confusedWith: { 'key-not-parsable': t`If openssl cannot read the key, the key file is the problem.` },
  patterns: [
    { match: /tls: private key (?:type )?does not match public key/, searchIn: 'message-and-error' },
    {
      match: /tls: invalid signature by the (?:server|client) certificate/,
      searchIn: 'message-and-error',
      blames: 'other-end',
    },
    {
      match:
        /key values mismatch|KEY_VALUES_MISMATCH|x509_check_private_key|inconsistencies between private key and cert/i,
      certainty: 'proved',
    },
    // Java does not check that its key matches its certificate, so it is etcd that rejects the handshake's signature.
    {
      match: /remote error: tls: error decrypting message/,
      searchIn: 'message-and-error',
      when: ({ side }) => side !== 'acceptor',
    },
  ],
  checks: [checkFiles, checkHandshakes, detectOtherKey],
  // A finer fault that the shared checks distinguish, and that is reported as this cause.
  covers: ['certificate-order'],
  ruledOutByLaterOutput: [etcdRunsAfterFatalError],
  rankAfterEvent: { 'certificates-changed': 3 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Install a matching certificate and key, with the certificate first in its file.`,
    t`They match if their public keys have the same hash.`,
    t`etcd rereads the pair on every handshake, so no restart is needed.`,
  ],
  commands: [
    'openssl x509 -in CERTIFICATE-FILE -noout -pubkey | openssl sha256',
    'openssl pkey -in KEY-FILE -pubout | openssl sha256',
    'openssl crl2pkcs7 -nocrl -certfile CERTIFICATE-FILE | openssl pkcs7 -print_certs -noout',
  ],
  fixedBy: 'replay',
};
