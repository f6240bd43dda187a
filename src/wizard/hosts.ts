/** Validates, formats and edits the hosts in the wizard's host list. */

import { isIP } from 'node:net';
import { cleanLine, isHostile } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { isDnsName, isUnspecified, LOGIN_NAME, MEMBER_NAME } from '../profile/names.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { trimAddress } from './host-lists/words.ts';
import type { HostAnswer, HostField } from './types.ts';

/** A value or an error message. After a failure with an unresolved DNS name, the caller resolves it and tries again. */
export type Result<T> = { ok: true; value: T } | { ok: false; message: string; unresolvedName?: string };
export const succeed = <T>(value: T): Result<T> => ({ ok: true, value });
export const fail = (message: string): Result<never> => ({ ok: false, message });

/** User input in an error message: one line of at most 40 characters with visible escapes. */
export const abbreviate = (text: string): string => {
  const line = cleanLine(text);
  return line.length > 40 ? `${line.slice(0, 39)}…` : line;
};

/** Separated by spaces, commas or semicolons. */
export const splitWords = (text: string): string[] => text.split(/[\s,;]+/).filter((word) => word !== '');

/** Messages about hosts do not quote what was typed: it may be a password that was pasted by mistake. */
export const NAME_EXPECTED = t`Invalid name: use letters, digits, "-" and ".".`;
export const HOSTILE = t`This contains a control or invisible character.`;
const LOGIN_EXPECTED = t`This is not a valid login name.`;
const PORT_EXPECTED = t`The port must be between 1 and 65535.`;

/** @returns why other hosts could not reach etcd at this address; undefined if they can */
export function validateAddress(address: string): string | undefined {
  if (address === '') return t`An address is missing: type one, such as 10.0.11.1 or pi@10.0.11.1.`;
  if (address.includes('%')) return t`This address has a zone index; etcd needs an address that every host can reach.`;
  if (isIP(address) === 0) {
    if (/^[\d.]+$/.test(address)) return t`Invalid IPv4 address: expected four numbers from 0 to 255.`;
    if (/^[\d.,]+$/.test(address)) return t`This address has a comma instead of a dot.`;
    if (isDnsName(address)) return t`etcd needs an IP address, such as 10.0.11.1, not a name.`;
    return t`Expected an IP address, such as 10.0.11.1 or fd00::11.`;
  }
  if (isUnspecified(address) || address.startsWith('0.'))
    return t`"${address}" means all addresses; type the one that other hosts can reach.`;
  if (/^127\.|^(0*:)+0*1$/.test(address))
    return t`"${address}" works only on the host itself; type its network address.`;
  if (/^169\.254\.|^fe[89ab]/i.test(address))
    return t`"${address}" is a link-local address, which may change; give the host a static one.`;
  // Multicast, reserved and broadcast addresses.
  if (/^(22[4-9]|2[3-5]\d)\.|^ff/i.test(address)) return t`"${address}" is not the address of a single host.`;
  return undefined;
}

export function pickFreeName(hosts: readonly HostAnswer[], reserved: readonly string[] = []): string {
  const taken = new Set([...hosts.map(({ name }) => name), ...reserved].map((name) => name.toLowerCase()));
  let number = hosts.length + 1;
  while (taken.has(`pi${number}`)) number += 1;
  return `pi${number}`;
}

export function findClash(host: HostAnswer, others: readonly HostAnswer[]): string | undefined {
  const sameName = others.find((each) => each.name.toLowerCase() === host.name.toLowerCase());
  if (sameName) return t`There is already a host named ${sameName.name} (${sameName.address}).`;
  const sameAddress = others.find((each) => each.address.toLowerCase() === host.address.toLowerCase());
  return sameAddress && t`${host.address} is already used by ${sameAddress.name}.`;
}

export const isZone = (text: string): boolean => text !== '' && text.length <= 63;
export const ZONE_EXPECTED = t`A zone is a short name such as az1.`;

/** `parseHosts` reads the result as the same host. */
export function formatHost(host: HostAnswer): string {
  const zone = host.zone !== undefined && /^\S+$/.test(host.zone) ? [`zone=${host.zone}`] : [];
  return [`${host.name}=${formatLogin(host)}`, ...host.dnsNames, ...zone].join(' ');
}

/** `user@address:port` without missing parts. */
export function formatLogin({ address, ssh }: Pick<HostAnswer, 'address' | 'ssh'>): string {
  const user = ssh.user === undefined ? '' : `${ssh.user}@`;
  if (ssh.port === undefined) return `${user}${address}`;
  return `${user}${isIP(address) === 6 ? `[${address}]` : address}:${ssh.port}`;
}

/** Formats the host's SSH login with a different user, as the text for the field "log in as". */
export const formatOtherUser = ({ address, ssh: { host = address, port } }: HostAnswer, user: string): string =>
  formatLogin({ address: host, ssh: { user, port } });

export function formatHostField(host: HostAnswer, field: HostField): string {
  if (field === 'dnsNames') return host.dnsNames.join(' ');
  if (field === 'ssh') return formatLogin({ ...host, address: host.ssh.host ?? host.address });
  return host[field] ?? '';
}

