/** The screens from which the doctor's guide starts: the menu, the pasted text, the symptoms and the form. */

import { Fragment, type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { diagnoseAfterFix, diagnoseCluster } from '../../../src/doctor/guide/cluster-report.ts';
import { offerClientTest } from '../../../src/doctor/guide/find-client.ts';
import { type DoctorMemory, notePaste } from '../../../src/doctor/guide/memory.ts';
import { summarizePaste } from '../../../src/doctor/guide/reports.ts';
import type { DoctorReport, DoctorServices, DoctorStart, SymptomChoice } from '../../../src/doctor/guide/services.ts';
import { createGuide, diagnoseEndpoints, showAnswer } from '../../../src/doctor/guide/start.ts';
import type { Guide, GuideStep } from '../../../src/doctor/guide/steps.ts';
import { Frame, Reminder } from '../../frame.tsx';
import { bold, dim, line } from '../../lines.ts';
import { ErrorScreen } from '../../screens/message-screens.tsx';
import type { SavedProfile } from '../../services.ts';
import { DoctorEndpoints } from './endpoints.tsx';
import { type AppLinks, type GuideHost, showStep } from './guide-screen.tsx';
import { DoctorMenu } from './menu.tsx';
import { DoctorPaste } from './paste.tsx';
import { DoctorSymptoms } from './symptoms.tsx';

export interface DoctorProps extends AppLinks {
  services: DoctorServices;
  /** What the user has typed on earlier visits. */
  memory?: DoctorMemory;
  listProfiles(): Promise<readonly SavedProfile[]>;
  /** The first screen. Unless it is the menu, going back from it leaves the doctor. */
  start: DoctorStart;
  onBack(): void;
}

type Back = () => void;

export function Doctor(props: DoctorProps): ReactNode {
  const [shown, setShown] = useState<{ screen: ReactNode; count: number }>();
  // Two screens of one kind in a row must not share their state.
  const show = (screen: ReactNode) => setShown((before) => ({ screen, count: (before?.count ?? 0) + 1 }));
  if (shown === undefined) new DoctorScreens(props, show).start(); // its first `show` makes React render again
  return <Fragment key={shown?.count}>{shown?.screen}</Fragment>;
}

interface SymptomList {
  title: string;
  symptoms: readonly SymptomChoice[];
  /** Specific error messages, listed in a submenu behind one more entry after the symptoms. */
  messages?: readonly SymptomChoice[];
}

class DoctorScreens {
  readonly #props: DoctorProps;
  readonly #show: GuideHost['show'];
  readonly #guide: Guide;

  constructor(props: DoctorProps, show: GuideHost['show']) {
    this.#props = props;
    this.#show = show;
    this.#guide = createGuide(props.services, props.memory);
  }

  start(): void {
    const { start, onBack } = this.#props;
    const guide = this.#guide;
    if (start.at === 'choose') this.#showMenu();
    else if (start.at === 'text') this.#explain(start.text, onBack, start.profile);
    else if (start.at === 'report')
      this.#follow(
        { ...guide.showCluster({ target: start.target, report: start.report }), isUnchanged: true },
        onBack,
        start.report.pasted,
      );
    else if (start.fixedReport === undefined) this.#follow(diagnoseCluster({ guide }, start.target), onBack);
    else this.#follow(diagnoseAfterFix(guide, start.target, start.fixedReport), onBack);
  }

  #follow(step: GuideStep, back: Back, pasted?: DoctorReport): void {
    const onClose = this.#props.start.at === 'choose' ? this.#showMenu : this.#props.onBack;
    const onPaste = (text: string, toReport: Back) => this.#explain(text, toReport);
    const reminder = pasted && summarizePaste(pasted);
    const show = (screen: ReactNode) => this.#show(<Reminder value={reminder}>{screen}</Reminder>);
    showStep({ ...this.#props, show, onClose, onPaste }, step, back);
  }

  readonly #showMenu = (): void => {
    const { listProfiles, onBack } = this.#props;
    const context = { guide: this.#guide };
    const test = offerClientTest(context);
    const entries = [
      { title: t`Paste an error`, detail: t`a line, or a whole log`, run: () => this.#paste() },
      { title: test.label, detail: test.detail, run: () => this.#follow(test.next(), this.#showMenu) },
      { title: t`Choose a symptom`, detail: t`and see its possible causes`, run: this.#chooseSymptom },
      { title: t`Diagnose endpoints`, detail: t`any cluster`, run: this.#askEndpoints },
    ];
    this.#show(
      <DoctorMenu
        {...{ entries, listProfiles, onBack }}
        onDiagnose={(profile) => this.#follow(diagnoseCluster(context, { profile }), this.#showMenu)}
        onPaste={(text) => this.#explain(text, this.#showMenu)}
      />,
    );
  };

  #paste(text?: string): void {
    this.#show(
      <DoctorPaste
        title={t`Paste an error or log`}
        why={t`One line is enough, but the full log or the command that failed helps. Works with etcd, etcdctl, curl, openssl, kube-apiserver, K3s, journalctl and kubectl. The text stays on this computer.`}
        verb={t`explain`}
        initial={text}
        onSubmit={(all) => this.#explain(all, () => this.#paste(all))}
        onBack={this.#showMenu}
      />,
    );
  }

  #explain(text: string, back: Back, profile?: string): void {
    this.#waitFor(this.#props.services.explain(text, profile), back, (report) =>
      this.#follow(showAnswer(this.#guide, notePaste(report, text)), back, report),
    );
  }

  readonly #chooseSymptom = (): void =>
    this.#waitFor(this.#props.services.listSymptoms(), this.#showMenu, ({ everyday, messages }) =>
      this.#listSymptoms({ title: t`What do you see?`, symptoms: everyday, messages }, this.#showMenu),
    );

  #listSymptoms(list: SymptomList, back: Back, initial = 0): void {
    const { title, symptoms, messages } = list;
    const choose = (index: number) => {
      const here = () => this.#listSymptoms(list, back, index);
      const chosen = symptoms[index]; // undefined for the extra entry that opens `messages`
      if (chosen === undefined)
        this.#listSymptoms({ title: t`Which message do you see?`, symptoms: messages ?? [] }, here);
      else
        this.#waitFor(this.#props.services.explainSymptom(chosen.id), here, (report) =>
          this.#follow(showAnswer(this.#guide, { ...report, title: chosen.label }), here),
        );
    };
    const choices = messages === undefined ? symptoms : [...symptoms, { label: t`A specific error message…` }];
    this.#show(
      <DoctorSymptoms
        {...{ title, choices, initial }}
        onChoose={choose}
        onPaste={(text) => this.#explain(text, () => this.#listSymptoms(list, back, initial))}
        onBack={back}
      />,
    );
  }

  readonly #askEndpoints = (): void => {
    const fromEnvironment = this.#props.services.readEndpoints();
    this.#show(
      <DoctorEndpoints
        initial={this.#guide.memory.fillForm(fromEnvironment)}
        known={fromEnvironment}
        onDiagnose={(typed) => this.#follow(diagnoseEndpoints(this.#guide, typed), this.#askEndpoints)}
        onBack={this.#showMenu}
      />,
    );
  };

  #waitFor<Result>(work: Promise<Result>, back: Back, onDone: (result: Result) => void): void {
    this.#show(<Frame title={line(bold(t`Troubleshoot`))} body={line(' ', dim(t`one moment…`))} />);
    work.then(onDone, (error: unknown) => this.#show(<ErrorScreen error={error} onBack={back} />));
  }
}
