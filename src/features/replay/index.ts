/** Plans and applies a saved profile. */

import { APPLY_KEY } from '../../../components/common-keys.ts';
import { t } from '../../base/language.ts';
import type { PlainMenuEntry } from '../../frontends/plain/menu.ts';
import type { Feature } from '../../runner/feature.ts';
import { definePlanCommand, defineReplayCommand } from './command.ts';
import { replayOperation, settingsOperation } from './operations.ts';

export const replay: Feature = {
  commands: { plan: definePlanCommand, replay: defineReplayCommand },
  menu: [
    {
      id: 'replay',
      position: 2,
      key: APPLY_KEY,
      title: t`Apply settings`,
      detail: t`replay the profile; shows the plan first`,
      // Recommended commands that the app can run at a key press.
      steps: {
        'handoff dns': (args) =>
          args.join(' ') === '--install-hosts'
            ? {
                title: t`write the names to /etc/hosts; shows the plan first`,
                key: 'w',
                operation: { kind: 'replay', writesNames: true },
              }
            : undefined,
      },
      plain(tools, name) {
        // The submenu is empty unless lost hosts block the replay. It then offers recoveries.
        let listEntries = (): PlainMenuEntry[] => [];
        const run = async () => {
          listEntries = await (await import('../members/recovery-menu.ts')).replayOrRecover(tools, name);
        };
        return { run, menu: { title: t`Next step`, entries: () => listEntries() } };
      },
    },
  ],
  operations: {
    replay: {
      async start(io, name, operation, run) {
        const { renew, remediation, downloadProblem, fallbackRelease, writesNames, preparesVault } = operation;
        const options = { renew, remediation, downloadProblem, fallbackRelease, writesNames };
        const { withVaultSetup } = await import('../vault/pending-setup.ts');
        return withVaultSetup(io, { name, isRequested: preparesVault }, run, () =>
          replayOperation.start(io, name, options, run),
        );
      },
    },
    settings: { start: settingsOperation.start },
  },
};
