/** Opens the wizard at one of its questions, from a draft. */

import { vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { Wizard } from '../../components/screens/wizard/wizard.tsx';
import { startWizard, toDraft } from '../../src/wizard/reducer.ts';
import { listAskedQuestions } from '../../src/wizard/sequence.ts';
import type { Answers, HostAnswer, QuestionId, WizardDraft } from '../../src/wizard/types.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { draw } from './draw.tsx';

export const host = (name: string, address: string, more: Partial<HostAnswer> = {}): HostAnswer => ({
  name,
  address,
  dnsNames: [],
  ssh: { user: 'pi' },
  ...more,
});

export const HOSTS = [host('pi1', '10.0.11.1'), host('pi2', '10.0.21.2'), host('pi3', '10.0.31.4')];

/** What is answered before the question for the CA. */
export const LAB: Answers = {
  name: 'lab',
  topology: 'external',
  runtime: 'auto',
  consumers: ['etcdctl'],
  hosts: [1, 2, 3].map((number) => host(`pi${number}`, `10.0.${number}1.1`)),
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

/** The wizard at a question, with only a name and these hosts answered. `state` returns its latest draft. */
export function drawWithHosts(
  current: QuestionId,
  hosts: HostAnswer[],
  options: Partial<FakeOptions> = {},
  answers: Answers = {},
) {
  const draft: WizardDraft = {
    version: 1,
    current,
    answers: { name: 'lab', hosts, ...answers },
    answered: ['name'],
    typed: {},
  };
  const services = fakeServices({ pace: 1, draft, ...options });
  const screen = draw(
    <Wizard services={services} prompts={new PromptQueue()} onCancel={() => {}} onSaved={() => {}} />,
  );
  return { ...screen, services, state: () => services.drafts.at(-1) as WizardDraft };
}
