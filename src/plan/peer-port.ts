/**
 * Keeps clients off the peer port once one of them is limited. With one CA for both ports, a client could otherwise pose as a
 * member there and get all data. allowed-names.ts decides when a member may require the name. Pure.
 */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { ALLOWED_NAME_FLAGS } from '../etcd/setting.ts';
import { MEMBER_NAME, needsMemberName } from '../profile/client-access.ts';
import { planAction } from './action.ts';
import {
  canCheckPeerName,
  getAllowedNames,
  getEffectiveName,
  postponesMemberName,
  withPeerName,
} from './allowed-names.ts';
import { type Findings, warn } from './finding.ts';
import { buildFilesAction } from './host-actions.ts';
import { renderMemberFiles } from './member-files.ts';
import { RESTARTS_AFTER_USERS } from './rounds.ts';
import type { Action, FileChange } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/**
 * A later round for members that cannot require the name in the first, because that round only gives it to the peer
 * certificates.
 * @param views in restart order
 */
export function planPeerPort(cluster: ClusterView, views: readonly HostView[]): Action[] {
  if (!needsMemberName(cluster.input.profile) || postponesMemberName(cluster)) return [];
  return views
    .filter((view) => canCheckPeerName(view) && getAllowedNames(cluster, view).peer === undefined)
    .flatMap((view) => planMemberChange(cluster, view));
}

function planMemberChange(cluster: ClusterView, view: HostView): Action[] {
  const filesBefore = renderMemberFiles(cluster, view).files;
  const files = renderMemberFiles(cluster, withPeerName(view, MEMBER_NAME)).files.flatMap(
    ({ path, text, owned }): FileChange[] => {
      const before = filesBefore.find((each) => each.path === path)?.text;
      return before === text ? [] : [{ path, content: { kind: 'text', text }, ...owned, change: 'replace', before }];
    },
  );
  const actions = [
    ...buildFilesAction(view, {
      files,
      reasons: [t`one CA signs for clients and members, so the peer port has to refuse clients`],
    }),
    ...planAction('restart', view.name, {
      title: t`restart the member`,
      why: t`Listener settings are read only at startup.`,
      commands: view.runtime.listStartCommands(view.layout, true),
      wasRunning: true,
    }),
  ];
  return actions.map((action) => ({ ...action, id: `${action.id}:peer-port`, round: RESTARTS_AFTER_USERS }));
}

/** Names the members whose peer port no run can close. */
export function checkPeerPort({ input, hosts }: ClusterView): Findings {
  if (!needsMemberName(input.profile)) return [];
  const openHosts = hosts.filter((view) => !canCheckPeerName(view) && getEffectiveName(view, 'peer') === undefined);
  if (openHosts.length === 0) return [];
  const flag = `--${ALLOWED_NAME_FLAGS.peer}=${MEMBER_NAME}`;
  return warn('peer-port-open', openHosts, {
    what: t`A limited client can pose as a member on the peer port of ${formatList(openHosts)}.`,
    why: t`One CA signs for clients and members, and etcd-wizard cannot set ${flag} there.`,
    remedy: [
      openHosts.some(({ isControlPlane }) => isControlPlane)
        ? t`Add that flag to etcd’s manifest on one host at a time, and to etcd.local.extraArgs in kubeadm’s configuration.`
        : t`Upgrade etcd, then replay the profile. The flag needs 3.4, or 3.5.15 under OpenRC.`,
    ],
  });
}
