/** Finds a sandbox cluster that the `try` command runs on this computer, by its endpoints. */
import { readdir } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { MAX_BYTES } from '../base/limits.ts';
import { readUtf8 } from '../base/regular-file.ts';
import { parseEnvironmentFile } from '../etcd/environment-file.ts';

export interface RunningMember {
  name: string;
  folder: string;
  /** From its environment file. */
  clientUrl: string;
  peerUrl: string;
}

/**
 * @param cacheDir the wizard's cache folder, which holds the runs
 * @param endpoints one matching loopback port is enough, because an injected fault may have changed the others
 * @returns all members of that run; empty if no run has such an endpoint
 */
export async function findRunningMembers(cacheDir: string, endpoints: readonly string[]): Promise<RunningMember[]> {
  const ports = new Set(endpoints.flatMap((endpoint) => getLoopbackPort(endpoint) ?? []));
  if (ports.size === 0) return [];
  const parent = join(cacheDir, 'try');
  for (const run of await listFolder(parent)) {
    const members: RunningMember[] = [];
    for (const name of await listFolder(join(parent, run))) {
      const folder = join(parent, run, name);
      const text = await readUtf8(join(folder, 'etcd.conf'), MAX_BYTES.settings).catch(() => undefined);
      if (text === undefined) continue;
      const settings = parseEnvironmentFile(text);
      const { ETCD_ADVERTISE_CLIENT_URLS: client, ETCD_LISTEN_CLIENT_URLS: listen } = settings;
      members.push({
        name,
        folder,
        clientUrl: (client ?? listen ?? '').split(',')[0] ?? '',
        peerUrl: settings.ETCD_INITIAL_ADVERTISE_PEER_URLS?.split(',')[0] ?? '',
      });
    }
    const runPorts = members
      .flatMap(({ clientUrl, peerUrl }) => [clientUrl, peerUrl])
      .flatMap((url) => getPort(url) ?? []);
    if (runPorts.some((port) => ports.has(port))) return members;
  }
  return [];
}

/** Folders of other users cannot be read, and are skipped. */
const listFolder = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);

const getPort = (url: string): string | undefined => (URL.canParse(url) ? new URL(url).port || undefined : undefined);

function getLoopbackPort(endpoint: string): string | undefined {
  const url = endpoint.includes('://') ? endpoint : `https://${endpoint}`;
  if (!URL.canParse(url)) return undefined;
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  const isLoopback = isIP(host) === 0 ? host === 'localhost' : host === '::1' || host.startsWith('127.');
  return isLoopback ? getPort(url) : undefined;
}
