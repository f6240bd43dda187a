/** Files that openssl makes: their form, and what their configuration lacks. */
import { t } from '../../base/language.ts';
import { ifText } from '../log/whole-text.ts';
import { isIpAddress } from '../queries.ts';
import { detectFileInTwoRoles } from '../rules/file-roles.ts';
import { detectOtherKey } from '../rules/printed-certificates.ts';
import { asks, createStopCauses, inFamily, likely, likelyInLine, states, statesInLine } from './family.ts';

/** The content of certificate and key files. The messages are those of Go’s crypto/tls (X509KeyPair) and crypto/x509. */
export const PEM = createStopCauses('file', [
  {
    id: 'key-mismatch',
    title: t`A key does not belong to its certificate, or the certificates are in the wrong order`,
    explanation: t`Certificate and key are a pair, and these two are not: files were mixed up, or only one of them was renewed. Or the file begins with a CA: Go compares the key with the first certificate only, so the member’s own one has to come first, then the intermediates.`,
    covers: ['certificate-order'],
    confusedWith: { 'key-not-parsable': t`If openssl cannot read the key, the key file is the problem.` },
    lineRules: [
      likely(/tls: private key (?:type )?does not match public key/),
      likely(/tls: invalid signature by the (?:server|client) certificate/, { blames: 'other' }),
      statesInLine(
        /key values mismatch|KEY_VALUES_MISMATCH|x509_check_private_key|inconsistencies between private key and cert/i,
      ),
      // Java does not compare them, so etcd finds the signature of the handshake wrong.
      likely(/remote error: tls: error decrypting message/, { when: ({ side }) => side !== 'acceptor' }),
    ],
    observe: detectOtherKey,
    words: [
      t`Install the certificate and the key that were made together, with the certificate first in its file.`,
      t`They match if the hashes of their public keys are the same.`,
      t`A running etcd reads the pair again at every handshake, so it needs no restart.`,
    ],
    commands: [
      'openssl x509 -in CERTIFICATE-FILE -noout -pubkey | openssl sha256',
      'openssl pkey -in KEY-FILE -pubout | openssl sha256',
      'openssl crl2pkcs7 -nocrl -certfile CERTIFICATE-FILE | openssl pkcs7 -print_certs -noout',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'key-not-parsable',
    title: t`A key is encrypted, damaged or of a kind that Go cannot use`,
    explanation: t`etcd cannot ask for a passphrase, so its key must not be encrypted; owner and mode protect it. Go reports the same error for an encrypted key ("ENCRYPTED" is in its first lines), a damaged one and one of an unusual kind. It knows RSA, ECDSA on P-224 to P-521, and Ed25519, but not secp256k1, Brainpool, DSA or Ed448.`,
    covers: ['key-kind-unsupported'],
    lineRules: [
      states(
        /tls: failed to parse private key|x509: (?:unknown private key type|invalid (?:\w+ |elliptic curve )?private key|decryption password incorrect|failed to parse (?:EC |private )?key)|tls: found unknown private key type in PKCS#8 wrapping/,
      ),
      states([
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
      // curl and openssl ask for it; etcd and etcdctl cannot.
      likelyInLine(/^Enter (?:PEM pass ?phrase|pass phrase for )|private key is encrypted/, {
        blames: 'nobody',
        title: t`The key is encrypted with a passphrase`,
      }),
      statesInLine(/bad.decrypt|bad.password.read|interrupted or cancelled/i),
      statesInLine(
        /does not contain valid private key(?:: (?<file>\S{1,300}))?|could not find a PKCS ?#8 private key|InvalidKeySpecException|algid parse error/i,
        {
          title: t`Java reads only unencrypted PKCS#8 keys ("BEGIN PRIVATE KEY")`,
          words: t`Convert the key, and give the client the new file.`,
          commands: ['openssl pkcs8 -topk8 -nocrypt -in {file} -out key-pkcs8.pem'],
        },
      ),
    ],
    leadsTo: ['self-signed-server', 'certificate-not-pem'],
    words: [
      t`Remove the key’s passphrase, or install the right key file if it has none.`,
      t`For another kind of key make a new one, ECDSA P-256 is a good choice, and have its certificate issued.`,
    ],
    commands: ['head -3 {file}', 'openssl pkey -in {file} -out key-without-passphrase.pem'],
    fixedBy: 'replay',
  },
  {
    id: 'certificate-not-pem',
    title: t`A certificate or key file holds nothing that Go can read`,
    explanation: t`Go looks for a block between BEGIN CERTIFICATE and END CERTIFICATE, or BEGIN … PRIVATE KEY. The file is empty, binary (DER, PKCS#12 or PFX), cut off, indented as in YAML, or starts with another label (TRUSTED CERTIFICATE). Or the block is there, but its content is none: base64 was applied twice, an error page was saved in place of the certificate, the bytes are damaged, or the certificate breaks a rule that newer Go versions enforce (for example, a negative serial number).`,
    covers: ['key-not-pem', 'certificate-malformed'],
    lineRules: [
      states(/tls: failed to find (?:any PEM data in (?:certificate|key) input|(?:certificate|key) PEM data$)/),
      states(/in certificate input after skipping PEM blocks of the following types: \[(?:TRUSTED|X509) CERTIFICATE\b/),
      states(
        [
          /x509: (?:malformed (?!(?:tbs )?crl|reasonCode)|negative serial number|invalid (?!signature|private|\w+ private|elliptic|CRL\b(?! dist)|crl|MaxPathLen|simple)|trailing data(?! after CRL)|(?:authority|subject) (?:key identifier|info access) incorrectly|empty name constraints|IP constraint contained|public key contains|wrong Ed25519|(?:Ed|X)25519 key encoded|duplicate extension|certificate contains duplicate extension|cannot parse (?:dnsName|rfc822Name|URI|IP address)|SAN \w{1,30} is malformed|inner and outer signature|RSA (?:modulus|public exponent|key)|unhandled critical extension)/,
          /tls: failed to parse (?:client )?certificate/,
          /asn1: (?:structure|syntax) error/,
        ],
        { blames: 'nobody' },
      ),
      likely(/remote error: tls: error decoding message/),
    ],
    words: [
      t`Check the file, and copy it again from its source; issue the certificate again if it breaks a rule.`,
      t`"openssl x509" converts a certificate that is binary (DER), or has another label or a byte-order mark. "openssl pkcs12" extracts the key from a PKCS#12 file.`,
    ],
    commands: [
      'head -c 300 {file}',
      'openssl x509 -in {file} -out certificate.pem',
      'openssl pkcs12 -in {file} -nocerts -nodes -out key.pem',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'wrong-file-content',
    title: t`A file is configured where another belongs: key, certificate, CA or request (CSR)`,
    explanation: t`The file itself is fine, but it is the wrong one: a key where the certificate belongs or the reverse, the same file for both, the request (CSR) instead of the certificate that the CA made of it, or the CA’s certificate instead of the member’s own. The CA’s key should not be on that host.`,
    covers: ['ca-as-certificate'],
    lineRules: [
      // The CA given as certificate, in the options of any client.
      likelyInLine(/(?:--cert|\bcert_cert|--[a-z-]*certfile)[= ]["']?\S{0,200}\bca\.(?:crt|pem)\b/, {
        blames: 'nobody',
      }),
      states(
        /tls: (?:failed to find .{0,60}PEM block.{0,60} after skipping PEM blocks of the following types: (?<types>\[(?!(?:TRUSTED|X509) CERTIFICATE\b)[^\]]*\])|found a certificate rather than a key|failed to find certificate PEM data in certificate input, but did find a private key|failed to find PEM block with type ending in)|PEM inputs may have been switched/,
      ),
    ],
    observe: detectFileInTwoRoles,
    leadsTo: ['certificate-not-pem', 'wrong-ca', 'server-san-missing', 'peer-without-client-auth'],
    words: t`Point each setting at the right file: certificate, key and CA may be swapped. The first line of each PEM block says what it is.`,
    commands: ['grep -h BEGIN CERTIFICATE-FILE KEY-FILE CA-FILE'],
    fixedBy: 'replay',
  },
]);

const CFSSL_REASON = /"code":|no such file|Must specify/;

const addSection = (section = 'NAME'): string =>
  t`Add the section [${section}] to the file that -config or -extfile names, with one entry a line: DNS.1 = NAME, IP.1 = ADDRESS, IP.2 = 127.0.0.1.`;

const addType = (entry: string): string =>
  /^\w+:/.test(entry) ? entry : `${isIpAddress(entry) ? 'IP' : 'DNS'}:${entry}`;

/** Errors of openssl and cfssl while certificates are made manually. etcd is not involved yet. */
export const OPENSSL = inFamily('file', [
  {
    id: 'openssl-failed',
    title: t`openssl or cfssl makes no certificate: its file lacks a section, or the list of names is written wrongly`,
    explanation: t`openssl reads a configuration file when it creates a request; builds for Windows look for it in a folder that does not exist there (/usr/local/ssl). A value that begins with @ names a section of that file, in square brackets. Entries of subjectAltName are separated by commas. cfssl takes the usages from the profile that -profile names, and cfssljson only passes on what cfssl prints.`,
    lineRules: [
      asks(
        /(?:can't open config file: |Unable to load config info from |Can't open "?)[^\s"]{1,200}\.(?:cnf|conf)\b|calling fopen\([^\s,)]{1,200}\.(?:cnf|conf),|:error:[0-9A-F]{8}:BIO routines:BIO_new_file:no such file/i,
        t`Give openssl the configuration file that it does not find, with its whole path: -config FILE, or the variable OPENSSL_CONF.`,
      ),
      asks(
        /invalid extension string.{0,120}name=\w{1,40}, ?section=@(?<section>[\w.-]{1,80})|error in extension.{0,160}value=@(?<other>[\w.-]{1,80})/,
        ({ section, other }) => addSection(section ?? other),
      ),
      asks(
        /error in extension.{0,120}name=subjectAltName, ?value=(?<list>[^@\s][^"]{0,400})$/,
        ({ list = '' }) =>
          t`Write each entry with its type, with commas and without blanks: subjectAltName=${list
            .split(/[\s,;]+/)
            .map(addType)
            .join(',')}`,
      ),
      asks(
        /error in extension.{0,120}name=(?<name>copy_extensions),/,
        t`Repeat the names when you sign, as in easyrsa --subject-alt-name=DNS:NAME,IP:ADDRESS sign-req: copy_extensions belongs into the section of the CA, not among the extensions.`,
      ),
      asks(
        /a2i_GENERAL_NAME:bad ip address|v2i_GENERAL_NAME_ex:(?:unsupported option|missing value)/,
        t`Separate the entries of subjectAltName by commas, without blanks.`,
      ),
      asks(
        /failed to unmarshal configuration: (?<what>invalid character .{1,60}?)(?="?\}|$)/,
        ({ what }) => t`Correct the JSON of the file that -config names, often a comma that is missing: ${what}.`,
      ),
      asks(
        /no key usage available/,
        t`Let -profile name a profile that the file of -config has, and give that profile its "usages".`,
      ),
      asks(
        /could not read configuration file/,
        t`Let -config name the file with its whole path: cfssl does not find it.`,
      ),
      asks(
        /\bopen [^\s/]{1,200},: no such file/,
        t`Write the list of -hostname without blanks or indented lines: cfssl takes what follows a blank for a file.`,
      ),
      asks(
        /Must specify bundle target/,
        t`Install cfssl itself: the program of that name is cfssl-bundle. "gencert -initca" takes the request (ca-csr.json).`,
      ),
      asks(
        /Failed to parse input: unexpected end of JSON|^invalid character .{1,20} in numeric literal/,
        t`Run the command before "|" alone: it printed an error where cfssljson expects a certificate.`,
        { when: ifText((lines) => !lines.some(({ raw }) => CFSSL_REASON.test(raw))) },
      ),
    ],
    words: [
      '{step}',
      t`From openssl 1.1.1 on a certificate for etcd needs no file: -subj "/CN=NAME" and -addext "subjectAltName=DNS:NAME,IP:ADDRESS" are enough.`,
      t`Or let this program create the certificates: "etcd-wizard new" asks for the hosts and issues one pair for each.`,
    ],
  },
]);
