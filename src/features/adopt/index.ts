/** The `adopt` command: creates a profile, the saved description of a cluster, from a cluster that already runs. */
import type { Feature } from '../../runner/feature.ts';
import type { AdoptCommandOptions } from './run.ts';

export const adopt: Feature = {
  commands: {
    adopt: (command) =>
      command
        .argument('<user@host...>', 'one member is enough; the others are discovered from the member list')
        .description('create a profile from an existing cluster, without changing its hosts')
        .option('--name <name>', 'profile name; default: its previous name, or etcd')
        .repeatableOption('--ca-key <file>', 'key of the cluster’s CA, if it is on this computer instead of a member')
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
