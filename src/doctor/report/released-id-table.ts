/**
 * Causes whose id differs between releases. Only `--json` uses these tables; docs/doctor.md has the rule.
 *
 * The patterns match a finding's evidence, which in JSON is always English: a quoted log line or one of the doctor's own sentences.
 * That keeps retired ids out of the rules. test/compatibility/finding-ids.test.ts fails if a rewording loses one.
 */

import { anyOf } from '../any-of.ts';
import type { CauseId } from '../causes/ids.ts';

/** Ids, each with the evidence for which it applies. */
export type IdsByEvidence = Readonly<Record<string, RegExp>>;

/** Rejects a key that is not a cause. */
type ByCause = Partial<Record<CauseId, CauseId | IdsByEvidence>>;

const ALWAYS = /^/;

/** New causes, each with the id of the older, broader cause that it was split from. `--json` prints that older id. Add newly split causes here. */
export const GROUPED: Readonly<Record<string, string>> = {
  'data-newer-than-program': 'version-incompatible',
  'discovery-full': 'discovery-failed',
  'discovery-registered': 'discovery-failed',
  'discovery-unreachable': 'discovery-failed',
  'discovery-waiting': 'discovery-failed',
  'host-reinstalled': 'member-down',
} satisfies ByCause;

/**
 * Causes that a release has printed under their own id, although earlier releases used a broader one. The first broader id whose pattern matches is
 * printed.
 */
