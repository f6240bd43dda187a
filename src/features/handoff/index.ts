/** Writes the settings that clients of the cluster need. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineHandoffCommands } from './command.ts';
import { connectOperation } from './connect/operation.ts';

export const handoff: Feature = {
  commands: { handoff: defineHandoffCommands },
  menu: [
    {
      id: 'handoffs',
      position: 5,
      key: 'p',
      title: t`Connect a client`,
      detail: t`etcdctl, Kubernetes, K3s, Patroni, Prometheus, DNS`,
      plain: (tools, name) => ({
        menu: {
          title: t`Client settings for ${name}`,
          entries: async () => (await import('./menu.ts')).listHandoffEntries(tools, name),
        },
      }),
    },
  ],
  operations: { connect: { start: connectOperation.start, check: connectOperation.build } },
  async createClientUpdater(access) {
    const { listCopies } = await import('./connect/copies.ts');
    const copies = await listCopies(access.profile, access.state);
    if (copies.length === 0) return undefined;
    const { CopyUpdater } = await import('./connect/updater.ts');
    return new CopyUpdater(access, copies);
  },
  async createHealthCheck({ profile, state, throttle }) {
    const { checkCopies } = await import('./connect/health.ts');
    // Damaged records must not prevent the report.
    return throttle(() => checkCopies(profile, state).catch(() => ({})));
  },
};
