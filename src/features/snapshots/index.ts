/** Saves, schedules, copies and restores snapshots. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineSnapshotCommands } from './command.ts';
import { operations } from './operations.ts';

const CHOOSE_BACKUP_STEP = { title: t`choose a backup to restore`, key: 'b' };

export const snapshots: Feature = {
  commands: { snapshot: defineSnapshotCommands },
  menu: [
    {
      id: 'snapshot',
      position: 10,
      key: 's',
      title: t`Take a snapshot`,
      detail: t`save all data to a file in this folder`,
      operation: { kind: 'save-snapshot' },
      // The app's menus omit the entry, because one of its pages offers it.
      isOnPage: true,
      // What the entry does in the plain-text menu.
      plain: ({ io }, name) => ({ run: async () => (await import('./save.ts')).saveToFile(io, name, {}) }),
    },
    {
      id: 'restore',
      position: 11,
      title: t`Restore a snapshot`,
      detail: t`recover the data from a backup`,
      isOnPage: true,
      // Recommended commands that the app can run at a key press. "FILE" is the placeholder in such a command.
      steps: {
        'snapshot list': (args) => (args.length === 0 ? CHOOSE_BACKUP_STEP : undefined),
        'snapshot restore': (args) =>
          args[0] === 'FILE' && (args[1] ?? '--over') === '--over' ? CHOOSE_BACKUP_STEP : undefined,
      },
      plain: (tools, name) => ({ run: async () => (await import('./menu.ts')).restoreWithPrompts(tools, name) }),
    },
    {
      id: 'backups',
      position: 16,
      key: 'b',
      title: t`Backups`,
      detail: t`back up now or daily, or restore`,
      steps: {
        'snapshot list': (args) =>
          args.length === 0 ? { title: t`Backups`, key: 'b', after: ['success'] } : undefined,
        'snapshot schedule': (args) =>
          args.length === 0
            ? { title: t`back up daily; shows the plan first`, operation: { kind: 'save-daily' } }
            : undefined,
      },
      plain: (tools, name) => ({
        run: async () => (await import('./menu.ts')).printBackupStatus(tools, name),
        menu: {
          title: t`Backups of ${name}`,
          entries: async () => (await import('./menu.ts')).listBackupEntries(tools, name),
        },
      }),
    },
  ],
  operations: {
    ...operations,
    'recovery-kit': { start: async (...args) => (await import('./kit/save.ts')).saveKit(...args) },
  },
  // How an interrupted `restore-keys` is reported.
  journal: { keys: { describe: () => t`Restoring keys from a snapshot has not finished.` } },
  // The scheduled backups, which run on the hosts' timers.
  loadJob: async () => (await import('./schedule/job.ts')).snapshotJob,
  createHealthCheck: async ({ profile, connections, state }) =>
    profile.snapshots
      ? (await import('./schedule/health.ts')).createSnapshotCheck(profile, profile.snapshots, connections, state)
      : undefined,
};
