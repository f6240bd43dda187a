/** Has the hosts send alerts when the cluster needs attention. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineNotifyCommand } from './command.ts';
import { alertsOperation } from './operations.ts';

export const alerts: Feature = {
  commands: { notify: defineNotifyCommand },
  menu: [
    {
      id: 'notify',
      position: 18,
      key: 'A',
      title: t`Alerts`,
      detail: t`get notified when it needs attention`,
      // The entry in the plain-text menu, which replaces the full-screen interface.
      plain: (tools, name) => ({ run: async () => (await import('./menu.ts')).notifyWithPrompts(tools, name) }),
    },
  ],
  operations: { notify: { start: alertsOperation.start } },
  // What is shown after an interrupted change. Applying the profile again (a replay) finishes it.
  journal: { alerts: { describe: () => t`The alert settings change has not finished.`, isFinishedByReplay: true } },
  loadJob: async () => (await import('./job.ts')).alertsJob,
  createHealthCheck: async ({ profile, connections }) =>
    profile.notify && (await import('./health.ts')).createAlertsCheck(profile, connections),
};
