/** Decides whether a run ends with the verification of access, and loads it only then. */

import { isRestore } from '../../../plan/allowed.ts';
import type { Action, ActionKind, Plan } from '../../../plan/types.ts';
import type { ConvergeOptions } from '../../options.ts';
import type { AccessVerification } from './index.ts';

const KINDS: readonly ActionKind[] = [
  'users',
  'issue-client',
  'import-client',
  'rotate-ca',
  'client-files',
  'member-remove',
  'store-revocations',
];

function changesAccess(action: Action): boolean {
  if (action.kind !== 'files') return KINDS.includes(action.kind);
  return (
    action.leaves.length > 0 || action.files.some(({ content }) => ['revocations', 'trust'].includes(content.kind))
  );
}

/**
 * Call it before the run changes anything.
 * @returns undefined if the plan leaves access as it is, and the last change was verified
 */
export async function openAccessVerification(
  { state, embedded, operation }: ConvergeOptions,
  plan: Plan,
): Promise<AccessVerification | undefined> {
  const { provedAt } = await state.read();
  const isDue =
    provedAt === undefined ||
    operation.reportsAccess ||
    plan.isPreliminary ||
    isRestore(operation) ||
    plan.actions.some(changesAccess);
  if (!isDue || embedded || plan.isUninstall) return undefined;
  const { AccessVerification } = await import('./index.ts');
  return new AccessVerification((await state.lastHealthy.read())?.healthyAt ?? 0);
}
