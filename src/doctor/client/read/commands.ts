/** Formats for programs that are configured with flags (`commandLines`) or with environment variables (`variables`). */

import { t } from '../../../base/language.ts';
import { quote, quoteUnitWord } from '../../../base/quote.ts';
import { usesContainer } from './container-commands.ts';
import { listContainers } from './containers.ts';
import { takeFirst } from './exceeded.ts';
import { readCommands } from './manifests.ts';
import { noteDoubt } from './notes.ts';
import type { ShellCommand } from './shell-command.ts';
import { readAssignments, readFlags, type Word } from './shell-syntax.ts';
import {
  type Field,
  type Format,
  getLead,
  getLineSpan,
  parseOnce,
  type Section,
  type SettingPair,
  type Source,
  type Splice,
  slice,
} from './source.ts';
import { readUnit } from './unit.ts';
import { yamlMaps } from './yaml-maps.ts';

/** The variables with that prefix in the user's own shell, as fields without a position in the text. */
function readEnvironment({ environment = {} }: Source, prefix: string): Field[] {
  const place = { start: -1, end: -1 };
  return Object.entries(environment).flatMap(([key, text = '']) =>
    key.startsWith(prefix) ? { ...place, key, name: key, values: [{ ...place, text, requote: quote }] } : [],
  );
}

/** How to recognize a program's command line. */
export interface Program {
  /** Matches the program's file name, or a flag that only this program has. */
  word: RegExp;
  /** The prefix of the variables that it reads. */
  prefix?: string;
  /** Matches its flags that take no value. */
  switches?: RegExp;
  /** Adjusts the section; undefined drops it. */
  refine?(section: Section, words: Word[], source: Source): Section | undefined;
}

