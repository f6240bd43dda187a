/**
 * The steps by which a member gets another peer URL and keeps its data: its host has another address, or the members change from
 * addresses to names. The URL in the cluster's own list changes first, so that the others find the member when it starts again. Pure.
 */

import { isIP } from 'node:net';
import { formatAlternatives, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { type EtcdMember, findListed, formatMemberId, normalizeUrl } from '../../etcd/members.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { planAction } from '../../plan/action.ts';
import { type Findings, note, stop } from '../../plan/finding.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { stopForAdopted } from '../../plan/preflight/adopted.ts';
import { cannotMoveLearner } from '../../plan/preflight/release.ts';
import { OLD_ADDRESSES_FILE } from '../../plan/questions.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { checkControlPlane } from './plan.ts';

/** The member as the cluster lists it, if its peer URL there is another one. */
function findMoved({ input }: ClusterView, { member, hasStarted }: HostView): EtcdMember | undefined {
  const listed = hasStarted ? findListed(input.observed?.members ?? [], member) : undefined;
  return listed?.peerUrls.map(normalizeUrl).includes(normalizeUrl(member.peerUrl)) ? undefined : listed;
}

/**
 * Certificates of all hosts come in the first round: members are dialled under their new names as soon as the first one has changed.
 * The rest follows host by host.
 */
function planMove(cluster: ClusterView, view: HostView, actions: Action[]): Action[] {
  const listed = findMoved(cluster, view);
  if (listed === undefined) return actions;
  const first = actions.flatMap((action) => (action.kind === 'files' ? splitFiles(view, action, false) : [action]));
  return [
    ...first.filter((action) => !isStart(action)),
    ...planUpdate(view, listed.peerUrls, listed.id),
    ...actions.flatMap((action) => (action.kind === 'files' ? splitFiles(view, action, true) : [])),
    ...actions.filter(isStart).map((action) => ({ ...action, round: 2 })),
  ];
}

const isStart = ({ kind }: Action): boolean => kind === 'start' || kind === 'restart';

/** @param id absent if no member answers yet */
const planUpdate = ({ name, member }: HostView, before: readonly string[], id?: string): Action[] =>
  planAction('member-update', name, {
    title: t`change its peer URL in the cluster to ${member.peerUrl}`,
    why: t`The other members know it as ${before.join(', ')}. Its data is kept.`,
    commands: [
      ...(id === undefined ? ['etcdctl member list'] : []),
      quoteAll(['etcdctl', 'member', 'update', id ? formatMemberId(id) : 'ID', `--peer-urls=${member.peerUrl}`]),
    ],
    ...(id !== undefined && { memberId: id }),
    peerUrls: [member.peerUrl],
    round: 2,
  });

/** Configuration and unit, or everything else. Certificates that are replaced while the member is stopped come with its restart. */
function splitFiles(
  { layout }: HostView,
  action: Extract<Action, { kind: 'files' }>,
  configuration: boolean,
): Action[] {
  const files = action.files.filter(
    ({ content }) => (action.whileStopped === true || content.kind === 'text') === configuration,
  );
  if (files.length === 0) return [];
  const isWhole = files.length === action.files.length;
  const write = (what: string) => !isWhole && { title: t`write ${what}` };
  if (!configuration)
    return [{ ...action, ...write(t`certificates and keys in ${layout.certificateRoot}`), files, enable: false }];
  const { versioned, ...rest } = action;
  const leaves = action.whileStopped ? action.leaves : [];
  return [
    {
      ...rest,
      ...(action.whileStopped && versioned && { versioned }),
      id: `${action.id}:moved`,
      ...write(files.map(({ path }) => path).join(', ')),
      ...(!isWhole && { why: t`It still has the old peer URL.` }),
      files,
      leaves,
      folders: [],
      round: 2,
    },
  ];
}

/*
 * The way back for members that are up but cannot find each other, since their hosts got other addresses all at once (a new router).
 * Peer URLs can only be changed with a quorum. So each host gets its old address in addition, the members are started as they were, and
 * then get their new addresses one after another. etcd accepts a peer only if its certificate has the address that it dials from: a host
 * dials the others from its old address until its member has its new certificate. No other connection changes.
 */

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
const needsReunion = ({ serves, hosts }: ClusterView): boolean =>
  (!serves || hosts.some(hasOldAddresses)) &&
  hosts.some((view) => view.hasStarted && !getFormerUrls(view).includes(view.member.peerUrl));

/** By host, if its address has changed. */
const listFormerAddresses = ({ hosts }: ClusterView): Map<string, string> =>
  new Map(
    hosts.flatMap((view) => {
      const address = findFormerAddress(view);
      return address === undefined ? [] : [[view.name, address] as const];
    }),
  );

function planReunion(cluster: ClusterView, view: HostView, actions: readonly Action[]): Action[] {
  const former = listFormerAddresses(cluster);
  const { name, host, facts, member, layout } = view;
  const { observed } = cluster.input;
  const own = former.get(name);
  const device = facts.addresses.find(({ address }) => normalizeIp(address) === normalizeIp(host.address))?.interface;
  const peers = cluster.hosts.flatMap((each) => {
    const [before, now] = [former.get(each.name), each.host.address];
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
  const start = planAction('restart', name, {
    id: `restart:${name}:before`,
    title: t`start the member with its old settings, along with the others`,
    why: t`Changing member addresses requires quorum.`,
    commands: view.runtime.listStartCommands(layout, true),
    wasRunning: false,
  });
  const listed = observed && findListed(observed.members, member);
  const before = listed?.peerUrls ?? getFormerUrls(view);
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
    ...actions.filter((action) => !isStart(action)),
    ...(own === undefined && !actions.some(({ kind }) => kind === 'restart')
      ? []
      : planAction('restart', name, {
          title: t`restart the member`,
          why: t`It then listens on its new address. The next member follows once all members are healthy again.`,
          commands: view.runtime.listStartCommands(layout, true),
          wasRunning: true,
        })),
  ];
  return [
    ...(former.size > 0 ? lend : []),
    ...(cluster.serves ? [] : start),
    ...change.map((action) => ({ ...action, round: 2 })),
  ];
}

/** Also after an interrupted run that had changed all members already. */
function planOldAddressRemoval(cluster: ClusterView): Action[] {
  const usesOldAddresses = needsReunion(cluster) && listFormerAddresses(cluster).size > 0;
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

function checkReunion(cluster: ClusterView): Findings {
  const former = listFormerAddresses(cluster);
  if (!needsReunion(cluster) || former.size === 0) return [];
  const { hosts, input } = cluster;
  const changes = hosts.flatMap(({ name, host }) =>
    former.has(name) ? [t`${name} moved from ${former.get(name)} to ${host.address}`] : [],
  );
  const taken = hosts.flatMap(({ name, host }) => {
    const before = [...former].find(([each, address]) => each !== name && address === normalizeIp(host.address))?.[0];
    return before === undefined ? [] : [{ name, before, address: host.address }];
  });
  const what = t`The members of ${input.profile.name} still have their data but cannot find each other: ${formatList(changes)}.`;
  if (taken.length > 0)
    return stop('addresses-exchanged', taken, {
      what,
      why: t`${formatList(taken.map(({ name, before, address }) => t`${name} now has ${address}, which belonged to ${before}`))}. As a result, ${formatList([...new Set(taken.map(({ before }) => before))])} cannot use the old address during the change.`,
      remedy: [
        t`No data is lost. In the router’s DHCP settings, reserve each host’s previous address:`,
        ...[...former].map(([name, address]) => `${name}: ${address}`),
        t`Restart the hosts and put these addresses back in the profile; the cluster will then work as before.`,
      ],
    });
  return note('members-scattered', [...former.keys()], {
    what,
    why: t`Each host also gets its old address for a few minutes, unless another device has taken it. The members then reconnect and switch to their new addresses one at a time. All data is kept.`,
  });
}

export const MEMBER_UPDATE: OperationPlan = {
  check: (cluster) => [
    stopForAdopted(cluster, t`Members can be moved once they all use this cluster’s configuration.`),
    checkControlPlane(cluster),
    checkLearners(cluster),
    checkReunion(cluster),
  ],
  arrangeHost: (cluster, view, actions) => (needsReunion(cluster) ? planReunion : planMove)(cluster, view, actions),
  arrange: (cluster, actions) => ({
    actions: [...actions, ...planOldAddressRemoval(cluster)],
    ...(needsReunion(cluster) && { scattered: true }),
  }),
};

function checkLearners(cluster: ClusterView): Findings {
  const waiting = cluster.hosts.filter(
    (view) => findMoved(cluster, view)?.isLearner && cannotMoveLearner(view.version),
  );
  const [first] = waiting;
  if (first === undefined) return [];
  const name = quote(first.name);
  return stop('learner-moves', waiting, {
    what: t`${formatList(waiting, t`has`, t`have`)} not been promoted yet and cannot change address in this etcd version.`,
    why: t`etcd would never promote it to a voting member. This is fixed in ${formatAlternatives(['3.5.31', '3.6.12'])}.`,
    remedy: [
      t`Let it finish joining at its previous address:`,
      `etcd-wizard member add ${cluster.profileArg} ${name}`,
      t`If that address is no longer available, replace the member:`,
      `etcd-wizard member replace ${cluster.profileArg} ${name}`,
    ],
  });
}
