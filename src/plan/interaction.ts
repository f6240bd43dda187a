/** Prompts of a run. Every front end implements them: Ink, plain text and non-interactive. */

import type { ConnectQuestions } from '../hosts/transport.ts';
import type { Emit } from './events.ts';
import type { Plan } from './types.ts';

/**
 * Why a plan is shown again. false: it is not. true: the hosts have changed since it was first shown. `continued`: it
 * is the rest of a plan whose first steps are done.
 */
export type PlanChange = boolean | 'continued';

/** The Vault to which a profile sends credentials. */
export interface CredentialsTarget {
  /** Origin: scheme, host and port. */
  address: string;
  /** What would be sent ("the password of user etcd-pi1"). */
  what: string;
  /** CA file with which the profile verifies that address; absent: the CAs of this machine. */
  caFile?: string;
}

export interface Interaction extends ConnectQuestions {
  /** Confirms sending credentials to an address that only the profile names. Asked once for each profile and address. */
  sendCredentials(target: CredentialsTarget): Promise<boolean>;
  /**
   * Asks the user to type the cluster's name before its data is removed. `text` says what is about to happen. Resolves
   * to false if the user backs out.
   */
  typeName(cluster: string, text: string): Promise<boolean>;
  /** Set if the user reviews each plan. Absent if command-line flags accept them. */
  readsPlans?: true;
  /** Asks whether to apply the plan, which the event `plan` has already shown. */
  acceptPlan(plan: Plan, changed: PlanChange): Promise<boolean>;
}

/** A run's link to its front end: prompts, events and cancellation. */
export interface RunContext {
  interaction: Interaction;
  emit: Emit;
  signal: AbortSignal;
}

/**
 * Marks password prompts as read-only. A diagnosis uses this, so that a login installs an SSH key only if the user asks
 * for it.
 */
export const asReadOnly = (interaction: Interaction): Interaction => ({
  ...interaction,
  secret: (question) => interaction.secret({ ...question, isReadOnly: true }),
});
