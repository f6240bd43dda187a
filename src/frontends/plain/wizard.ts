/** The wizard in plain-text mode, with the same questions and reducer as on screens. */

import { toTexts } from '../../../components/lines.ts';
import { renderSanSection } from '../../../components/screens/wizard/common.ts';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { parseYesNo } from '../../base/yes-no.ts';
import { wrap } from '../../terminal/width.ts';
import { findUncheckedDownload } from '../../wizard/automatic-install.ts';
import { findCaAnswer, rejectAnswer } from '../../wizard/ca-files.ts';
import { listChosen, listOptional, parseNumbers } from '../../wizard/multi-select.ts';
import { normalizeAnswer } from '../../wizard/questions/common.ts';
import {
  acceptCaFile,
  findNewCaFile,
  getMessage,
  getQuestion,
  listReviewRows,
  reduce,
  startWizard,
  toDraft,
} from '../../wizard/reducer.ts';
import { listHints } from '../../wizard/review.ts';
import { acceptDefaults } from '../../wizard/sequence.ts';
import { hasEdits } from '../../wizard/settings.ts';
import type { Answers, WizardDraft, WizardState } from '../../wizard/types.ts';
import { isInputEnded } from './lines.ts';
import { isRejectedFromPipe, type Prompter } from './prompter.ts';
import { dropRepeated, getPreset, goBack, handleShortcut, printError } from './wizard-answers.ts';
import { askHosts, askNames, askSans, probeHosts } from './wizard-hosts.ts';
import type { PlainWizardOptions } from './wizard-options.ts';

const HELP = t`Enter accepts the default in [ ], ? explains a question, < goes back. Ctrl-C quits and saves your answers.`;

const DRAFT_SAVED = t`Your answers are saved. Run etcd-wizard new to resume.`;

/**
 * @returns undefined if the user left. The draft is kept then
 * @throws WizardError `interrupted`, `no-terminal` when a pipe ends early; the draft is kept. `bad-input` for a rejected
 * piped answer
 */
export async function askWizardQuestions(
  prompter: Prompter,
  options: PlainWizardOptions,
): Promise<Answers | undefined> {
  let state = await startOrResume(prompter, options);
  const isNew = options.settingsOf === undefined;
  prompter.print(isNew ? t`New cluster` : t`Settings of ${options.settingsOf}`);
  if (isNew) prompter.printText(HELP);
  let previous: WizardState | undefined;
  while (state.status === 'asking') {
    const { step } = getQuestion(state);
    try {
      // The review needs these checks too, because the wizard starts there with preset answers or after a declined plan.
      if (step === 'install' || step === 'review') state = await completeChecks(prompter, state, options);
      // After an error or an added host the question is still visible.
      const again: boolean = state !== previous && state.current === previous?.current;
      previous = state;
      state = endWithReview(state, await askQuestion(prompter, state, options, again));
      const losesEdits = !isNew && state.status === 'cancelled' && hasEdits(options.draft, state.answers);
      if (losesEdits && !(await prompter.confirm(t`Discard your changes?`, false)))
        state = { ...state, status: 'asking' };
    } catch (error) {
      // Without this, the corrected script would first be asked whether to resume.
      if (isRejectedFromPipe(prompter, error)) await options.saveDraft(options.draft);
      throw isNew ? explainEarlyEnd(prompter, state, error) : error;
    }
    // The caller deletes the draft after it has saved the profile.
    if (state.status !== 'done') await options.saveDraft(toDraft(state));
  }
  if (state.status === 'done') return state.answers;
  if (isNew && toDraft(state) !== undefined) prompter.print(DRAFT_SAVED);
  return undefined;
}

/** Runs the outstanding checks on which the release and the data directory depend. */
async function completeChecks(prompter: Prompter, state: WizardState, options: PlainWizardOptions) {
  const untested = options.listUntested?.(state.answers.hosts ?? []) ?? [];
  const tested = await probeHosts(prompter, state, untested, options);
  const release = findUncheckedDownload(tested.answers);
  if (release === undefined) return tested;
  return reduce(tested, { type: 'seenDownload', ...(await options.checkDownload(release)) });
}

/** After Ctrl-C or the end of the input, says that the answers are saved. @returns the error to throw */
function explainEarlyEnd(prompter: Prompter, state: WizardState, error: unknown): unknown {
  if (!(error instanceof WizardError)) return error;
  const hasEnded = isInputEnded(error);
  if ((hasEnded || error.code === 'interrupted') && toDraft(state) !== undefined) prompter.print(DRAFT_SAVED);
  if (!hasEnded) return error;
  const alternatives = [t`You can also pass the answers as flags or in a file:`, 'etcd-wizard new --help'];
  return new WizardError(error.code, error.message, { next: [...error.next, ...alternatives] });
}

