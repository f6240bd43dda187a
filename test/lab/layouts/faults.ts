/** The faults of the table, for any layout. Commands are shell scripts for root. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, waitFor } from '../../setup/process.ts';
import type { Pair } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import type { Fault } from './table.ts';

export const succeeds = async (host: Host, script: string): Promise<boolean> => (await host.exec(script)).code === 0;

/** Writes into the file, so that its mode, owner and mounts stay. */
const overwrite = (host: Host, path: string, input: string) => host.sh('cat >"$1"', { args: [path], input });

export interface Service {
  stop: string;
  /** Also starts a stopped or failed service, and does not wait for it. */
  restart: string;
  /** Succeeds once the service manager has restarted etcd by itself. */
  hasLooped: string;
}

export const describeUnit = (name: string): Service => ({
  stop: `systemctl stop ${name}`,
  restart: `systemctl reset-failed ${name}; systemctl restart --no-block ${name}`,
  hasLooped: `[ "$(systemctl show -p NRestarts --value ${name})" -gt 0 ]`,
});

export const stopService = (host: Host, { stop, restart }: Service): Fault => ({
  cause: 'member-down',
  apply: () => host.sh(stop),
  async check({ findings }) {
    for (const command of findings[0]?.fix.commands ?? []) await host.sh(command);
    await waitFor('the printed commands have started etcd', () => succeeds(host, 'pgrep -x etcd'));
  },
  revert: () => host.sh(restart),
});

/** etcd exits at each start, because a file of its settings is gone. */
export const removeFile = (host: Host, { restart, hasLooped }: Service, path: string): Fault => ({
  cause: 'file-missing',
  async apply() {
    await host.sh(`mv ${path} /root/removed; ${restart}`);
    await waitFor('etcd keeps exiting', () => succeeds(host, hasLooped), 90_000, 500);
  },
  revert: () => host.sh(`mv /root/removed ${path}; ${restart}`),
});

/** Only `openssl ca` takes dates in the past. */
const CONFIG = `[ca]
default_ca = c
[c]
database = index
new_certs_dir = .
rand_serial = yes
default_md = sha256
copy_extensions = copy
x509_extensions = e
policy = p
[p]
commonName = optional
[e]
authorityKeyIdentifier = keyid
`;

const daysAgo = (days: number): string =>
  new Date(Date.now() - days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, '');

/** @returns a certificate with the same key, names and usages that expired two days ago */
async function signExpired({ certificate, key }: Pair, ca: Pair): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'expired-'));
  const openssl = (line: string) => must('openssl', line.split(' '), { cwd: folder });
  try {
    const files = { config: CONFIG, index: '', certificate, key, ca: ca.certificate, 'ca-key': ca.key };
    for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
    await openssl('x509 -x509toreq -copy_extensions copy -in certificate -signkey key -out request');
    const dates = `-startdate ${daysAgo(367)} -enddate ${daysAgo(2)}`;
    await openssl(
      `ca -batch -notext -preserveDN -config config -cert ca -keyfile ca-key -in request -out new ${dates}`,
    );
    return await readFile(join(folder, 'new'), 'utf8');
  } finally {
    await rm(folder, { recursive: true });
  }
}

export const readPair = async (host: Host, paths: Pair): Promise<Pair> => ({
  certificate: await host.read(paths.certificate),
  key: await host.read(paths.key),
});

/**
 * etcd reads its certificate at each handshake, so it keeps running, as on the day of a real expiry.
 * @param files the paths of each certificate and its key, and the contents of its CA
 */
export function expireFiles(host: Host, files: readonly (Pair & { ca: Pair })[]): Fault {
  const originals = new Map<string, string>();
  return {
    cause: 'certificate-expired',
    async apply() {
      for (const file of files) {
        const pair = await readPair(host, file);
        originals.set(file.certificate, pair.certificate);
        await overwrite(host, file.certificate, await signExpired(pair, file.ca));
      }
    },
    async revert() {
      for (const [path, text] of originals) await overwrite(host, path, text);
    },
  };
}
