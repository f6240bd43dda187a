/** Scripts, Prometheus and Patroni as etcd's clients, set up as Debian's packages and their manuals suggest. */
import { sleep } from '../../setup/process.ts';
import { PASSWORD } from './clusters.ts';
import type { Client, Scene, Tls } from './scene.ts';

export const APP_TLS = '/home/app/tls';
export const SCRIPT = '/home/app/report.sh';

export const asAccount = (account: string): string => `setpriv --reuid=${account} --regid=${account} --init-groups`;

/** One setting for each file that is there. */
export function formatTls({ ca, cert, key }: Tls, names: readonly [string, string, string], end = ''): string[] {
  return [ca, cert, key].flatMap((path, index) => (path === undefined ? [] : `${names[index]}${path}${end}`));
}

export const toText = (lines: readonly string[]): string => `${lines.join('\n')}\n`;
export const indent = (lines: readonly string[], width = 4): string[] => lines.map((line) => ' '.repeat(width) + line);

interface ScriptOptions {
  file?: string;
  account?: string;
}

export async function writeScript(scene: Scene, lines: string[], { file = SCRIPT, account = 'app' }: ScriptOptions) {
  await scene.writeOwn(file, toText(['#!/bin/sh', `# API token: ${PASSWORD}`, ...lines]), {
    owner: account,
    mode: 0o700,
  });
  const run = (argument = '') => scene.succeeds(`cd / && ${asAccount(account)} ${file} ${argument}`);
  return { file, account, run };
}

/** It reads the key that it is given, with flags or with variables. */
export async function writeEtcdctl(scene: Scene, tls: Tls, options: ScriptOptions = {}): Promise<Client> {
  const url = `https://${scene.endpoint}`;
  const flags = [`--endpoints=${url}`, ...formatTls(tls, ['--cacert=', '--cert=', '--key='])];
  const variables = [`ENDPOINTS=${url}`, ...formatTls(tls, ['CACERT=', 'CERT=', 'KEY='])];
  const request = '--command-timeout=2s get "$1"';
  const lines = scene.random.pick([
    [['etcdctl', ...flags, request].join(' \\\n  ')],
    [...variables.map((each) => `export ETCDCTL_${each}`), `etcdctl ${request}`],
  ]);
  const { run, ...client } = await writeScript(scene, lines, options);
  return { ...client, works: () => run('orders/key'), canRead: run };
}

export const formatCurl = (tls: Tls, url: string): string =>
  ['curl -fsS -m 10', ...formatTls(tls, ['--cacert ', '--cert ', '--key ']), url].join(' ');

/** It reads etcd's metrics, which needs a certificate but no user. */
export async function writeCurl(scene: Scene, tls: Tls, options: ScriptOptions = {}): Promise<Client> {
  const { run, ...client } = await writeScript(scene, [formatCurl(tls, `https://${scene.endpoint}/metrics`)], options);
  return { ...client, works: () => run() };
}

export const writeAnyScript = (scene: Scene, tls: Tls, options: ScriptOptions = {}): Promise<Client> =>
  scene.random.pick([writeEtcdctl, writeCurl])(scene, tls, options);

export const PROMETHEUS_TLS = '/etc/prometheus/tls';

export const formatTlsConfig = (tls: Tls): string[] =>
  indent(formatTls(tls, ['ca_file: ', 'cert_file: ', 'key_file: ']), 2);

/** @param settings come before the targets */
export const formatJob = (name: string, targets: string[], settings: string[]): string[] => [
  `  - job_name: ${name}`,
  ...indent(['scheme: https', ...settings, 'static_configs:', `  - targets: ['${targets.join("', '")}']`]),
];

interface Target {
  labels: { instance: string };
  health: string;
  lastScrape: string;
}

