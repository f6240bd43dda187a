/**
 * Lists all commands of a text: those of its shell lines, and the argument lists of pods and Compose services. A
 * command inside a container gets that container's mounts, variables and user.
 */
import { readContainerCommand } from './container-commands.ts';
import { listContainers, type ManifestContainer } from './containers.ts';
import { indexRanges } from './range-index.ts';
import { readShell } from './shell.ts';
import type { ShellCommand } from './shell-command.ts';
import { contains, getLead, getLine, parseOnce, type Source, type TextRange } from './source.ts';
import { getChild, readYaml, writeYaml, type YamlNode } from './yaml.ts';

/** Turns YAML lists of arguments, such as `command` and `args`, into one command. */
function toCommand(source: Source, lists: YamlNode[]): ShellCommand {
  // Adds arguments after the item `anchor`.
  const insert: ShellCommand['insert'] = (added, anchor) => {
    const linePrefix = getLead(source, anchor.start);
    // A block list has an item on each line (`  - --flag`), so lines with the same prefix are added below.
    if (/^\s*- +$/.test(linePrefix))
      return [{ belowLineAt: anchor.end - 1, text: added.map((word) => linePrefix + writeYaml(word)).join('\n') }];
    // Otherwise the list is in brackets: ["--flag", "--other"].
    const text = added.map((word) => `, ${JSON.stringify(word)}`).join('');
    return [{ start: anchor.end, end: anchor.end, text, shownRange: anchor }];
  };
  return {
    words: lists.flatMap(({ values }) => values.map((value) => ({ ...value, isYamlItem: true }))),
    variables: [],
    notes: [],
    insert,
  };
}

/** The parts of the text that belong to the container. That includes what a service merges from an anchor. */
function listParts({ node, variables }: ManifestContainer): TextRange[] {
  const commands = ['entrypoint', 'command', 'healthcheck.test'].flatMap((key) => getChild(node, key) ?? []);
  return [node, ...variables, ...commands, ...commands.flatMap(({ values }) => values)];
}

/** Puts the entry point before a service's `command`, which then holds only arguments. */
function addEntryPoint({ node, entryPoint }: ManifestContainer, command: ShellCommand): ShellCommand {
  const written = getChild(node, 'command')?.values[0];
  if (entryPoint === undefined || written === undefined) return command;
  // The shell reader takes the key "command:" for a word too.
  const index = command.words.findIndex(({ start }) => contains(written, start));
  const [first, last] = [command.words[index], command.words.at(-1)];
  if (first === undefined || last === undefined) return command;
  // An image's entry point may be anything. Only an option or a URL shows that the command does not name its program.
  if (entryPoint.isGuessed && !/^-|^https?:/.test(written.text)) return command;
  const program = { ...first, end: first.start, text: entryPoint.program };
  return {
    ...command,
    words: command.words.toSpliced(index, 0, program),
    // The program has no place in the command, so further arguments go to its end.
    insert: (added, anchor, side) =>
      anchor.start === anchor.end ? command.insert(added, last, 'after') : command.insert(added, anchor, side),
  };
}

/** Gives a command the mounts, user and variables of the container in which it runs. */
function placeIn(around: ManifestContainer, command: ShellCommand): ShellCommand {
  const { container, user, notes, unreadPart, variables, expand } = around;
  const words = command.words.map(expand);
  // Each line of a container reads as a command, so they share its list where they can.
  const allVariables = command.variables.length === 0 ? variables : [...variables, ...command.variables];
  return addEntryPoint(around, { ...command, words, container, user, notes, unreadPart, variables: allVariables });
}

/** A flag as an item of a YAML or JSON list: `- --flag`, `"--flag` at the start of a line, or `, "--flag`. */
const FLAG_IN_LIST = /^[ \t]*(?:- +["']?--\w|"--\w)|, *["']--\w/m;

export const readCommands = parseOnce((source) => {
  const shell = readShell(source);
  const commands = shell.commands.map((command) => ({ ...command, ...readContainerCommand(source, command) }));
  const containers = listContainers(source);
  if (containers.length === 0 && !FLAG_IN_LIST.test(source.text)) return { ...shell, commands };
  const { nodes, roots } = readYaml(source);
  const containerLists = containers.map(({ node }) =>
    ['entrypoint', 'command', 'args'].flatMap((key) => getChild(node, key) ?? []).filter(({ kind }) => kind === 'list'),
  );
  const containerListOffsets = new Set(containerLists.flat().map(({ valueStart }) => valueStart));
  // Lists of flags also occur outside a known container, for example when they are pasted alone.
  const otherLists = nodes.filter(
    ({ valueStart, values }) =>
      !containerListOffsets.has(valueStart) && values.some(({ text }) => text.startsWith('--')),
  );
  const listCommands = [...containerLists, ...otherLists.map((list) => [list])].map((lists) => ({
    ...toCommand(source, lists),
    // Such a list counts as a container's even if that is unknown. `placeIn` replaces this with a known container.
    container: { mounts: [] },
  }));
  // The shell reader has also read the items of those lists as commands. An item that is a flag is dropped from its
  // result, but one that holds a script stays.
  const flagLines = new Set(
    listCommands.flatMap(({ words }) =>
      words
        .filter(({ text }) => /^-\S*$/.test(text) || /^--[\w-]+=/.test(text))
        .map(({ start }) => getLine(source, start)),
    ),
  );
  const shellCommands = commands.filter(({ words }) => !flagLines.has(getLine(source, words[0]?.start ?? 0)));
  // Compose ignores its "x-" extensions, except for the parts that a service merges.
  const extensions = roots.flatMap(({ children }) => children).filter(({ key }) => key.startsWith('x-'));
  const listContainersAt = indexRanges(containers, listParts);
  const listExtensionsAt = indexRanges(extensions, (each) => [each]);
  const assignToContainers = (command: ShellCommand, index: number): ShellCommand[] => {
    // The first commands are those of the containers themselves, in the same order.
    const owner = containers[index];
    if (owner !== undefined) return [placeIn(owner, command)];
    const at = command.words[0]?.start ?? -1;
    const around = listContainersAt(at);
    if (around.length > 0) return around.map((each) => placeIn(each, command));
    return containers.length > 0 && listExtensionsAt(at).length > 0 ? [] : [command];
  };
  return { ...shell, commands: [...listCommands, ...shellCommands].flatMap(assignToContainers) };
});
