/** The command line of `plan` and `replay`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { replayOperation } from './operations.ts';
import type { ReplayOptions } from './run.ts';

export function definePlanCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('preview the changes that "replay" would make (exit code 0: none, 2: changes)')
    .accessOptions()
    .option('--diff', 'show a diff of each file')
    .examples('etcd-wizard plan homelab', 'etcd-wizard plan ./three-pis.yaml --diff')
    .runs((io, profile: string, options: AccessOptions & { diff?: boolean }) =>
      replayOperation.run(io, profile, { ...options, dryRun: true }),
    );
}

export function defineReplayCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('apply a profile to its hosts; safe to run again, even after an interruption')
    .accessOptions()
    .dryRunOption()
    .advancedOptions()
    .repeatableOption('--take-over <host>', 'stop any other etcd on this host and move its data aside')
    .option('--undo-newer', 'apply the profile even if that undoes newer changes')
    .option('--encrypt-ca', 'encrypt a new CA’s key with a passphrase')
    .examples('etcd-wizard replay homelab', 'etcd-wizard replay ./three-pis.yaml --yes --accept-new-host-keys')
    .runs((io, profile: string, options: ReplayOptions & { dryRun?: boolean }) =>
      replayOperation.run(io, profile, options),
    );
}
