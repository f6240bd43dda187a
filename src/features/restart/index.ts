/** Restarts the members one at a time. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineOperation } from '../../runner/operation.ts';

const operation = defineOperation(() => import('./run.ts'));

export const restart: Feature = {
  commands: {
    restart: (command) =>
      command
        .profileArgument()
        .description('restart the members one at a time, leader last')
        .examples('etcd-wizard restart homelab')
        .accessOptions()
        .dryRunOption()
        .runs(operation.run),
  },
  // How an interrupted restart is reported.
  journal: { restart: { describe: () => t`The rolling restart has not finished.`, isFinishedByReplay: true } },
};
