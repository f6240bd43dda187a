/** What the app does to a saved cluster, by the functions of the commands. They are loaded on first use. */
import { basename } from 'node:path';
import type { Operation } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { Fix } from '../../operations/repair/operation.ts';
import type { OperationRequest } from '../../operations/shared/run.ts';
import type { RunContext } from '../../plan/interaction.ts';

/** @throws WizardError */
export async function operate(io: CommandIo, name: string, wanted: Operation, run: RunContext): Promise<RunEnd> {
  const operation = 'file' in wanted ? { ...wanted, file: await fetchFile(io, name, wanted.file, run) } : wanted;
  if (operation.kind === 'save-snapshot') return (await import('../snapshot/save.ts')).saveInto(io, name, {}, run);
  if (operation.kind === 'defrag') return (await import('../defrag/run.ts')).defragSaved(io, name, run);
  if (operation.kind === 'restore-keys') {
    const { file, keys: key, prefixes: prefix, deleted } = operation;
    return (await import('../snapshot/restore-keys.ts')).restoreKeysSaved(
      io,
      name,
      file,
      { key, prefix, deleted },
      run,
    );
  }
  if (operation.kind === 'restore') run.emit({ type: 'note', text: t`Snapshot: ${basename(operation.file)}` });
  const { startRequest } = await import('../../operations/shared/run.ts');
  return startRequest(io, await prepare(io, name, operation), {}, run);
}

/** The file may be a copy elsewhere. */
async function fetchFile(
  io: CommandIo,
  name: string,
  file: string,
  { interaction, emit }: RunContext,
): Promise<string> {
  const { fetchIfCopy } = await import('../../operations/copies/read.ts');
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
  const { buildRequest } = await import('../../operations/index.ts');
  if (operation.kind === 'replay') return buildRequest(io, 'replay', name, await getFix(operation));
  if (operation.kind === 'save-daily') {
    const { withSchedule } = await import('../snapshot/schedule.ts');
    return buildRequest(io, 'settings', name, { apply: (file) => withSchedule(file, {}) });
  }
  if (operation.kind === 'copies') {
    const { buildScheduleRequest } = await import('../snapshot/schedule.ts');
    return buildScheduleRequest(io, name, { copyTo: operation.to });
  }
  if (operation.kind !== 'members') return buildRequest(io, operation.kind, name, { ...operation, asks: true });
  const { name: member, newName, ...edit } = operation.edit;
  return buildRequest(io, 'members', name, { ...edit, member, name: newName });
}

/** @throws WizardError as {@link operate} would */
export async function checkOperation(io: CommandIo, name: string, operation: Operation): Promise<void> {
  if (operation.kind === 'restore' && !(await import('../../operations/copies/read.ts')).isCopyName(io, operation.file))
    await (await import('../../operations/restore/run.ts')).checkSnapshot(io, name, operation.file);
  if (operation.kind === 'upgrade' || operation.kind === 'copies') await prepare(io, name, operation);
}

/** What a replay does beside the cluster's own files. */
export async function getFix(operation: Operation): Promise<Fix> {
  const { renew, fixes } = operation.kind === 'replay' ? operation : {};
  if (renew || fixes === undefined) return { renew };
  return { remediation: await (await import('./doctor-services.ts')).getRemediation(fixes) };
}
