/** The last stage of every plan. */
import type { Transport } from '../hosts/transport.ts';
import type { PlanInput } from '../plan/input.ts';
import type { Plan } from '../plan/types.ts';
import type { ConvergeOptions } from './options.ts';

export async function withLosses(
  _options: ConvergeOptions,
  _connected: ReadonlyMap<string, Transport>,
  _input: PlanInput,
  plan: Plan,
): Promise<Plan> {
  return plan;
}
