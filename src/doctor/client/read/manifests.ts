/** Commands in pods and Compose files, beside those in shell text. */
import { readShell, type ShellCommand } from './shell.ts';
import { type ClientMount, type Field, getLead, getLine, parseOnce, type Section, type Source } from './source.ts';
import { addYaml, getChild, getText, readYaml, writeYaml, type YamlNode } from './yaml.ts';

function readContainer(source: Source, spec: YamlNode, container: YamlNode): Section['container'] {
  const volumes = new Map(
    getChild(spec, 'volumes')?.children.map((each) => [getText(each, 'name'), getText(each, 'hostPath.path')]),
  );
  const mounts = (getChild(container, 'volumeMounts')?.children ?? []).map((each): ClientMount => {
    const host = volumes.get(getText(each, 'name'));
    return {
      inside: getText(each, 'mountPath') ?? '',
      host: host && [host, getText(each, 'subPath')].filter(Boolean).join('/'),
    };
  });
  const mount = (folders: string[]) => {
    const named = folders.map((path, index) => ({ name: `etcd-client-${volumes.size + index + 1}`, path }));
    const inside = addYaml(source, container, {
      volumeMounts: named.map(({ name, path }) => ({ name, mountPath: path, readOnly: true })),
    });
    const outside = addYaml(source, spec, { volumes: named.map(({ name, path }) => ({ name, hostPath: { path } })) });
    return inside && outside && [...inside, ...outside];
  };
  return { mounts, mount };
}

function listContainers(source: Source, nodes: YamlNode[]) {
  return nodes
    .flatMap((spec) => getChild(spec, 'containers')?.children.map((node) => ({ spec, node })) ?? [])
    .slice(0, 100)
    .map(({ spec, node }) => {
      const variables = (getChild(node, 'env')?.children ?? []).flatMap((item): Field | [] => {
        const [key = '', value] = [getText(item, 'name'), getChild(item, 'value')];
        return value === undefined ? [] : { ...value, key, name: key };
      });
      return { node, variables, container: readContainer(source, spec, node) };
    });
}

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
    insert,
  };
}

export const readCommands = parseOnce((source) => {
  const { commands, variables } = readShell(source);
  if (!/^[ \t]*(?:- +["']?--\w|"--\w|"?containers"?:)|, *["']--\w/m.test(source.text)) return { commands, variables };
  const { nodes } = readYaml(source);
  const containers = listContainers(source, nodes);
  const own = containers.map(({ node }) => node.children.filter(({ key }) => key === 'command' || key === 'args'));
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
  const place = (command: ShellCommand): ShellCommand => {
    const at = command.words[0]?.start ?? -1;
    const around = containers.find(({ node }) => node.start <= at && at < node.end);
    return around
      ? { ...command, container: around.container, variables: [...around.variables, ...command.variables] }
      : command;
  };
  return { commands: [...listed, ...typed].map(place), variables };
});
