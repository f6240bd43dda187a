/** Takes a cluster down and moves its data aside. */
import type { NoOptions } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineOperation } from '../../runner/operation.ts';

declare module '../../../components/operations.ts' {
  interface Operations {
    uninstall: NoOptions;
  }
}

export const uninstallOperation = defineOperation(() => import('./run.ts'));

export const uninstall: Feature = {
  commands: {
    uninstall: (command) =>
      command
        .profileArgument()
        .description('stop etcd on all hosts and move its data and certificates aside')
        .examples('etcd-wizard uninstall homelab', 'etcd-wizard uninstall homelab --confirm homelab --yes')
        .accessOptions()
        .dryRunOption()
        .option('--confirm <cluster>', 'cluster name, to confirm without a prompt')
        .option('--remove-packages', 'also remove the etcd packages or binaries that etcd-wizard installed')
        .runs(uninstallOperation.run),
  },
  menu: [
    {
      id: 'uninstall',
      position: 13,
      title: t`Uninstall`,
      detail: t`remove the cluster; its data is moved aside`,
      operation: { kind: 'uninstall' },
      plain: ({ io }, name) => ({ run: () => uninstallOperation.run(io, name, {}) }),
    },
  ],
  operations: {
    uninstall: { start: (io, name, _operation, run) => uninstallOperation.start(io, name, { asks: true }, run) },
  },
};
