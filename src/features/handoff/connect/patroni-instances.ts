/** The Patroni instances on a host, from the output of find-patroni.sh. */
import { posix } from 'node:path';
import type { ProgramHost } from './program.ts';

export interface PatroniInstance {
  on: ProgramHost;
  file: string;
  service: string;
  scope: string;
  name: string;
  /** Its configuration names this cluster's CA file. Another instance on the host may use another store. */
  isOurs: boolean;
  /** How many of the cluster's endpoints its configuration has. */
  endpoints: number;
  isRunning: boolean;
  isPostgresRunning: boolean;
  /** By its data directory, so also a former primary that has not rejoined yet. */
  isPrimary: boolean;
  /** Undefined without a readable data directory. */
  timeline: number | undefined;
}

export const listInstances = (hosts: readonly ProgramHost[]): PatroniInstance[] =>
  hosts.flatMap((on) => (on.found.get('config') ?? []).map((file) => readInstance(on, file)));

function readInstance(on: ProgramHost, file: string): PatroniInstance {
  const read = (key: string) => on.found.get(`${key} ${file}`)?.[0] ?? '';
  // Debian starts one instance for each VERSION-NAME.yml.
  const { name } = posix.parse(file);
  const service = /^\d+-\w[\w-]*$/.test(name) ? `patroni@${name}` : 'patroni';
  return {
    on,
    file,
    service,
    scope: read('scope'),
    name: read('name'),
    isOurs: read('ca') === on.input.files.ca,
    endpoints: on.found.get(`endpoint ${file}`)?.length ?? 0,
    isRunning: read('running') !== '' || on.facts.services[service]?.active === 'active',
    isPostgresRunning: read('postgres') !== '',
    isPrimary: read('primary') !== '',
    timeline: Number.parseInt(read('timeline'), 16) || undefined,
  };
}

/** The order for starting: the latest primary first. Stopping in the reverse order causes no failover. */
export const sortLatestFirst = (instances: readonly PatroniInstance[]): PatroniInstance[] =>
  instances.toSorted(
    (one, other) => (other.timeline ?? 0) - (one.timeline ?? 0) || Number(other.isPrimary) - Number(one.isPrimary),
  );
