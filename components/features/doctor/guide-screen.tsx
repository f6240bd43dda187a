/** The app's loop over the doctor's guide: shows each step as a screen, and connects it to the next and the way back. */

import type { ReactNode } from 'react';
import { asWizardError } from '../../../src/base/errors.ts';
import { t } from '../../../src/base/language.ts';
import { getProfile } from '../../../src/doctor/guide/check-cluster.ts';
import { runStep } from '../../../src/doctor/guide/run-step.ts';
import type { DoctorReport } from '../../../src/doctor/guide/services.ts';
import type { GuideAction, GuideStep, RepairStep, ReportStep } from '../../../src/doctor/guide/steps.ts';
import { KEYS } from '../../common-keys.ts';
import { Reminder } from '../../frame.tsx';
import { type Destination, UNCHANGED } from '../../navigate.ts';
import type { PasswordConsent, PromptQueue } from '../../prompt-queue.ts';
import { ErrorScreen } from '../../screens/message-screens.tsx';
import { RecoveryScreen } from '../members/recovery.tsx';
import { renderResolved } from './lines.ts';
import { DoctorPaste } from './paste.tsx';
import { DoctorQuestion } from './question.tsx';
import { DoctorRepair } from './repair.tsx';
import { DoctorReportScreen } from './report.tsx';
import { DoctorRun } from './run.tsx';

/** What the doctor needs from the app. */
export interface AppLinks {
  prompts: PromptQueue;
  /** Starts a run that fixes the cluster and returns with the same report. */
  onFix(fix: NonNullable<DoctorReport['fix']>, report: DoctorReport): void;
  /** Whether leaving the app now would interrupt a repair. */
  onChanging?(isChanging: boolean): void;
  /** Opens the members of a saved cluster, with the one selected that has to be replaced or removed, or its snapshots. */
  onPage(profile: string, page: 'members' | 'restore', member?: string): void;
  /** Follows a choice for hosts that are off or were reinstalled, or for a lost profile. */
  onRecover?(next: Destination): void;
}

/** What the steps need from the page that shows them. */
export interface GuideHost extends AppLinks {
  /** Replaces the current screen, and discards its state. */
  show(screen: ReactNode): void;
  /** Leaves the guide. */
  onClose(): void;
  /** Explains a text that was pasted on a report. `back` returns to that report, whose repair may need an undo. */
  onPaste(text: string, back: Back): void;
}

type Back = () => void;

interface Exits {
  /** Opens the screen that follows stopped or failed work. Default: `back`. */
  retreat?: Back;
  /** Asks again for the answer that this work could not use. */
  askAgain?: (problem: string) => void;
}

interface ReportView {
  message?: string;
  /** What the user agreed to at a password prompt of the work that has led to this report. */
  consent?: PasswordConsent | undefined;
}

/** @param back opens the screen that Esc returns to */
export function showStep(host: GuideHost, step: GuideStep, back: Back, exits: Exits & ReportView = {}): void {
  const { show, prompts } = host;
  const { retreat = back, askAgain, consent } = exits;
  if (step.kind === 'report') showReport(host, step, back, { consent });
  else if (step.kind === 'fix') host.onFix(step.fix, step.report);
  else if (step.kind === 'repair') showRepair(host, step, back);
  else if (step.kind === 'text') {
    const answer = (text: string) => {
      const ask = (problem?: string) => showStep(host, { ...step, initial: text, problem }, back);
      showStep(host, step.next(text.trim()), () => ask(), { askAgain: ask });
    };
    show(<DoctorPaste {...step} isSuggestion title={step.question} verb={t`next`} onSubmit={answer} onBack={back} />);
  } else if (step.kind === 'choice') {
    const ask = (initial: number) =>
      show(
        <DoctorQuestion
          {...{ ...step, initial }}
          onChoose={(at) => showStep(host, step.choices[at]?.next() ?? step, () => ask(at))}
          onBack={back}
        />,
      );
    ask(step.initial ?? 0);
  } else if (step.kind === 'check' && step.skipped !== undefined) {
    const { skipped, ...check } = step;
    showStep(host, check, () => showStep(host, skipped, back));
  } else {
    const { retryAsSshUser } = step;
    const fail = (error: unknown) => {
      const { code, message, why = '' } = asWizardError(error);
      if (askAgain !== undefined && (code === 'bad-input' || code === 'usage')) askAgain(`${message} ${why}`);
      else show(<ErrorScreen error={error} onBack={retreat} />);
    };
    show(
      <DoctorRun
        {...{ ...step, prompts }}
        run={(job) => runStep(step, job)}
        onUser={retryAsSshUser && ((user, connected) => showStep(host, retryAsSshUser(user, connected), back, exits))}
        onDone={(next) => showStep(host, next, back, { retreat, consent: prompts.consent })}
        onFailed={fail}
        onBack={retreat}
      />,
    );
  }
}

