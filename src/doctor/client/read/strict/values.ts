/**
 * Finds values that the doctor's reader understands, but the client program does not. These checks apply to every program.
 */
import { groupBy } from '../../../../base/group.ts';
import { t } from '../../../../base/language.ts';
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
import { findMeant, noteGap, noteInvalidValue, noteRefusal, rename, replace } from '../notes.ts';
import { type Field, findField, isInline, type Note, UNRESOLVED, type Value } from '../source.ts';
import { checkLiteral } from './flags.ts';
import { checkMounts } from './mounts.ts';

/** A URL's login and path may contain `$` or `%` without being a variable. */
const LOGIN_OR_PATH = /(?<!\/)\/\/(?:(?!:\/\/).)*@|(?<=:\d+)\/[^,]*/g;

function hasStrayQuoteOrBackslash(text: string): boolean {
  const quotes = text.match(/["']/g) ?? [];
  return quotes.length % 2 === 1 || text.endsWith(' \\');
}

/** The reader skips what it cannot parse in a list of addresses. This reports what it has skipped. */
function checkAddressList({ source, rules }: ConnectionSettings, field: Field, value: Value): Note[] {
  const { text } = value;
  if (UNRESOLVED.test(text.replace(LOGIN_OR_PATH, '')))
    return [noteGap(value.start, t`${field.name} has a value that is only known at run time.`)];

  const scheme = /^(\w+):\/\//.exec(text)?.[1] ?? 'http';
  // Set only if the scheme is a misspelling, such as "htps".
  const meant = findMeant(scheme, ['https', 'http']);
  if (meant !== undefined) return [rename(source, { ...value, name: `${scheme}://` }, `${meant}://`)];

  const isSocketOrDatabase = !/^https?$/i.test(scheme) || text.startsWith('unix:') || /[@?]/.test(text);
  if (isSocketOrDatabase) return [];
  if (hasStrayQuoteOrBackslash(text)) return [checkLiteral(field, value)[0] ?? noteInvalidValue(field)];

  const items = splitItems(text).filter((item) => item !== '');
  // There is no rule for separators: the programs that need a port are also taken to split only at commas.
  if (rules.needsPort && /[\s;]/.test(text)) {
    const withCommas = replace(value, value.requote(items.join(',')));
    return [noteRefusal(value.start, t`Only commas may separate the addresses, without spaces.`, withCommas)];
  }

  const parsed = listAddresses({ ...field, values: [value] });
  if (parsed.length === items.length) return [];
  // The program may get by with its other addresses, so this is a certain fault only if it has none.
  const hasOtherAddress = listAddresses(field).length > 0;
  return [{ ...noteInvalidValue(field), kind: hasOtherAddress ? 'unseen' : 'refused' }];
}

/** Returns one note for all addresses that lack `part`, with an edit that applies `change` to each of them. */
function requirePart(
  { source, targets }: ConnectionSettings,
  part: 'port' | 'scheme',
  fact: string,
  change: AddressChange,
): Note[] {
  const addresses = targets.map(({ address }) => address);
  const first = addresses.find((each) => each[part] === undefined);
  if (first === undefined) return [];
  const changeOf = (each: ConfiguredAddress) => (each[part] === undefined ? change : {});
  // Addresses that share a value, such as a comma-separated list, are rewritten together.
  const groups = [...groupBy(addresses, ({ value }) => value).values()];
  const splices = join(groups.map((group) => changeAddresses(source, group, changeOf)));
  return [noteRefusal(first.value.start, fact, splices)];
}

/** Programs differ in whether an address must, or must not, have a scheme and a port. */
function checkAddressForm(connection: ConnectionSettings, config: ReadSettings): Note[] {
  const { rules, targets } = connection;
  const notes: Note[] = [];
  if (rules.needsScheme) {
    const scheme = config.ca || config.certificate ? 'https' : 'http';
    notes.push(...requirePart(connection, 'scheme', t`The address needs http:// or https://.`, { scheme }));
  }
  if (rules.needsPort) notes.push(...requirePart(connection, 'port', t`The address needs a port.`, { port: 2379 }));

  const addresses = targets.map(({ address }) => address);
  const url = addresses.find(({ scheme, field }) => scheme && rules.settings.hosts?.includes(field.key));
  if (url) {
    // The reader has recorded the URL's scheme as an ignored setting, with the edits that correct it.
    const edits = config.ignoredSettings.findLast(({ role }) => role === 'scheme')?.edits;
    notes.push({ ...noteRefusal(url.value.start, t`${url.field.name} takes HOST:PORT, not a URL.`), edits });
  }
  return notes;
}

/** For each setting, returns what the reader has noted about it. If the setting is absent, looks for a misspelling of its name. */
function checkSettingNames(connection: ConnectionSettings, addressKeys: string[]): Note[] {
  const { source, section, rules } = connection;
  const { urls: _urls, hosts: _hosts, ...others } = rules.settings;
  const known = Object.values(rules.settings).flat();
  return [addressKeys, ...Object.values(others)].flatMap((keys): Note | Note[] => {
    const field = findField(section, keys);
    if (field !== undefined) return field.note ?? [];
    const typo = section.fields.find(({ key }) => !known.includes(key) && findMeant(key, keys));
    if (typo === undefined) return [];
    // A key is a dotted path, and the file spells out only its last part here.
    const meant = findMeant(typo.key, keys)?.split('.').at(-1);
    return meant && meant !== typo.name ? rename(source, typo, meant) : [];
  });
}

/** A flag or directive may be repeated, but only the last assignment of an environment variable counts. */
function listAddressFields({ section }: ConnectionSettings, addressKeys: string[]): Field[] {
  const last = findField(section, addressKeys);
  if (last === undefined) return [];
  const isVariable = /^[A-Z\d]+_/.test(last.key);
  return section.fields.filter((each) => (isVariable ? each === last : each.key === last.key));
}

/** Some programs have a separate setting for `http` or `https`. */
function checkSchemeSetting({ section, rules }: ConnectionSettings): Note[] {
  const field = findField(section, rules.settings.scheme);
  const value = field?.values[0];
  if (field === undefined || value === undefined) return [];
  if (/^https?$/i.test(value.text) || UNRESOLVED.test(value.text)) return [];
  const seemsToMeanHttps = value.text.includes('s');
  return [noteInvalidValue(field, seemsToMeanHttps ? replace(value, value.requote('https')) : undefined)];
}

function checkFilePaths({ section, rules }: ConnectionSettings): Note[] {
  const fields = FILE_ROLES.flatMap((role) => findField(section, rules.settings[role]) ?? []);
  return fields.flatMap((field) => {
    const [value] = field.values;
    return isInline(value?.text ?? '') ? [] : checkLiteral(field, value);
  });
}

export function checkValues(connection: ConnectionSettings, config: ReadSettings): Note[] {
  const { source, rules } = connection;
  const addressKeys = [...(rules.settings.urls ?? []), ...(rules.settings.hosts ?? [])];
  const listNotes = listAddressFields(connection, addressKeys).flatMap((field) =>
    field.values.flatMap((value) => checkAddressList(connection, field, value)),
  );
  const formNotes = checkAddressForm(connection, config);
  // Pasted text may be an excerpt, or damaged by copying, so a slip in it is not reported as a fault.
  if (!source.isVerbatimFile)
    return [...listNotes.filter(({ kind }) => kind === 'unseen'), ...formNotes, ...checkMounts(connection, config)];
  return [
    ...checkSettingNames(connection, addressKeys),
    ...listNotes,
    ...checkSchemeSetting(connection),
    ...formNotes,
    ...checkFilePaths(connection),
    ...checkMounts(connection, config),
  ];
}
