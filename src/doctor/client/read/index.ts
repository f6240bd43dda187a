/**
 * The entry point for reading a client's etcd settings from its configuration file, command line or source code. It
 * tries the known programs (clients.ts) first, then libraries, then a guess. source.ts defines the terms.
 */

import { isDeepStrictEqual } from 'node:util';
import { uniq } from 'es-toolkit/array/uniq';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { findExceededLimit } from '../../../base/yaml-limits.ts';
import type { Edit } from '../../edit.ts';
import { addCorrectedCommands } from '../apply-edits.ts';
import type { ClientChange, ClientConfig, ClientProgram, ReadSettings } from '../types.ts';
import { listAffected } from './affected.ts';
import { CLIENTS, describeOtherClient } from './clients.ts';
import { type Candidate, readConnection } from './connection.ts';
import { listContainers } from './containers.ts';
import { join, listNewMounts, planChange, planMounts } from './edit.ts';
import { describeExceeded } from './exceeded.ts';
import { listLaunchedFiles, listSections, placeInContainer } from './launch.ts';
import { noteDoubt, reportNotes } from './notes.ts';
import type { Client } from './row.ts';
import { recordShellLimits } from './shell-limits.ts';
import { createSource, findField, getOwnText, locate, type ReadOptions, type Section, type Source } from './source.ts';
import { findCommand } from './strict/doubts.ts';
import { describeInvalidYaml } from './strict/yaml.ts';
import { toEdits } from './to-edits.ts';
import { formatTokenCommands } from './token-login.ts';
import { readYaml } from './yaml.ts';

export { CLIENTS } from './clients.ts';

/**
 * The program as it runs here. In a container, the host's service is not its own, and the kubelet restarts a pod by
 * itself.
 */
function describeProgram({ program }: Client, { container }: Section): ClientProgram {
  if (container === undefined || (container.addMounts ?? container.record) === undefined) return program;
  const { service: _, ...contained } = program;
  return container.isPod ? { ...contained, reload: 'automatic' } : contained;
}

const readCandidates = (source: Source, client: Client): Candidate[] =>
  listSections(source, client).map((section) =>
    readConnection(source, describeProgram(client, section), client, section),
  );

/**
 * Adds the methods that edit the connection. An inherited setting is changed where it is written, unless that affects
 * something else: then it is overridden for this connection alone.
 */
function addEditing(config: ReadSettings, group: readonly Candidate[]): ClientConfig {
  const own = group.map(({ connection }) => connection);
  const plan = (change: ClientChange, { overrides }: { overrides: boolean }) => {
    const splices = join(own.map((connection) => planChange(connection, change, overrides)));
    const source = own[0]?.source;
    if (source === undefined || splices === undefined) return [];
    const edits = toEdits(source, splices);
    // A pasted command is easier to run again than to edit.
    return source.isVerbatimFile || source.knownClientsOnly ? edits : addCorrectedCommands(source.text, edits);
  };
  const affectsOthers = (edits: Edit[]) => listAffected(own, edits).some(({ isEditTarget }) => !isEditTarget);
  return {
    ...config,
    edit(change) {
      const directEdits = plan(change, { overrides: false });
      const overridingEdits = plan(change, { overrides: true });
      if (overridingEdits.length === 0 || isDeepStrictEqual(directEdits, overridingEdits)) return directEdits;
      return affectsOthers(directEdits) ? overridingEdits : directEdits;
    },
    formatTokenCommands: (change) => own[0] && formatTokenCommands(own[0], change),
    listAffected: (edits) => listAffected(own, edits),
    listMissingMounts: (change) =>
      uniq(own.flatMap((each) => (planMounts(each, change) ? [] : listNewMounts(each, change)))),
  };
}

/** Merges the servers of one backend into one connection if their TLS settings are the same. */
function mergeGroups(candidates: Candidate[]): ClientConfig[] {
  const describeTls = ({ config }: Candidate) => {
    const { ca, certificate, scheme, serverName, verifiesServer, api } = config;
    return JSON.stringify([ca?.path, certificate?.path, scheme?.value, serverName?.value, verifiesServer, api]);
  };
  const backends = [...groupBy(candidates, ({ connection }) => connection.section.group ?? connection).values()];
  return backends
    .flatMap((backend) => [...groupBy(backend, describeTls).values()])
    .map((group) => {
      // The merged connection takes its settings from the server that has the most to report.
      const lead =
        group.find(({ config }) => config.faults) ?? group.find(({ config }) => config.unchecked) ?? group[0];
      const endpoints = group.flatMap(({ config }) => config.endpoints);
      return addEditing({ ...(lead as Candidate).config, endpoints }, group);
    });
}

