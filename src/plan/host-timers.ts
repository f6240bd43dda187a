/** The files of a timer on a host, and its removal. Pure. */

import type { HostFacts, InitSystem } from '../base/facts.ts';
import { t } from '../base/language.ts';
import type { HostTimerFiles } from '../etcd/host-timers.ts';
import { COPIES, type HostTimer, NOTIFY, RENEWAL, SNAPSHOTS } from '../etcd/host-timers.ts';
import { findInit, getInit } from '../runtimes/init.ts';
import type { Starter } from '../runtimes/init-types.ts';
import { planAction } from './action.ts';
import type { Action } from './types.ts';

/** Starts the script every hour, or more often. */
export const renderStarter = (timer: HostTimer, starter: Starter & { init: InitSystem }): HostTimerFiles =>
  getInit(starter.init).renderTimer(timer, starter);

export function isTimerOff({ init, services }: Pick<HostFacts, 'init' | 'services'>, timer: HostTimer): boolean {
  const service = findInit(init)?.getTimerService(timer);
  return service !== undefined && services[service]?.enabled === false;
}

/** What their end is called in a plan. */
const ENDS: readonly (readonly [HostTimer, id: string, title: string])[] = [
  [RENEWAL, 'host-renewal-end', t`end the renewal of certificates by the host itself`],
  [SNAPSHOTS, 'host-snapshots-end', t`end the snapshots by the host itself`],
  [NOTIFY, 'host-notify-end', t`end the messages by the host itself`],
];

interface TimerEnd {
  /** The timer that the profile no longer asks for. Default: all. */
  only?: HostTimer;
  /** The snapshots end on all hosts, which may be the last place that has the password of the copies. */
  keepsPassword?: boolean;
}

/** Nothing for a host without timers. */
export const planTimerEnd = (
  { name, facts }: { name: string; facts: Pick<HostFacts, 'files' | 'init'> },
  why: string,
  { only, keepsPassword = false }: TimerEnd = {},
): Action[] =>
  ENDS.flatMap(([timer, id, title]) => {
    const settings = facts.files[timer.settings];
    if (settings === undefined || (only !== undefined && only !== timer)) return [];
    const init = getInit(facts.init);
    const kept = timer === SNAPSHOTS ? readSnapshotFolder(settings.content) : undefined;
    const hasCopies = kept !== undefined && /^copy_to=/m.test(settings.content ?? '');
    const password = `${kept}/copies-password`;
    const reason = kept === undefined ? why : t`${why} The snapshots stay in ${kept}.`;
    return planAction('mend', name, {
      id: `${id}:${name}`,
      title,
      why: hasCopies && keepsPassword ? t`${reason} The password of the copies stays in ${password}.` : reason,
      commands: [
        ...init.disableTimer(timer),
        ...(hasCopies && keepsPassword ? [`cp -p ${COPIES.folder}/password ${password} || true`] : []),
        // It would open all future copies.
        ...(hasCopies && !keepsPassword ? [`rm -f ${password}`] : []),
        `rm -rf ${[timer.folder, ...Object.values(timer.starters), ...(timer.memory ? [timer.memory] : [])].join(' ')}`,
        ...init.reload,
      ],
    });
  });

const readSnapshotFolder = (settings = ''): string | undefined => /^folder=(.*)$/m.exec(settings)?.[1];
