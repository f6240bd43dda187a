/** Reads a running cluster that was built by other means into a profile. */
import type { Feature } from '../../runner/feature.ts';
import type { AdoptCommandOptions } from './run.ts';

export const adopt: Feature = {
  commands: {
    adopt: (command) =>
      command
        .argument('<user@host...>', 'one member is enough; the others are found in the cluster’s own list')
        .description(
          'read a running cluster that was built by other means into a profile; changes nothing on its hosts',
        )
        .option('--name <name>', 'name of the profile; default: the one that it had, else etcd')
        .repeatableOption(
          '--ca-key <file>',
          'key of the CA that the members trust, if it is on this computer and not on a member',
        )
        .accessOptions()
        .examples(
          'etcd-wizard adopt pi@10.0.11.1 --name homelab',
          'etcd-wizard adopt root@10.0.1.204 --ca-key ./ca-key.pem',
        )
        .runs(async (io, hosts: string[], options: AdoptCommandOptions) =>
          (await import('./run.ts')).runAdopt(io, hosts, options),
        ),
  },
};
