/** What the system, its package manager or a container runtime did to etcd, as a pasted text shows it. Pure. */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { quoteTold } from '../context/support.ts';
import type { Told } from '../context/types.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine, Manager } from '../evidence.ts';
import type { Service } from '../fix/service.ts';
import type { Steps } from '../types.ts';
import { inText, ofLine, type Rule, type Sign } from './frame.ts';

const create = (line: LogLine | undefined, sign: Omit<Sign, 'text'>, more: readonly string[] = []): Sign[] =>
  line === undefined ? [] : [{ ...ofLine(line), text: [quoteLine(line), ...more], ...sign }];

const STOPPED = /received (?:terminated|hangup) signal|received signal; shutting down|^Stopp(?:ed|ing) /;
/** apt, dpkg, dnf, yum, apk and snap on a package of etcd, and what restarts services after an upgrade of others. */
const PACKAGE =
  /\b(?:Setting up|Unpacking|Preparing to unpack|Installing|Upgrad(?:ed|ing)|Updated|Upgrade)\b:? {1,4}\S*etcd|\bupgrade (?:\S*\/)?etcd\S*|\bneedrestart\b|\bRestarting services\b|\betcd-\d\S* +(?:upgraded|updated)/i;

/** Rows of apt read like the sentences of a user. */
const BY_APT = /^(?:Setting up|Unpacking|Preparing to unpack) /;

/** A package manager restarts the service whose files it changes. */
export const detectPackageUpgrade: Rule = inText(({ lines }) => {
  const isStopped = lines.some(({ message }) => STOPPED.test(message));
  return create(
    isStopped
      ? lines.find(({ raw, isProse }) => PACKAGE.test(raw) && (isProse !== true || BY_APT.test(raw)))
      : undefined,
    {
      title: t`A package upgrade restarts etcd`,
      words: t`Upgrade etcd by hand, one member after another, and keep the automatic upgrade away from it: "apt-mark hold" on Debian and Ubuntu, "exclude=" in dnf.conf.`,
      commands: ['sudo apt-mark hold etcd-server', 'grep -i etcd /var/log/dpkg.log | tail'],
    },
  );
});

const isAfterBoot = ({ told = [] }: Evidence) =>
  told.find(({ event, quote }) => event === 'rebooted' || event === 'power-cut' || /\b(?:re)?boot\w*\b/i.test(quote));
