/** Cause: there are two CAs with the same name, and the certificate was signed by the untrusted one. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { chainIsVerified } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { FORMER_RANCHER } from '../remedies.ts';
import type { Cause, Check } from '../types.ts';

const CERTIFICATE_REFUSED = /unknown authority|verification error|bad certificate/;

/**
 * Compares pasted `ls` listings of the same CA file on several hosts. An older copy is probably from an earlier
 * cluster.
 */
const detectOlderCa: Check = ({ lines, printed = [] }) => {
  const refusals = lines.filter(({ raw }) => CERTIFICATE_REFUSED.test(raw));
  // Files named like ca.pem, kube-ca.pem or ca.crt, the oldest first.
  const caFiles = printed
    .flatMap(({ host, files = [] }) =>
      files.flatMap(({ path, date }) =>
        host !== undefined && date !== undefined && /(?:^|[-_.])ca\.(?:pem|crt)$/.test(posix.basename(path))
          ? { host, path, date }
          : [],
      ),
    )
    .toSorted((a, b) => a.date.localeCompare(b.date));
  const [oldest] = caFiles;
  const newer = caFiles.findLast(({ path, host }) => path === oldest?.path && host !== oldest.host);
  if (refusals.length === 0 || oldest === undefined || newer === undefined || oldest.date === newer.date) return [];
  return {
    text: t`${oldest.path} is dated ${oldest.date} on ${oldest.host} but ${newer.date} on ${newer.host}: ${oldest.host} seems to have files from an earlier cluster.`,
    hosts: [oldest.host],
  };
};

export const caSameNameOtherKey: Cause = {
  id: 'ca-same-name-other-key',
  family: 'trust',
  title: t`The certificate was signed by a different CA with the same name`,
  explanation: t`A certificate identifies its issuing CA by name. The CA file contains a CA with that name, but its key does not match the signature: two CAs share one name. This happens when a setup script runs twice, when a tool loses its state and creates a new CA, or when each host creates its own. Only the fingerprints differ.`,
  patterns: [
    {
      match:
        /^x509: certificate signed by unknown authority \(possibly because of "(?<why>x509: (?:ECDSA|Ed25519) verification failure|crypto\/rsa: verification error|x509: signature algorithm specifies an? [^"]{1,80}|[^"]*verification (?:failure|error))" while trying to verify candidate authority certificate "(?<ca>[^"]*)"/,
      searchIn: 'error',
      certainty: 'proved',
      blames: 'unknown',
    },
    {
      // The same error, truncated: "x509: certificate signed by unknown authority (possibly because…". The
      // usual reason is a CA key that does not match. `[ic]` excludes other reasons, such as "x509: invalid signature"
      // and "x509: cannot verify signature".
      match:
        /^x509: certificate signed by unknown authority \(p(?:ossibly)?(?: because(?: of(?: "(?!x509: [ic])[^"]{0,120}"?)?)?)?\s?(?:while.{0,80})?[…>.]{0,3}$/,
      searchIn: 'error',
      blames: 'unknown',
      // An error that ends with the CA's name is complete.
      when: ({ error }) => !/candidate authority certificate "[^"]*"\)?$/.test(error),
    },
    // The lookbehind excludes a bad signature in the handshake itself, which belongs to the cause `key-mismatch`.
    {
      match: anyOf([
        /x509: (?:ECDSA|Ed25519) verification failure/,
        /(?<!invalid signature by the \w+ certificate: )crypto\/rsa: ?(?:verification error|\.\.|…)/,
      ]),
      blames: 'unknown',
    },
    {
      match: anyCaseOf([
        'certificate signature failure',
        'signature check failed',
        /asn1 encoding routines.{0,20}EVP lib/,
        'CERT_SIGNATURE_FAILURE',
        'error 7 at 0 depth',
        'invalid peer certificate: BadSignature',
        /bad_cert,\s?invalid_signature/,
        'SEC_ERROR_BAD_SIGNATURE',
      ]),
      certainty: 'proved',
      blames: 'unknown',
    },
  ],
  checks: [checkHandshakes, detectOlderCa],
  ruledOutByLaterOutput: [chainIsVerified],
  blocksRequests: true,
  rankAfterEvent: { 'certificates-changed': 2 },
  leadsTo: ['no-existing-cluster'],
  instructions: [
    t`Compare the fingerprint of the CA file on every host with that of the signing CA; keep one CA and reissue the other CA’s certificates.`,
    t`If both are in use, put both in the CA files during the transition, and restart the members one at a time: etcd reads its CA file only at startup.`,
  ],
  commands: [
    'openssl x509 -in CA-FILE -noout -subject -fingerprint -sha256',
    'openssl verify -CAfile CA-FILE CERTIFICATE-FILE',
  ],
  fixedBy: 'replay',
  remedies: { rke: FORMER_RANCHER },
};
