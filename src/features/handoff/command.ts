/** The command line of `handoff`. */

import { isPowerShell } from '../../base/system.ts';
import { FORMATS, HANDOFFS, type HandoffKind } from '../../profile/handoffs.ts';
import type { CliCommand } from '../../runner/cli-command.ts';
import type { AnsibleOptions } from './ansible.ts';
import type { HandoffOptions } from './check.ts';

const KINDS: Record<HandoffKind, { description: string; install?: string; lines: string[] }> = {
  etcdctl: {
    description: 'settings for etcdctl: for this shell, for every login, or as flags',
    install: 'put /etc/profile.d/etcdctl.sh on the members',
    lines: [
      'etcd-wizard handoff etcdctl homelab',
      'eval "$(etcd-wizard handoff etcdctl homelab)"',
      'etcd-wizard handoff etcdctl homelab --bundle ./root',
      'etcd-wizard handoff etcdctl homelab --install --user pi',
    ],
  },
  kubeadm: {
    description: 'the part about etcd for kubeadm’s configuration, or flags for kube-apiserver',
    install: 'copy the three files to the hosts listed under "consumers" in the profile',
    lines: [
      'etcd-wizard handoff kubeadm homelab > kubeadm.yaml',
      'etcd-wizard handoff kubeadm homelab --format v1beta3',
      'etcd-wizard handoff kubeadm homelab --format apiserver',
      'etcd-wizard handoff kubeadm homelab --member pi1 > kubeadmcfg.yaml',
    ],
  },
  k3s: {
    description: 'the datastore settings for K3s: config.yaml, environment or flags',
    install: 'copy the three files to the servers listed under "consumers" in the profile',
    lines: ['etcd-wizard handoff k3s homelab', 'etcd-wizard handoff k3s homelab --format env --install'],
  },
  patroni: {
    description: 'the section etcd3 of Patroni’s configuration, for PostgreSQL',
    install: 'copy the three files to the hosts listed under "consumers" in the profile',
    lines: ['etcd-wizard handoff patroni homelab'],
  },
  prometheus: {
    description: 'a scrape job, without a certificate if the members serve metrics to others',
    install: 'copy what it needs, and targets or alert rules, to the hosts listed under "consumers" in the profile',
    lines: ['etcd-wizard handoff prometheus homelab', 'etcd-wizard handoff prometheus homelab --format file-sd'],
  },
  dns: {
    description: 'the members’ names as DNS records, or in /etc/hosts on the members',
    lines: [
      'etcd-wizard handoff dns homelab --format routeros',
      'etcd-wizard handoff dns homelab --install-hosts',
      'etcd-wizard handoff dns homelab --install-hosts --remove',
    ],
  },
};

export function defineHandoffCommands(handoff: CliCommand): void {
  handoff
    .description('settings for etcdctl, kubeadm, K3s, Patroni, Prometheus, DNS and Ansible')
    .examples(...Object.values(KINDS).map(({ lines }) => lines[0] ?? ''));
  for (const kind of HANDOFFS) {
    const { description, install, lines } = KINDS[kind];
    const usual = kind === 'etcdctl' && isPowerShell() ? 'powershell' : FORMATS[kind][0];
    const command = handoff
      .command(kind)
      .profileArgument()
      .description(description)
      .accessOptions()
      .addOption(handoff.createOption('--format <format>', 'form of the output').choices(FORMATS[kind]).default(usual))
      .examples(...lines)
      .runs(async (io, profile: string, options: HandoffOptions) =>
        (await import('./run.ts')).runHandoff(io, kind, profile, options),
      );
    if (kind === 'dns')
      command
        .option('--ptr', 'also the reverse, from address to name')
        .option('--install-hosts', 'write the names into /etc/hosts on the members; shown first')
        .option('--remove', 'with --install-hosts: take them out again');
    else
      command
        .option('--client <name>', 'whose certificate; default: the client named after the program, else the first')
        .option('--bundle <folder>', 'folder that "certs export" wrote; default: where etcd-wizard keeps the files')
        .option('--no-check', 'do not test the files against the members')
        .option('--install', `${install}; shown first`);
    if (kind === 'kubeadm')
      command.option('--member <name>', 'kubeadmcfg.yaml for this member, which runs as a static pod');
    if (kind === 'etcdctl')
      command.option('--user <login>', 'with --install: also give this user on the members a certificate');
  }
  handoff
    .command('ansible')
    .profileArgument()
    .description('a folder with which Ansible keeps the cluster: inventory, play and role')
    .accessOptions()
    .requiredOption('--out <folder>', 'folder to write to')
    .option('--force', 'overwrite files that are there and differ')
    .examples('etcd-wizard handoff ansible homelab --out ./homelab-ansible')
    .runs(async (io, profile: string, options: AnsibleOptions) =>
      (await import('./ansible.ts')).exportAnsible(io, profile, options),
    );
}
