/** Cause: a private key is encrypted, corrupt, or of a type that Go or the client does not support. */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

export const keyNotParsable: Cause = {
  id: 'key-not-parsable',
  family: 'file',
  title: t`A key is encrypted, corrupt or of a type that Go does not support`,
  explanation: t`etcd cannot prompt for a passphrase, so its key must be unencrypted and protected by owner and mode. Go reports the same error for encrypted keys ("ENCRYPTED" in the first lines), corrupt keys and unusual key types. It supports RSA, ECDSA on P-224 to P-521 and Ed25519, but not secp256k1, Brainpool, DSA or Ed448.`,
  patterns: [
    {
      match: anyOf([
        'tls: failed to parse private key',
        /x509: (?:unknown private key type|invalid (?:\w+ |elliptic curve )?private key|decryption password incorrect|failed to parse (?:EC |private )?key)/,
        'tls: found unknown private key type in PKCS#8 wrapping',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      match: anyOf([
        /x509: (?:unsupported|unknown) elliptic curve/,
        'tls: unknown public key algorithm',
        /tls: unsupported (?:public key|certificate: private key)/,
        /tls: (?:server's certificate contains an unsupported type of|client certificate contains an unsupported) public key/,
        'certificate containing RSA key larger than',
        'x509: cannot verify signature: algorithm unimplemented',
        'x509: unknown public key algorithm',
        /tls: unsupported (?:certificate )?(?:curve|key)/,
        /x509: unsupported (?:public|private) key/,
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    // curl and openssl prompt for the passphrase; etcd and etcdctl cannot.
    {
      match: /^Enter (?:PEM pass ?phrase|pass phrase for )|private key is encrypted/,
      blames: 'unknown',
      title: t`The key is encrypted with a passphrase`,
    },
    { match: /bad.decrypt|bad.password.read|interrupted or cancelled/i, certainty: 'proved' },
    {
      match: anyCaseOf([
        /does not contain valid private key(?:: (?<file>\S{1,300}))?/,
        /could not find a PKCS ?#8 private key/,
        'InvalidKeySpecException',
        'algid parse error',
      ]),
      certainty: 'proved',
      title: t`Java reads only unencrypted PKCS#8 keys ("BEGIN PRIVATE KEY")`,
      instructions: t`Convert the key and give the client the new file.`,
      commands: ['openssl pkcs8 -topk8 -nocrypt -in {file} -out key-pkcs8.pem'],
    },
  ],
  checks: [checkFiles],
  // A finer fault that the shared checks distinguish, and that is reported as this cause.
  covers: ['key-kind-unsupported'],
  ruledOutByLaterOutput: [etcdRunsAfterFatalError],
  leadsTo: [...DOWNTIME_EFFECTS, 'self-signed-server', 'certificate-not-pem'],
  instructions: [
    t`Remove the key’s passphrase or, if it has none, install the correct key file.`,
    t`If the key type is unsupported, generate a new key (ECDSA P-256 is a good choice) and get a certificate for it.`,
  ],
  commands: ['head -3 {file}', 'openssl pkey -in {file} -out key-without-passphrase.pem'],
  fixedBy: 'replay',
};
