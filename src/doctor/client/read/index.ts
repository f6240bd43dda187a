/** Reads a client's etcd settings from its configuration file, command line or source code. */
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import type { ClientConfig } from '../types.ts';
import { CLIENTS, describeOtherClient } from './clients.ts';
import { type Candidate, readConnection } from './connection.ts';
import { join, planChange } from './edit.ts';
import type { Client } from './row.ts';
import { createSource, findField, getLine, MAX_CONNECTIONS, type ReadOptions, type Source, toEdits } from './source.ts';
import { readYaml } from './yaml.ts';

export { CLIENTS } from './clients.ts';

/** Far more than any configuration. */
const MAX_CHARACTERS = 512 * 1024;

function readCandidates(source: Source, client: Client): Candidate[] {
  for (const format of client.formats) {
    const sections = format(source).slice(0, MAX_CONNECTIONS);
    if (sections.length === 0) continue;
    // The kubelet restarts a static pod when its manifest changes.
    const { service: _, ...inPod } = { ...client.program, reload: 'automatic' as const };
    return sections.map((section) =>
      readConnection(source, section.container?.mount ? inPod : client.program, client, section),
    );
  }
  return [];
}

/** Servers of one backend with the same TLS settings are one connection. */
function mergeGroups(source: Source, candidates: Candidate[]): ClientConfig[] {
  return [...groupBy(candidates, ({ connection }) => connection.section.group ?? connection).values()]
    .flatMap((group) => [
      ...groupBy(group, ({ config: c }) =>
        JSON.stringify([c.ca?.path, c.certificate?.path, c.scheme?.value, c.serverName?.value, c.verifies, c.api]),
      ).values(),
    ])
    .map((group) => ({
      ...(group[0] as Candidate).config,
      endpoints: group.flatMap(({ config }) => config.endpoints),
      edit: (change) => toEdits(source, join(group.map(({ connection }) => planChange(connection, change))) ?? []),
    }));
}

const isUsable = ({ config, connection }: Candidate): boolean =>
  config.endpoints.length > 0 && !connection.section.obstacle;

function explainObstacle(source: Source, { connection: { section, rules } }: Candidate): ClientProblem {
  const field = findField(section, [...(rules.settings.urls ?? []), ...(rules.settings.hosts ?? [])]);
  const variable = /\$\{*(\w+)/.exec(field?.values.find(({ text }) => !text.includes('@'))?.text ?? '')?.[1];
  const message =
    section.obstacle ??
    (variable ? t`The value of ${variable} is unknown. Replace it with etcd’s address.` : t`No etcd address is set.`);
  return { line: getLine(source, field?.start ?? section.start), message };
}

export interface ClientProblem {
  line: number;
  message: string;
}

/** The connections to etcd, or the reason why the text of a recognized client yields none. */
export function readClientText(
  text: string,
  options: ReadOptions = {},
): { configs: ClientConfig[]; problem?: ClientProblem } {
  const source = createSource(text.length > MAX_CHARACTERS ? '' : text, options);
  const read = (isLibrary: boolean) =>
    CLIENTS.filter((client) => isLibrary === (client.isLibrary ?? false)).flatMap((client) =>
      readCandidates(source, client),
    );
  const known = read(false);
  const certain = known.filter(({ isEtcd }) => isEtcd);
  if (certain.some(isUsable)) return { configs: mergeGroups(source, certain.filter(isUsable)) };
  const broken = CLIENTS.find(({ marker }) => marker?.test(source.text) && readYaml(source).errorAt !== undefined);
  if (broken !== undefined) {
    const message = t`This is not valid YAML. Check the indentation, quotes and brackets.`;
    return { configs: [], problem: { line: getLine(source, readYaml(source).errorAt ?? 0), message } };
  }
  if (certain[0] !== undefined) return { configs: [], problem: explainObstacle(source, certain[0]) };
  if (options.knownOnly) return { configs: [] };
  // The user says that this is a client of etcd, which may listen on any port.
  const usable = known.filter(isUsable);
  const likely = usable.filter(({ config: { ca, certificate, program, endpoints } }) => {
    const [hasFiles, hasOwnPort] = [Boolean(ca ?? certificate), !/:(?:80|443)$/.test(endpoints[0]?.url ?? '')];
    return program.reload === 'rerun' ? hasFiles || (hasOwnPort && usable.length === 1) : hasFiles && hasOwnPort;
  });
  for (const { config } of likely) config.assumptions.push(t`Assuming ${config.endpoints[0]?.url} is etcd.`);
  if (likely.length > 0) return { configs: mergeGroups(source, likely) };
  // A guess would take the program's other connections for etcd.
  if (known.some(({ config }) => config.program.service !== undefined)) return { configs: [] };
  const guess = read(true).find(isUsable) ?? readCandidates(source, describeOtherClient()).find(isUsable);
  return { configs: guess ? [guess.config] : [] };
}

/** One configuration for each separate connection to etcd. Never throws. */
export const readClientConfigs = (text: string, options?: ReadOptions): ClientConfig[] =>
  readClientText(text, options).configs;
