/** Checks of single hosts: access, privileges, init system and platform. */

import { describeChangedKeys } from '../../base/changed-host-keys.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { adviseNewAddresses, listNewAddresses } from '../../base/moved-hosts.ts';
import { getQuorum } from '../../etcd/members.ts';
import { getRootAccessCommand, toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import { canSkipHosts, isRestore, skipsUnrelatedWork } from '../allowed.ts';
import { note, stop, warn } from '../finding.ts';
import type { Recovery } from '../recovery.ts';
import type { ClusterView, HostView } from '../view.ts';
import type { Check } from './check.ts';
import { formatCorrectedMove, listSilentHosts } from './moved.ts';

export const WRONG_INIT = 'init';

/** What the user can still do while hosts are unreachable: a repair if a majority is left, else a rescue. */
function adviseOnRepairs(cluster: ClusterView): string[] {
  const { input, hosts, profileArg } = cluster;
  const { profile } = input;
  const remainingHostCount = profile.hosts.length - listSilentHosts(cluster).length;
  if (remainingHostCount > 0 && remainingHostCount < getQuorum(profile.hosts.length) && !isRestore(input))
    return [t`If most hosts are gone for good, rebuild the cluster on the others:`, `etcd-wizard rescue ${profileArg}`];
  // No advice if this run is already a repair, a renewal or a narrow operation such as a member change, or if too few
  // hosts could be inspected.
  if (canSkipHosts(input) || skipsUnrelatedWork(input) || hosts.length < getQuorum(profile.hosts.length)) return [];
  return [
    t`You can still repair the other members, or renew their certificates:`,
    `etcd-wizard doctor ${profileArg} --fix`,
    `etcd-wizard certs renew ${profileArg}`,
  ];
}

/** Blocks the plan for each host that could not be inspected, with advice that depends on the rest of the cluster. */
export const checkConnections: Check = (cluster) => {
  const { input, state, profileArg } = cluster;
  const { profile, observed, unreachable } = input;
  const isRunning = observed !== undefined && state === 'running';
  const clusterStatus = isRunning
    ? t` The cluster itself is running (${observed.serving.length} of ${observed.members.length} members); a replay inspects every host before changing any.`
    : '';
  // Several changed host keys are reported in one finding. Every other host gets its own.
  const changedKeys = unreachable.flatMap(({ changedKey }) => changedKey ?? []);
  const hostsWithNewKey =
    changedKeys.length > 1 ? unreachable.filter(({ changedKey }) => changedKey !== undefined) : [];
  const otherHosts = unreachable.filter((each) => !hostsWithNewKey.includes(each));
  const clusterExists = isRunning || input.state.bootstrappedAt !== undefined;
  // Members whose hosts do not respond at all. A host that is only now joining is no member yet.
  const silentMembers = clusterExists
    ? listSilentHosts(cluster).filter((host) => !input.allowed.joining?.includes(host))
    : [];
  const moveAdvice = [
    adviseNewAddresses(silentMembers.length),
    formatCorrectedMove(cluster, listNewAddresses(silentMembers)),
  ];
  let restOfCluster: Recovery['others'] = isRunning ? 'quorum' : 'no-quorum';
  if (silentMembers.length === profile.hosts.length) restOfCluster = 'none';
  const findings = otherHosts.map(({ host, what, reason, next: connectionAdvice }) => {
    const address = profile.hosts.find(({ name }) => name === host)?.address ?? '';
    // The command names the old address, since the new host may have the same one.
    const replacementAdvice = [
      t`If the host is permanently gone, replace it:`,
      `etcd-wizard member replace ${profileArg} ${host} --address ${address}`,
    ];
    const isSilent = silentMembers.includes(host);
    const hostAdvice: string[] = [];
    if (isSilent && restOfCluster === 'quorum') hostAdvice.push(...moveAdvice, ...replacementAdvice);
    // Without a quorum no member can be replaced. One command moves all silent members, so only the last one shows it.
    else if (host === silentMembers.at(-1)) hostAdvice.push(...moveAdvice);
    const repairAdvice = clusterExists && host === otherHosts.at(-1)?.host ? adviseOnRepairs(cluster) : [];
    // Without a quorum, repairing the cluster is more urgent than this host.
    const advice = isRunning ? [...hostAdvice, ...repairAdvice] : [...repairAdvice, ...hostAdvice];
    return stop('unreachable', [host], {
      ...(isSilent && {
        recovery: { problem: 'unreachable', hosts: [host], others: restOfCluster, reasons: [reason] },
      }),
      what: what ?? t`${host} could not be reached.`,
      why: `${reason}${clusterStatus}`.trim(),
      remedy: [...connectionAdvice, ...advice],
    });
  });
  if (hostsWithNewKey.length === 0) return findings;
  const { next: remedy, ...text } = describeChangedKeys(changedKeys);
  const hosts = hostsWithNewKey.map(({ host }) => host);
  return [stop('unreachable', hosts, { ...text, remedy }), findings];
};

export const checkPrivileges: Check = ({ hosts }) => {
  const hostsWithoutRoot = hosts.filter(({ facts }) => facts.privilege === 'none');
  const [first] = hostsWithoutRoot;
  if (first === undefined) return [];
  return stop('needs-sudo', hostsWithoutRoot, {
    what: t`You cannot become root on ${formatList(hostsWithoutRoot)}.`,
    why: t`Installing etcd writes to /etc. ${hostsWithoutRoot.map(({ name, facts }) => t`On ${name}, you are logged in as ${facts.user}, who cannot use sudo or doas.`).join(' ')}`,
    remedy: [
      t`Log in as a user who can become root (ssh.user in the profile), or grant access on the host as root:`,
      getRootAccessCommand(first.facts.package.manager, first.facts.user),
    ],
  });
};

/** Stops at files that cannot be read. They may be correct, so they must not be replaced. */
export const checkReadAccess: Check = ({ hosts }) =>
  hosts.flatMap(({ name, facts }) => {
    // Data directories count too: an unreadable one could hold a member's write-ahead log.
    const paths = [...Object.values(facts.files), ...Object.values(facts.dataDirs)]
      .filter(({ unreadable }) => unreadable === true)
      .map(({ path }) => path);
    if (paths.length === 0) return [];
    return stop('unreadable', [name], {
      what: t`Could not read ${formatList(paths)} on ${name}.`,
      why: t`This requires sudo. Unreadable files are not replaced, because they may be correct.`,
      remedy: [t`Log in as a user who can use sudo, then run the same command again.`],
    });
  });

export const checkInitSystem: Check = ({ input, hosts }) => {
  const { runtime, topology } = input.profile;
  const unsupportedHosts = hosts.filter(({ facts }) => facts.init === 'other');
  const mismatchedHosts = hosts.filter(
    (view) => !unsupportedHosts.includes(view) && view.facts.init !== view.runtime.init.name,
  );
  const [first] = mismatchedHosts;
  const formatSystem = ({ facts: { os } }: HostView) => os.name || os.id || 'Linux';
  return [
    unsupportedHosts.length > 0 &&
      stop(WRONG_INIT, unsupportedHosts, {
        what: t`${formatList(unsupportedHosts, t`runs`, t`run`)} neither systemd nor OpenRC.`,
        why: t`${formatList(unsupportedHosts.map((view) => t`${view.name} runs ${formatSystem(view)} with another init system`))}; nothing would keep etcd running.`,
        remedy: [t`Use hosts with systemd, such as Debian, Ubuntu or Raspberry Pi OS, or with OpenRC, such as Alpine.`],
      }),
    first &&
      stop(WRONG_INIT, mismatchedHosts, {
        what: t`${formatList(mismatchedHosts, t`does`, t`do`)} not run ${first.runtime.init.title}, which ${topology === 'stacked' ? 'topology: stacked' : `runtime: ${runtime}`} requires.`,
        why: `${formatList(mismatchedHosts.map((view) => t`${view.name} runs ${formatSystem(view)} with ${getInit(view.facts.init).title}`))}.`,
        remedy: [first.runtime.wrongInitRemedy],
      }),
  ];
};

export const checkUserland: Check = ({ hosts }) => {
  const hosts32Bit = hosts.filter(({ goArch }) => goArch === 'arm' || goArch === '386');
  if (hosts32Bit.length === 0) return [];
  return warn('32-bit', hosts32Bit, {
    what: t`${formatList(hosts32Bit, t`runs`, t`run`)} 32-bit binaries.`,
    why: t`The etcd project tests only 64-bit, and 32-bit has known problems; etcd needs ETCD_UNSUPPORTED_ARCH to start, which is set for you. If the kernel is 64-bit, only the installed operating system is 32-bit.`,
    remedy: [t`For important data, install a 64-bit operating system.`],
  });
};

/** Not covered by the tests: none of their hosts has SELinux. */
export const checkSelinux: Check = ({ hosts }) => {
  const enforcingHosts = hosts.filter(({ facts }) => facts.selinux === 'enforcing');
  const [first] = enforcingHosts;
  if (first === undefined) return [];
  return note('selinux', enforcingHosts, {
    what: t`SELinux is enforcing on ${formatList(enforcingHosts)}.`,
    why: t`Files written to the host are labeled according to its policy (restorecon). Whether the policy allows everything etcd needs cannot be checked in advance.`,
    remedy: [
      t`If etcd does not start, list the denials on the host:`,
      ...toRootCommands(first.facts, ['ausearch -m AVC -ts recent']),
    ],
  });
};
