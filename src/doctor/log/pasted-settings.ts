/** Settings of etcd in a pasted text: a unit, an environment or configuration file, the arguments in a manifest, a typed command. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { splitShellWords } from '../../base/shell-words.ts';
import { type EffectiveSetting, type LaunchInput, resolveSettings } from '../../etcd/effective-settings.ts';
import { isBooleanFlag, isConfigKey, isFlagStart } from '../../etcd/known-flags.ts';
import { getEtcdArguments } from '../../etcd/launch-config.ts';
import type { LogLine, Manager, MemberEvidence } from '../evidence.ts';

const INITIAL_CLUSTER = /(?:--initial-cluster[= ]|\bETCD_INITIAL_CLUSTER=)["']?([^\s"']{1,4096})/;

/** The members of --initial-cluster as NAME=URL, wherever a text has it. [] without one. */
export const readInitialCluster = ({ raw }: Pick<LogLine, 'raw'>): string[] =>
  INITIAL_CLUSTER.exec(raw)?.[1]?.split(',') ?? [];

const KEY = /^([a-z][\w-]*):(?:\s|$)/i;
/**
 * Keys that only etcd's configuration has. Name, data directory and log level are missing: K3s and others have them
 * too.
 */
const ETCD_ONLY_KEY =
  /^(?:(?:listen|(?:initial-)?advertise)-[a-z]+-urls|initial-cluster|(?:client|peer)-transport-security)$/;

/** Whether etcd reads this top-level key. A pasted text does not show its version, so none is given. */
const isTopLevelKey = (key: string): boolean => isConfigKey([key], undefined);

