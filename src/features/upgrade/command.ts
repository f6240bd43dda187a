/** The command line of `upgrade`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import { upgradeOperation } from './operations.ts';
import type { UpgradeOptions } from './run.ts';

export function defineUpgradeCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('take a snapshot, then upgrade etcd one member at a time')
    .examples(
      'etcd-wizard upgrade homelab --to 3.5.33',
      'etcd-wizard upgrade homelab --archive ./etcd-v3.5.33-linux-arm64.tar.gz',
    )
    .accessOptions()
    .option('--to <version>', 'target version, such as 3.5.33; one minor version at a time')
    .repeatableOption(
      '--archive <file>',
      'release archive, as a file or URL; default: the profile’s archive with the new version in its name, or the official release',
    )
    .option('--snapshots <dir>', 'save the snapshot in this local directory, not on a host')
    .dryRunOption()
    .runs((io, profile: string, options: UpgradeOptions) => upgradeOperation.run(io, profile, options));
}
