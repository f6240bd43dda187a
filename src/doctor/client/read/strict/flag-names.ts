/** The flags of programs that refuse unknown ones, as their --help lists them. */
import { toWords } from '../notes.ts';

const toFlags = (text: string): string[] => toWords(text).map((name) => `--${name}`);

/** etcdctl's commands, each with its subcommands. An empty list means that the next word is not checked. */
export const ETCDCTL_COMMANDS = new Map<string, string[]>([
  ...toWords(`get put del txn watch lease auth user role defrag compaction move-leader lock elect check make-mirror
    downgrade migrate diagnosis version help completion`).map((name): [string, string[]] => [name, []]),
  ['alarm', toWords('list disarm')],
  ['endpoint', toWords('health status hashkv')],
  ['member', toWords('list add remove update promote')],
  ['snapshot', toWords('save restore status')],
]);

export const ETCDCTL_FLAGS = toFlags(`
  cacert cert command-timeout debug dial-timeout discovery-srv discovery-srv-name endpoints help hex
  insecure-discovery insecure-skip-tls-verify insecure-transport keepalive-time keepalive-timeout key password user
  write-out auth-jwt-token max-request-bytes max-recv-bytes cluster consistency count-only from-key keys-only limit
  order prefix print-value-only rev sort-by max-create-rev min-create-rev max-mod-rev min-mod-rev ignore-lease
  ignore-value lease prev-kv range interactive progress-notify physical data-dir peer-urls learner keys once ttl
  listen load auto-compact auto-defrag detail new-user-password no-password dest-cacert dest-cert dest-key dest-prefix
  dest-user dest-password dest-insecure-transport no-dest-prefix max-txn-ops
`);

export const CURL_FLAGS = toFlags(`
  abstract-unix-socket alt-svc anyauth append aws-sigv4 basic cacert capath cert cert-status cert-type ciphers
  compressed compressed-ssh config connect-timeout connect-to continue-at cookie cookie-jar create-dirs
  create-file-mode crlf crlfile curves data data-ascii data-binary data-raw data-urlencode delegation digest disable
  disable-eprt disable-epsv disallow-username-in-url dns-interface dns-ipv4-addr dns-ipv6-addr dns-servers
  doh-cert-status doh-insecure doh-url dump-header egd-file engine etag-compare etag-save expect100-timeout fail
  fail-early fail-with-body false-start form form-escape form-string ftp-account ftp-alternative-to-user
  ftp-create-dirs ftp-method ftp-pasv ftp-port ftp-pret ftp-skip-pasv-ip ftp-ssl-ccc ftp-ssl-ccc-mode ftp-ssl-control
  get globoff happy-eyeballs-timeout-ms haproxy-protocol head header help hostpubmd5 hostpubsha256 hsts http0.9
  http1.0 http1.1 http2 http2-prior-knowledge http3 http3-only ignore-content-length include insecure interface ipv4
  ipv6 json junk-session-cookies keepalive-time key key-type krb libcurl limit-rate list-only local-port location
  location-trusted login-options mail-auth mail-from mail-rcpt mail-rcpt-allowfails manual max-filesize max-redirs
  max-time metalink negotiate netrc netrc-file netrc-optional no-alpn no-buffer no-clobber no-keepalive no-npn
  no-progress-meter no-sessionid noproxy ntlm ntlm-wb oauth2-bearer output output-dir parallel parallel-immediate
  parallel-max pass path-as-is pinnedpubkey post301 post302 post303 preproxy proto proto-default proto-redir proxy
  proxy-anyauth proxy-basic proxy-cacert proxy-capath proxy-cert proxy-cert-type proxy-ciphers proxy-crlfile
  proxy-digest proxy-header proxy-insecure proxy-key proxy-key-type proxy-negotiate proxy-ntlm proxy-pass
  proxy-pinnedpubkey proxy-service-name proxy-ssl-allow-beast proxy-ssl-auto-client-cert proxy-tls13-ciphers
  proxy-tlsauthtype proxy-tlspassword proxy-tlsuser proxy-tlsv1 proxy-user proxy1.0 proxytunnel pubkey quote
  random-file range rate raw referer remote-header-name remote-name remote-name-all remote-time remove-on-error
  request request-target resolve retry retry-all-errors retry-connrefused retry-delay retry-max-time sasl-authzid
  sasl-ir service-name show-error silent socks4 socks4a socks5 socks5-basic socks5-gssapi socks5-gssapi-nec
  socks5-gssapi-service socks5-hostname speed-limit speed-time ssl ssl-allow-beast ssl-auto-client-cert ssl-no-revoke
  ssl-reqd ssl-revoke-best-effort sslv2 sslv3 stderr styled-output suppress-connect-headers tcp-fastopen tcp-nodelay
  telnet-option tftp-blksize tftp-no-options time-cond tls-max tls13-ciphers tlsauthtype tlspassword tlsuser tlsv1
  tlsv1.0 tlsv1.1 tlsv1.2 tlsv1.3 tr-encoding trace trace-ascii trace-time unix-socket upload-file url url-query
  use-ascii user user-agent verbose version write-out xattr ca-native
`);

