/**
 * Turns the fields of one connection (a `Section`) into what the program will really do: which URLs it dials, with
 * which files and checks. The rules come from the program's row in the table of clients.
 */

import { t } from '../../../base/language.ts';
import { FILE_ROLES } from '../evidence.ts';
import type { ClientConfig, ClientEndpoint, ClientFile, ClientProgram, ReadSettings } from '../types.ts';
import { type ConfiguredAddress, formatAddress, listAddresses } from './addresses.ts';
import { toUserId } from './containers.ts';
import { type ConnectionSettings, chooseKey } from './edit.ts';
import { findImageUser, findRecordUser, resolveNetwork } from './engine.ts';
import { formatAdminCommand } from './exec-admin.ts';
import { followMounts, getFolder, joinPath } from './files.ts';
import { listIgnored } from './ignored.ts';
import { listMemberFiles } from './member-files.ts';
import { noteDoubt, noteGap, reportNotes } from './notes.ts';
import {
  findField,
  findInText,
  findText,
  isInline,
  type Rules,
  type Scheme,
  type Section,
  type Source,
  UNRESOLVED,
} from './source.ts';
import { listNotes } from './strict/index.ts';
import { readTls12Limit } from './strict/options.ts';
import { toSetting } from './to-setting.ts';

const isTrue = (text: string | undefined): boolean => /^(?:true|yes|on|1|required)$/i.test(text ?? '');
const isFalse = (text: string | undefined): boolean => /^(?:false|no|off|0|none)$/i.test(text ?? '');

/** The addresses in the settings. Without any, one from the pasted error or the program's default is assumed. */
function findAddresses(
  source: Source,
  section: Section,
  { settings, defaultEndpoint }: Rules,
): { addresses: ConfiguredAddress[]; assumptions: string[] } {
  const keys = [...(settings.urls ?? []), ...(settings.hosts ?? [])];
  const found = findField(section, keys);
  if (found !== undefined) {
    // A variable, such as ETCDCTL_ENDPOINTS, loses its first value if it is set again. Any other key adds addresses.
    const fields = /^[A-Z\d]+_/.test(found.key) ? [found] : section.fields.filter(({ key }) => key === found.key);
    return { addresses: fields.flatMap(listAddresses), assumptions: [] };
  }
  // A pasted excerpt often lacks the address, while the error below it has one.
  const loggedUrl = source.knownClientsOnly ? findInText(source, /\bhttps?:\/\/[\w.-]{1,253}:2379\b/) : null;
  const text = loggedUrl?.[0] ?? defaultEndpoint;
  const key = chooseKey(section, keys) ?? '';
  if (text === undefined) return { addresses: [], assumptions: [] };
  const place = { start: loggedUrl?.index ?? section.start, end: loggedUrl?.index ?? section.start };
  // A made-up field without any text of its own. `toSetting` marks it as assumed.
  const field = { ...place, key, name: key.split('.').at(-1) ?? '', values: [{ ...place, text, requote: String }] };
  return { addresses: listAddresses(field), assumptions: [t`No endpoint is set, so ${text} was assumed.`] };
}

/**
 * Where a path in the settings leads on the host. In a container, it is followed through the mounts.
 * @param base set if relative paths start at the configuration file's folder
 */
function placeFile(
  source: Source,
  { container }: Section,
  path: string,
  base: Rules['base'],
): Pick<ClientFile, 'path' | 'isInContainer'> {
  const isFurtherFile = source.currentFile.start > 0;
  if (container === undefined) return { path: base && isFurtherFile ? joinPath(getFolder(source), path) : path };
  const configInContainer = base && followMounts(container.mounts, source.currentFile.path ?? '', 'host');
  const inside = joinPath(configInContainer ? `${configInContainer}/..` : (container.folder ?? ''), path);
  const onHost = followMounts(container.mounts, inside, 'inside');
  return onHost === undefined ? { path, isInContainer: true } : { path: onHost };
}

