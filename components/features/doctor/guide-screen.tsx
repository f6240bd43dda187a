/** Shows the steps of the doctor's guide. */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { BLANK, bold, line, paragraph } from '../../lines.ts';
import type { PromptQueue } from '../../prompt-queue.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';
import { ErrorScreen } from '../../screens/message-screens.tsx';
import { DoctorPaste } from './paste.tsx';
import { DoctorRepair } from './repair.tsx';
import { DoctorReportScreen } from './report.tsx';
import { DoctorRun } from './run.tsx';
import type { GuideStep } from './steps.ts';

export interface GuideHost {
  prompts: PromptQueue;
  /** Replaces the screen, and the state of the one before. */
  show(screen: ReactNode): void;
  onChanging?: ((isChanging: boolean) => void) | undefined;
  onExit(step: Extract<GuideStep, { kind: 'exit' }>, back: () => void): void;
}

/** @param retreat where stopped or failed work leads, if not back */
export function showStep(host: GuideHost, step: GuideStep, back: () => void, retreat = back): void {
  const { show, prompts } = host;
  if (step.kind === 'exit') host.onExit(step, back);
  else if (step.kind === 'work') {
    const { withUser } = step;
    show(
      <DoctorRun
        {...{ ...step, prompts }}
        onUser={withUser && ((user, connected) => showStep(host, withUser(user, connected), back, retreat))}
        onDone={(next) => showStep(host, next, back, retreat)}
        onFailed={(error) => show(<ErrorScreen error={error} onBack={retreat} />)}
        onBack={retreat}
      />,
    );
  } else if (step.kind === 'repair') {
    const stay = () => showStep(host, step.next(), back);
    show(
      <DoctorRepair
        {...{ ...step, prompts, onChanging: host.onChanging }}
        onDone={(end) => showStep(host, step.next(end), back)}
        onStopped={stay}
        onFailed={(error) => show(<ErrorScreen error={error} onBack={stay} />)}
      />,
    );
  } else if (step.kind === 'text') {
    const answer = (text: string) =>
      showStep(host, step.next(text.trim()), () => showStep(host, { ...step, initial: text }, back));
    show(<DoctorPaste {...step} isSuggestion title={step.question} verb={t`next`} onSubmit={answer} onBack={back} />);
  } else if (step.kind === 'choice') {
    const ask = (initial: number) =>
      show(
        <Question {...{ step, initial }} onChoose={(next, at) => showStep(host, next, () => ask(at))} onBack={back} />,
      );
    ask(0);
  } else {
    const here = () => showStep(host, step, back);
    const actions = step.actions.map((action) => ({
      ...action,
      run: () => showStep(host, action.next(), action.replaces ? back : here, here),
    }));
    show(<DoctorReportScreen report={step.report} before={step.before} actions={actions} onBack={back} />);
  }
}

interface QuestionProps {
  step: Extract<GuideStep, { kind: 'choice' }>;
  initial: number;
  onChoose(next: GuideStep, index: number): void;
  onBack(): void;
}

function Question({ step: { intro, question, choices }, initial, onChoose, onBack }: QuestionProps): ReactNode {
  const { columns } = useWindowSize();
  return (
    <MenuScreen
      title={line(bold(t`Test a client`))}
      head={[...intro, question].map((each, index) => [
        index > 0 && BLANK,
        paragraph(each, columns - 2, { indent: 1 }),
      ])}
      entries={choices.map(({ label, detail, next }, at) => ({
        title: label,
        detail,
        run: () => onChoose(next(), at),
      }))}
      about={t`The doctor reads the client’s settings and uses them to connect to etcd from the client’s host. Private keys stay on that host, and nothing is changed.`}
      {...{ initial, onBack }}
    />
  );
}
