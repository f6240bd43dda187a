/** Fills in the default answer of questions that the user was not asked. */
import { QUESTIONS } from './questions.ts';
import type { Answers, Question, WizardContext } from './types.ts';

/** In the order of the questions, because a default may depend on the answers before it. */
export function addDefaults(
  given: Answers,
  needsDefault: (question: Question, answers: Answers) => boolean,
  context: WizardContext = { takenNames: [] },
): Answers {
  let answers = given;
  for (const question of QUESTIONS)
    if (needsDefault(question, answers))
      answers = { ...answers, ...question.parse(question.default(answers, context), answers) };
  return answers;
}
