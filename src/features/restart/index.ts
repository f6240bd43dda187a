/** Restarts the members, or reboots their hosts, one at a time. */

import type { RestartTarget } from '../../../components/features/members/restart-choices.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineOperation } from '../../runner/operation.ts';

declare module '../../../components/operations.ts' {
  interface Operations {
    restart: RestartTarget;
  }
}

export const restartOperation = defineOperation(() => import('./run.ts'));

export const restart: Feature = {
  commands: {
    restart: (command) =>
      command
        .profileArgument()
        .argument('[member]', 'only this member (default: all)')
        .description('restart members or reboot hosts one at a time, leader last')
        .examples(
          'etcd-wizard restart homelab',
          'etcd-wizard restart homelab --reboot',
          'etcd-wizard restart homelab pi2 --reboot',
        )
        .option('--reboot', 'reboot the hosts, as after installing updates')
        .secondsOption(
          '--timeout <duration>',
          'with --reboot: how long to wait for an update, and for a boot (default: 10m)',
          1,
        )
        .accessOptions()
        .dryRunOption()
        .runs((io, profile: string, member: string | undefined, options: RestartTarget) =>
          restartOperation.run(io, profile, { ...options, member }),
        ),
  },
  operations: { restart: { start: restartOperation.start } },
  // How an interrupted restart or reboot is reported.
  journal: {
    restart: { describe: () => t`The rolling restart has not finished.`, isFinishedByReplay: true },
    reboot: {
      describe: ({ members }) =>
        members.length > 0
          ? t`The reboot of ${formatList(members)} has not finished.`
          : t`The rolling reboot has not finished.`,
    },
  },
};