/** The CA file, certificate and key. One that is inline or has an unknown variable in its path counts as unread. */
function readFiles(
  source: Source,
  section: Section,
  { settings, base }: Rules,
): Pick<ClientConfig, 'ca' | 'certificate' | 'key' | 'unreadFiles'> {
  const files: ReturnType<typeof readFiles> = {};
  for (const role of FILE_ROLES) {
    const pathField = findField(section, settings[role]);
    const field = pathField ?? findField(section, settings[`${role}Data`]);
    const value = field?.values[0];
    if (field === undefined) continue;
    if (
      pathField === undefined ||
      value === undefined ||
      isInline(value.text) ||
      UNRESOLVED.test(joinPath(section.folder ?? '', value.text))
    ) {
      const shown = pathField && value && !isInline(value.text) ? value.text : '';
      files.unreadFiles = [...(files.unreadFiles ?? []), { role, setting: toSetting(source, field, value, shown) }];
      continue;
    }
    files[role] = {
      ...toSetting(source, field, value),
      base: base ?? 'cwd',
      ...placeFile(source, section, value.text, base),
    };
  }
  // If no file is named here, they may all be set in a part that could not be read, such as an included file.
  const { unreadPart } = section;
  if (unreadPart === undefined || Object.keys(files).length > 0) return files;
  return { unreadFiles: FILE_ROLES.map((role) => ({ role, setting: toSetting(source, unreadPart, undefined) })) };
}

const isVariable = (key: string): boolean => /^[A-Z\d]+_[A-Z\d_]+$/.test(key);

/** The variables that would change the connection, and that the text does not set. Those for a login do not count. */
function listUnreadVariables({ fields }: Section, { settings: { login: _, ...settings } }: Rules): string[] {
  const variables = Object.values(settings).flat().filter(isVariable);
  return variables.filter((variable) => fields.every(({ key }) => key !== variable));
}

/** etcd's usual ports, and those of local test clusters such as 12379 and 22379. */
const ETCD_PORT = /:(?:[1-3]?23(?:79|8[01])|4001)$/;

/**
 * Picks the addresses that lead to etcd, for programs that also talk to other servers: proxies, Prometheus and curl.
 */
function selectEtcd(targets: ConnectionSettings['targets'], label = ''): ConnectionSettings['targets'] {
  const byPort = targets.filter(({ endpoint }) => ETCD_PORT.test(endpoint.url));
  if (byPort.length > 0) return byPort;
  // A job named after etcd counts too, except for the ports of exporters and the kubelet on the same hosts.
  return targets.filter(({ endpoint: { url } }) => /etcd/i.test(label) && !/:(?:9[01]\d\d|10250)$/.test(url));
}

/** Names of Compose and Kubernetes services, which the host cannot resolve. */
const SERVICE_NAME = /^(?!localhost$)[\w-]+$|\.svc(?:\.|$)|\.docker\.internal$/;
const LOOPBACK = /^(?:localhost$|127\.|\[::1\])/;

/** A connection that was read, and that may or may not go to etcd. */
export interface Candidate {
  config: ReadSettings;
  connection: ConnectionSettings;
  /** False if neither port nor name points to etcd. */
  isEtcd: boolean;
}

type Files = ReturnType<typeof readFiles>;
type Targets = ConnectionSettings['targets'];

const isFileSet = (files: Files, role: (typeof FILE_ROLES)[number]): boolean =>
  role in files || files.unreadFiles?.some((each) => each.role === role) === true;

/** The program's rule for whether it uses TLS, which may depend on the files that it has. */
function createSchemeRule(section: Section, rules: Rules, files: Files): ConnectionSettings['getScheme'] {
  const refusesPlaintext = isFalse(findText(section, rules.settings.plaintext));
  return (scheme, added = {}) => {
    const hasFiles = FILE_ROLES.some((role) => isFileSet(files, role) || added[role]);
    const hasTlsSettings = hasFiles || refusesPlaintext;
    const hasCa = isFileSet(files, 'ca') || added.ca !== undefined;
    const usesTls = rules.usesTls?.({ scheme, hasCa, hasTlsSettings }) ?? scheme === 'https';
    return usesTls ? 'https' : 'http';
  };
}

function verifiesServer(section: Section, rules: Rules, files: Files): boolean {
  if (isTrue(findText(section, rules.settings.insecure))) return false;
  const verify = findText(section, rules.settings.verify);
  if (verify !== undefined) return !isFalse(verify);
  return rules.verifies === 'with-ca' ? isFileSet(files, 'ca') : (rules.verifies ?? true);
}

