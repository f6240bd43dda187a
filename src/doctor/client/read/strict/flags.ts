/** Finds the mistakes for which etcdctl, curl, wget and kube-apiserver refuse their command line. */
import { posix } from 'node:path';
import { t } from '../../../../base/language.ts';
import { listAddresses } from '../addresses.ts';
import { followMounts } from '../files.ts';
import { readCommands } from '../manifests.ts';
import {
  checkSpelling,
  findMeant,
  noteGap,
  noteInvalidValue,
  noteMissing,
  noteNotAllowed,
  noteRefusal,
  noteUnknownName,
  rename,
  replace,
  toWords,
} from '../notes.ts';
import { guessRole } from '../roles.ts';
import { toVariable } from '../row.ts';
import {
  type Field,
  findField,
  getLead,
  type Note,
  parseOnce,
  type Section,
  type Source,
  UNRESOLVED,
  type Value,
} from '../source.ts';
import { API_SERVER_FLAGS, CURL_FLAGS, ETCDCTL_COMMANDS, ETCDCTL_FLAGS, WGET_FLAGS } from './flag-names.ts';
import { lostBackslash } from './script.ts';

/**
 * The long flags that are written in the command, up to a "--". A field whose `key` differs from its `name` was derived
 * by the reader, such as `--pass` from curl's `--cert FILE:PASSWORD`.
 */
const listFlags = ({ fields, words = [] }: Section): Field[] => {
  const end = words.find(({ text }) => text === '--')?.start ?? Number.POSITIVE_INFINITY;
  return fields.filter(({ key, name, start }) => key === name && key.startsWith('--') && start < end);
};

/**
 * An unknown flag for a TLS file is a fault, since it comes from another program. Any other may come from another
 * version.
 */
function checkFlag(source: Source, flag: Field, known: string[]): Note[] {
  if (known.includes(flag.key)) return [];
  return [checkSpelling(source, flag, known) ?? (guessRole(flag.key) ? noteNotAllowed(flag) : noteUnknownName(flag))];
}

/** The flags that take no value, so that the next word may be the subcommand. */
const ETCDCTL_SWITCH = /^--(?:insecure|debug$|hex$|cluster$|prefix$|\S*-only$)/;

/** etcdctl accepts the start of a subcommand's name, if only one has it. */
function completeName(text: string, known: string[]): string {
  const [only, another] = known.filter((name) => name.startsWith(text));
  return only !== undefined && another === undefined ? only : text;
}

const MOVED_COMMAND = /\betcdctl .*\b(snapshot (?:status|restore)|defrag(?= .*--data-dir))/;

/**
 * Warns of commands that etcd 3.6 has moved to etcdutl. That is not reported as a fault, because a script does not show
 * its version of etcdctl.
 */
const checkMovedCommands = parseOnce((source): Note[] =>
  readCommands(source).commands.flatMap(({ words }) => {
    const name = MOVED_COMMAND.exec(
      words
        .map(({ text }) => text)
        .join(' ')
        .slice(0, 999),
    )?.[1];
    if (name === undefined) return [];
    return noteGap(
      words.at(-1)?.start ?? -1,
      t`Since etcd 3.6, "${name}" for local files is in etcdutl instead of etcdctl.`,
    );
  }),
);

/** The words that are neither a flag, a flag's value nor a redirection. */
function listPositionalWords(words: Value[]): Value[] {
  return words.filter(({ text }, index) => {
    const before = words[index - 1]?.text ?? '';
    const isValueOfFlag = /^(?:--[^=]+|-\w)$/.test(before) && !ETCDCTL_SWITCH.test(before);
    return !/^-|^\d?[<>]/.test(text) && !isValueOfFlag;
  });
}

/** If the next line starts with a subcommand, only the backslash is missing. */
function reportMissingSubcommand(source: Source, lastWord: Value): Note {
  const next = /^[ \t]*\n[ \t]*([\w-]+)/.exec(source.text.slice(lastWord.end, lastWord.end + 200))?.[1] ?? '';
  const canAppendBackslash = true;
  if (ETCDCTL_COMMANDS.has(next)) return lostBackslash(lastWord, canAppendBackslash);
  return noteRefusal(lastWord.start, t`etcdctl has no subcommand, such as "member list".`);
}

function reportUnknownSubcommand(source: Source, word: Value, known: string[]): Note {
  const named = { ...word, name: word.text };
  const typo = checkSpelling(source, named, known);
  if (typo !== undefined) return typo;
  // Another version may have this subcommand. The word is not shown, because it may be a password.
  if (/^[a-z-]+$/.test(word.text)) return noteGap(word.start, t`The doctor does not know this subcommand.`);
  // No version has a subcommand with other characters. The empty name is shown as "…".
  return noteNotAllowed({ ...named, name: '' });
}

