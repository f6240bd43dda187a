/** The wizard checks each file of an existing CA as soon as its path is entered. This file decides what to check. */

import type { CaAnswer } from '../ca/existing/check-answer.ts';
import type { WizardState } from './types.ts';

/** @param after the state once the current question of `before` was answered */
export function findCaAnswer(before: WizardState, after: WizardState): CaAnswer | undefined {
  const { caFile: certFile, caSigner, caKey, caChain } = after.answers;
  if (after.error !== undefined || certFile === undefined) return undefined;
  if (before.current === 'caFile') return { field: 'certFile', certFile };
  const keyFile = caSigner === 'key' ? caKey : undefined;
  if (before.current === 'caKey') return { field: 'keyFile', certFile, keyFile };
  if (before.current === 'caChain' && caChain) return { field: 'chainFile', certFile, keyFile, chainFile: caChain };
  return undefined;
}

/** Stays at the question, and keeps the text for correction. */
export const rejectAnswer = (state: WizardState, text: string, error: string): WizardState => ({
  ...state,
  typed: { ...state.typed, [state.current]: text },
  error,
});
