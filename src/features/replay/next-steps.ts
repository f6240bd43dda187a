/** The commands that are recommended when a cluster is healthy for the first time. */

import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import { quote } from '../../base/quote.ts';
import { listConsumerKinds } from '../../profile/consumers.ts';
import type { Profile } from '../../profile/schema.ts';

const DESCRIPTION_BY_PROGRAM: Partial<Record<string, string>> = {
  kubeadm: t`connect Kubernetes`,
  k3s: t`connect K3s`,
  prometheus: t`connect Prometheus`,
};

/**
 * @param name the profile's name or path as the user typed it
 * @returns lines that a shell can read as they are
 */
export function listNextSteps(profile: Profile, name: string): string[] {
  const profileArg = quote(name);
  const kinds = new Set(listConsumerKinds(profile));
  // Stacked members run on Kubernetes' control plane hosts.
  if (profile.topology === 'stacked') kinds.add('kubeadm');
  const steps: (readonly [command: string, why: string])[] = [
    [`shell ${profileArg}`, t`shell with etcdctl`],
    ...[...kinds].flatMap((kind) => {
      const why = DESCRIPTION_BY_PROGRAM[kind];
      return why === undefined ? [] : [[`handoff ${kind} ${profileArg}`, why] as const];
    }),
    ...(profile.snapshots ? [[`snapshot list ${profileArg}`, t`list the backups`] as const] : []),
    [`snapshot save ${profileArg} --with-state`, t`save a recovery kit`],
  ];
  // The comments are not aligned, so that the lines fit into 80 columns.
  return ['', ...steps.map(([command, why]) => `  ${nameProgram(`etcd-wizard ${command}`)}  # ${why}`)];
}
