/** The operations that the app's backup pages start. Each loads its code only when it runs. */
import type { CommandIo } from '../../frontends/io.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineOperation } from '../../runner/operation.ts';
import type { DataFile } from './file/data-file.ts';

export const scheduleOperation = defineOperation(() => import('./schedule/run.ts'));

export const operations: Feature['operations'] = {
  'save-snapshot': {
    start: async (io, name, _operation, run) => (await import('./save.ts')).saveInto(io, name, {}, run),
  },
  'save-daily': { start: (io, name, _operation, run) => scheduleOperation.start(io, name, {}, run) },
  'stop-daily': { start: (io, name, _operation, run) => scheduleOperation.start(io, name, { off: true }, run) },
  copies: {
    start: (io, name, { to }, run) => scheduleOperation.start(io, name, { copyTo: to }, run),
    check: (io, name, { to }) => scheduleOperation.build(io, name, { copyTo: to }),
  },
  restore: {
    start: (io, name, { file }, run) =>
      withBackup(io, name, file, run, async (data) =>
        (await import('./restore/run.ts')).restoreInApp(io, name, data, run),
      ),
    async check(io, name, { file }) {
      // A backup that is not downloaded yet cannot be checked.
      if ((await import('./backups/fetch.ts')).isBackupName(file)) return;
      await (await import('./restore/run.ts')).checkSnapshot(io, name, file);
    },
  },
  'restore-keys': {
    start: (io, name, { file, keys, prefixes, deleted }, run) =>
      withBackup(io, name, file, run, async (data) =>
        (await import('./keys/run.ts')).restoreKeysSaved(io, name, data, { key: keys, prefix: prefixes, deleted }, run),
      ),
  },
};

/** Downloads or decrypts the snapshot if necessary, for the duration of `work`. */
async function withBackup<T>(
  io: CommandIo,
  name: string,
  file: string,
  run: RunContext,
  work: (data: DataFile) => Promise<T>,
): Promise<T> {
  const { withData } = await import('./file/data-file.ts');
  const { fetchBackup } = await import('./backups/fetch.ts');
  const { profile } = await (await import('../../profile/store.ts')).openProfile(io, name);
  const report = (text: string) => run.emit({ type: 'note', text, transient: true });
  const request = { profile, reference: name, options: {}, questions: run.interaction, report };
  return withData(await fetchBackup({ ...io, signal: run.signal }, file, request), work);
}
