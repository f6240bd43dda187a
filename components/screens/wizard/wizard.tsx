/** The wizard: renders the reducer's current question by its kind. */

import { type ReactNode, useEffect, useRef, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { findUncheckedDownload, recordDownload } from '../../../src/wizard/automatic-install.ts';
import { formatOtherUser, toProfileHost } from '../../../src/wizard/hosts.ts';
import { getMessage, getQuestion, reduce, startWizard, toDraft } from '../../../src/wizard/reducer.ts';
import { buildProfile } from '../../../src/wizard/to-profile.ts';
import type { Answers, Question, WizardAction, WizardContext, WizardDraft } from '../../../src/wizard/types.ts';
import { acceptDefaults } from '../../../src/wizard/way.ts';
import { Frame } from '../../frame.tsx';
import { LEVEL, useBindings } from '../../keys.tsx';
import { bold, dim, line, paragraph, spinner } from '../../lines.ts';
import { type PromptQueue, usePrompt } from '../../prompt-queue.ts';
import type { AppServices } from '../../services.ts';
import { renderSteps, type StepName } from '../../steps.ts';
import { useLoaded } from '../../use-loaded.ts';
import { ErrorScreen } from '../message-screens.tsx';
import { PromptScreen } from '../prompt-screen.tsx';
import { CheckQuestion } from './check.tsx';
import { useCaCheck } from './check-state.ts';
import { ChoiceQuestion } from './choice.tsx';
import { HostsQuestion } from './hosts.tsx';
import { LineQuestion } from './line.tsx';
import { NamesQuestion } from './names.tsx';
import { useProbes } from './probes.ts';
import type { QuestionProps } from './question-frame.tsx';
import { useResolvedNames } from './resolved-names.ts';
import { ReviewQuestion } from './review.tsx';
import { SansQuestion } from './sans.tsx';

export interface WizardProps {
  services: AppServices;
  prompts: PromptQueue;
  /** The user left before the end. A draft is kept. */
  onCancel(message?: string): void;
  /** @param kept there is a draft to continue */
  onDraft?(kept: boolean): void;
  /**
   * @param prepare set up Vault before the first run
   * @param answers draft at the review, in case the user wants to change something
   */
  onSaved(profile: ProfileFile, prepare: boolean, answers: WizardDraft): void;
  /** Name of a saved cluster, whose settings these are. */
  settingsOf?: string;
}

/** Loads context and draft first. */
export function Wizard(props: WizardProps): ReactNode {
  const { services, onCancel } = props;
  const { value, error } = useLoaded(() => Promise.all([services.loadWizardContext(), services.loadDraft()]));
  if (error !== undefined) return <ErrorScreen error={error} onBack={() => onCancel()} />;
  if (value === undefined) return <Frame title={line(bold(t`New cluster`))} body={[]} />;
  return <WizardQuestions {...props} context={value[0]} draft={value[1]} />;
}

function WizardQuestions({
  services,
  prompts,
  onCancel,
  onDraft,
  onSaved,
  settingsOf,
  context,
  draft: resumed,
}: WizardProps & { context: WizardContext; draft: WizardDraft | undefined }): ReactNode {
  const { columns } = useWindowSize();
  const guided: WizardContext = { ...context, isGuided: true };
  const [state, setState] = useState(() => startWizard(guided, resumed));
  const [fresh, setFresh] = useState(resumed === undefined);
  const [problem, setProblem] = useState<unknown>();
  const [isSettling, setSettling] = useState(false);
  const [notice, setNotice] = useState('');
  const [isWhyShown, showWhy] = useState(false);
  const asked = usePrompt(prompts);
  const question = getQuestion(state);
  const drafted = useRef(onDraft);
  drafted.current = onDraft;

  /** A host that answers late must not bring the draft back. */
  const isSubmitted = useRef(false);

  useEffect(() => {
    if (state.status !== 'asking' || isSubmitted.current) return;
    const draft = toDraft(state);
    services.saveDraft(draft).catch(setProblem);
    drafted.current?.(draft !== undefined);
  }, [services, state]);

  // Several fields may change before the next render, so always apply changes to the latest state.
  const latest = useRef(state);
  latest.current = state;
  const dispatch = (action: WizardAction) => {
    const next = reduce(latest.current, action);
    if (next.status !== 'done') {
      latest.current = next;
      setState(next);
      return;
    }
    if (isSubmitted.current) return;
    isSubmitted.current = true;
    const save = async () => {
      const answers = await checkDownload(services, next.answers);
      const draft: WizardDraft = { version: 1, answers, answered: next.answered, typed: {}, current: 'review' };
      const profile = buildProfile(answers);
      await services.saveProfile(profile);
      await services.saveDraft(undefined);
      onSaved(profile, answers.caSource === 'vault' && answers.vaultReady === 'prepare', draft);
    };
    save().catch((thrown: unknown) => {
      isSubmitted.current = false;
      setProblem(thrown);
    });
  };
  const probes = useProbes(services, prompts, state.answers.hosts ?? [], (host, { ca, arch, addresses, etcd }) =>
    dispatch({ type: 'seenHost', host, ca, arch, addresses, etcd }),
  );
  const download = findUncheckedDownload(state.answers);
  // biome-ignore lint/correctness/useExhaustiveDependencies: every `dispatch` changes the latest state
  useEffect(() => {
    if (download !== undefined)
      void services.checkDownload(download).then((check) => dispatch({ type: 'seenDownload', ...check }));
  }, [services, download]);
  const hosts = state.answers.hosts ?? [];
  // A test begins a moment after its host was added or changed.
  const isConnecting = hosts.some((each) => (probes.get(each)?.state ?? 'running') === 'running');
  const failed = hosts.filter((each) => probes.get(each)?.state === 'failed');
  /** Hosts that refused the user are tried with a password that another one has accepted, once. */
  const [isRepeated, setRepeated] = useState(false);
  /** What hosts ask is answered in one go; then the next question follows, unless a host needs attention. */
  // biome-ignore lint/correctness/useExhaustiveDependencies: every `dispatch` changes the latest state
  useEffect(() => {
    if (isConnecting) return;
    const { consent } = prompts;
    if (isSettling && !isRepeated && consent?.isForAll && failed.length > 0 && failed.length < hosts.length) {
      setRepeated(true);
      failed.forEach(probes.restart);
      return;
    }
    setRepeated(false);
    if (isSettling && failed.length === 0) dispatch({ type: 'next' });
    setSettling(false);
    prompts.consent = undefined;
    if (consent?.usesKey) void services.installLoginKey(hosts.map(toProfileHost), prompts.interaction).then(setNotice);
  }, [isSettling, isConnecting, isRepeated]);
  /** For all hosts that have not let the former one in. */
  const changeUser = (user: string) => {
    for (const [index, host] of hosts.entries()) {
      if (probes.get(host)?.state === 'ok') continue;
      dispatch({ type: 'editHost', index, field: 'ssh', text: formatOtherUser(host, user) });
    }
  };
  const resolvedNames = useResolvedNames(
    services,
    (state.answers.hosts ?? []).flatMap(({ dnsNames }) => dnsNames),
  );
  const check = useCaCheck(services, prompts, acceptDefaults(state).answers);
  const { caFile } = state.answers;
  // biome-ignore lint/correctness/useExhaustiveDependencies: every `dispatch` changes the latest state
  useEffect(() => {
    if (caFile !== undefined)
      void services.inspectCa(caFile).then((ca) => dispatch({ type: 'seenCa', file: caFile, ca }));
  }, [services, caFile]);
  const leave = () =>
    onCancel(
      toDraft(state) === undefined ? undefined : t`Your answers are kept: New cluster continues where you left off.`,
    );
  const onBack = () => {
    if (settingsOf !== undefined && question.kind === 'review') return leave();
    const before = reduce(state, { type: 'back' });
    if (before.current !== state.current) setState(before);
    else leave();
  };
  const active = problem === undefined && !isSettling;
  // Listed after the question's own keys in the footer.
  useBindings(
    [
      settingsOf === undefined && {
        keys: ['ctrl-x'],
        hint: t`leave`,
        help: t`back to the start; New cluster continues here`,
        run: leave,
      },
      !fresh &&
        settingsOf === undefined && {
          keys: ['ctrl-r'],
          hint: t`start over`,
          help: t`forget the answers from last time`,
          run: () => {
            setState(startWizard(guided));
            setFresh(true);
          },
        },
    ],
    { active, level: LEVEL.seldom },
  );

  if (problem !== undefined) return <ErrorScreen error={problem} onBack={() => setProblem(undefined)} />;
  // The CA check has nothing else to show while it waits for an answer.
  if ((isSettling || question.kind === 'check') && asked !== undefined)
    return <PromptScreen prompt={asked} consent={{ isForAll: true, usesKey: true }} onUser={changeUser} />;
  if (isSettling) return <ConnectingScreen onBack={() => setSettling(false)} />;
  const props: QuestionProps = {
    state,
    question,
    dispatch,
    onBack,
    title:
      settingsOf === undefined
        ? renderSteps(hosts.length === 0 ? 'hosts' : getStep(question), columns - 2)
        : line(bold(settingsOf), dim(t`   settings`)),
    message: getMessage(state),
    // About the hosts that were just settled.
    notice: question.id === 'topology' ? notice : '',
    isWhyShown,
    showWhy,
  };
  switch (question.kind) {
    case 'choice':
    case 'many':
      return (
        <ChoiceQuestion
          key={question.id}
          {...props}
          onNames={question.id === 'caSource' ? () => dispatch({ type: 'edit', id: 'sanTable' }) : undefined}
        />
      );
    case 'hosts':
      return (
        <HostsQuestion
          {...props}
          services={services}
          probes={probes}
          resolvedNames={resolvedNames}
          onDone={() => (isConnecting ? setSettling(true) : dispatch({ type: 'next' }))}
        />
      );
    case 'names':
      return <NamesQuestion {...props} resolvedNames={resolvedNames} />;
    case 'sans':
      return <SansQuestion {...props} />;
    case 'check':
      return <CheckQuestion {...props} check={check} />;
    case 'review':
      return <ReviewQuestion {...props} probes={probes} check={check} />;
    default:
      return <LineQuestion key={question.id} {...props} />;
  }
}

/** The settings belong to the plan. */
const getStep = ({ id, step }: Question): StepName =>
  id === 'hosts' || id === 'topology' ? id : step === 'authority' || step === 'certificates' ? 'certificates' : 'plan';

/** For users who are faster than the check: the plan then names what is installed instead. */
async function checkDownload(services: AppServices, answers: Answers): Promise<Answers> {
  const version = findUncheckedDownload(answers);
  return version === undefined ? answers : recordDownload(answers, await services.checkDownload(version));
}

/** What is typed early must not land in a field that shows it. */
function ConnectingScreen({ onBack }: { onBack(): void }): ReactNode {
  const { columns } = useWindowSize();
  useBindings({ keys: ['escape'], hint: t`back`, run: onBack });
  return (
    <Frame
      title={line(bold(t`Connecting`))}
      body={paragraph(t`${spinner} If a host needs anything else from you, it appears here.`, columns - 2, {
        indent: 1,
      })}
    />
  );
}
