/** Members whose hosts are lost in a way that no replay repairs: the user has to decide how to continue. */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';

export interface Recovery {
  /**
   * `data-lost`: the host still has the member's configuration. `moved`: members answer at each other's addresses.
   * `returned`: a restore or rescue left the host out, and its old member runs again.
   */
  problem: 'reinstalled' | 'data-lost' | 'unreachable' | 'moved' | 'returned';
  hosts: string[];
  /** Whether the other members have a quorum. `none`: the problem affects all hosts. */
  others: 'quorum' | 'no-quorum' | 'none';
  /** Why the hosts could not be reached. */
  reasons?: string[];
  /** By member name, the address at which a host that moved or returned was found. */
  addresses?: Record<string, string>;
}

export function describeProblem({ problem, hosts }: Pick<Recovery, 'problem' | 'hosts'>): string {
  const names = formatList(hosts);
  const isOne = hosts.length === 1;
  if (problem === 'unreachable') return isOne ? t`${names} is unreachable` : t`${names} are unreachable`;
  if (problem === 'moved') return t`These hosts have new addresses: ${names}`;
  if (problem === 'returned')
    return isOne
      ? t`${names} is no longer a member, but runs etcd with its own data`
      : t`${names} are no longer members, but run etcd with their own data`;
  if (problem === 'data-lost') return isOne ? t`${names} has lost its data` : t`${names} have lost their data`;
  return isOne ? t`${names} looks reinstalled` : t`These hosts look reinstalled: ${names}`;
}

export const describeNewAddresses = (addresses: Readonly<Record<string, string>>): string[] =>
  Object.entries(addresses).map(([name, address]) => t`${name} is now at ${address}.`);

/** The cause of a `preflight` error: the findings that stop the plan. */
export class BlockedPlan {
  constructor(readonly stops: readonly { id: string; recovery?: Recovery }[]) {}
}

/** The ids of findings that mean that a host could not be inspected. */
const UNINSPECTED = ['unreachable', 'needs-sudo', 'unreadable'];

/**
 * The recovery that the app offers after a blocked plan. An unreachable host comes before lost data, because it may
 * still have the data.
 */
export function findRecovery(thrown: unknown): Recovery | undefined {
  if (thrown instanceof Error) return findRecovery(thrown.cause);
  if (!(thrown instanceof BlockedPlan)) return undefined;
  const { stops } = thrown;
  const recoveries = stops.flatMap(({ recovery }) => recovery ?? []);
  const moved = recoveries.find(({ problem }) => problem === 'moved');
  if (moved) return moved;
  const unreachable = recoveries.filter(({ problem }) => problem === 'unreachable');
  // An offer to recover from an unreachable host would hide the other blocking findings.
  const hasStopWithoutRecovery = recoveries.length < stops.length;
  if (unreachable.length > 0 && hasStopWithoutRecovery) return undefined;
  // A host that could not be inspected may have the data.
  if (stops.some(({ id, recovery }) => recovery === undefined && UNINSPECTED.includes(id))) return undefined;
  const offered = unreachable.length > 0 ? unreachable : recoveries;
  const [first] = offered;
  return (
    first && {
      ...first,
      hosts: offered.flatMap(({ hosts }) => hosts),
      reasons: offered.flatMap(({ reasons = [] }) => reasons),
    }
  );
}

/**
 * @param reference the profile's name or path
 * @param without the hosts that the rebuilt cluster leaves out
 * @param over the cluster's name, which confirms a rescue although most members may still have their data
 */
export const formatRescueCommand = (reference: string, without: readonly string[], over?: string): string =>
  quoteAll([
    'etcd-wizard',
    'rescue',
    reference,
    ...without.flatMap((host) => ['--without', host]),
    ...(over ? ['--over', over] : []),
  ]);
