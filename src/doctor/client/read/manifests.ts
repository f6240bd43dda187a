/** Commands in pods and Compose files, beside those in shell text. */
import { listContainers, type ManifestContainer, readContainerCommand } from './containers.ts';
import { readShell, type ShellCommand } from './shell.ts';
import { contains, getLead, getLine, parseOnce, type Source } from './source.ts';
import { getChild, readYaml, writeYaml, type YamlNode } from './yaml.ts';

function toCommand(source: Source, lists: YamlNode[]): ShellCommand {
  const insert: ShellCommand['insert'] = (added, anchor) => {
    const lead = getLead(source, anchor.start);
    if (/^\s*- +$/.test(lead))
      return [{ after: anchor.end - 1, text: added.map((word) => lead + writeYaml(word)).join('\n') }];
    const text = added.map((word) => `, ${JSON.stringify(word)}`).join('');
    return [{ start: anchor.end, end: anchor.end, text, context: anchor }];
  };
  return {
    words: lists.flatMap(({ values }) => values.map((value) => ({ ...value, isItem: true }))),
    variables: [],
    notes: [],
    insert,
  };
}

/** Includes what a service merges from an anchor. */
function isPartOf({ node, variables }: ManifestContainer, at: number): boolean {
  const commands = ['entrypoint', 'command', 'healthcheck.test'].flatMap((key) => getChild(node, key) ?? []);
  return [node, ...variables, ...commands, ...commands.flatMap(({ values }) => values)].some((each) =>
    contains(each, at),
  );
}

function placeIn(around: ManifestContainer, command: ShellCommand): ShellCommand {
  const { container, user, notes, elsewhere, variables, expand } = around;
  const words = command.words.map(expand);
  return { ...command, words, container, user, notes, elsewhere, variables: [...variables, ...command.variables] };
}

export const readCommands = parseOnce((source) => {
  const shell = readShell(source);
  const commands = shell.commands.map((command) => ({ ...command, ...readContainerCommand(source, command) }));
  const containers = listContainers(source);
  if (containers.length === 0 && !/^[ \t]*(?:- +["']?--\w|"--\w)|, *["']--\w/m.test(source.text))
    return { ...shell, commands };
  const { nodes, roots } = readYaml(source);
  const own = containers.map(({ node }) =>
    ['entrypoint', 'command', 'args'].flatMap((key) => getChild(node, key) ?? []).filter(({ kind }) => kind === 'list'),
  );
  const seen = new Set(own.flat().map(({ at }) => at));
  // Lists of flags also occur in Compose files, and pasted alone.
  const others = nodes.filter(({ at, values }) => !seen.has(at) && values.some(({ text }) => text.startsWith('--')));
  const listed = [...own, ...others.map((list) => [list])].map((lists) => ({
    ...toCommand(source, lists),
    container: { mounts: [] },
  }));
  // A line with a single argument is no command of its own; one with a script is.
  const taken = new Set(
    listed.flatMap(({ words }) =>
      words
        .filter(({ text }) => /^-\S*$/.test(text) || /^--[\w-]+=/.test(text))
        .map(({ start }) => getLine(source, start)),
    ),
  );
  const typed = commands.filter(({ words }) => !taken.has(getLine(source, words[0]?.start ?? 0)));
  // Compose ignores these, except for the parts that a service merges.
  const extensions = roots.flatMap(({ children }) => children).filter(({ key }) => key.startsWith('x-'));
  const place = (command: ShellCommand, index: number): ShellCommand[] => {
    // The containers' own commands come first.
    const owner = containers[index];
    if (owner !== undefined) return [placeIn(owner, command)];
    const at = command.words[0]?.start ?? -1;
    const around = containers.filter((each) => isPartOf(each, at));
    if (around.length > 0) return around.map((each) => placeIn(each, command));
    return containers.length > 0 && extensions.some((each) => contains(each, at)) ? [] : [command];
  };
  return { ...shell, commands: [...listed, ...typed].flatMap(place) };
});
