/**
 * The data model that all readers of client settings share:
 * - A `Source` is the text being read. Everything in it is identified by offsets.
 * - A `Format` is a function that finds the connections in a source. It returns a `Section` for each.
 * - A section has `Field`s, which are its settings, and each field has `Value`s.
 * - `Rules` say what the fields mean to one program. They are part of its row in the table of clients (clients.ts).
 * - A `Note` records a mistake, or something that cannot be checked. A `Splice` is a change to the text.
 */

import type { MAX_READ } from '../../../base/limits.ts';
import { memoizeWeakly } from '../../../base/memoize.ts';
import { hideKeys } from '../../../base/secrets/keys.ts';
import type { ContainerRecord } from '../../../hosts/discovery/container-record.ts';
import type { CauseId } from '../../causes/ids.ts';
import type { Edit } from '../../edit.ts';
import type { ClientFileRole, ClientShell } from '../evidence.ts';
import type { ClientApi, Doubt } from '../types.ts';
import type { BindMount, Container } from './container.ts';

/** `refusal` says why there is no text. */
export type FileText = { text?: string | undefined; refusal?: string | undefined };

export interface ReadOptions {
  fileName?: string | undefined;
  /** Expands variables and `~` in command lines, and supplies ETCDCTL_*. */
  environment?: Record<string, string | undefined> | undefined;
  /** Where the user has typed the command. */
  shell?: ClientShell | undefined;
  /** For pasted text: reads only programs of the table, and only connections that clearly go to etcd. */
  knownClientsOnly?: boolean | undefined;
  /** Detects a file's role from its content, for files whose setting name is ambiguous. */
  findRole?(path: string): ClientFileRole | undefined;
  /** The "further files", by path: those besides the given one that readers have asked for with `requestFile`. */
  files?: ReadonlyMap<string, FileText>;
  requestFile?(path: string): void;
  /** Asks the host for a value that `ClientHost.findValue` knows, or for `~` of the account that runs the script. */
  findHostValue?(name: string): string | undefined;
  listContainerRecords?(): readonly ContainerRecord[];
  listFolder?(folder: string): string[];
  /** One of `files`, at which reading starts: the unit or Compose file that uses the given file. */
  entry?: string;
}

/** One file within the source's text. */
interface FileRange extends TextRange {
  path: string | undefined;
  hasCrlf: boolean;
}

export interface Source extends ReadOptions {
  /** The given text and then all further files, so that an offset also identifies the file. */
  text: string;
  lineStarts: number[];
  fileRanges: FileRange[];
  currentFile: FileRange;
  /** A program gets a file exactly as it is. Pasted text may be an excerpt, or damaged by copying. */
  isVerbatimFile: boolean;
  /** Set if a unit, script or manifest that was read too leads to this file. */
  launch?: Launch;
  /** The unit, script or manifest that `launch` is from. */
  launcher?: Source;
  /** The limits that the readers have run into, in any of the files. */
  exceeded: Set<keyof typeof MAX_READ>;
}

/** A reader's remark about one place in the text. notes.ts turns it into a fault or a gap of the report. */
export interface Note {
  /**
   * `refused`: the program rejects what stands here. `lost`: a setting does not reach the program as written.
   * `unseen`: the doctor cannot check it.
   */
  kind: 'refused' | 'lost' | 'unseen';
  /** The offset in the source's text that the note is about. */
  at: number;
  /** The sentence for the report. */
  fact: string;
  id?: CauseId;
  /** For a construct that the reader does not follow: what it can change. */
  doubt?: Doubt | undefined;
  /** Set only if the correction changes just that name, and so cannot show a secret value. */
  settingName?: string;
  splices?: Splice[] | undefined;
  edits?: Edit[] | undefined;
  /** Advice for the user, in place of the default. */
  words?: string;
}

/** How a program is started. */
export interface Launch extends Pick<Section, 'container' | 'user' | 'folder' | 'unreadPart'> {
  variables: Field[];
  notes: Note[];
  /** The program (Patroni) is started with a folder, and merges all YAML files in it. */
  mergesFolder?: true;
  /** The directives of its unit, some of which change what it can reach. */
  directives?: { name: string; value: string; start: number }[] | undefined;
}

/** Offsets in the text; -1 for what comes from the environment. */
export interface TextRange {
  start: number;
  end: number;
}

export interface Value extends TextRange {
  /** Unquoted, with variables expanded. */
  text: string;
  /** Quotes another value for this place. */
  requote(text: string): string;
  /** For a value that is not in the text: the change that overrides it. */
  override?(text: string): Splice;
}

