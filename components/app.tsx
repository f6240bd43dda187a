/** Root component of the app: the screens, and how they lead to each other. */
import { type ReactNode, useRef, useState } from 'react';
import { t } from '../src/base/language.ts';
import { nameProgram } from '../src/base/program-name.ts';
import type { HealthSource } from '../src/health/types.ts';
import { describeDeletion } from '../src/wizard/profile-text.ts';
import type { WizardDraft } from '../src/wizard/types.ts';
import type { DoctorStart } from './doctor-services.ts';
import { Keys } from './keys.tsx';
import { type Destination, findStart, followAction, followHomeAction, followRun, UNCHANGED } from './navigate.ts';
import { buildNextSteps } from './next-steps.ts';
import { type OpenPage, type Pane, type Place, type RunOptions, revealFault } from './places.ts';
import { PromptQueue } from './prompt-queue.ts';
import { Adopt } from './screens/adopt.tsx';
import { ClusterScreens } from './screens/cluster.tsx';
import { ConfirmScreen } from './screens/confirm-screen.tsx';
import { Doctor } from './screens/doctor.tsx';
import { EmbeddedStart } from './screens/embedded-start.tsx';
import { HealthPane } from './screens/health-pane.tsx';
import { Home } from './screens/home.tsx';
import { ErrorScreen, LoadingScreen } from './screens/message-screens.tsx';
import { RunScreen } from './screens/run-screen.tsx';
import { HomeMemory } from './screens/saved-clusters.ts';
import { Wizard } from './screens/wizard/wizard.tsx';
import type { AppServices, ExitReport, PracticeFault, RunResult, StartAt } from './services.ts';
import { startRun } from './start-run.ts';
import { useAbort } from './use-abort.ts';
import { prepareClone, withDraft, withSavedDraft } from './wizard-services.ts';

export interface AppProps {
  services: AppServices;
  /** Aborted by Ctrl-C, SIGTERM or SIGHUP. A run stops cleanly first; other screens close at once. */
  signal: AbortSignal;
  onInterrupt(): void;
  onExit(left: ExitReport): void;
  /** First screen. If a command opened it, going back leaves the app. */
  start?: StartAt;
  interval?: number;
}

export const App = (props: AppProps): ReactNode => (
  <Keys onInterrupt={props.onInterrupt}>
    <Screens {...props} />
  </Keys>
);

const STOPPED = t`Stopped; nothing is left running.`;

