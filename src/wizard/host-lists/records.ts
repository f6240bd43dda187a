/**
 * Turns records into hosts. A record has the values of one host by their titles: a row of a table, the variables of an
 * inventory, or the fields of a YAML object. titles.ts says which titles mean name, address, user and so on.
 */
import { isIP } from 'node:net';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import { removeAccents } from '../../base/remove-accents.ts';
import { isDnsName, isUnspecified, MEMBER_NAME } from '../../profile/names.ts';
import { isPublicAddress } from './addresses.ts';
import { compareRecords } from './differences.ts';
import { isEvidenceTitle, isStateTitle, readEvidence } from './evidence.ts';
import { IGNORED_PROXY } from './notes.ts';
import { FIELD_TITLES, findField, isAddressTitle, type ListField, normalizeTitle } from './titles.ts';
import type { Evidence, ListEntry, ListedAddress, ListedHost } from './types.ts';
import { findAddresses, findLabeledAddresses, isAddressLike, isInterface, splitValues, trimAddress } from './words.ts';

/** Values by title, see {@link normalizeTitle}. */
export type HostRecord = Readonly<Record<string, string>>;

/** Reads a field by its most specific title that has a usable value. Ansible's `{{ … }}` templates are not usable. */
const readField = (record: HostRecord, field: ListField, isUsable = (_value: string) => true): string | undefined =>
  FIELD_TITLES[field]
    .map((title) => record[title]?.trim() ?? '')
    .find((each) => each !== '' && !each.includes('{{') && isUsable(each));

/** Skips values that only stand under a name's title: addresses, interfaces, and the number in a "machine" column. */
export const readName = (record: HostRecord): string | undefined =>
  readField(
    record,
    'name',
    (value) =>
      isIP(trimAddress(value)) === 0 && !isInterface(value) && !(value === record.machine && /^\d+$/.test(value)),
  );

/** `ssh: { address, user }` becomes `sshaddress`, `sshuser`. */
export function flatten(item: Readonly<Record<string, unknown>>, prefix = '', depth = 0): HostRecord {
  const values = Object.entries(item).flatMap(([key, value]): [string, string][] =>
    isObject(value) && depth < 2
      ? Object.entries(flatten(value, prefix + key, depth + 1))
      : [[normalizeTitle(prefix + key), toText(value)]],
  );
  return Object.fromEntries(values);
}

const toText = (value: unknown): string => {
  if (Array.isArray(value)) return value.map(toText).join(',');
  return value === null || typeof value === 'object' ? '' : String(value);
};

export interface ListedRecord extends Evidence {
  record: HostRecord;
  line?: number;
}

/** Titles that may name the hypervisor or DHCP server of all hosts, instead of the host itself. */
const SERVER_TITLES = ['server', 'node', 'machine', 'host'];

/** Titles to ignore: a name or an address that all hosts have, such as a group's `bind_address`, identifies none of them. */
function listSharedTitles(records: readonly HostRecord[]): string[] {
  const [first] = records;
  if (first === undefined || records.length === 1) return [];
  const isShared = (title: string) => records.every((record) => record[title] === first[title]);
  // The first record stands for all. If only one of its titles holds an address, that title stays even if it is shared.
  const titlesWithAddress = Object.keys(first).filter((title) => findAddresses(first[title] ?? '').length > 0);
  const canSpareAddress = titlesWithAddress.length > 1;
  const addressTitles = canSpareAddress ? titlesWithAddress.filter((title) => findField(title) === 'address') : [];
  return [...SERVER_TITLES, ...addressTitles].filter(isShared);
}

export function toEntries(records: readonly ListedRecord[]): ListEntry[] {
  const sharedTitles = listSharedTitles(records.map(({ record }) => record));
  const blanks = Object.fromEntries(sharedTitles.map((title) => [title, '']));
  const compared = compareRecords(records);
  return records.map(({ record, ...others }, index) =>
    toEntry({ ...others, ...compared[index], record: { ...record, ...blanks } }),
  );
}

function toEntry({ record, line: lineNumber, groups = [], ...evidenceFromReader }: ListedRecord): ListEntry {
  const { host, addresses } = toListedHost(record);
  // The values that tell what the device is and whether it is up, such as its OS, vendor, MAC address or state.
  const descriptions = Object.entries(record).flatMap(([title, text]) => (isEvidenceTitle(title) ? [text] : []));
  const roles = (readField(record, 'groups') ?? '').split(/[,;|+]/).map((each) => each.trim());
  const evidence = readEvidence([...descriptions, record.online === 'false' ? 'offline' : ''].join(' '));
  return {
    host,
    lineNumber,
    evidence: { ...evidence, addresses, groups: [...roles.filter(Boolean), ...groups], ...evidenceFromReader },
    // A name without a letter, such as a row number, is no loss. U+FFFD is a letter that a wrong encoding has damaged.
    hasUnusableName: host.name === undefined && /[\p{L}\ufffd]/u.test(readName(record) ?? ''),
    note: describeIgnored(record, host),
  };
}

