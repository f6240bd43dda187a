/**
 * Connects a program's settings with what starts it: a command, a unit or a container. That launch decides the
 * program's account, working folder, mounts and variables, and may name further configuration files.
 */
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { listContainers } from './containers.ts';
import { describeLaunch, findFileRecord } from './engine.ts';
import { takeFirst } from './exceeded.ts';
import { followMounts, getFolder, joinPath, openFiles, openYamlFolder } from './files.ts';
import { readCommands } from './manifests.ts';
import { indexRanges } from './range-index.ts';
import type { Client } from './row.ts';
import { type Launch, parseOnce, type Section, type Source } from './source.ts';
import { readUnit } from './unit.ts';

const CONFIG_ENDING = /\.(?:ya?ml|toml|json|hcl|ini|conf|cfg|config|sh)|Corefile/.source;
const CONFIG_FILE = new RegExp(`^[\\w./@-]*(?:${CONFIG_ENDING})$`);
const MAY_NAME_FILE = new RegExp(`(?:${CONFIG_ENDING}|patroni)$`);

const indexLaunches = parseOnce((source) => {
  const { commands } = readCommands(source);
  return {
    listCommands: indexRanges(commands, ({ words }) => words),
    listOwners: indexRanges(listContainers(source), ({ node, variables }) => [node, ...variables]),
  };
});

/** Each variable with the last command that gets it. Commands share their list until a variable changes. */
const indexVariables = parseOnce((source) => {
  const lastByList = new Map(readCommands(source).commands.map((command) => [command.variables, command]));
  const lastByVariable = new Map(
    [...lastByList].flatMap(([variables, command]) => variables.map((field) => [field, command] as const)),
  );
  return indexRanges([...lastByVariable], ([field]) => [field]);
});

/** The command, container or unit that the text at this offset belongs to, the most specific first. */
function findLaunch(source: Source, at: number): Launch | undefined {
  const { listCommands, listOwners } = indexLaunches(source);
  return (
    listCommands(at).at(-1) ??
    listOwners(at)[0] ??
    indexVariables(source)(at).at(-1)?.[1] ??
    readUnit(source) ??
    source.launch
  );
}

function applyLaunch(source: Source, section: Section): Section {
  const launch = section.launch ?? findLaunch(source, section.start);
  if (launch === undefined) return section;
  // A program that reads a configuration file also gets the variables of whatever starts it.
  const launchVariables = section.style === 'key' ? source.launch?.variables : undefined;
  return {
    ...section,
    launch,
    fields: [...(launchVariables ?? []), ...section.fields],
    container: launch.container ?? section.container,
    // A part that may hold the TLS settings but cannot be read here, such as an included file.
    unreadPart: section.unreadPart ?? launch.unreadPart,
    user: launch.user,
    folder: launch.folder,
    notes: [...launch.notes, ...(section.notes ?? [])],
  };
}

/** All connections of this program, whether they go to etcd or not. */
export function listSections(source: Source, { formats }: Client): Section[] {
  for (const format of formats) {
    const sections = takeFirst(source, format(source), 'connections');
    if (sections.length > 0) return sections.map((section) => applyLaunch(source, section));
  }
  return [];
}

/** Gives the user's file the launch of the container that uses it, unless the file describes its own launch. */
export function placeInContainer(source: Source): Source {
  const { fileName, entry, isVerbatimFile } = source;
  if (!isVerbatimFile || entry !== undefined || !fileName?.startsWith('/')) return source;
  if (readUnit(source) !== undefined || listContainers(source).length > 0) return source;
  const record = findFileRecord(source, fileName);
  return record === undefined ? source : { ...source, launch: describeLaunch(source, record) };
}

/** The configuration files that a unit or a container passes to its program. */
export function listLaunchedFiles(source: Source): Source[] {
  const isUnit = readUnit(source) !== undefined;
  // Any line of a Compose service reads as a command. Those that name no file add nothing to their container's mounts.
  const commands = uniqBy(
    readCommands(source).commands.filter(({ container }) => isUnit || container),
    (command) => (command.words.some(({ text }) => MAY_NAME_FILE.test(text)) ? command : command.container),
  );
  const givenPath = source.fileName ?? '';
  const filesByPath = new Map<string | undefined, Source>();
  for (const launch of takeFirst(source, [...listContainers(source), ...commands], 'connections')) {
    const mounts = launch.container?.mounts;
    // For `--config=PATH`, only the path is kept.
    const words = 'words' in launch ? launch.words.map(({ text }) => text.replace(/^-[\w.-]+=/, '')) : [];
    // A container's arguments are paths inside it, so they are mapped to the host's paths.
    const namedPaths = words.flatMap((word) => (mounts ? (followMounts(mounts, word, 'inside') ?? []) : word));
    const mountedPaths = mounts?.flatMap(({ host }) => host ?? []) ?? [];
    // The file that the user gave counts too, if the container sees it through a mount.
    if (mounts && followMounts(mounts, givenPath, 'host')) mountedPaths.push(givenPath);
    // Notes about unreadable files are dropped, so they need no offset (`at: -1`).
    const files = [...namedPaths, ...mountedPaths]
      .filter((path) => CONFIG_FILE.test(path))
      .flatMap((path) => openFiles(source, joinPath(launch.folder ?? getFolder(source), path), { at: -1, notes: [] }));
    // Patroni also takes a folder as its argument, and merges the files in it.
    const folder = /patroni$/.test(words.at(-2) ?? '') && files.length === 0 ? namedPaths.at(-1) : undefined;
    const [first] = folder === undefined ? [] : openYamlFolder(source, folder, []);
    if (first) filesByPath.set(folder, { ...first, launcher: source, launch: { ...launch, mergesFolder: true } });
    // The launcher does not count as its own configuration.
    for (const file of files)
      if (file.currentFile !== source.currentFile)
        filesByPath.set(file.currentFile.path, { ...file, launcher: source, launch });
  }
  return [...filesByPath.values()];
}