export function editHost(
  hosts: readonly HostAnswer[],
  index: number,
  field: HostField,
  text: string,
): Result<HostAnswer[]> {
  const host = hosts[index];
  if (host === undefined) return fail(t`No such host.`);
  const changed = changeField(host, field, text.trim());
  if (!changed.ok) return changed;
  const clash = findClash(
    changed.value,
    hosts.filter((_, other) => other !== index),
  );
  return clash === undefined ? succeed(hosts.with(index, changed.value)) : fail(clash);
}

/** A host's fields, in the order in which the wizard asks for them. */
export const HOST_FIELDS: readonly { field: HostField; label: string; placeholder: string }[] = [
  { field: 'name', label: t`name`, placeholder: t`member name, e.g. pi1` },
  { field: 'address', label: t`address`, placeholder: t`where etcd listens, e.g. 10.0.11.1` },
  { field: 'ssh', label: t`log in as`, placeholder: t`user@host:port; blank uses ~/.ssh/config` },
  { field: 'dnsNames', label: t`DNS names`, placeholder: t`none; e.g. pi1.home` },
  { field: 'zone', label: t`zone`, placeholder: t`none; e.g. az1, if hosts fail together` },
];

/** Identifies a host for the "probe", the wizard's SSH connection test. Only address and login affect that test. */
export const getProbeKey = ({ address, ssh }: Pick<HostAnswer, 'address' | 'ssh'>): string =>
  JSON.stringify([address, ssh]);

/** With another address or login it may be another host, so the results of the connection test no longer apply. */
const clearProbeResults = ({
  ca: _ca,
  arch: _arch,
  addresses: _addresses,
  etcd: _etcd,
  hostname: _hostname,
  hasKubelet: _hasKubelet,
  hasDataDisk: _hasDataDisk,
  member: _member,
  ...host
}: HostAnswer): HostAnswer => host;

function changeField(host: HostAnswer, field: HostField, text: string): Result<HostAnswer> {
  if (isHostile(text)) return fail(HOSTILE);
  switch (field) {
    case 'name':
      return MEMBER_NAME.test(text)
        ? succeed({ ...host, name: text, isUnnamed: undefined })
        : fail(t`Invalid member name: use letters, digits, "-", "_" and ".".`);
    case 'address': {
      const address = trimAddress(text);
      const problem = validateAddress(address);
      return problem === undefined ? succeed({ ...clearProbeResults(host), address }) : fail(problem);
    }
    case 'dnsNames': {
      const names = splitWords(text).map(trimAddress);
      return names.every(isDnsName)
        ? succeed({ ...host, dnsNames: [...new Set(names)] })
        : fail(t`Expected a DNS name, such as pi1.home.`);
    }
    case 'zone':
      return isZone(text) || text === ''
        ? succeed({ ...host, zone: text === '' ? undefined : text })
        : fail(ZONE_EXPECTED);
    case 'ssh':
      return changeSsh(host, text);
  }
}

/** SSH may use another name or address than etcd. */
function changeSsh(host: HostAnswer, text: string): Result<HostAnswer> {
  const login = parseLogin(text);
  if (!login.ok) return login;
  const { target, ...ssh } = login.value;
  if (target !== '' && isIP(target) === 0 && !isDnsName(target))
    return fail(t`Expected an SSH login, such as pi@pi1.lan:22.`);
  const { host: _host, user: _user, port: _port, ...kept } = host.ssh;
  const sshHost = target === '' || target === host.address ? {} : { host: target };
  return succeed({ ...clearProbeResults(host), ssh: { ...kept, ...sshHost, ...ssh } });
}

/** `[user@]target[:port]`; IPv6 needs brackets before a port. */
export function parseLogin(text: string): Result<{ target: string; user?: string; port?: number }> {
  const at = text.lastIndexOf('@');
  const rest = text.slice(at + 1);
  const [, bracketed, plain, port] = /^(?:\[([^\]]*)\]|([^:]*))(?::([^:]*))?$/.exec(rest) ?? [];
  const user = text.slice(0, at);
  if (at >= 0 && !LOGIN_NAME.test(user)) return fail(LOGIN_EXPECTED);
  if (port !== undefined && !(/^\d{1,5}$/.test(port) && Number(port) >= 1 && Number(port) <= 65535))
    return fail(PORT_EXPECTED);
  return succeed({
    target: bracketed ?? plain ?? rest,
    ...(at >= 0 && { user }),
    ...(port !== undefined && { port: Number(port) }),
  });
}

/** @returns why SSH cannot use these values from a list; undefined if it can */
export function validateSsh({ host = '', user, port = 22, identityFile = '', jump = '' }: HostAnswer['ssh']) {
  if (user !== undefined && !LOGIN_NAME.test(user)) return LOGIN_EXPECTED;
  if (!Number.isInteger(port) || port < 1 || port > 65535) return PORT_EXPECTED;
  // ssh would read a leading "-" as an option.
  const isUnsafe = [host, identityFile, jump].some((each) => each.startsWith('-') || isHostile(each));
  return isUnsafe ? t`This SSH setting is not allowed here.` : undefined;
}

/** Leaves out what the connection test found. */
export const toProfileHost = (host: HostAnswer): ProfileFile['hosts'][number] => ({
  name: host.name,
  address: host.address,
  ...(host.dnsNames.length > 0 && { dnsNames: host.dnsNames }),
  ...(host.zone !== undefined && { zone: host.zone }),
  ...(Object.values(host.ssh).some((value) => value !== undefined) && { ssh: host.ssh }),
});
