/**
 * Finds out what is left to undo of a repair, on a host or on this computer, and which files have changed since.
 * Changes nothing.
 */

import { createHash } from 'node:crypto';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { readRegularFile } from '../../../base/regular-file.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { UndoState } from '../plan/undo.ts';
import type { RepairRecord } from '../plan/undo-record.ts';
import UNDO_STATE from './undo-state.sh';

/**
 * The header of undo-state.sh explains the lines that are parsed here.
 * @param scripts the paths of the repair's undo scripts on this host, latest first
 * @returns undefined if the host could not be checked with root access
 */
export async function readHostState(
  transport: Transport,
  scripts: readonly string[],
  signal: AbortSignal,
): Promise<UndoState | undefined> {
  const label = t`check the repair’s files`;
  const result = await transport
    .exec(UNDO_STATE, { args: [...scripts], privileged: true, signal, label })
    .catch(() => undefined);
  const lines = result?.stdout.toString().split('\n') ?? [];
  if (!lines.includes('end')) return undefined;
  const verdicts = lines.flatMap((line) => {
    const [, state, aspect, path = ''] = /^(same|changed) (content|access) (.+)$/.exec(line) ?? [];
    return state === undefined ? [] : { state, aspect, path };
  });
  // The scripts come latest first, and only a file's latest record counts: a later step may have changed it again.
  const latest = uniqBy(verdicts, ({ aspect, path }) => `${aspect} ${path}`);
  const listScripts = (word: string) => scripts.filter((path) => lines.includes(`${word} ${path}`));
  return {
    pending: listScripts('pending'),
    absent: listScripts('absent'),
    incomplete: listScripts('incomplete'),
    changed: uniq(latest.filter(({ state }) => state === 'changed').map(({ path }) => cleanLine(path))),
  };
}

/** @returns undefined if it cannot be read */
export const hashFile = (path: string): Promise<string | undefined> =>
  readRegularFile(path, MAX_BYTES.settings).then(
    ({ bytes }) => createHash('sha256').update(bytes).digest('hex'),
    () => undefined,
  );

/** The undo state of the files on this computer. @param files latest first */
export async function readOwnState(files: RepairRecord['files']): Promise<UndoState> {
  const state: Required<UndoState> = { pending: [], changed: [], absent: [], incomplete: [] };
  // The earliest backup of a file is the one from before the repair.
  for (const { path, backup, isNew } of uniqBy(files.toReversed(), (each) => each.path)) {
    const [presentHash, backupHash] = await Promise.all([hashFile(path), hashFile(backup)]);
    // The hash of the file as the repair left it. An interrupted step has recorded none.
    const { sha256: recordedHash } = files.find((each) => each.path === path) ?? {};
    const isAsRepaired = recordedHash !== undefined && presentHash === recordedHash;
    // A file that the repair created needs no backup: an undo moves it to that path.
    if (!isNew && backupHash === undefined && isAsRepaired) state.incomplete.push(backup);
    const canUndo = isNew ? presentHash !== undefined : backupHash !== undefined && presentHash !== backupHash;
    if (!canUndo) continue;
    state.pending.push(backup);
    if (recordedHash !== undefined && presentHash !== recordedHash) state.changed.push(path);
  }
  return state;
}
