/** The command line of `defrag`. */
import type { CliCommand } from '../../runner/cli-command.ts';
import type { DefragOptions } from './run.ts';

export const addDefragCommand = (program: CliCommand): CliCommand =>
  program
    .command('defrag')
    .profileArgument('[profile]')
    .description('bring a full or swollen database back: compact, defragment one member after another, clear the alarm')
    .examples(
      'etcd-wizard defrag homelab',
      'etcd-wizard defrag homelab --dry-run',
      'etcd-wizard defrag homelab --usage',
      'etcd-wizard defrag --endpoints https://10.0.11.1:2379 --cacert ca.pem --cert root.pem --key root-key.pem',
    )
    .option('--endpoints <urls>', 'addresses, separated by commas; or set ETCDCTL_ENDPOINTS')
    .credentialOptions()
    .dryRunOption()
    .option('--usage', 'show which keys fill the database, and change nothing')
    .runs(async (io, profile: string | undefined, options: DefragOptions) =>
      (await import('./run.ts')).runDefrag(io, profile, options),
    );
