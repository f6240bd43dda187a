/** What happens to hosts without the wizard. */
import { appendFile, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdBinaries } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';
import type { Host } from './host.ts';
import { hostKey } from './image.ts';
import type { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';

let lastLease = 100;

/** An address that no host has had. The user has logged in there once, so SSH knows the host's key. */
async function lease(lab: Lab, host: Host, network: string): Promise<string> {
  const address = `${network}.${++lastLease}`;
  const key = await readFile(`${await hostKey(host.name)}.pub`, 'utf8');
  await appendFile(join(lab.controller.home, '.ssh/known_hosts'), `${address} ${key}`);
  return address;
}

export const changeLease = async (lab: Lab, host: Host): Promise<void> =>
  host.renumber(await lease(lab, host, MEMBER_NET));

/**
 * Adds an interface and keeps the present ones. On the same network the host prefers it, as it prefers a cable to Wi-Fi.
 * @param network another one, as of a VPN
 */
export async function plugCable(lab: Lab, host: Host, network = MEMBER_NET): Promise<void> {
  const address = await lease(lab, host, network);
  const device = `cable${address.split('.').at(-1)}`;
  const ip = (ns: string, ...commands: string[]) =>
    must('ip', ['-n', ns, '-batch', '-'], { input: `${commands.join('\n')}\n` });
  await ip(
    lab.ns,
    `link add ${device} type veth peer name ${device} netns ${host.ns}`,
    `link set ${device} master members up`,
    `address replace ${network}.1/24 dev members`,
  );
  await ip(
    host.ns,
    `address add ${address}/24 dev ${device} noprefixroute`,
    `link set ${device} up`,
    `route prepend ${network}.0/24 dev ${device} src ${address} proto static`,
  );
  host.address = address;
  host.sshAddress = address;
}

/** Installs Debian 13's etcd packages, which restart the service. */
export async function upgradePackage(host: Host): Promise<void> {
  const { debs = '' } = await etcdBinaries('3.5');
  for (const name of await readdir(debs))
    if (name.endsWith('.deb')) await host.write(`/var/tmp/debs/${name}`, await readFile(join(debs, name)));
  await host.sh('dpkg --force-confold -i /var/tmp/debs/*.deb && rm -r /var/tmp/debs', { timeoutMs: 180_000 });
}

export const loseData = (host: Host): Promise<string> => host.sh('systemctl stop etcd; rm -r /var/lib/etcd/*/member');

/** The arguments of the wizard's commands that stand on lines of their own. */
export const listPrinted = (output: string): string[][] =>
  [...output.matchAll(/^[\s$]*etcd-wizard (.+)$/gm)].map(([, line = '']) => line.trim().split(' '));

export const formatMove = (hosts: readonly Host[]): string[] => [
  ...['member', 'update', 'homelab'],
  ...hosts.flatMap(({ name, address }) => ['--address', `${name}=${address}`]),
];
