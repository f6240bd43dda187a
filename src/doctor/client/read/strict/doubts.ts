/** Constructs of a script that can affect a connection, and that the reader does not follow. */
import { t } from '../../../../base/language.ts';
import { FILE_ROLES } from '../../evidence.ts';
import type { ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { readCommands } from '../manifests.ts';
import { toWords, unclear } from '../notes.ts';
import type { ShellCommand } from '../shell.ts';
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
import { contains, getLead, type Note, type Section, type Source, slice, type Value } from '../source.ts';
import { readUnit } from '../unit.ts';
import { isScript, isShellFile } from './script.ts';

/** They run a command on this host with the arguments as written, or the reader knows what they change. */
const WRAPPERS =
  toWords(`sudo doas su runuser exec command env time timeout nice ionice nohup flock watch alias sh bash dash
  export local readonly declare docker podman nerdctl kubectl crictl oc`);
const MAX_STATEMENTS = 5000;
const CONNECTION_FLAG = /^["']?(?:--(?:ca|cert|key|private|endpoint|etcd|insecure|user|resolve)|-[kE]$)/;
const TAKES_OPERAND = /^(?:put|compact(?:ion)?|add|remove|update|promote|move-leader|grant|revoke)$/;

/** The command in which a connection is written. Variables on their own have none. */
export function findCommand(source: Source, { launch, start }: Section): ShellCommand | undefined {
  return readCommands(source).commands.find(
    (each) => each === launch && each.words.some((word) => contains(word, start)),
  );
}

const notFollowed = (at: number): Note => unclear(at, t`The doctor cannot tell how this command is run.`);

/** A key, a backup file or a redirection has no effect on the connection. */
function isOperand(words: string[], index: number): boolean {
  const [word = '', previous = ''] = [words[index], words[index - 1]];
  if (/^["']?-|@/.test(word)) return false;
  // In "get $TLS key", the key comes later.
  if (/^(?:get|del|watch|save)$/.test(previous)) return !/^(?!\d?[<>]|\/dev\/|-)./.test(words[index + 1] ?? '');
  return TAKES_OPERAND.test(previous) || words[index - 2] === 'put' || /^\d?[<>]/.test(word) || /[<>]$/.test(previous);
}

/** A call can pass variables and flags to a function or an alias. */
function listPassed({ defined }: Outline, { words }: Statement): string[] {
  const names = words.flatMap((word) => word.split(/[\s(]/));
  if (words[0] === 'alias' || !names.some((name) => defined.has(name))) return [];
  const hasFlags = names.some(
    (word, index) => CONNECTION_FLAG.test(word) || (/^"?\$[^@]/.test(word) && !isOperand(names, index)),
  );
  return [...listAssigned(words), ...(hasFlags ? [ARGUMENTS] : [])];
}

/** The reader applies assignments from top to bottom. That is right only for those that always run before the command. */
function checkVariables(outline: Outline, command: ShellCommand | undefined, inherited: string[]): Note[] {
  const { statements, defined } = outline;
  const own = command?.statement;
  const { blocks = [], words = [] } = own ?? {};
  const isAlias = words[0] === 'alias';
  const isCalled = isAlias || blocks.some(({ kind }) => kind === 'function');
  const isDeferred = isCalled || command?.nesting === 'stored';
  const runsLast = own === undefined || (isAlias && !statements.some((each) => defined.has(each.words[0] ?? '')));
  const position = runsLast ? statements.length : statements.indexOf(own);
  const used = words.filter((_, index) => !isOperand(words, index)).flatMap(listReferences);
  const names = new Set([ANY_VARIABLE, ...inherited, ...used, ...(isAlias ? [ARGUMENTS] : [])]);
  for (const [index, each] of [...statements.entries()].reverse()) {
    const isLater = index > position;
    const sharesLoop = each.blocks.some((block) => block.kind === 'loop' && blocks.includes(block));
    if (each === own || (isLater && !isDeferred && !sharesLoop)) continue;
    const name = [...each.writes, ...(isCalled ? listPassed(outline, each) : [])].find((one) => names.has(one));
    if (name === undefined) continue;
    if (name === ANY_VARIABLE || name === ARGUMENTS)
      return [unclear(each.start, t`This line may pass settings that are only known at run time.`)];
    if (isLater || !each.isApplied || each.blocks.some((block) => !blocks.includes(block)))
      return [unclear(each.start, t`The doctor cannot tell how this line changes ${name} for the command.`)];
    for (const read of each.reads) names.add(read);
  }
  return [];
}

function checkStart(source: Source, { defined }: Outline, { start }: Section, command: ShellCommand): Note[] {
  const { words, statement, nesting, outerCount = 0 } = command;
  if (statement === undefined) return [];
  const index = words.findIndex((word) => contains(word, start));
  const program = words[index]?.text ?? '';
  const isDefinition = statement.words[0] === 'alias' || statement.words[0] === 'command';
  if (nesting === 'script' || (defined.has(program) && !isDefinition)) return [notFollowed(start)];
  // The reader ends a command at a substitution that it cannot split.
  const isInBackticks = getLead(source, statement.start).endsWith('`');
  if (!isInBackticks && /^(?:[ \t]|\\\n)*[(`]/.test(source.text.slice(statement.end, statement.end + 99)))
    return [notFollowed(start)];
  // For other programs, the connection starts at a flag.
  if (!/(?:etcdctl|curl|wget)$/.test(program)) return [];
  const before = words
    .slice(nesting === 'substitution' ? outerCount : 0, index)
    .map(({ text }) => text)
    .filter((text) => !ASSIGNMENT.test(text) && !KEYWORD.test(text));
  const [first] = before;
  const isSchedule = /^[\d*@]/.test(first ?? '');
  // A line that starts with a flag is reported as a fault.
  if (first === undefined || first.startsWith('-') || isSchedule || command.container) return [];
  const isKnown = WRAPPERS.includes(first.replace(/.*\//, '')) && !/\benv -|(?:^| )(?:\$|ssh )/.test(before.join(' '));
  return isKnown && !before.some((text) => defined.has(text)) ? [] : [notFollowed(start)];
}

function checkArguments(source: Source, words: Value[]): Note[] {
  const texts = words.map(({ text }) => text);
  return words.flatMap((word, index) => {
    const isValue = /^(?!--(?:insecure|debug|cluster|prefix|silent|fail)|-[sSfLkq]+$)-[^=]*$/.test(
      texts[index - 1] ?? '',
    );
    if (isValue || isOperand(texts, index) || /> *$/.test(getLead(source, word.start).slice(-9))) return [];
    const fact = t`The doctor cannot tell which arguments this command gets.`;
    if (/^\(?-.* -|^--[\w-]*[{$ ]/.test(word.text) && /[${]/.test(slice(source, word)))
      return unclear(word.start, fact);
    return /^\$(?!\{?[@*\d])/.test(word.text) ? unclear(word.start, fact, 'additions') : [];
  });
}

export function listDoubts({ source, section, rules }: ConnectionSettings, config: ReadSettings): Note[] {
  // Without an endpoint nothing is tested, and other notes say why.
  if (section.isYaml || config.endpoints.length === 0) return [];
  const { outline } = readCommands(source);
  const command = findCommand(source, section);
  const isWholeScript = isScript(source) || isShellFile(source) || readUnit(source) !== undefined;
  if (!isWholeScript && !(section.words && command?.statement)) return [];
  if (outline.statements.length > MAX_STATEMENTS) return [notFollowed(section.start)];
  const inherited = Object.values(rules.settings)
    .flat()
    .filter((key) => /^[A-Z\d_]+$/.test(key) && key !== 'URL');
  if (FILE_ROLES.some((role) => config[role]?.value.startsWith('/') === false)) inherited.push('PWD');
  // One reason is enough. Those that can affect everything come first.
  return [
    // Elsewhere, a prompt or a YAML key may come before the command.
    ...(command && isWholeScript ? checkStart(source, outline, section, command) : []),
    ...checkVariables(outline, command, inherited),
    ...checkArguments(source, section.words ?? []),
  ].slice(0, 1);
}
