/** Finds the units that share an environment file with a client. */

import { posix } from 'node:path';
import { cleanLine } from '../../../base/clean.ts';
import { formatSome } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { UNIT_FOLDERS } from '../../client/read/unit.ts';
import type { ClientHost } from './host.ts';

const MAX_UNITS = 100;

const loadsFile = (unit: string, path: string): boolean =>
  Array.from(unit.matchAll(/^[ \t]*EnvironmentFile *= *-?(\S+)/gm)).some(([, named]) => named === path);

/** An environment file that several units load belongs to none of them alone. */
export async function describeOtherUnits(
  host: ClientHost,
  paths: string[],
  texts: ReadonlyMap<string, string>,
): Promise<string[]> {
  const isEnvironment = (text = '') => /^[A-Z][A-Z\d_]*=/m.test(text) && !/^#!|^\[Service\]/m.test(text);
  const files = paths.filter((path) => path !== '' && isEnvironment(texts.get(path)));
  if (files.length === 0) return [];
  const units = new Map(texts);
  const beside = [...texts.keys()].filter((path) => path.endsWith('.service')).map((path) => posix.dirname(path));
  // The folders of packages have hundreds of units.
  const folders = unique([...UNIT_FOLDERS.slice(0, 1), ...beside.filter((each) => !UNIT_FOLDERS.includes(each))]);
  const listed: string[] = [];
  for (const folder of folders) listed.push(...(await host.listFolder(folder)));
  const found = listed.filter((path) => path.endsWith('.service'));
  // One at a time: sshd limits the sessions of a connection.
  for (const folder of listed.filter((path) => path.endsWith('.service.d')).slice(0, MAX_UNITS))
    found.push(...(await host.listFolder(folder)).filter((path) => path.endsWith('.conf')));
  for (const path of found.filter((each) => !units.has(each)).slice(0, MAX_UNITS))
    units.set(path, (await host.readText(path)).text ?? '');
  return files.flatMap((file) => {
    const readers = [...units].filter(([, text]) => loadsFile(text, file));
    const names = unique(readers.map(([path]) => posix.basename(path.replace(/\.d\/[^/]+$/, ''))));
    if (names.length < 2) return [];
    return cleanLine(t`Several units read ${file}: ${formatSome(names)}. First give this client its own copy.`);
  });
}
