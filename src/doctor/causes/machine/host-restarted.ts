import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteStatement } from '../../context/support.ts';
import type { UserStatement } from '../../context/types.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine, Manager } from '../../evidence.ts';
import type { Service } from '../../fix/service.ts';
import { detectManager, isOrderlyStop } from '../../log/manager.ts';
import { hasTlsError, ifText } from '../../log/whole-text.ts';
import { INSPECT_POD } from '../remedies.ts';
import type { Cause, Check, Remedy } from '../types.ts';
import { citeEvent } from './shared.ts';

const STOP_SIGNAL = /received (?:terminated|interrupt) signal|received signal; shutting down/i;

const STOPPED = /received (?:terminated|hangup) signal|received signal; shutting down|^Stopp(?:ed|ing) /;
/** apt, dpkg, dnf, yum, apk and snap on a package of etcd, and what restarts services after an upgrade of others. */
const PACKAGE =
  /\b(?:Setting up|Unpacking|Preparing to unpack|Installing|Upgrad(?:ed|ing)|Updated|Upgrade)\b:? {1,4}\S*etcd|\bupgrade (?:\S*\/)?etcd\S*|\bneedrestart\b|\bRestarting services\b|\betcd-\d\S* +(?:upgraded|updated)/i;

/** apt's output can be mistaken for the user's prose. */
const BY_APT = /^(?:Setting up|Unpacking|Preparing to unpack) /;

/** A package manager restarts the service whose files it changes. */
const detectPackageUpgrade: Check = inPastedText(({ lines }) => {
  const isStopped = lines.some(({ message }) => STOPPED.test(message));
  return citeEvent(
    isStopped
      ? lines.find(({ raw, isProse }) => PACKAGE.test(raw) && (isProse !== true || BY_APT.test(raw)))
      : undefined,
    {
      title: t`A package upgrade restarts etcd`,
      instructions: t`Upgrade etcd by hand, one member after another, and keep the automatic upgrade away from it: "apt-mark hold" on Debian and Ubuntu, "exclude=" in dnf.conf.`,
      commands: ['sudo apt-mark hold etcd-server', 'grep -i etcd /var/log/dpkg.log | tail'],
    },
  );
});

const isAfterBoot = ({ userContext = [] }: Evidence) =>
  userContext.find(
    ({ event, quote }) => event === 'rebooted' || event === 'power-cut' || /\b(?:re)?boot\w*\b/i.test(quote),
  );
/** "systemctl status" of a unit that is not enabled. */
const DISABLED = /^Loaded: loaded \(.*\.service; disabled\b/;
const LEFT_OFF = /\bExited \((?:0|137|143|255)\)/;

const PODMAN: Remedy = {
  instructions: t`Podman has no service that starts containers with the host. Let systemd start those with a restart policy: podman-restart.service. For containers of a user, enable it with --user, and let the user’s services run without a login.`,
  commands: ['sudo systemctl enable --now podman-restart.service', 'loginctl enable-linger "$USER"'],
};
const DOCKER: Remedy = {
  instructions: t`Docker starts a container with the host only if it has a restart policy, and only one that was not stopped by hand before. Compose files have it as "restart: unless-stopped".`,
  commands: [
    'sudo docker update --restart unless-stopped CONTAINER',
    'sudo docker start CONTAINER',
    'systemctl is-enabled docker',
  ],
};

/** The service stopped at a reboot and is not enabled. */
const detectLeftOff: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const mention = isAfterBoot(evidence);
  if (mention === undefined) return [];
  const isDead = lines.some(({ message }) => /^Active: inactive \(dead\)/.test(message));
  const unit = isDead ? lines.find(({ message }) => DISABLED.test(message)) : undefined;
  const container = lines.find(({ raw }) => LEFT_OFF.test(raw) && /etcd/.test(raw));
  const isPodman = lines.some(({ raw }) => /\bpodman\b/.test(raw));
  return [
    ...citeEvent(
      unit,
      {
        title: t`The service of etcd is not enabled, so it does not start with its host`,
        instructions: t`Enable it; "--now" also starts it at once.`,
        commands: [({ unit: name }) => name && `sudo systemctl enable --now ${name}`, ({ status }) => status],
      },
      [quoteStatement(mention)],
    ),
    ...citeEvent(
      unit === undefined ? container : undefined,
      {
        title: t`The container of etcd ended with its host, and nothing starts it again`,
        ...(isPodman ? PODMAN : DOCKER),
      },
      [quoteStatement(mention)],
    ),
  ];
});

/** Excludes "interrupt", which is the user's Ctrl-C. */
const SIGNAL = /^received (?:terminated|hangup) signal|^received signal; shutting down/;
const SERVING = /ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)/;
/** How users describe a member that gets terminated. */
const ENDS =
  /restart|re-start|shut|stop|terminat|kill|crash|exit|die[sd]?\b|down\b|respon[ds]|unavailable|loop|neu ?start|beendet|redémarr|arrêt|перезапус|останавл|重启|停止|退出/i;
/** A deliberate stop comes later than this after the start, or its command is in the text. */
const SOON_MS = 5 * 60_000;

