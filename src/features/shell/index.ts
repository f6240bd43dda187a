/** Opens a shell in which etcdctl works. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';

export const shell: Feature = {
  commands: {
    shell: (command) =>
      command
        .profileArgument()
        .description('open a shell in which etcdctl works with a cluster; fetches etcdctl if it is not here')
        .option('--client <name>', 'client of the profile whose certificate it uses')
        .examples('etcd-wizard shell homelab')
        .runs(async (io, profile: string, options: { client?: string }) =>
          (await import('./run.ts')).openShell(io, profile, options),
        ),
  },
  menu: [
    {
      id: 'shell',
      position: 17,
      key: 'e',
      title: t`Open a shell`,
      detail: t`in which etcdctl works with this cluster`,
      plain: ({ io }, name) => ({ run: async () => (await import('./run.ts')).openShell(io, name, {}) }),
    },
  ],
};
