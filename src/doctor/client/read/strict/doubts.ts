/**
 * The shell reader takes a script as a straight list of lines. This finds constructs for which that may be wrong, such
 * as a variable that is set in a branch, or an unknown wrapper command. Each becomes a doubt, which keeps the doctor
 * from reporting a failure that the real script may not have.
 */
import { t } from '../../../../base/language.ts';
import { memoizeWeakly } from '../../../../base/memoize.ts';
import { FILE_ROLES } from '../../evidence.ts';
import type { ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { readCommands } from '../manifests.ts';
import { noteDoubt, toWords } from '../notes.ts';
import type { ShellCommand } from '../shell-command.ts';
import {
  ANY_VARIABLE,
  ARGUMENTS,
  KEYWORD,
  listAssigned,
  listReferences,
  type Outline,
  type Statement,
} from '../shell-outline.ts';
import { ASSIGNMENT } from '../shell-syntax.ts';
import {
  contains,
  getLead,
  type Launch,
  type Note,
  parseOnce,
  type Section,
  type Source,
  slice,
  type Value,
} from '../source.ts';
import { readUnit } from '../unit.ts';
import { isScript, isShellFile } from './script.ts';

/** Wrappers that run a command with its arguments as written, or whose effect the reader knows. */
const WRAPPERS =
  toWords(`sudo doas su runuser exec command env time timeout nice ionice nohup flock watch alias sh bash dash
  export local readonly declare docker podman nerdctl kubectl crictl oc`);
/** Each command is compared with every statement that sets a variable. */
const MAX_WRITERS = 5000;
const CONNECTION_FLAG = /^["']?(?:--(?:ca|cert|key|private|endpoint|etcd|insecure|user|resolve)|-[kE]$)/;
/** The subcommands of etcdctl whose next word is a key, an ID or a name. */
const TAKES_OPERAND = /^(?:put|compact(?:ion)?|add|remove|update|promote|move-leader|grant|revoke)$/;

const mapCommands = parseOnce(
  (source) => new Map<Launch, ShellCommand>(readCommands(source).commands.map((command) => [command, command])),
);

/** The command in which a connection is written. Variables on their own have none. */
export function findCommand(source: Source, { launch, start }: Section): ShellCommand | undefined {
  const command = launch && mapCommands(source).get(launch);
  return command?.words.some((word) => contains(word, start)) ? command : undefined;
}

/** The doubt about a command that the reader cannot follow. */
const notFollowed = (at: number): Note => noteDoubt(at, t`The doctor cannot tell how this command is run.`);

/** Whether the word is a key, a value, a backup file or a redirection, none of which affects the connection. */
function isOperand(words: string[], index: number): boolean {
  const [word = '', previous = ''] = [words[index], words[index - 1]];
  // A flag is no operand, and `"$@"` or `"${LIST[@]}"` may hold flags.
  if (/^["']?-|@/.test(word)) return false;
  // After these subcommands, a word is the operand only if no other follows: in "get $TLS key", the key comes later.
  // A redirection or a flag does not count as another word.
  if (/^(?:get|del|watch|save)$/.test(previous)) return !/^(?!\d?[<>]|\/dev\/|-)./.test(words[index + 1] ?? '');
  return TAKES_OPERAND.test(previous) || words[index - 2] === 'put' || /^\d?[<>]/.test(word) || /[<>]$/.test(previous);
}

/**
 * The variables that a statement passes to a function or an alias of the script, with `ARGUMENTS` if it may pass flags.
 */
function listPassed({ defined }: Outline, { words }: Statement): string[] {
  const names = words.flatMap((word) => word.split(/[\s(]/));
  if (words[0] === 'alias' || !names.some((name) => defined.has(name))) return [];
  // A variable other than `$@` may hold flags too, unless it stands where an operand does.
  const hasFlags = names.some(
    (word, index) => CONNECTION_FLAG.test(word) || (/^"?\$[^@]/.test(word) && !isOperand(names, index)),
  );
  return [...listAssigned(words), ...(hasFlags ? [ARGUMENTS] : [])];
}

/** Such a statement leaves no doubt about a command that runs where it is written. */
const isPlainAssignment = ({ isApplied, blocks, reads, writes }: Statement): boolean =>
  isApplied === true &&
  blocks.length + reads.length === 0 &&
  !writes.includes(ANY_VARIABLE) &&
  !writes.includes(ARGUMENTS);

/** The statements that set or pass on variables, the last one first. */
const indexStatements = memoizeWeakly((outline: Outline) => {
  const writers = outline.statements
    .map((statement, index) => ({ statement, index, passed: listPassed(outline, statement) }))
    .filter(({ statement, passed }) => statement.writes.length + passed.length > 0)
    .reverse();
  return {
    writers,
    uncertainWriters: writers.filter(({ statement }) => !isPlainAssignment(statement)),
    positions: new Map(outline.statements.map((statement, index) => [statement, index])),
    usesDefinitions: outline.statements.some(({ words }) => outline.defined.has(words[0] ?? '')),
  };
});

/**
 * Walks backward through the statements that set a variable on which the command depends. The reader applies
 * assignments from top to bottom, which is right only for those that always run before the command.
 * @param inherited the variables that the program reads from its environment
 */
function checkVariables(outline: Outline, command: ShellCommand | undefined, inherited: string[]): Note[] {
  const { writers, uncertainWriters, positions, usesDefinitions } = indexStatements(outline);
  const ownStatement = command?.statement;
  const { blocks = [], words = [] } = ownStatement ?? {};
  const isAlias = words[0] === 'alias';
  const isInFunctionOrAlias = isAlias || blocks.some(({ kind }) => kind === 'function');
  // A function, an alias or a stored command runs where it is used, so later lines count too.
  const isDeferred = isInFunctionOrAlias || command?.nesting === 'stored';
  // Variables without a command, and an alias that the file never uses, take effect after the last line.
  const runsLast = ownStatement === undefined || (isAlias && !usesDefinitions);
  const position = runsLast ? positions.size : (positions.get(ownStatement) ?? -1);
  const usedVariables = words.filter((_, index) => !isOperand(words, index)).flatMap(listReferences);
  const relevantVariables = new Set([ANY_VARIABLE, ...inherited, ...usedVariables, ...(isAlias ? [ARGUMENTS] : [])]);
  for (const { statement: each, index, passed } of isDeferred ? writers : uncertainWriters) {
    const isLater = index > position;
    const sharesLoop = each.blocks.some((block) => block.kind === 'loop' && blocks.includes(block));
    if (each === ownStatement || (isLater && !isDeferred && !sharesLoop)) continue;
    const name = [...each.writes, ...(isInFunctionOrAlias ? passed : [])].find((one) => relevantVariables.has(one));
    if (name === undefined) continue;
    if (name === ANY_VARIABLE || name === ARGUMENTS)
      return [noteDoubt(each.start, t`This line may pass settings that are only known at run time.`)];
    // The value is certain only if the line comes earlier, the reader has applied it, and every block around it is
    // also around the command.
    if (isLater || !each.isApplied || each.blocks.some((block) => !blocks.includes(block)))
      return [noteDoubt(each.start, t`The doctor cannot tell how this line changes ${name} for the command.`)];
    for (const read of each.reads) relevantVariables.add(read);
  }
  return [];
}

/**
 * Doubts a command that may not run as written: a function replaces it, or it follows an unknown wrapper such as ssh.
 */
function checkStart(source: Source, { defined }: Outline, { start }: Section, command: ShellCommand): Note[] {
  const { words, statement, nesting, outerCount = 0 } = command;
  if (statement === undefined) return [];
  const index = words.findIndex((word) => contains(word, start));
  const program = words[index]?.text ?? '';
  // The definition of an alias does not call it, and `command etcdctl` bypasses functions and aliases.
  const usesRealProgram = statement.words[0] === 'alias' || statement.words[0] === 'command';
  if (nesting === 'script' || (defined.has(program) && !usesRealProgram)) return [notFollowed(start)];
  // The reader ends a command at a substitution that it cannot split.
  const isInBackticks = getLead(source, statement.start).endsWith('`');
  if (!isInBackticks && /^(?:[ \t]|\\\n)*[(`]/.test(source.text.slice(statement.end, statement.end + 99)))
    return [notFollowed(start)];
  // Only the tools have a wrapper to check. Other programs are recognized by a flag, not by their name.
  if (!/(?:etcdctl|curl|wget)$/.test(program)) return [];
  // A command in `$(…)` runs on its own, so the words of the command around it are no wrapper.
  const before = words
    .slice(nesting === 'substitution' ? outerCount : 0, index)
    .map(({ text }) => text)
    .filter((text) => !ASSIGNMENT.test(text) && !KEYWORD.test(text));
  const [first] = before;
  // The time fields of a crontab line are no wrapper.
  const isSchedule = /^[\d*@]/.test(first ?? '');
  // A line that starts with a flag is reported as a fault.
  if (first === undefined || first.startsWith('-') || isSchedule || command.container) return [];
  // `env` with options, a variable and ssh can change the command in ways that the reader does not follow.
  const isKnown = WRAPPERS.includes(first.replace(/.*\//, '')) && !/\benv -|(?:^| )(?:\$|ssh )/.test(before.join(' '));
  return isKnown && !before.some((text) => defined.has(text)) ? [] : [notFollowed(start)];
}

/** A flag that takes the next word as its value: one without "=" that is not a known switch. */
const FLAG_WITH_VALUE = /^(?!--(?:insecure|debug|cluster|prefix|silent|fail)|-[sSfLkq]+$)-[^=]*$/;
/** Several flags in one word, or a flag whose name is computed. */
const COMPUTED_FLAGS = /^\(?-.* -|^--[\w-]*[{$ ]/;

/** Doubts a command with an argument whose value is not known, and may be a flag. */
function checkArguments(source: Source, words: Value[]): Note[] {
  const texts = words.map(({ text }) => text);
  return words.flatMap((word, index) => {
    const isValue = FLAG_WITH_VALUE.test(texts[index - 1] ?? '');
    const isRedirection = /> *$/.test(getLead(source, word.start).slice(-9));
    if (isValue || isOperand(texts, index) || isRedirection) return [];
    const fact = t`The doctor cannot tell which arguments this command gets.`;
    if (COMPUTED_FLAGS.test(word.text) && /[${]/.test(slice(source, word))) return noteDoubt(word.start, fact);
    // An unknown variable or substitution, other than the script's own arguments, can only add settings.
    return /^\$(?!\{?[@*\d])/.test(word.text) ? noteDoubt(word.start, fact, 'additions') : [];
  });
}

export function listDoubts({ source, section, rules }: ConnectionSettings, config: ReadSettings): Note[] {
  // Without an endpoint nothing is tested, and other notes say why.
  if (section.isYaml || config.endpoints.length === 0) return [];
  const { outline } = readCommands(source);
  const command = findCommand(source, section);
  const isWholeScript = isScript(source) || isShellFile(source) || readUnit(source) !== undefined;
  // Outside a script, only a command line has shell constructs to doubt.
  if (!isWholeScript && !(section.words && command?.statement)) return [];
  if (indexStatements(outline).writers.length > MAX_WRITERS) return [notFollowed(section.start)];
  // The settings that are environment variables. "URL" is only the reader's key for the argument of curl or wget.
  const inherited = Object.values(rules.settings)
    .flat()
    .filter((key) => /^[A-Z\d_]+$/.test(key) && key !== 'URL');
  // A relative path also depends on the working directory.
  if (FILE_ROLES.some((role) => config[role]?.value.startsWith('/') === false)) inherited.push('PWD');
  // One reason is enough. Those that can affect everything come first.
  return [
    // Outside a script, the words before the command may be a prompt or a YAML key.
    ...(command && isWholeScript ? checkStart(source, outline, section, command) : []),
    ...checkVariables(outline, command, inherited),
    ...checkArguments(source, section.words ?? []),
  ].slice(0, 1);
}
