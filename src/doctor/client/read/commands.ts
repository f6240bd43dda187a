/** Formats for programs that are configured with flags and variables. */

import { t } from '../../../base/language.ts';
import { quote, quoteUnitWord } from '../../../base/quote.ts';
import { listContainers, usesContainer } from './containers.ts';
import { readCommands } from './manifests.ts';
import { unclear } from './notes.ts';
import { ETCD_SERVER } from './passed.ts';
import type { ShellCommand } from './shell.ts';
import { readAssignments, readFlags, type Word } from './shell-syntax.ts';
import {
  type Field,
  type Format,
  findField,
  findText,
  getLead,
  getLineSpan,
  isPlainWord,
  MAX_CONNECTIONS,
  type Section,
  type SettingPair,
  type Source,
  type Splice,
  slice,
} from './source.ts';
import { readUnit } from './unit.ts';
import { yamlMaps } from './yaml.ts';

function readEnvironment({ environment = {} }: Source, prefix: string): Field[] {
  const place = { start: -1, end: -1 };
  return Object.entries(environment).flatMap(([key, text = '']) =>
    key.startsWith(prefix) ? { ...place, key, name: key, values: [{ ...place, text, write: quote }] } : [],
  );
}

interface Program {
  /** The program's file name, or a flag that only this program has. */
  word: RegExp;
  /** Of the variables that it reads. */
  prefix?: string;
  switches?: RegExp;
  /** Adjusts the section; undefined drops it. */
  refine?(section: Section, words: Word[], source: Source): Section | undefined;
}

