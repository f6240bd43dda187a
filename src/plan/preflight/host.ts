/** Checks of single hosts: access, privileges, init system and platform. */

import { describeChangedKeys } from '../../base/changed-host-keys.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { adviseNewAddresses, listNewAddresses } from '../../base/moved-hosts.ts';
import { getQuorum } from '../../etcd/members.ts';
import { getRootAccessCommand, toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import { canSkipHosts, isRestore, postponesOtherWork } from '../allowed.ts';
import { note, stop, warn } from '../finding.ts';
import type { Recovery } from '../recovery.ts';
import type { ClusterView, HostView } from '../view.ts';
import type { Check } from './check.ts';
import { formatCorrectedMove, listSilentHosts } from './moved.ts';

export const WRONG_INIT = 'init';

/** Repairs need a majority of the hosts, not all. */
function adviseOnRepairs(cluster: ClusterView): string[] {
  const { input, hosts, profileArg } = cluster;
  const { profile } = input;
  const left = profile.hosts.length - listSilentHosts(cluster).length;
  if (left > 0 && left < getQuorum(profile.hosts.length) && !isRestore(input))
    return [t`If most hosts are gone for good, rebuild the cluster on the others:`, `etcd-wizard rescue ${profileArg}`];
  if (canSkipHosts(input) || postponesOtherWork(input) || hosts.length < getQuorum(profile.hosts.length)) return [];
  return [
    t`You can still repair the other members, or renew their certificates:`,
    `etcd-wizard doctor ${profileArg} --fix`,
    `etcd-wizard certs renew ${profileArg}`,
  ];
}

export const checkConnections: Check = (cluster) => {
  const { input, state, profileArg } = cluster;
  const { profile, observed, unreachable } = input;
  const runs =
    observed && state === 'running'
      ? t` The cluster itself is running (${observed.serving.length} of ${observed.members.length} members); a replay inspects every host before changing any.`
      : '';
  const keys = unreachable.flatMap(({ changedKey }) => changedKey ?? []);
  const changed = keys.length > 1 ? unreachable.filter(({ changedKey }) => changedKey !== undefined) : [];
  const others = unreachable.filter((each) => !changed.includes(each));
  const wasBuilt = runs !== '' || input.state.bootstrappedAt !== undefined;
  const silent = wasBuilt ? listSilentHosts(cluster).filter((host) => !input.allowed.joining?.includes(host)) : [];
  const move = [adviseNewAddresses(silent.length), formatCorrectedMove(cluster, listNewAddresses(silent))];
  let rest: Recovery['others'] = runs === '' ? 'no-quorum' : 'quorum';
  if (silent.length === profile.hosts.length) rest = 'none';
  const findings = others.map(({ host, what, reason, next }) => {
    const address = profile.hosts.find(({ name }) => name === host)?.address ?? '';
    // Names the old address, since the new host may have the same.
    const replacement = [
      t`If the host is permanently gone, replace it:`,
      `etcd-wizard member replace ${profileArg} ${host} --address ${address}`,
    ];
    const isOff = silent.includes(host);
    const remedy = [...next];
    if (isOff && rest === 'quorum') remedy.push(...move, ...replacement);
    // One command moves all of them.
    else if (host === silent.at(-1)) remedy.push(...move);
    if (wasBuilt && host === others.at(-1)?.host) {
      // Without a quorum, the repair comes before the questions about this host.
      const at = runs === '' ? next.length : remedy.length;
      remedy.splice(at, 0, ...adviseOnRepairs(cluster));
    }
    return stop('unreachable', [host], {
      ...(isOff && { recovery: { problem: 'unreachable', hosts: [host], others: rest, reasons: [reason] } }),
      what: what ?? t`${host} could not be reached.`,
      why: `${reason}${runs}`.trim(),
      remedy,
    });
  });
  if (changed.length === 0) return findings;
  const { next: remedy, ...text } = describeChangedKeys(keys);
  const hosts = changed.map(({ host }) => host);
  return [stop('unreachable', hosts, { ...text, remedy }), findings];
};

export const checkPrivileges: Check = ({ hosts }) => {
  const without = hosts.filter(({ facts }) => facts.privilege === 'none');
  const [first] = without;
  if (first === undefined) return [];
  return stop('needs-sudo', without, {
    what: t`You cannot become root on ${formatList(without)}.`,
    why: t`Installing etcd writes to /etc. ${without.map(({ name, facts }) => t`On ${name}, you are logged in as ${facts.user}, who cannot use sudo or doas.`).join(' ')}`,
    remedy: [
      t`Log in as a user who can become root (ssh.user in the profile), or grant access on the host as root:`,
      getRootAccessCommand(first.facts.package.manager, first.facts.user),
    ],
  });
};

/** Unreadable keys are not replaced: they may be right. */
export const checkReadAccess: Check = ({ hosts }) =>
  hosts.flatMap(({ name, facts }) => {
    // An unreadable data directory could have a member's log.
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
  const others = hosts.filter(({ facts }) => facts.init === 'other');
  const unlike = hosts.filter((view) => !others.includes(view) && view.facts.init !== view.runtime.init.name);
  const [first] = unlike;
  const formatSystem = ({ facts: { os } }: HostView) => os.name || os.id || 'Linux';
  return [
    others.length > 0 &&
      stop(WRONG_INIT, others, {
        what: t`${formatList(others, t`runs`, t`run`)} neither systemd nor OpenRC.`,
        why: t`${formatList(others.map((view) => t`${view.name} runs ${formatSystem(view)} with another init system`))}; nothing would keep etcd running.`,
        remedy: [t`Use hosts with systemd, such as Debian, Ubuntu or Raspberry Pi OS, or with OpenRC, such as Alpine.`],
      }),
    first &&
      stop(WRONG_INIT, unlike, {
        what: t`${formatList(unlike, t`does`, t`do`)} not run ${first.runtime.init.title}, which ${topology === 'stacked' ? 'topology: stacked' : `runtime: ${runtime}`} requires.`,
        why: `${formatList(unlike.map((view) => t`${view.name} runs ${formatSystem(view)} with ${getInit(view.facts.init).title}`))}.`,
        remedy: [first.runtime.wrongInitRemedy],
      }),
  ];
};

export const checkUserland: Check = ({ hosts }) => {
  const narrow = hosts.filter(({ goArch }) => goArch === 'arm' || goArch === '386');
  if (narrow.length === 0) return [];
  return warn('32-bit', narrow, {
    what: t`${formatList(narrow, t`runs`, t`run`)} 32-bit binaries.`,
    why: t`The etcd project tests only 64-bit, and 32-bit has known problems; etcd needs ETCD_UNSUPPORTED_ARCH to start, which is set for you. If the kernel is 64-bit, only the installed operating system is 32-bit.`,
    remedy: [t`For important data, install a 64-bit operating system.`],
  });
};

/** Not covered by the tests: none of their hosts has SELinux. */
export const checkSelinux: Check = ({ hosts }) => {
  const found = hosts.filter(({ facts }) => facts.selinux === 'enforcing');
  const [first] = found;
  if (first === undefined) return [];
  return note('selinux', found, {
    what: t`SELinux is enforcing on ${formatList(found)}.`,
    why: t`Files written to the host are labeled according to its policy (restorecon). Whether the policy allows everything etcd needs cannot be checked in advance.`,
    remedy: [
      t`If etcd does not start, list the denials on the host:`,
      ...toRootCommands(first.facts, ['ausearch -m AVC -ts recent']),
    ],
  });
};