/** systemctl status, of a unit that nobody enabled. */
const DISABLED = /^Loaded: loaded \(.*\.service; disabled\b/;
const LEFT_OFF = /\bExited \((?:0|137|143|255)\)/;

const PODMAN: Steps = {
  words: t`Podman has no service that starts containers with the host. Let systemd start those with a restart policy: podman-restart.service. For containers of a user, enable it with --user, and let the user’s services run without a login.`,
  commands: ['sudo systemctl enable --now podman-restart.service', 'loginctl enable-linger "$USER"'],
};
const DOCKER: Steps = {
  words: t`Docker starts a container with the host only if it has a restart policy, and only one that was not stopped by hand before. Compose files have it as "restart: unless-stopped".`,
  commands: [
    'sudo docker update --restart unless-stopped CONTAINER',
    'sudo docker start CONTAINER',
    'systemctl is-enabled docker',
  ],
};

/** It ended with the host, and nothing starts it again. */
export const detectLeftOff: Rule = inText((evidence) => {
  const { lines } = evidence;
  const told = isAfterBoot(evidence);
  if (told === undefined) return [];
  const isDead = lines.some(({ message }) => /^Active: inactive \(dead\)/.test(message));
  const unit = isDead ? lines.find(({ message }) => DISABLED.test(message)) : undefined;
  const container = lines.find(({ raw }) => LEFT_OFF.test(raw) && /etcd/.test(raw));
  const isPodman = lines.some(({ raw }) => /\bpodman\b/.test(raw));
  return [
    ...create(
      unit,
      {
        title: t`The service of etcd is not enabled, so it does not start with its host`,
        words: t`Enable it; "--now" also starts it at once.`,
        commands: [({ unit: name }) => name && `sudo systemctl enable --now ${name}`, ({ status }) => status],
      },
      [quoteTold(told)],
    ),
    ...create(
      unit === undefined ? container : undefined,
      {
        title: t`The container of etcd ended with its host, and nothing starts it again`,
        ...(isPodman ? PODMAN : DOCKER),
      },
      [quoteTold(told)],
    ),
  ];
});

const DEPENDENCY = /Dependency failed for .*etcd|etcd\S*\.service: .*result 'dependency'|\bJob for etcd.* dependency/i;
const FAILED_FIRST =
  /Timed out waiting for device|Failed to mount|(?<unit>[\w@\\:-]+\.(?:mount|device|service|target|socket)): (?:Job .*failed with result|Failed with result|Main process exited|Mount process exited)/;

/** systemd did not try to start etcd: something that the unit requires failed before. */
export const detectFailedDependency: Rule = inText(({ lines }) => {
  const sign = lines.find(({ raw }) => DEPENDENCY.test(raw));
  const first = lines.filter(({ raw }) => FAILED_FIRST.test(raw) && !/etcd\S*\.service: /.test(raw));
  const isMount = first.some(({ raw }) => /\.mount\b|device|mount/i.test(raw));
  return create(
    sign,
    {
      title: isMount
        ? t`systemd does not start etcd, because a disk that its unit needs is not mounted`
        : t`systemd does not start etcd, because another unit that it needs has failed`,
      lines: [...(sign === undefined ? [] : [sign]), ...first],
      words: isMount
        ? t`Unlock or attach the disk, mount it, and start etcd then. Do not take the dependency away: without the disk etcd would start with an empty folder, as a new member.`
        : t`Start the unit that failed first, and solve what keeps it from starting; then start etcd.`,
      commands: [
        'systemctl --failed',
        ({ unit }) => unit && `systemctl list-dependencies ${unit}`,
        ...(isMount ? ['findmnt', 'lsblk -f'] : []),
        ({ start }) => start,
      ],
    },
    first.slice(0, 3).map(quoteLine),
  );
});

const MISSING_ENVIRONMENT = /Failed to load environment files/;

export const detectMissingEnvironment: Rule = inText(({ lines }) => {
  const sign = lines.find(({ raw }) => MISSING_ENVIRONMENT.test(raw));
  const file = lines.flatMap(({ raw }) => /^EnvironmentFile=(\/\S+)$/.exec(raw)?.[1] ?? [])[0];
  return create(sign, {
    title: t`The file in EnvironmentFile= of the unit is missing or cannot be read`,
    lines: lines.filter(({ raw }) => MISSING_ENVIRONMENT.test(raw) || /Failed to run '[\w-]+' task/.test(raw)),
    ...(file !== undefined && { values: { file } }),
    words: t`Create the file with etcd’s settings (ETCD_NAME=…, one in a line), or correct its path in the unit. If etcd gets its settings elsewhere, write "-" before the path: systemd then goes on without the file.`,
    commands: [({ settings }) => settings, 'ls -l {file}', ({ reload }) => reload, ({ restart }) => restart],
  });
});

/** Ctrl-C sends "interrupt": a user wanted that. */
const SIGNAL = /^received (?:terminated|hangup) signal|^received signal; shutting down/;
const SERVING = /ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)/;
/** What users write of a member that is ended. */
const ENDS =
  /restart|re-start|shut|stop|terminat|kill|crash|exit|die[sd]?\b|down\b|respon[ds]|unavailable|loop|neu ?start|beendet|redémarr|arrêt|перезапус|останавл|重启|停止|退出/i;
/** A user who stops etcd has worked with it for longer, or typed the stop. */
const SOON_MS = 5 * 60_000;

const COMMANDS: Partial<Record<Manager['kind'], Steps['commands']>> = {
  systemd: [
    ({ select }) => select('Restart', 'WatchdogUSec', 'RuntimeMaxUSec', 'TimeoutStartUSec', 'Result'),
    ({ log }) => log(200),
  ],
  container: [
    'docker inspect --format "{{.State.OOMKilled}} {{.State.ExitCode}} {{.HostConfig.RestartPolicy.Name}}" CONTAINER',
    'docker events --since 1h --until 0s --filter type=container',
  ],
};