const isUsable = ({ config, connection }: Candidate): boolean =>
  config.endpoints.length > 0 && !connection.section.uncheckedReason;

function explainObstacle(source: Source, { connection: { section, rules } }: Candidate): ClientProblem {
  const field = findField(section, [...(rules.settings.urls ?? []), ...(rules.settings.hosts ?? [])]);
  const variable = /\$\{*(\w+)/.exec(field?.values.find(({ text }) => !text.includes('@'))?.text ?? '')?.[1];
  const message =
    section.uncheckedReason ??
    (variable ? t`The value of ${variable} is unknown. Replace it with etcd’s address.` : t`No etcd address is set.`);
  return { ...locate(source, field?.start ?? section.start), message };
}

export interface ClientProblem {
  /** 0 if the problem is the whole text's. */
  line: number;
  /** Set if the line is not in the file that the user gave. */
  file?: string;
  message: string;
}

interface Reading {
  configs: ClientConfig[];
  problem?: ClientProblem;
}

/**
 * Adds a doubt to each command of a script that may not run. If all commands have the same settings, that does not
 * matter.
 */
function markAlternatives(source: Source, candidates: Candidate[]): void {
  if (source.knownClientsOnly) return;
  const settings = candidates.map(({ config: { endpoints, ca, certificate, key } }) =>
    JSON.stringify([endpoints.map(({ url }) => url), ca?.path, certificate?.path, key?.path]),
  );
  if (uniq(settings).length < 2) return;
  for (const { config, connection } of candidates.filter(isUsable)) {
    if (connection.section.style === 'key') continue;
    const command = findCommand(source, connection.section);
    // An optional statement may not run, or is expected to fail at times. A stored command is in a variable or alias.
    if (!command?.statement?.isOptional && command?.nesting !== 'stored') continue;
    const note = noteDoubt(
      connection.section.start,
      t`The doctor cannot tell whether the script relies on this command.`,
    );
    const { doubts, unchecked = [] } = reportNotes(source, config.program, [note]);
    Object.assign(config, { doubts, unchecked: [...(config.unchecked ?? []), ...unchecked] });
  }
}

/**
 * Builds the final list. A connection that cannot be tested is listed only if it has faults. What could not be checked
 * in it is reported with the first testable connection.
 */
function combine(source: Source, candidates: Candidate[]): ClientConfig[] {
  markAlternatives(source, candidates);
  const untestable = candidates.filter((each) => !isUsable(each)).map((each) => addEditing(each.config, [each]));
  const [first, ...rest] = mergeGroups(candidates.filter(isUsable));
  if (first === undefined) return untestable.filter(({ faults, unchecked }) => faults ?? unchecked);
  const unchecked = uniq([first, ...untestable].flatMap((config) => config.unchecked ?? []));
  return [
    { ...first, ...(unchecked.length > 0 && { unchecked }) },
    ...rest,
    ...untestable.filter(({ faults }) => faults),
  ];
}

/**
 * The faults of a program's file in which no connection was found. The default endpoint is dropped, so that the empty
 * section gets no address.
 */
function readFaults(source: Source, { defaultEndpoint: _, ...client }: Client): ClientConfig[] {
  const section: Section = { start: source.currentFile.start, style: 'key', fields: [], add: () => undefined };
  const candidate = readConnection(source, client.program, client, section);
  return candidate.config.faults ? [addEditing(candidate.config, [candidate])] : [];
}

/** Beyond these, the readers lose track of which block or container a setting is in, or of its value. */
const REFUSING_LIMITS = ['shellLevels', 'blockLevels', 'aliasedValues', 'containers'] as const;

const refuseText = (message: string): Reading => ({ configs: [], problem: { line: 0, message } });

/** The connections to etcd, or the reason why the text of a recognized client yields none. */
export function readClientText(text: string, options: ReadOptions = {}): Reading {
  const source = createSource(text.length > MAX_BYTES.clientConfig ? '' : text, options);
  const reading = readWithLaunchedFiles(source);
  recordShellLimits(source);
  const gaps = [...source.exceeded].map(describeExceeded);
  const withGaps = { ...reading, configs: addGaps(reading.configs, gaps) };
  // In a pasted log, nothing says that the text is a configuration.
  if (source.knownClientsOnly) return withGaps;
  const refusal = REFUSING_LIMITS.find((limit) => source.exceeded.has(limit));
  if (refusal !== undefined) return refuseText(describeExceeded(refusal));
  if (reading.configs.length > 0) return withGaps;
  const excess = findExceededLimit(text) ?? gaps[0];
  return excess === undefined ? reading : refuseText(excess);
}

/** The part that was not read may belong to any connection. */
export const addGaps = (configs: ClientConfig[], gaps: string[]): ClientConfig[] =>
  gaps.length === 0
    ? configs
    : configs.map((config) => ({ ...config, unchecked: [...gaps, ...(config.unchecked ?? [])] }));

function readWithLaunchedFiles(source: Source): Reading {
  // A unit or a Compose file may pass further configuration files to its programs.
  const files = source.isVerbatimFile ? listLaunchedFiles(source) : [];
  // The user's file starts at offset 0. It is one of those files if reading began at the unit or Compose file.
  const givenFile = files.find(({ currentFile }) => currentFile.start === 0);
  if (givenFile !== undefined) return readSource(givenFile);
  const ownReading = readSource(placeInContainer(source));
  // A further file without connections is kept for its `problem`, unless the unit or Compose file has some itself.
  const launched = files.map(readSource).filter(({ configs }) => configs.length > 0 || ownReading.configs.length === 0);
  const configs = launched.flatMap((each) => each.configs);
  if (configs.length === 0) return launched.find(({ problem }) => problem) ?? ownReading;
  // A program with a further file was read there, with its variables. Only the other known programs are added.
  const otherPrograms = ownReading.configs.filter(
    ({ program }) => program.id !== 'other' && !configs.some((each) => each.program.id === program.id),
  );
  return { configs: [...configs, ...otherPrograms] };
}

/** Reads one file. Each step is tried only if the more certain ones before it have found nothing. */
function readSource(source: Source): Reading {
  const text = getOwnText(source);
  const read = ({ isLibrary }: { isLibrary: boolean }) =>
    CLIENTS.filter((client) => isLibrary === (client.isLibrary ?? false)).flatMap((client) =>
      readCandidates(source, client),
    );
  const ofKnownPrograms = read({ isLibrary: false });
  const toEtcd = ofKnownPrograms.filter(({ isEtcd }) => isEtcd);
  const configs = combine(source, [...toEtcd, ...readOtherContainers(source, toEtcd)]);
  if (toEtcd.some(isUsable)) return { configs };
  const errorAt = CLIENTS.some(({ yamlSignature }) => yamlSignature?.test(text)) ? readYaml(source).errorAt : undefined;
  if (errorAt !== undefined)
    return { configs: [], problem: { ...locate(source, errorAt), message: describeInvalidYaml() } };
  if (source.isVerbatimFile && configs.length > 0) return { configs };
  if (toEtcd[0] !== undefined) return { configs: [], problem: explainObstacle(source, toEtcd[0]) };
  // In pasted text, nothing is guessed.
  if (source.knownClientsOnly) return { configs: [] };
  // No port or name points to etcd. But the user says that this is a client of etcd, which may listen on any port.
  const usable = ofKnownPrograms.filter(isUsable);
  const likely = usable.filter(({ config: { ca, certificate, program, endpoints } }) => {
    const hasFiles = Boolean(ca ?? certificate);
    const hasNonWebPort = !/:(?:80|443)$/.test(endpoints[0]?.url ?? '');
    const isOneOffCommand = program.reload === 'rerun';
    if (!isOneOffCommand) return hasFiles && hasNonWebPort;
    return hasFiles || (hasNonWebPort && usable.length === 1);
  });
  for (const { config } of likely) config.assumptions.push(t`Assuming ${config.endpoints[0]?.url} is etcd.`);
  if (likely.length > 0) return { configs: mergeGroups(likely) };
  const owner = source.isVerbatimFile ? CLIENTS.find(({ signature }) => signature?.test(text)) : undefined;
  if (owner !== undefined) return { configs: readFaults(source, owner) };
  // The file is a known service's. A guess would take its other connections for etcd.
  if (ofKnownPrograms.some(({ config }) => config.program.service !== undefined)) return { configs: [] };
  const hasResult = (each: Candidate) =>
    isUsable(each) || (source.isVerbatimFile && each.config.unchecked !== undefined);
  const library = read({ isLibrary: true }).find(hasResult);
  return {
    configs: combine(source, library ? [library] : readCandidates(source, describeOtherClient()).filter(hasResult)),
  };
}

/**
 * Guesses at the other containers of a manifest: a known client, such as etcd's own health check, may not be the only
 * one.
 */
function readOtherContainers(source: Source, known: Candidate[]): Candidate[] {
  if (!source.isVerbatimFile || known.length === 0 || listContainers(source).length < 2) return [];
  // undefined excludes the connections that are in no container.
  const taken = new Set([undefined, ...known.map(({ connection }) => connection.section.container)]);
  return readCandidates(source, describeOtherClient()).filter(
    ({ connection }) => !taken.has(connection.section.container),
  );
}

/** One configuration for each separate connection to etcd. Never throws. */
export const readClientConfigs = (text: string, options?: ReadOptions): ClientConfig[] =>
  readClientText(text, options).configs;
