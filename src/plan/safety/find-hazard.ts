/** Walks a plan over the model of its cluster, to find the first step that would take the cluster from its clients. Pure. */

import { getQuorum } from '../../etcd/members.ts';
import { canJoin } from '../../etcd/versions.ts';
import { isValidForHost } from '../../pki/hostname.ts';
import { isRestore } from '../allowed.ts';
import type { UnexpectedSource } from '../peer-sources.ts';
import { listRefusedSources } from '../preflight/peer-source.ts';
import { listRounds, listTurns, type Turn } from '../rounds.ts';
import type { Action, Plan } from '../types.ts';
import type { ClusterView } from '../view.ts';
import { applyAction, buildModel, type ModelMember } from './model.ts';

export interface Hazard {
  /**
   * quorum: too few voting members stay up. certificate: a member's certificate does not match its endpoint. isolated: a restarted member
   * and its peers reject each other. version: a new member is older than the cluster.
   */
  kind: 'quorum' | 'certificate' | 'isolated' | 'version';
  action: Action;
  /** Before that action. */
  members: ModelMember[];
}

type Planned = Pick<Plan, 'actions' | 'removal'>;

/** A cluster without a quorum has none to lose. An uninstall and a restore stop the cluster on purpose. */
export function findHazard(cluster: ClusterView, { actions, removal }: Planned): Hazard | undefined {
  if (actions.length === 0 || !cluster.serves || removal || isRestore(cluster.input)) return undefined;
  const refused = listRefusedSources(cluster);
  let members = buildModel(cluster);
  const staysSmall = listVoters(actions.reduce(applyAction, members)).length <= 2;
  // Hosts without a restart change at the same time, so a step counts only if it makes things worse.
  for (const turn of listRounds(actions).flatMap(([, round]) => listTurns(round))) {
    const { host, steps, start } = turn;
    const all = start ? [...steps, start] : steps;
    const action = all.at(-1) as Action;
    const after = all.reduce(applyAction, members);
    const find = (list: ModelMember[]) => list.find(({ name }) => name === host);
    const [was, is] = [find(members), find(after)];
    const report = (kind: Hazard['kind']): Hazard => ({ kind, action, members });

    if (isRestart(turn) && !canSpare(members, host, staysSmall)) return report('quorum');
    if (hasQuorum(members) && !hasQuorum(after)) return report('quorum');
    if (was && is) {
      if (locksOutClients(is) && !locksOutClients(was)) return report('certificate');
      if (start && was.isUp && isIsolated(is, after, refused)) return report('isolated');
      if (start && !is.votes && isTooOld(cluster, is, after)) return report('version');
    }
    members = after;
  }
  return undefined;
}

const isRestart = ({ start }: Turn): boolean => start?.kind === 'restart' && start.wasRunning;

export const listVoters = (members: readonly ModelMember[]): ModelMember[] => members.filter(({ votes }) => votes);

function hasQuorum(members: readonly ModelMember[], without?: string): boolean {
  const voters = listVoters(members);
  return voters.filter(({ isUp, name }) => isUp && name !== without).length >= getQuorum(voters.length);
}

/** With one or two members every restart interrupts the quorum. A cluster that grows to three can restart them afterward. */
function canSpare(members: readonly ModelMember[], host: string, staysSmall: boolean): boolean {
  if (hasQuorum(members, host)) return true;
  return staysSmall && listVoters(members).every(({ isUp, name }) => isUp || name === host);
}

function locksOutClients({ isUp, server, endpoints }: ModelMember): boolean {
  if (!isUp || server === undefined || endpoints.length === 0) return false;
  return !endpoints.some((endpoint) => isValidForHost(server, endpoint));
}

/** Open connections outlive a change of routes, but not a restart. Two members need a connection in only one direction. */
function isIsolated(member: ModelMember, members: readonly ModelMember[], refused: readonly UnexpectedSource[]) {
  const isRefused = ({ name, peer }: ModelMember, by: ModelMember) =>
    refused.some(({ from, to, address }) => from === name && to === by.name && peer && !isValidForHost(peer, address));
  const others = listVoters(members).filter((each) => each !== member);
  return others.length > 0 && others.every((other) => isRefused(member, other) && isRefused(other, member));
}

function isTooOld({ input }: ClusterView, { version }: ModelMember, members: readonly ModelMember[]): boolean {
  const versions = listVoters(members).map((each) => each.version);
  return version !== undefined && !canJoin(version, versions, input.observed?.storageVersion);
}
