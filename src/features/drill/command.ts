/** The command line of `drill`. */

import { type CliCommand, PROFILE } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';

export function addDrillCommand(program: CliCommand): void {
  program
    .command('drill')
    .argument(...PROFILE)
    .description(
      'prove that the cluster survives the loss of each member, that snapshots restore and certificates renew',
    )
    .examples('etcd-wizard drill homelab', 'etcd-wizard drill homelab --dry-run')
    .accessOptions()
    .option('--dry-run', 'show the plan and stop')
    .runs(async (io, profile: string, options: AccessOptions & { dryRun?: boolean }) =>
      (await import('../operations.ts')).runOperation(io, 'drill', profile, options),
    );
}
