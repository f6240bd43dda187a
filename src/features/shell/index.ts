/** Opens a shell in which etcdctl works. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { addShellCommand } from './command.ts';

export const shell: Feature = {
  addCommands: addShellCommand,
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
