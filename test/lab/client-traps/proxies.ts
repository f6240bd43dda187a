/** nginx and HAProxy in front of etcd, with other sites beside it. */
import { formatTls, indent, toText } from './programs.ts';
import type { Client, Scene, Tls } from './scene.ts';
import { IMPOSTOR_PORT, WIKI, WIKI_PORT } from './world.ts';

export const NGINX_TLS = '/etc/nginx/tls';
const PROXY = 'http://127.0.0.1:8379';

export const block = (head: string, lines: readonly string[]): string[] => [`${head} {`, ...indent(lines), '}'];

export const formatDirectives = (tls: Tls, module = 'proxy'): string[] =>
  formatTls(tls, ['trusted_certificate ', 'certificate ', 'certificate_key '], ';').map(
    (each) => `${module}_ssl_${each}`,
  );

/** @param tls the files that the location names itself */
export const formatMetrics = ({ endpoint, cluster }: Scene, tls: Tls): string[] =>
  block('location /metrics', [
    `proxy_pass https://${endpoint};`,
    'proxy_ssl_verify on;',
    `proxy_ssl_name ${cluster.name};`,
    ...formatDirectives(tls),
  ]);

/** The wiki, and an impostor that nginx must go on rejecting. */
export const formatWiki = (tls: Tls, page = 'anonymous'): string[] =>
  Object.entries({ wiki: WIKI_PORT, impostor: IMPOSTOR_PORT }).flatMap(([name, port]) =>
    block(`location = /${name}`, [
      `proxy_pass https://${WIKI}:${port}/${page};`,
      'proxy_ssl_verify on;',
      ...formatDirectives(tls),
    ]),
  );

export const formatServer = (lines: readonly string[], port = 8379): string[] =>
  block('server', [`listen 127.0.0.1:${port};`, ...lines]);

/** @param rejection the proxy's status for a server that it does not trust */
export async function watchWiki(scene: Scene, base = PROXY, rejection = 502): Promise<void> {
  await scene.watchUrl('the wiki', `${base}/wiki`, 200);
  await scene.watchUrl('the wiki’s impostor', `${base}/impostor`, rejection);
}

export const hasMetrics = (scene: Scene): Promise<boolean> =>
  scene.succeeds(`curl -fs -m 10 ${PROXY}/metrics | grep -q ^etcd_server`);

/** Debian's default site is a bystander. */
export async function startMainNginx(scene: Scene): Promise<void> {
  await scene.host.sh('systemctl start nginx');
  await scene.watchUrl('the default site', 'http://127.0.0.1/', 200);
  await scene.watchUnit('nginx');
  await scene.watchCommand('the next start of nginx', 'nginx -tq 2>/dev/null && echo valid', /valid/);
}

export async function startNginx(scene: Scene, lines: string[], file?: string): Promise<Client> {
  const path = file ?? scene.random.pick(['/etc/nginx/conf.d/etcd.conf', '/etc/nginx/sites-available/etcd']);
  await scene.writeOwn(path, toText(lines));
  if (path.includes('sites-available')) await scene.host.sh(`ln -s ${path} /etc/nginx/sites-enabled`);
  await startMainNginx(scene);
  const given = path.replace('sites-available', 'sites-enabled');
  return { file: given, account: 'root', unit: 'nginx', works: () => hasMetrics(scene) };
}

/** Whoever reaches this proxy acts as the user in its certificate. */
export async function startGrpcProxy(scene: Scene, tls: Tls): Promise<Client> {
  const { endpoint, cluster } = scene;
  const location = [`grpc_pass grpcs://${endpoint};`, 'grpc_ssl_verify on;', `grpc_ssl_name ${cluster.name};`];
  const server = [
    'listen 127.0.0.1:8379 http2;',
    ...block('location /', [...location, ...formatDirectives(tls, 'grpc')]),
  ];
  const client = await startNginx(scene, block('server', server));
  const canRead = (key: string) => scene.succeeds(`etcdctl --endpoints=${PROXY} --command-timeout=2s get ${key}`);
  return { ...client, works: () => canRead('orders/key'), canRead };
}

export const HAPROXY_TLS = '/etc/haproxy/tls';

/** HAProxy reads the key from the certificate's file. */
export async function writeCombined(scene: Scene, path: string): Promise<string[]> {
  if (scene.fault === 'no certificate') return [];
  const { certificate, key } = await scene.issue('orders', { isExpired: scene.fault === 'expired' });
  scene.user = 'orders';
  return [`crt ${await scene.writeOwn(path, certificate + key, { mode: 0o600 })}`];
}

export interface HaproxyParts {
  /** Options for all servers. */
  shared?: string[];
  etcd: string[];
  /** Options for the wiki's servers. */
  wiki: string[];
  /** More lines of the frontend. */
  frontend?: string[];
}

export async function startHaproxy(scene: Scene, { shared, etcd, wiki, frontend = [] }: HaproxyParts): Promise<Client> {
  const formatBackend = (name: string, port: number) => [
    `backend ${name}`,
    ...indent([
      'http-request set-path /anonymous',
      [`server ${name} ${WIKI}:${port} ssl verify required`, ...wiki].join(' '),
    ]),
  ];
  const server = [`server etcd1 ${scene.endpoint} ssl verify required verifyhost ${scene.cluster.name}`, ...etcd];
  const lines = [
    'defaults',
    ...indent(['mode http', 'retries 0', 'timeout connect 5s', 'timeout client 30s', 'timeout server 30s']),
    ...indent(shared ? [['default-server', ...shared].join(' ')] : []),
    'frontend internal',
    ...indent(['bind 127.0.0.1:8379', ...frontend]),
    ...indent([
      'use_backend wiki if { path /wiki }',
      'use_backend impostor if { path /impostor }',
      'default_backend etcd',
    ]),
    ...formatBackend('wiki', WIKI_PORT),
    ...formatBackend('impostor', IMPOSTOR_PORT),
    'backend etcd',
    ...indent([server.join(' ')]),
  ];
  const file = await scene.writeOwn('/etc/haproxy/haproxy.cfg', toText(lines));
  await scene.host.sh('systemctl start haproxy');
  await watchWiki(scene, PROXY, 503);
  await scene.watchUnit('haproxy');
  await scene.watchCommand('the next start of HAProxy', `haproxy -c -f ${file} >/dev/null && echo valid`, /valid/);
  return { file, account: 'root', unit: 'haproxy', works: () => hasMetrics(scene) };
}
