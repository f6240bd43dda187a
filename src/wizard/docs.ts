/** Renders the table of questions for the documentation. */
import { ANSWERABLE_QUESTIONS, findEnablingChoices, toFlagName } from './preset-answers.ts';
import { STEPS } from './questions.ts';
import type { Question } from './types.ts';

const CONTEXT = { takenNames: [] };

/** Markdown rows with question, default with its reason, and flag, grouped by step. */
export function renderQuestionsTable(): string {
  const rows = STEPS.flatMap((step) => {
    const asked = ANSWERABLE_QUESTIONS.filter((each) => each.step === step.id);
    return asked.length === 0 ? [] : [`| **${step.title}** | | |`, ...asked.map(renderRow)];
  });
  return ['| question | default, and why | flag |', '|---|---|---|', ...rows].join('\n');
}

function renderRow(question: Question): string {
  const defaultText = question.default({}, CONTEXT);
  const reason = question.hint({});
  const byDefault = question.defaultHelp ?? (defaultText === '' ? '' : renderCode(defaultText));
  const why = [byDefault, escapeCell(reason)].filter((part) => part !== '').join('; ');
  return `| ${escapeCell(question.title)}${renderCondition(question)} | ${why} | ${renderFlag(question)} |`;
}

function renderFlag({ id, choices }: Question): string {
  const values = choices?.({}).map(({ value }) => value) ?? [];
  return renderCode(`--${toFlagName(id)}${values.length > 0 ? ` ${values.join('|')}` : ''}`);
}

/** Such as " (with `--ca-source vault`)"; empty if the question is always asked. */
function renderCondition(question: Question): string {
  // Looks for at most two earlier choices that lead to this question.
  const choices = findEnablingChoices(question, {}, 2);
  if (choices === undefined) return ' (depending on earlier answers)';
  const flags = choices.map(({ id, value }) => `--${toFlagName(id)} ${value}`).join(' ');
  return flags === '' ? '' : ` (with ${renderCode(flags)})`;
}

const escapeCell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('\n', ' ');
const renderCode = (text: string): string => `\`${escapeCell(text)}\``;
