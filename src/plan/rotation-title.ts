/**
 * Names the phases of a CA rotation. This is separate from `rotation-phases.ts`, so that the screens need not load the
 * planner.
 */

import { t } from '../base/language.ts';
import { ROTATION_PHASES, type Rotation } from './controller-state.ts';
import type { Plan } from './types.ts';

export const formatPhase = (phase: Rotation['phase']): string =>
  t`phase ${ROTATION_PHASES.indexOf(phase) + 1} of ${ROTATION_PHASES.length}`;

/** For the title of a plan. Undefined unless it begins one of the three phases. */
export function describePhase({ actions, findings }: Pick<Plan, 'actions' | 'findings'>): string | undefined {
  const action = actions.find((each) => each.kind === 'rotate-ca');
  if (action === undefined || findings.some(({ id }) => id === 'rotation-at-once')) return undefined;
  return t`CA rotation, ${formatPhase(action.phase)}`;
}
