/** Turns a change into edits in the program's own syntax. */

import { posix } from 'node:path';
import { groupBy } from '../../../base/group.ts';
import { unique } from '../../../base/unique.ts';
import { type ClientFileRole, FILE_ROLES } from '../evidence.ts';
import type { ClientChange, ClientEndpoint, ClientLimits } from '../types.ts';
import {
  type AddressChange,
  type ConfiguredAddress,
  changeAddresses,
  formatAddress,
  replaceValue,
} from './addresses.ts';
import { followMounts } from './files.ts';
import {
  findField,
  isInline,
  type Rules,
  type Scheme,
  type Section,
  type SettingPair,
  type Source,
  type Splice,
} from './source.ts';

export interface ConnectionSettings {
  source: Source;
  section: Section;
  rules: Rules;
  limits: ClientLimits;
  targets: { address: ConfiguredAddress; endpoint: ClientEndpoint }[];
  /** The scheme that the program would use, given the one that is written and further files. */
  getScheme(written: Scheme | undefined, added?: ClientChange): Scheme;
}

const getStyle = (key: string): Section['style'] =>
  key.startsWith('-') ? 'flag' : /^[A-Z\d]+_[A-Z\d_]+$/.test(key) ? 'variable' : 'key';

export const chooseKey = ({ style }: Section, keys: readonly string[] = []): string | undefined =>
  keys.find((key) => getStyle(key) === style);

type Values = [role: keyof Rules['settings'], value: string][];

export function setValues(
  { source, section, rules }: Pick<ConnectionSettings, 'source' | 'section' | 'rules'>,
  values: Values,
  isNarrow = false,
): Splice[] | undefined {
  const splices: Splice[] = [];
  const [added, rewritten]: [SettingPair[], SettingPair[]] = [[], []];
  for (const [role, text] of values) {
    const keys = rules.settings[role];
    const key = chooseKey(section, keys);
    const field = findField(section, keys) ?? section.fields.findLast((each) => each.key === key);
    const value = field?.values[0];
    if (value?.text === text) continue;
    // Programs refuse a file beside the inline value or expression that it should replace.
    if (!field && section.style === 'key' && findField(section, rules.settings[`${role as ClientFileRole}Data`]))
      return undefined;
    if (key !== undefined && section.rewrite?.keys.includes(key)) rewritten.push([key, text]);
    else if (isNarrow && field?.isInherited) added.push([field.key, text]);
    else if (field && value && !isInline(value.text)) splices.push(replaceValue(source, field, value, text));
    else if (key !== undefined && field === undefined) added.push([key, text]);
    else return undefined;
  }
  const add = (isNarrow && section.override) || section.add;
  return join([
    splices,
    added.length > 0 ? add(added) : [],
    rewritten.length > 0 ? section.rewrite?.write(rewritten) : [],
  ]);
}

export const join = (parts: (Splice[] | undefined)[]): Splice[] | undefined =>
  parts.includes(undefined) ? undefined : parts.flatMap((part) => part ?? []);

/** The paths as the program sees them. */
function placeFiles({ section, rules, limits }: ConnectionSettings, change: ClientChange): Values {
  const { container } = section;
  const values: Values = [];
  for (const role of FILE_ROLES) {
    const path = change[role];
    if (path === undefined) continue;
    const certificate = change.certificate ?? findField(section, rules.settings.certificate)?.values[0]?.text;
    if (role === 'key' && limits.readsKeyBesideCertificate && [certificate, `${certificate}.key`].includes(path))
      continue;
    const inside = container && followMounts(container.mounts, path, 'host');
    values.push([role, inside ?? path]);
  }
  return values;
}

/** It holds the files of one client. Any other folder may hold other secrets. */
const CLIENT_FOLDER = /^\/etc\/etcd-clients\/[^/]+$/;

/** The files of the change that its container cannot see yet, or their folder if that is the client's own. */
export function listNewMounts({ source, section }: ConnectionSettings, change: ClientChange): string[] {
  const { container, fields } = section;
  if (container === undefined) return [];
  // An excerpt may lack the mounts, but its program can read the folders that it names.
  const showsAccess = (named: string, path: string) =>
    named === path || (source.knownOnly && posix.dirname(named) === posix.dirname(path));
  const paths = FILE_ROLES.flatMap((role) => change[role] ?? [])
    .filter((path) => path.startsWith('/') && followMounts(container.mounts, path, 'host') === undefined)
    .filter((path) => !fields.some(({ values }) => showsAccess(values[0]?.text ?? '', path)));
  return unique(paths.map((path) => (CLIENT_FOLDER.test(posix.dirname(path)) ? posix.dirname(path) : path)));
}

/** @returns undefined if the user has to add the mounts */
export function planMounts(connection: ConnectionSettings, change: ClientChange): Splice[] | undefined {
  const { container } = connection.section;
  const paths = listNewMounts(connection, change);
  if (container === undefined || paths.length === 0) return [];
  // A mount within another one hides its files, or keeps the container from starting.
  const isWithin = (path: string, folder: string) => `${path}/`.startsWith(posix.join(folder, '/'));
  const overlaps = container.mounts.some(({ inside }) =>
    paths.some((path) => inside !== '' && (isWithin(path, inside) || isWithin(inside, path))),
  );
  return overlaps ? undefined : container.mount?.(paths);
}

/**
 * @param isNarrow overrides inherited settings instead of changing them
 * @returns undefined if the program has no setting for a part of the change
 */
export function planChange(
  connection: ConnectionSettings,
  change: ClientChange,
  isNarrow = false,
): Splice[] | undefined {
  const { source, section, rules, targets } = connection;
  const values = placeFiles(connection, change);
  const { scheme, serverName, endpoint: moved } = change;
  if (serverName !== undefined) values.push(['serverName', serverName]);
  const changes = new Map<ConfiguredAddress, AddressChange>();
  for (const { address, endpoint } of targets) {
    const isMoved = moved?.of.url === endpoint.url;
    const own: AddressChange = isMoved ? { host: moved.host, port: moved.port } : {};
    const isHost = rules.settings.hosts?.includes(address.field.key);
    if (own.port !== undefined && address.port === undefined && findField(section, rules.settings.port)) {
      values.push(['port', String(own.port)]);
      own.port = undefined;
    }
    if (scheme !== undefined && !endpoint.url.startsWith(`${scheme}:`)) {
      if (connection.getScheme(isHost && !rules.settings.scheme ? undefined : scheme, change) !== scheme)
        return undefined;
      if (!isHost || (address.scheme && section.fields.includes(address.field))) own.scheme = scheme;
      else if (rules.settings.scheme && !values.some(([role]) => role === 'scheme')) values.unshift(['scheme', scheme]);
    }
    changes.set(address, own);
  }
  const changeOf = (address: ConfiguredAddress) => changes.get(address) ?? {};
  const addresses = [...groupBy(changes.keys(), ({ value }) => value).values()].map((group) => {
    const [first] = group;
    if (first === undefined || section.fields.includes(first.field)) return changeAddresses(source, group, changeOf);
    // The address is the program's default.
    const text = formatAddress(first, changeOf(first));
    if (text !== formatAddress(first))
      values.unshift([rules.settings.hosts?.includes(first.field.key) ? 'hosts' : 'urls', text]);
    return [];
  });
  return join([...addresses, setValues(connection, values, isNarrow), planMounts(connection, change) ?? []]);
}
