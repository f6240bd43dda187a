/** Recognizes and trims single words in a list of hosts: addresses, logins, zones and network interfaces. */
import { isIP } from 'node:net';

/** Ports of etcd. In a list of its URLs they say nothing about SSH. */
const ETCD_PORTS = ['2379', '2380'];

/** Logins that systems for servers and single-board computers create. */
const USUAL_LOGINS = new Set([
  ...['root', 'admin', 'pi', 'ubuntu', 'debian', 'alpine', 'armbian', 'dietpi', 'orangepi', 'rock', 'odroid'],
  ...['ec2-user', 'cloud-user', 'centos', 'rocky', 'almalinux', 'fedora', 'opensuse', 'core', 'vagrant', 'ansible'],
]);

export const isUsualLogin = (word: string): boolean => USUAL_LOGINS.has(word.toLowerCase());

export const isZoneName = (word: string): boolean => /^(az|zone|rack|dc|room|site)[-_]?\w{1,8}$/i.test(word);

/** An IP address, also a mistyped one such as 10.0.11.999. */
export const isAddressLike = (word: string): boolean => isIP(word) !== 0 || /^\d+(\.\d+)+$/.test(word);

/** A MAC address, also with the dashes of Windows, with which it looks like a name. */
export const isHardwareAddress = (word: string): boolean => /^[\da-f]{1,2}([:-][\da-f]{1,2}){5}$/i.test(word);

/**
 * Removes what people copy with an address: quotes, `https://`, a path, `/24`, the full stop behind a DNS name. The
 * address of a whole network keeps its `/24`, because it is no host.
 */
export function trimAddress(word: string): string {
  const plain = word
    .trim()
    .replace(/^["'(<]+/, '')
    .replace(/(?<!["')>])["')>]+$/, '');
  const [, scheme = '', rest = ''] = /^([a-z]+:\/\/)?(.*)$/is.exec(plain) ?? [];
  if (scheme === '' && /\.0\/\d+$/.test(rest)) return rest;
  const host = rest.replace(/\/.*$/s, '').replace(/\.$/, '');
  const [, target = host, port = ''] = /^([^:]*|\[[^\]]*\]):(\d*)$/.exec(host) ?? [];
  // The port of etcd or of a web URL is dropped. Any other port is kept, as the port for SSH.
  return ETCD_PORTS.includes(port) || /^https?:/i.test(scheme) ? target : host;
}

/**
 * Finds the IP addresses in a text, each once, with their offsets: `(10.0.11.1)`, `v2:10.0.11.1:3300/0`. It skips
 * networks, MAC addresses and version numbers.
 */
export function findAddresses(text: string): { address: string; start: number; end: number }[] {
  const found = new Map<string, { address: string; start: number; end: number }>();
  const candidates = [
    // Four numbers that are not part of a longer word, as they are in v1.2.3.4, 1.2.3.4.5 or 1.2.3.4-1.
    ...text.matchAll(/(?<![\w.-])\d{1,3}(?:\.\d{1,3}){3}(?!\.?[\w]|-\d|\/\d+\.)/g),
    // The second pattern finds IPv6 addresses. Eight pairs of hex digits are a client ID or an InfiniBand address
    // instead.
    ...[...text.matchAll(/(?<![\w:.-])[\da-f:]{2,39}(?![\w:.])/gi)].filter(
      ([word]) => !/^[\da-f]{2}(?::[\da-f]{2}){7}$/i.test(word),
    ),
  ];
  for (const { 0: address, index: start } of candidates) {
    const end = start + address.length;
    // For example 10.0.11.0/24 or fd00::/64.
    const isNetwork = /[.:]0?$/.test(address) && /^\/\d/.test(text.slice(end, end + 2));
    // An invalid IPv4 address, such as 10.0.11.999, is kept so that the typo gets reported.
    if ((isIP(address) !== 0 || address.includes('.')) && !isNetwork && !found.has(address))
      found.set(address, { address, start, end });
  }
  return [...found.values()].sort((a, b) => a.start - b.start);
}

/** Settings of programs: `pi1.ip`, `module.pi1.private_ip`, and `pi1.vm.network` of Vagrant. */
const SETTING =
  /^(?:[\w.-]*\.)?([\w-]+)\.(?:ip(?:v?[46])?|addr(?:ess)?|\w+_ip(?:_address)?|ansible_host|vm\.network)$/i;

/** The host's name in the name of a setting; any other word stays as it is. */
export const trimSetting = (word: string): string => SETTING.exec(word)?.[1] ?? word;

/** Addresses with the interface in parentheses after each: `10.0.11.1 (eth0)`. */
export const findLabeledAddresses = (text: string): { address: string; label?: string }[] =>
  findAddresses(text).map(({ address, end }) => ({
    address,
    label: /^(?:\/\d+)?\s*\(([\w.-]{1,15})\)/.exec(text.slice(end, end + 30))?.[1],
  }));

/** A network interface, which some programs print under "Name". */
export const isInterface = (word: string): boolean =>
  /^(?:(?:eth|nic|wlan|wg|cni|tailscale|br|veth|vnet|virbr|vmbr|bond|tap|tun|docker|lo)\d*|(?:en|wl)[opsx]\w*\d|br-\w+)$/i.test(
    word,
  );

export const splitValues = (text: string): string[] => text.split(/[\s,;|+]+/).filter((each) => each !== '');