/** The guided wizard would finish without the review of all settings. Plain text has no key to open it, so it is added. */
function endWithReview(before: WizardState, after: WizardState): WizardState {
  if (after.status !== 'done' || before.current === 'review') return after;
  return { ...after, status: 'asking', current: 'review', editing: false };
}

async function startOrResume(prompter: Prompter, { context, draft, preset }: PlainWizardOptions): Promise<WizardState> {
  if (preset !== undefined) return startWizard(context, preset);
  if (draft === undefined) return startWizard(context);
  prompter.print(t`You have an unfinished setup${formatDraftName(draft)}.`);
  return (await prompter.confirm(t`Resume it?`, true)) ? startWizard(context, draft) : startWizard(context);
}

/** Quoted name with a leading space; '' without a name. */
export const formatDraftName = ({ answers: { name } }: WizardDraft): string =>
  name === undefined ? '' : ` "${cleanLine(name)}"`;

/** An invalid answer leaves the state unchanged. @param again title and choices are already on the screen */
async function askQuestion(
  prompter: Prompter,
  state: WizardState,
  options: PlainWizardOptions,
  again: boolean,
): Promise<WizardState> {
  const question = getQuestion(state);
  if (!again) {
    const hint = question.hint(state.answers);
    prompter.print('');
    prompter.printText(`${question.title}${hint === '' ? '' : `  (${hint})`}`);
  }
  switch (question.kind) {
    case 'choice':
      return askChoice(prompter, state, again);
    case 'many':
      return askMany(prompter, state, again);
    case 'hosts':
      return askHosts(prompter, state, options, again);
    case 'names':
      return askNames(prompter, state, options);
    case 'sans':
      return askSans(prompter, state);
    case 'check':
      return askCheck(prompter, state, options);
    case 'review':
      return askReview(prompter, state, again);
    default:
      return inspectNamedCa(prompter, await askText(prompter, state, options), state, options);
  }
}

async function askText(prompter: Prompter, state: WizardState, options: PlainWizardOptions): Promise<WizardState> {
  const question = getQuestion(state);
  const preset = getPreset(state);
  const canBeCleared =
    preset !== '' && (question.kind === 'list' || question.validate('', state.answers, state.context) === undefined);
  // `state.typed` keeps text that was not accepted, so that the user can correct it.
  const rejected = state.typed[question.id];
  const typed = await prompter.text(
    `${preset === '' ? '' : `[${cleanLine(preset)}]`}${canBeCleared ? t` (- for none)` : ''}> `,
    rejected,
  );
  const typedText = typed === '-' && canBeCleared ? '' : typed;
  const text = typed === '' ? preset : typedText;
  const afterShortcut = handleShortcut(prompter, state, typed, rejected);
  if (afterShortcut !== undefined) return afterShortcut;
  const accepted = reduce(state, { type: 'next', text });
  const caAnswer = findCaAnswer(state, accepted);
  const problem = caAnswer && (await options.checkCaAnswer?.(caAnswer));
  const after = printError(prompter, problem === undefined ? accepted : rejectAnswer(state, text, problem));
  if (after.error !== undefined) return dropRepeated(after, typed, rejected);
  const echo = question.explainText?.(text, Date.now(), state.context);
  if (echo !== undefined) prompter.printText(`· ${echo}`);
  return after;
}

/** If the answer names a new CA file, inspects that file, and rejects the answer or prints a warning. */
async function inspectNamedCa(
  prompter: Prompter,
  after: WizardState,
  before: WizardState,
  options: PlainWizardOptions,
): Promise<WizardState> {
  const file = findNewCaFile(before, after);
  if (file === undefined) return after;
  const updated = acceptCaFile(before, file, await options.inspectCa(file));
  if (updated.error !== undefined) return printError(prompter, updated);
  const message = getMessage(updated);
  if (message !== undefined) prompter.printText(`▲ ${message}`);
  return updated;
}

