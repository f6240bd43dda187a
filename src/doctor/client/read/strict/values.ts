/** Values that the reader understands, but the program does not. These checks apply to every row. */
import { posix } from 'node:path';
import { groupBy } from '../../../../base/group.ts';
import { t } from '../../../../base/language.ts';
import { unique } from '../../../../base/unique.ts';
import { FILE_ROLES } from '../../evidence.ts';
import type { ReadSettings } from '../../types.ts';
import {
  type AddressChange,
  type ConfiguredAddress,
  changeAddresses,
  listAddresses,
  splitItems,
} from '../addresses.ts';
import { type ConnectionSettings, join } from '../edit.ts';
import { findMeant, invalid, lost, refused, rename, replace, unseen } from '../notes.ts';
import { type Field, findField, isInline, type Note, UNRESOLVED, type Value } from '../source.ts';
import { checkLiteral } from './flags.ts';

/** Parts of an address list that the reader skips. */
function checkList({ source, rules }: ConnectionSettings, field: Field, value: Value): Note[] {
  const { text } = value;
  if (UNRESOLVED.test(text.replace(/\/\/.*@|(?<=:\d+)\/[^,]*/g, '')))
    return [unseen(value.start, t`${field.name} has a value that is only known at run time.`)];
  const scheme = /^(\w+):\/\//.exec(text)?.[1] ?? 'http';
  const meant = findMeant(scheme, ['https', 'http']);
  if (meant !== undefined) return [rename(source, { ...value, name: `${scheme}://` }, `${meant}://`)];
  // A socket or a SQL database.
  if (!/^https?$/i.test(scheme) || text.startsWith('unix:') || /[@?]/.test(text)) return [];
  if (text.split(/["']/).length % 2 === 0 || text.endsWith(' \\'))
    return [checkLiteral(field, value)[0] ?? invalid(field)];
  const items = splitItems(text).filter((item) => item !== '');
  if (rules.needsPort && /[\s;]/.test(text))
    return [
      refused(
        value.start,
        t`Only commas may separate the addresses, without spaces.`,
        replace(value, value.write(items.join(','))),
      ),
    ];
  if (listAddresses({ ...field, values: [value] }).length === items.length) return [];
  // The program may get by with its other addresses.
  return [{ ...invalid(field), kind: listAddresses(field).length > 0 ? 'unseen' : 'refused' }];
}

function checkForm({ source, rules, targets }: ConnectionSettings, config: ReadSettings): Note[] {
  const addresses = targets.map(({ address }) => address);
  const require = (part: 'port' | 'scheme', fact: string, change: AddressChange): Note[] => {
    const first = addresses.find((each) => each[part] === undefined);
    const changeOf = (each: ConfiguredAddress) => (each[part] === undefined ? change : {});
    const groups = [...groupBy(addresses, ({ value }) => value).values()];
    return first
      ? [refused(first.value.start, fact, join(groups.map((group) => changeAddresses(source, group, changeOf))))]
      : [];
  };
  const scheme = config.ca || config.certificate ? 'https' : 'http';
  const url = addresses.find((each) => each.scheme && rules.settings.hosts?.includes(each.field.key));
  const edits = config.ignored.findLast(({ role }) => role === 'scheme')?.edits;
  return [
    ...(rules.needsScheme ? require('scheme', t`The address needs http:// or https://.`, { scheme }) : []),
    ...(rules.needsPort ? require('port', t`The address needs a port.`, { port: 2379 }) : []),
    ...(url ? [{ ...refused(url.value.start, t`${url.field.name} takes HOST:PORT, not a URL.`), edits }] : []),
  ];
}

/** Images have their own copies of these. */
const SYSTEM_CAS = /\/(?:ca-certificates\.crt|ca-bundle\.\w+|ssl\/cert\.pem)$/;

/** A file that no volume covers may be in the image. If the host has it, a mount was forgotten. */
function checkMounts({ source, section, rules }: ConnectionSettings, config: ReadSettings): Note[] {
  const { container } = section;
  if (container?.mount === undefined) return [];
  const isCovered = (path: string) =>
    container.mounts.some(({ inside }) => inside && `${path}/`.startsWith(posix.join(inside, '/')));
  const outside = FILE_ROLES.flatMap((role) => {
    const { path = '', isInContainer } = config[role] ?? {};
    if (!isInContainer || !path.startsWith('/') || isCovered(path) || SYSTEM_CAS.test(path)) return [];
    return { path, field: findField(section, rules.settings[role]), isOnHost: source.findRole?.(path) !== undefined };
  });
  const onHost = outside.filter(({ isOnHost }) => isOnHost);
  const first = onHost[0] ?? (config.program.hasBareImage ? outside[0] : undefined);
  if (first?.field === undefined) return [];
  const splices =
    onHost.length > 0 ? container.mount(unique(onHost.map(({ path }) => posix.dirname(path)))) : undefined;
  const note = lost(first.field.start, t`No volume mounts ${first.path} into the container.`, splices);
  return [{ ...note, name: first.field.name, words: t`Mount its folder, or use a path that is mounted.` }];
}

function checkSettings(connection: ConnectionSettings, addressKeys: string[]): Note[] {
  const { source, section, rules } = connection;
  const { urls: _urls, hosts: _hosts, ...others } = rules.settings;
  const known = Object.values(rules.settings).flat();
  return [addressKeys, ...Object.values(others)].flatMap((keys): Note | Note[] => {
    const field = findField(section, keys);
    if (field !== undefined) return field.note ?? [];
    const typo = section.fields.find(({ key }) => !known.includes(key) && findMeant(key, keys));
    const meant = typo && findMeant(typo.key, keys)?.split('.').at(-1);
    return typo && meant && meant !== typo.name ? rename(source, typo, meant) : [];
  });
}

export function checkValues(connection: ConnectionSettings, config: ReadSettings): Note[] {
  const { source, section, rules } = connection;
  const keys = [...(rules.settings.urls ?? []), ...(rules.settings.hosts ?? [])];
  const last = findField(section, keys);
  const lists = section.fields.filter(
    (each) => each === last || (each.key === last?.key && !/^[A-Z\d]+_/.test(each.key)),
  );
  const notes = lists.flatMap((field) =>
    field.values.slice(0, 100).flatMap((value) => checkList(connection, field, value)),
  );
  if (!source.isFile) return [...notes.filter(({ kind }) => kind === 'unseen'), ...checkForm(connection, config)];
  const files = FILE_ROLES.flatMap((role) => findField(section, rules.settings[role]) ?? []);
  const scheme = findField(section, rules.settings.scheme);
  const [written] = scheme?.values ?? [];
  if (scheme && written && !/^https?$/i.test(written.text) && !UNRESOLVED.test(written.text))
    notes.push(invalid(scheme, written.text.includes('s') ? replace(written, written.write('https')) : undefined));
  return [
    ...checkSettings(connection, keys),
    ...notes,
    ...checkForm(connection, config),
    ...files.flatMap((field) => (isInline(field.values[0]?.text ?? '') ? [] : checkLiteral(field, field.values[0]))),
    ...checkMounts(connection, config),
  ];
}
