/**
 * Lists the hosts that this computer knows without contacting any: those in /etc/hosts, and the neighbors in its ARP
 * table.
 */

import { execFile } from 'node:child_process';
import { isIPv4 } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import { splitLines } from '../../base/system.ts';
import { listOwnAddresses } from '../../hosts/own-addresses.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { pickReachableAddress } from '../../wizard/host-lines.ts';
import { RASPBERRY_PI } from '../../wizard/host-lists/evidence.ts';
import type { ImportableHost } from '../../wizard/import.ts';

/** A limit is needed because hosts files that block advertisements have 100,000 lines. */
const MAX_NAMED = 100;

/** Addresses that cannot be a member's: unspecified, loopback, link-local, multicast and reserved ones. */
const UNUSABLE_ADDRESS = /^(?:0|127|169\.254|22[4-9]|2[3-5]\d)\./;

/** @returns the hosts of /etc/hosts, then Raspberry Pis nearby, then all other neighbors, then this computer */
export async function listNearbyHosts(environment: NodeJS.ProcessEnv): Promise<ImportableHost[]> {
  const [hostsFile, neighbours] = await Promise.all([readHostsFile(environment), readNeighbours()]);
  const ownAddresses = new Set(
    Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address)),
  );
  const others = [...parseHostsFile(hostsFile), ...parseNeighbours(neighbours)].filter(
    ({ host }) => !ownAddresses.has(host.address),
  );
  const address = pickReachableAddress(listOwnAddresses());
  if (address === undefined) return others;
  return [...others, { from: hostname(), model: t`this computer`, host: { name: '', address, dnsNames: [], ssh: {} } }];
}

export function parseHostsFile(text: string): ImportableHost[] {
  const byAddress = new Map<string, string[]>();
  for (const line of splitLines(text)) {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    const isOverLimit = byAddress.size >= MAX_NAMED && !byAddress.has(address);
    if (!isIPv4(address) || UNUSABLE_ADDRESS.test(address) || isOverLimit) continue;
    // Docker Desktop writes names of its own.
    const validNames = names.filter((name) => isDnsName(name) && !name.endsWith('.docker.internal'));
    if (validNames.length > 0) byAddress.set(address, [...(byAddress.get(address) ?? []), ...validNames]);
  }
  return [...byAddress].map(([address, names]) => {
    const [shortName = ''] = names[0]?.split('.') ?? [];
    const dnsNames = [...new Set(names.filter((name) => name.includes('.')))];
    return {
      from: '/etc/hosts',
      host: { name: MEMBER_NAME.test(shortName) ? shortName : '', address, dnsNames, ssh: {} },
    };
  });
}

/** @param text the content of /proc/net/arp, or what `arp` prints on macOS and Windows */
export function parseNeighbours(text: string): ImportableHost[] {
  const found = splitLines(text).flatMap((line) => {
    const address = /(?<![\d.])\d+\.\d+\.\d+\.\d+(?![\d.])/.exec(line)?.[0] ?? '';
    const printedMac = /(?<![\w:-])[\da-f]{1,2}(?:[:-][\da-f]{1,2}){5}(?![\w:-])/i.exec(line)?.[0] ?? '';
    const mac = printedMac
      .toLowerCase()
      .split(/[:-]/)
      .map((part) => part.padStart(2, '0'))
      .join(':');
    // The table also has unanswered requests and broadcasts, whose MAC address is all zeros or all "f".
    const isHost = isIPv4(address) && !UNUSABLE_ADDRESS.test(address) && /[1-9a-e]/.test(mac);
    return isHost ? [{ address, isPi: RASPBERRY_PI.test(mac) }] : [];
  });
  return found
    .sort((one, other) => Number(other.isPi) - Number(one.isPi))
    .map(({ address, isPi }) => ({
      from: t`this network`,
      ...(isPi && { model: 'Raspberry Pi' }),
      host: { name: '', address, dnsNames: [], ssh: {} },
    }));
}

const readHostsFile = ({ SystemRoot = 'C:\\Windows' }: NodeJS.ProcessEnv): Promise<string> =>
  readUtf8(
    process.platform === 'win32' ? join(SystemRoot, 'System32\\drivers\\etc\\hosts') : '/etc/hosts',
    MAX_BYTES.settings,
  ).catch(() => '');

/** Reads the system's ARP table. Nothing is sent to the network. */
const readNeighbours = (): Promise<string> =>
  process.platform === 'linux'
    ? readUtf8('/proc/net/arp', MAX_BYTES.settings).catch(() => '')
    : new Promise((resolve) => {
        // -n: without asking the DNS server for names; Windows never does.
        execFile('arp', [process.platform === 'win32' ? '-a' : '-an'], { timeout: 3000 }, (_error, stdout) =>
          resolve(stdout),
        );
      });
