/** Refines the section of an etcdctl, curl or wget command with what is special about that tool. */

import { t } from '../../../base/language.ts';
import type { Program } from './commands.ts';
import { noteDoubt, noteGap } from './notes.ts';
import { ETCD_SERVER } from './passed.ts';
import type { Word } from './shell-syntax.ts';
import {
  type Field,
  findField,
  findInText,
  findText,
  isPlainWord,
  type Section,
  type Source,
  slice,
  type Value,
} from './source.ts';

/** Flags of curl and wget whose value can look like an address. */
const NOT_A_TARGET =
  /^(?:-[a-zA-Z]*[uUxdHeoEbFTw]|--(?:[\w-]*(?:user|proxy|data|pass|password|header|referer|bearer|cert|key)(?:-(?:raw|binary|urlencode))?|resolve|connect-to|json))$/;

/** A header that comes from a file or a variable may be the one with the token. */
const TOKEN_HEADER = /^(?:(?:authorization|grpc-metadata-token):|[@$])/i;

/**
 * Whether the request logs in. A client of the JSON gateway sends its password to get a token, and then that token in a
 * header. A configuration file of curl (-K) counts too, because it may set that header.
 */
function sendsLogin(section: Section, words: Word[], path: string): boolean {
  if (path.endsWith('/auth/authenticate') || findField(section, ['-K', '--config', '--oauth2-bearer'])) return true;
  return words.some(({ text }, index) => {
    const attached = /^(?:--header=|-H)(.+)/.exec(text)?.[1];
    if (attached !== undefined) return TOKEN_HEADER.test(attached);
    return /^(?:--header|-[a-zA-Z]*H)$/.test(words[index - 1]?.text ?? '') && TOKEN_HEADER.test(text);
  });
}

/** A URL, perhaps with a misspelled scheme, or HOST:PORT. */
const TARGET = /^(?:h[tps]{2,5}:\/\/|[\w.[\]:${}-]+:\d+(?:\/|$))/;

/** curl and wget take their URLs as arguments; the path decides the API. */
export function readRequest(section: Section, words: Word[]): Section | undefined {
  const targets = words.filter(
    ({ text }, index) => TARGET.test(text) && !NOT_A_TARGET.test(words[index - 1]?.text ?? ''),
  );
  // The path of the first URL, without its query: /health in https://user@pi1:2379/health?serializable=true.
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
    // The label "etcd" marks the request as one to etcd, whatever its port is.
    label: isGateway || path.startsWith('/v2/keys') || /:2379\b/.test(targets[0]?.text ?? '') ? 'etcd' : '',
  };
}

