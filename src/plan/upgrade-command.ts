/** How a cluster gets an official etcd release, and what to do where it cannot. */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { isReleasedArch } from '../etcd/arch.ts';
import type { Profile } from '../profile/schema.ts';
import { selectRuntime } from '../runtimes/index.ts';
import type { ClusterView } from './view.ts';

export interface UpgradeTarget {
  profile: Profile;
  /** Quoted for the shell. */
  profileArg: string;
  /**
   * Hosts on which no official release runs, such as 32-bit ones. One such host rules out releases for the whole
   * cluster, because all hosts get etcd from the same source.
   */
  packageOnlyHosts?: readonly string[] | undefined;
}

/** Whether the etcd version is decided by the pods' image or by an installation that the wizard does not manage. */
const isManagedElsewhere = (profile: Profile): boolean =>
  selectRuntime(profile).runsImage || profile.etcd.install === 'present';

/** @returns undefined where the command cannot work */
export function formatUpgradeCommand(target: UpgradeTarget, version: string): string | undefined {
  const { profile, profileArg, packageOnlyHosts = [] } = target;
  if (isManagedElsewhere(profile) || packageOnlyHosts.length > 0) return undefined;
  return `etcd-wizard upgrade ${profileArg} --to ${version}`;
}

/** @returns the advice that replaces the command where the cluster depends on the distribution's package */
export function adviseSystemUpgrade({ profile, packageOnlyHosts = [] }: UpgradeTarget): string | undefined {
  if (isManagedElsewhere(profile) || packageOnlyHosts.length === 0) return undefined;
  return t`To get a newer etcd, install a newer or 64-bit operating system on ${formatList(packageOnlyHosts)}.`;
}

/**
 * Finds the hosts that cannot run an official release. For a host that this run has not reached, the result of the
 * last run counts.
 * @param leaving a member that the profile has dropped, but that an upgrade would still include
 */
export function toUpgradeTarget({ input, hosts, profileArg }: ClusterView, leaving?: string) {
  const { profile, state } = input;
  const names = profile.hosts.map(({ name }) => name);
  if (leaving !== undefined && !names.includes(leaving)) names.push(leaving);
  const packageOnlyHosts = names.filter((name) => {
    const view = hosts.find((each) => each.name === name);
    return view ? !isReleasedArch(view.goArch) : state.resolved?.packageOnlyHosts?.includes(name);
  });
  return { profile, profileArg, packageOnlyHosts };
}
