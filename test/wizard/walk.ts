/** Walks through the wizard by its actions. */

import { listReviewRows, reduce, startWizard } from '../../src/wizard/reducer.ts';
import type { CaFacts, HostAnswer, QuestionId, WizardAction, WizardState } from '../../src/wizard/types.ts';

export const play = (actions: WizardAction[], from = startWizard()): WizardState => actions.reduce(reduce, from);
export const next = (text?: string): WizardAction => ({ type: 'next', ...(text !== undefined && { text }) });
/** What a user types for three hosts. */
export const THREE = 'pi@10.0.11.1\n10.0.21.1\n10.0.31.1';

/** Answers by question; every other question takes its default. */
export type Given = Partial<Record<QuestionId, string>>;

/**
 * From the first question or from `state` to the end, or to one question. What was not asked on the way is changed from
 * the review, so tests depend neither on the number nor on the order of the questions.
 * @param seen the certificate in the CA's file
 */
export function walk(
  given: Given,
  { to, state = startWizard(), seen }: { to?: QuestionId; state?: WizardState; seen?: CaFacts } = {},
): WizardState {
  let now = state;
  const left = new Set(Object.keys(given));
  for (let step = 0; step < 60 && now.status === 'asking'; step += 1) {
    const rows = now.current === 'review' ? listReviewRows(now).filter(({ editable }) => editable) : [];
    const row = rows.find(({ id }) => left.has(id) || id === to);
    if (row !== undefined) now = reduce(now, { type: 'edit', id: row.id });
    if (now.current === to) return now;
    left.delete(now.current);
    if (now.current === 'hosts' && now.answers.hosts === undefined)
      now = reduce(now, { type: 'addHosts', text: given.hosts ?? '10.0.0.1' });
    now = reduce(now, next(now.current === 'hosts' ? undefined : given[now.current]));
    const file = now.answers.caFile;
    if (seen !== undefined && file !== undefined) now = reduce(now, { type: 'seenCa', file, ca: seen });
  }
  return now;
}

/** Back to an earlier question. */
export function goBack(state: WizardState, to: QuestionId): WizardState {
  let now = state;
  for (let step = 0; step < 60 && now.current !== to; step += 1) now = reduce(now, { type: 'back' });
  return now;
}

export const host = (name: string, address: string, more: Partial<HostAnswer> = {}): HostAnswer => ({
  name,
  address,
  dnsNames: [],
  ssh: {},
  ...more,
});
