/** Routes to the health pane of a saved or the embedded cluster, and to the doctor. */
import { t } from '../../src/base/language.ts';
import { nameProgram } from '../../src/base/program-name.ts';
import type { HealthSource } from '../../src/health/types.ts';
import type { DoctorStart } from '../doctor-services.ts';
import type { Destination } from '../navigate.ts';
import type { Pane, Place } from '../places.ts';
import type { Router } from '../router.tsx';
import { Doctor } from '../screens/doctor.tsx';
import { EmbeddedStart } from '../screens/embedded-start.tsx';
import { HealthPane } from '../screens/health-pane.tsx';
import { LoadingScreen } from '../screens/message-screens.tsx';

const STOPPED = t`Stopped; nothing is left running.`;

export function startEmbedded(app: Router, { members, leaveAfter, fault }: Extract<Destination, { to: 'try' }>): void {
  const { services, prompts } = app;
  const { signal } = app.options;
  const stop = new AbortController();
  const onReady = (source: HealthSource) => {
    const hint = nameProgram(t`To practice troubleshooting, inject a fault: etcd-wizard try --fault wrong-ca`);
    const message = leaveAfter ? undefined : hint;
    if (!stop.signal.aborted)
      return showPane(app, { source, leaveAfter, message, isFaultRevealed: source.tried?.announced });
    // The cluster started just as it was being stopped.
    source.close();
    if (signal.aborted) app.exit();
    else app.goBack();
  };
  const onFailed = (error: unknown) => {
    if (!stop.signal.aborted) return leaveAfter ? app.exit({ failed: { error } }) : app.showError(error);
    if (!signal.aborted && !leaveAfter) return app.goBack(STOPPED);
    app.messages.push(STOPPED);
    app.exit();
  };
  app.show({ screen: <EmbeddedStart {...{ services, prompts, stop, members, fault, onReady, onFailed }} />, stop });
}

export function openHealth(
  app: Router,
  name: string,
  { leaveAfter = false, message, member }: Partial<Pane> = {},
): void {
  app.memory.open(name);
  app.page = undefined;
  const loading: Place = { screen: <LoadingScreen name={name} onBack={() => app.goBack()} /> };
  app.show(loading);
  app.services.openHealth(name).then((source) => {
    // The user may have gone back meanwhile.
    if (app.place !== loading) return source.close();
    app.memory.unopened.delete(name);
    app.page = { name, isLive: true };
    showPane(app, { source, leaveAfter, profile: name, message, member });
  }, app.showError);
}

function showPane(app: Router, pane: Pane): void {
  const { source, leaveAfter, profile } = pane;
  const closeThen = (next: () => void) => () => {
    source.close();
    next();
  };
  const stopping = source.tried && t`Stopping the members on this computer; nothing is left behind.`;
  const screen = (
    <HealthPane
      source={source}
      history={profile === undefined ? undefined : app.memory.getHistory(profile)}
      actions={app.services.clusterActions}
      message={pane.message}
      member={pane.member}
      interval={app.options.interval ?? 1000}
      isLast={leaveAfter}
      isFaultRevealed={pane.isFaultRevealed}
      onReveal={() => showPane(app, { ...pane, isFaultRevealed: true })}
      onHome={leaveAfter && profile !== undefined ? closeThen(() => app.open({ to: 'home' })) : undefined}
      onQuit={closeThen(() => (leaveAfter ? app.exit() : app.open({ to: 'home', message: stopping })))}
      // The embedded cluster keeps running. For a saved one the doctor opens its own connections.
      onDiagnose={
        profile === undefined
          ? () => openDoctor(app, { at: 'look', target: { embedded: source.title } }, { pane })
          : closeThen(() => app.openAction('diagnose', profile))
      }
      onAction={profile === undefined ? undefined : (action) => closeThen(() => app.openAction(action, profile))()}
    />
  );
  app.show({ screen, pane });
}

export function openDoctor(app: Router, start: DoctorStart, from: { pane?: Pane; leaveAfter?: boolean }): void {
  const { pane, leaveAfter } = from;
  const screen = (
    <Doctor
      services={app.services.doctor}
      onRecover={(next) => app.open(next)}
      prompts={app.prompts}
      listProfiles={app.services.listProfiles}
      start={start}
      onFix={({ profile, renew }, fixes) =>
        app.open({ to: 'run', name: profile, options: { operation: { kind: 'replay', fixes, renew }, pane } })
      }
      onPage={(name, page, member) => app.open({ to: 'page', page: { name, page, member } })}
      onBack={() => (pane ? showPane(app, pane) : leaveAfter ? app.exit() : app.goBack())}
    />
  );
  app.show({ screen, pane });
}
