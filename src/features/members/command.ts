/** The command line of `member`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import { membersOperation } from './operations.ts';
import type { MemberOptions } from './run.ts';

const DESCRIPTIONS = {
  add: 'add a host to the running cluster as a learner, then promote it',
  remove: 'remove a member; refused if the cluster would lose quorum',
  replace: 'replace a member that is lost, broken or reinstalled',
  update: 'move members to the addresses or names in the profile, one at a time; data is kept',
} as const;

const EXAMPLES = {
  add: [
    'etcd-wizard member add homelab pi4 --address 10.0.11.4',
    'etcd-wizard member add homelab pi2=10.0.11.2 pi3=10.0.11.3',
    'etcd-wizard member add homelab pi@pi2.home pi@pi3.home',
  ],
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
    .description('add, remove, replace or move the members of a running cluster')
    .examples(...Object.values(EXAMPLES).map(([first]) => first));
  for (const verb of ['add', 'remove', 'replace', 'update'] as const) {
    const command = member
      .command(verb)
      .profileArgument()
      .argument(
        verb === 'update' ? '[name]' : '<name>',
        verb === 'add' ? 'the new host as in setup: [NAME=][USER@]HOST, by address or DNS name' : 'name of the member',
      )
      .description(DESCRIPTIONS[verb])
      .examples(...EXAMPLES[verb])
      .accessOptions()
      .dryRunOption();
    if (verb === 'update')
      command.repeatableOption('--address <ip>', 'new address of the host, or NAME=IP; default: from the profile');
    else if (verb !== 'remove')
      command.option('--address <ip>', 'address of the host, or user@ip:port; default: from the profile');
    if (verb === 'replace')
      command
        .option('--name <new>', 'name of the new member; default: the old name')
        .option('--zone <zone>', 'zone of the new host; default: the old zone');
    if (verb !== 'remove') command.option('--dns-name <name>', 'DNS name of the host, for clusters that use names');
    command.advancedOptions();
    if (verb !== 'remove')
      command.repeatableOption('--take-over <host>', 'stop any other etcd on this host and move its data aside');
    if (verb !== 'update')
      command.option('--despite-faults', 'change members even though this etcd version has a known membership bug');
    if (verb === 'add')
      command
        .argument('[more...]', 'further hosts; they join one after another, under one plan')
        .runs((io, profile: string, first: string, more: string[], options: Flags) =>
          membersOperation.run(io, profile, { ...options, verb, member: first, hosts: [first, ...more] }),
        );
    else
      command.runs((io, profile: string, member: string | undefined, options: Flags) =>
        membersOperation.run(io, profile, { ...options, verb, member }),
      );
  }
}

type Flags = Omit<MemberOptions, 'verb' | 'member'>;
