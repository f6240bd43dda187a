/** Writes the settings that clients of the cluster need. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineHandoffCommands } from './command.ts';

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
};
