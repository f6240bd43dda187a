/** Adapts the questions of `handoff program` to the app's run screen, on which the app resumes an interrupted command. */

import { planAction } from '../../plan/action.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Plan } from '../../plan/types.ts';
import type { PlanJob } from './issue-client.ts';

/** That screen confirms only plans, so any other question becomes a plan with one step. */
export function createRunJob({ interaction, signal, emit }: RunContext, cluster: string): PlanJob {
  const confirm = (facts: readonly string[], question: string) => {
    const title = [...facts, question].map((line) => line.trim()).join(' ');
    const actions = planAction('mend', 'controller', { title, why: '' });
    const plan: Plan = { cluster, state: 'running', resolved: { token: '', versions: {} }, findings: [], actions };
    emit({ type: 'plan', plan });
    return interaction.acceptPlan(plan, false);
  };
  return {
    interaction,
    signal,
    confirm,
    confirmPlan: (plan, changed) => interaction.acceptPlan(plan, changed),
    report: emit,
  };
}