export interface Field extends TextRange {
  /** As the table names it: "--cacert", "etcd3.cacert". */
  key: string;
  /** As the text names it: "cacert". */
  name: string;
  values: Value[];
  /** Counts only if the connection uses this field. */
  note?: Note | undefined;
  /** It comes from an outer block or an anchor, and the connection can override it. */
  isInherited?: boolean;
}

/** Replaces a range, or adds a line below the one that contains an offset. `shownRange` is what the user is shown. */
export type Splice = (TextRange & { text: string; shownRange?: TextRange }) | { belowLineAt: number; text: string };
export type SettingPair = [key: string, value: string];

export type Scheme = 'http' | 'https';

/** What a setting is for. */
type Role =
  | ClientFileRole
  /** Addresses that may have a scheme. */
  | 'urls'
  /** Addresses that must not have one. */
  | 'hosts'
  | 'port'
  | 'scheme'
  | 'serverName'
  /** The URL path of an HTTP request. */
  | 'path'
  /** True turns verification off. */
  | 'insecure'
  /** False turns verification off. */
  | 'verify'
  /** False turns TLS on. */
  | 'plaintext'
  /** Turns off a program's switch to the members' advertised URLs. */
  | 'noDiscovery'
  | 'minTlsVersion'
  | 'maxTlsVersion'
  | 'login'
  | 'passphrase'
  /** Replaces a file: inline data instead of a path. */
  | `${ClientFileRole}Data`;

export interface Rules {
  api: ClientApi;
  /** The URL path that an HTTP client requests if no setting names one. Default: /version. */
  path?: string;
  /** The setting names of each role, in order of precedence. A new setting gets the first name that fits the format. */
  settings: Partial<Record<Role, string[]>>;
  /** Default: only if the URL or the scheme setting says https. */
  usesTls?(facts: { scheme: Scheme | undefined; hasCa: boolean; hasTlsSettings: boolean }): boolean;
  /** Whether it verifies the server where no setting decides. Default: yes. */
  verifies?: boolean | 'with-ca';
  /** The name that it expects without a server name setting; false for none. Default: the host that it dials. */
  expectedName?: string | false;
  defaultEndpoint?: string;
  /** A general HTTP client: the default ports are 80 and 443, and not every address is etcd's. */
  isGeneralHttpClient?: true;
  /** Set if relative paths start at the configuration file's folder. Default: the working directory. */
  base?: 'config';
  /** Keys that may be misspelled or misplaced TLS settings, unless `settings` lists them. */
  suspectKeys?: RegExp;
  /** The first address decides whether all of them use TLS. */
  usesFirstScheme?: boolean;
  needsScheme?: boolean;
  needsPort?: boolean;
  /** It sends an IP address as the TLS server name, unless a setting gives another name. */
  sendsIpAsName?: true;
  /** What else the program refuses in a file. */
  check?(source: Source, section: Section): Note[];
}

interface EditableContainer extends Container {
  /** Returns the changes that add these mounts, read-only. Present only if all of the container's mounts are known. */
  addMounts?(mounts: BindMount[]): Splice[] | undefined;
}

/** The settings of one connection. */
export interface Section {
  start: number;
  style: 'key' | 'flag' | 'variable';
  /** Of two fields with the same key, the later one wins. Addresses add up. */
  fields: Field[];
  /** @returns undefined if the settings cannot be added */
  add(settings: SettingPair[]): Splice[] | undefined;
  /** Like `add`, but for this connection alone, also in place of inherited settings. Default: `add`. */
  override?(settings: SettingPair[]): Splice[] | undefined;
  /** Settings that also apply to connections that the doctor cannot see, and a sentence that says so. */
  sharedSettings?: { fields: Field[]; warning: string };
  /** For settings that are written together, such as positional arguments. Takes the place of `add`. */
  rewrite?: { keys: string[]; write(settings: SettingPair[]): Splice[] | undefined };
  /** Where this connection differs from its program's rules in the table of clients. */
  rules?: Partial<Rules>;
  /** Present if the program runs in a container. */
  container?: EditableContainer | undefined;
  user?: string | undefined;
  /** The working directory on the host. */
  folder?: string | undefined;
  /** Set where the position does not show it: Compose services can share their lines through an anchor. */
  launch?: Launch;
  /** The arguments of its command. */
  words?: Value[];
  isYaml?: boolean;
  notes?: Note[];
  /** The name of the job or backend. */
  label?: string;
  /** Sections of one group become one connection if their TLS settings are the same. */
  group?: unknown;
  /** The client logs in to etcd without a setting for that, such as with a header. */
  hasLogin?: boolean;
  /** It is curl's request to the JSON gateway, where only a token is a login. */
  mayUseToken?: boolean;
  /** The command asks for the member list, and connects to the URLs in it. */
  followsMembers?: boolean;
  /** The request is not about etcd's keys, such as one for the member list. */
  usesNoKeys?: boolean;
  /** Addresses to dial in place of "host:port". */
  dialOverrides?: Map<string, string>;
  /** Why there is nothing to check here. */
  uncheckedReason?: string | undefined;
  /** It is unchecked because its addresses are only known at run time. */
  hasRunTimeAddresses?: boolean | undefined;
  /** A part that may hold the TLS settings but cannot be read here, such as an included file. */
  unreadPart?: Field | undefined;
  assumptions?: string[];
  doubts?: Note[];
}