/** Commands that name a program without running it. */
export const MENTION = /^(?:echo|printf|which|type|hash|test|command -v|\[\[?) /;

function toSection(source: Source, command: ShellCommand, program: Program): Section | undefined {
  const index = command.words.findLastIndex(({ text }) => program.word.test(text));
  const anchor = command.words[index];
  if (anchor === undefined) return undefined;
  const isFlag = anchor.text.startsWith('-');
  const isMentioned = command.nesting !== 'substitution' && MENTION.test(command.statement?.words.join(' ') ?? '');
  if (source.isFile && !isFlag && isMentioned) return undefined;
  const [before, words] = [command.words.slice(0, index), command.words.slice(isFlag ? 0 : index + 1)];
  const isInContainer = usesContainer(before);
  const isSudo =
    before.some(({ text }) => text === 'sudo') && !before.some(({ text }) => /^(?:-E|--preserve-env)/.test(text));
  const inherited =
    program.prefix === undefined || (isSudo && !isInContainer)
      ? []
      : [
          ...(isFlag || command.container || source.launch || readUnit(source)
            ? []
            : readEnvironment(source, program.prefix)),
          ...command.variables,
        ];
  // Flags are often spread over several variables.
  const isFragment = ({ words }: ShellCommand) => isFlag && words[0]?.text.startsWith('--') && !words[0].isItem;
  const siblings = isFragment(command) ? readCommands(source).commands.filter(isFragment).slice(0, 50) : [];
  const unknown = words.find(
    ({ text }, at) =>
      /^\$\{?[A-Za-z][\w[@\]]*\}?$/.test(text) &&
      !/^-[^=]*$/.test(words[at - 1]?.text ?? '') &&
      /opt|arg|flag|tls|ssl|cert|auth|etcd/i.test(text),
  );
  const section: Section = {
    start: anchor.start,
    elsewhere: unknown
      ? { ...unknown, key: '', name: unknown.text, values: [] }
      : program.prefix && !isSudo
        ? command.sourced
        : undefined,
    style: 'flag',
    fields: [
      ...siblings.flatMap((each) => readFlags(source, each.words, /^$/)).filter(({ key }) => !program.word.test(key)),
      ...inherited,
      ...readAssignments(source, before),
      ...readFlags(source, words, program.switches ?? /^$/),
    ],
    container: command.container,
    launch: command,
    words,
    notes: unknown
      ? [unclear(unknown.start, t`${unknown.text} has a value that is only known at run time.`, 'additions')]
      : [],
    add: (settings) => {
      // curl does not accept `=`.
      const join = isFlag || program.prefix !== undefined ? '=' : ' ';
      const added = settings.flatMap(([key, value]) =>
        !anchor.isItem ? key + join + anchor.write(value) : join === '=' ? `${key}=${value}` : [key, value],
      );
      const isAlone = isFlag && !anchor.text.includes('=');
      return command.insert(
        added,
        (isAlone && anchor.isItem && command.words[index + 1]) || anchor,
        isFlag ? 'before' : 'after',
      );
    },
  };
  return program.refine ? program.refine(section, words, source) : section;
}

export const commandLines =
  (marker: RegExp, program: Program): Format =>
  (source) => {
    if (!marker.test(source.text)) return [];
    const commands = readCommands(source).commands.filter(({ words }) =>
      words.some(({ text }) => program.word.test(text)),
    );
    const sections = commands.slice(0, MAX_CONNECTIONS).flatMap((command) => toSection(source, command, program) ?? []);
    // Flags in a variable are found where it is set, and again where it is used.
    const containers = listContainers(source).map(({ container }) => container);
    const identify = ({ start, container }: Section) => `${start} ${containers.indexOf(container)}`;
    return [...new Map(sections.map((section) => [identify(section), section])).values()];
  };

/** New variables go beside an existing one, in its style. */
function addVariables(source: Source, beside: Field, settings: SettingPair[]): Splice[] {
  const line = getLineSpan(source, beside.end);
  const lead = getLead(source, beside.start);
  const write = ([key, value]: SettingPair) =>
    /^(?:Environment=|\s*- )/.test(lead) ? quoteUnitWord(`${key}=${value}`) : `${key}=${quote(value)}`;
  const prefix = /^\s*(?:export |ENV |Environment=|- )?/.exec(lead)?.[0] ?? '';
  if (/^\s*(?:#.*)?$/.test(slice(source, { start: beside.end, end: line.end })) && (prefix === lead || prefix.trim()))
    return [{ after: beside.end, text: settings.map((pair) => prefix + write(pair)).join('\n') }];
  const flag = /(?:-e|--env) +$/.exec(lead.slice(-20))?.[0] ?? '';
  const text = settings.map((pair) => `${write(pair)} ${flag}`).join('');
  return [
    {
      start: beside.start,
      end: beside.start,
      text,
      context: { start: beside.start, end: beside.start + beside.key.length },
    },
  ];
}

/** An environment file, `export` lines, a unit, assignments before a command, or a Compose service. */
export const variables =
  (prefix: string, refine: Program['refine'] = (section) => section): Format =>
  (source) => {
    if (!source.text.includes(prefix)) return [];
    const isOwn = ({ key }: Field) => key.startsWith(prefix);
    const { commands, variables: set } = readCommands(source);
    const containers = [...listContainers(source), ...commands.filter(({ words }) => usesContainer(words))];
    const contained = containers.flatMap((each): Section | [] => {
      const fields = each.variables.filter(isOwn);
      const last = fields.at(-1);
      if (last === undefined) return [];
      const add: Section['add'] =
        ('node' in each && each.addVariables) || ((settings) => addVariables(source, last, settings));
      return refine({ start: last.start, style: 'variable', fields, add, launch: each }, [], source) ?? [];
    });
    if (contained.length > 0) return contained;
    const words = commands.flatMap((command) => command.words);
    const fields = [...set, ...readAssignments(source, words)].filter(isOwn);
    const last = fields.at(-1);
    const isInContainer =
      /^[ \t]+environment:/m.test(source.text) || commands.some((each) => usesContainer(each.words));
    const container = isInContainer ? { mounts: [] } : undefined;
    const sections: Section[] = last
      ? [
          {
            start: last.start,
            style: 'variable',
            fields,
            container,
            add: (settings) => addVariables(source, last, settings),
          },
        ]
      : yamlMaps(/:/, ({ children }) => children.some(isOwn) && { style: 'variable', container })(source);
    return sections.flatMap((section) => refine(section, [], source) ?? []);
  };

/** Flags of curl and wget whose value can look like an address. */
const NOT_A_TARGET =
  /^(?:-[a-zA-Z]*[uUxdHeoEbFTw]|--(?:[\w-]*(?:user|proxy|data|pass|password|header|referer|bearer|cert|key)(?:-(?:raw|binary|urlencode))?|resolve|connect-to|json))$/;

/** A header that comes from a file or a variable may be the one with the token. */
const TOKEN_HEADER = /^(?:(?:authorization|grpc-metadata-token):|[@$])/i;

/** A client of the JSON gateway sends its password to get a token, and then sends that token in a header. */
function sendsLogin(section: Section, words: Word[], path: string): boolean {
  if (path.endsWith('/auth/authenticate') || findField(section, ['-K', '--config'])) return true;
  return words.some(({ text }, index) => {
    const attached = /^(?:--header=|-H)(.+)/.exec(text)?.[1];
    if (attached !== undefined) return TOKEN_HEADER.test(attached);
    return /^(?:--header|-[a-zA-Z]*H)$/.test(words[index - 1]?.text ?? '') && TOKEN_HEADER.test(text);
  });
}

/** curl and wget take their URLs as arguments; the path decides the API. */
export function readRequest(section: Section, words: Word[]): Section | undefined {
  const targets = words.filter(
    ({ text }, index) =>
      /^(?:h[tps]{2,5}:\/\/|[\w.[\]:${}-]+:\d+(?:\/|$))/.test(text) && !NOT_A_TARGET.test(words[index - 1]?.text ?? ''),
  );
  const path = /^(?:\w+:\/\/)?(?:.*@)?[^/]*(\/[^?#]*)/.exec(targets[0]?.text ?? '')?.[1] ?? '/version';
  const isGateway = /^\/v3(?:alpha|beta)?\//.test(path);
  return {
    ...section,
    fields: [...section.fields, ...targets.map((word) => ({ ...word, key: 'URL', name: 'URL', values: [word] }))],
    hasLogin: sendsLogin(section, words, path),
    usesNoKeys: isGateway && !/^\/\w+\/(?:kv|watch)\b/.test(path),
    // The check sends a GET, so only paths that answer one are kept.
    rules: isGateway
      ? { api: 'gateway' }
      : { path: /^\/(?:(?:health|metrics|livez|readyz)\b.*|v2\/keys)/.exec(path)?.[0] ?? '/version' },
    label: isGateway || path.startsWith('/v2/keys') || /:2379\b/.test(targets[0]?.text ?? '') ? 'etcd' : '',
  };
}

/** curl has clustered switches (`-sk`), `--cert FILE:PASSWORD` and `--resolve`. */
export function readCurl(section: Section, words: Word[], source: Source): Section | undefined {
  const fields = section.fields.flatMap((field): Field[] => {
    const [value] = field.values;
    if (/^-[sSvLfiIgk46]*k[a-zA-Z]*$/.test(field.key) && value)
      return [{ ...field, key: '-k', values: [{ ...value, text: 'true' }] }];
    if (value === undefined || !/^(?:--cert|-E)$/.test(field.key) || !/(?<!^[A-Za-z]):/.test(value.text))
      return [field];
    const raw = slice(source, value);
    const end = raw.includes(':') ? value.start + raw.indexOf(':') : value.end;
    const reopened = (raw.includes(':') && /^(["'])[^"']*:/.exec(raw)?.[1]) || '';
    const file = {
      ...value,
      end,
      text: value.text.split(':')[0] ?? '',
      write: (text: string) => (isPlainWord(text) ? reopened + text : value.write(text) + reopened),
    };
    return [
      { ...field, end, values: [file] },
      { ...field, key: '--pass' },
    ];
  });
  const resolved = new Map<string, string>();
  for (const { key, values } of fields) {
    const [, name, address] =
      (key === '--resolve' && /^\+?([^:]+:\d+):([\d.]+|\[[\da-f:]+\])(?:,|$)/.exec(values[0]?.text ?? '')) || [];
    if (name && address) resolved.set(name, address);
  }
  return readRequest({ ...section, fields, resolved }, words);
}

const V3_COMMAND =
  /^(?:get|put|del|txn|watch|lease|member|endpoint|alarm|auth|user|role|snapshot|defrag|compact(?:ion)?|move-leader|lock|elect|check)$/;
const V2_COMMAND = /^(?:cluster-health|ls|mk|mkdir|rm|rmdir|set|setdir)$/;

/** etcdctl has other flags for the v2 API. The word "etcdctl" in a sentence is no command. */
export const readEtcdctl =
  (v2: Section['rules']): NonNullable<Program['refine']> =>
  (section, words, source) => {
    const subcommand = words.find(({ text }) => V3_COMMAND.test(text) || V2_COMMAND.test(text));
    const hasSettings = section.fields.some(
      ({ key, start }) => start >= 0 && /^(?:--|ETCDCTL_)(?:endpoint|peers|ca|cert|key)/i.test(key),
    );
    const isOffline = subcommand?.text === 'snapshot' && !words.some(({ text }) => text === 'save');
    // etcd's own unit may run etcdctl without settings.
    if (isOffline || (!hasSettings && (!subcommand || source.knownOnly || ETCD_SERVER.test(source.text))))
      return undefined;
    const api = findText(section, ['ETCDCTL_API']);
    const isV2 = api === '2' || (api === undefined && V2_COMMAND.test(subcommand?.text ?? ''));
    // Without a file or --insecure-transport=false, etcdctl has no TLS configuration to turn verification off in.
    const hasTls = findField(
      section,
      ['cacert', 'cert', 'key', 'insecure-transport'].flatMap((name) => [
        `--${name}`,
        `ETCDCTL_${name.toUpperCase().replace('-', '_')}`,
      ]),
    );
    const fields = section.fields.filter(({ key }) => hasTls || !/skip.tls/i.test(key));
    const isUnknown = section.elsewhere && !fields.some(({ key }) => /endpoint|peers/i.test(key));
    const obstacle = isUnknown
      ? t`The endpoints come from a variable or another file. Check the file that sets them.`
      : undefined;
    const assumptions =
      fields.length < section.fields.length && !source.knownOnly
        ? [t`Assuming etcdctl 3.5 or older, which skips verification only if a TLS file is set.`]
        : [];
    // "endpoint health" and "endpoint status" connect to each address separately.
    const rules = isV2 && v2 ? v2 : { sharesScheme: !words.some(({ text }) => text === 'endpoint') };
    return { ...section, fields, obstacle, assumptions, rules, isDynamic: isUnknown };
  };
