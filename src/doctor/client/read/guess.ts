/**
 * Reads the etcd settings of source code, or of a program that the table in clients.ts lacks. It takes the values that
 * look like addresses and paths (literals.ts), picks the endpoints, and guesses the role of each file from its name.
 */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { type ClientFileRole, FILE_ROLES } from '../evidence.ts';
import {
  addArguments,
  isArgument,
  isExpression,
  isReferredTo,
  type Library,
  listComputedHosts,
  readLibraryUse,
  toUnresolved,
} from './guess-library.ts';
import { ADDRESS, CERTIFICATE_FILE, type Literal, listLiterals, PAIR, PATH } from './literals.ts';
import { describeUnknownUsers, noteLostSetting, replace } from './notes.ts';
import { ETCD_SERVER, isUnknownEndpoint, listEffective, listPassed } from './passed.ts';
import { guessRole, splitName } from './roles.ts';
import { addShownSettings, OTHER_SIDE } from './shown-names.ts';
import {
  contains,
  type Field,
  type Format,
  findInText,
  getOwnText,
  locate,
  type Rules,
  type Section,
  type Source,
  type TextRange,
} from './source.ts';
import { checkCode } from './strict/code.ts';

/** The words of a literal's blocks and name, such as "storage etcd ca file". */
const describe = (literal: Literal): string => `${literal.enclosingNames} ${splitName(literal.name)}`;
const isAboutEtcd = (literal: Literal): boolean => describe(literal).includes('etcd');
const isHostSetting = ({ name }: Literal): boolean => /\bhost(?:s|name)?$/.test(splitName(name));

/** Picks the literals that are etcd's addresses. */
function findEndpoints(literals: Literal[], isCode: boolean): Literal[] {
  // Leaves out the settings of the program's own listener and its peers.
  const usable = literals.filter((each) => !OTHER_SIDE.test(describe(each)));
  const addresses = usable.filter(({ text }) => ADDRESS.test(text));
  const hosts = usable.filter((each) => isHostSetting(each) && !ADDRESS.test(each.text));
  const scopesWithEtcdPort = new Set(
    usable.filter(({ text }) => text === '2379').map(({ enclosingNames }) => enclosingNames),
  );
  const etcdAddresses = addresses.filter(
    (each) =>
      /:23(?:79|80)\b/.test(each.text) ||
      (isAboutEtcd(each) && !/\b(?:api|metrics|proxy|image|download)\b/.test(splitName(each.name))),
  );
  const etcdSettingNames = new Set(etcdAddresses.map(describe));
  const setsByCertainty = [
    addresses.filter((each) => etcdSettingNames.has(describe(each))),
    hosts.filter((each) => isAboutEtcd(each) || scopesWithEtcdPort.has(each.enclosingNames)),
    // Settings that are named like etcd's address, but whose value is a variable that is not known.
    usable.filter(isUnknownEndpoint),
    isCode ? addresses : [],
    isCode ? hosts : [],
    // etcd may listen on any port, but choosing among several address settings would be a blind guess.
    new Set(addresses.map(describe)).size === 1 ? addresses.filter(({ text }) => /^https?:.*:\d+\/?$/.test(text)) : [],
  ];
  return setsByCertainty.find((choice) => choice.length > 0) ?? [];
}

/**
 * Drops the literals within longer strings, which may be only messages. Such a string counts only if no setting has an
 * endpoint.
 */
function selectLiterals(all: Literal[], isCode: boolean): Literal[] {
  const settings = all.filter(({ within }) => within === undefined);
  if (findEndpoints(settings, isCode).length > 0) return settings;
  const [first] = findEndpoints(all, isCode);
  return all.filter(({ within }) => within === undefined || within === first?.within);
}

