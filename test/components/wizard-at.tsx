/** The wizard at one of its questions, as a draft leads there, in a window that closes after the test. */
import type { ReactNode } from 'react';
import { vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { Wizard } from '../../components/screens/wizard/wizard.tsx';
import { startWizard, toDraft } from '../../src/wizard/reducer.ts';
import { listAskedQuestions } from '../../src/wizard/sequence.ts';
import type { Answers, QuestionId } from '../../src/wizard/types.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { type Drawing, draw } from './draw.tsx';

const HOSTS = ['10.0.11.1', '10.0.21.1', '10.0.31.1'].map((address, index) => ({
  name: `pi${index + 1}`,
  address,
  dnsNames: [],
  ssh: { user: 'pi' },
}));
/** What is answered before the question for the CA. */
export const LAB: Answers = {
  name: 'lab',
  topology: 'external',
  runtime: 'auto',
  consumers: ['etcdctl'],
  hosts: HOSTS,
  addressing: 'ip',
};

/** With the default of every question before `current` that these answers leave open, so new questions do not matter. */
function acceptDefaults(current: QuestionId, given: Answers): { answers: Answers; answered: QuestionId[] } {
  let answers = given;
  const answered: QuestionId[] = [];
  for (const question of listAskedQuestions(given)) {
    if (question.id === current) break;
    const text = question.default(answers, { takenNames: [] });
    if (question.format(answers) === '' && question.validate(text, answers, { takenNames: [] }) === undefined)
      answers = { ...answers, ...question.parse(text, answers) };
    answered.push(question.id);
  }
  return { answers, answered };
}

/** @param answered what was accepted before, beside all questions before this one; absent: every answer of {@link LAB} */
export function wizardAt(
  current: QuestionId,
  answers: Answers,
  answered = Object.keys(LAB) as QuestionId[],
  options: Partial<FakeOptions> = {},
) {
  const services = fakeServices({ pace: 1, ...options });
  const before = acceptDefaults(current, answers);
  const draft = toDraft({
    ...startWizard(),
    answers: before.answers,
    answered: [...new Set([...answered, ...before.answered])],
  });
  if (draft === undefined) throw new Error('nothing to go on with');
  services.loadDraft = async () => ({ ...draft, current });
  const onSaved = vi.fn();
  const tree = <Wizard services={services} prompts={new PromptQueue()} onCancel={() => {}} onSaved={onSaved} />;
  return { services, onSaved, tree, answers: before.answers };
}

export const show = (tree: ReactNode, size = { columns: 80, rows: 24 }, unicode = true): Drawing =>
  draw(tree, size, unicode);
