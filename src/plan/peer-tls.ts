/**
 * Switches members from http to https between peers. This is the doctor's fix, and part of the first replay of an
 * adopted cluster; any other replay stops at such members. Pure.
 *
 * In the first round, every member gets its files and listens as the cluster's member list says. The second round takes
 * one member after another to https. If the list and a member's configuration differ, after an interrupted run or a
 * manual change, the list counts. So a second run continues where the first one ended, and members that lost their
 * quorum over changed flags reconnect in the first round.
 */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { type EtcdMember, formatMemberId } from '../etcd/members.ts';
import { isHttp, toHttps } from '../etcd/peer-tls.ts';
import { planAction } from './action.ts';
import { canServeWithoutTls } from './adopted.ts';
import { isRenewal, skipsUnrelatedWork } from './allowed.ts';
import type { Findings } from './finding.ts';
import { note } from './finding.ts';
import { buildFilesAction } from './host-actions.ts';
import type { PlanInput } from './input.ts';
import { renderMemberFiles } from './member-files.ts';
import type { Action, FileChange } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/**
 * Whether this run may switch peer URLs to https. The doctor's fix may, and so may a replay (a run that applies the
 * whole profile) while the cluster is being adopted.
 */
export const canChangePeerUrls = (input: PlanInput): boolean =>
  input.allowed.peerUrls === 'https' || (canServeWithoutTls(input.state) && !skipsUnrelatedWork(input));

/**
 * The member's entry in the cluster's list, if its peer URL is still http and this run may change it. Without a quorum,
 * any member that answers still knows the list.
 */
const findHttpMember = ({ input }: ClusterView, { name }: HostView): EtcdMember | undefined =>
  canChangePeerUrls(input) && !isRenewal(input)
    ? input.observed?.members.find((each) => each.name === name && each.peerUrls.some(isHttp))
    : undefined;

/**
 * Orders the hosts for the first round, and marks those that keep http in it. Hosts that the member list has with https
 * come first: if an interrupted run switched one halfway, its peers cannot reach it until it listens with TLS.
 */
export function orderFirstRound(cluster: ClusterView, views: readonly HostView[]): HostView[] {
  const httpHosts = views.filter((view) => findHttpMember(cluster, view));
  return [
    ...views.filter((view) => !httpHosts.includes(view)),
    ...httpHosts.map((view) => ({ ...view, peerScheme: 'http' as const })),
  ];
}

/** The second round: all steps of one member listed with http, then those of the next. */
export const planSecondRound = (cluster: ClusterView, views: readonly HostView[]): Action[] =>
  views.flatMap((view) => {
    const member = findHttpMember(cluster, view);
    return member ? planMemberSwitch(cluster, view, member) : [];
  });

function planMemberSwitch(cluster: ClusterView, view: HostView, member: EtcdMember): Action[] {
  const { name, layout } = view;
  const peerUrls = member.peerUrls.map(toHttps);
  const filesWithHttp = renderMemberFiles(cluster, { ...view, peerScheme: 'http' }).files;
  const files = renderMemberFiles(cluster, view).files.flatMap(({ path, text, owned }): FileChange[] => {
    const textWithHttp = filesWithHttp.find((each) => each.path === path)?.text;
    return textWithHttp === undefined || textWithHttp === text
      ? []
      : [{ path, content: { kind: 'text', text }, ...owned, change: 'replace', before: textWithHttp }];
  });
  const actions = [
    ...planAction('member-update', name, {
      title: t`change its peer URL in the cluster to ${formatList(peerUrls)}`,
      why: t`Peer URLs are stored in the cluster’s data. This step first updates the stored URL and changes no other data.`,
      commands: [quoteAll(['etcdctl', 'member', 'update', formatMemberId(member.id), `--peer-urls=${peerUrls}`])],
      memberId: member.id,
      peerUrls,
    }),
    ...buildFilesAction(view, {
      files,
      reasons: [t`it accepts peer connections over TLS and requires a certificate`],
    }),
    ...planAction('restart', name, {
      title: t`restart the member`,
      why: t`Listener settings are read only at startup. The next member follows once all members are healthy again.`,
      commands: view.runtime.listStartCommands(layout, true),
      wasRunning: true,
    }),
  ];
  return actions.map((action) => ({ ...action, id: `${action.id}:https`, round: 2 }));
}

/** Explains the order of the steps, and why no data is lost. */
export function notePeerTls(cluster: ClusterView, actions: readonly Action[]): Findings {
  const names = actions.flatMap(({ kind, host }) => (kind === 'member-update' ? [host] : []));
  if (names.length === 0 || !canChangePeerUrls(cluster.input)) return [];
  return note('peers-to-tls', names, {
    what: t`${formatList(names, t`goes`, t`go`)} from http to https for peer traffic; all data is kept.`,
    why: t`${cluster.state === 'running' ? '' : t`Members are not listening on the URLs that the cluster lists, so all are started together on those URLs to restore quorum. `}First, every member gets its peer certificate and can connect over TLS, while ${formatList(names)} still ${names.length === 1 ? t`listens` : t`listen`} without TLS. Then each member in turn has its URL updated in the cluster ("member update") and then in its own configuration, and is restarted. Members restart one at a time, with quorum and health checks in between; no data directory is touched. If interrupted, run the same command to resume.`,
    remedy: [
      t`You do not need a snapshot first. To take one anyway, use the settings from`,
      `etcd-wizard handoff etcdctl ${cluster.profileArg}`,
      'etcdctl snapshot save before-peer-tls.db',
    ],
  });
}