function describeIgnored(record: HostRecord, { ssh = {} }: ListedHost): string | undefined {
  if (ssh.jump === undefined && /proxy(?:command|jump)|(?:^|\s)-J/i.test(readSshArguments(record)))
    return IGNORED_PROXY;
  return ssh.port === undefined && hasServicePort(record)
    ? t`Port ${readPort(record.port)} in the list belongs to another service, so it is not used for SSH.`
    : undefined;
}

/** etcd, Kubernetes, web servers, databases, metrics, Consul and Proxmox. */
const SERVICE_PORTS = [2379, 2380, 2381, 4001, 6443, 80, 8080, 8443, 3306, 5432, 6379, 9090, 9100, 8301, 8500, 8006];

/**
 * Whether the record's port is that of a service instead of SSH. A program that reports its hosts' state prints its own
 * port, so in such a list a port counts as SSH's only if it contains "22".
 */
function hasServicePort(record: HostRecord): boolean {
  const port = readPort(record.port) ?? 0;
  return (
    SERVICE_PORTS.includes(port) || (port > 0 && !`${port}`.includes('22') && Object.keys(record).some(isStateTitle))
  );
}

const readSshArguments = (record: HostRecord): string =>
  `${record.ansiblesshcommonargs ?? ''} ${record.ansiblesshextraargs ?? ''} ${record.proxycommand ? `ProxyCommand ${record.proxycommand}` : ''}`;

