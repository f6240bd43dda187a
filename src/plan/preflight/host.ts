/** Checks of single hosts: access, privileges, init system and platform. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getRootAccessCommand, toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import { note, stop, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

export const checkConnections: Check = ({ input, state, profileArg }) => {
  const { profile, observed, unreachable } = input;
  const runs =
    observed && state === 'running'
      ? t` The cluster itself runs (${observed.serving.length} of ${observed.members.length} members); a replay inspects every host before it changes one.`
      : '';
  return unreachable.map(({ host, what, reason, next }) => {
    const address = profile.hosts.find(({ name }) => name === host)?.address ?? '';
    // Names the old address, since the new host may have the same.
    const replacement = [
      t`If the host is gone for good, put another in its place:`,
      `etcd-wizard member replace ${profileArg} ${host} --address ${address}`,
    ];
    return stop('unreachable', [host], {
      what: what ?? t`${host} could not be reached.`,
      why: `${reason}${runs}`.trim(),
      remedy: runs === '' || what !== undefined ? next : [...next, ...replacement],
    });
  });
};

export const checkPrivileges: Check = ({ hosts }) => {
  const without = hosts.filter(({ facts }) => facts.privilege === 'none');
  const [first] = without;
  if (first === undefined) return [];
  return stop('needs-sudo', without, {
    what: t`On ${formatList(without)} you cannot become root.`,
    why: t`Installing etcd writes below /etc. ${without.map(({ name, facts }) => t`On ${name} you are ${facts.user}, for whom neither sudo nor doas works.`).join(' ')}`,
    remedy: [
      t`Log in as a user who may become root (ssh.user in the profile), or allow it on the host, as root:`,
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
      what: t`On ${name} ${formatList(paths)} could not be read.`,
      why: t`It needs sudo. What cannot be read is not replaced: it may be right.`,
      remedy: [t`Log in as a user who may use sudo, then run the same command again.`],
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
      stop('init', others, {
        what: t`${formatList(others, t`runs`, t`run`)} neither systemd nor OpenRC.`,
        why: t`${formatList(others.map((view) => t`${view.name} runs ${formatSystem(view)} with another init system`))}; nothing there could keep etcd running.`,
        remedy: [t`Use hosts with systemd, such as Debian, Ubuntu or Raspberry Pi OS, or with OpenRC, such as Alpine.`],
      }),
    first &&
      stop('init', unlike, {
        what: t`${formatList(unlike, t`does`, t`do`)} not run ${first.runtime.init.title}, as ${topology === 'stacked' ? 'topology: stacked' : `runtime: ${runtime}`} asks for.`,
        why: `${formatList(unlike.map((view) => t`${view.name} runs ${formatSystem(view)} with ${getInit(view.facts.init).title}`))}.`,
        remedy: [first.runtime.wrongInitRemedy],
      }),
  ];
};

export const checkUserland: Check = ({ hosts }) => {
  const narrow = hosts.filter(({ goArch }) => goArch === 'arm' || goArch === '386');
  if (narrow.length === 0) return [];
  return warn('32-bit', narrow, {
    what: t`${formatList(narrow, t`runs`, t`run`)} 32-bit programs.`,
    why: t`etcd’s authors test 64-bit only and know of problems on 32-bit; it starts with ETCD_UNSUPPORTED_ARCH, which is set for you. Under a 64-bit kernel only the installed system is 32-bit.`,
    remedy: [t`For data that you care about install the 64-bit system.`],
  });
};

/** Not covered by the tests: none of their hosts has SELinux. */
export const checkSelinux: Check = ({ hosts }) => {
  const found = hosts.filter(({ facts }) => facts.selinux === 'enforcing');
  const [first] = found;
  if (first === undefined) return [];
  return note('selinux', found, {
    what: t`SELinux is enforcing on ${formatList(found)}.`,
    why: t`What is written there gets the labels of its policy (restorecon). Whether that policy lets etcd do all it has to is not known beforehand.`,
    remedy: [
      t`If etcd does not start there, list what was denied:`,
      ...toRootCommands(first.facts, ['ausearch -m AVC -ts recent']),
    ],
  });
};
