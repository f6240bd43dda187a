/**
 * Reads how a container is started (its mounts, variables, user and network) from a pod's manifest or a Compose
 * file.
 */
import { t } from '../../../base/language.ts';
import { parseExtraHosts } from '../../../etcd/extra-hosts.ts';
import type { BindMount, ClientMount, Container } from './container.ts';
import {
  addProjectNetworks,
  findNamedRecord,
  findProjectName,
  findServiceRecord,
  findVolume,
  listRecordMounts,
  shareNetwork,
} from './engine.ts';
import { takeFirst } from './exceeded.ts';
import { getFolder, joinPath, openFiles } from './files.ts';
import { noteGap, noteRefusal } from './notes.ts';
import { readAssignments } from './shell-syntax.ts';
import {
  type Field,
  findInText,
  findText,
  type Launch,
  type Note,
  parseOnce,
  type Section,
  type Source,
  UNRESOLVED,
  type Value,
} from './source.ts';
import { readEnvironmentFile } from './unit.ts';
import { getChild, getText, readYaml, type YamlNode } from './yaml.ts';
import { addYaml } from './yaml-edit.ts';

/** A container in a pod or a Compose file. */
export interface ManifestContainer extends Launch {
  node: YamlNode;
  /** Absent if its variables are written as NAME=value. */
  addVariables?: Section['add'] | undefined;
  /** The program that gets a Compose service's `command` as its arguments, if that is one word. */
  entryPoint?: { program: string; isGuessed: boolean };
  /** Fills in the manifest's own variables. */
  expand(value: Value): Value;
}

const listItems = (node: YamlNode | undefined, path: string): YamlNode[] => getChild(node, path)?.children ?? [];

/**
 * The numeric ID of a container's user. Any name but root belongs to the image's accounts, which the host does not
 * have.
 */
export const toUserId = (user = ''): string | undefined => /^\d+(?=:|$)/.exec(user.replace(/^root(?=:|$)/, '0'))?.[0];

/** An image such as curlimages/curl is named after its entry point. */
export const guessEntryPoint = (image = ''): string => image.replace(/(?::[\w.-]+)?(?:@sha256:\w+)?$/, '');

/** A mount whose host path is unknown if its source is a named volume, or has an unknown variable. */
export function toMount(folder: string, from = '', inside = ''): ClientMount {
  const path = from.replace(/^\$(?:PWD\b|\{PWD\}|\(pwd\))/, '.');
  return { inside, host: /^[./]/.test(path) && !UNRESOLVED.test(path) ? joinPath(folder, path) : undefined };
}