export type Format = (source: Source) => Section[];

export function createSource(raw: string, options: ReadOptions): Source {
  const { fileName, files = [], entry = fileName, knownClientsOnly } = options;
  const fileRanges: FileRange[] = [];
  let text = '';
  for (const [path, file] of [
    [fileName, { text: raw }] as const,
    ...[...files].filter(([each]) => each !== fileName),
  ]) {
    if (file.text === undefined) continue;
    if (fileRanges.length > 0) text += '\n';
    const start = text.length;
    text += file.text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
    fileRanges.push({ path, start, end: text.length, hasCrlf: file.text.includes('\r\n') });
  }
  const currentFile = fileRanges.find(({ path }) => path === entry) ?? {
    path: entry,
    start: 0,
    end: 0,
    hasCrlf: false,
  };
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  return {
    ...options,
    text,
    lineStarts,
    fileRanges,
    currentFile,
    exceeded: new Set(),
    isVerbatimFile: fileName !== undefined && !knownClientsOnly,
  };
}

/** Caches a parser's result for each source, because several rows of the table use the same parser. */
export const parseOnce = <T>(parse: (source: Source) => T): ((source: Source) => T) => memoizeWeakly(parse);

const getMatches = parseOnce(() => new Map<string, RegExpExecArray | null>());

/** Searches the whole text only once, however many connections or lines ask for the pattern. */
export const findInText = (source: Source, pattern: RegExp): RegExpExecArray | null =>
  getMatches(source).getOrInsertComputed(String(pattern), () => pattern.exec(source.text));

/** The line number of an offset, from 1. A value from the environment has line 0. */
export function getLine({ lineStarts }: Source, offset: number): number {
  let [low, high] = [0, lineStarts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((lineStarts[middle] ?? 0) <= offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The line within its own file, and that file unless it is the given one. */
export function locate(source: Source, offset: number): { line: number; file?: string } {
  const part = source.fileRanges.findLast(({ start }) => start <= offset);
  const line = getLine(source, offset);
  if (part?.path === undefined || part.start === 0) return { line };
  return { line: line - getLine(source, part.start) + 1, file: part.path };
}

export const getOwnText = (source: Source): string => slice(source, source.currentFile);

export const contains = ({ start, end }: TextRange, offset: number): boolean => start <= offset && offset < end;

/** A variable or template that is still in the value: `$NAME`, `$(…)`, `{{ name }}`, or systemd's `%h/`. */
export const UNRESOLVED = /\$[\w{(]|\{[{$%]|%[A-Za-z]\//;

export function getLineSpan(source: Source, offset: number): TextRange {
  const line = getLine(source, offset);
  return { start: source.lineStarts[line - 1] ?? 0, end: (source.lineStarts[line] ?? source.text.length + 1) - 1 };
}

export const slice = ({ text }: Source, { start, end }: TextRange): string => (start < 0 ? '' : text.slice(start, end));

/** The text between the start of the line and the offset. */
export const getLead = (source: Source, offset: number): string =>
  source.text.slice(getLineSpan(source, offset).start, offset);

export const getIndent = (source: Source, offset: number): string => /^\s*/.exec(getLead(source, offset))?.[0] ?? '';

/** Finds the last field of the first key that is set. A field with an empty value counts as not set. */
export function findField({ fields }: Pick<Section, 'fields'>, keys: readonly string[] = []): Field | undefined {
  for (const key of keys) {
    const field = fields.findLast((each) => each.key === key && each.values[0]?.text !== '');
    if (field !== undefined) return field;
  }
  return undefined;
}

export const findText = (section: Pick<Section, 'fields'>, keys?: readonly string[]): string | undefined =>
  findField(section, keys)?.values[0]?.text;

export const isPlainWord = (text: string): boolean => /^[\w./][\w@+=:./-]*$/.test(text) && !text.endsWith(':');

/** Whether a value is PEM, Base64 or key material in place of a path. "LS0t" is "---" in Base64, as PEM begins. */
export const isInline = (text: string): boolean =>
  /-----BEGIN|\n|^data:|^LS0t|^[\w+/=]{200}/.test(text) || hideKeys(text) !== text;
