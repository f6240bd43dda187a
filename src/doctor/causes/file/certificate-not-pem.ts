/** Cause: a certificate or key file is not PEM, or its content is malformed. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { etcdRunsAfterFatalError } from '../../checks/contradictions.ts';
import { checkFiles } from '../../checks/files.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

export const certificateNotPem: Cause = {
  id: 'certificate-not-pem',
  family: 'file',
  title: t`A certificate or key file contains nothing that Go can parse`,
  explanation: t`Go looks for a block between BEGIN CERTIFICATE and END CERTIFICATE, or BEGIN … PRIVATE KEY. The file is empty, binary (DER, PKCS#12 or PFX), truncated or indented as in YAML, or starts with a different label (TRUSTED CERTIFICATE). Or the block exists but its content is invalid: it was base64-encoded twice, an error page was saved instead of the certificate, the bytes are corrupt, or the certificate breaks a rule that newer Go versions enforce (for example, a negative serial number).`,
  patterns: [
    {
      match: /tls: failed to find (?:any PEM data in (?:certificate|key) input|(?:certificate|key) PEM data$)/,
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      match: /in certificate input after skipping PEM blocks of the following types: \[(?:TRUSTED|X509) CERTIFICATE\b/,
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    {
      // Go's errors for a malformed certificate. The lookaheads leave out those about CRLs, keys and signatures.
      match: anyOf([
        /x509: (?:malformed (?!(?:tbs )?crl|reasonCode)|negative serial number|invalid (?!signature|private|\w+ private|elliptic|CRL\b(?! dist)|crl|MaxPathLen|simple)|trailing data(?! after CRL)|(?:authority|subject) (?:key identifier|info access) incorrectly|empty name constraints|IP constraint contained|public key contains|wrong Ed25519|(?:Ed|X)25519 key encoded|duplicate extension|certificate contains duplicate extension|cannot parse (?:dnsName|rfc822Name|URI|IP address)|SAN \w{1,30} is malformed|inner and outer signature|RSA (?:modulus|public exponent|key)|unhandled critical extension)/,
        /tls: failed to parse (?:client )?certificate/,
        /asn1: (?:structure|syntax) error/,
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'unknown',
    },
    { match: /remote error: tls: error decoding message/, searchIn: 'message-and-error' },
  ],
  checks: [checkFiles, checkHandshakes],
  // Finer faults that the shared checks distinguish, and that are reported as this cause.
  covers: ['key-not-pem', 'certificate-malformed'],
  ruledOutByLaterOutput: [etcdRunsAfterFatalError],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Check the file and copy it again from its source; reissue the certificate if it breaks a rule.`,
    t`"openssl x509" converts a certificate that is binary (DER) or has a different label or a byte-order mark. "openssl pkcs12" extracts the key from a PKCS#12 file.`,
  ],
  commands: [
    'head -c 300 {file}',
    'openssl x509 -in {file} -out certificate.pem',
    'openssl pkcs12 -in {file} -nocerts -nodes -out key.pem',
  ],
  fixedBy: 'replay',
};
