/** The command line of `plan` and `replay`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { replayOperation } from './operations.ts';
import type { ReplayOptions } from './run.ts';

export function definePlanCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('show what "replay" would do, and change nothing (exit code 0: nothing to do, 2: changes)')
    .accessOptions()
    .option('--diff', 'show how each file changes, line by line')
    .examples('etcd-wizard plan homelab', 'etcd-wizard plan ./three-pis.yaml --diff')
    .runs((io, profile: string, options: AccessOptions & { diff?: boolean }) =>
      replayOperation.run(io, profile, { ...options, dryRun: true }),
    );
}

export function defineReplayCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('make the hosts match the profile; safe to run again, also after an interruption')
    .accessOptions()
    .dryRunOption()
    .repeatableOption('--take-over <host>', 'move aside another etcd, or its data, found on this host')
    .option('--encrypt-ca', 'protect the key of a new CA with a passphrase')
    .examples('etcd-wizard replay homelab', 'etcd-wizard replay ./three-pis.yaml --yes --accept-new-host-keys')
    .runs((io, profile: string, options: ReplayOptions & { dryRun?: boolean }) =>
      replayOperation.run(io, profile, options),
    );
}