export const WGET_FLAGS = toFlags(`
  accept accept-regex adjust-extension append-output ask-password auth-no-challenge background backup-converted
  backups base bind-address body-data body-file ca-certificate ca-directory certificate certificate-type ciphers
  compression config connect-timeout content-disposition content-on-error continue convert-file-only convert-links
  crl-file cut-dirs debug default-page delete-after directory-prefix dns-timeout domains exclude-directories
  exclude-domains execute follow-ftp follow-tags force-directories force-html ftp-password ftp-user
  ftps-clear-data-connection ftps-fallback-to-ftp ftps-implicit ftps-resume-ssl header help hsts-file http-password
  http-user https-only ignore-case ignore-length ignore-tags include-directories inet4-only inet6-only input-file
  keep-session-cookies level limit-rate load-cookies local-encoding max-redirect method mirror no-cache
  no-check-certificate no-clobber no-config no-cookies no-directories no-dns-cache no-glob no-host-directories no-hsts
  no-http-keep-alive no-if-modified-since no-iri no-netrc no-parent no-passive-ftp no-proxy no-remove-listing
  no-use-server-timestamps no-verbose no-warc-compression no-warc-digests no-warc-keep-log output-document output-file
  page-requisites password pinnedpubkey post-data post-file prefer-family preserve-permissions private-key
  private-key-type progress protocol-directories proxy-password proxy-user quiet quota random-wait read-timeout
  recursive referer regex-type reject reject-regex rejected-log relative remote-encoding report-speed
  restrict-file-names retr-symlinks retry-connrefused retry-on-http-error save-cookies save-headers secure-protocol
  server-response show-progress span-hosts spider start-pos strict-comments timeout timestamping tries
  trust-server-names unlink use-askpass user user-agent verbose version wait waitretry warc-cdx warc-dedup warc-file
  warc-header warc-max-size warc-tempdir xattr
`);

export const API_SERVER_FLAGS = toFlags(`
  admission-control admission-control-config-file advertise-address aggregator-reject-forwarding-redirect
  allow-metric-labels allow-metric-labels-manifest allow-privileged anonymous-auth api-audiences
  audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-max-wait audit-log-batch-throttle-burst
  audit-log-batch-throttle-enable audit-log-batch-throttle-qps audit-log-compress audit-log-format audit-log-maxage
  audit-log-maxbackup audit-log-maxsize audit-log-mode audit-log-path audit-log-truncate-enabled
  audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version audit-policy-file
  audit-webhook-batch-buffer-size audit-webhook-batch-max-size audit-webhook-batch-max-wait
  audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-enable audit-webhook-batch-throttle-qps
  audit-webhook-config-file audit-webhook-initial-backoff audit-webhook-mode audit-webhook-truncate-enabled
  audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size audit-webhook-version
  authentication-config authentication-token-webhook-cache-ttl authentication-token-webhook-config-file
  authentication-token-webhook-version authorization-config authorization-mode authorization-policy-file
  authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl
  authorization-webhook-config-file authorization-webhook-version bind-address cert-dir client-ca-file
  contention-profiling coordinated-leadership-lease-duration coordinated-leadership-renew-deadline
  coordinated-leadership-retry-period cors-allowed-origins debug-socket-path default-not-ready-toleration-seconds
  default-unreachable-toleration-seconds delete-collection-workers disable-admission-plugins disable-http2-serving
  disabled-metrics egress-selector-config-file emulated-version emulation-forward-compatible enable-admission-plugins
  enable-aggregator-routing enable-bootstrap-token-auth enable-garbage-collector enable-logs-handler
  enable-priority-and-fairness encryption-provider-config encryption-provider-config-automatic-reload
  endpoint-reconciler-type etcd-cafile etcd-certfile etcd-compaction-interval etcd-count-metric-poll-period
  etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-keyfile etcd-prefix etcd-readycheck-timeout etcd-servers
  etcd-servers-overrides event-ttl external-hostname feature-gates goaway-chance help http2-max-streams-per-connection
  kubelet-certificate-authority kubelet-client-certificate kubelet-client-key kubelet-preferred-address-types
  kubelet-timeout kubernetes-service-node-port lease-reuse-duration-seconds livez-grace-period log-flush-frequency
  log-json-info-buffer-size log-json-split-stream log-text-info-buffer-size log-text-split-stream logging-format
  max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight min-request-timeout oidc-ca-file
  oidc-client-id oidc-groups-claim oidc-groups-prefix oidc-issuer-url oidc-required-claim oidc-signing-algs
  oidc-username-claim oidc-username-prefix peer-advertise-ip peer-advertise-port peer-ca-file permit-address-sharing
  permit-port-sharing profiling proxy-client-cert-file proxy-client-key-file request-timeout
  requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix
  requestheader-group-headers requestheader-uid-headers requestheader-username-headers runtime-config
  runtime-config-emulation-forward-compatible secure-port service-account-extend-token-expiration
  service-account-issuer service-account-jwks-uri service-account-key-file service-account-lookup
  service-account-max-token-expiration service-account-signing-endpoint service-account-signing-key-file
  service-cluster-ip-range service-node-port-range show-hidden-metrics-for-version shutdown-delay-duration
  shutdown-send-retry-after shutdown-watch-termination-grace-period storage-backend storage-initialization-timeout
  storage-media-type strict-transport-security-directives tls-cert-file tls-cipher-suites tls-min-version
  tls-private-key-file tls-sni-cert-key token-auth-file tracing-config-file v version vmodule watch-cache
  watch-cache-sizes
`);
