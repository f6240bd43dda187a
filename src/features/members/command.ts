/** The command line of `member`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import { membersOperation } from './operations.ts';
import type { MemberOptions } from './run.ts';

const VERBS = {
  add: 'let a host join the running cluster: first without a vote, then with one',
  remove: 'take a member out of the cluster; refused if the others would lose their majority',
  replace: 'put a new member in the place of one that is gone, broken or reinstalled',
  update: 'give members the addresses or names of the profile, one after another; their data stays',
} as const;

const EXAMPLES = {
  add: ['etcd-wizard member add homelab pi4 --address 10.0.11.4'],
  remove: ['etcd-wizard member remove homelab pi4'],
  replace: [
    'etcd-wizard member replace homelab pi3',
    'etcd-wizard member replace homelab pi3 --name pi4 --address 10.0.11.4',
  ],
  update: [
    'etcd-wizard member update homelab',
    'etcd-wizard member update homelab pi2 --address 10.0.11.22',
    'etcd-wizard member update homelab --address pi1=10.0.12.1 --address pi2=10.0.12.2 --address pi3=10.0.12.3',
  ],
} as const;

export function defineMemberCommands(member: CliCommand): void {
  member
    .description('add, remove or replace a member of a running cluster; its data stays, no other member is restarted')
    .examples(...Object.values(EXAMPLES).flat());
  for (const verb of ['add', 'remove', 'replace', 'update'] as const) {
    const command = member
      .command(verb)
      .profileArgument()
      .argument(
        verb === 'update' ? '[name]' : '<name>',
        verb === 'add' ? 'name of the new member' : 'name of the member',
      )
      .description(VERBS[verb])
      .examples(...EXAMPLES[verb])
      .accessOptions()
      .dryRunOption();
    // Every verb takes both, as in 0.1.0.
    if (verb === 'update')
      command.repeatableOption('--address <ip>', 'new address of its host, or NAME=IP; default: as in the profile');
    else
      command.option(
        '--address <ip>',
        verb === 'remove' ? 'not needed' : 'address of its host, or user@ip:port; default: as in the profile',
      );
    command.option('--name <new>', verb === 'replace' ? 'name of the new member; default: the same' : 'not needed');
    if (verb !== 'remove')
      command
        .option('--dns-name <name>', 'DNS name of its host, for clusters that use names')
        .repeatableOption('--take-over <host>', 'move aside another etcd, or its data, found on this host');
    if (verb !== 'update')
      command.option('--despite-faults', 'change members although this release of etcd has a known fault with it');
    command.runs((io, profile: string, member: string | undefined, options: Omit<MemberOptions, 'verb'>) =>
      membersOperation.run(io, profile, { ...options, verb, member }),
    );
  }
}
