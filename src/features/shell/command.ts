/** The command line of `shell`. */
import type { CliCommand } from '../../runner/cli-command.ts';

export const addShellCommand = (program: CliCommand): CliCommand =>
  program
    .command('shell')
    .profileArgument()
    .description('open a shell in which etcdctl works with a cluster; fetches etcdctl if it is not here')
    .option('--client <name>', 'client of the profile whose certificate it uses')
    .examples('etcd-wizard shell homelab')
    .runs(async (io, profile: string, options: { client?: string }) =>
      (await import('./run.ts')).openShell(io, profile, options),
    );
