/**
 * The way back for members that are up but cannot find each other, since their hosts got other addresses all at once (a new router).
 * Peer URLs can only be changed with a quorum. So each host gets its old address in addition, the members are started as they were, and
 * then get their new addresses one after another. etcd accepts a peer only if its certificate has the address that it dials from: a host
 * dials the others from its old address until its member has its new certificate. No other connection changes. A host that still
 * has its old address, as after plugging in a cable, gets certificates with both addresses instead.
 */

import { isIP } from 'node:net';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { findListed } from '../../etcd/members.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { planAction } from '../../plan/action.ts';
import { type Findings, note } from '../../plan/finding.ts';
import { hasAddress, listKeptAddresses } from '../../plan/moves.ts';
import { OLD_ADDRESSES_FILE } from '../../plan/questions.ts';
import { isStart, toRound } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { planUpdate, splitActions, stopsForFiles } from './move-steps.ts';
import { listDisplaced } from './swap.ts';

const hasOldAddresses = ({ facts }: HostView): boolean => facts.files[OLD_ADDRESSES_FILE] !== undefined;

/** The address by which the others know the member, if its host has another one now. Names keep leading to it. */
function findFormerAddress({ current, hasStarted, host }: HostView): string | undefined {
  const url = current?.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? '';
  const address = hasStarted && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : '';
  return isIP(address) === 0 || normalizeIp(address) === normalizeIp(host.address) ? undefined : normalizeIp(address);
}

const getFormerUrls = ({ current, member }: HostView): string[] =>
  (current?.ETCD_INITIAL_ADVERTISE_PEER_URLS ?? member.peerUrl).split(',');

/** True until all members have their new peer URLs, if they had no quorum without the old ones. */
export function needsReunion(cluster: ClusterView): boolean {
  const { serves, hosts } = cluster;
  if (serves && !hosts.some(hasOldAddresses)) return false;
  if (listDisplaced(cluster).length > 0) return true;
  return hosts.some((view) => view.hasStarted && !getFormerUrls(view).includes(view.member.peerUrl));
}

/** By host, if it has lost its address and can borrow it. */
const listLostAddresses = (cluster: ClusterView): Map<string, string> =>
  new Map(
    cluster.hosts.flatMap((view) => {
      if (listDisplaced(cluster).includes(view)) return [];
      const address = findFormerAddress(view);
      return address === undefined || hasAddress(view, address) ? [] : [[view.name, address] as const];
    }),
  );

export function planReunion(cluster: ClusterView, view: HostView, actions: readonly Action[]): Action[] {
  const former = listLostAddresses(cluster);
  const { name, host, facts, member, layout } = view;
  const { observed } = cluster.input;
  const own = former.get(name);
  const displaced = listDisplaced(cluster);
  const device = facts.addresses.find(({ address }) => normalizeIp(address) === normalizeIp(host.address))?.interface;
  const peers = cluster.hosts.flatMap((each) => {
    const [before, now] = [displaced.includes(each) ? undefined : findFormerAddress(each), each.host.address];
    return each.name === name ? [] : [{ before: before ?? now, now }];
  });
  const routes = { device: device ?? '', peers };
  const lend = planAction('old-address', name, {
    title: t`temporarily add the old addresses`,
    why: t`The members know each other by these addresses. They are removed at the end, or automatically after an hour.`,
    commands: [
      ...(own === undefined ? [] : [`ip address add ${own} dev ${device}`]),
      ...peers.map(({ before }) => `ip route add ${before} dev ${device} src ${own ?? host.address}`),
    ],
    ...routes,
    source: own ?? host.address,
    ...(own !== undefined && { own }),
  });
  const lent = former.size > 0 ? lend : [];
  // Without a quorum, the swap starts all members.
  if (displaced.includes(view))
    return [...lent, ...(cluster.serves ? toRound(2, actions) : actions.filter((action) => !isStart(action)))];
  const start = planAction('restart', name, {
    id: `restart:${name}:before`,
    title: t`start the member with its old settings, along with the others`,
    why: t`Changing member addresses requires quorum.`,
    commands: view.runtime.listStartCommands(layout, true),
    wasRunning: false,
  });
  const listed = observed && findListed(observed.members, member);
  const before = listed?.peerUrls ?? getFormerUrls(view);
  const needsBoth = listKeptAddresses(cluster, view).length > 0 && !(cluster.serves && stopsForFiles(actions));
  const { early, atTurn } = needsBoth ? splitActions(view, actions) : { early: [], atTurn: actions };
  const isRestarted =
    !getFormerUrls(view).includes(member.peerUrl) || actions.some((action) => action.kind === 'restart');
  const change: Action[] = [
    ...(before.includes(member.peerUrl) ? [] : planUpdate(view, before, listed?.id)),
    ...(own === undefined
      ? []
      : planAction('old-address', name, {
          id: `old-address:${name}:change`,
          title: t`stop the member and remove its old address ${own}`,
          why: t`It is then reached at its new address.`,
          commands: [...view.runtime.listStopCommands(view.layout), `ip address del ${own} dev ${device}`],
          ...routes,
          stops: true,
          source: host.address,
        })),
    ...atTurn.filter((action) => !isStart(action)),
    ...(!isRestarted
      ? []
      : planAction('restart', name, {
          title: t`restart the member`,
          why: t`It then listens on its new address. The next member follows once all members are healthy again.`,
          commands: view.runtime.listStartCommands(layout, true),
          wasRunning: true,
        })),
  ];
  return [...lent, ...early, ...(cluster.serves || displaced.length > 0 ? [] : start), ...toRound(2, change)];
}

/** Also after an interrupted run that had changed all members already. */
export function planOldAddressRemoval(cluster: ClusterView): Action[] {
  const usesOldAddresses = needsReunion(cluster) && listLostAddresses(cluster).size > 0;
  return cluster.hosts.flatMap((view) =>
    usesOldAddresses || hasOldAddresses(view)
      ? planAction('old-address', view.name, {
          id: `old-address:${view.name}:end`,
          title: t`remove any remaining old addresses`,
          why: t`All members have their new addresses.`,
          commands: [`while read -r line; do ip $line; done <${OLD_ADDRESSES_FILE}`],
          device: '',
          peers: [],
          source: view.host.address,
          round: 3,
        })
      : [],
  );
}

export function checkReunion(cluster: ClusterView): Findings {
  const former = listLostAddresses(cluster);
  if (!needsReunion(cluster) || former.size === 0) return [];
  const { hosts, input } = cluster;
  const changes = hosts.flatMap(({ name, host }) =>
    former.has(name) ? [t`${name} moved from ${former.get(name)} to ${host.address}`] : [],
  );
  const what = t`The members of ${input.profile.name} still have their data but cannot find each other: ${formatList(changes)}.`;
  return note('members-scattered', [...former.keys()], {
    what,
    why: t`Each host also gets its old address for a few minutes, unless another device has taken it. The members then reconnect and switch to their new addresses one at a time. All data is kept.`,
  });
}
