/**
 * Parses the records of the facts script that show how a service would start etcd the next time: its unit files,
 * settings files and programs.
 */

import { posix } from 'node:path';
import type { LaunchFacts, ProgramFact } from '../base/facts.ts';
import type { FactRecord } from './facts-lines.ts';
import { listLines, parseTexts } from './facts-system.ts';

/**
 * @param usualVersion the version of the host's main etcd, which the script does not repeat for each service that
 * starts it
 */
export const parseLaunch = (records: readonly FactRecord[], usualVersion: string | undefined): LaunchFacts => ({
  unitFiles: listUnitFiles(records),
  manifests: listLines(records, 'manifest'),
  // Only the host's own files, not those inside a container.
  texts: parseTexts(records).filter(({ inside }) => inside === ''),
  missing: listLines(records, 'missing'),
  programs: parsePrograms(records, usualVersion),
  managerEnvironment: listManagerEnvironment(records),
});

export function listManagerEnvironment(records: readonly FactRecord[]): string[] {
  const printed = records.find(({ key }) => key === 'managerenviron')?.data.toString() ?? '';
  return printed.split('\n').filter(Boolean);
}

/**
 * The unit file, then its drop-ins. systemd applies those in the order of their names, whichever folder they are in.
 */
export function listUnitFiles(records: readonly FactRecord[], unit?: string): string[] {
  const isWanted = (id: string | undefined) => unit === undefined || id === unit;
  const paths = records.flatMap(({ key, fields: [id, path] }) =>
    key === 'unitfile' && path && isWanted(id) ? path : [],
  );
  const dropIns = paths.filter((path) => path.endsWith('.conf'));
  return [
    ...paths.filter((path) => !dropIns.includes(path)).slice(0, 1),
    ...dropIns.toSorted((a, b) => (posix.basename(a) < posix.basename(b) ? -1 : 1)),
  ];
}

export const parsePrograms = (records: readonly FactRecord[], usualVersion: string | undefined): ProgramFact[] =>
  records
    .filter(({ key }) => key === 'program')
    .map(({ fields: [path = '', kind, version, target] }) => ({
      path,
      exists: kind !== 'missing',
      version: kind === 'usual' ? usualVersion : version || undefined,
      target: target || undefined,
    }));
