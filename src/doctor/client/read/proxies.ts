/** The rows of proxies that open their own TLS connection to etcd. */

import { type Client, OPENSSL, spell } from './row.ts';
import { haproxyConfig, nginxConfig } from './servers.ts';
import { checkHaproxy, checkNginx } from './strict/directives.ts';

export const PROXIES: Client[] = [
  {
    program: {
      id: 'nginx',
      name: 'nginx',
      limits: { ...OPENSSL, ignoresIpSans: true, needsCa: true },
      service: 'nginx',
      reload: 'restart',
    },
    paths: [
      '/etc/nginx/nginx.conf',
      '/etc/nginx/conf.d/*.conf',
      '/etc/nginx/sites-enabled/*',
      '/etc/nginx/http.d/*.conf',
      '/etc/nginx/stream.d/*.conf',
    ],
    formats: [nginxConfig],
    signature: /^[ \t]*(?:upstream \S+ \{|(?:proxy|grpc)_ssl_\w+ .*;)/m,
    check: checkNginx,
    api: 'http',
    isGeneral: true,
    base: 'config',
    verifies: false,
    settings: {
      hosts: ['server'],
      scheme: ['scheme'],
      ...spell(
        {
          ca: ['trusted_certificate'],
          certificate: ['certificate'],
          key: ['certificate_key'],
          serverName: ['name'],
          verify: ['verify'],
          passphrase: ['password_file'],
        },
        (name) => [`proxy_ssl_${name}`],
      ),
    },
  },
  {
    program: {
      id: 'haproxy',
      name: 'HAProxy',
      limits: {
        ...OPENSSL,
        acceptsCommonName: 'always',
        ignoresIpSans: true,
        needsCa: true,
        readsKeyFromCertificate: true,
        readsKeyBesideCertificate: true,
      },
      service: 'haproxy',
      reload: 'restart',
    },
    paths: ['/etc/haproxy/haproxy.cfg', '/etc/haproxy/conf.d/*.cfg'],
    formats: [haproxyConfig],
    signature: /^(?:frontend|backend|listen) +[\w.-]+$/m,
    check: checkHaproxy,
    api: 'http',
    isGeneral: true,
    expectedName: false,
    settings: {
      hosts: ['server'],
      scheme: ['scheme'],
      ca: ['ca-file'],
      caData: ['@system-ca'],
      certificate: ['crt'],
      // verifyhost applies only if no SNI is sent.
      serverName: ['sni', 'verifyhost', 'check-sni'],
      verify: ['verify'],
    },
  },
];
