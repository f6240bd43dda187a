/** Reads any other format, source code included: finds values by their shape, and their roles by the names before them. */
import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { guessRole, splitName } from './roles.ts';
import {
  type Field,
  type FileRole,
  type Format,
  getLine,
  isPlainWord,
  parseOnce,
  type Rules,
  type Section,
  type Source,
  type Splice,
} from './source.ts';

/** A value with the name before it, and the names of the blocks around it. */
interface Literal extends Field {
  text: string;
  /** The names between the previous value and this one. */
  names: string[];
  /** Lowercase words of the enclosing blocks. */
  scope: string;
}

const TOKEN =
  /(?<!\S)(?:#|\/\/|;|\/?\*\s).*|(["'`])((?:(?!\1)[^\n]){0,999})\1|(?:\w{1,9}:\/\/)?(?:\[[\da-f:]{2,45}\]|[\w@%+$~./\\-]|:(?=[\w/]{0,99}@|\d)){1,999}/gi;
const ADDRESS = /^(?:https?:\/\/\S|(?:\[[\da-f:]+\]|[\w.-]+):\d{2,5}(?:$|[,;]))/i;
const CERTIFICATE_FILE = /\.(?:pem|crt|cer|cert|key|pk8|p8)$/i;
const PATH = /^(?:\.{0,2}|~|\$\{?\w+\}?)\/[\w.-]+\/[\w./ -]+$/;
/** Names whose value has no shape of its own. */
const WORD_SETTING =
  /(?:^| )(?:hosts?|hostname|port|scheme|protocol|server ?name|authority|sni|user|username|enabled?|ssl|tls|insecure|verify)$/;
/** Calls and constructors between a setting's name and its value. */
const WRAPPER =
  /^(?:new|File|FileInputStream|Paths?\.(?:get|of)|(?:\w+\.)?(?:readFileSync|[Rr]eadFile|open)|string|String|require|fs|value|-)$/;

const listLiterals = parseOnce((source): Literal[] => {
  const literals: Literal[] = [];
  const blocks: { indent: number; names: string[] }[] = [];
  let header = '';
  for (const [index, offset] of source.lineStarts.entries()) {
    const row = source.text.slice(offset, source.lineStarts[index + 1]);
    if (/^\s*(?:$|#|\/\/|;)/.test(row.slice(0, 200))) continue;
    header = /^\s{0,99}\[+([\w. "-]+)\]+\s*$/.exec(row)?.[1] ?? header;
    const indent = /^[\s-]*?(?=--|[^\s-]|$)/.exec(row)?.[0].length ?? 0;
    // In the `env` of a pod, the name is on the line above the value.
    const above = /^\s{0,99}value:/.test(row) ? blocks.at(-1)?.names.slice(-1) : undefined;
    while ((blocks.at(-1)?.indent ?? -1) >= indent || blocks.length > 20) blocks.pop();
    const scope = splitName([header, ...blocks.flatMap(({ names }) => names)].join(' '));
    let names: (string & {})[] = above ?? [];
    let [start, isFirst] = [offset + indent, true];
    const head: string[] = [];
    for (const { 0: token, 1: mark, 2: quoted, index: at } of row.matchAll(TOKEN)) {
      if (mark === undefined && /^(?:#|\/\/|;|\/?\*\s)/.test(token)) break;
      const text = quoted ?? token;
      const end = offset + at + token.length;
      const isName = /^\s?[:=(](?!\/)/.test(source.text.slice(end, end + 3));
      const isWord =
        WORD_SETTING.test(splitName(names.at(-1) ?? '')) && /^[\w.:-]+$/.test(text) && !text.startsWith('-');
      if (!isName && (ADDRESS.test(text) || CERTIFICATE_FILE.test(text) || PATH.test(text) || isWord)) {
        // Further items of a list have the name of the first.
        const own = names.length > 0 ? names : isFirst ? (blocks.at(-1)?.names ?? []) : (literals.at(-1)?.names ?? []);
        const write = (next: string) =>
          mark
            ? mark + next.replace(/[\\"'`]/g, (c) => (c === '\\' || c === mark ? `\\${c}` : c)) + mark
            : isPlainWord(next)
              ? next
              : JSON.stringify(next);
        const value = { start: offset + at, end, text, write };
        const name = own.at(-1) ?? '';
        const isNear =
          names.length > 0 && /^["']?[\w.-]+["']?[\s:=]*$/.test(source.text.slice(start, value.start).slice(0, 200));
        literals.push({
          key: '',
          name,
          start: isNear ? start : value.start,
          end,
          values: [value],
          text,
          names: own,
          scope,
        });
        [names, isFirst] = [[], false];
      } else if (
        !WRAPPER.test(text) &&
        /^[\w$.-]{1,80}$/.test(text) &&
        (isName || mark === undefined || /[{[]\s*$/.test(row.slice(-9)))
      ) {
        // A bare word after a name is its value, which may be a secret.
        const isValue =
          !isName &&
          !text.startsWith('-') &&
          names.length > 0 &&
          !/[{[(]\s*$/.test(row.slice(-9)) &&
          names[0] !== 'name';
        if (isValue && !/^(?:export|ENV|const|let|var)$/.test(names.at(-1) ?? '')) continue;
        [names, start] = [[...names.slice(-2), text], offset + at];
        if (head.length < 4) head.push(text);
      }
    }
    blocks.push({ indent, names: head });
  }
  return literals;
});

const describe = (literal: Literal): string => `${literal.scope} ${splitName(literal.name)}`;
const isAboutEtcd = (literal: Literal): boolean => describe(literal).includes('etcd');
/** The program's own listener and its other back ends. */
const OTHER_SIDE = /\b(?:listen\w*|advertise\w*|bind|restapi|peer|serving)\b/;

function findEndpoints(literals: Literal[], isCode: boolean): Literal[] {
  const usable = literals.filter((each) => !OTHER_SIDE.test(describe(each)));
  const addresses = usable.filter(({ text }) => ADDRESS.test(text));
  const hosts = usable.filter(({ name, text }) => /\bhost(?:s|name)?$/.test(splitName(name)) && !ADDRESS.test(text));
  const ports = new Set(usable.filter(({ text }) => text === '2379').map(({ scope }) => scope));
  const named = addresses.filter(
    (each) =>
      /:23(?:79|80)\b/.test(each.text) ||
      (isAboutEtcd(each) && !/\b(?:api|metrics|proxy|image|download)\b/.test(splitName(each.name))),
  );
  const lists = new Set(named.map(describe));
  const choices = [
    addresses.filter((each) => lists.has(describe(each))),
    hosts.filter((each) => isAboutEtcd(each) || ports.has(each.scope)),
    isCode ? addresses : [],
    isCode ? hosts : [],
    // etcd may listen on any port, but several settings with addresses would be a blind guess.
    new Set(addresses.map(describe)).size === 1 ? addresses.filter(({ text }) => /^https?:.*:\d+\/?$/.test(text)) : [],
  ];
  return choices.find((choice) => choice.length > 0) ?? [];
}

/** The settings that belong to the endpoint: those named after etcd, or else those in its block. */
function listRelated(literals: Literal[], endpoint: Literal, isCode: boolean): Literal[] {
  const usable = literals.filter((each) => !OTHER_SIDE.test(describe(each)));
  const named = usable.filter(isAboutEtcd);
  if (isCode) return [...named, ...usable.filter((each) => !isAboutEtcd(each))];
  if (isAboutEtcd(endpoint))
    return [...named, ...usable.filter((each) => each.scope === endpoint.scope && each.text.includes('etcd'))];
  const scope = endpoint.scope.replace(new RegExp(` ?${splitName(endpoint.name)}$`), '');
  return usable.filter(
    (each) =>
      each.scope.startsWith(scope) &&
      !/\b(?:server|https?|web)\b/.test(describe(each).slice(scope.length).replace('server name', '')),
  );
}

/** Calls that take the certificate and then the key. */
const PAIR = /keyManager|KeyPair|load_cert_chain|^cert$|from_pem/;

function assignFiles(related: Literal[]): Map<FileRole, Literal> {
  const files = related.filter(
    ({ text, name }) =>
      !ADDRESS.test(text) &&
      (CERTIFICATE_FILE.test(text) || (PATH.test(text) && /cert|\bca|file|path/.test(splitName(name)))),
  );
  const roles = new Map<FileRole, Literal>();
  const byName = (file: Literal, index: number) => {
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
    const role = byFileName(file);
    if (role !== undefined && !roles.has(role)) roles.set(role, file);
  }
  return roles;
}

const OPTIONS: [keyof Rules['settings'], RegExp, RegExp][] = [
  ['port', /\bport$/, /^\d+$/],
  ['scheme', /\b(?:scheme|protocol)$/, /^https?$/],
  ['serverName', /\b(?:server ?name|authority|sni|target name override)$/, /./],
  ['insecure', /\b(?:insecure|skip (?:tls )?verify)$/, /^true$/i],
  ['login', /\buser(?:name)?$/, /./],
];

function describeGuess(source: Source, role: FileRole, file: Literal): string {
  const [name, line] = [
    guessRole(file.name) || PAIR.test(file.name) ? file.name : posix.basename(file.text),
    getLine(source, file.start),
  ];
  if (role === 'ca') return t`Assumed that ${name} (line ${line}) is the CA file.`;
  return role === 'key'
    ? t`Assumed that ${name} (line ${line}) is the client key.`
    : t`Assumed that ${name} (line ${line}) is the client certificate.`;
}

interface Library {
  /** Shows that the code uses it. */
  marker: RegExp;
  /** Its own names for the files, which show that one is set even where its path is computed. */
  names: Partial<Record<FileRole | 'scheme', string>>;
  /** The call that takes these names as keyword arguments. */
  call?: RegExp;
}

function addArguments(source: Source, { names, call }: Library, settings: [string, string][]): Splice[] | undefined {
  const match = call?.exec(source.text);
  const keywords = settings.map(([role, value]) => [names[role as FileRole], JSON.stringify(value)]);
  if (!match || keywords.some(([name]) => name === undefined)) return undefined;
  // Keyword arguments must not come before positional ones.
  const end = match.index + match[0].length;
  if (!/^\s*(?:\w+\s*=|\))/.test(source.text.slice(end, end + 200))) return undefined;
  return [
    {
      start: end,
      end,
      text: keywords.map((pair) => `${pair.join('=')}, `).join(''),
      context: { start: match.index, end },
    },
  ];
}

const ETCD_SERVER = /(?:listen|advertise)[-_](?:client|peer)[-_]urls|initial[-_]cluster\b|ETCD_DATA_DIR/i;

/** Without a library, any program but etcd itself. */
export const guessed =
  (library?: Library): Format =>
  (source) => {
    if (library ? !library.marker.test(source.text) : ETCD_SERVER.test(source.text)) return [];
    const literals = listLiterals(source);
    const endpoints = findEndpoints(literals, library !== undefined);
    const [first] = endpoints;
    if (first === undefined) return [];
    const related = listRelated(literals, first, library !== undefined);
    const isOff = related.some(
      (each) => /\b(?:ssl|tls)(?: enabled?)?$/.test(describe(each)) && /^(?:false|no|off)$/i.test(each.text),
    );
    const files = isOff ? new Map<FileRole, Literal>() : assignFiles(related);
    const addressRole =
      ADDRESS.test(first.text) || (!related.some(({ name }) => /scheme|protocol/i.test(name)) && !library?.call)
        ? 'urls'
        : 'hosts';
    const fields: Field[] = [
      ...endpoints.map((each) => ({ ...each, key: addressRole })),
      ...[...files].map(([key, file]) => ({ ...file, key })),
    ];
    for (const [key, name, value] of OPTIONS) {
      const found = related.find((each) => name.test(splitName(each.name)) && value.test(each.text));
      if (found !== undefined) fields.push({ ...found, key });
    }
    for (const [role, name] of Object.entries(library?.names ?? {})) {
      const use = new RegExp(`^[^#/\\n]{0,200}?\\b(?:${name})\\b(?!\\s*[=:]\\s*(?:None|null|nil|""|''))`, 'm').exec(
        source.text,
      );
      const end = (use?.index ?? 0) + (use?.[0].length ?? 0);
      if (use) fields.push({ key: `${role}Data`, name: /\w+$/.exec(use[0])?.[0] ?? name, start: end, end, values: [] });
    }
    const roles = [
      addressRole,
      'ca',
      'certificate',
      'key',
      'caData',
      'certificateData',
      'keyData',
      ...OPTIONS.map(([role]) => role),
    ];
    const section: Section = {
      start: first.start,
      style: 'key',
      fields,
      add: (settings) => library && addArguments(source, library, settings),
      rules: {
        settings: Object.fromEntries(
          roles.filter((role) => role !== 'scheme' || !library || library.names.scheme).map((role) => [role, [role]]),
        ),
      },
      container: /^kind: *\w+/m.test(source.text) ? { mounts: [] } : undefined,
      assumptions: [...files].flatMap(([role, file]) =>
        new RegExp(`(?:^|\\.)(?:${library?.names[role]})$`).test(file.name) ? [] : describeGuess(source, role, file),
      ),
    };
    return [section];
  };