/** @returns the result of a scrape that begins after this call */
export async function awaitScrape({ host }: Scene, instance: string): Promise<string> {
  const begun = Date.now();
  while (Date.now() < begun + 20_000) {
    const { stdout } = await host.exec('curl -fs -m 5 http://127.0.0.1:9090/api/v1/targets');
    const targets: Target[] = stdout === '' ? [] : JSON.parse(stdout).data.activeTargets;
    const target = targets.find(({ labels }) => labels.instance === instance);
    if (target !== undefined && Date.parse(target.lastScrape) > begun) return target.health;
    await sleep(400);
  }
  return 'not scraped';
}

export async function startPrometheus(scene: Scene, jobs: string[]): Promise<Client> {
  const lines = ['global:', '  scrape_interval: 2s', 'scrape_configs:', ...jobs];
  const file = await scene.writeOwn('/etc/prometheus/prometheus.yml', toText(lines));
  await scene.host.sh('systemctl start prometheus');
  const works = async () => (await awaitScrape(scene, scene.endpoint)) === 'up';
  return { file, account: 'prometheus', unit: 'prometheus', works };
}

export interface Instance {
  /** The name of its file in /etc/patroni. */
  name: string;
  /** Added to the ports. */
  offset: number;
}

let scopes = 0;

/** etcd's JSON gateway accepts no Common Name with authentication, so Patroni logs in with a password. */
async function writePatroni(scene: Scene, { name, offset }: Instance, tls: Tls): Promise<Client> {
  const { address } = scene.host;
  const api = `${address}:${8008 + offset}`;
  const etcd = [`hosts: ${scene.endpoint}`, 'protocol: https', 'username: database', `password: ${PASSWORD}`];
  const lines = [
    `scope: ${name}-${++scopes}`,
    'namespace: /database/',
    'name: db1',
    `restapi: { listen: "${api}", connect_address: "${api}" }`,
    'etcd3:',
    ...indent([...etcd, ...formatTls(tls, ['cacert: ', 'cert: ', 'key: '])], 2),
    'bootstrap: { dcs: { loop_wait: 2 }, initdb: [no-sync] }',
    'postgresql:',
    `  listen: 127.0.0.1:${5432 + offset}`,
    `  connect_address: ${address}:${5432 + offset}`,
    `  data_dir: /var/lib/postgresql/data-${name}`,
    `  pgpass: /var/lib/postgresql/data-${name}.pgpass`,
    '  bin_dir: /usr/lib/postgresql/15/bin',
    '  authentication: { superuser: { username: postgres }, replication: { username: replicator } }',
  ];
  const file = await scene.write(`/etc/patroni/${name}.yml`, toText(lines), { owner: 'postgres', mode: 0o600 });
  return { file, account: 'postgres', works: () => scene.succeeds(`curl -fs -m 5 http://${api}/leader`) };
}

/** The instance that is repaired. It is not started. */
export async function writeFaultyPatroni(scene: Scene, instance: Instance): Promise<Client> {
  const tls = await scene.writeFaultyFiles(`/etc/patroni/${instance.name}-tls`, 'postgres', '');
  const client = await writePatroni(scene, instance, tls);
  scene.ownFiles.add(client.file);
  return client;
}

/** A healthy Patroni under the package's main unit, as a bystander. */
export async function startPrimary(scene: Scene): Promise<void> {
  const pair = await scene.writePair('/etc/patroni/tls/main', await scene.issue(''), 'postgres');
  const ca = await scene.write('/etc/patroni/tls/ca.pem', scene.cluster.ca.certificate);
  await writePatroni(scene, { name: 'config', offset: 0 }, { ca, ...pair });
  await scene.host.sh('systemctl start patroni');
  await scene.watchUrl('the primary', `http://${scene.host.address}:8008/primary`, 200);
  await scene.watchUnit('patroni');
  const query = `cd / && ${asAccount('postgres')} psql -h 127.0.0.1 -Atc 'select pg_postmaster_start_time()'`;
  await scene.watchCommand('the start of PostgreSQL', query, /^\d/, 'restart');
}
