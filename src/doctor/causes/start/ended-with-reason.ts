import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { memoize } from '../../queries.ts';
import { type Cause, type Check, DOWN, type Observation } from '../types.ts';

/** According to its service manager, or because nothing listens on its port. */
const STOPPED = anyCaseOf([
  /Main process exited|Failed with result|Scheduled restart job|Start request repeated/,
  /exited with code [1-9]|\bexit status [1-9]|code=exited, status=[1-9]|respawning in/,
  /CrashLoopBackOff|Back-off restarting|\bExited \([1-9]\d*\)/,
  /\benabled +inactive\b|is not running\b/,
  /(?:127\.0\.0\.1|\[::1\]|localhost):(?:2379|4001)\S*: .{0,80}connection refused/,
]);
/** Stack frames, banners, and what the manager says. */
const NO_REASON =
  /^(?:goroutine \d|\s*\S+\.go:\d|\S+\(.*\)$|created by |\[signal |panic: .*\[recovered\]|\s*at \S+\(|-- |See |[●×○] |(?:Loaded|Active|Docs|Process|Main PID|Tasks|Memory|CPU|CGroup|Drop-In|Status): |Welcome|Submit issues|For more)|\b(?:exit status|respawning in|Started|Stopped|go nuts)\b/;
const MAX_LINES = 3;

/** A container's own start script, and servers that run etcd within them. */
const isStarter = ({ program, raw }: LogLine): boolean =>
  program === 'container' || /\b(?:k3s|rke2|k0s)(?:-server|controller)?\[\d+\]: /.test(raw);

/** etcd's own fatal lines are left to specific causes and symptoms. */
const isEnd = (line: LogLine): boolean =>
  line.isProse !== true &&
  (STOPPED.test(line.raw) || (isStarter(line) && line.level === (line.program === 'container' ? 'error' : 'fatal')));

const isReason = (line: LogLine): boolean =>
  (line.program === 'etcd' || (line.program !== 'systemd' && (line.isLogged === true || isStarter(line)))) &&
  line.level !== 'info' &&
  line.level !== 'debug' &&
  !NO_REASON.test(line.message) &&
  !STOPPED.test(line.message) &&
  /[a-z]{3}/i.test(line.message);

/** A line without these may be one of a usage text below the error. */
const ASKS =
  /\b(?:no|not|never|none|please|fail\w*|errors?|fatal|panic|cannot|can't|could|must|missing|invalid|denied|unable|unknown|refus\w+|require\w*|expect\w*)\b/i;

/** Hosts whose etcd does not run; undefined among them if the text does not name the host. */
const listStopped = memoize((evidence: Evidence): ReadonlySet<string | undefined> => {
  const { lines, printed = [], members, source } = evidence;
  if (source !== 'lines')
    return new Set(members.filter(({ notRunning }) => notRunning?.exitCode).map(({ name }) => name));
  const services = printed.flatMap(({ host, services = [] }) =>
    services.flatMap(({ name, isRunning }) => (isRunning ? [] : [host, name])),
  );
  return new Set([...lines.filter(isEnd).map(({ host }) => host), ...services]);
});

const formatReason = ({ message, error }: LogLine): string =>
  message.includes(error) ? message : `${message}: ${error}`;

/** A program's last lines give the reason for its exit, whether they come from etcd, a script or a container's entry point. */
const detectLastWords: Check = (evidence) => {
  const stopped = listStopped(evidence);
  const logs = [...groupBy(evidence.lines.filter(isReason), ({ host }) => host)];
  return logs
    .filter(([host]) => stopped.has(host) || (logs.length === 1 && stopped.has(undefined)))
    .flatMap(([host, lines]): Observation | [] => {
      const last = lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0)).slice(-MAX_LINES);
      const reason = last.findLast(({ message }) => ASKS.test(message)) ?? last.at(-1);
      if (reason === undefined) return [];
      return {
        text: last.map(quoteLine),
        hosts: host === undefined ? [] : [host],
        values: { reason: formatReason(reason) },
        lines: last,
      };
    });
};

export const endedWithReason: Cause = {
  id: 'ended-with-reason',
  family: 'start',
  title: t`etcd is not running, and the last lines before it exited show why`,
  explanation: t`Whatever starts etcd (a unit, a container, a script in its image) exited with these lines. They may refer to that script rather than to etcd itself.`,
  checks: [detectLastWords],
  leadsTo: DOWN,
  isLastResort: true,
  isGeneric: true,
  instructions: t`Fix this error, then start etcd again: "{reason}"`,
  commands: [({ restart }) => restart, ({ log }) => log()],
};