/** The settings that belong to the endpoint: those named after etcd, or else those in its block. */
function listRelated(literals: Literal[], endpoint: Literal, isCode: boolean): Literal[] {
  const usable = literals.filter((each) => !OTHER_SIDE.test(describe(each)));
  const namedAfterEtcd = usable.filter(isAboutEtcd);
  if (isCode) return [...namedAfterEtcd, ...usable.filter((each) => !isAboutEtcd(each))];
  if (isAboutEtcd(endpoint))
    return [
      ...namedAfterEtcd,
      ...usable.filter((each) => each.enclosingNames === endpoint.enclosingNames && each.text.includes('etcd')),
    ];
  // The endpoint's block, without its own name if that is a block too. The settings of a server in it are left out.
  const scope = endpoint.enclosingNames.replace(new RegExp(` ?${splitName(endpoint.name)}$`), '');
  return usable.filter(
    (each) =>
      each.enclosingNames.startsWith(scope) &&
      !/\b(?:server|https?|web)\b/.test(describe(each).slice(scope.length).replace('server name', '')),
  );
}

/** Gives each role its file. The setting's name decides first, then the file's content, then the file's name. */
function assignFiles(source: Source, related: Literal[]): Map<ClientFileRole, Literal> {
  const files = related.filter(
    ({ text, name, isUnusablePath }) =>
      !ADDRESS.test(text) &&
      (isUnusablePath ||
        CERTIFICATE_FILE.test(text) ||
        (PATH.test(text) && /cert|\bca|file|path/.test(splitName(name)))),
  );
  const roles = new Map<ClientFileRole, Literal>();
  const byName = (file: Literal, index: number) => {
    // `PAIR` matches a call that takes the certificate first and the key second.
    if (!PAIR.test(file.name)) return guessRole(file.name);
    return files[index - 1]?.name === file.name ? 'key' : 'certificate';
  };
  const byFileName = ({ text }: Literal) =>
    CERTIFICATE_FILE.test(text) ? (guessRole(posix.basename(text)) ?? 'certificate') : undefined;
  const unnamed: Literal[] = [];
  for (const [index, file] of files.entries()) {
    const role = byName(file, index);
    if (role === undefined) unnamed.push(file);
    else if (!roles.has(role)) roles.set(role, file);
  }
  for (const file of unnamed) {
    const role = (file.isUnusablePath ? undefined : source.findRole?.(file.text)) ?? byFileName(file);
    if (role !== undefined && !roles.has(role)) roles.set(role, file);
  }
  return roles;
}

/** Each entry is a role, a pattern for the setting's name in words, and a pattern for its value. */
const OPTIONS: [keyof Rules['settings'], RegExp, RegExp][] = [
  ['port', /\bport$/, /^\d+$/],
  ['scheme', /\b(?:scheme|protocol)$/, /^https?$/],
  ['serverName', /\b(?:server ?name|domain name|authority|sni|target name override)$/, /./],
  ['insecure', /\b(?:insecure|skip (?:tls )?verify)$/, /^true$/i],
  ['verify', /\b(?<!skip |skip tls )verify$/, /^false$/i],
  ['login', /\buser(?:name)?$/, /./],
];

function describeGuess(source: Source, role: ClientFileRole, file: Literal): string {
  const hasTellingName = guessRole(file.name) || PAIR.test(file.name);
  const name = hasTellingName ? file.name : posix.basename(file.text);
  const { line } = locate(source, file.start);
  if (role === 'ca') return t`Assuming ${name} (line ${line}) is the CA file.`;
  return role === 'key'
    ? t`Assuming ${name} (line ${line}) is the client key.`
    : t`Assuming ${name} (line ${line}) is the client certificate.`;
}

/** The TLS switch, as the setting that chooses the scheme. */
function toSchemeField(toggle: Literal): Field {
  const values = toggle.values.map((value) => ({
    ...value,
    text: 'http',
    requote: (scheme: string) => value.requote(String(scheme === 'https')),
  }));
  return { ...toggle, key: 'scheme', values };
}