/** A number up to 64999. */
const PORT = /^\d{1,4}$|^[1-5]\d{4}$|^6[0-4]\d{3}$/;

function getDefaultPort({ isGeneralHttpClient }: Rules, scheme: Scheme): number {
  if (!isGeneralHttpClient) return 2379;
  return scheme === 'https' ? 443 : 80;
}

/** Completes each address with the scheme, port and server name that the program uses for it. */
function listTargets(
  { source, section, rules, getScheme }: Omit<ConnectionSettings, 'targets' | 'limits'>,
  addresses: ConfiguredAddress[],
  verifies: boolean,
): Targets {
  const { settings } = rules;
  const schemeText = findText(section, settings.scheme) ?? '';
  const schemeSetting = /^https?$/i.exec(schemeText)?.[0].toLowerCase() as Scheme | undefined;
  const portSetting = Number(PORT.exec(findText(section, settings.port) ?? '')?.[0]) || undefined;
  const decidingAddress = rules.usesFirstScheme && rules.api === 'grpc' ? addresses[0] : undefined;
  const serverName = findText(section, settings.serverName) ?? rules.expectedName;
  const writtenFields = new Set(section.fields);
  return addresses.map((address) => {
    const scheme = getScheme((decidingAddress ?? address).scheme ?? schemeSetting);
    const port = address.port ?? portSetting ?? getDefaultPort(rules, scheme);
    const expectedName = serverName ?? address.host.replace(/[[\]]/g, '');
    const url = formatAddress(address, { scheme, port, host: section.dialOverrides?.get(`${address.host}:${port}`) });
    const setting = toSetting(source, address.field, address.value, formatAddress(address));
    const endpoint: ClientEndpoint = {
      url,
      ...(expectedName && verifies && !UNRESOLVED.test(expectedName) && { expectedName }),
      setting,
    };
    // Only the field that `findAddresses` makes up for an assumed address is not in the section.
    if (!writtenFields.has(address.field)) endpoint.isDefault = true;
    return { address, endpoint };
  });
}

/** Which targets the doctor can test from the host. That is not all of them if the program's container has its own network. */
function readNetwork({ source, section, targets }: ConnectionSettings, { reload }: ClientProgram) {
  const { container } = section;
  // A pasted text may be an excerpt without its network settings, whereas a file or a typed command is complete.
  // Outside a file, only a command that creates the container gives it `networks`.
  const isIsolated =
    container?.hasOwnNetwork && (source.isVerbatimFile || (container.networks && !source.knownClientsOnly));
  const commandOffset = reload === 'rerun' ? section.start : undefined;
  const network =
    isIsolated && container.networks ? resolveNetwork(source, container.networks, commandOffset) : undefined;
  const isUnresolved = (host: string) =>
    source.isVerbatimFile && isIsolated && SERVICE_NAME.test(host) && !network?.addresses.has(host.toLowerCase());
  const isOutOfReach = (host: string) =>
    isIsolated && LOOPBACK.test(host) && network?.pid === undefined && !network?.lacksEtcd;
  const reachable = targets.filter(({ address }) => !section.uncheckedReason && !isUnresolved(address.host));
  const notes = targets
    .filter(({ address: { host } }) => isUnresolved(host) || isOutOfReach(host))
    .map(({ address: { host, value } }) => {
      const fact = t`The container has its own network, in which ${host} could not be tested.`;
      // etcd may well listen on the loopback address of another container, which the host's says nothing about.
      const mayReachEtcd = isOutOfReach(host) && (container?.networks?.isShared || container?.networks?.owner);
      return mayReachEtcd ? noteDoubt(value.start, fact, 'container') : noteGap(value.start, fact);
    });
  return { reachable, network, notes };
}

