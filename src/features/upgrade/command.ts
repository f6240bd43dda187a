/** The command line of `upgrade`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import { upgradeOperation } from './operations.ts';
import type { UpgradeOptions } from './run.ts';

export function defineUpgradeCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('give the members another release of etcd, one after another, after a snapshot of the data')
    .examples(
      'etcd-wizard upgrade homelab --to 3.5.33',
      'etcd-wizard upgrade homelab --archive ./etcd-v3.5.33-linux-arm64.tar.gz',
    )
    .accessOptions()
    .option('--to <version>', 'such as 3.5.33; one minor version at a time')
    .repeatableOption(
      '--archive <file>',
      'release archive, a file or URL; default: the profile’s, with the other version in its name, or etcd’s own release',
    )
    .option('--snapshots <dir>', 'folder for the snapshot; default: beside the state of the cluster')
    .dryRunOption()
    .runs((io, profile: string, options: UpgradeOptions) => upgradeOperation.run(io, profile, options));
}
