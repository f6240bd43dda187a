/**
 * Reads a client's effective settings from its host. The parsers do no I/O: they note which further files, folders and
 * values they need. This file fetches those and runs the parsers again, until nothing new is needed.
 */

import { basename, dirname, resolve } from 'node:path/posix';
import { uniq } from 'es-toolkit/array/uniq';
import { parseInterruptibly } from '../../../base/interruption.ts';
import { MAX_READ } from '../../../base/limits.ts';
import type { ContainerRecord } from '../../../hosts/discovery/container-record.ts';
import type { ClientFileRole } from '../../client/evidence.ts';
import { describeExceeded } from '../../client/read/exceeded.ts';
import { addGaps, readClientText } from '../../client/read/index.ts';
import { K3S_CONFIG } from '../../client/read/layers.ts';
import type { FileText, ReadOptions } from '../../client/read/source.ts';
import { UNIT_FOLDERS } from '../../client/read/unit.ts';
import type { FileEvidence } from '../../evidence.ts';
import { findScriptUser } from './context.ts';
import type { ClientHost } from './host.ts';
import { type LoginScript, markInstalledFiles, resolveLoginScript } from './login-script.ts';
import { doubtLoginVariables } from './outside-variables.ts';

/** The most files whose role is inspected, and the most values that are looked up. */
const MAX_INSPECTED = 20;
/** Each level takes a round: a unit names a configuration, which names a folder, whose files name others. */
const MAX_ROUNDS = 8;

interface ClientReadOptions extends ReadOptions {
  /** Texts to use in place of files, by absolute path, so that edits can be tried in memory. */
  overrides?: ReadonlyMap<string, string> | undefined;
}

function describeRole({ certificates: [first], key }: FileEvidence): ClientFileRole | undefined {
  if (first !== undefined) return first.isCa ? 'ca' : 'certificate';
  return key && 'key';
}

const COMPOSE_FILE = /\/(?:docker-)?compose\.ya?ml$/;

/**
 * Lists the Compose files elsewhere that may run a script: those of containers that mount it, and one in the folder
 * above. They must name it, because a mounted folder may also hold scripts for the host.
 */
async function listMountingProjects(host: ClientHost, script: string): Promise<string[]> {
  const [containers, above] = await Promise.all([host.listContainers(), host.listFolder(resolve(script, '../..'))]);
  const ofContainers = containers
    .filter(({ mounts }) => mounts.some(({ hostPath }) => `${script}/`.startsWith(`${hostPath}/`)))
    .flatMap(({ compose }) => compose?.files ?? []);
  const candidates = uniq([...ofContainers, ...above.filter((path) => COMPOSE_FILE.test(path))]);
  const projects: string[] = [];
  for (const path of candidates.slice(0, MAX_INSPECTED))
    if ((await host.readText(path)).text?.includes(basename(script))) projects.push(path);
  return projects;
}

/**
 * Lists the "entry files": those that may start the program with this file, or include it, such as units, Compose
 * files and nginx.conf.
 */
async function listEntryFiles(host: ClientHost, file: string): Promise<string[]> {
  const folder = dirname(file);
  const listUnits = (name: string) => (file.startsWith('/etc/') ? UNIT_FOLDERS.map((each) => `${each}/${name}`) : []);
  // NAME.service.env and the drop-ins in NAME.service.d belong to that unit.
  const unit = /^(.*\.service)\.(?:env|d\/[^/]+)$/.exec(file)?.[1];
  if (unit !== undefined) return [unit, ...listUnits(basename(unit))];
  if (file.startsWith(K3S_CONFIG)) return [`${UNIT_FOLDERS[0]}/k3s.service`];
  if (/\/nginx\/[^/]+$/.test(folder)) return [resolve(folder, '../nginx.conf')];
  const name = `${basename(file, '.env')}.service`;
  const isScript = file.endsWith('.sh');
  const [paths, projects] = await Promise.all([
    host.listFolder(folder),
    isScript ? listMountingProjects(host, file) : [],
  ]);
  const siblings = paths.filter((path) => path !== file && (COMPOSE_FILE.test(path) || basename(path) === name));
  if (isScript) return uniq([...siblings, ...projects]);
  return /\.env$|^\/etc\/(?:default|sysconfig)\//.test(file) ? [...siblings, ...listUnits(name)] : siblings;
}

