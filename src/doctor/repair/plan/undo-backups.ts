/** Finds the backups that an undo needs, and that are no longer there. Pure. */

import { posix } from 'node:path';
import { cleanLine } from '../../../base/clean.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { uniqueBy } from '../../../base/unique.ts';
import { CLIENT } from '../../queries.ts';
import { PROGRAM, type RepairRecord, type UndoState } from './undo-record.ts';

export interface MissingBackup {
  /** As among the states. */
  login: string;
  /** For display. */
  host: string;
  /** A host's backup folder, or a file on this computer. */
  path: string;
  /** Otherwise the repair may have stopped before it changed that host. */
  isCertain: boolean;
}

/** @param states by login, and under '' for this computer */
export function listMissingBackups(record: RepairRecord, states: ReadonlyMap<string, UndoState>): MissingBackup[] {
  const { stages, program } = record;
  const ofProgram = program ? [{ login: PROGRAM, host: program.ssh, scripts: program.scripts }] : [];
  const all = [...stages, ...ofProgram].flatMap(({ login, host, scripts }) =>
    scripts.map((script) => ({ login, host, script, folder: posix.dirname(script) })),
  );
  const missing: MissingBackup[] = [];
  for (const group of groupBy(all, ({ login, folder }) => `${login} ${folder}`).values()) {
    const [first] = group;
    if (first === undefined) continue;
    const { login, host, folder: path } = first;
    const { absent = [], incomplete = [] } = states.get(login) ?? {};
    const finished = listFinished(record, login);
    const isLost = (script: string) =>
      incomplete.includes(script) || (absent.includes(script) && finished.includes(script));
    const isCertain = group.some(({ script }) => isLost(script));
    const mayBeLost = record.finished === undefined && group.every(({ script }) => absent.includes(script));
    if (isCertain || mayBeLost) missing.push({ login, host: host || t`this computer`, path, isCertain });
  }
  for (const path of states.get(CLIENT)?.incomplete ?? [])
    missing.push({ login: CLIENT, host: t`this computer`, path, isCertain: true });
  return missing;
}

/** A record of 1.4.0 does not say how far the repair came. But each round has its own folder, and only its last stage can have failed. */
function listFinished({ finished, stages }: RepairRecord, login: string): string[] {
  if (finished !== undefined) return finished[login] ?? [];
  const last = uniqueBy(stages, ({ scripts: [script = ''] }) => posix.dirname(script));
  return stages.filter((stage) => stage.login === login && !last.includes(stage)).flatMap(({ scripts }) => scripts);
}

export function describeMissingBackup({ host, path, isCertain }: MissingBackup): { what: string; why: string } {
  const what = isCertain ? t`The repair stays in place on ${host}.` : t`The repair may still be in place on ${host}.`;
  const why = isCertain
    ? t`Its previous files are missing there: ${path}.`
    : t`It has no backups in ${path}. Either they were deleted, or the repair stopped before it changed that host.`;
  return { what: cleanLine(what), why: cleanLine(why) };
}
