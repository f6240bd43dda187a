/** Builds the document of `profile export --answers`, in the format that `fillWizard` in answers-file.ts reads back. */
import { toProfileHost } from './hosts.ts';
import { ANSWERABLE_QUESTIONS } from './preset-answers.ts';
import { listAskedQuestions } from './sequence.ts';
import type { Answers, Question } from './types.ts';

/** Includes every question that these answers lead to, in the order of asking. */
export function buildAnswersDocument(answers: Answers): Record<string, unknown> {
  const asked = listAskedQuestions(answers);
  const entries = ANSWERABLE_QUESTIONS.flatMap((question): [string, unknown][] => {
    // DNS names are part of the host entries.
    if (question.kind === 'names') return [];
    if (question.kind === 'hosts') return [[question.id, (answers.hosts ?? []).map(toProfileHost)]];
    const text = question.format(answers);
    // An answer is always written, even if its question is asked only after a host or CA was inspected. An empty answer
    // is written only where reading the file back would otherwise apply a default.
    const isWritten = text !== '' || (asked.includes(question) && isEmptyIntended(question, answers));
    return isWritten ? [[question.id, toDocumentValue(question, text)]] : [];
  });
  return Object.fromEntries(entries);
}

const CONTEXT = { takenNames: [] };

/** The question has a default, and accepts an empty answer in its place. */
const isEmptyIntended = (question: Question, answers: Answers): boolean =>
  question.default(answers, CONTEXT) !== '' && question.validate('', answers, CONTEXT) === undefined;

const toDocumentValue = ({ kind }: Question, text: string): unknown =>
  kind === 'number' && /^\d+$/.test(text) ? Number(text) : text;
