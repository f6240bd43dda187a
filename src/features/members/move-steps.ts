/** Steps of a move, with or without a quorum. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { formatMemberId } from '../../etcd/members.ts';
import { planAction } from '../../plan/action.ts';
import { planHostActions } from '../../plan/host-actions.ts';
import { listKeptAddresses } from '../../plan/moves.ts';
import { hasExternalCa } from '../../plan/requests.ts';
import { isStart } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';

/** @param id absent if no member answers yet */
export const planUpdate = ({ name, member }: HostView, before: readonly string[], id?: string): Action[] =>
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

/** Splits a host's actions into those that can come before its turn, with its certificates, and its configuration and restart. */
export function splitActions({ layout }: HostView, actions: readonly Action[]): { early: Action[]; atTurn: Action[] } {
  const early = actions.filter((action) => action.kind !== 'files' && !isStart(action));
  const starts = actions.filter(isStart);
  const action = actions.find((each) => each.kind === 'files');
  if (action === undefined) return { early, atTurn: starts };
  const texts = action.files.filter(({ content }) => content.kind === 'text');
  const certificates = action.files.filter((file) => !texts.includes(file));
  if (texts.length === 0) return { early: [...early, action], atTurn: starts };
  const id = `${action.id}:moved`;
  if (certificates.length === 0) return { early, atTurn: [{ ...action, id }, ...starts] };
  const { versioned, whileStopped, ...rest } = action;
  const write = (what: string) => t`write ${what}`;
  return {
    early: [
      ...early,
      {
        ...action,
        title: write(t`certificates and keys in ${layout.certificateRoot}`),
        files: certificates,
        enable: false,
      },
    ],
    atTurn: [
      {
        ...rest,
        id,
        title: write(texts.map(({ path }) => path).join(', ')),
        why: t`It still has the old peer URL.`,
        files: texts,
        leaves: [],
        folders: [],
      },
      ...starts,
    ],
  };
}

export const stopsForFiles = (actions: readonly Action[]): boolean =>
  actions.some((action) => action.kind === 'files' && action.whileStopped);

/** An external CA is not asked twice: its certificates keep the old addresses until they are renewed. */
export function planFinalCertificates(cluster: ClusterView, view: HostView): Action[] {
  const kept = listKeptAddresses(cluster, view);
  if (kept.length === 0 || hasExternalCa(cluster.input)) return [];
  const renewal: ClusterView = { ...cluster, input: { ...cluster.input, allowed: { renews: 'all' } } };
  const text = {
    title: t`remove ${formatList(kept)} from its certificates`,
    why: t`All members have their new addresses.`,
  };
  return planHostActions(renewal, view, undefined).map((action) => ({
    ...action,
    ...(action.kind === 'files' && text),
    id: `${action.id}:end`,
    round: 3,
  }));
}
