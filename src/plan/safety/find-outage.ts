/** Simulates a plan's stops and starts, to find the members whose stop interrupts the quorum. Pure. */

import { uniq } from 'es-toolkit/array/uniq';
import { findListed, formatMemberId, getQuorum } from '../../etcd/members.ts';
import { isStart, listRounds, listTurns } from '../rounds.ts';
import { isMemberStop } from '../stop-member.ts';
import type { Action } from '../types.ts';
import { type ClusterView, type HostView, isRunning } from '../view.ts';

export interface Outage {
  /** The members whose stop interrupts the quorum. */
  hosts: string[];
  /** The number of voting members at that time. */
  memberCount: number;
  /** Several members are down at once. */
  isTogether: boolean;
  /** The plan starts none of them again. */
  isPermanent: boolean;
}

export function findOutage(cluster: ClusterView, actions: readonly Action[]): Outage | undefined {
  const voters = new Set(listPresentVoters(cluster));
  const running = new Set(listRunning(cluster));
  const uninspected = listUninspected(cluster);
  const outageHosts: string[] = [];
  let memberCount = 0;
  let isTogether = false;
  for (const batch of listBatches(cluster, actions)) {
    for (const { kind, host } of batch) {
      if (kind === 'member-remove') voters.delete(host);
      if (kind === 'member-promote') voters.add(host);
    }
    const mayHaveHadQuorum = isQuorum(voters, [...running, ...uninspected]);
    const stoppedVoters = uniq(batch.flatMap(listStopped)).filter((name) => running.has(name) && voters.has(name));
    for (const name of stoppedVoters) running.delete(name);
    if (mayHaveHadQuorum && stoppedVoters.length > 0 && !isQuorum(voters, [...running])) {
      outageHosts.push(...stoppedVoters);
      memberCount = voters.size;
      isTogether ||= stoppedVoters.length > 1;
    }
    for (const name of batch.flatMap(listStarted)) running.add(name);
  }
  if (outageHosts.length === 0) return undefined;
  return {
    hosts: uniq(outageHosts),
    memberCount,
    isTogether,
    isPermanent: outageHosts.every((name) => !running.has(name)),
  };
}

export const hasRunningMajority = (cluster: ClusterView): boolean =>
  isQuorum(new Set(listPresentVoters(cluster)), listRunning(cluster));

const isQuorum = (voters: ReadonlySet<string>, names: readonly string[]): boolean =>
  [...voters].filter((name) => names.includes(name)).length >= getQuorum(voters.size);

/**
 * The voting members before the run; the profile has those after it. Without that, the hosts' configurations are used,
 * and else the profile.
 */
export function listPresentVoters({ present, hosts, input: { profile } }: ClusterView): string[] {
  if (present !== undefined && present.members.length > 0) {
    const voters = present.members.filter(({ isLearner }) => !isLearner);
    return voters.map((entry) => {
      // A host that joins in this run is not the listed member, even if it has that member's name.
      const view = hosts.find(({ member, getsNewData }) => !getsNewData && findListed(voters, member) === entry);
      return view?.name ?? (entry.name || formatMemberId(entry.id));
    });
  }
  const configuredMembers = hosts
    .filter(({ configuredCluster }) => configuredCluster === profile.name)
    .flatMap(({ configuredVariables }) => configuredVariables?.ETCD_INITIAL_CLUSTER?.split(',') ?? [])
    .map((entry) => entry.replace(/=.*/, ''));
  return configuredMembers.length > 0 ? uniq(configuredMembers) : profile.hosts.map(({ name }) => name);
}

/**
 * The members that may be serving clients. One that does not answer counts if it runs, because it may still serve
 * connections that are open.
 */
const listRunning = ({ present, hosts }: ClusterView): string[] => [
  ...(present?.serving ?? []),
  ...hosts.filter((view) => isRunning(view) || runsReplacedMember(view)).map(({ name }) => name),
];

/**
 * Whether the host still runs a member whose data this plan replaces. The host view lists that process as a foreign
 * etcd.
 */
export const runsReplacedMember = ({ isReturningHost, foreignProcesses, layout }: HostView): boolean =>
  isReturningHost && foreignProcesses.some(({ dataDir }) => dataDir === layout.dataDir);

/**
 * The hosts that could not be inspected, if no member answers either. Their members may be running, so they count
 * toward the quorum before a stop, but not after it.
 */
function listUninspected({ present, hosts, input: { profile } }: ClusterView): string[] {
  if (present !== undefined) return [];
  return profile.hosts.map(({ name }) => name).filter((name) => hosts.every((view) => view.name !== name));
}

/**
 * Groups the actions that run at the same time. In each round, the hosts whose member is not started or restarted
 * go together, then the others one by one. In a cluster without a quorum, round 1 runs on all hosts at once.
 */
function listBatches({ state }: ClusterView, actions: readonly Action[]): Action[][] {
  return listRounds(actions).flatMap(([round, all]) => {
    if (state !== 'running' && round === 1) return [all];
    const turns = listTurns(all);
    return [
      turns.flatMap(({ steps, start }) => (start ? [] : steps)),
      ...turns.flatMap(({ steps, start }) => (start ? [[...steps, start]] : [])),
    ];
  });
}

// `action.starts` names the members that an action restarts by itself, so they count as both stopped and started.
const listStarted = (action: Action): string[] => (isStart(action) ? [action.host] : (action.starts ?? []));

const listStopped = (action: Action): string[] => (stopsMember(action) ? [action.host] : (action.starts ?? []));

/** The members that the actions start or stop. */
export const listInterrupted = (actions: readonly Action[]): string[] =>
  actions.flatMap((action) => [...listStarted(action), ...listStopped(action)]);

function stopsMember(action: Action): boolean {
  switch (action.kind) {
    case 'restart':
      return true;
    case 'stop-foreign':
      return isMemberStop(action);
    case 'old-address':
      return action.stops === true;
    case 'files':
      return action.whileStopped === true;
    case 'mend':
      // A fix of file owners may have to stop the member.
      return action.owners !== undefined && action.owners.stop.length > 0;
    default:
      return false;
  }
}
