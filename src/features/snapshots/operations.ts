/** The operations that the app's backup pages start. Each loads its code only when it runs. */
import { basename } from 'node:path';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { DECLINED } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineOperation } from '../../runner/operation.ts';

const restoreOperation = defineOperation(() => import('./restore/run.ts'));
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
    async start(io, name, operation, run) {
      const { toSnapshot } = await import('./restore/run.ts');
      // A copied data directory is converted into a snapshot first, which the user may decline.
      const file = await toSnapshot(io, name, await fetchFile(io, name, operation.file, run), run);
      if (file === undefined) return DECLINED;
      run.emit({ type: 'note', text: t`Snapshot: ${basename(file)}` });
      return restoreOperation.start(io, name, { file, asks: true }, run);
    },
    async check(io, name, { file }) {
      // A backup that is not downloaded yet cannot be checked.
      if ((await import('./backups/fetch.ts')).isBackupName(file)) return;
      await (await import('./restore/run.ts')).checkSnapshot(io, name, file);
    },
  },
  'restore-keys': {
    async start(io, name, { file, keys, prefixes, deleted }, run) {
      const path = await fetchFile(io, name, file, run);
      const { restoreKeysSaved } = await import('./keys/run.ts');
      return restoreKeysSaved(io, name, path, { key: keys, prefix: prefixes, deleted }, run);
    },
  },
};

/** Downloads the snapshot if `file` names a backup elsewhere. @returns its local path */
async function fetchFile(io: CommandIo, name: string, file: string, run: RunContext): Promise<string> {
  const { fetchBackup } = await import('./backups/fetch.ts');
  const { profile } = await (await import('../../profile/store.ts')).openProfile(io, name);
  const report = (text: string) => run.emit({ type: 'note', text, transient: true });
  const request = { profile, reference: name, options: {}, questions: run.interaction, report };
  return fetchBackup({ ...io, signal: run.signal }, file, request);
}
