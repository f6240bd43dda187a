/** Command-line tools and servers, configured as their own documentation shows. */
import { generateKeyPairSync } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { findPythonClients } from '../../setup/client-libraries.ts';
import { findCondaPackage } from '../../setup/conda.ts';
import { findKubernetes } from '../../setup/kubernetes.ts';
import { run } from '../../setup/process.ts';
import { findServer, type Server } from '../../setup/servers.ts';
import { type Client, PATH, type Settings } from './client.ts';

const fromSystem = (program: string, file: string) => async () =>
  (await run('sh', ['-c', `command -v ${program}`])).code === 0 ? () => ({ command: ['sh', file] }) : undefined;

const fromDebian = (server: Server, path: string, getArguments: (settings: Settings) => string[]) => async () => {
  const found = await findServer(server);
  return found && ((s: Settings) => ({ command: [found.program(path), ...getArguments(s)], env: found.env }));
};

const etcdctl: Client = {
  id: 'etcdctl',
  file: 'check.sh',
  configure: (s) => [
    '#!/bin/sh',
    `ETCDCTL_API=3 etcdctl --endpoints=${s.url} \\`,
    s.ca && `  --cacert=${s.ca} \\`,
    s.cert && `  --cert=${s.cert} --key=${s.key} \\`,
    s.password && `  --user=app:${s.password} \\`,
    '  get /app/mode',
  ],
  install: async (etcd) => () => ({ command: ['sh', 'check.sh'], env: { PATH: `${dirname(etcd.etcdctl)}:${PATH}` } }),
};

const etcdctlVariables: Client = {
  id: 'etcdctl-env',
  file: 'etcdctl.env',
  configure: (s) => [
    'export ETCDCTL_API=3',
    `export ETCDCTL_ENDPOINTS="${s.url}"`,
    s.ca && `export ETCDCTL_CACERT="${s.ca}"`,
    s.cert && `export ETCDCTL_CERT="${s.cert}"`,
    s.key && `export ETCDCTL_KEY="${s.key}"`,
    s.password && `export ETCDCTL_USER="app:${s.password}"`,
  ],
  install: async (etcd) => () => ({
    command: ['sh', '-c', '. ./etcdctl.env; exec "$0" endpoint health', etcd.etcdctl],
  }),
};

const curl: Client = {
  id: 'curl',
  file: 'query.sh',
  configure: (s) => [
    'curl -sS --fail-with-body --max-time 10 \\',
    s.ca && `  --cacert ${s.ca} \\`,
    s.cert && `  --cert ${s.cert} \\`,
    s.key && `  --key ${s.key} \\`,
    s.password
      ? `  -X POST -d '{"name": "app", "password": "${s.password}"}' ${s.url}/v3/auth/authenticate`
      : `  -X POST -d '{"key": "Zm9v"}' ${s.url}/v3/kv/range`,
  ],
  install: fromSystem('curl', 'query.sh'),
};

const wget: Client = {
  id: 'wget',
  file: 'probe.sh',
  configure: (s) => [
    [
      'wget --tries=1 --timeout=10 -O -',
      s.ca && `--ca-certificate=${basename(s.ca)}`,
      s.cert && s.key && `--certificate=${basename(s.cert)} --private-key=${basename(s.key)}`,
      `${s.url}/health`,
    ]
      .filter(Boolean)
      .join(' '),
  ],
  install: fromSystem('wget', 'probe.sh'),
};

const patroni: Client = {
  id: 'patroni',
  file: 'patroni.yml',
  configure: (s) => [
    'scope: orders',
    'name: pg1',
    '',
    'restapi:',
    `  listen: ${s.listen}:8008`,
    '  connect_address: 192.0.2.21:8008',
    '',
    'etcd3:',
    `  hosts: ${s.host}:${s.port}`,
    s.scheme === 'https' && '  protocol: https',
    s.ca && `  cacert: ${s.ca}`,
    s.cert && `  cert: ${s.cert}`,
    s.key && `  key: ${s.key}`,
    s.password && `  username: app\n  password: ${s.password}`,
    '',
    'postgresql:',
    `  listen: ${s.listen}:5432`,
    '  connect_address: 192.0.2.21:5432',
    `  data_dir: ${s.folder}/data`,
    '  authentication:',
    '    replication:',
    '      username: replicator',
    '      password: rep-pass',
  ],
  async install() {
    const PYTHONPATH = await findPythonClients();
    if (PYTHONPATH) return () => ({ command: ['python3', '-m', 'patroni', 'patroni.yml'], env: { PYTHONPATH } });
  },
  // Without a "bootstrap" section it reads the cluster's keys and waits, so it needs no PostgreSQL.
  verdict: { works: /waiting for leader to bootstrap/, fails: /waiting on etcd|ERROR|Traceback/ },
  otherCauses: { 'advertised-not-in-san': 'advertised-client-url-wrong' },
};

