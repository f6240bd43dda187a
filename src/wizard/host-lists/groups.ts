import { formatCount, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';

/** k0s runs etcd on its controllers; its lists have no group etcd. */
const MEMBERS = [/^etcd$/i, /^controllers?$/i];
/** K3s runs etcd on its servers, kubeadm on its control plane. */
const SERVERS = /(?:^|[^a-z])(?:servers?|masters?|control[-_ ]?plane)$/i;
/** "servers" implies etcd only if the list also has one of these groups. */
const AGENTS = /(?:^|[^a-z])(?:agents?|workers?|nodes?|clients?)$/i;

/** Selects the hosts that run etcd, or all if the list does not say which. */
export function selectMembers<T>(
  hosts: readonly T[],
  listGroups: (host: T) => readonly string[],
): { members: readonly T[]; note?: string } {
  const groups = new Map(hosts.map((each) => [each, listGroups(each)]));
  const find = (host: T, pattern: RegExp) => groups.get(host)?.find((name) => pattern.test(name));
  const isAgent = (host: T) => groups.get(host)?.length === 0 || find(host, AGENTS) !== undefined;
  const hasAgents = hosts.every((each) => find(each, SERVERS) !== undefined || isAgent(each));
  for (const pattern of hasAgents ? [...MEMBERS, SERVERS] : MEMBERS) {
    const members = hosts.filter((each) => find(each, pattern) !== undefined);
    const [first] = members;
    const others = hosts.length - members.length;
    if (first === undefined) continue;
    if (others === 0) return { members };
    return {
      members,
      note: t`Only the hosts in group ${find(first, pattern)} are used; ${formatCount(others, 'other host')} in the list ${pluralize(others, t`is`, t`are`)} skipped.`,
    };
  }
  return { members: hosts };
}