function Screens({ services, signal, onExit, start = { start: 'home' }, interval = 1000 }: AppProps): ReactNode {
  const [prompts] = useState(() => new PromptQueue());
  const [memory] = useState(() => new HomeMemory('name' in start ? start.name : undefined));
  const messages = useRef<ExitReport['messages']>([]);
  const hasDraft = useRef(false);
  const runs = useRef(0);
  /** The cluster page that opened the current screen; going back returns there. */
  const page = useRef<OpenPage>(undefined);
  const [place, setPlace] = useState<Place>();
  // A ref, because an answer may arrive before the next render.
  const now = useRef(place);
  const go = (next: Place) => {
    hasDraft.current = false;
    // A password must not reach the hosts of another cluster.
    prompts.consent = undefined;
    now.current = next;
    setPlace(next);
  };
  const exit = (more: Pick<ExitReport, 'failed' | 'aside'> = {}) => {
    onExit({ messages: [...messages.current, ...revealFault(now.current)], ...more });
  };
  const fail = (error: unknown) => {
    messages.current.push({ error });
    go({ screen: <ErrorScreen error={error} onBack={() => goBack()} /> });
  };
  useAbort(signal, () => {
    if (now.current?.stop !== undefined) {
      now.current.stop.abort();
      prompts.declineAll();
      return;
    }
    now.current?.pane?.source.close();
    if (hasDraft.current)
      messages.current.push(nameProgram(t`Your answers are kept: etcd-wizard new continues with them.`));
    exit();
  });

  if (now.current === undefined) open(findStart(start));
  return place?.screen;

  /** Opens the cluster page that led here, otherwise the home screen. */
  function goBack(message?: string): void {
    const from = page.current;
    if (from?.isLive) {
      openHealth(from.name, { message });
      return;
    }
    const shared = { services, memory, message };
    const screen =
      from === undefined ? (
        <Home
          {...shared}
          onChoose={(action) => open(followHomeAction(action))}
          onCluster={act}
          onExplain={(text) => openDoctor({ at: 'text', text })}
          onQuit={() => exit()}
        />
      ) : (
        <ClusterScreens
          {...shared}
          {...from}
          prompts={prompts}
          onAction={(action) => act(action, from.name)}
          onMember={(member) => openHealth(from.name, { member })}
          onOperate={(operation) => {
            page.current = { ...from, last: operation };
            run(from.name, { operation });
          }}
          onBack={() => openCluster(from.name)}
        />
      );
    go({ screen });
  }

  /** Undefined: the home screen. */
  function openPage(next: OpenPage | undefined, message?: string): void {
    page.current = next;
    goBack(message);
  }

  function open(next: Destination): void {
    if (next.to === 'back') goBack(next.message);
    else if (next.to === 'home') openPage(undefined, next.message);
    else if (next.to === 'page') openPage(next.page);
    else if (next.to === 'health') openHealth(next.name, next);
    else if (next.to === 'run') run(next.name, next.options);
    else if (next.to === 'doctor') openDoctor(next.start, next);
    else if (next.to === 'wizard') openWizard(next.draft && withDraft(services, next.draft));
    else if (next.to === 'try') startEmbedded(next.members, next.leaveAfter, next.fault);
    else if (next.to === 'adopt') go({ screen: <Adopt {...{ services, prompts, onAdopted }} onBack={goBack} /> });
    else if (next.to === 'clone') clone(next.name);
    else if (next.to === 'forget') forget(next.name);
    else exit({ aside: next.aside });
  }

  function onAdopted(name: string, profiles: HomeMemory['profiles']): void {
    Object.assign(memory, { profiles, chosen: name });
    openPage(
      { name },
      t`${name} is saved; nothing on its hosts was changed. Apply settings shows what it would change.`,
    );
  }

  /** The health pane of a cluster, or the home screen for one without: never set up, or out of reach. */
  function openCluster(name: string): void {
    if (memory.statuses.get(name)?.state === 'new' || memory.unopened.has(name)) openPage(undefined);
    else openHealth(name);
  }

  function act(action: string, name: string): void {
    const hasProblem = memory.profiles?.some((each) => each.name === name && each.problem !== undefined) ?? false;
    open(followAction(services.clusterActions, action, name, hasProblem));
  }

  function forget(name: string): void {
    const remove = () =>
      services.deleteProfile(name).then((path) => {
        memory.forget(name);
        openPage(undefined, t`Deleted ${path}`);
      }, fail);
    confirm(t`Forget ${name}`, describeDeletion(name), t`forget it`, remove);
  }

  function confirm(title: string, text: { what: string; question: string }, yes: string, onAgree: () => void): void {
    const onAnswer = (agreed: boolean) => (agreed ? onAgree() : goBack(UNCHANGED));
    go({
      screen: <ConfirmScreen title={title} what={[text.what]} question={text.question} yes={yes} onAnswer={onAnswer} />,
    });
  }

  function clone(name: string): void {
    const before = now.current;
    prepareClone(services, name).then(({ draft, loss }) => {
      // The user has opened something else meanwhile.
      if (now.current !== before) return;
      const open = () => openWizard(withDraft(services, draft));
      if (loss === undefined) open();
      else confirm(t`Clone ${name}`, { what: loss, question: t`Go on?` }, t`go on`, open);
    }, fail);
  }

  function openWizard(from = services): void {
    const onSaved = ({ name }: { name: string }, prepare: boolean, draft: WizardDraft) => {
      page.current = undefined;
      if (!prepare) return run(name, { leaveAfter: true, draft });
      // Vault is set up in plain-text mode, so that its commands and credentials stay in the terminal.
      onExit({ messages: [...messages.current, t`${name} is saved.`], prepare: name });
    };
    const onDraft = (kept: boolean) => {
      hasDraft.current = kept;
    };
    go({
      screen: <Wizard services={from} prompts={prompts} onCancel={goBack} onDraft={onDraft} onSaved={onSaved} />,
    });
  }

  function run(name: string, options: RunOptions = {}): void {
    const { draft, operation, pane } = options;
    const isFirst = operation === undefined && (draft !== undefined || memory.statuses.get(name)?.state === 'new');
    const stop = new AbortController();
    const screen = (
      <RunScreen
        key={++runs.current}
        title={name}
        prompts={prompts}
        stop={stop}
        start={startRun(services, prompts, name, options)}
        // After a signal the user may be gone. The summary stays in the terminal.
        shouldClose={(result) => result.outcome === 'declined' || signal.aborted}
        canChange={draft !== undefined}
        onDone={(result, change) =>
          change !== undefined && draft !== undefined && !signal.aborted
            ? openWizard(withSavedDraft(services, { ...draft, current: change }, name))
            : afterRun(name, options, result)
        }
        onRetry={() => run(name, options)}
        next={
          isFirst
            ? buildNextSteps((action, { summary }) => {
                messages.current.push(...summary);
                memory.statuses.delete(name);
                act(action, name);
              })
            : undefined
        }
      />
    );
    go({ screen, stop, pane });
  }

  function afterRun(name: string, options: RunOptions, result: RunResult): void {
    const { outcome, summary } = result;
    // That of a new cluster would keep its page closed.
    if (outcome === 'healthy' || outcome === 'removed') memory.statuses.delete(name);
    if (options.pane === undefined) messages.current.push(...summary);
    if (signal.aborted) {
      options.pane?.source.close();
      exit();
    } else open(followRun(name, options, result));
  }

  function startEmbedded(members: number, leaveAfter: boolean, fault?: PracticeFault): void {
    const stop = new AbortController();
    const onReady = (source: HealthSource) => {
      const practise = nameProgram(t`To practise, have a fault put into one: etcd-wizard try --fault wrong-ca`);
      const message = leaveAfter ? undefined : practise;
      if (!stop.signal.aborted)
        return showPane({ source, leaveAfter, message, isFaultRevealed: source.tried?.announced });
      // The cluster started just as it was being stopped.
      source.close();
      if (signal.aborted) exit();
      else goBack();
    };
    const onFailed = (error: unknown) => {
      if (!stop.signal.aborted) return leaveAfter ? exit({ failed: { error } }) : fail(error);
      if (!signal.aborted && !leaveAfter) return goBack(STOPPED);
      messages.current.push(STOPPED);
      exit();
    };
    go({ screen: <EmbeddedStart {...{ services, prompts, stop, members, fault, onReady, onFailed }} />, stop });
  }

  function openHealth(name: string, { leaveAfter = false, message, member }: Partial<Pane> = {}): void {
    memory.open(name);
    page.current = undefined;
    const opening: Place = { screen: <LoadingScreen name={name} onBack={() => goBack()} /> };
    go(opening);
    services.openHealth(name).then((source) => {
      // The user may have gone back meanwhile.
      if (now.current !== opening) return source.close();
      memory.unopened.delete(name);
      page.current = { name, isLive: true };
      showPane({ source, leaveAfter, profile: name, message, member });
    }, fail);
  }

  function showPane(pane: Pane): void {
    const { source, leaveAfter, profile, message } = pane;
    const close = (then: () => void) => () => {
      source.close();
      then();
    };
    const stopping = source.tried && t`The members on this machine are being stopped; nothing is left behind.`;
    const target = { embedded: source.title };
    const screen = (
      <HealthPane
        source={source}
        actions={services.clusterActions}
        message={message}
        member={pane.member}
        interval={interval}
        isLast={leaveAfter}
        isFaultRevealed={pane.isFaultRevealed}
        onReveal={() => showPane({ ...pane, isFaultRevealed: true })}
        onHome={leaveAfter && profile !== undefined ? close(() => openPage(undefined)) : undefined}
        onQuit={close(() => (leaveAfter ? exit() : openPage(undefined, stopping)))}
        // The embedded cluster keeps running. For a saved one the doctor opens its own connections.
        onDiagnose={
          profile === undefined
            ? () => openDoctor({ at: 'look', target }, { pane })
            : close(() => act('diagnose', profile))
        }
        onAction={profile === undefined ? undefined : (action) => close(() => act(action, profile))()}
      />
    );
    go({ screen, pane });
  }

  function openDoctor(at: DoctorStart, { pane, leaveAfter }: { pane?: Pane; leaveAfter?: boolean } = {}): void {
    const screen = (
      <Doctor
        services={services.doctor}
        prompts={prompts}
        listProfiles={services.listProfiles}
        start={at}
        onFix={({ profile, renew }, fixes) => run(profile, { operation: { kind: 'replay', fixes, renew }, pane })}
        onPage={(name, to, member) => openPage({ name, page: to, member })}
        onBack={() => (pane ? showPane(pane) : leaveAfter ? exit() : goBack())}
      />
    );
    go({ screen, pane });
  }
}