const prometheus: Client = {
  id: 'prometheus',
  file: 'prometheus.yml',
  configure: (s) => [
    'global:',
    '  scrape_interval: 2s',
    '',
    'scrape_configs:',
    '  - job_name: etcd',
    s.scheme === 'https' && '    scheme: https',
    (s.ca ?? s.cert) && '    tls_config:',
    s.ca && `      ca_file: ${basename(s.ca)}`,
    s.cert && `      cert_file: ${basename(s.cert)}`,
    s.key && `      key_file: ${basename(s.key)}`,
    '    static_configs:',
    `      - targets: ['${s.host}:${s.port}']`,
  ],
  install: fromDebian('prometheus', 'usr/bin/prometheus', (s) => [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=${s.listen}:9090`,
  ]),
  async poll(s) {
    const response = await fetch(`http://${s.listen}:9090/api/v1/targets`);
    const { data } = (await response.json()) as { data: { activeTargets: Record<string, string>[] } };
    const { scrapeUrl, health = 'unknown', lastError } = data.activeTargets[0] ?? {};
    if (health === 'unknown') throw new Error('not scraped yet');
    return `${scrapeUrl} ${health.toUpperCase()} ${lastError}\n`;
  },
  verdict: { works: /metrics UP/, fails: /metrics DOWN|level=error/ },
};

const haproxy: Client = {
  id: 'haproxy',
  file: 'haproxy.cfg',
  hasCombinedFile: true,
  configure: (s) => [
    'global',
    '    log stdout format raw local0',
    '    maxconn 100',
    '',
    'defaults',
    '    log global',
    '    mode http',
    '    timeout connect 5s',
    '    timeout client 30s',
    '    timeout server 30s',
    '',
    'frontend kv',
    `    bind ${s.listen}:8379`,
    '    default_backend etcd',
    '',
    'backend etcd',
    '    option log-health-checks',
    '    option httpchk GET /health',
    [
      `    server etcd1 ${s.host}:${s.port} check inter 5s`,
      s.scheme === 'https' && `ssl verify required verifyhost ${s.name}`,
      s.ca && `ca-file ${s.ca}`,
      s.cert && `crt ${s.cert}`,
    ]
      .filter(Boolean)
      .join(' '),
  ],
  install: fromDebian('haproxy', 'usr/sbin/haproxy', () => ['-db', '-f', 'haproxy.cfg']),
  verdict: { works: /Layer7 check passed/, fails: /has no server available/ },
};

const nginx: Client = {
  id: 'nginx',
  file: 'nginx.conf',
  configure: (s) => [
    'pid nginx.pid;',
    'error_log stderr;',
    'events {}',
    '',
    'http {',
    '    access_log off;',
    ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `    ${kind}_temp_path temp;`),
    '',
    '    upstream etcd {',
    `        server ${s.host}:${s.port};`,
    '    }',
    '',
    '    server {',
    `        listen ${s.listen}:8379;`,
    '        location /v3/ {',
    `            proxy_pass ${s.scheme}://etcd;`,
    '            proxy_read_timeout 10s;',
    (s.ca ?? s.cert) && `            proxy_ssl_verify on;\n            proxy_ssl_name ${s.name};`,
    s.ca && `            proxy_ssl_trusted_certificate ${s.ca};`,
    s.cert && `            proxy_ssl_certificate ${s.cert};`,
    s.key && `            proxy_ssl_certificate_key ${s.key};`,
    '        }',
    '    }',
    '}',
  ],
  install: fromDebian('nginx', 'usr/sbin/nginx', (s) => [
    ...['-e', 'stderr', '-p', s.folder, '-c', 'nginx.conf'],
    ...['-g', 'daemon off; master_process off; user root;'],
  ]),
  async poll(s) {
    const [path, body] = s.password
      ? ['auth/authenticate', { name: 'app', password: s.password }]
      : ['kv/range', { key: 'Zm9v' }];
    const response = await fetch(`http://${s.listen}:8379/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
    return `HTTP/1.1 ${response.status} ${response.statusText}\n${await response.text()}\n`;
  },
  verdict: { works: /^HTTP\/1.1 200/m, fails: /^HTTP\/1.1 [^2]/m },
};

const apiServer: Client = {
  id: 'kube-apiserver',
  file: 'kube-apiserver.yaml',
  configure: (s) => [
    'apiVersion: v1',
    'kind: Pod',
    'metadata:',
    '  name: kube-apiserver',
    '  namespace: kube-system',
    'spec:',
    '  hostNetwork: true',
    '  containers:',
    '  - name: kube-apiserver',
    '    image: kube-apiserver:v1.34.3',
    '    command:',
    '    - kube-apiserver',
    '    - --advertise-address=192.0.2.21',
    `    - --bind-address=${s.listen}`,
    `    - --cert-dir=${s.folder}/data`,
    s.ca && `    - --etcd-cafile=${s.ca}`,
    s.cert && `    - --etcd-certfile=${s.cert}`,
    s.key && `    - --etcd-keyfile=${s.key}`,
    `    - --etcd-servers=${s.url}`,
    '    - --service-account-issuer=https://kubernetes.default.svc.cluster.local',
    `    - --service-account-key-file=${s.folder}/sa.key`,
    `    - --service-account-signing-key-file=${s.folder}/sa.key`,
    '    - --service-cluster-ip-range=10.96.0.0/12',
    '    volumeMounts:',
    `    - mountPath: ${s.folder}`,
    '      name: k8s-certs',
    '  volumes:',
    '  - name: k8s-certs',
    '    hostPath:',
    `      path: ${s.folder}`,
  ],
  createOtherFiles() {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    return { 'sa.key': String(privateKey.export({ type: 'sec1', format: 'pem' })) };
  },
  async install() {
    const folder = await findKubernetes();
    if (folder === undefined) return undefined;
    return async (s) => {
      const manifest = parse(await readFile(join(s.folder, 'kube-apiserver.yaml'), 'utf8'));
      return { command: manifest.spec.containers[0].command, env: { PATH: `${folder}:${PATH}` } };
    };
  },
  // It connects, but cannot log in without a Common Name.
  skips: ['healthy-auth'],
  // It adds its first API group once it has a connection. Canceled dials also occur with a healthy etcd.
  verdict: { works: /Adding GroupVersion/, fails: /(createTransport failed(?!.*canceled)[\s\S]*){3}/ },
};

const coreDns: Client = {
  id: 'coredns',
  file: 'Corefile',
  configure: (s) => [
    'skydns.local:1053 {',
    `    bind ${s.listen}`,
    '    errors',
    '    etcd {',
    '        path /skydns',
    `        endpoint ${s.url}`,
    (s.ca ?? s.cert) && `        tls ${[s.cert, s.key, s.ca].filter(Boolean).join(' ')}`,
    s.password && `        credentials app ${s.password}`,
    '    }',
    '}',
  ],
  async install() {
    const folder = await findCondaPackage('coredns', '1.8.4');
    if (folder) return () => ({ command: [join(folder, 'coredns'), '-conf', 'Corefile'] });
  },
  async poll(s) {
    const resolver = new Resolver({ timeout: 10_000, tries: 1 });
    resolver.setServers([`${s.listen}:1053`]);
    const code = await resolver.resolve4('web.skydns.local').catch((error) => error.code);
    if (code !== 'ENOTFOUND' && code !== 'ESERVFAIL') throw new Error(code);
    return `Host web.skydns.local not found: ${code === 'ENOTFOUND' ? '3(NXDOMAIN)' : '2(SERVFAIL)'}\n`;
  },
  // NXDOMAIN means that etcd answered that it has no such key.
  verdict: { works: /NXDOMAIN/, fails: /SERVFAIL/ },
};

export const PROGRAMS = [
  etcdctl,
  etcdctlVariables,
  curl,
  wget,
  haproxy,
  nginx,
  prometheus,
  coreDns,
  patroni,
  apiServer,
];