export const SPLIT: Readonly<Record<string, IdsByEvidence>> = {
  'already-bootstrapped': { 'database-damaged': /tocommit\(\d+\) is out of range/ },
  'api-stores-apart': { 'request-wrong': /100: Key not found/ },
  'apparmor-denied': {
    'fd-limit': /^(?:TasksMax|LimitNPROC)=/,
    'file-unreadable': /^Group=/,
    'out-of-memory': /^(?:LimitAS|LimitDATA)=/,
  },
  'ca-usage-limited': {
    'peer-without-client-auth': /cannot be used by a server/,
    'client-without-client-auth': /need clientAuth|cannot be used by a client/,
  },
  'certificate-of-other-member': {
    'peer-source-not-in-san': /does not match any of DNSNames|rejected connection.*certificate is valid for/,
    'peer-san-missing': /^(?!.*rejected connection).*certificate is valid for/,
  },
  'client-without-ca': { 'wrong-ca': /curl: \(60\)|in the text have no CA file/ },
  'defragmentation-blocks': { 'slow-disk': ALWAYS },
  'former-address': { 'peer-unreachable': ALWAYS },
  'former-self-listed': { 'request-wrong': /duplicate node name/ },
  'joined-as-new': { 'cluster-id-mismatch': /cluster ID mismatch/i },
  'nesting-forbidden': { 'service-environment': ALWAYS },
  'path-closed': { 'file-unreadable': ALWAYS },
  'peer-url-taken': { 'request-wrong': ALWAYS },
  'service-environment': { 'start-timeout': /because a timeout was exceeded/ },
  'setup-stopped': { 'config-file-invalid': /couldn't parse as pod/, 'file-missing': /\/pki\/\S+: no such file/ },
  'unit-not-reloaded': { 'service-environment': ALWAYS },
} satisfies ByCause;

/**
 * Printed ids, each with other ids that a release used for the same fault. The finding is also printed under those. Most are narrow ids of the first
 * release.
 */
export const ALIASES: Readonly<Record<string, IdsByEvidence>> = {
  'address-mistyped': { 'name-unknown': /lookup \S+.*no such host/ },
  'address-not-local': {
    'ipv6-not-available': /address family not supported|EAFNOSUPPORT|fe80:\S+ \w+: invalid argument/,
    'port-privileged': /bind: permission denied|socket in a way forbidden|port below 1024/,
  },
  'advertised-client-url-wrong': { 'container-address-advertised': /the container/ },
  'apparmor-denied': { 'selinux-denied': /avc: +denied|SELinux is preventing|audit2allow|restorecon/ },
  'auth-permission-denied': {
    'auth-failed': anyOf([
      /authentication (?:failed|is not enabled)/,
      'invalid auth',
      'incorrect password',
      'auth store is old',
      'JWT',
      'jwt token',
      'auth revision',
      'basic auth',
    ]),
    'auth-no-user': /user name (?:is empty|not found)|but no user|for permission check/,
  },
  'ca-not-a-ca': {
    'name-constraint': /sign for this name|name constraint|subtree violation/,
    'path-length': /path.length|allows (?:no|only) .*between/i,
  },
  'ca-same-name-other-key': { 'wrong-ca': /signed by unknown authority(?! \(p)/ },
  'certificate-not-pem': {
    'certificate-malformed': /x509: |error decoding message/,
    'key-not-pem': /PEM data in key input|key\.pem on \S+ (?:is|has no)/,
  },
  'certificate-without-san': { 'san-trailing-dot': /valid for \S+\.(?:, not|;)/ },
  'client-without-ca': { 'platform-rules': /not standards compliant/, 'wrong-ca': /signed by unknown authority/ },
  'data-dir-is-file': { 'data-dir-not-empty': /is not empty/ },
  'data-dir-not-writable': { 'data-dir-mode': /without desired (?:file )?permission/ },
  'database-damaged': {
    'member-data-lost':
      /commit\W*\d+\W* is out of range|raft log corrupted|removed all entries|outdated index|snapshot index/,
    'wal-damaged': /walpb: |\bwal: |\bWAL\b|wal error|bad wal name|max entry size/,
  },
  'ended-with-reason': { 'member-down': /connection refused/ },
  'etcdctl-api-version': {
    'server-too-old': /unknown (?:service|method) |not capable|\/v3\w*\b.*404 page/,
    'v2-api-gone': /\/v2\b|response is invalid json|-enable-v2|^(?!.*\/v3).*404 page not found/,
  },
  'fd-limit': { 'thread-limit': /new OS thread|pthread_create|fork\b.*(?:unavailable|rejected)|newosproc/ },
  'file-missing': { 'file-is-directory': /is a (?:directory|folder)|directory onto a file/ },
  'flag-value': {
    'advertise-client-urls-missing': /advertise-client-urls is (?:required|not set)|must advertise accessible url/,
    'allowed-name-settings': /Allowed\w+ are mutually exclusive|cert-allowed-.* are mutually exclusive/,
    'auth-token-setting': /JWT|jwt|token (?:type|provider|(?:specific )?option)/,
    'auto-tls-failed': /self-signed certs|could not get certs/,
    'cipher-suites-setting': /cipher.?suite|TLS version|than max version|tls-min-version/i,
    'election-timeout': /election-timeout[[=]|(?:election-timeout|heartbeat-interval) must be/,
  },
  'initial-cluster-mismatch': {
    'initial-cluster-duplicate': /duplicate|two members? with|identical ID| twice\./,
    'name-not-in-initial-cluster': /couldn't find local name|has --name=/,
  },
  'k3s-token-differs': { 'k3s-file-newer': /newer than datastore/ },
  'key-mismatch': { 'certificate-order': /matches a later certificate/ },
  'key-not-parsable': {
    'key-kind-unsupported': /unsupported|unknown (?:elliptic|public key)|RSA key larger|unimplemented/,
  },
  'key-pair-incomplete': {
    'https-without-files': /must be provided|are not presented|no certificates configured|neither /,
  },
  learner: { 'reconfiguration-refused': /only promote a learner|too many learner members/ },
  'listens-elsewhere': {
    'separate-http-listener':
      /malformed HTTP response|bogus greeting|gRPC request content-type|server: 404|HTTP but not gRPC/,
    'wrong-port': /connects to \S+, but etcd listens on/,
  },
  'name-unknown': {
    'dns-failure':
      /lookup \S+(?: on \S+)?: (?!no such host)|Temporary failure|SERVFAIL|EAI_AGAIN|resolved: no response/,
  },
  'no-common-version': {
    'fips-mode': /fips/i,
    'no-common-cipher': /cipher|curve|key exchange|signature algorithm|unsupported group|Ed25519|BAD_ECC_CERT/i,
  },
  'peer-source-not-in-san': { 'peer-san-name-unresolved': /\(lookup |has only DNS names/ },
  'peer-without-client-auth': {
    'peer-without-server-auth':
      /cannot be used by a server|^(?!.*rejected connection).*(?:incompatible key usage|purpose)/i,
  },
  'port-in-use': { 'another-etcd-answers': /another etcd on the same host/ },
  'proxy-without-http2': {
    'tls-intercepted': anyOf([
      'Zscaler',
      'Netskope',
      /Blue ?Coat/,
      'Palo Alto',
      'Forti',
      'Sophos',
      'Umbrella',
      'Kaspersky',
      'Avast',
      'ESET',
      'Check Point',
      'WatchGuard',
      'mitmproxy',
      'Squid',
      'Fake Certificate',
      'DEFAULT CERT',
      'downgrade attempt',
      /\(SHA256:/,
    ]),
  },
  'request-wrong': {
    'host-not-allowed': /DNS rebinding/,
    'member-exists':
      /already exist|member list already has|duplicate node name|(?:peerURL|ID) exists|member URLs are invalid/,
    'no-endpoint-given':
      /no (?:available )?endpoint|etcd endpoint|invalid endpoint|zero addresses|missing address|cannot connect to it/,
    'request-too-large': /too large|larger than max|too many operations|request limit/,
  },
  'routine-warnings': {
    'arch-set': /ETCD_UNSUPPORTED_ARCH/,
    'data-dir-too-open': /can read the data directory/,
    'foreign-file-in-data-dir': /found invalid file|ignored file in WAL|non-snap file/,
    'health-lines': /\/health OK/,
    'ordinary-end':
      /^(?!.*rejected connection).*(?:closed|stopp|cancel|server: EOF|aborting|loopyWriter|failed to (?:read frame|receive|send|find))/i,
    'revision-compacted': /has been compacted|too old resource version/,
    'served-without-tls': /serves a port without TLS/,
    'tcp-probe': /opens the port and closes it/,
    'too-many-pings': /too.many.pings|ENHANCE_YOUR_CALM/,
    'type-notify': /Type=notify|notify systemd|No socket$/,
  },
  'self-signed-server': { 'auto-tls-drops-auth': /auto-tls without \S+ disables/ },
  'service-environment': {
    'unit-invalid':
      /Unit \S+ (?:could not|not |has a bad|is masked)|bad unit|\.(?:service|conf):\d+: |not absolute|changed on disk|not reloaded/,
    'unit-masked': /is masked, so/,
  },
  'service-restarts': { 'start-limit': /repeated too quickly|start.limit.hit/ },
  'settings-not-in-force': {
    'ca-file-not-reread': /still uses the old c/,
    'certificate-not-the-file': /sends the certificate/,
  },
  'silent-port': { 'proxy-backend-dead': /no server available|no (?:live|healthy) upstream|closes/ },
  'url-invalid': {
    'ipv6-without-brackets': /address \S*[\da-f]*::\S*: too many colons|invalid port "?:|square brackets/,
    'listen-url-with-name': /expected IP in URL|name instead of an address/,
  },
  'version-incompatible': {
    'below-consumer-minimum': /only supports external etcd/,
    'v2-data-left': /v2 ?(?:store|WAL)|v2-deprecation/,
  },
  'wrong-binary': {
    'binary-missing': /No such file|Permission denied|(?:command|file|etcd:|etcdctl:) not found|no etcd was found/i,
  },
  'wrong-file-content': { 'ca-as-certificate': /has no (?:SANs|subject alternative name)|not include any hosts/ },
} satisfies ByCause;
