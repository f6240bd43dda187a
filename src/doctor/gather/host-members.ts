/** Decides which of a host's etcd instances are inspected as members, and under which names. */

import { normalizeUrl } from '../../etcd/members.ts';
import { listClusters, sortByName } from '../../hosts/discovery/clusters.ts';
import {
  chooseEtcd,
  type EtcdInstance,
  getSetting,
  isUnused,
  listInstances,
  type MemberTarget,
} from '../../hosts/discovery/instances.ts';
import type { Discovery } from '../../hosts/discovery/types.ts';
import { parseUrl } from '../queries.ts';

/** How a host without a profile is searched for further members. */
export interface MemberSearch {
  /** The given endpoints that have no host of their own. */
  endpoints: readonly MemberTarget[];
  /** An instance of the cluster to inspect, if the host has several. */
  instance?: string | undefined;
}

export interface HostMembers {
  /** The instances to inspect, each with the name and URLs (`target`) that it is known by. */
  members: { etcd: EtcdInstance; target: MemberTarget }[];
  /** Every etcd instance on the host. */
  all: EtcdInstance[];
  /** The names of the host's clusters, the inspected one first. */
  clusters: string[];
}

const getName = (etcd: EtcdInstance): string => getSetting(etcd, 'name');

/** @param addresses of the host, at which it publishes the ports of containers */
function isReachedAt(etcd: EtcdInstance, { clientUrl = '' }: MemberTarget, addresses: readonly string[]): boolean {
  const advertised = getSetting(etcd, 'advertise-client-urls').split(',');
  if (advertised.some((url) => normalizeUrl(url) === normalizeUrl(clientUrl))) return true;
  const { host = '', port } = parseUrl(clientUrl) ?? {};
  const published = etcd.manager?.container?.network?.ports.map(({ outside }) => String(outside));
  const listening = getSetting(etcd, 'listen-client-urls').split(',');
  const ports = published ?? listening.map((url) => parseUrl(url)?.port);
  return addresses.includes(host) && ports.includes(port);
}

/**
 * Like `chooseEtcd`, but ignores a package's unused service. A client's host may have one, because it came with
 * etcdctl.
 */
function chooseInUse(discovery: Discovery, ownTarget: MemberTarget): ReturnType<typeof chooseEtcd> {
  // Given a URL, `chooseEtcd` leaves an unused service out anyway.
  if ((ownTarget.clientUrl ?? ownTarget.peerUrl) !== undefined) return chooseEtcd(discovery, ownTarget);
  const unused = listInstances(discovery).filter(isUnused);
  const managers = discovery.managers.filter((each) => unused.every(({ manager }) => manager !== each));
  return chooseEtcd({ ...discovery, managers }, ownTarget);
}

/**
 * @param ownTarget the name and URLs under which the host was given
 * @param search if absent, only the instance that fits that target best is chosen
 */
export function chooseMembers(
  discovery: Discovery,
  ownTarget: MemberTarget,
  search: (MemberSearch & { addresses: readonly string[] }) | undefined,
): HostMembers {
  const { member: best, others } = chooseInUse(discovery, ownTarget);
  if (best === undefined) return { members: [], all: others, clusters: [] };
  const all = [best, ...others];
  const hostClusters = listClusters(all);
  const chosenCluster = hostClusters.find(({ names }) => names.includes(search?.instance ?? '')) ?? hostClusters[0];
  // A rival competes for the port of another etcd, and is not listed as a cluster of its own.
  const bystanders = hostClusters.filter((each) => each !== chosenCluster && !each.isRival);
  // No cluster is chosen if all instances are unused.
  const clusters = [chosenCluster ?? [], bystanders].flat().map(({ name }) => name);
  if (search === undefined) return { members: [{ etcd: best, target: ownTarget }], all, clusters };

  const addresses = [...search.addresses, parseUrl(ownTarget.clientUrl ?? '')?.host ?? ownTarget.name];
  const findEndpoint = (etcd: EtcdInstance) => search.endpoints.find((each) => isReachedAt(etcd, each, addresses));
  const instances = chosenCluster?.instances ?? [best];
  // `listClusters` keeps the order of `all`, in which the best fit for `ownTarget` is first. That order decides only if
  // `ownTarget` has a client URL. Otherwise an instance that a given endpoint reaches comes first.
  const firstInstance = ownTarget.clientUrl === undefined ? instances.find(findEndpoint) : instances[0];
  const sortedInstances = sortByName(instances);
  const ordered = firstInstance
    ? [firstInstance, ...sortedInstances.filter((each) => each !== firstInstance)]
    : sortedInstances;
  const members: HostMembers['members'] = [];
  for (const etcd of ordered) {
    const endpoint = findEndpoint(etcd);
    const isEndpointUnused = endpoint !== undefined && members.every(({ target }) => target !== endpoint);
    // The first instance takes the host's own target, unless that has no URL and a given endpoint reaches the instance.
    if (members.length === 0 && (ownTarget.clientUrl !== undefined || !isEndpointUnused))
      members.push({ etcd, target: ownTarget });
    else members.push({ etcd, target: isEndpointUnused ? endpoint : { name: `${ownTarget.name}/${getName(etcd)}` } });
  }
  return { members, all, clusters };
}
