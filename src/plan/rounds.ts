/**
 * The order in which a plan is applied to a running cluster: in numbered rounds, and within a round host by host. The
 * engine follows this order, and the safety check simulates it.
 */
import { groupBy } from '../base/group.ts';
import type { Action, ActionOf } from './types.ts';

export type StartAction = ActionOf<'start' | 'restart'>;

export const isStart = (action: Action): action is StartAction => action.kind === 'start' || action.kind === 'restart';

export const isReboot = (action: Action): boolean => isStart(action) && action.reboot !== undefined;

/** The round of restarts that follows a change of etcd's users in round 3. */
export const RESTARTS_AFTER_USERS = 3.5;

export const getRound = ({ round = 1 }: Action): number => round;

export const toRound = (round: number, actions: readonly Action[]): Action[] =>
  actions.map((action) => ({ ...action, round }));

export const listRounds = (actions: readonly Action[]): [round: number, actions: Action[]][] =>
  [...groupBy(actions, getRound)].sort(([a], [b]) => a - b);

/** What one host does in one round: its steps, then the start of its member. */
export interface Turn {
  host: string;
  steps: Exclude<Action, StartAction>[];
  start?: StartAction;
}

/** Hosts whose member is not started come first. The others follow one at a time, in the plan's order. */
export function listTurns(round: readonly Action[]): Turn[] {
  // Actions on the "controller", the computer that runs etcd-wizard, belong to no host.
  const onHosts = round.filter(({ host }) => host !== 'controller');
  const turns = [...groupBy(onHosts, ({ host }) => host)].map(([host, actions]) => ({
    host,
    steps: actions.filter((action) => !isStart(action)),
    start: actions.find(isStart),
  }));
  return [...turns.filter(({ start }) => !start), ...turns.filter(({ start }) => start)];
}
