/** Shows, edits, imports, exports and deletes saved profiles. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineProfileCommands } from './command.ts';

export const profile: Feature = {
  commands: { profile: defineProfileCommands },
  menu: [
    {
      id: 'profile',
      position: 7,
      title: t`Profile`,
      detail: t`view it, or export it for another computer`,
      plain: (tools, name) => ({
        menu: {
          title: t`Profile ${name}`,
          entries: async () => (await import('./menu.ts')).listProfileEntries(tools, name),
        },
      }),
    },
    {
      id: 'delete',
      position: 9,
      key: 'x',
      title: t`Forget`,
      detail: t`remove from this list; hosts are not touched`,
      plain: (tools, name) => ({ run: async () => (await import('./menu.ts')).removeProfile(tools, name) }),
    },
    {
      id: 'settings',
      position: 15,
      key: 'c',
      title: t`Settings`,
      detail: t`change any answer; shows the plan first`,
      plain: ({ io }, name) => ({ run: async () => (await import('./edit.ts')).editProfile(io, name) }),
    },
  ],
};
