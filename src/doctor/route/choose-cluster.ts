/**
 * Chooses the saved cluster that a pasted text is about, by the hosts that the text names.
 * The full-screen app, the plain menu and the command line all ask here, so that they choose the same cluster.
 */

import type { ManagerKind } from '../evidence.ts';
import {
  getSearchedText,
  isIdentifying,
  listCertificateNames,
  listDialedHosts,
  listServerNames,
  type Pasted,
} from './named-hosts.ts';

export interface SavedCluster {
  name: string;
  addresses: readonly string[];
  /** Other names of its hosts, such as those for SSH. They count only if a client dialed them. */
  aliases?: readonly string[];
  ports?: readonly number[];
  /** The clients that its profile limits to a key prefix. */
  limitedClients?: readonly string[];
}

export type ClusterChoice =
  /** `others`: the remaining saved clusters, in case the user meant another one. */
  | { kind: 'saved'; name: string; others: string[] }
  /** The user chooses one of these, or names a host. */
  | { kind: 'ask'; others: string[] }
  /** The text comes from a place that the doctor cannot log in to: a pod, Talos or Windows. */
  | { kind: 'out-of-reach' };

export const OUT_OF_REACH = ['pod', 'talos', 'windows'] as const satisfies ManagerKind[];

/** @param openedCluster the saved cluster on whose dashboard the text was pasted */
export function chooseCluster(pasted: Pasted, saved: readonly SavedCluster[], openedCluster?: string): ClusterChoice {
  const names = saved.map(({ name }) => name);
  const selectCluster = (name: string): ClusterChoice => ({
    kind: 'saved',
    name,
    others: names.filter((each) => each !== name),
  });
  const namedClusters = listNamedClusters(pasted, saved);
  if (openedCluster !== undefined && (namedClusters.length === 0 || namedClusters.includes(openedCluster)))
    return selectCluster(openedCluster);
  const [firstNamed, secondNamed] = namedClusters;
  if (firstNamed !== undefined && secondNamed === undefined) return selectCluster(firstNamed);
  if (firstNamed !== undefined) return { kind: 'ask', others: [...new Set([...namedClusters, ...names])] };
  if (OUT_OF_REACH.some((kind) => kind === pasted.evidence.manager?.kind)) return { kind: 'out-of-reach' };
  // A single saved cluster is assumed, unless the text dials some other host.
  const [only, other] = names;
  if (only !== undefined && other === undefined && !namesAnyHost(pasted)) return selectCluster(only);
  return { kind: 'ask', others: names };
}

const namesAnyHost = (pasted: Pasted): boolean => listDialedHosts(pasted).some(isIdentifying);

/**
 * Lists the saved clusters whose hosts the text names. A host that was dialed counts for more than one that is only
 * mentioned.
 */
export function listNamedClusters(pasted: Pasted, saved: readonly SavedCluster[]): string[] {
  const dialedHosts = listDialedHosts(pasted);
  const tokens = new Set(getSearchedText(pasted).split(/[^\w.-]+/));
  const includesAny = (hosts: ReadonlySet<string>, names: readonly string[] = []) =>
    names.some((each) => hosts.has(each.toLowerCase()));
  const contactedHosts = new Set([...dialedHosts, ...listServerNames(pasted)]);
  const contactedClusters = saved.filter(
    ({ addresses, aliases }) => includesAny(contactedHosts, addresses) || includesAny(contactedHosts, aliases),
  );
  // If the text dials a real host that is not saved, other addresses in it may be those of clients. Only names in a
  // certificate count then.
  const mentionedHosts = dialedHosts.some(isIdentifying) ? new Set(listCertificateNames(pasted)) : tokens;
  const candidates =
    contactedClusters.length > 0
      ? contactedClusters
      : saved.filter(({ addresses }) => includesAny(mentionedHosts, addresses));
  // Clusters that share hosts have different ports.
  const candidatesByPort = candidates.filter(({ ports = [] }) => ports.some((port) => tokens.has(`${port}`)));
  return (candidatesByPort.length > 0 ? candidatesByPort : candidates).map(({ name }) => name);
}
