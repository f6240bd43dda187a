/** The command line of `uninstall`. */

import { type CliCommand, PROFILE } from '../../runner/cli-command.ts';
import type { UninstallOptions } from './run.ts';

export function addUninstallCommand(program: CliCommand): void {
  program
    .command('uninstall')
    .argument(...PROFILE)
    .description('take a cluster down: etcd is stopped on all hosts, its data and certificates are moved aside there')
    .examples('etcd-wizard uninstall homelab', 'etcd-wizard uninstall homelab --confirm homelab --yes')
    .accessOptions()
    .option('--dry-run', 'show the plan and stop')
    .option('--confirm <cluster>', 'name of the cluster, where nobody can be asked to type it')
    .option('--remove-packages', 'also remove the packages or the release of etcd that etcd-wizard installed')
    .runs(async (io, profile: string, options: UninstallOptions) =>
      (await import('../operations.ts')).runOperation(io, 'uninstall', profile, options),
    );
}
