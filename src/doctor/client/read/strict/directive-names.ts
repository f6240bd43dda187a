/** The common directives of nginx, HAProxy and CoreDNS, by which misspelled ones are recognized. */
import { toWords } from '../notes.ts';

export const NGINX_DIRECTIVES = toWords(`
  user pid worker_processes worker_connections error_log access_log log_format include events http stream upstream
  server listen server_name location return rewrite resolver keepalive keepalive_timeout least_conn default_type
  sendfile client_max_body_size add_header ssl_certificate ssl_certificate_key ssl_client_certificate
  ssl_verify_client ssl_protocols proxy_ssl proxy_timeout proxy_http_version proxy_buffering proxy_pass
  proxy_set_header proxy_connect_timeout proxy_read_timeout proxy_send_timeout proxy_next_upstream
  proxy_ssl_certificate proxy_ssl_certificate_key proxy_ssl_trusted_certificate proxy_ssl_verify
  proxy_ssl_verify_depth proxy_ssl_name proxy_ssl_server_name proxy_ssl_protocols proxy_ssl_ciphers
  proxy_ssl_password_file proxy_ssl_session_reuse grpc_pass grpc_set_header grpc_connect_timeout grpc_read_timeout
  grpc_send_timeout grpc_next_upstream grpc_ssl_certificate grpc_ssl_certificate_key grpc_ssl_trusted_certificate
  grpc_ssl_verify grpc_ssl_verify_depth grpc_ssl_name grpc_ssl_server_name grpc_ssl_protocols grpc_ssl_ciphers
  grpc_ssl_password_file grpc_ssl_session_reuse
`);

export const HAPROXY_SECTIONS = toWords(`
  global defaults frontend backend listen resolvers peers userlist ring mailers cache program http-errors log-forward
  crt-store fcgi-app
`);

export const HAPROXY_KEYWORDS = toWords(`
  log maxconn daemon chroot user group stats ca-base crt-base ssl-server-verify mode timeout retries option bind acl
  default_backend use_backend balance server default-server http-check tcp-check http-request http-response
  tcp-request
`);

/** The options of HAProxy's `server` lines that take a value. */
export const SERVER_OPTIONS = toWords(`
  addr agent-addr agent-inter agent-port agent-send alpn ca-file check-alpn check-proto check-sni ciphers ciphersuites
  cookie crl-file crt downinter error-limit fall fastinter id init-addr inter log-proto max-reuse maxconn maxqueue
  minconn namespace npn observe on-error on-marked-down on-marked-up pool-low-conn pool-max-conn pool-purge-delay port
  proto proxy-v2-options redir resolve-net resolve-opts resolve-prefer resolvers rise slowstart sni socks4 source
  ssl-max-ver ssl-min-ver tcp-ut track usesrc verify verifyhost weight ws
`);

/** The options of HAProxy's `server` lines that take none. */
export const SERVER_SWITCHES = toWords(`
  agent-check allow-0rtt backup check check-send-proxy check-ssl check-via-socks4 disabled enabled force-sslv3
  force-tlsv10 force-tlsv11 force-tlsv12 force-tlsv13 no-agent-check no-backup no-check no-check-send-proxy
  no-check-ssl no-send-proxy no-send-proxy-v2 no-send-proxy-v2-ssl no-send-proxy-v2-ssl-cn no-ssl no-ssl-reuse
  no-sslv3 no-tfo no-tls-tickets no-tlsv10 no-tlsv11 no-tlsv12 no-tlsv13 non-stick send-proxy send-proxy-v2
  send-proxy-v2-ssl send-proxy-v2-ssl-cn ssl ssl-reuse stick tfo tls-tickets
`);

export const COREDNS_PLUGINS = toWords(`
  acl any auto autopath bind bufsize cache debug dnssec errors etcd file forward health hosts kubernetes loadbalance
  log loop metadata prometheus ready reload rewrite root template tls transfer whoami
`);
