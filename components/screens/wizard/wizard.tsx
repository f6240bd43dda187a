/** The wizard: renders the reducer's current question by its kind. */

import { type ReactNode, useRef, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { getMessage, getQuestion, reduce, startWizard, toDraft } from '../../../src/wizard/reducer.ts';
import { acceptDefaults } from '../../../src/wizard/sequence.ts';
import { hasEdits } from '../../../src/wizard/settings.ts';
import type { Question, QuestionId, WizardContext, WizardDraft, WizardState } from '../../../src/wizard/types.ts';
import { Frame } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { bold, dim, line } from '../../lines.ts';
import { type PromptQueue, usePrompt } from '../../prompt-queue.ts';
import { renderSteps, type StepName } from '../../steps.ts';
import { useLoaded } from '../../use-loaded.ts';
import { ConfirmScreen } from '../confirm-screen.tsx';
import { ErrorScreen } from '../message-screens.tsx';
import { PromptScreen } from '../prompt-screen.tsx';
import { CheckQuestion } from './check.tsx';
import { useCaCheck } from './check-state.ts';
import { ChoiceQuestion } from './choice.tsx';
import { ConnectingScreen, FailedHostsQuestion } from './connecting.tsx';
import { type HostsProps, HostsQuestion } from './hosts.tsx';
import { LineQuestion } from './line.tsx';
import { useLogins } from './logins.ts';
import { NamesQuestion } from './names.tsx';
import type { QuestionProps } from './question-frame.tsx';
import { useResolvedNames } from './resolved-names.ts';
import { type ReviewProps, ReviewQuestion } from './review.tsx';
import { SansQuestion } from './sans.tsx';
import { useWizardState, type WizardStateOptions } from './wizard-state.ts';

export interface WizardProps extends WizardStateOptions {
  prompts: PromptQueue;
  /** The user left before the end. A draft is kept. */
  onCancel(message?: string): void;
}

/** Loads context and draft first. */
export function Wizard(props: WizardProps): ReactNode {
  const { services, onCancel } = props;
  const { value, error } = useLoaded(() => Promise.all([services.loadWizardContext(), services.loadDraft()]));
  if (error !== undefined) return <ErrorScreen error={error} onBack={() => onCancel()} />;
  if (value === undefined) return <Frame title={line(bold(t`New cluster`))} body={[]} />;
  return <WizardQuestions {...props} context={value[0]} draft={value[1]} />;
}

function WizardQuestions(props: WizardProps & { context: WizardContext; draft: WizardDraft | undefined }): ReactNode {
  const { services, prompts, onCancel, settingsOf, draft } = props;
  const { columns } = useWindowSize();
  // The essentials are hosts, topology and CA. The rest keeps its defaults until the user changes them.
  const context: WizardContext = { ...props.context, asksEssentialsOnly: true };
  // With preset answers or a draft, the user can finish before the connection tests that decide release and data directory.
  const waitForLogins = (): boolean => {
    const mustWait = settingsOf === undefined && logins.isConnecting;
    if (mustWait) logins.finish();
    return mustWait;
  };
  const start = () => startWizard(context, draft);
  const { state, setState, dispatch, error, dismissError } = useWizardState(props, start, waitForLogins);
  const [isResumed, setResumed] = useState(draft !== undefined);
  const [isWhyShown, showWhy] = useState(false);
  const [isLeaving, setLeaving] = useState(false);
  const openedRow = useRef<QuestionId>(undefined);
  const prompt = usePrompt(prompts);
  const question = getQuestion(state);
  const hosts = state.answers.hosts ?? [];
  const logins = useLogins(services, prompts, hosts, dispatch);
  const dnsNames = hosts.flatMap((host) => host.dnsNames);
  const resolvedNames = useResolvedNames(services, dnsNames);
  const answersWithDefaults = acceptDefaults(state).answers;
  const check = useCaCheck(services, prompts, answersWithDefaults);

  const leave = () =>
    onCancel(toDraft(state) === undefined ? undefined : t`Your answers are saved. Choose New cluster to resume.`);
  const onBack = () => {
    // The review is the first screen of a saved cluster's settings.
    if (settingsOf !== undefined && question.kind === 'review')
      return hasEdits(draft, state.answers) ? setLeaving(true) : leave();
    const previousState = reduce(state, { type: 'back' });
    // If going back does not change the open question, it is the first one.
    if (previousState.current !== state.current) setState(previousState);
    else leave();
  };
  const startOver = () => {
    setState(startWizard(context));
    setResumed(false);
  };
  // Listed after the question's own keys in the footer.
  useBindings(
    settingsOf === undefined && [
      { keys: ['ctrl-x'], hint: t`exit`, help: t`back to the start; New cluster resumes here`, run: leave },
      isResumed && {
        keys: ['ctrl-r'],
        hint: t`start over`,
        help: t`discard your previous answers`,
        run: startOver,
      },
    ],
    { active: error === undefined && !logins.isWaiting && !logins.isDeciding, level: LEVEL.seldom },
  );

  if (error !== undefined) return <ErrorScreen error={error} onBack={dismissError} />;
  if (isLeaving)
    return (
      <ConfirmScreen
        title={t`Settings`}
        what={[t`Your changes are not saved. "Show the plan" applies them.`]}
        question={t`Discard your changes?`}
        yes={t`discard`}
        no={t`keep editing`}
        onAnswer={(isAgreed) => (isAgreed ? leave() : setLeaving(false))}
      />
    );
  // Prompts, such as for a password, appear only while the wizard waits for the logins or the CA check, so that they
  // never interrupt typing.
  if ((logins.isWaiting || question.kind === 'check') && prompt !== undefined)
    return <PromptScreen prompt={prompt} consent={{ isForAll: true }} onUser={logins.changeUser} />;
  const title =
    settingsOf === undefined
      ? renderSteps(getStep(question, state), columns - 2)
      : line(bold(settingsOf), dim(t`   settings`));
  if (logins.isWaiting) return <ConnectingScreen title={title} logins={logins} />;
  // The topology is the first question after the logins.
  const notice = question.id === 'topology' ? logins.notice : '';
  const shared = { state, question, dispatch, onBack, title, message: getMessage(state), notice, isWhyShown, showWhy };
  // Some logins have failed, and the user decides what to do about those hosts.
  if (logins.isDeciding) return <FailedHostsQuestion {...shared} logins={logins} />;
  return renderQuestion(shared, {
    services,
    probes: logins.probes,
    resolvedNames,
    check,
    openedRow,
    onDone: logins.finish,
  });
}

function renderQuestion(
  props: QuestionProps,
  { check, openedRow, ...hostsProps }: Omit<HostsProps, keyof QuestionProps> & ReviewProps,
): ReactNode {
  const { question, dispatch } = props;
  switch (question.kind) {
    case 'choice':
    case 'many':
      return (
        <ChoiceQuestion
          key={question.id}
          {...props}
          // The question about the CA also leads to the table of the certificates' names and addresses.
          onNames={question.id === 'caSource' ? () => dispatch({ type: 'edit', id: 'sanTable' }) : undefined}
        />
      );
    case 'hosts':
      return <HostsQuestion {...props} {...hostsProps} />;
    case 'names':
      return <NamesQuestion {...props} resolvedNames={hostsProps.resolvedNames} />;
    case 'sans':
      return <SansQuestion {...props} />;
    case 'check':
      return <CheckQuestion {...props} check={check} />;
    case 'review':
      return <ReviewQuestion {...props} probes={hostsProps.probes} check={check} openedRow={openedRow} />;
    default:
      return <LineQuestion key={question.id} {...props} />;
  }
}

/**
 * The stage that the progress bar highlights. The settings can be opened early, so their questions belong to the first
 * stage that is not done yet.
 */
function getStep({ id, step }: Question, { answers, answered }: WizardState): StepName {
  if (id === 'hosts' || !answers.hosts?.length) return 'hosts';
  if (id === 'topology' || !answered.includes('topology')) return 'topology';
  return step === 'authority' || step === 'certificates' || !answered.includes('caSource') ? 'certificates' : 'plan';
}