function showRepair(host: GuideHost, step: RepairStep, back: Back): void {
  const { show, prompts, onChanging } = host;
  const message = step.isUndo
    ? t`The undo was stopped. Press z to finish it.`
    : t`The repair was stopped. Press f to finish it.`;
  const stop = (hasBegun: boolean) => showReport(host, step.next(), back, hasBegun ? { message } : {});
  show(
    <DoctorRepair
      {...{ ...step, prompts, onChanging }}
      onDone={(end) => showReport(host, step.next(end), back)}
      onStopped={stop}
      onFailed={(error, hasBegun) => show(<ErrorScreen error={error} onBack={() => stop(hasBegun)} />)}
    />,
  );
}

const ACTION_KEYS: Partial<Record<GuideAction['id'], string>> = {
  'other-cluster': 'o',
  fix: 'f',
  undo: 'z',
  again: KEYS.checkAgain,
};

function showReport(host: GuideHost, step: ReportStep, back: Back, view: ReportView = {}): void {
  const { show, onRecover } = host;
  const { report, previousReport, target } = step;
  const { message = step.isUnchanged ? UNCHANGED : undefined } = view;
  const onBack = step.isFinal ? host.onClose : back;
  const returnHere = () => showReport(host, step, back, view);
  const actions = step.actions.map((action) => ({
    ...action,
    key: ACTION_KEYS[action.id] ?? 'enter',
    run() {
      const next = action.next();
      // These stay with the report's cluster. Any other step may lead to hosts that the consent did not cover.
      if (next.kind === 'check' || next.kind === 'repair') host.prompts.consent = view.consent;
      showStep(host, next, action.replaces ? back : returnHere, { retreat: returnHere });
    },
  }));
  const getAction = (wanted: GuideAction['id']) => actions.find(({ id }) => id === wanted)?.run;
  const onPaste = (text: string) => host.onPaste(text, returnHere);
  const shown = { report, previousReport, message, onPaste, onBack };
  if (target === undefined) {
    const screen = <DoctorReportScreen {...shown} actions={actions} />;
    const explainsPaste = report.text !== undefined;
    show(explainsPaste ? <Reminder value={undefined}>{screen}</Reminder> : screen);
    return;
  }
  const name = getProfile(target);
  const links = linkPages(host, report, name);
  // A report on a cluster names each key next to the text that it belongs to.
  const clusterKeys = {
    ...links,
    onOwnCluster: getAction('open-saved') ?? links.onOwnCluster,
    onLogIn: getAction('log-in'),
    onFix: getAction('fix'),
    onUndo: getAction('undo'),
    onRetry: getAction('again'),
    onTestClient: 'embedded' in target ? undefined : getAction('test'),
  };
  if (report.recovery === undefined || name === undefined || onRecover === undefined)
    show(<DoctorReportScreen {...shown} {...clusterKeys} />);
  else
    show(
      <RecoveryScreen
        {...{ name, recovery: report.recovery, onBack }}
        renderIntro={(cells) => renderResolved(report, previousReport, cells)}
        onOpen={onRecover}
        onRetry={() => clusterKeys.onRetry?.()}
        onEvidence={() => show(<DoctorReportScreen {...shown} {...clusterKeys} startsFull onBack={returnHere} />)}
      />,
    );
}

/** The keys that leave the doctor for other pages of the app. */
function linkPages({ onPage, onRecover }: AppLinks, report: DoctorReport, profile: string | undefined) {
  const { adoption, opens, inspection } = report;
  const { ownCluster, unfinished, running } = inspection?.diagnosis ?? {};
  const linkPage = (page: 'members' | 'restore') => {
    const found = opens?.find((each) => each.page === page);
    return profile !== undefined && found ? () => onPage(profile, page, found.member) : undefined;
  };
  const resume = (name: string) => onRecover?.({ to: 'run', name, options: { operation: { kind: 'resume' } } });
  return {
    onAdopt: adoption && onRecover && (() => onRecover({ to: 'adopt', ...adoption })),
    onOwnCluster: ownCluster && onRecover && (() => onRecover({ to: 'adopt', login: ownCluster.login })),
    onResume: profile !== undefined && unfinished && !running ? () => resume(profile) : undefined,
    onMembers: linkPage('members'),
    onRestore: linkPage('restore'),
  };
}
