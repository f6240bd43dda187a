/** Lists a host's files, and what its accounts can do with them. etcd itself says what a certificate is worth. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import type { Pair } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import { ETCD_USERS, PASSWORD } from './clusters.ts';
import { asAccount } from './programs.ts';
import type { Scene } from './scene.ts';

/** Everything but the installed programs, and what running programs write by themselves. */
const FIND = `find / /usr/local -xdev \\( -path /usr -o -path /run -o -path /var/log -o -path /var/cache -o -name 'systemd-private-*' \\
-o -regex '/var/lib/\\(dpkg\\|apt\\|systemd\\|sudo\\|etcd\\|prometheus\\|nginx\\|haproxy\\|postgresql/data-.*\\)' \\) -prune -o`;

/** @returns each path with its type, mode, owner, and target or checksum */
export async function listFiles(host: Host): Promise<Map<string, string>> {
  const output = await host.sh(`${FIND} -printf '%y %m %u:%g %l\\t%p\\n' -type f -exec md5sum {} + 2>/dev/null; true`);
  const files = new Map<string, string>();
  const sums = new Map<string, string>();
  for (const line of output.split('\n')) {
    const [, state, path] = /^(.*)\t(.*)$/.exec(line) ?? [];
    if (state !== undefined && path !== undefined) files.set(path, state);
    else sums.set(line.slice(34), line.slice(0, 32));
  }
  return new Map([...files].map(([path, state]) => [path, state + (sums.get(path) ?? '')]));
}

/** None of them has sudo. */
const ACCOUNTS = ['guest', 'app', 'billing', 'www-data', 'postgres', 'prometheus'];

export interface Access {
  account: string;
  /** "connect", or "read" and a key in etcd. */
  right: string;
  /** The certificate that gives it. */
  fingerprint: string;
}

export interface Holdings {
  access: Access[];
  /** The accounts that can read each private key, and the settings' password. */
  secrets: Map<string, { paths: string[]; accounts: Set<string> }>;
}

const hash = (key: KeyObject): string =>
  createHash('sha256')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest('hex')
    .slice(0, 8);

async function readSecretFiles(host: Host): Promise<{ path: string; text: string; accounts: string[] }[]> {
  const search = `-type f -size -64k -exec grep -lI -e 'PRIVATE KEY-----' -e 'BEGIN CERTIFICATE' -e ${PASSWORD} {} +`;
  const paths = (await host.sh(`${FIND} ${search} 2>/dev/null; true`)).split('\n').filter(Boolean);
  const readers = ACCOUNTS.map((account) => `${asAccount(account)} test -r "$file" && printf '${account} '`).join('\n');
  const script = `for file; do printf '\\0%s\\0root ' "$file"\n${readers}\nprintf '\\0'; cat "$file"; done`;
  const fields = (await host.sh(script, { args: paths })).split('\0').slice(1);
  return paths.map((path, index) => ({
    path,
    accounts: (fields[3 * index + 1] ?? '').trim().split(' '),
    text: fields[3 * index + 2] ?? '',
  }));
}

/** @returns nothing if etcd refuses the pair */
export async function askRights({ host, cluster, endpoint }: Scene, { certificate, key }: Pair): Promise<string[]> {
  // curl reports a refusal at once, whereas etcdctl waits for its timeout.
  const script = `mkdir -p -m 700 /run/watch && cd "$(mktemp -d -p /run/watch)" && cat >pair && echo "$1" >ca || exit
    curl -fs -m 30 -o /dev/null --cacert ca --cert pair https://${endpoint}/version || exit 0
    echo connect
    for user in ${ETCD_USERS.join(' ')}; do
      etcdctl --endpoints=https://${endpoint} --cacert=ca --cert=pair --key=pair --command-timeout=30s get $user/key \\
        >/dev/null 2>&1 && echo "read $user/key"
    done; rm pair`;
  const output = await host.sh(script, { args: [cluster.ca.certificate], input: `${certificate}\n${key}\n` });
  return output.split('\n').filter(Boolean);
}

/** Certificates are public, so whoever can read a key can use every certificate for it. */
export async function listHoldings(scene: Scene, knownRights: Map<string, string[]>): Promise<Holdings> {
  const files = await readSecretFiles(scene.host);
  const certificates = files
    .flatMap(({ text }) => text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [])
    .map((pem) => new X509Certificate(pem));
  const holdings: Holdings = { access: [], secrets: new Map() };
  const addSecret = (name: string, path: string, accounts: string[]) => {
    const { paths = [], accounts: others = [] } = holdings.secrets.get(name) ?? {};
    holdings.secrets.set(name, { paths: [...paths, path], accounts: new Set([...others, ...accounts]) });
  };
  for (const { path, text, accounts } of files) {
    if (text.includes(PASSWORD)) addSecret('the password', path, accounts);
    for (const key of text.match(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]+-----/g) ?? []) {
      // The hosts' SSH keys are in a format of their own.
      if (key.includes('OPENSSH')) continue;
      addSecret(`the key ${hash(createPublicKey(key))}`, path, accounts);
      for (const certificate of certificates.filter((each) => each.checkPrivateKey(createPrivateKey(key)))) {
        const { fingerprint } = certificate;
        const rights = knownRights.get(fingerprint) ?? (await askRights(scene, { certificate: `${certificate}`, key }));
        knownRights.set(fingerprint, rights);
        for (const account of accounts)
          holdings.access.push(...rights.map((right) => ({ account, right, fingerprint })));
      }
    }
  }
  return holdings;
}
