/** Applies a row's rules to the settings of one connection. */

import { t } from '../../../base/language.ts';
import { FILE_ROLES } from '../evidence.ts';
import type { ClientConfig, ClientEndpoint, ClientFile, ClientProgram, ClientSetting, ReadSettings } from '../types.ts';
import { type ConfiguredAddress, changeAddresses, formatAddress, listAddresses } from './addresses.ts';
import { toUserId } from './containers.ts';
import { findImageUser, listContainerAddresses } from './docker.ts';
import { type ConnectionSettings, chooseKey, join, setValues } from './edit.ts';
import { followMounts, getFolder, joinPath } from './files.ts';
import { reportNotes, unseen } from './notes.ts';
import { guessRole } from './roles.ts';
import {
  type Field,
  findField,
  findText,
  getLineSpan,
  isInline,
  locate,
  type Rules,
  type Scheme,
  type Section,
  type Source,
  slice,
  toEdits,
  UNRESOLVED,
  type Value,
} from './source.ts';
import { listNotes } from './strict/index.ts';

const isTrue = (text: string | undefined): boolean => /^(?:true|yes|on|1|required)$/i.test(text ?? '');
const isFalse = (text: string | undefined): boolean => /^(?:false|no|off|0|none)$/i.test(text ?? '');

function toSetting(source: Source, field: Field, value: Value | undefined, shown = value?.text ?? ''): ClientSetting {
  const at = value?.start ?? field.start;
  const isOneLine = field.start >= getLineSpan(source, at).start && field.end <= getLineSpan(source, at).end;
  const raw = at < 0 || !isOneLine ? '' : slice(source, field);
  // URLs can carry a password or a token.
  const isSafe = raw !== '' && shown !== '' && raw.length < 999 && !/[@?]|passw|credentials /i.test(raw);
  const separator = field.name.startsWith('-') || at < 0 ? '=' : ': ';
  return {
    name: field.name,
    value: shown,
    ...locate(source, at),
    text: isSafe ? raw : shown ? field.name + separator + shown : field.name,
  };
}

function findAddresses(
  source: Source,
  section: Section,
  { settings, defaultEndpoint }: Rules,
): { addresses: ConfiguredAddress[]; assumptions: string[] } {
  const keys = [...(settings.urls ?? []), ...(settings.hosts ?? [])];
  const found = findField(section, keys);
  if (found !== undefined) {
    // A variable that is set again loses its first value.
    const fields = /^[A-Z\d]+_/.test(found.key) ? [found] : section.fields.filter(({ key }) => key === found.key);
    return { addresses: fields.flatMap(listAddresses), assumptions: [] };
  }
  // An excerpt often lacks the address, while the error below it has one.
  const logged = source.knownOnly ? /\bhttps?:\/\/[\w.-]{1,253}:2379\b/.exec(source.text) : null;
  const text = logged?.[0] ?? defaultEndpoint;
  const key = chooseKey(section, keys) ?? '';
  if (text === undefined) return { addresses: [], assumptions: [] };
  const place = { start: logged?.index ?? section.start, end: logged?.index ?? section.start };
  const field = { ...place, key, name: key.split('.').at(-1) ?? '', values: [{ ...place, text, write: String }] };
  return { addresses: listAddresses(field), assumptions: [t`No endpoint is set, so ${text} was assumed.`] };
}

function placeFile(
  source: Source,
  { container }: Section,
  path: string,
  base: Rules['base'],
): Pick<ClientFile, 'path' | 'isInContainer'> {
  if (container === undefined)
    return { path: base && source.part.start > 0 ? joinPath(getFolder(source), path) : path };
  const config = base && followMounts(container.mounts, source.part.path ?? '', 'host');
  const inside = joinPath(config ? `${config}/..` : (container.folder ?? ''), path);
  const onHost = followMounts(container.mounts, inside, 'inside');
  return onHost === undefined ? { path, isInContainer: true } : { path: onHost };
}

function readFiles(
  source: Source,
  section: Section,
  { settings, base }: Rules,
): Pick<ClientConfig, 'ca' | 'certificate' | 'key' | 'unread'> {
  const files: ReturnType<typeof readFiles> = {};
  for (const role of FILE_ROLES) {
    const named = findField(section, settings[role]);
    const field = named ?? findField(section, settings[`${role}Data`]);
    const value = field?.values[0];
    if (field === undefined) continue;
    if (
      named === undefined ||
      value === undefined ||
      isInline(value.text) ||
      UNRESOLVED.test(joinPath(section.folder ?? '', value.text))
    ) {
      const shown = named && value && !isInline(value.text) ? value.text : '';
      files.unread = [...(files.unread ?? []), { role, setting: toSetting(source, field, value, shown) }];
      continue;
    }
    files[role] = {
      ...toSetting(source, field, value),
      base: base ?? 'cwd',
      ...placeFile(source, section, value.text, base),
    };
  }
  const { elsewhere } = section;
  if (elsewhere === undefined || Object.keys(files).length > 0) return files;
  return { unread: FILE_ROLES.map((role) => ({ role, setting: toSetting(source, elsewhere, undefined) })) };
}

