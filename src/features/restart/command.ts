/** The command line of `restart`. */

import { type CliCommand, PROFILE } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';

export function addRestartCommand(program: CliCommand): void {
  program
    .command('restart')
    .argument(...PROFILE)
    .description('restart all members, one after another, the leader last; nothing else changes')
    .examples('etcd-wizard restart homelab')
    .accessOptions()
    .option('--dry-run', 'show the plan and stop')
    .runs(async (io, profile: string, options: AccessOptions & { dryRun?: boolean }) =>
      (await import('../operations.ts')).runOperation(io, 'restart', profile, options),
    );
}
