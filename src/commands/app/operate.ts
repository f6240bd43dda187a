/** What the app does to a saved cluster, by the functions of the commands. They are loaded on first use. */
import { basename } from 'node:path';
import type { Operation } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { Fix } from '../../features/replay/repair.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { OperationRequest } from '../../runner/run.ts';

/** @throws WizardError */
export async function operate(io: CommandIo, name: string, wanted: Operation, run: RunContext): Promise<RunEnd> {
  const operation = 'file' in wanted ? { ...wanted, file: await fetchFile(io, name, wanted.file, run) } : wanted;
  if (operation.kind === 'save-snapshot')
    return (await import('../../features/snapshots/save.ts')).saveInto(io, name, {}, run);
  if (operation.kind === 'defrag') return (await import('../../features/defrag/run.ts')).defragSaved(io, name, run);
  if (operation.kind === 'restore-keys') {
    const { file, keys: key, prefixes: prefix, deleted } = operation;
    return (await import('../../features/snapshots/restore-keys.ts')).restoreKeysSaved(
      io,
      name,
      file,
      { key, prefix, deleted },
      run,
    );
  }
  if (operation.kind === 'restore') run.emit({ type: 'note', text: t`Snapshot: ${basename(operation.file)}` });
  const { startRequest } = await import('../../runner/run.ts');
  return startRequest(io, await prepare(io, name, operation), {}, run);
}

/** The file may be a copy elsewhere. */
async function fetchFile(
  io: CommandIo,
  name: string,
  file: string,
  { interaction, emit }: RunContext,
): Promise<string> {
  const { fetchIfCopy } = await import('../../features/snapshots/copies/read.ts');
  const { profile } = await (await import('../../profile/store.ts')).openProfile(io, name);
  return fetchIfCopy(io, file, {
    profile,
    options: {},
    questions: interaction,
    report: (text) => emit({ type: 'note', text }),
  });
}

async function prepare(
  io: CommandIo,
  name: string,
  operation: Exclude<Operation, { kind: 'save-snapshot' | 'defrag' | 'restore-keys' }>,
): Promise<OperationRequest> {
  const { buildRequest } = await import('../../features/operations.ts');
  if (operation.kind === 'replay') return buildRequest(io, 'replay', name, await getFix(operation));
  if (operation.kind === 'save-daily') {
    const { withSchedule } = await import('../../features/snapshots/schedule.ts');
    return buildRequest(io, 'settings', name, { apply: (file) => withSchedule(file, {}) });
  }
  if (operation.kind === 'copies') {
    const { buildScheduleRequest } = await import('../../features/snapshots/schedule.ts');
    return buildScheduleRequest(io, name, { copyTo: operation.to });
  }
  if (operation.kind !== 'members') return buildRequest(io, operation.kind, name, { ...operation, asks: true });
  const { name: member, newName, ...edit } = operation.edit;
  return buildRequest(io, 'members', name, { ...edit, member, name: newName });
}

/** @throws WizardError as {@link operate} would */
export async function checkOperation(io: CommandIo, name: string, operation: Operation): Promise<void> {
  if (
    operation.kind === 'restore' &&
    !(await import('../../features/snapshots/copies/read.ts')).isCopyName(io, operation.file)
  )
    await (await import('../../features/snapshots/restore/run.ts')).checkSnapshot(io, name, operation.file);
  if (operation.kind === 'upgrade' || operation.kind === 'copies') await prepare(io, name, operation);
}

/** What a replay does beside the cluster's own files. */
export async function getFix(operation: Operation): Promise<Fix> {
  const { renew, fixes } = operation.kind === 'replay' ? operation : {};
  if (renew || fixes === undefined) return { renew };
  return { remediation: await (await import('./doctor-services.ts')).getRemediation(fixes) };
}
