/** Shows, edits, imports, exports and deletes saved profiles. */

import type { AppStep } from '../../../components/actions.ts';
import { KEYS, KIT_KEY } from '../../../components/common-keys.ts';
import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineProfileCommands } from './command.ts';

/** A recovery kit is a snapshot together with an encrypted export of the profile and its CA. */
const NEW_KIT: AppStep = { title: t`save a new recovery kit`, key: KIT_KEY, page: 'recovery-kit', after: ['success'] };

export const profile: Feature = {
  commands: { profile: defineProfileCommands },
  operations: {
    pull: { start: async (io, name, _, run) => (await import('./pull.ts')).pullProfile(io, name, {}, run) },
  },
  menu: [
    {
      id: 'profile',
      position: 7,
      title: t`Profile`,
      detail: t`view it, or export it for another computer`,
      // Recommended commands that the app can run at a key press.
      steps: {
        'profile pull': (_, advice) =>
          // The key would edit a tracked file, and so block the `git pull` that the advice begins with.
          advice.includes('git -C ')
            ? undefined
            : { title: t`pull the changes; shows them first`, key: 't', operation: { kind: 'pull' } },
        'profile edit': (_, advice) => ({
          // A field's path is the same in every language.
          ...(advice.includes('etcd.extraArgs')
            ? { title: t`Settings`, key: KEYS.edit, action: 'settings' }
            : { title: t`open the profile in your editor`, action: 'edit' }),
          after: ['failure', 'success'],
        }),
        'profile export': (args) => (args.join() === '--with-state' ? NEW_KIT : undefined),
        'snapshot save': (args) => (args[0] === '--with-state' ? NEW_KIT : undefined),
      },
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
      key: KEYS.edit,
      title: t`Settings`,
      detail: t`change any answer; shows the plan first`,
      plain: (tools, name) => ({
        run: async () => (await import('./settings-menu.ts')).changeSettingsWithPrompts(tools, name),
      }),
    },
  ],
};
