/** Commands that set a host's clock and keep it set, for its distribution and time service. */

import type { HostFacts } from '../../base/facts.ts';
import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import type { HostView } from '../view.ts';

type Machine = Pick<HostFacts, 'clock' | 'init' | 'package' | 'privilege'>;

/** Enables the installed time service. Installs one only if there is none, since on Debian that removes the other. */
export const getInstallCommands = (facts: Machine): string[] =>
  toRootCommands(facts, getInit(facts.init).enableTimeService(facts));

/** Sets a wrong clock at once: chronyd on command, the others when they restart and reach a server. */
export function getClockCommands(facts: Machine): string[] {
  const { service, unit } = facts.clock;
  if (service === undefined) return getInstallCommands(facts);
  if (service === 'chronyd') return toRootCommands(facts, ['chronyc makestep']);
  return toRootCommands(facts, [getInit(facts.init).restartTimeService(unit ?? service)]);
}

/**
 * Corrects a clock whose time service reaches no server. The command shifts the clock instead of naming a time, so it
 * is still right when the user runs it later.
 * @param offsetMs how far the clock is ahead; negative if it is behind
 */
export function getShiftCommands(facts: Machine, offsetMs: number): string[] {
  if (facts.clock.synchronised !== false) return [];
  return toRootCommands(facts, [`date -s "@$(($(date +%s) + ${Math.round(-offsetMs / 1000)}))"`]);
}

export const getTimeServiceChecks = ({ clock: { service } }: Machine): string[] =>
  service === 'chronyd' ? ['chronyc tracking', 'chronyc sources'] : ['timedatectl timesync-status'];

/** Commands for several hosts: one list if they are the same for all, else one for each group of hosts. */
export function groupCommands(views: readonly HostView[], commandsOf: (facts: Machine) => string[]): string[] {
  const groups = groupBy(views, ({ facts }) => commandsOf(facts).join('\n'));
  return [...groups].flatMap(([commands, hosts]) => [
    ...(groups.size > 1 ? [`On ${formatList(hosts)}:`] : []),
    ...commands.split('\n'),
  ]);
}
