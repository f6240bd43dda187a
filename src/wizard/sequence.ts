/** Which questions are asked, and in which order. */
import { addDefaults } from './defaults.ts';
import { QUESTIONS, STEPS } from './questions.ts';
import type { Answers, Question, QuestionId, WizardState, WizardStep } from './types.ts';

export const isAsked = (question: Question | undefined, answers: Answers): boolean =>
  question?.when(answers) === true && (question.choices === undefined || question.choices(answers).length > 1);

export const findQuestion = (id: QuestionId): Question | undefined => QUESTIONS.find((each) => each.id === id);

/** In the order of asking; the review comes last. */
export const listAskedQuestions = (answers: Answers): Question[] => QUESTIONS.filter((each) => isAsked(each, answers));

/** Answers questions that have a single choice. */
export function applyOnlyChoices(answers: Answers): Answers {
  let all = answers;
  for (const question of QUESTIONS) {
    const [only, another] = question.choices?.(all) ?? [];
    if (only !== undefined && another === undefined && question.when(all))
      all = { ...all, ...question.parse(only.value, all) };
  }
  return all;
}

/** Asked of every new cluster. */
const MAIN: readonly QuestionId[] = ['hosts', 'topology'];

/** The guided sequence of questions. */
export function listSequence(state: WizardState): Question[] {
  const asked = listAskedQuestions(state.answers);
  if (!state.context.isGuided) return asked;
  return [
    ...MAIN.flatMap((id) => asked.find((each) => each.id === id) ?? []),
    ...asked.filter((each) => !MAIN.includes(each.id) && (each.step === 'authority' || needsUser(each, state))),
  ];
}

/** False if the default is enough. Any CA but the cluster's own needs decisions. */
export function needsUser(question: Question, { context, answers, answered, typed }: WizardState): boolean {
  if (question.kind === 'review' || answered.includes(question.id)) return false;
  if (!context.isGuided || typed[question.id] !== undefined) return true;
  return question.step === 'authority' && question.id !== 'caSource'
    ? true
    : question.validate(question.default(answers, context), answers, context) !== undefined;
}

/** What was not asked keeps its default. */
export function acceptDefaults({ context, answers, answered }: WizardState): Pick<WizardState, 'answers' | 'answered'> {
  if (!context.isGuided) return { answers, answered };
  const isOpen = (question: Question, given: Answers): boolean =>
    question.kind !== 'review' && !answered.includes(question.id) && isAsked(question, given);
  const all = applyOnlyChoices(addDefaults(answers, isOpen, context));
  return { answers: all, answered: listAskedQuestions(all).map(({ id }) => id) };
}

export function listSteps(
  state: Pick<WizardState, 'answers' | 'answered' | 'current'>,
): (WizardStep & { state: 'done' | 'now' | 'later' })[] {
  const asked = listAskedQuestions(state.answers);
  const now = findQuestion(state.current)?.step;
  return STEPS.filter((step) => asked.some((each) => each.step === step.id)).map((step) => {
    const done = asked.filter((each) => each.step === step.id).every((each) => state.answered.includes(each.id));
    return { ...step, state: step.id === now ? 'now' : done ? 'done' : 'later' };
  });
}