/** The account, working folder and network in which the program runs, as far as they are known. */
function readContext(source: Source, section: Section): Partial<ReadSettings> {
  const { folder, container } = section;
  const namedUser = section.user ?? (container && toUserId(findImageUser(source, container)));
  const engineUser = container?.record && findRecordUser(container.record);
  // The engine also knows the group, and what a name of the image stands for.
  const user = namedUser === undefined || namedUser === toUserId(engineUser) ? engineUser : namedUser;
  const context: Partial<ReadSettings> = {};
  const mounts = container?.record?.mounts.map(({ hostPath }) => hostPath) ?? [];
  if (engineUser !== undefined) context.engineAccount = { user: engineUser, mounts };
  if (container && !container.isPod) context.mountedPaths = container.mounts.flatMap(({ host }) => host ?? []);
  if (user && /^\w[\w.-]*(?::\w[\w.-]*)?$/.test(user)) context.user = user;
  if (folder?.startsWith('/') && !container && !UNRESOLVED.test(folder)) context.workingFolder = folder;
  const memberFiles = container ? listMemberFiles(container) : [];
  if (memberFiles.length > 0) context.memberFiles = memberFiles;
  if (container && container.hasOwnNetwork !== false) context.mayHaveOwnNetwork = true;
  return context;
}

/** The facts about a connection that are either true or absent. */
function readSwitches(section: Section, { settings }: Rules, addresses: ConfiguredAddress[]): Partial<ReadSettings> {
  const switches: Partial<ReadSettings> = {};
  if (section.followsMembers || (settings.noDiscovery && isFalse(findText(section, settings.noDiscovery) ?? 'false')))
    switches.followsMembers = true;
  if (findField(section, settings.passphrase)) switches.hasPassphrase = true;
  const hasPassword = findField(section, settings.login) || addresses.some(({ login }) => login !== '');
  if (section.hasLogin || (hasPassword && !section.mayUseToken)) switches.hasLogin = true;
  else if (hasPassword) switches.hasBasicLogin = true;
  if (section.usesNoKeys) switches.usesNoKeys = true;
  return switches;
}

export function readConnection(source: Source, program: ClientProgram, row: Rules, section: Section): Candidate {
  const rules = { ...row, ...section.rules };
  const { settings } = rules;
  const files = readFiles(source, section, rules);
  const getScheme = createSchemeRule(section, rules, files);
  const verifies = verifiesServer(section, rules, files);
  const { addresses, assumptions } = findAddresses(source, section, rules);
  const allTargets = listTargets({ source, section, rules, getScheme }, addresses, verifies);
  const etcdTargets = rules.isGeneralHttpClient ? selectEtcd(allTargets, section.label) : allTargets;
  const targets = etcdTargets.length > 0 ? etcdTargets : allTargets;
  const connection = { source, section, rules, limits: program.limits, targets, getScheme };
  const { reachable, network, notes: networkNotes } = readNetwork(connection, program);

  const schemeField = findField(section, settings.scheme);
  const nameField = findField(section, settings.serverName);
  const adminCommand = program.id === 'etcdctl' ? formatAdminCommand(connection) : undefined;
  const usesSchemeField = schemeField !== undefined && addresses.some(({ scheme }) => scheme === undefined);
  const config: ReadSettings = {
    program,
    endpoints: [...new Map(reachable.map(({ endpoint }) => [endpoint.url, endpoint])).values()],
    api: rules.api,
    ...(rules.api === 'http' && { path: findText(section, settings.path)?.split('?')[0] ?? rules.path ?? '/version' }),
    ...(usesSchemeField && { scheme: toSetting(source, schemeField, schemeField.values[0]) }),
    ...files,
    ...(nameField && { serverName: toSetting(source, nameField, nameField.values[0]) }),
    verifiesServer: verifies,
    ...readSwitches(section, rules, addresses),
    ...readTls12Limit(connection),
    ...readContext(source, section),
    ...(network && { containerNetwork: network }),
    ...(adminCommand && { adminCommand }),
    unreadVariables: listUnreadVariables(section, rules),
    loginVariables: settings.login?.filter(isVariable),
    ignoredSettings: listIgnored(connection),
    assumptions: [...(section.assumptions ?? []), ...assumptions],
  };
  const isMeantForEtcd = !rules.isGeneralHttpClient || /etcd/i.test(section.label ?? '');
  return {
    config: {
      ...config,
      ...reportNotes(source, program, [...listNotes(connection, config), ...networkNotes, ...(section.doubts ?? [])]),
    },
    connection,
    isEtcd: etcdTargets.length > 0 || (allTargets.length === 0 && isMeantForEtcd),
  };
}
