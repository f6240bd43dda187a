/**
 * Finds settings that a program silently ignores, with the edits that correct them: a TLS setting under a wrong name or
 * in a wrong place, and a URL where only a host is allowed.
 */

import type { ClientConfig } from '../types.ts';
import { changeAddresses } from './addresses.ts';
import { type ConnectionSettings, chooseKey, join, setValues } from './edit.ts';
import { guessRole } from './roles.ts';
import { type Field, findField, getLineSpan, isInline, type Section, type Splice, slice } from './source.ts';
import { toEdits } from './to-edits.ts';
import { toSetting } from './to-setting.ts';

type Ignored = ClientConfig['ignoredSettings'][number];

/** What a misplaced field was meant to set, judging by its name and the shape of its value. */
function guessMeantRole(field: Field, text: string): Ignored['role'] | undefined {
  if (/^(?:scheme|protocol)$/.test(field.name) && text === 'https') return 'scheme';
  if (/^server_?name$/i.test(field.name)) return 'serverName';
  // A path with a folder, such as /etc/etcd/ca or ~/tls/ca, or a name such as ca.pem. A secret may look like a path.
  const isFile = /^[~.]?\/.*\/|\.(?:pem|crt|cer|key)$/.test(text) && !/pass|secret|token/i.test(field.key);
  return isFile ? guessRole(field.name) : undefined;
}

function guessStyle({ key }: Field, section: Section): Section['style'] {
  if (key.startsWith('-')) return 'flag';
  return key.includes('.') || section.style === 'key' ? 'key' : 'variable';
}

/** Renames the field if the right key has the same parent. Otherwise it sets that key, and removes the field's own line. */
function planCorrection(
  connection: ConnectionSettings,
  field: Field,
  meant: { key: string; role: Ignored['role']; text: string },
): Splice[] | undefined {
  const { source } = connection;
  const parent = field.key.slice(0, -field.name.length);
  const meantName = meant.key.slice(parent.length);
  // A field with a negative offset comes from the environment, so it cannot be renamed in the text.
  if (field.start >= 0 && meant.key.startsWith(parent) && !meantName.includes('.')) {
    const start = field.start + slice(source, field).indexOf(field.name);
    return [{ start, end: start + field.name.length, text: meantName, shownRange: field }];
  }
  const line = slice(source, getLineSpan(source, field.start));
  const isAlone = line.replace(/\s#.*/, '').trim() === slice(source, field);
  const removal = isAlone ? [{ start: field.start, end: field.end, text: '' }] : [];
  return join([removal, setValues(connection, [[meant.role, meant.text]])]);
}

/** For each role that is not set, the first unknown field that looks like it. */
function listMisplaced(connection: ConnectionSettings): Ignored[] {
  const { source, section, rules } = connection;
  const knownKeys = new Set(Object.values(rules.settings).flat());
  const suspects = section.fields.filter(({ key }) => rules.suspectKeys?.test(key) && !knownKeys.has(key));
  const ignored: Ignored[] = [];
  for (const field of suspects) {
    const [value] = field.values;
    if (value === undefined) continue;
    const role = guessMeantRole(field, value.text);
    // An inline value is PEM or Base64 text, which a setting for a path cannot take.
    if (role === undefined || isInline(value.text)) continue;
    if (findField(section, rules.settings[role]) || ignored.some((each) => each.role === role)) continue;
    const key = chooseKey({ ...section, style: guessStyle(field, section) }, rules.settings[role]);
    if (key === undefined) continue;
    const splices = planCorrection(connection, field, { key, role, text: value.text });
    ignored.push({ role, setting: toSetting(source, field, value), edits: toEdits(source, splices ?? []) });
  }
  return ignored;
}

/** A setting that takes only hosts has URLs. Their scheme moves into the program's own setting for it, if there is one. */
function listUrlsAsHosts(connection: ConnectionSettings): Ignored[] {
  const { source, section, rules, targets } = connection;
  const urls = targets.filter(
    ({ address }) =>
      address.scheme && rules.settings.hosts?.includes(address.field.key) && section.fields.includes(address.field),
  );
  const [first] = urls;
  if (first === undefined) return [];
  const removals = urls.map(({ address }) => changeAddresses(source, [address], () => ({ scheme: '' })));
  const { scheme: schemeKeys } = rules.settings;
  const needsSetting = first.address.scheme === 'https' && schemeKeys;
  const splices = join([...removals, needsSetting ? setValues(connection, [['scheme', 'https']]) : []]);
  return [{ role: 'scheme', setting: first.endpoint.setting, edits: toEdits(source, splices ?? []) }];
}

export const listIgnored = (connection: ConnectionSettings): Ignored[] => [
  ...listMisplaced(connection),
  ...listUrlsAsHosts(connection),
];