/** Without a known manager etcd is most often a pod whose log was copied. */
const createSteps = (kind: Manager['kind'] | undefined): Steps | undefined => {
  if (kind === 'systemd')
    return {
      words: t`Read what systemd and others logged at the second of the signal: a watchdog or a time limit of the unit, a package upgrade, a timer, or a tool that manages the host.`,
      commands: COMMANDS.systemd ?? [],
    };
  if (kind === 'container')
    return {
      words: t`Look at the container’s events at the second of the signal: a health check that restarts it, too little memory, or a tool such as compose or Swarm that made it anew.`,
      commands: COMMANDS.container ?? [],
    };
  if (kind !== undefined) return undefined;
  return {
    words: [
      t`Find out what starts etcd there, and read its log at the second of the signal. In Kubernetes and OpenShift that is the kubelet: it ends a pod whose liveness probe fails.`,
      t`Run the probe’s command by hand, as it stands in the pod’s manifest: it may fail although etcd works.`,
      t`If all pods are ended every few minutes, the container runtime and the kubelet use different cgroup drivers: set SystemdCgroup = true in /etc/containerd/config.toml, then restart containerd and the kubelet.`,
    ],
    commands: [
      'sudo journalctl -u kubelet --no-pager | grep -iE "etcd|liveness|probe" | tail -50',
      'kubectl get events -A --sort-by=.lastTimestamp | grep -i etcd',
    ],
  };
};

/** Logged right before the signal by whatever sends it. */
const SENDER = /\b(?:re-?start|kill|reload|stop|terminat|upgrad|re-?creat)\w*/i;
const ROWS_BEFORE = 3;

const findSender = ({ row = 0 }: LogLine, lines: readonly LogLine[]): LogLine | undefined =>
  lines.find(
    ({ row: at = Number.POSITIVE_INFINITY, isProse, message }) =>
      at < row && at >= row - ROWS_BEFORE && isProse === undefined && SENDER.test(message),
  );

const isComplaint = ({ event, quote }: Told): boolean =>
  (event === 'repeats' || event === 'complains') && ENDS.test(quote);

/** Time from the last start before it. */
function findUptime(stop: LogLine, lines: readonly LogLine[]): number | undefined {
  const starts = lines.flatMap(({ message, at, host }) =>
    at !== undefined && host === stop.host && SERVING.test(message) && at <= (stop.at ?? 0) ? at : [],
  );
  return starts.length === 0 || stop.at === undefined ? undefined : stop.at - Math.max(...starts);
}

/** A stop in order that no user wanted: something ends etcd from outside, again and again or soon after its start. */
export const detectUnwantedStop: Rule = inText(({ lines, told = [], manager }) => {
  const stops = lines.filter((line) => isStop(line));
  const [stop] = stops;
  if (stop === undefined) return [];
  const uptime = findUptime(stop, lines);
  const isSoon = uptime !== undefined && uptime < SOON_MS;
  const complaints = told.filter(isComplaint);
  const isRepeated = stops.reduce((sum, { count }) => sum + count, 0) > 2;
  // The kubelet ends a pod only if something is wrong.
  const isOfKubelet = manager?.kind === 'static-pod';
  if (complaints.length === 0 && !(isSoon && (isRepeated || isOfKubelet))) return [];
  const sender = findSender(stop, lines);
  const steps =
    sender === undefined
      ? createSteps(manager?.kind)
      : {
          words: t`What stops etcd logs it itself, right before the signal. Find out there why it does so: "{sender}"`,
          commands: [({ log }: Service) => log(200)],
        };
  return {
    text: [
      ...(isSoon
        ? [
            t`etcd was asked to stop ${Math.max(1, Math.round(uptime / 1000))} s after it had begun to serve, and did so in order.`,
          ]
        : []),
      ...unique(complaints.map(quoteTold)).slice(0, 2),
      quoteLine(stop),
    ],
    hosts: stop.host === undefined ? [] : [stop.host],
    lines: stops,
    ...(sender && { values: { sender: sender.message } }),
    ...steps,
  };
});

const isStop = ({ message, fields }: LogLine): boolean => SIGNAL.test(message) && fields.signal !== 'interrupt';
