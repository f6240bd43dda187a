/** IP addresses as certificates hold them: 4 or 16 bytes. */
import { isIP, SocketAddress } from 'node:net';
import { memoizeRecent } from '../base/memoize.ts';

/**
 * Parses an address. IPv4 written as IPv6 (`::ffff:10.0.0.1`) becomes four bytes, as in Go's `net.IP.To4`.
 * @returns undefined for anything else, an address with a zone (`fe80::1%eth0`) too
 */
export function parseIp(text: string): Buffer | undefined {
  // As in `isIP`, the family is 4, 6, or 0 for text that is no address.
  const family = text.includes('%') ? 0 : isIP(text);
  if (family === 0) return undefined;
  if (family === 4) return Buffer.from(text.split('.').map(Number));
  // The last 32 bits may be written as IPv4.
  const hexOnly = text.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, ...octets: string[]) => {
    const [a = 0, b = 0, c = 0, d = 0] = octets.slice(0, 4).map(Number);
    return `${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`;
  });
  const [head = '', tail] = hexOnly.split('::');
  const splitGroups = (part: string) => (part === '' ? [] : part.split(':'));
  const left = splitGroups(head);
  const right = tail === undefined ? [] : splitGroups(tail);
  const zeros = new Array<string>(8 - left.length - right.length).fill('0');
  const bytes = Buffer.from([...left, ...zeros, ...right].map((group) => group.padStart(4, '0')).join(''), 'hex');
  return bytes.subarray(0, 12).equals(IPV4_MAPPED_PREFIX) ? bytes.subarray(12) : bytes;
}

const IPV4_MAPPED_PREFIX = Buffer.from('00000000000000000000ffff', 'hex');

/** Formats 4 or 16 bytes, IPv6 in its shortest form; undefined for any other length. */
export function formatIp(bytes: Uint8Array): string | undefined {
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.length !== 16) return undefined;
  const hex = Buffer.from(bytes).toString('hex').match(/.{4}/g) ?? [];
  return new SocketAddress({ address: hex.join(':'), family: 'ipv6' }).address;
}

/**
 * Gives every spelling of an address the same form, so that strings can be compared. Any other text is returned
 * unchanged. The results are cached, because a plan compares the addresses of all pairs of hosts.
 */
export const normalizeIp = memoizeRecent(1000, (text: string): string => {
  const bytes = parseIp(text);
  return (bytes && formatIp(bytes)) ?? text;
});

/** `1.11.0.10.in-addr.arpa` of 10.0.11.1, nibbles of `ip6.arpa` for IPv6 (RFC 3596). */
export function formatReverseName(address: string): string {
  const bytes = parseIp(address);
  if (bytes?.length === 16) return `${bytes.toString('hex').split('').reverse().join('.')}.ip6.arpa`;
  return `${[...(bytes ?? [])].reverse().join('.')}.in-addr.arpa`;
}

export const isLoopback = (address: string): boolean => address === '::1' || address.startsWith('127.');