/** Runs the parsers in rounds, and fetches what they ask for in between. */
async function readWithFiles(host: ClientHost, givenText: string, options: ClientReadOptions) {
  const { fileName, overrides, entry, shell } = options;
  const scripts = new Map<string | undefined, LoginScript>();
  const resolveScript = async (path: string | undefined, raw: string) => {
    const script = await resolveLoginScript(host, raw, fileName);
    scripts.set(path, script);
    return script.text;
  };
  const text = await resolveScript(fileName, givenText);
  const files = new Map<string, FileText>(fileName === undefined ? [] : [[fileName, { text }]]);
  const folders = new Map<string, string[]>();
  const roles = new Map<string, ClientFileRole | undefined>();
  const values = new Map<string, string | undefined>();
  let containers: ContainerRecord[] | undefined;
  const load = async (path: string) => {
    const file = overrides?.has(path) ? { text: overrides.get(path) } : await host.readText(path);
    files.set(path, file.text === undefined ? file : { text: await resolveScript(path, file.text) });
  };
  if (entry !== undefined) await load(entry);
  for (let round = 1; ; round++) {
    const wanted = {
      files: new Set<string>(),
      folders: new Set<string>(),
      roles: new Set<string>(),
      values: new Set<string>(),
      containers: false,
    };
    const readOptions: ReadOptions = {
      ...options,
      files,
      requestFile: (path) => wanted.files.add(path),
      listFolder(path) {
        wanted.folders.add(path);
        return folders.get(path) ?? [];
      },
      findHostValue(name) {
        wanted.values.add(name);
        return values.get(name);
      },
      listContainerRecords() {
        wanted.containers = containers === undefined;
        return containers ?? [];
      },
      findRole(path) {
        wanted.roles.add(path);
        return roles.get(path);
      },
    };
    const result = await parseInterruptibly(text.length, () => readClientText(text, readOptions));
    const newFiles = listNew(wanted.files, files, MAX_READ.files);
    const newFolders = listNew(wanted.folders, folders, MAX_READ.files);
    const newRoles = listNew(wanted.roles, roles, MAX_INSPECTED);
    const newValues = listNew(wanted.values, values, MAX_INSPECTED);
    const isComplete = !wanted.containers && [newFiles, newFolders, newRoles, newValues].flat().length === 0;
    if (round === MAX_ROUNDS || isComplete) {
      const texts = new Map(
        [...files].flatMap(([path, file]) => (file.text === undefined ? [] : [[path, file.text] as const])),
      );
      const marked = result.configs.map((config) => markInstalledFiles(config, scripts, fileName));
      const hasUnreadFiles = [...wanted.files].some((path) => !files.has(path));
      const gaps = hasUnreadFiles ? [describeExceeded('files')] : [];
      const configs = await doubtLoginVariables(host, addGaps(marked, gaps), fileName, shell);
      return { ...result, configs, texts, usesGivenFile: wanted.files.has(fileName ?? '') };
    }
    if (wanted.containers) containers = await host.listContainers();
    // One at a time: sshd limits the sessions of a connection.
    for (const path of newFiles) await load(path);
    // A bare "~" is the home folder of the account that runs the script.
    for (const name of newValues)
      values.set(name, await host.findValue(name === '~' ? `~${await findScriptUser(host, fileName, shell)}` : name));
    // The folder is listed by a shell wildcard, which stays unexpanded if the folder is empty.
    for (const path of newFolders)
      folders.set(
        path,
        (await host.listFolder(path)).filter((each) => !each.endsWith('*')),
      );
    const base = fileName === undefined ? (shell?.folder ?? host.workingFolder) : dirname(fileName);
    const inspectedFiles = newRoles.length > 0 ? await host.readFiles(newRoles.map((path) => resolve(base, path))) : [];
    for (const [index, file] of inspectedFiles.entries()) roles.set(newRoles[index] ?? '', describeRole(file));
  }
}

const listNew = (wanted: Set<string>, known: ReadonlyMap<string, unknown>, limit: number): string[] =>
  [...wanted].filter((path) => !known.has(path)).slice(0, Math.max(0, limit - known.size));

/**
 * Reads the settings through the first entry file that uses the given file, or else from that file alone.
 * @returns also `texts`: every file that was read, by absolute path. They may hold secrets.
 */
export async function readClient(host: ClientHost, givenText: string, options: ClientReadOptions) {
  const { fileName, overrides } = options;
  const text = overrides?.get(fileName ?? '') ?? givenText;
  for (const entry of fileName?.startsWith('/') ? await listEntryFiles(host, fileName) : []) {
    const result = await readWithFiles(host, text, { ...options, entry });
    if (result.usesGivenFile && result.configs.length > 0) return result;
  }
  return readWithFiles(host, text, options);
}
