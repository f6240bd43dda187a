/** Writes the settings that clients of the cluster need. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineHandoffCommands } from './command.ts';
import { HANDOFF_STEPS } from './connect/app-step.ts';
import { connectOperation, limitOperation, openMetricsOperation } from './connect/operation.ts';

export const handoff: Feature = {
  commands: { handoff: defineHandoffCommands },
  menu: [
    {
      id: 'handoffs',
      position: 5,
      key: 'p',
      title: t`Connect a client`,
      detail: t`your own program or Kubernetes; list, limit, remove`,
      // Lets the app run these commands with one keypress when a result recommends them.
      steps: HANDOFF_STEPS,
      // The submenu in the plain-text menu.
      plain: (tools, name) => ({
        menu: {
          title: t`Client settings for ${name}`,
          entries: async () => (await import('./menu.ts')).listHandoffEntries(tools, name),
        },
      }),
    },
  ],
  operations: {
    connect: { start: connectOperation.start, check: connectOperation.build },
    'limit-program': { start: limitOperation.start, check: limitOperation.build },
    'remove-program': { start: async (...args) => (await import('./programs/remove.ts')).removeProgram(...args) },
    'write-files': { start: async (...args) => (await import('./program.ts')).writeFilesInApp(...args) },
    'open-metrics': { start: openMetricsOperation.start },
    disconnect: { start: async (...args) => (await import('./connect/disconnect.ts')).disconnect(...args) },
  },
  async createClientUpdater(access, operation) {
    const { listCopies } = await import('./connect/copies.ts');
    const copies = await listCopies(access.profile, access.state);
    // A copy is a client's files on one host. A stacked cluster needs the updater even without any, because its API servers use
    // the members' own files. So does a host that leaves, which may have copies that this computer does not know.
    if (copies.length === 0 && access.profile.topology !== 'stacked' && !operation.formerHost) return undefined;
    if (operation.disconnectsClients)
      return new (await import('./connect/disconnector.ts')).Disconnector(access, copies);
    const { CopyUpdater } = await import('./connect/updater.ts');
    return new CopyUpdater(access, copies);
  },
  async createHealthCheck({ profile, state, throttle }) {
    const { checkCopies } = await import('./connect/health.ts');
    // Damaged records must not prevent the report.
    return throttle(() => checkCopies(profile, state).catch(() => ({})));
  },
};