/** Settings that look like one that is missing, and URLs where only hosts are allowed. */
function listIgnored(connection: ConnectionSettings): ClientConfig['ignored'] {
  const { source, section, rules, targets } = connection;
  const known = new Set(Object.values(rules.settings).flat());
  const ignored: ClientConfig['ignored'] = [];
  for (const field of section.fields.filter(({ key }) => rules.misplaced?.test(key) && !known.has(key)).slice(0, 50)) {
    const [value] = field.values;
    const isFile =
      /^[~.]?\/.*\/|\.(?:pem|crt|cer|key)$/.test(value?.text ?? '') && !/pass|secret|token/i.test(field.key);
    const role =
      /^(?:scheme|protocol)$/.test(field.name) && value?.text === 'https'
        ? 'scheme'
        : /^server_?name$/i.test(field.name)
          ? 'serverName'
          : isFile && guessRole(field.name);
    if (
      !role ||
      !value ||
      isInline(value.text) ||
      findField(section, rules.settings[role]) ||
      ignored.some((each) => each.role === role)
    )
      continue;
    const key = rules.settings[role]?.find((each) =>
      chooseKey(
        {
          ...section,
          style: field.key.startsWith('-')
            ? 'flag'
            : field.key.includes('.') || section.style === 'key'
              ? 'key'
              : 'variable',
        },
        [each],
      ),
    );
    if (key === undefined) continue;
    const parent = field.key.slice(0, -field.name.length);
    const start = field.start + slice(source, field).indexOf(field.name);
    const isRenamed = field.start >= 0 && key.startsWith(parent) && !key.slice(parent.length).includes('.');
    const isAlone =
      slice(source, getLineSpan(source, field.start)).replace(/\s#.*/, '').trim() === slice(source, field);
    const splices = isRenamed
      ? [{ start, end: start + field.name.length, text: key.slice(parent.length), context: field }]
      : join([
          isAlone ? [{ start: field.start, end: field.end, text: '' }] : [],
          setValues(connection, [[role, value.text]]),
        ]);
    ignored.push({ role, setting: toSetting(source, field, value), edits: toEdits(source, splices ?? []) });
  }
  const urls = targets.filter(
    ({ address }) =>
      address.scheme && rules.settings.hosts?.includes(address.field.key) && section.fields.includes(address.field),
  );
  if (urls[0]?.address.scheme !== undefined) {
    const stripped = urls.map(({ address }) => changeAddresses(source, [address], () => ({ scheme: '' })));
    const splices = join([
      ...stripped,
      urls[0].address.scheme === 'https' && rules.settings.scheme ? setValues(connection, [['scheme', 'https']]) : [],
    ]);
    ignored.push({ role: 'scheme', setting: urls[0].endpoint.setting, edits: toEdits(source, splices ?? []) });
  }
  return ignored;
}

const isVariable = (key: string): boolean => /^[A-Z\d]+_[A-Z\d_]+$/.test(key);

/** A login has no effect on the connection. */
function listUnreadVariables({ fields }: Section, { settings: { login: _, ...settings } }: Rules): string[] {
  const variables = Object.values(settings).flat().filter(isVariable);
  return variables.filter((variable) => fields.every(({ key }) => key !== variable));
}

const ETCD_PORT = /:(?:[1-3]?23(?:79|8[01])|4001)$/;

/** Proxies, Prometheus and curl also talk to other servers. */
function selectEtcd(targets: ConnectionSettings['targets'], label = ''): ConnectionSettings['targets'] {
  const byPort = targets.filter(({ endpoint }) => ETCD_PORT.test(endpoint.url));
  if (byPort.length > 0) return byPort;
  // Exporters often run on etcd's hosts, in a job that is named after them.
  return targets.filter(({ endpoint: { url } }) => /etcd/i.test(label) && !/:(?:9[01]\d\d|10250)$/.test(url));
}

/** Names of Compose and Kubernetes services, which the host cannot resolve. */
const SERVICE_NAME = /^(?!localhost$)[\w-]+$|\.svc(?:\.|$)|\.docker\.internal$/;
const LOOPBACK = /^(?:localhost$|127\.|\[::1\])/;

export interface Candidate {
  config: ReadSettings;
  connection: ConnectionSettings;
  /** False if neither port nor name points to etcd. */
  isEtcd: boolean;
}

export function readConnection(source: Source, program: ClientProgram, row: Rules, section: Section): Candidate {
  const rules = { ...row, ...section.rules };
  const { settings } = rules;
  const files = readFiles(source, section, rules);
  const has = (role: (typeof FILE_ROLES)[number]) =>
    role in files || files.unread?.some((each) => each.role === role) === true;
  const getScheme: ConnectionSettings['getScheme'] = (scheme, added = {}) => {
    const hasTlsSettings =
      FILE_ROLES.some((role) => has(role) || added[role]) || isFalse(findText(section, settings.plain));
    return (rules.usesTls?.({ scheme, hasCa: has('ca') || added.ca !== undefined, hasTlsSettings }) ??
      scheme === 'https')
      ? 'https'
      : 'http';
  };
  const [schemeField, nameField] = [findField(section, settings.scheme), findField(section, settings.serverName)];
  const verify = findText(section, settings.verify);
  const verifiesByDefault = rules.verifies === 'with-ca' ? has('ca') : (rules.verifies ?? true);
  const verifies =
    !isTrue(findText(section, settings.insecure)) && (verify === undefined ? verifiesByDefault : !isFalse(verify));
  const { addresses, assumptions } = findAddresses(source, section, rules);
  const written = /^https?$/i.exec(schemeField?.values[0]?.text ?? '')?.[0].toLowerCase() as Scheme | undefined;
  const setPort =
    Number(/^\d{1,4}$|^[1-5]\d{4}$|^6[0-4]\d{3}$/.exec(findText(section, settings.port) ?? '')?.[0]) || undefined;
  const leader = rules.sharesScheme && rules.api === 'grpc' ? addresses[0] : undefined;
  const all = addresses.map((address) => {
    const scheme = getScheme((leader ?? address).scheme ?? written);
    const port = address.port ?? setPort ?? (!rules.isGeneral ? 2379 : scheme === 'https' ? 443 : 80);
    const name = nameField?.values[0]?.text ?? rules.expectedName ?? address.host.replace(/[[\]]/g, '');
    const url = formatAddress(address, { scheme, port, host: section.resolved?.get(`${address.host}:${port}`) });
    const setting = toSetting(source, address.field, address.value, formatAddress(address));
    const endpoint: ClientEndpoint = { url, ...(name && verifies && !UNRESOLVED.test(name) && { name }), setting };
    if (!section.fields.includes(address.field)) endpoint.isDefault = true;
    return { address, endpoint };
  });
  const selected = rules.isGeneral ? selectEtcd(all, section.label) : all;
  const targets = selected.length > 0 ? selected : all;
  const connection = { source, section, rules, limits: program.limits, targets, getScheme };
  const usesScheme = schemeField !== undefined && addresses.some(({ scheme }) => scheme === undefined);
  const { folder, container } = section;
  // A pasted manifest may be an excerpt without its network settings, whereas a command is complete.
  const isIsolated = container?.hasOwnNetwork && (source.isFile || (container.networks && !source.knownOnly));
  const neighbors = isIsolated && container.networks ? listContainerAddresses(source, container.networks) : undefined;
  const isUnresolved = (host: string) =>
    source.isFile && isIsolated && SERVICE_NAME.test(host) && !neighbors?.has(host);
  const reachable = targets.filter(({ address }) => !section.obstacle && !isUnresolved(address.host));
  const dialsNeighbor = reachable.some(({ address }) => neighbors?.has(address.host));
  const user = section.user ?? toUserId(findImageUser(source, container?.image));
  const hasLogin =
    section.hasLogin || findField(section, settings.login) || addresses.some(({ login }) => login !== '');
  const config: ReadSettings = {
    program,
    endpoints: [...new Map(reachable.map(({ endpoint }) => [endpoint.url, endpoint])).values()],
    api: rules.api,
    ...(rules.api === 'http' && { path: findText(section, settings.path)?.split('?')[0] ?? rules.path ?? '/version' }),
    ...(usesScheme && { scheme: toSetting(source, schemeField, schemeField.values[0]) }),
    ...files,
    ...(nameField && { serverName: toSetting(source, nameField, nameField.values[0]) }),
    verifies,
    ...(settings.pinned && isFalse(findText(section, settings.pinned) ?? 'false') && { followsMembers: true }),
    ...(findField(section, settings.passphrase) && { hasPassphrase: true }),
    ...(hasLogin && { hasLogin: true }),
    ...(section.usesNoKeys && { usesNoKeys: true }),
    ...(user && /^\w[\w.-]*(?::\w[\w.-]*)?$/.test(user) && { user }),
    ...(folder?.startsWith('/') && !container && !UNRESOLVED.test(folder) && { workingFolder: folder }),
    ...(container && container.hasOwnNetwork !== false && { mayHaveOwnNetwork: true }),
    ...(dialsNeighbor && { containerAddresses: neighbors }),
    unreadVariables: listUnreadVariables(section, rules),
    loginVariables: settings.login?.filter(isVariable),
    ignored: listIgnored(connection),
    assumptions: [...(section.assumptions ?? []), ...assumptions],
  };
  const internal = targets
    .filter(({ address: { host } }) => isUnresolved(host) || (isIsolated && LOOPBACK.test(host)))
    .map(({ address: { host, value } }) =>
      unseen(value.start, t`The container has its own network, in which ${host} could not be tested.`),
    );
  return {
    config: { ...config, ...reportNotes(source, program, [...listNotes(connection, config), ...internal]) },
    connection,
    isEtcd: selected.length > 0 || (all.length === 0 && (!rules.isGeneral || /etcd/i.test(section.label ?? ''))),
  };
}
