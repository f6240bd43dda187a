/** Members that never found each other by name need those names once more, to agree on their IP addresses. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { type Findings, warn } from '../../plan/finding.ts';
import { listUrlHosts } from '../../plan/moves.ts';
import { leadsTo } from '../../plan/preflight/names.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { isMulticastName } from '../../profile/names.ts';
import { planNames } from '../replay/write-names.ts';

const getFormerHost = ({ current }: HostView): string =>
  listUrlHosts(current?.ETCD_INITIAL_ADVERTISE_PEER_URLS?.split(','))[0] ?? '';

const findFormerName = (view: HostView): string | undefined =>
  view.host.dnsNames.find((name) => name.toLowerCase() === getFormerHost(view));

export function planFormerNames(cluster: ClusterView, view: HostView): Action[] {
  const isUnresolved = (target: HostView) => {
    const name = findFormerName(target);
    return name !== undefined && (isMulticastName(name) || !leadsTo(target, view.facts.resolves[name]));
  };
  return !cluster.serves && cluster.hosts.some(isUnresolved) ? planNames(cluster, view) : [];
}

/** Only the profile's names can be written. */
export function checkFormerNames({ serves, hosts }: ClusterView): Findings {
  const dropped = hosts.filter((view) => isMulticastName(getFormerHost(view)) && findFormerName(view) === undefined);
  if (serves || dropped.length === 0) return [];
  return warn('former-name-dropped', dropped, {
    what: t`The members may not find each other as ${formatList(dropped.map(getFormerHost))}.`,
    why: t`Changing member addresses requires quorum.`,
    remedy: [t`Keep these names under dnsNames in the profile until the update is done.`],
  });
}