const getIndent = (row: string): number => row.search(/\S/);
const isContent = (row: string): boolean => !/^\s*(?:#|$)/.test(row);

/** Consecutive keys of one depth, with everything below them. */
interface Block {
  start: number;
  end: number;
  indent: number;
  keys: string[];
  /**
   * It is the value of another key, and so part of another program's file, such as kubeadm's `extraArgs`. A block below
   * "key: |" is not, because it is a whole file.
   */
  isNested: boolean;
}

/** Whether a row such as "Config:" is the user's heading above a file, not one of its keys. */
const isHeading = (row: string, nextRow = ''): boolean => {
  const [, key] = /^\s*([\w-]+):\s*$/.exec(row) ?? [];
  return key !== undefined && !isTopLevelKey(key) && getIndent(nextRow) === getIndent(row);
};

/** A block goes on over blank rows, comments, deeper rows, and keys or list items of the same depth. */
function listBlocks(rows: readonly string[]): Block[] {
  const blocks: Block[] = [];
  const contents = [...rows.entries()].filter(([, row]) => isContent(row));
  // The latest row of each depth that is still open, outermost first.
  const levels: { indent: number; awaitsValue: boolean; block: Block | undefined }[] = [];
  for (const [position, [index, row]] of contents.entries()) {
    const [indent, text] = [getIndent(row), row.trim()];
    let block: Block | undefined;
    for (let level = levels.at(-1); level !== undefined && level.indent >= indent; level = levels.at(-1)) {
      levels.pop();
      if (level.indent === indent && /^(?:- |[\w-]+:(?:\s|$))/.test(text)) block = level.block;
      else if (level.block) level.block.end = index;
    }
    const key = KEY.exec(text)?.[1];
    if (block === undefined && key !== undefined && !isHeading(row, contents[position + 1]?.[1])) {
      block = { start: index, end: rows.length, indent, keys: [], isNested: levels.at(-1)?.awaitsValue ?? false };
      blocks.push(block);
    }
    if (key !== undefined) block?.keys.push(key);
    levels.push({ indent, awaitsValue: text.endsWith(':'), block });
  }
  return blocks;
}

/** Finds etcd's YAML configuration files in a paste. */
export function listConfigFiles(rows: readonly string[]): { text: string; rowsBefore: number }[] {
  let taken = 0;
  return listBlocks(rows).flatMap(({ start, end, indent, keys, isNested }) => {
    const isEtcdConfig = keys.some((key) => ETCD_ONLY_KEY.test(key)) && keys.filter(isTopLevelKey).length > 1;
    if (!isEtcdConfig || isNested || start < taken) return [];
    taken = end;
    return {
      text: rows
        .slice(start, end)
        .map((row) => row.slice(indent))
        .join('\n'),
      rowsBefore: start,
    };
  });
}

/** Prefixes of a command or variable: list markers, quotes, prompts, or the key of a unit. */
const ROW_PREFIX =
  /^(?:\s|[>*`]|-\s|[$#]\s|(?:\S{0,80}[@:]\S{0,80})[$#]\s|Exec(?:Start|StartPre)=[@:+!|-]*|Environment=|export\s)*/;
const VARIABLE = /^["']?(?<name>ETCD_[A-Z0-9_]{2,80})\s*(?:=|: )\s*(?<value>"[^"]*"|'[^']*'|[^\s"']*)/;
/**
 * A row of systemctl status ("└─812 etcd …") or ps ("etcd  812 …"). They show a process without its environment, which
 * may have any setting.
 */
const PROCESS = /^(?:[└├]─|\S+ +)\d+ /;
/** Flags that configure a member; a command that only mentions etcd has none of them. */
const MEMBER_FLAG = /^--?(?:name|data-dir|(?:initial|listen|advertise)-[a-z-]+|[a-z-]*(?:cert|key|ca)-file)\b/;

/** Any number of backslashes: a script that writes a unit doubles them. */
const CONTINUATION = /(?<!\\)\\+\s*$/;

/**
 * A command continues after a backslash, and on each line that starts with a flag, since editors and web pages mangle
 * backslashes.
 */
function joinRows(rows: readonly string[]): string[] {
  const commands: { parts: string[]; namesEtcd: boolean }[] = [];
  let isContinued = false;
  for (const rawRow of rows) {
    const row = rawRow.replace(ROW_PREFIX, '').replace(/(?<!\*)\*+$/, '');
    const last = commands.at(-1);
    const lastPart = `${last && last.parts.length > 1 ? ' ' : ''}${last?.parts.at(-1) ?? ''}`;
    // A manifest may have a flag and its value as two items.
    const isValue = /\s--[a-z-]+-(?:urls|file|dir)$/.test(lastPart) && /^\S+$/.test(row);
    const isFurtherFlag = last?.namesEtcd && /^["']?--[a-z]/.test(row);
    const command = last && (isContinued || isValue || isFurtherFlag) ? last : { parts: [], namesEtcd: false };
    if (command !== last) commands.push(command);
    command.parts.push(row.replace(CONTINUATION, ''));
    command.namesEtcd ||= /\betcd\b/.test(row);
    isContinued = CONTINUATION.test(row);
  }
  return commands.map(({ parts }) => parts.join(' '));
}

/** Whether a row was cut off, by an ellipsis or in the middle of a flag. The lost part may contain any setting. */
export const isCut = (row: string): boolean =>
  // The fallback "-" is the start of no flag's name, whereas '' would be the start of all.
  /(?:…|\.{3}|»)["'`\s]*$/.test(row) || isFlagStart(/\s--([a-z-]+)\s*$/.exec(row)?.[1] ?? '-');

/** Replaces command substitutions and template expressions with one word, because they contain spaces. */
const maskSubstitutions = (row: string): string => row.replace(/\$\([^()]*\)|`[^`]*`|\{\{.*?\}\}/g, '$OUTPUT');

const takesValue = (word = ''): boolean => /^--?[a-z][a-z0-9-]*$/.test(word) && !isBooleanFlag(word.replace(/^-+/, ''));

type Launch = Pick<LaunchInput, 'args' | 'environment'>;

/** Returns one launch for each etcd command or set of variables. A variable that comes again starts the next member. */
function listLaunches(rows: readonly string[]): Launch[] {
  const launches: { args: Launch['args']; variables: Map<string, Launch['environment'][number]> }[] = [];
  // Returns the last launch, or starts a new one if the last already has what is about to be added.
  const getOpenLaunch = (isTaken: (last: (typeof launches)[number]) => boolean) => {
    const last = launches.at(-1);
    if (last !== undefined && !isTaken(last)) return last;
    const next = { args: [], variables: new Map() };
    launches.push(next);
    return next;
  };
  for (const row of joinRows(rows)) {
    const { name, value = '' } = VARIABLE.exec(row)?.groups ?? {};
    if (name !== undefined) {
      const variable = { name, value: value.replace(/^(["'])(.*)\1$/, '$2'), from: 'pasted' };
      getOpenLaunch(({ variables }) => variables.has(name)).variables.set(name, variable);
      continue;
    }
    if (!/\betcd\b.*\s["']?--?[a-z]/.test(row) || PROCESS.test(row) || isCut(row)) continue;
    const words = splitShellWords(maskSubstitutions(row), (wanted) => launches.at(-1)?.variables.get(wanted)?.value)
      // A variable that is not the value of a flag stands for further flags that the text does not show. It is
      // dropped.
      .filter((word, index, all) => !/^\$\{?\w+\}?$/.test(word) || takesValue(all[index - 1]));
    const args = getEtcdArguments(words.map((word) => ({ value: word, from: 'pasted' }))) ?? [];
    if (args.some((each) => MEMBER_FLAG.test(each.value))) getOpenLaunch((last) => last.args.length > 0).args = args;
  }
  return launches.map(({ args, variables }) => ({ args, environment: [...variables.values()] }));
}

/** Placeholder for the file name, which the text does not show. */
const CONFIG_FILE = 'etcd.yaml';
const NAMED_FILE = { args: [{ value: `--config-file=${CONFIG_FILE}`, from: 'pasted' }], environment: [] };

/**
 * Builds a member for each set of etcd settings in the text. A setting that the text does not show counts as unknown,
 * because it may be in another file.
 */
export function readPastedMembers(rows: readonly string[], manager: Manager | undefined): MemberEvidence[] {
  const starts = [
    ...listLaunches(rows).map((launch) => ({ launch, file: undefined })),
    ...listConfigFiles(rows).map((file) => ({ launch: NAMED_FILE, file })),
  ];
  const members = starts.flatMap(({ launch, file }): MemberEvidence[] => {
    const resolved = resolveSettings({
      ...launch,
      configFile: (path) => file && { path, ...file },
    });
    const { unknown, configFile } = resolved;
    const allSettings = resolved.settings.filter(({ flag }) => flag !== 'config-file');

    const explicitSettings = allSettings.filter(({ kind }) => kind !== 'default');
    // A variable or a placeholder stands for a value that is not shown.
    const isHidden = ({ value }: EffectiveSetting): boolean => /[$<{]/.test(value);
    const settings = explicitSettings.filter((each) => !isHidden(each));
    const get = (flag: string) => settings.find((each) => each.flag === flag)?.value;
    const [clientUrl, peerUrl] = [get('advertise-client-urls'), get('initial-advertise-peer-urls')];
    // etcd 2 had this flag, and other rules for URLs.
    if (get('ca-file') !== undefined) return [];
    // With --config-file, etcd ignores its flags and variables, so a command without that file shows nothing.
    const isConfigFileUnseen = configFile !== undefined && file === undefined;
    if (isConfigFileUnseen) return [];
    // A single setting does not describe a member.
    if (explicitSettings.length < 2 && !configFile?.broken) return [];
    // The proxy of etcd 2 and 3 is no member.
    if (get('proxy') === 'on') return [];
    return [
      {
        name: get('name') ?? 'etcd',
        ...(manager && { manager }),
        ...(clientUrl !== undefined && { clientUrl: clientUrl.split(',')[0] }),
        ...(peerUrl !== undefined && { peerUrl: peerUrl.split(',')[0] }),
        ...(configFile && { configFile: { path: configFile.value, from: configFile.from, broken: configFile.broken } }),
        settings,
        hiddenSettings: explicitSettings.filter(isHidden).map(({ flag }) => flag),
        unknownSettings: unknown,
        files: {},
        addresses: [],
        // An empty data directory is assumed, so that the initial settings are checked. A joining member gets none: it
        // would seem to have no cluster.
        ...(get('initial-cluster-state') !== 'existing' && {
          dataDir: { path: get('data-dir') ?? '/var/lib/etcd', exists: false, hasWal: false },
        }),
      },
    ];
  });
  return uniqBy(members, ({ name }) => name);
}