/** Runs the CA check. The user can continue whatever its result is. */
async function askCheck(prompter: Prompter, state: WizardState, { checkCa }: PlainWizardOptions): Promise<WizardState> {
  // Starting with "r" runs the check once before the first prompt.
  for (let typed = 'r'; ;) {
    if (typed.toLowerCase() === 'r') prompter.print(...(await checkCa(acceptDefaults(state).answers)));
    else if (handleShortcut(prompter, state, typed) === undefined)
      prompter.reject(getQuestion(state).title, t`Press Enter, or type r, < or ?.`);
    typed = await prompter.text(t`Enter to continue, r to check again>  `);
    if (typed === '<') return goBack(state);
    if (typed === '') return reduce(state, { type: 'next', text: '' });
  }
}

async function askChoice(prompter: Prompter, state: WizardState, again: boolean): Promise<WizardState> {
  const question = getQuestion(state);
  const choices = question.choices?.(state.answers) ?? [];
  const typed = await prompter.choose(t`Number`, choices, getPreset(state), again);
  const picked = normalizeAnswer(question, typed, state.answers);
  const afterShortcut = handleShortcut(prompter, state, picked);
  if (afterShortcut !== undefined) return afterShortcut;
  if (!choices.some(({ value }) => value === picked))
    return printError(prompter, { ...state, error: t`Type a number from 1 to ${choices.length}.` });
  return printError(prompter, reduce(state, { type: 'next', text: picked }));
}

async function askMany(prompter: Prompter, state: WizardState, again: boolean): Promise<WizardState> {
  const choices = getQuestion(state).choices?.(state.answers) ?? [];
  const optionalChoices = listOptional(choices);
  const requiredChoices = choices.filter((each) => each.isRequired);
  if (!again) {
    prompter.list(optionalChoices);
    if (requiredChoices.length > 0)
      prompter.printText(t`Always on: ${requiredChoices.map(({ label }) => label).join(', ')}.`);
  }
  const preset = getPreset(state);
  const chosen = listChosen(choices, preset);
  const presetNumbers = optionalChoices.flatMap((each, index) => (chosen.includes(each) ? [index + 1] : [])).join(' ');
  const typed = await prompter.text(t`Numbers, such as 1 2; 0 for none [${presetNumbers || '0'}]: `);
  const text = typed === '' ? preset : parseNumbers(choices, typed);
  // `parseNumbers` returns input unchanged if it cannot resolve it. Digits alone then mean a number outside the list.
  if (text === typed && /^[\d\s,;]+$/.test(typed))
    return printError(prompter, { ...state, error: t`Type numbers from the list, such as 1 2, or 0.` });
  return handleShortcut(prompter, state, typed) ?? printError(prompter, reduce(state, { type: 'next', text }));
}

async function askReview(prompter: Prompter, state: WizardState, again: boolean): Promise<WizardState> {
  const editable = listReviewRows(state).filter((row) => row.editable);
  if (!again) printReview(prompter, state, editable);
  const typed = (await prompter.text(t`Enter to accept, a number to edit, q to quit> `)).toLowerCase();
  if (typed === '' || parseYesNo(typed) === true) return printError(prompter, reduce(state, { type: 'next' }));
  // The review is the first page of a saved cluster's settings.
  const isFirstPage = state.context.fixed !== undefined;
  if (typed === 'q' || (typed === '<' && isFirstPage)) return reduce(state, { type: 'cancel' });
  const row = /^\d+$/.test(typed) ? editable[Number(typed) - 1] : undefined;
  if (row !== undefined) return reduce(state, { type: 'edit', id: row.id });
  return (
    handleShortcut(prompter, state, typed) ??
    printError(prompter, { ...state, error: t`Type a number from the list or q, or press Enter.` })
  );
}

/** Where the review's values begin: after the indent (2), the number (4), the label (14) and a space. */
const VALUE_COLUMN = 21;

function printReview(prompter: Prompter, state: WizardState, editable: ReturnType<typeof listReviewRows>): void {
  for (const { id, label, value } of listReviewRows(state)) {
    const number = editable.findIndex((row) => row.id === id) + 1;
    const [first = '', ...more] = value
      .split('\n')
      .flatMap((line) => wrap(cleanLine(line), prompter.cells - VALUE_COLUMN));
    prompter.print(
      `  ${(number > 0 ? `${number}.` : '').padEnd(4)}${label.padEnd(14)} ${first}`,
      ...more.map((line) => `${' '.repeat(VALUE_COLUMN)}${line}`),
    );
  }
  // A draft from the app may end here before its defaults were accepted.
  const { answers } = acceptDefaults(state);
  prompter.print(...toTexts(renderSanSection(answers, prompter.cells)));
  for (const { severity, text } of listHints(answers))
    prompter.printText(`${severity === 'warn' ? '▲' : '·'} ${cleanLine(text)}`);
}
