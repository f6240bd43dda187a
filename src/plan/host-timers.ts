/** The files of a timer on a host, and its removal. Pure. */

import type { HostFacts, InitSystem } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quoteUnitWord } from '../base/quote.ts';
import { COPIES, type HostTimer, NOTIFY, RENEWAL, SNAPSHOTS } from '../etcd/host-timers.ts';
import { planAction } from './action.ts';
import type { Action, HostTimerFiles } from './types.ts';

interface Starter {
  /** The first line of each file. */
  header: string;
  init: InitSystem;
  /** Alpine's cron has folders of its own. */
  isAlpine: boolean;
  script: string;
  /** What it does, for systemd's unit and timer. */
  description: string;
  timerDescription: string;
  /** Why the hosts of a cluster start at different times. Absent: they start together, every two minutes. */
  delayReason?: string;
  /** Seconds that cron's job waits; systemd has a random delay. */
  delay?: number;
  limits: Limits;
}

/** What systemd leaves to root's script. */
interface Limits {
  /** Folders that it may change, beside that of the timer. */
  writes: readonly string[];
  capabilities: readonly string[];
  /** Further lines of the unit. */
  more?: readonly string[];
}

/** systemd 247 knows all of it. A folder may be missing while its disk is: the script reports that. */
const renderLimits = (folder: string, { writes, capabilities, more = [] }: Limits): string =>
  [
    'NoNewPrivileges=yes',
    `CapabilityBoundingSet=${capabilities.join(' ')}`,
    'ProtectSystem=strict',
    `ReadWritePaths=${[folder, ...writes].map((path) => quoteUnitWord(`-${path}`)).join(' ')}`,
    'ProtectHome=read-only',
    'PrivateTmp=yes',
    'PrivateDevices=yes',
    'ProtectHostname=yes',
    'ProtectClock=yes',
    'ProtectKernelLogs=yes',
    'ProtectKernelModules=yes',
    'ProtectKernelTunables=yes',
    'ProtectControlGroups=yes',
    'RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK',
    'RestrictRealtime=yes',
    'RestrictSUIDSGID=yes',
    'LockPersonality=yes',
    ...more,
  ].join('\n');

const WATCHING = `OnCalendar=*:0/2
# All hosts look at the same moment, and so agree on which of them writes.
AccuracySec=1s`;

/** Starts the script every two minutes. Alpine's cron starts what lies in its folders every quarter of an hour at most. */
const renderCronWatch = ({ starters }: HostTimer, { header, isAlpine, script }: Starter): HostTimerFiles['files'][0] =>
  isAlpine
    ? {
        path: starters.alpine,
        text: `#!/bin/sh\n${header}\n(for run in 1 2 3 4 5 6 7; do ${script} & sleep 120; done) >/dev/null 2>&1 &\n`,
        mode: 0o755,
      }
    : { path: starters.cron, text: `${header}\n*/2 * * * * root ${script} >/dev/null 2>&1\n`, mode: 0o644 };

/** Starts the script every hour, or more often. */
export function renderStarter(timer: HostTimer, starter: Starter): HostTimerFiles {
  const { unit, starters, folder } = timer;
  const { header, init, isAlpine, script, delayReason, delay } = starter;
  if (init === 'openrc' && delayReason === undefined) return { files: [renderCronWatch(timer, starter)], start: [] };
  if (init === 'openrc') {
    const command =
      delay === undefined ? `exec ${script}` : `# ${delayReason}\n(sleep ${delay}; exec ${script}) >/dev/null 2>&1 &`;
    const path = isAlpine ? starters.alpine : starters.cron;
    return { files: [{ path, text: `#!/bin/sh\n${header}\n${command}\n`, mode: 0o755 }], start: [] };
  }
  const service = `${header}
[Unit]
Description=${starter.description}
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
ExecStart=${script}

${renderLimits(folder, starter.limits)}
`;
  const schedule = `${header}
[Unit]
Description=${starter.timerDescription}

[Timer]
${delayReason === undefined ? WATCHING : `OnCalendar=hourly\n# ${delayReason}\nRandomizedDelaySec=30min\nPersistent=true`}

[Install]
WantedBy=timers.target
`;
  return {
    files: [
      { path: starters.service, text: service, mode: 0o644 },
      { path: starters.timer, text: schedule, mode: 0o644 },
    ],
    start: ['systemctl daemon-reload', `systemctl enable --now ${unit}.timer`],
  };
}

/** Under OpenRC the file in cron's folder is all there is. */
export const isTimerOff = ({ init, services }: Pick<HostFacts, 'init' | 'services'>, { unit }: HostTimer): boolean =>
  init === 'systemd' && services[`${unit}.timer`]?.enabled === false;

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
    const isSystemd = facts.init !== 'openrc';
    const kept = timer === SNAPSHOTS ? readSnapshotFolder(settings.content) : undefined;
    const hasCopies = kept !== undefined && /^copy_to=/m.test(settings.content ?? '');
    const password = `${kept}/copies-password`;
    const reason = kept === undefined ? why : t`${why} The snapshots stay in ${kept}.`;
    return planAction('mend', name, {
      id: `${id}:${name}`,
      title,
      why: hasCopies && keepsPassword ? t`${reason} The password of the copies stays in ${password}.` : reason,
      commands: [
        ...(isSystemd ? [`systemctl disable --now ${timer.unit}.timer || true`] : []),
        ...(hasCopies && keepsPassword ? [`cp -p ${COPIES.folder}/password ${password} || true`] : []),
        // It would open all future copies.
        ...(hasCopies && !keepsPassword ? [`rm -f ${password}`] : []),
        `rm -rf ${[timer.folder, ...Object.values(timer.starters), ...(timer.memory ? [timer.memory] : [])].join(' ')}`,
        ...(isSystemd ? ['systemctl daemon-reload'] : []),
      ],
    });
  });

const readSnapshotFolder = (settings = ''): string | undefined => /^folder=(.*)$/m.exec(settings)?.[1];