/**
 * Drops the expressions of source code. If one is the client's address, only a value that it names or an address of etcd
 * may stand for it, because the file's other addresses belong to other services. Without one, it is not known.
 */
function resolveExpressions(source: Source, range: TextRange, library: Library): Literal[] {
  const values = listLiterals(source).filter(
    (each) =>
      contains(source.currentFile, each.start) && contains(range, each.start) && !isExpression(source, each, library),
  );
  const computed = listComputedHosts(source, range, library);
  if (computed.length === 0) return values;
  const expressions = new Set(computed.map(({ text }) => splitName(text)));
  const isOwn = (each: Literal) =>
    isReferredTo(source, each, expressions) ||
    isAboutEtcd(each) ||
    /:2379\b/.test(each.text) ||
    isArgument(source, each.start, library);
  const kept = values.filter((each) => !(isHostSetting(each) || ADDRESS.test(each.text)) || isOwn(each));
  return findEndpoints(kept, true).length > 0 ? kept : [...computed.map(toUnresolved), ...kept];
}

/**
 * The format that guesses. With a library, it reads code that uses it. Without one, it reads any text but etcd's own
 * settings.
 */
export const guessed =
  (library?: Library): Format =>
  (source) => {
    if (library !== undefined) {
      const use = library.marker.exec(source.text);
      if (use === null) return [];
      // In a template, the marker matches the whole call, and the rest of the file is about other things.
      const range = library.isInTemplate ? { start: use.index, end: use.index + use[0].length } : source.currentFile;
      return guessSection(source, resolveExpressions(source, range, library), library);
    }
    // The flags and variables that a command or container is given come before the rest of the text.
    const passed = listPassed(source).flatMap((literals) => guessSection(source, literals));
    if (passed.length > 0 || ETCD_SERVER.test(getOwnText(source))) return passed;
    const values = listEffective(source).filter((each) => !isExpression(source, each));
    return guessSection(source, values);
  };

/** The files that may also serve other addresses in the endpoint's block, because they are not named after etcd. */
function listShared(related: Literal[], endpoints: Literal[], files: Literal[]): Literal[] {
  const hasOthers = related.some((each) => ADDRESS.test(each.text) && !endpoints.includes(each));
  return hasOthers ? files.filter((each) => !isAboutEtcd(each)) : [];
}

/** A setting such as `ssl.enabled`, and what it means for this endpoint. */
type TlsSwitch =
  | { state: 'absent' }
  /**
   * - `on`: it is true.
   * - `scheme`: it is false, and stands for the scheme that the endpoint lacks.
   * - `contradicted`: it is false in a file whose endpoint has https, which is probably a mistake.
   * - `off`: it is false, so the TLS files do not count.
   */
  | { state: 'on' | 'scheme' | 'contradicted' | 'off'; setting: Literal };

function findTlsSwitch(source: Source, related: Literal[], endpoint: Literal): TlsSwitch {
  const setting = related.find(
    (each) => /\b(?:ssl|tls)(?: enabled?)?$/.test(describe(each)) && /^(?:true|false)$/i.test(each.text),
  );
  if (setting === undefined) return { state: 'absent' };
  if (setting.text.toLowerCase() === 'true') return { state: 'on', setting };
  if (!endpoint.text.includes('://')) return { state: 'scheme', setting };
  if (source.isVerbatimFile && endpoint.text.startsWith('https:')) return { state: 'contradicted', setting };
  return { state: 'off', setting };
}

function warnOfUnusedFiles({ name, values }: Literal): Section['notes'] {
  const text = t`${name} is false, so the TLS files are not used.`;
  return values.map((value) => noteLostSetting(value.start, text, replace(value, value.requote('true'))));
}

