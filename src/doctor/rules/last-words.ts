/** The reason why a program ended, or gave up, is in its last lines, whoever wrote it. Pure. */

import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { anyCaseOf } from '../any-of.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import { memoize } from '../queries.ts';
import { formatDuration } from './clocks.ts';
import { inText, ofLine, type Rule, type Sign } from './frame.ts';

/** By its manager, or because nothing listens at its port. */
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

/** etcd's own fatal lines have causes, or look like damaged data. */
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
  const { lines, printed = [], members, door } = evidence;
  if (door !== 'lines')
    return new Set(members.filter(({ notRunning }) => notRunning?.exitCode).map(({ name }) => name));
  const services = printed.flatMap(({ host, services = [] }) =>
    services.flatMap(({ name, isRunning }) => (isRunning ? [] : [host, name])),
  );
  return new Set([...lines.filter(isEnd).map(({ host }) => host), ...services]);
});

const formatReason = ({ message, error }: LogLine): string =>
  message.includes(error) ? message : `${message}: ${error}`;

/** The reason why a program ended is in its last lines, whoever wrote it: etcd, a script or a container’s start. */
export const detectLastWords: Rule = (evidence) => {
  const stopped = listStopped(evidence);
  const logs = [...groupBy(evidence.lines.filter(isReason), ({ host }) => host)];
  return logs
    .filter(([host]) => stopped.has(host) || (logs.length === 1 && stopped.has(undefined)))
    .flatMap(([host, lines]): Sign | [] => {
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

/** A pod whose name the member list lacks, although those that run are in it by theirs. */
export const detectUnlistedPod: Rule = ({ printed = [] }) => {
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const isListed = (pod: string): boolean => list.some(({ name }) => name === pod);
  const pods = listFacts(printed, 'services').flatMap(({ fact }) => fact);
  if (!pods.some(({ name, isRunning }) => isRunning && isListed(name))) return [];
  return pods
    .filter(({ name, isRunning }) => !isRunning && !isListed(name) && /-\d+$/.test(name))
    .map(({ name }) => ({
      text: t`${name} does not run, and the member list has only ${list.map((each) => each.name).join(', ')}.`,
      hosts: [name],
    }));
};

const GAVE_UP =
  /time(?:d )?-?out waiting for (?:the )?etcd|etcd\b.{0,60}(?:did not (?:start|come up|become ready)|not ready) (?:in time|within)|(?:gave|giving) up waiting for (?:the )?etcd|timed out waiting for .{0,40}\betcd/i;
/** Its first sign of life, by itself or by what starts it. */
const LIVES =
  /\betcd[- ]version\b|\bstarting (?:an )?etcd\b|\betcd\b.{0,30}\b(?:first log|shim create|(?:container )?(?:created|started))|ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)|became (?:leader|follower)/i;
/** After that it has been started anew. */
const MAX_LATE_MS = 10 * 60_000;
const DAY_MS = 86_400_000;

/** Times alone are enough to compare two lines of one day. */
function getTime({ at, raw }: LogLine): number | undefined {
  const [, hours, minutes, seconds] = /(?<![\d:])(\d\d):(\d\d):(\d\d)(?![\d:])/.exec(raw) ?? [];
  const ofDay =
    seconds === undefined ? undefined : (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
  return ofDay ?? (at === undefined ? undefined : at % DAY_MS);
}

/** A caller that waits for etcd a fixed time, and gives up shortly before etcd is there. */
export const detectLateStart: Rule = inText(({ lines }) => {
  const gaveUp = lines.find(({ raw, isProse }) => isProse !== true && GAVE_UP.test(raw));
  const end = gaveUp && getTime(gaveUp);
  if (gaveUp === undefined || end === undefined) return [];
  const signs = lines.flatMap((line) => {
    const time = line !== gaveUp && line.isProse !== true && LIVES.test(line.raw) ? getTime(line) : undefined;
    return time === undefined ? [] : { line, late: time - end };
  });
  const [first] = signs.toSorted((a, b) => a.late - b.late);
  if (first === undefined || first.late <= 0 || first.late > MAX_LATE_MS) return [];
  return {
    ...ofLine(gaveUp),
    title: t`The program that waits for etcd gave up {late} before etcd was there`,
    text: [
      t`etcd shows its first sign of life ${formatDuration(first.late)} after that.`,
      quoteLine(gaveUp),
      quoteLine(first.line),
    ],
    values: { late: formatDuration(first.late) },
  };
});

const RECAP = /^(?<host>[\w.-]{1,253}) +: ok=\d+ /;
const RECAP_OF_FAILED = /^(?<host>[\w.-]{1,253}) +: ok=\d+ .*\b(?:unreachable=[1-9]|failed=[1-9])/;
const FAILED = /^(?:fatal|failed): \[(?<host>[\w.-]{1,253})/;

/** The summary has a host that failed, and the text has not its error: that came first. */
export const detectEarlierFailure: Rule = ({ lines, printed = [] }) => {
  const find = (pattern: RegExp): string[] => lines.flatMap(({ raw }) => pattern.exec(raw)?.groups?.host ?? []);
  const started = listFacts(printed, 'failedStarts').flatMap(({ fact }) => fact.map(({ host }) => host));
  const shown = [...find(FAILED), ...started];
  const hidden = find(RECAP_OF_FAILED).filter((host) => !shown.includes(host));
  if (hidden.length === 0 || shown.length === 0) return [];
  return {
    hosts: hidden,
    text: t`The summary says that ${formatList(hidden)} failed, too, and its error is not in this text.`,
    values: { host: formatList(hidden) },
  };
};

/** systemd’s answer, with or without the task around it. */
const NO_REASON_OF_TASK =
  /Unable to (?:re)?start service \S*etcd|Job for \S*etcd\S* failed|systemctl \S*[^"]{0,80}etcd|^FAILED - RETRYING|requested service \S*etcd|connection refused|context deadline exceeded/;
/** What a client says of a member that does not run yet is none. */
const REASON = /x509|tls: |etcdserver: (?!request timed out|no leader)|no such host/;

/** Ansible prints systemd’s answer to the start. The reason is in etcd’s log on that host. */
export const detectFailedTask: Rule = ({ lines, printed = [] }) => {
  const failed = listFacts(printed, 'failedStarts').flatMap(({ fact }) => fact);
  const hosts = unique(failed.map(({ host }) => host));
  const hasReason = lines.some(
    ({ isOwn, error, level }) => isOwn === true && (REASON.test(error) || level === 'fatal'),
  );
  if (hosts.length === 0 || hasReason) return [];
  const named = formatList(hosts);
  const found = lines.filter(({ raw }) => NO_REASON_OF_TASK.test(raw) || RECAP.test(raw));
  if (failed.every(({ isMissing }) => isMissing))
    return {
      title: t`There is no service of etcd on ${named}`,
      hosts,
      text: t`Ansible was to start it there, and systemd does not know it.`,
      values: { host: hosts[0] ?? '' },
      lines: found,
      words: t`The task before, which installs etcd or writes its unit, was skipped, or made one with another name. Compare the name in the playbook with those on the host; after a new unit file systemd has to be reloaded (daemon_reload: true).`,
      commands: ['ssh {host} "systemctl list-unit-files | grep -i etcd; type -a etcd"'],
    };
  const isWaiting = failed.every((each) => each.isWaiting);
  const [first = ''] = hosts;
  return {
    title: isWaiting
      ? t`etcd on ${named} was started, and was not ready in time`
      : t`etcd on ${named} ended at its start, and only its own log there says why`,
    hosts,
    text: t`Ansible’s task that starts or checks etcd failed on ${named}, and what it prints has not etcd’s own reason.`,
    values: { host: first },
    lines: found,
    words: [
      t`On ${named} read the last lines of etcd’s own log: they decide.`,
      isWaiting
        ? t`etcd is ready only once more than half of the members in its --initial-cluster answer. So look there for addresses that it does not reach: port 2380 closed by a firewall, a member that was not started, or data of an earlier attempt.`
        : t`Correct what they name in the inventory or the variables of the playbook, not on the host, and run the playbook again.`,
    ],
    commands: ['ssh {host} sudo journalctl -u etcd -n 50 --no-pager', 'ssh {host} systemctl cat etcd'],
  };
};