function checkSnapshotEndpoints(section: Section): Note[] {
  const endpoints = findField(section, ['--endpoints', 'ETCDCTL_ENDPOINTS']);
  const [one, another] = endpoints ? listAddresses(endpoints) : [];
  if (one === undefined || another === undefined) return [];
  // The fix keeps the first endpoint.
  const splices = endpoints?.key === '--endpoints' ? replace(one.value, one.value.requote(one.item)) : undefined;
  return [noteRefusal(one.value.start, t`"snapshot save" takes exactly one endpoint.`, splices)];
}

function checkSubcommand(source: Source, section: Section): Note[] {
  const { words = [] } = section;
  const [first, second] = listPositionalWords(words);
  const last = words.at(-1);
  // An alias or a variable gets its subcommand where it is used. Its line starts like `alias e='` or `E=(`.
  const isStored = /=["'(][^"')]*$/.test(getLead(source, section.start).slice(-200));
  if (last === undefined || isStored) return [];
  if (first === undefined) return [reportMissingSubcommand(source, last)];
  if (first.text.includes('$')) return [];
  const name = completeName(first.text, [...ETCDCTL_COMMANDS.keys()]);
  const verbs = ETCDCTL_COMMANDS.get(name);
  // If the first word is a known command, the second one is checked against its verbs.
  const [word, known] = verbs === undefined ? [first, [...ETCDCTL_COMMANDS.keys()]] : [second, verbs];
  if (word && known.length > 0 && !known.includes(completeName(word.text, known)) && !word.text.includes('$'))
    return [reportUnknownSubcommand(source, word, known)];
  return name === 'snapshot' ? checkSnapshotEndpoints(section) : [];
}

/** etcdctl does not start if a flag and its variable are both set. */
function checkConflict(source: Source, fieldsByKey: Map<string, Field>, flag: Field): Note[] {
  const variable = fieldsByKey.get(toVariable(`etcdctl${flag.key.slice(1)}`));
  // A variable may not reach etcdctl, for example because it is not exported.
  if (variable === undefined || variable.note?.kind === 'lost') return [];
  const fact = t`etcdctl does not start if both ${variable.key} and ${flag.key} are set.`;
  // The variable comes from the user's shell, and the script may run without it.
  if (variable.start < 0) return [noteGap(flag.start, fact)];
  // The fix removes the flag with the space after it, but only if the variable has the same value.
  const end = flag.end + Number(source.text[flag.end] === ' ');
  const isSame = variable.values[0]?.text === flag.values[0]?.text;
  const note = noteRefusal(flag.start, fact, isSame ? replace({ start: flag.start, end }, '') : undefined);
  return [{ ...note, id: 'setting-given-twice', words: t`Remove the flag or the variable.` }];
}

export function checkEtcdctl(source: Source, section: Section): Note[] {
  // The v2 API has other flags, which are not checked.
  if (section.rules?.api === 'http') return [];
  const api = findField(section, ['ETCDCTL_API']);
  // A variable with a note already has another problem, such as a missing `export`.
  const isApiInvalid = api && !api.note && !/^3$|\$/.test(api.values[0]?.text ?? '');
  const fieldsByKey = new Map(
    section.fields.filter(({ values }) => values[0]?.text !== '').map((each) => [each.key, each]),
  );
  // Long flags that are written with one dash, such as -cacert.
  const oneDash = section.fields.filter(({ key }) => ETCDCTL_FLAGS.includes(`-${key}`));
  return [
    ...(isApiInvalid ? [noteInvalidValue(api)] : []),
    ...[...listFlags(section), ...oneDash].flatMap((flag) => [
      ...checkFlag(source, flag, ETCDCTL_FLAGS),
      ...checkConflict(source, fieldsByKey, flag),
    ]),
    ...(section.fields.some(({ key }) => key.startsWith('--')) ? checkSubcommand(source, section) : []),
    ...checkMovedCommands(source),
  ];
}

const PATHS = toWords(`/health /metrics /version /livez /readyz /v3/kv/range /v3/kv/put /v3/kv/deleterange /v3/kv/txn
  /v3/watch /v3/auth/authenticate /v3/cluster/member/list /v3/maintenance/status /v3/lease/grant`);

function checkBody(body: Field, path: string): Note[] {
  const text = body.values[0]?.text ?? '';
  // A body from a file or a variable cannot be checked.
  if (/^@|^$|[$`]/.test(text)) return [];
  try {
    const { key } = JSON.parse(text);
    return key === undefined && /kv\/(?:range|put|deleterange)$/.test(path) ? [noteMissing(body.start, 'key')] : [];
  } catch {
    return [noteRefusal(body.start, t`The request body is not valid JSON. Check its quotes.`)];
  }
}

/**
 * Checks the path, method and body of the user's request by reading them. It is never sent, because it might change
 * data.
 */
function checkRequest(source: Source, section: Section): Note[] {
  const url = findField(section, ['URL']);
  if (url === undefined) return [];
  const path = /^(?:\w+:\/\/)?[^/]*(\/[^?#]*)/.exec(url.values[0]?.text ?? '')?.[1] ?? '';
  const meant = findMeant(path, PATHS);
  if (meant !== undefined) return [rename(source, { ...url, name: path }, meant)];
  // Only etcd's JSON gateway, below /v3, needs a POST with a body.
  if (section.rules?.api !== 'gateway') return [];
  const method = findField(section, ['-X', '--request', '--method']);
  const [verb] = method?.values ?? [];
  if (method && verb && !/^POST$|\$/.test(verb.text)) return [noteInvalidValue(method, replace(verb, 'POST'))];
  const body = findField(section, ['-d', '--data', '--data-raw', '--json', '--post-data']);
  return body ? checkBody(body, path) : [];
}

/** curl and wget accept the start of a flag's name, and "no-" before a switch. */
function checkDownloader(source: Source, section: Section, known: string[]): Note[] {
  const flatten = (flag: string) => flag.replace(/^--no-/, '--');
  const unknown = listFlags(section).filter(({ key }) => !known.some((each) => flatten(each).startsWith(flatten(key))));
  return [...unknown.flatMap((flag) => checkFlag(source, flag, known)), ...checkRequest(source, section)];
}

export const checkWget = (source: Source, section: Section): Note[] => checkDownloader(source, section, WGET_FLAGS);

export function checkCurl(source: Source, section: Section): Note[] {
  const flagsWithEquals = listFlags(section).filter(({ key, start }) => source.text.startsWith(`${key}=`, start));
  const file = findField(section, ['-K', '--config']);
  return [
    ...checkDownloader(source, section, CURL_FLAGS),
    ...flagsWithEquals.map(({ key, start }) => ({
      ...noteRefusal(
        start,
        t`Before version 8.16, curl needs a space instead of "=" after a flag.`,
        replace({ start, end: start + key.length + 1 }, `${key} `),
      ),
      settingName: key,
    })),
    ...(file ? [noteGap(file.start, t`The doctor does not merge this file.`)] : []),
  ];
}

/** Reports quotes or a backslash that are left in a value, as in the arguments of a pod, which no shell unquotes. */
export function checkLiteral(field: Field, value: Value | undefined): Note[] {
  if (value === undefined || UNRESOLVED.test(value.text)) return [];
  const text = value.text.replace(/ \\$/, '').replace(/^["'“‘]|["'”’]$/g, '');
  if (text === value.text) return [];
  const fact = t`A quotation mark or backslash becomes part of the value of ${field.name}.`;
  return [noteRefusal(value.start, fact, value.start < 0 ? undefined : replace(value, value.requote(text)))];
}

const checkQuotedFlags = ({ words = [] }: Section): Note[] =>
  words
    .filter(({ text }) => /^--[\w-]*["']/.test(text))
    .map((word) =>
      noteRefusal(
        word.start,
        t`A quotation mark is unmatched.`,
        replace(word, word.requote(word.text.replace(/["']/, ''))),
      ),
    );

/**
 * Reports a path that is a typo of an existing file's. Any missing file keeps kube-apiserver from starting, not only
 * etcd's.
 */
function checkFileName(source: Source, { container }: Section, { key, values: [value] }: Field): Note[] {
  if (!key.endsWith('-file') || !value?.text.startsWith('/')) return [];
  const path = container ? followMounts(container.mounts, value.text, 'inside') : value.text;
  const meant = path && findMeant(path, source.listFolder?.(posix.dirname(path)) ?? []);
  return meant ? [rename(source, { ...value, name: posix.basename(path) }, posix.basename(meant))] : [];
}

/** kube-apiserver needs all three. If exactly one is missing, it is reported. */
const SERVICE_ACCOUNT = ['issuer', 'key-file', 'signing-key-file'].map((name) => `--service-account-${name}`);

export function checkApiServer(source: Source, section: Section): Note[] {
  // Flags with underscores are valid too, and are skipped. Old versions have many other flags, so only etcd's have to
  // be known.
  const flags = listFlags(section).filter(({ key }) => !key.includes('_'));
  const absent = SERVICE_ACCOUNT.filter((key) => !flags.some((flag) => flag.key === key));
  // An external signer replaces the key files.
  const isIncomplete = absent.length === 1 && !findField(section, ['--service-account-signing-endpoint']);
  return [
    ...flags.flatMap((flag) =>
      flag.key.startsWith('--etcd')
        ? checkFlag(source, flag, API_SERVER_FLAGS)
        : (checkSpelling(source, flag, API_SERVER_FLAGS) ?? []),
    ),
    ...flags.flatMap((flag) =>
      /-(?:file|address|range|port|issuer)$/.test(flag.key) ? checkLiteral(flag, flag.values[0]) : [],
    ),
    ...flags.flatMap((flag) => checkFileName(source, section, flag)),
    ...checkQuotedFlags(section),
    ...(isIncomplete ? absent.map((key) => noteMissing(section.start, key)) : []),
  ];
}