/** `hosts` if the scheme and the port come from other settings. */
function chooseEndpointKey(endpoint: Literal, related: Literal[], library?: Library): 'urls' | 'hosts' {
  if (ADDRESS.test(endpoint.text)) return 'urls';
  if (library?.keywordCall) return 'hosts';
  return related.some(({ name }) => /scheme|protocol/i.test(name)) ? 'hosts' : 'urls';
}

function listOptionFields(related: Literal[]): Field[] {
  return OPTIONS.flatMap(([key, name, value]) => {
    const option = related.find((each) => name.test(splitName(each.name)) && value.test(each.text));
    return option === undefined ? [] : { ...option, key };
  });
}

/** A URL with a path is a plain HTTP request, or one to etcd's JSON gateway. */
function guessApi(endpoint: Literal): Partial<Rules> {
  const [path] = /\/(?:metrics|health|version|v3\/)/.exec(endpoint.text.replace(/^\w+:\/\//, '')) ?? [];
  if (path === undefined) return {};
  return path === '/v3/' ? { api: 'gateway' } : { api: 'http', path };
}

/** The role of a file is no guess if it has the library's own name for it. */
function listAssumptions(source: Source, files: Map<ClientFileRole, Literal>, library?: Library): string[] {
  return [...files]
    .filter(([role, file]) => !new RegExp(`(?:^|\\.)(?:${library?.names[role]})$`).test(file.name))
    .map(([role, file]) => describeGuess(source, role, file));
}

/** A Kubernetes manifest. Its paths are those inside a container, whose mounts are not known here. */
const WORKLOAD = /^kind: *(?:Pod|ConfigMap|Deployment|\w+Set|\w*Job)\b/m;

/** @returns the client's settings around the first endpoint; empty if there is no endpoint */
function guessSection(source: Source, all: Literal[], library?: Library): Section[] {
  const isCode = library !== undefined;
  const literals = selectLiterals(all, isCode);
  const endpoints = findEndpoints(literals, isCode);
  const [first] = endpoints;
  if (first === undefined) return [];
  const related = listRelated(literals, first, isCode);
  const tls = findTlsSwitch(source, related, first);
  const files = tls.state === 'off' ? new Map<ClientFileRole, Literal>() : assignFiles(source, related);
  const endpointKey = tls.state === 'scheme' ? 'hosts' : chooseEndpointKey(first, related, library);
  const inCode = readLibraryUse(source, library);

  const fields: Field[] = endpoints.map((each) => ({ ...each, key: endpointKey }));
  if (tls.state === 'scheme') fields.push(toSchemeField(tls.setting));
  // The suffix "Data" marks a file that is set, but not by a path that could be checked.
  for (const [role, file] of files) fields.push({ ...file, key: file.isUnusablePath ? `${role}Data` : role });
  fields.push(...listOptionFields(related), ...inCode.fields);

  const keys = [...fields.map(({ key }) => key), ...Object.keys(library?.names ?? {}), ...FILE_ROLES];
  const rules: Partial<Rules> = {
    check: checkCode,
    // The fields already have their roles as keys.
    settings: Object.fromEntries(keys.map((key) => [key, [key]])),
    ...guessApi(first),
  };
  // With the switch on, an address without a scheme uses TLS too. By default, only https does.
  if (tls.state === 'on' && !isCode) rules.usesTls = ({ scheme }) => scheme !== 'http';

  const section: Section = {
    start: first.start,
    style: 'key',
    fields,
    sharedSettings: { fields: listShared(related, endpoints, [...files.values()]), warning: describeUnknownUsers() },
    notes: tls.state === 'contradicted' && files.size > 0 ? warnOfUnusedFiles(tls.setting) : [],
    // A part of the code that may hold TLS settings, but cannot be read here.
    unreadPart: inCode.unreadPart,
    add: (settings) => (library ? addArguments(source, library, settings) : addShownSettings(source, first, settings)),
    rules,
    container: findInText(source, WORKLOAD) ? { mounts: [] } : undefined,
    assumptions: listAssumptions(source, files, library),
  };
  return [section];
}