/** Splits curl's `--cert FILE:PASSWORD` into two fields, so that an edit of the file never shows the password. */
function splitCertificatePassword(source: Source, field: Field, value: Value): Field[] {
  const raw = slice(source, value);
  const end = raw.includes(':') ? value.start + raw.indexOf(':') : value.end;
  // If one pair of quotes encloses file and password, a new file has to open that quote again.
  const openQuote = (raw.includes(':') && /^(["'])[^"']*:/.exec(raw)?.[1]) || '';
  const file = {
    ...value,
    end,
    text: value.text.split(':')[0] ?? '',
    requote: (text: string) => (isPlainWord(text) ? openQuote + text : value.requote(text) + openQuote),
  };
  return [
    { ...field, end, values: [file] },
    { ...field, key: '--pass' },
  ];
}

/** Clustered switches that include -k, such as `-sk`. */
const INSECURE_CLUSTER = /^-[sSvLfiIgk46]*k[a-zA-Z]*$/;
/** A colon that is not that of a Windows drive. */
const PASSWORD_SEPARATOR = /(?<!^[A-Za-z]):/;
/** The value of `--resolve`. Groups: HOST:PORT, and the first address. */
const RESOLVE = /^\+?([^:]+:\d+):([\d.]+|\[[\da-f:]+\])(?:,|$)/;

export function readCurl(section: Section, words: Word[], source: Source): Section | undefined {
  const fields = section.fields.flatMap((field): Field[] => {
    const [value] = field.values;
    if (value === undefined) return [field];
    if (INSECURE_CLUSTER.test(field.key)) return [{ ...field, key: '-k', values: [{ ...value, text: 'true' }] }];
    const hasPassword = /^(?:--cert|-E)$/.test(field.key) && PASSWORD_SEPARATOR.test(value.text);
    return hasPassword ? splitCertificatePassword(source, field, value) : [field];
  });
  const dialOverrides = new Map<string, string>();
  for (const { values } of fields.filter(({ key }) => key === '--resolve')) {
    const [, name, address] = RESOLVE.exec(values[0]?.text ?? '') ?? [];
    if (name && address) dialOverrides.set(name, address);
  }
  const request = readRequest({ ...section, fields, dialOverrides }, words);
  return request && { ...request, mayUseToken: request.rules?.api === 'gateway' };
}

const V3_COMMAND =
  /^(?:get|put|del|txn|watch|lease|member|endpoint|alarm|auth|user|role|snapshot|defrag|compact(?:ion)?|move-leader|lock|elect|check)$/;
const V2_COMMAND = /^(?:cluster-health|ls|mk|mkdir|rm|rmdir|set|setdir)$/;

/**
 * Drops an "etcdctl" that does not connect, or is only a word in a sentence, and picks the rules for its API version.
 * @param v2 the rules for the v2 API, which has other flags
 */
export const readEtcdctl =
  (v2: Section['rules']): NonNullable<Program['refine']> =>
  (section, words, source) => {
    const subcommand = words.find(({ text }) => V3_COMMAND.test(text) || V2_COMMAND.test(text));
    const hasSettings = section.fields.some(
      ({ key, start }) => start >= 0 && /^(?:--|ETCDCTL_)(?:endpoint|peers|ca|cert|key)/i.test(key),
    );
    const isOffline = subcommand?.text === 'snapshot' && !words.some(({ text }) => text === 'save');
    // etcdctl without settings is no client in a paste, or in etcd's own unit.
    const mayUseDefaults = subcommand && !source.knownClientsOnly && !findInText(source, ETCD_SERVER);
    if (isOffline || (!hasSettings && !mayUseDefaults)) return undefined;
    const api = findText(section, ['ETCDCTL_API']);
    const isV2 = api === '2' || (api === undefined && V2_COMMAND.test(subcommand?.text ?? ''));
    // Without a file or --insecure-transport=false, etcdctl before 3.6 has no TLS configuration to turn verification off in.
    const hasTls = findField(
      section,
      ['cacert', 'cert', 'key', 'insecure-transport'].flatMap((name) => [
        `--${name}`,
        `ETCDCTL_${name.toUpperCase().replace('-', '_')}`,
      ]),
    );
    const bareSkips = hasTls ? [] : section.fields.filter(({ key }) => /skip.tls/i.test(key));
    // Without a scheme, the flag also decides whether 3.6 uses TLS at all.
    const hasScheme = findText(section, ['--endpoints', 'ETCDCTL_ENDPOINTS'])?.includes('://') === true;
    const assumesSkip = hasScheme && !source.knownClientsOnly;
    const fields = section.fields.filter((field) => assumesSkip || !bareSkips.includes(field));
    const areEndpointsUnknown = section.unreadPart && !fields.some(({ key }) => /endpoint|peers/i.test(key));
    const uncheckedReason = areEndpointsUnknown
      ? t`The endpoints come from a variable or another file. Check the file that sets them.`
      : undefined;
    const fact = t`etcdctl 3.6 skips verification here. Older versions also need --insecure-transport=false for that.`;
    const doubts = (source.knownClientsOnly ? [] : bareSkips).map(({ start }) =>
      assumesSkip ? noteGap(start, fact) : noteDoubt(start, fact, 'additions'),
    );
    // "endpoint health" and "endpoint status" connect to each address separately.
    const rules = isV2 && v2 ? v2 : { usesFirstScheme: !words.some(({ text }) => text === 'endpoint') };
    const followsMembers = words.some(({ text }) => /^--cluster(?:=true)?$/.test(text));
    return {
      ...section,
      fields,
      uncheckedReason,
      doubts,
      rules,
      followsMembers,
      hasRunTimeAddresses: areEndpointsUnknown,
    };
  };
