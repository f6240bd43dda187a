/** The effective settings: what starts a program decides its account, folder, mounts, variables and files. */
import { listContainers } from './containers.ts';
import { followMounts, getFolder, joinPath, openFiles, openYamlFolder } from './files.ts';
import { readCommands } from './manifests.ts';
import type { Client } from './row.ts';
import { contains, type Launch, MAX_CONNECTIONS, type Section, type Source } from './source.ts';
import { readUnit } from './unit.ts';

const CONFIG_FILE = /^[\w./@-]*(?:\.(?:ya?ml|toml|json|hcl|ini|conf|cfg|config|sh)|Corefile)$/;

function findLaunch(source: Source, at: number): Launch | undefined {
  const { commands } = readCommands(source);
  const sets = ({ variables }: Launch) => variables.some((field) => contains(field, at));
  return (
    commands.findLast(({ words }) => words.some((word) => contains(word, at))) ??
    listContainers(source).find((each) => contains(each.node, at) || sets(each)) ??
    commands.findLast(sets) ??
    readUnit(source) ??
    source.launch
  );
}

function applyLaunch(source: Source, section: Section): Section {
  const launch = section.launch ?? findLaunch(source, section.start);
  if (launch === undefined) return section;
  const fromFile = section.style === 'key' ? source.launch?.variables : undefined;
  return {
    ...section,
    launch,
    fields: [...(fromFile ?? []), ...section.fields],
    container: launch.container ?? section.container,
    elsewhere: section.elsewhere ?? launch.elsewhere,
    user: launch.user,
    folder: launch.folder,
    notes: [...launch.notes, ...(section.notes ?? [])],
  };
}

/** All connections of this program, whether they go to etcd or not. */
export function listSections(source: Source, { formats }: Client): Section[] {
  for (const format of formats) {
    const sections = format(source).slice(0, MAX_CONNECTIONS);
    if (sections.length > 0) return sections.map((section) => applyLaunch(source, section));
  }
  return [];
}

/** The configuration files that a unit or a container passes to its program. */
export function listLaunchedFiles(source: Source): Source[] {
  const isUnit = readUnit(source) !== undefined;
  const commands = readCommands(source).commands.filter(({ container }) => isUnit || container);
  const given = source.fileName ?? '';
  const found = new Map<string | undefined, Source>();
  for (const launch of [...listContainers(source), ...commands].slice(0, 200)) {
    const mounts = launch.container?.mounts;
    const words = 'words' in launch ? launch.words.map(({ text }) => text.replace(/^-[\w.-]+=/, '')) : [];
    const named = words.flatMap((word) => (mounts ? (followMounts(mounts, word, 'inside') ?? []) : word));
    const mounted = mounts?.flatMap(({ host }) => host ?? []) ?? [];
    if (mounts && followMounts(mounts, given, 'host')) mounted.push(given);
    const files = [...named, ...mounted]
      .filter((path) => CONFIG_FILE.test(path))
      .flatMap((path) => openFiles(source, joinPath(launch.folder ?? getFolder(source), path), { at: -1, notes: [] }));
    // Patroni also takes a folder.
    const folder = /patroni$/.test(words.at(-2) ?? '') && files.length === 0 ? named.at(-1) : undefined;
    const [first] = folder === undefined ? [] : openYamlFolder(source, folder, []);
    if (first) found.set(folder, { ...first, launcher: source, launch: { ...launch, mergesFolder: true } });
    for (const file of files)
      if (file.part !== source.part) found.set(file.part.path, { ...file, launcher: source, launch });
  }
  return [...found.values()];
}