function readPodContainer(source: Source, spec: YamlNode, node: YamlNode): ManifestContainer {
  const notes: Note[] = [];
  const volumes = new Map(
    listItems(spec, 'volumes').map((each) => [getText(each, 'name'), getText(each, 'hostPath.path')]),
  );
  const mounts = listItems(node, 'volumeMounts').map((each): ClientMount => {
    const name = getText(each, 'name') ?? '';
    if (!volumes.has(name) && !findInText(source, /volumeClaimTemplates/))
      notes.push(noteRefusal(each.start, t`"${name}" is not defined.`));
    const host = volumes.get(name);
    return {
      inside: getText(each, 'mountPath') ?? '',
      host: host && [host, getText(each, 'subPath')].filter(Boolean).join('/'),
    };
  });
  const addMounts = (added: BindMount[]) => {
    // The pods of a template may run on hosts that do not have the files.
    if (/^kind: *["']?(?:Deployment|\w+Set|\w*Job)\b/m.test(source.text)) return undefined;
    // New volumes are named etcd-client-N, with numbers that are not in use.
    const numbers = [...volumes.keys()].map((name) => Number(/^etcd-client-(\d{1,9})$/.exec(name ?? '')?.[1] ?? 0));
    const first = Math.max(volumes.size, ...numbers) + 1;
    const named = added.map((mount, index) => ({ name: `etcd-client-${first + index}`, ...mount }));
    const inside = addYaml(source, node, {
      volumeMounts: named.map(({ name, inside }) => ({ name, mountPath: inside, readOnly: true })),
    });
    const outside = addYaml(source, spec, {
      volumes: named.map(({ name, host }) => ({ name, hostPath: { path: host } })),
    });
    return inside && outside && [...inside, ...outside];
  };
  const variables = listItems(node, 'env').map((item): Field => {
    const key = getText(item, 'name') ?? '';
    // A variable without `value` comes from `valueFrom`. It is kept as an unresolved ${NAME}.
    const unknown = { ...item, values: [{ start: item.start, end: item.end, text: `\${${key}}`, requote: String }] };
    return { ...(getChild(item, 'value') ?? unknown), key, name: key };
  });
  const envFrom = getChild(node, 'envFrom');
  if (envFrom) notes.push(noteGap(envFrom.start, t`${envFrom.name} could not be read.`));
  const hasOwnNetwork = getText(spec, 'hostNetwork') !== 'true';
  return {
    node,
    variables,
    notes,
    unreadPart: envFrom,
    user: toUserId(getText(node, 'securityContext.runAsUser') ?? getText(spec, 'securityContext.runAsUser')),
    container: { mounts, addMounts, isPod: true, hasOwnNetwork, folder: getText(node, 'workingDir') },
    addVariables: (settings) => addYaml(source, node, { env: settings.map(([name, value]) => ({ name, value })) }),
    expand: (value) => ({
      ...value,
      text: value.text.replace(/\$\((\w+)\)/g, (whole, name) => findText({ fields: variables }, [name]) ?? whole),
    }),
  };
}

/** The networks of a Compose service, which lists them or has them as the keys of a map. */
function listNetworks(root: YamlNode, service: YamlNode): string[] {
  const joined = getChild(service, 'networks');
  const keys = joined?.kind === 'map' ? joined.children.map(({ key }) => key) : joined?.values.map(({ text }) => text);
  const definitions = listItems(root, 'networks');
  return (keys ?? ['default']).map(
    (key) =>
      getText(
        definitions.find((each) => each.key === key),
        'name',
      ) ?? key,
  );
}

function findProjectVolume(source: Source, { root, file }: { root: YamlNode; file: string }, key: string) {
  const definition = listItems(root, 'volumes').find((each) => each.key === key);
  if (definition === undefined) return undefined;
  const defaultName = getText(definition, 'external') === 'true' ? key : `${findProjectName(source, file)}_${key}`;
  return findVolume(source, undefined, getText(definition, 'name') ?? defaultName);
}

/** With an `entrypoint`, the `command` holds only its arguments. */
function listProgramOffsets(service: YamlNode): number[] {
  const first = (getChild(service, 'entrypoint') ?? getChild(service, 'command'))?.values[0];
  const isOneWord =
    getChild(service, 'entrypoint')?.values.length === 1 && /^\S*(?:etcdctl|curl|wget)$/.test(first?.text ?? '');
  return [first, isOneWord ? getChild(service, 'command')?.values[0] : undefined].flatMap((each) => each?.start ?? []);
}

/** @param fill fills in the Compose file's variables */
function readServiceNetwork(
  source: Source,
  {
    root,
    node,
    record,
    hasUnreadPart,
  }: { root: YamlNode; node: YamlNode; record: Container['record']; hasUnreadPart: boolean },
  fill: (text?: string) => string,
): Pick<Container, 'hasOwnNetwork' | 'networks'> {
  const mode = fill(getText(node, 'network_mode'));
  const file = source.currentFile.path;
  // A pasted text may be an excerpt.
  if (!source.isVerbatimFile || file === undefined) return { hasOwnNetwork: mode !== 'host' };
  const [, kind, name = ''] = /^(service|container):(.+)/.exec(mode) ?? [];
  if (kind === 'service') return shareNetwork(source, findServiceRecord(source, { file }, name));
  if (kind === 'container') return shareNetwork(source, findNamedRecord(source, undefined, name));
  const hosts = getChild(node, 'extra_hosts');
  const lines =
    hosts?.kind === 'map'
      ? hosts.children.map(({ key, values }) => `${key}:${values[0]?.text}`)
      : (hosts?.values.map(({ text }) => text) ?? []);
  const names = mode === '' ? addProjectNetworks(source, file, listNetworks(root, node)) : [];
  // The file may have been edited since the container was created.
  const isCurrent = record?.networks.every((each) => names.includes(each.name)) && record.network !== undefined;
  const extraHosts = parseExtraHosts(lines.map((line) => fill(line)));
  const owner = isCurrent ? record : undefined;
  const programOffsets = mode === '' && !hasUnreadPart ? listProgramOffsets(node) : undefined;
  return { hasOwnNetwork: mode !== 'host', networks: { names, extraHosts, owner, programOffsets } };
}

function readEntryPoint(node: YamlNode, fill: (text?: string) => string): Pick<ManifestContainer, 'entryPoint'> {
  const entryPoint = getChild(node, 'entrypoint');
  if (entryPoint === undefined)
    return { entryPoint: { program: guessEntryPoint(fill(getText(node, 'image'))), isGuessed: true } };
  const [program = '', ...others] = entryPoint.values.map(({ text }) => fill(text));
  const isOneWord = others.length === 0 && /^\S+$/.test(program);
  return isOneWord ? { entryPoint: { program, isGuessed: false } } : {};
}

/** Compose's `${NAME}`, `${NAME:-default}` and `$NAME`, but not the escape `$$`. Groups: name, default, name. */
const COMPOSE_VARIABLE = /(?<!\$)\$(?:\{(\w+)(?::?-([^}]{0,999}))?\}|(\w+))/g;

function readService(source: Source, root: YamlNode, node: YamlNode): ManifestContainer {
  const notes: Note[] = [];
  const folder = getFolder(source);
  const readFile = (path: string, ifMissing: 'ignore' | 'refuse') =>
    openFiles(source, path, { at: node.start, ifMissing, notes }).flatMap((file) =>
      readEnvironmentFile(file, 'compose'),
    );
  // The project's .env file supplies the variables of the Compose file itself.
  const fields = findInText(source, /\$/) ? readFile('.env', 'ignore') : [];
  const fill = (text = '') =>
    text.replace(
      COMPOSE_VARIABLE,
      (whole, braced, fallback, plain) => findText({ fields }, [braced ?? plain]) ?? fallback ?? whole,
    );
  const expand = (value: Value) => ({ ...value, text: fill(value.text) });
  const file = source.isVerbatimFile ? source.currentFile.path : undefined;
  const record = file === undefined ? undefined : findServiceRecord(source, { file }, node.key);
  const volumes = listItems(node, 'volumes').map((each) => {
    const [from = '', inside] =
      each.kind === 'map'
        ? [fill(getText(each, 'source')), getText(each, 'target')]
        : fill(each.values[0]?.text).split(':');
    const mount = toMount(folder, from, inside);
    if (mount.host !== undefined || file === undefined || getChild(each, 'volume.subpath')) return mount;
    // Only the engine knows where a named volume is, and what a variable of the user's shell stood for.
    const existing = record?.process && listRecordMounts(record).find((other) => other.inside === mount.inside);
    return { ...mount, host: findProjectVolume(source, { root, file }, from) ?? existing?.host };
  });
  const secretsAndConfigs = Object.entries({ secrets: '/run/secrets', configs: '/' }).flatMap(([kind, base]) =>
    listItems(node, kind).map((each) => {
      const name = getText(each, 'source') ?? each.values[0]?.text ?? '';
      const path = getText(
        listItems(root, kind).find(({ key }) => key === name),
        'file',
      );
      return toMount(folder, path && joinPath(folder, fill(path)), joinPath(base, getText(each, 'target') ?? name));
    }),
  );
  const environment = getChild(node, 'environment');
  const isMap = environment?.kind === 'map';
  const items = environment?.values.map((value) => ({ ...value, isYamlItem: true })) ?? [];
  const ownVariables = isMap ? environment.children : readAssignments(source, items);
  const inherited = getChild(node, 'extends') ?? getChild(node, 'volumes_from');
  if (inherited) notes.push(noteGap(inherited.start, t`${inherited.name} could not be read.`));
  // Compose merges NAME.override.yaml into NAME.yaml. The doctor only notes that it has the same service.
  const overridePattern = source.currentFile.path?.replace(/\.ya?ml$/, '.override.*') ?? '';
  // The offset -1 means that the text does not name this file.
  const overrideFiles = overridePattern.endsWith('*') ? openFiles(source, overridePattern, { at: -1, notes }) : [];
  const override = overrideFiles
    .flatMap((file) => listItems(readYaml(file).roots[0], 'services'))
    .find(({ key }) => key === node.key);
  if (override) notes.push(noteGap(override.start, t`The doctor does not merge this file.`));
  const addMounts = (added: BindMount[]) =>
    addYaml(source, node, { volumes: added.map(({ host, inside }) => `${host}:${inside}:ro`) });
  return {
    node,
    notes,
    expand,
    ...readEntryPoint(node, fill),
    unreadPart: inherited ?? override,
    variables: [
      // An entry of env_file is a plain path, whose file must exist, or a map with `path`, whose file may be missing.
      ...(getChild(node, 'env_file')?.values ?? []).flatMap(({ text }) => readFile(fill(text), 'refuse')),
      ...listItems(node, 'env_file')
        .flatMap((each) => getText(each, 'path') ?? [])
        .flatMap((path) => readFile(fill(path), 'ignore')),
      ...ownVariables.map((field) => ({ ...field, values: field.values.map(expand) })),
    ],
    user: toUserId(fill(getText(node, 'user'))),
    container: {
      mounts: [...volumes, ...secretsAndConfigs],
      ...(!inherited && !override && { addMounts }),
      ...readServiceNetwork(source, { root, node, record, hasUnreadPart: Boolean(inherited ?? override) }, fill),
      record,
      // A local image may be older than what the service builds.
      ...(file !== undefined &&
        !getChild(node, 'build') && {
          origin: { tool: record?.tool, image: fill(getText(node, 'image')), programOffsets: listProgramOffsets(node) },
        }),
      // The image serves only to look up its default user, so it is left out if the service sets one or builds its own.
      image: getChild(node, 'user') || getChild(node, 'build') ? undefined : fill(getText(node, 'image')),
      folder: getText(node, 'working_dir'),
    },
    addVariables: isMap ? (settings) => addYaml(source, environment, Object.fromEntries(settings)) : undefined,
  };
}

export const listContainers = parseOnce((source): ManifestContainer[] => {
  if (!/\b(?:containers|services)"?:/.test(source.text)) return [];
  const { nodes, roots } = readYaml(source);
  const list = (parents: YamlNode[], key: string, isContainer = (_: YamlNode) => true) =>
    takeFirst(
      source,
      parents.flatMap((parent) =>
        listItems(parent, key).flatMap((node) => (isContainer(node) ? { parent, node } : [])),
      ),
      'containers',
    );
  const projects = roots.filter((root) => getChild(root, 'services')?.kind === 'map');
  const isServiceSetting = ({ key }: YamlNode) => /^(?:image|build|extends|environment|env_file|command)$/.test(key);
  return [
    ...[...list(nodes, 'containers'), ...list(nodes, 'initContainers')].map(({ parent, node }) =>
      readPodContainer(source, parent, node),
    ),
    ...list(projects, 'services', ({ children }) => children.some(isServiceSetting)).map(({ parent, node }) =>
      readService(source, parent, node),
    ),
  ];
});