/** A single jump host, from a field of its own or from arguments for ssh. */
function readJump(record: HostRecord): string | undefined {
  const options = readSshArguments(record).replace(/["']/g, ' ');
  const [, proxyJump] = /(?:ProxyJump[= ]|(?:^|\s)-J)\s*([\w.@:-]+)(?:\s|$)/i.exec(options) ?? [];
  // In `ProxyCommand ssh -W %h:%p`, the jump host may stand before or after -W.
  const [, hostBeforeFlag, hostAfterFlag] =
    /ProxyCommand[= ]\s*ssh (?:-q )?(?:(\w[\w.@-]*) (?:-q )?)?-W %h:%p(?: -q)?(?: (\w[\w.@-]*))?\s*(?:-o|$)/i.exec(
      options,
    ) ?? [];
  // These titles are k0sctl's `ssh: { bastion: { address, user, port } }` after `flatten`.
  const { sshbastionaddress: address, sshbastionuser: user, sshbastionport: port } = record;
  const bastion = address && `${user ? `${user}@` : ''}${address}${port ? `:${port}` : ''}`;
  return readField(record, 'jump') ?? proxyJump ?? hostBeforeFlag ?? hostAfterFlag ?? (bastion || undefined);
}

/** The whole value of the field for etcd's address. It may hold several addresses, or a user before an "@". */
const readEtcdAddressField = (record: HostRecord): string =>
  readField(record, 'address', (value) => pickAddress(value) !== undefined) ?? '';

function readSshAddress(record: HostRecord): string | undefined {
  const isIpOrDnsName = (value: string) => isIP(trimAddress(value)) !== 0 || isDnsName(trimAddress(value));
  const loginAddress = readField(record, 'login', isIpOrDnsName);
  if (loginAddress !== undefined) return loginAddress;
  // Two titles of etcd's address serve SSH too, since etcd may get a private address from a more specific title.
  // KubeKey, for one, has the address for SSH under the title "address".
  if (isIP(record.address ?? '') !== 0) return record.address;
  return isPublicAddress(record.ipv4 ?? '') ? record.ipv4 : undefined;
}

/** An IP address in the name's column, as in an inventory that lists its hosts by address. */
const readAddressAsName = (record: HostRecord): string | undefined =>
  readField(record, 'name', (value) => isIP(trimAddress(value)) !== 0);

/** The host's address as the record states it: the one for etcd, or else the first substitute that the record has. */
function readStatedAddress(record: HostRecord): string | undefined {
  const etcdAddress = pickAddress(readEtcdAddressField(record));
  if (etcdAddress !== undefined) return etcdAddress;
  const substitute =
    readSshAddress(record) ??
    readAddressAsName(record) ??
    // A mistyped address for SSH is kept so that it is reported. Falling back to a name could lead to a different host.
    readField(record, 'login', isAddressLike) ??
    // A DNS name in the field for etcd's address.
    readField(record, 'address', (value) => value.includes('.') && isDnsName(trimAddress(value))) ??
    // The host's name in an Ansible inventory, which is what Ansible connects to.
    record.inventoryhostname;
  return substitute === undefined ? undefined : trimAddress(substitute);
}

/**
 * Chooses the host's address: the stated one, else the first under a title that suggests an address, else `fallbackName`.
 * @returns also the `candidates` that addresses.ts ranks, which include the chosen address
 */
function chooseAddress(record: HostRecord, fallbackName: string): { hostAddress: string; candidates: ListedAddress[] } {
  const statedAddress = readStatedAddress(record);
  // Even an unknown title may suggest an address, such as "Storage IP".
  const suggestedAddresses = Object.entries(record).flatMap(([title, text]) =>
    isAddressTitle(title) ? findLabeledAddresses(text) : [],
  );
  const hostAddress = statedAddress ?? trimAddress(suggestedAddresses[0]?.address ?? fallbackName);

  const primary =
    statedAddress === undefined
      ? suggestedAddresses
      : findLabeledAddresses(readEtcdAddressField(record)).filter((each) => !isUnspecified(each.address));
  // A public address may have a private alternative in any other column.
  const alternatives = isPublicAddress(hostAddress) ? listAddressesUnderUnknownTitles(record) : [];
  const secondary = [...suggestedAddresses, ...alternatives].map((each) => ({ ...each, isSecondary: true }));
  return { hostAddress, candidates: [...primary, { address: hostAddress }, ...secondary] };
}

const listAddressesUnderUnknownTitles = (record: HostRecord): ListedAddress[] =>
  Object.entries(record).flatMap(([title, text]) =>
    findField(title) === undefined && /^\d/.test(text) ? findLabeledAddresses(text) : [],
  );

/** The settings for SSH. Their `host` is set only if it differs from `hostAddress`. */
function readSshSettings(record: HostRecord, hostAddress: string): ListedHost['ssh'] {
  // Ansible connects to a host that its inventory lists by address, even if a variable gives etcd another one.
  const isFromInventory = record.inventoryhostname !== undefined;
  const target = readSshAddress(record) ?? (isFromInventory ? readAddressAsName(record) : undefined);
  // The pattern accepts a number as a spreadsheet may write it, such as "2,222". See `readPort`.
  const port = readPort(readField(record, 'port', (value) => /^\d[\d.,' ]*$/.test(value)));
  return {
    host: target === undefined || trimAddress(target) === hostAddress ? undefined : trimAddress(target),
    user: readField(record, 'user') ?? /^([^@\s]+)@/.exec(readEtcdAddressField(record))?.[1],
    // A service's port is dropped. A port from a title that is specific to SSH stays.
    port: hasServicePort(record) && port === readPort(record.port) ? undefined : port,
    identityFile: readField(record, 'identityFile'),
    jump: readJump(record),
  };
}

/** The host's address is empty if the record has neither an address nor a name. */
function toListedHost(record: HostRecord): { host: ListedHost; addresses: ListedAddress[] } {
  const listedName = readName(record);
  const isDottedName = (text: string) => text.includes('.') && isDnsName(text);
  const dnsNames = [...splitValues(readField(record, 'dnsNames') ?? ''), listedName ?? '']
    .map(trimAddress)
    .filter(isDottedName);
  const { hostAddress, candidates } = chooseAddress(record, dnsNames[0] ?? listedName ?? '');
  const host = {
    name: listedName === undefined ? undefined : toMemberName(listedName),
    address: hostAddress,
    dnsNames: isDottedName(hostAddress) ? [hostAddress, ...dnsNames] : dnsNames,
    zone: readField(record, 'zone'),
    ssh: readSshSettings(record, hostAddress),
  };
  return { host, addresses: candidates };
}

/**
 * Spreadsheets write 2222 as "2222.0", "2222,00" or "2,222". Invalid text becomes NaN, which validation reports later.
 */
const readPort = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text.replace(/[.,]0{1,2}$/, '').replace(/^(\d{1,2})[.,' ](\d{3})$/, '$1$2'));

/**
 * Picks the first address of a value that may have several. A mistyped one is returned too, so that it gets reported.
 */
function pickAddress(text: string): string | undefined {
  const mistyped = splitValues(text).find((each) => /^\d+(\.\d*)+$/.test(each));
  const [found] = findAddresses(text);
  // `bind_address=0.0.0.0` names no address.
  return found !== undefined && isUnspecified(found.address) ? undefined : (found?.address ?? mistyped);
}

/** "Pi 2 (Küche)" becomes Pi-2-Kuche; undefined if nothing is left, or a letter is damaged. */
function toMemberName(given: string): string | undefined {
  if (given.includes('\ufffd')) return undefined;
  // Removes HTML tags and entities, such as <b> and &nbsp;.
  const title = given.replace(/<[^<>]*>|&[a-z]+;/gi, ' ').trim();
  const [word = ''] = isDnsName(trimAddress(title)) ? title.split('.') : [title];
  const name = removeAccents(word)
    .replace(/[^A-Za-z0-9._-]+/g, '-')
    .replace(/^[-._]+|(?<![-._])[-._]+$/g, '');
  // Of a name in another script, only its number would be left.
  if (/\p{L}/u.test(word) && !/[a-z]/i.test(name)) return undefined;
  return MEMBER_NAME.test(name) ? name : undefined;
}
