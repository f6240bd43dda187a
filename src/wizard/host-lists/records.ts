/** Hosts described by named values: columns of a table, variables of an inventory, fields of a document. */
import { isIP } from 'node:net';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { FIELD_TITLES, type ListField } from './titles.ts';
import type { ListedHost } from './types.ts';
import { findAddresses, isAddressLike, isInterface, trimAddress } from './words.ts';

/** Values by title, see {@link normalizeTitle}. */
export type HostRecord = Readonly<Record<string, string>>;

/** The first value of a field that is usable; Ansible's templates have no value before it runs. */
const readField = (record: HostRecord, field: ListField, isFine = (_value: string) => true): string | undefined =>
  FIELD_TITLES[field]
    .map((title) => record[title]?.trim() ?? '')
    .find((each) => each !== '' && !each.includes('{{') && isFine(each));

export const readGroups = (record: HostRecord): string[] => splitValues(readField(record, 'groups') ?? '');

/** The address is empty if the record has none. */
export function toListedHost(record: HostRecord): ListedHost {
  const title = readField(record, 'name', (value) => isIP(trimAddress(value)) === 0 && !isInterface(value));
  const dnsNames = [...splitValues(readField(record, 'dnsNames') ?? ''), title ?? '']
    .map(trimAddress)
    .filter((each) => each.includes('.') && isDnsName(each));
  const isTarget = (value: string) => isIP(trimAddress(value)) !== 0 || isDnsName(trimAddress(value));
  // KubeKey connects to `address` where there is also an internal one.
  const login = readField(record, 'login', isTarget) ?? [record.address ?? ''].find((each) => isIP(each) !== 0);
  const ownText = readField(record, 'address', (value) => pickAddress(value) !== undefined) ?? '';
  const own = pickAddress(ownText);
  const named = readField(record, 'name', (value) => isIP(trimAddress(value)) !== 0);
  const alias = readField(record, 'address', (value) => value.includes('.') && isDnsName(trimAddress(value)));
  // It is returned for its error: the host's name may resolve to another address than the one that was meant.
  const mistyped = readField(record, 'login', isAddressLike);
  const address = own ?? trimAddress(login ?? named ?? mistyped ?? alias ?? dnsNames[0] ?? title ?? '');
  const ssh = {
    host: login === undefined || trimAddress(login) === address ? undefined : trimAddress(login),
    user: readField(record, 'user') ?? /^([^@\s]+)@/.exec(ownText)?.[1],
    port: readPort(readField(record, 'port', (value) => /^\d[\d.,' ]*$/.test(value))),
    identityFile: readField(record, 'identityFile'),
    jump: readField(record, 'jump'),
  };
  return {
    name: title === undefined ? undefined : toMemberName(title),
    address,
    dnsNames: address.includes('.') && isDnsName(address) ? [address, ...dnsNames] : dnsNames,
    zone: readField(record, 'zone'),
    ssh,
  };
}

/** Spreadsheets write 2222 as "2222.0", "2222,00" or "2,222". Any other number is returned as NaN, for its error. */
const readPort = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text.replace(/[.,]0{1,2}$/, '').replace(/^(\d{1,2})[.,' ](\d{3})$/, '$1$2'));

const splitValues = (text: string): string[] => text.split(/[\s,;|+]+/).filter((each) => each !== '');

/** Some lists give the IPv4 and the IPv6 address of a host in one value. A mistyped address is returned for its error. */
function pickAddress(text: string): string | undefined {
  const mistyped = splitValues(text).find((each) => /^\d+(\.\d*)+$/.test(each));
  return findAddresses(text)[0]?.address ?? mistyped;
}

/** "Pi 2 (Küche)" becomes Pi-2-Kuche; undefined if nothing is left, or a letter is damaged. */
function toMemberName(given: string): string | undefined {
  if (given.includes('\ufffd')) return undefined;
  const title = given.replace(/<[^<>]*>|&[a-z]+;/gi, ' ').trim();
  const [word = ''] = isDnsName(trimAddress(title)) ? title.split('.') : [title];
  const name = word
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .replace(/^[-._]+|[-._]+$/g, '');
  return MEMBER_NAME.test(name) ? name : undefined;
}
