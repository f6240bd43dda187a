/** CAs and trust. Each side verifies the other's chain against its own CA file, by Go's rules. */

import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';
import { lacksCa } from '../log/typed-command.ts';
import { ifText } from '../log/whole-text.ts';
import { NO_SYSTEM_CAS } from '../rules/client-messages.ts';
import { detectWithheldCertificate } from '../rules/client-tls-settings.ts';
import { detectOlderCa, detectPrintedOtherIssuer } from '../rules/printed-certificates.ts';
import { isRefusedGateway } from '../rules/refused-usage.ts';
import { detectAutoTlsWithoutAuth } from '../rules/setting.ts';
import { detectAutoTls, detectClientWithoutCa, detectMissingTrustedCa, detectUnacceptableCa } from '../rules/trust.ts';
import type { LineRule } from '../types.ts';
import { inFamily, likely, likelyInLine, statesInLine } from './family.ts';

/** In brackets Go adds why a CA of the right name did not match; a terminal may have cut that off. */
export const UNKNOWN_AUTHORITY = /^x509: certificate signed by unknown authority(?! \(p)/;

/** In a client's output the same error is the symptom "unknown-authority". */
export const isOfMember = ({ program, side, port }: LogLine): boolean =>
  program === 'etcd' || side === 'acceptor' || port === 'peer';

/** A certificate that is refused for its dates, names or usages was signed by a known CA. */
const namesOtherFault = (lines: readonly LogLine[]): boolean =>
  lines.some(({ raw }) => /x509: (?!certificate signed by unknown authority)/.test(raw));

/** For etcd's own gateway, too, it is a symptom: the server certificate may only lack its intermediate. */
const isRefusedByMember: LineRule['when'] = (line, _match, lines) => isOfMember(line) && !isRefusedGateway(line, lines);

export const TRUST = inFamily('trust', [
  {
    id: 'ca-same-name-other-key',
    title: t`Two CAs have the same name, and the other one signed the certificate`,
    explanation: t`A certificate names the CA that signed it. The CA file has a CA of that name, but its key does not match the signature: two CAs share one name. That happens when a set-up script runs twice, when a tool loses its state and creates a new CA, or when each host created its own. Only the fingerprints differ.`,
    lineRules: [
      {
        match:
          /^x509: certificate signed by unknown authority \(possibly because of "(?<why>x509: (?:ECDSA|Ed25519) verification failure|crypto\/rsa: verification error|x509: signature algorithm specifies an? [^"]{1,80}|[^"]*verification (?:failure|error))" while trying to verify candidate authority certificate "(?<ca>[^"]*)"/,
        blames: 'nobody',
      },
      {
        certainty: 'likely',
        // Cut off before the reason: a key that does not match is the usual one.
        match:
          /^x509: certificate signed by unknown authority \(p(?:ossibly)?(?: because(?: of(?: "(?!x509: [ic])[^"]{0,120}"?)?)?)?\s?(?:while.{0,80})?[…>.]{0,3}$/,
        blames: 'nobody',
        when: ({ error }) => !/candidate authority certificate "[^"]*"\)?$/.test(error),
      },
      // A signature of the handshake is by the certificate's own key: "key-mismatch" has that.
      likelyInLine(
        /x509: (?:ECDSA|Ed25519) verification failure|(?<!invalid signature by the \w+ certificate: )crypto\/rsa: ?(?:verification error|\.\.|…)/,
        { blames: 'nobody' },
      ),
      statesInLine(
        /certificate signature failure|signature check failed|asn1 encoding routines.{0,20}EVP lib|CERT_SIGNATURE_FAILURE|error 7 at 0 depth|invalid peer certificate: BadSignature|bad_cert,\s?invalid_signature|SEC_ERROR_BAD_SIGNATURE/i,
        { blames: 'nobody' },
      ),
    ],
    observe: detectOlderCa,
    leadsTo: ['no-existing-cluster'],
    words: [
      t`Compare the fingerprints of the CA file on every host and of the CA that signed; keep one CA and reissue the certificates of the other.`,
      t`If both are in use, put both into the CA files during the change, and restart the members one by one: etcd reads its CA file only at its start.`,
    ],
    commands: [
      'openssl x509 -in CA-FILE -noout -subject -fingerprint -sha256',
      'openssl verify -CAfile CA-FILE CERTIFICATE-FILE',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'ca-not-a-ca',
    title: t`The CA is not allowed to sign this certificate`,
    explanation: t`A CA’s certificate must say that it is one (basicConstraints CA:TRUE) and, if it limits its use, that it may sign certificates (keyCertSign). Certificates made with "openssl x509 -req" and no extensions say neither. A CA can also limit how many CAs are allowed below it (pathlen), and the names that it may sign for (name constraints). Go refuses whatever was signed beyond that.`,
    covers: ['path-length', 'name-constraint'],
    lineRules: statesInLine(
      anyCaseOf([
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
      { blames: 'nobody' },
    ),
    leadsTo: ['no-existing-cluster', 'wrong-ca'],
    words: [
      t`If the CA’s certificate does not say that it is one, or may not sign certificates: recreate it with basicConstraints CA:TRUE and keyUsage keyCertSign, and install it on every host. If the CA keeps its key, the certificates that it signed stay valid.`,
      t`If it limits names or the CAs below it: leave out the names that it may not sign for, or sign with a CA that is allowed to.`,
    ],
    commands: ['openssl x509 -in CA-FILE -noout -ext basicConstraints,keyUsage,nameConstraints'],
    fixedBy: 'replay',
  },
  {
    id: 'intermediate-missing',
    title: t`An intermediate CA is missing between the certificate and the trusted CA`,
    explanation: t`Often a root CA signs an intermediate CA, which signs the certificates. The other side trusts only the root, so the intermediate has to be sent along: it belongs in the certificate file, after the certificate itself. Without it the chain cannot be verified.`,
    confusedWith: {
      'wrong-ca': t`Check the issuer of the certificate. If the trusted CA did not sign that issuer, the certificate comes from another CA.`,
    },
    lineRules: [
      { match: UNKNOWN_AUTHORITY, certainty: 'possible', blames: 'other', when: isRefusedByMember },
      likelyInLine(/UNABLE_TO_GET_ISSUER_CERT\b|unable to get issuer certificate|verify error:num=2:/i, {
        blames: 'nobody',
      }),
    ],
    leadsTo: ['no-existing-cluster'],
    words: [
      t`Append the intermediate CA to the certificate file, after the certificate itself. etcd needs no restart.`,
      t`Or add the intermediate to the CA files, then restart the members one by one.`,
    ],
    commands: [
      'cat LEAF.pem INTERMEDIATE.pem > server.pem',
      'openssl verify -CAfile CA-FILE -untrusted INTERMEDIATE.pem LEAF.pem',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'wrong-ca',
    title: t`The certificate was signed by a CA that the other side does not trust`,
    explanation: t`Each side accepts only certificates that were signed by a CA in its own CA file. This one was signed by another CA: the wrong CA file is configured, the certificate belongs to another cluster, or the CA was replaced on one side only.`,
    confusedWith: {
      'intermediate-missing': t`If the trusted CA signed the certificate’s issuer, only the intermediate is missing.`,
      'ca-file-empty': t`If openssl s_client lists no "Acceptable client certificate CA names", the CA file is empty; etcd does not report that at its start.`,
      'client-without-ca': t`If the client has neither --cacert nor ETCDCTL_CACERT (or its own option for it), it has no CA file.`,
    },
    lineRules: { match: UNKNOWN_AUTHORITY, certainty: 'likely', blames: 'other', when: isRefusedByMember },
    observe: [detectWithheldCertificate, detectUnacceptableCa, detectMissingTrustedCa, detectPrintedOtherIssuer],
    leadsTo: ['no-existing-cluster'],
    words: [
      t`Add the certificate’s CA to the CA file on the refusing side, or reissue the certificate from a CA in that file.`,
      t`A member reads its CA file only when it starts, so restart it after a change. A member with --client-cert-auth but no --trusted-ca-file (or the same for peers) trusts none of your CAs: configure the file.`,
    ],
    commands: [
      'openssl x509 -in CERTIFICATE-FILE -noout -issuer',
      'openssl x509 -in CA-FILE -noout -subject -fingerprint -sha256',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'client-without-ca',
    title: t`The client has no CA file, so it uses the system’s CAs`,
    explanation: t`The CA of an etcd cluster is a private one. A client without it (etcdctl --cacert, ETCDCTL_CACERT, curl --cacert) uses the public CAs of the operating system, and none of them signed the server’s certificate. On macOS and Windows the system then also applies its own rules, for example at most 825 days.`,
    confusedWith: { 'wrong-ca': t`If the client has a CA file, it holds another CA.` },
    lineRules: [
      NO_SYSTEM_CAS,
      { match: /x509: failed to load system roots and no roots provided/, certainty: 'likely', blames: 'nobody' },
      likelyInLine(/certificate is not standards compliant/, { blames: 'nobody' }),
      likelyInLine(/^Error: +context deadline exceeded/, {
        blames: 'nobody',
        when: ifText((lines) => lacksCa(lines) && !namesOtherFault(lines)),
      }),
      // Browsers and PowerShell ask the system.
      likelyInLine(/ERR_CERT_AUTHORITY_INVALID|Could not establish trust relationship for the SSL/, {
        blames: 'nobody',
      }),
      statesInLine(/\bno CA file specified|\bno \w{1,20}_ssl_trusted_certificate for/, { blames: 'nobody' }),
    ],
    observe: detectClientWithoutCa,
    leadsTo: ['wrong-ca', 'intermediate-missing'],
    words: t`Give the client the cluster’s CA: etcdctl and curl take it with --cacert.`,
    commands: [
      'export ETCDCTL_CACERT=CA ETCDCTL_CERT=CERTIFICATE ETCDCTL_KEY=KEY',
      'eval "$(etcd-wizard handoff etcdctl PROFILE)"',
    ],
  },
  {
    id: 'self-signed-server',
    title: t`The server presents a self-signed certificate`,
    explanation: t`With --auto-tls (on the peer port --peer-auto-tls) etcd creates its own certificate at every start, and no client can verify it. It also silently ignores --client-cert-auth and --trusted-ca-file: every client that reaches the port can connect. A manually installed self-signed certificate looks the same.`,
    confusedWith: { 'wrong-ca': t`If issuer and subject of the certificate differ, another CA signed it.` },
    lineRules: [
      statesInLine(
        /DEPTH_ZERO_SELF_SIGNED_CERT|SSL certificate problem: self[- ]signed certificate(?! in)|Verify return code: 18|\b18: self[- ]signed certificate|certificate verify failed: self[- ]signed certificate(?! in)|verify error:num=18:/i,
        { blames: 'other' },
      ),
      likely(/automatically generate certificates|--(?:peer-)?auto-tls\b/, { program: ['etcd'] }),
    ],
    observe: [detectAutoTls, detectAutoTlsWithoutAuth],
    leadsTo: ['wrong-ca', 'intermediate-missing', 'no-existing-cluster'],
    words: t`Remove --auto-tls and --peer-auto-tls, and give the member certificates of your CA with --client-cert-auth and --peer-client-cert-auth.`,
    fixedBy: 'replay',
  },
  {
    id: 'weak-signature',
    title: t`A certificate is signed with SHA-1, or its key is too weak`,
    explanation: t`Go and OpenSSL no longer accept signatures with SHA-1, nor RSA keys of less than 1024 bits (newer ones: 2048): they can be forged. Tools from old how-tos still make them.`,
    lineRules: [
      { match: /insecure algorithm (?<algorithm>\S+?)["\s]|insecure algorithm (?<algorithm2>\S+)$/, blames: 'other' },
      statesInLine(
        /CA_MD_TOO_WEAK|ca md too weak|digest algorithm too weak|EE_KEY_TOO_SMALL|EE certificate key too weak|ee key too small|rsa: key(?: size)? too small|tls: certificate RSA key size too small/i,
        { blames: 'nobody' },
      ),
    ],
    leadsTo: ['no-existing-cluster'],
    words: t`Issue it again with SHA-256 and an ECDSA P-256 or RSA 2048 key.`,
    commands: ['openssl x509 -in CERTIFICATE-FILE -noout -text | grep -E "Signature Algorithm|Public-Key"'],
    fixedBy: 'renew',
  },
]);