const COMMANDS: Partial<Record<Manager['kind'], Remedy['commands']>> = {
  systemd: [
    ({ select }) => select('Restart', 'WatchdogUSec', 'RuntimeMaxUSec', 'TimeoutStartUSec', 'Result'),
    ({ log }) => log(200),
  ],
  container: [
    'docker inspect --format "{{.State.OOMKilled}} {{.State.ExitCode}} {{.HostConfig.RestartPolicy.Name}}" CONTAINER',
    'docker events --since 1h --until 0s --filter type=container',
  ],
};

/** Without a known service manager, the log is most often that of a pod. */
const createSteps = (kind: Manager['kind'] | undefined): Remedy | undefined => {
  if (kind === 'systemd')
    return {
      instructions: t`Read what systemd and others logged at the second of the signal: a watchdog or a time limit of the unit, a package upgrade, a timer, or a tool that manages the host.`,
      commands: COMMANDS.systemd ?? [],
    };
  if (kind === 'container')
    return {
      instructions: t`Look at the container’s events at the second of the signal: a health check that restarts it, too little memory, or a tool such as compose or Swarm that made it anew.`,
      commands: COMMANDS.container ?? [],
    };
  if (kind !== undefined) return undefined;
  return {
    instructions: [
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

const isComplaint = ({ event, quote }: UserStatement): boolean =>
  (event === 'repeats' || event === 'complains') && ENDS.test(quote);

/** Time from the last start before it. */
function findUptime(stop: LogLine, lines: readonly LogLine[]): number | undefined {
  const starts = lines.flatMap(({ message, at, host }) =>
    at !== undefined && host === stop.host && SERVING.test(message) && at <= (stop.at ?? 0) ? at : [],
  );
  return starts.length === 0 || stop.at === undefined ? undefined : stop.at - Math.max(...starts);
}

/** A clean shutdown that the user did not ask for: repeated, or soon after the start. */
const detectUnwantedStop: Check = inPastedText(({ lines, userContext = [], manager }) => {
  const stops = lines.filter((line) => isStop(line));
  const [stop] = stops;
  if (stop === undefined) return [];
  const uptime = findUptime(stop, lines);
  const isSoon = uptime !== undefined && uptime < SOON_MS;
  const complaints = userContext.filter(isComplaint);
  const isRepeated = stops.reduce((sum, { count }) => sum + count, 0) > 2;
  // The kubelet ends a pod only if something is wrong.
  const isOfKubelet = manager?.kind === 'static-pod';
  if (complaints.length === 0 && !(isSoon && (isRepeated || isOfKubelet))) return [];
  const sender = findSender(stop, lines);
  const steps =
    sender === undefined
      ? createSteps(manager?.kind)
      : {
          instructions: t`What stops etcd logs it itself, right before the signal. Find out there why it does so: "{sender}"`,
          commands: [({ log }: Service) => log(200)],
        };
  return {
    text: [
      ...(isSoon
        ? [
            t`etcd was asked to stop ${Math.max(1, Math.round(uptime / 1000))} s after it had begun to serve, and did so in order.`,
          ]
        : []),
      ...unique(complaints.map(quoteStatement)).slice(0, 2),
      quoteLine(stop),
    ],
    hosts: stop.host === undefined ? [] : [stop.host],
    lines: stops,
    ...(sender && { values: { sender: sender.message } }),
    ...steps,
  };
});

const isStop = ({ message, fields }: LogLine): boolean => SIGNAL.test(message) && fields.signal !== 'interrupt';

export const hostRestarted: Cause = {
  id: 'host-restarted',
  family: 'machine',
  title: t`Something outside stopped etcd (it got a signal)`,
  explanation: t`An administrator, a package upgrade, a shutdown or a failed liveness probe stopped it.`,
  patterns: [
    {
      match: /failed liveness probe|Liveness probe failed/,
      on: 'text',
      // A probe that lacks a certificate has a cause of its own.
      when: ifText((lines) => !hasTlsError(lines)),
    },
    // In a static pod, the signal comes from the kubelet.
    { match: STOP_SIGNAL, on: 'text', when: ifText((lines) => detectManager(lines)?.kind === 'static-pod') },
    { match: STOP_SIGNAL, on: 'text', certainty: 'possible', when: ifText((lines) => !isOrderlyStop(lines)) },
  ],
  checks: [detectUnwantedStop, detectPackageUpgrade, detectLeftOff],
  ruledOutBy: [etcdIsRunning],
  suggestedBy: { rebooted: 4, 'power-cut': 5 },
  leadsTo: ['member-down'],
  instructions: [
    t`Find out what stopped it, and whether it runs again.`,
    t`A liveness probe also fails while etcd still starts: a large database or a slow disk needs a higher failureThreshold.`,
  ],
  commands: [({ status }) => status, ({ log }) => log()],
  remedies: {
    pod: INSPECT_POD,
    'static-pod': {
      instructions: [
        t`If all pods are ended every few minutes, the container runtime and the kubelet use different cgroup drivers: set SystemdCgroup = true in /etc/containerd/config.toml, then restart containerd and the kubelet.`,
        t`Otherwise the kubelet ended etcd after a failed liveness probe; its log says so.`,
      ],
      commands: [
        'grep -n SystemdCgroup /etc/containerd/config.toml',
        'sudo journalctl -u kubelet -n 50 --no-pager | grep -i etcd',
      ],
    },
  },
};