/** Commands that name a program without running it. */
export const MENTION = /^(?:echo|printf|which|type|hash|test|command -v|\[\[?) /;

const NO_SWITCHES = /^$/;
/** A text without a colon has no YAML map, and need not be parsed. */
const YAML_QUICK_TEST = /:/;

/** Whether the command runs through sudo without -E, which drops the caller's variables. */
const dropsVariables = (wrappers: Word[]): boolean =>
  wrappers.some(({ text }) => text === 'sudo') && !wrappers.some(({ text }) => /^(?:-E|--preserve-env)/.test(text));

/** A list of flags without a program, as in the value of a variable. */
const isFlagList = ({ words: [first] }: ShellCommand) => first?.text.startsWith('--') && !first.isYamlItem;

const readFlagLists = parseOnce((source) =>
  takeFirst(
    source,
    readCommands(source)
      .commands.filter(isFlagList)
      .flatMap(({ words }) => readFlags(source, words, NO_SWITCHES)),
    'shellWords',
  ),
);

/** A variable among the arguments whose value is not known, and whose name suggests that it holds flags. */
function findUnknownFlags(words: Word[]): Word | undefined {
  return words.find(({ text }, index) => {
    const isVariable = /^\$\{?[A-Za-z][\w[@\]]*\}?$/.test(text);
    const isValueOfFlag = /^-[^=]*$/.test(words[index - 1]?.text ?? '');
    return isVariable && !isValueOfFlag && /opt|arg|flag|tls|ssl|cert|auth|etcd/i.test(text);
  });
}

/** Adds flags after the program's name, or before the flag by which the program was recognized. */
function addFlags(command: ShellCommand, program: Program, anchor: Word, settings: SettingPair[]): Splice[] {
  const isAnchorFlag = anchor.text.startsWith('-');
  // curl and wget, the programs without a prefix for variables, get a space: curl does not accept `=`.
  const separator = isAnchorFlag || program.prefix !== undefined ? '=' : ' ';
  const flags = settings.flatMap(([key, value]) => {
    // An item of a YAML list can only be quoted as a whole.
    if (!anchor.isYamlItem) return key + separator + anchor.requote(value);
    return separator === '=' ? `${key}=${value}` : [key, value];
  });
  // In a YAML list, new items follow their anchor, and must not separate a flag from its value in the next item.
  const hasValueInNextItem = isAnchorFlag && anchor.isYamlItem && !anchor.text.includes('=');
  const nextItem = hasValueInNextItem ? command.words[command.words.lastIndexOf(anchor) + 1] : undefined;
  return command.insert(flags, nextItem ?? anchor, isAnchorFlag ? 'before' : 'after');
}

/** Reads one command as a connection. Its anchor is the word by which the program was recognized. */
function toSection(source: Source, command: ShellCommand, program: Program): Section | undefined {
  const index = command.words.findLastIndex(({ text }) => program.word.test(text));
  const anchor = command.words[index];
  if (anchor === undefined) return undefined;
  const isAnchorFlag = anchor.text.startsWith('-');
  // `echo etcdctl` only names the program, but `echo $(etcdctl …)`, a substitution, runs it.
  const isMentioned = command.nesting !== 'substitution' && MENTION.test(command.statement?.words.join(' ') ?? '');
  if (source.isVerbatimFile && !isAnchorFlag && isMentioned) return undefined;
  const wordsBefore = command.words.slice(0, index);
  const words = command.words.slice(isAnchorFlag ? 0 : index + 1);
  const isEnvironmentDropped = dropsVariables(wordsBefore);

  const inheritedVariables: Field[] = [];
  // A container has variables of its own, which sudo does not drop.
  if (program.prefix !== undefined && (!isEnvironmentDropped || usesContainer(wordsBefore))) {
    // Only a command that is typed in the user's shell gets that shell's variables. A program that is recognized by a
    // flag, such as K3s by --datastore-endpoint, runs as a service.
    const hasOwnEnvironment = isAnchorFlag || command.container || source.launch || readUnit(source);
    if (!hasOwnEnvironment) inheritedVariables.push(...readEnvironment(source, program.prefix));
    inheritedVariables.push(...command.variables);
  }
  // Flags are often spread over several variables, so all such lists are read together. Only the flag that
  // identifies the program is not taken from the other lists.
  const listedFlags = isAnchorFlag && isFlagList(command) ? readFlagLists(source) : [];
  const unknown = findUnknownFlags(words);
  // The TLS settings may be in a file that the script sources and that the doctor has not read.
  const unreadFile = program.prefix && !isEnvironmentDropped ? command.sourced : undefined;
  const section: Section = {
    start: anchor.start,
    unreadPart: unknown ? { ...unknown, key: '', name: unknown.text, values: [] } : unreadFile,
    style: 'flag',
    fields: [
      ...listedFlags.filter(({ key }) => !program.word.test(key)),
      ...inheritedVariables,
      ...readAssignments(source, wordsBefore),
      ...readFlags(source, words, program.switches ?? NO_SWITCHES),
    ],
    container: command.container,
    // The command also says how the program is started: as which user, in which folder, with which variables.
    launch: command,
    words,
    // 'additions' is what the doctor is left in doubt about: the program may get more settings.
    notes: unknown
      ? [noteDoubt(unknown.start, t`${unknown.text} has a value that is only known at run time.`, 'additions')]
      : [],
    add: (settings) => addFlags(command, program, anchor, settings),
  };
  return program.refine ? program.refine(section, words, source) : section;
}

/**
 * One section for each command that runs the program.
 * @param quickTest a text that does not match it is not parsed
 */
export const commandLines =
  (quickTest: RegExp, program: Program): Format =>
  (source) => {
    if (!quickTest.test(source.text)) return [];
    const commands = readCommands(source).commands.filter(({ words }) =>
      words.some(({ text }) => program.word.test(text)),
    );
    const sections = takeFirst(source, commands, 'connections').flatMap(
      (command) => toSection(source, command, program) ?? [],
    );
    // Flags in a variable are found where it is set, and again where it is used.
    const numbers = new Map<Section['container'], number>(
      listContainers(source).map(({ container }, index) => [container, index]),
    );
    const identify = ({ start, container }: Section) => `${start} ${numbers.get(container)}`;
    return [...new Map(sections.map((section) => [identify(section), section])).values()];
  };

/** New variables go beside an existing one, in its style. */
function addVariables(source: Source, beside: Field, settings: SettingPair[]): Splice[] {
  const line = getLineSpan(source, beside.end);
  // The text before the existing variable in its line, such as "export ".
  const lead = getLead(source, beside.start);
  const write = ([key, value]: SettingPair) =>
    /^(?:Environment=|\s*- )/.test(lead) ? quoteUnitWord(`${key}=${value}`) : `${key}=${quote(value)}`;
  const prefix = /^\s*(?:export |ENV |Environment=|- )?/.exec(lead)?.[0] ?? '';
  const endsLine = /^\s*(?:#.*)?$/.test(slice(source, { start: beside.end, end: line.end }));
  // True for `export ETCDCTL_API=3` alone on a line. False for `ETCDCTL_API=3 etcdctl …` and `docker run -e
  // ETCDCTL_API=3`.
  const hasOwnLine = endsLine && (prefix === lead || prefix.trim() !== '');
  if (hasOwnLine) return [{ belowLineAt: beside.end, text: settings.map((pair) => prefix + write(pair)).join('\n') }];
  // Within a command, the new variables go before the existing one. For Docker, each needs its own -e.
  const flag = /(?:-e|--env) +$/.exec(lead.slice(-20))?.[0] ?? '';
  const text = settings.map((pair) => `${write(pair)} ${flag}`).join('');
  return [
    {
      start: beside.start,
      end: beside.start,
      text,
      // The part that the user is shown with the edit: the name of the existing variable.
      shownRange: { start: beside.start, end: beside.start + beside.key.length },
    },
  ];
}

/**
 * Reads the variables with a prefix from an environment file, `export` lines, a unit, assignments before a command, or
 * a Compose service.
 */
export const variables =
  (prefix: string, refine: Program['refine'] = (section) => section): Format =>
  (source) => {
    if (!source.text.includes(prefix)) return [];
    const hasPrefix = ({ key }: Field) => key.startsWith(prefix);
    const { commands, variables: assigned } = readCommands(source);
    const containers = [...listContainers(source), ...commands.filter(({ words }) => usesContainer(words))];
    const containerSections = containers.flatMap((each): Section | [] => {
      const fields = each.variables.filter(hasPrefix);
      const last = fields.at(-1);
      if (last === undefined) return [];
      // New variables are written as NAME=value beside the last one, unless a YAML container has its own way to add
      // them.
      const add: Section['add'] =
        ('node' in each && each.addVariables) || ((settings) => addVariables(source, last, settings));
      return refine({ start: last.start, style: 'variable', fields, add, launch: each }, [], source) ?? [];
    });
    if (containerSections.length > 0) return containerSections;
    const words = commands.flatMap((command) => command.words);
    const fields = [...assigned, ...readAssignments(source, words)].filter(hasPrefix);
    const last = fields.at(-1);
    const isInContainer =
      /^[ \t]+environment:/m.test(source.text) || commands.some((each) => usesContainer(each.words));
    // The container's definition was not read, so none of its mounts are known.
    const container = isInContainer ? { mounts: [] } : undefined;
    const add = (beside: Field) => (settings: SettingPair[]) => addVariables(source, beside, settings);
    // Without a NAME=value anywhere, the variables may be the keys of a YAML map.
    const sections: Section[] = last
      ? [{ start: last.start, style: 'variable', fields, container, add: add(last) }]
      : yamlMaps(
          YAML_QUICK_TEST,
          ({ children }) => children.some(hasPrefix) && { style: 'variable', container },
        )(source);
    return sections.flatMap((section) => refine(section, [], source) ?? []);
  };
