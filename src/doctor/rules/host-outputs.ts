/** What keeps the disk or the host of etcd busy, as jobs, metrics and the tools of the system show it in a pasted text. Pure. */
import { t } from '../../base/language.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import { isLoopback, isReachableAt } from '../queries.ts';
import type { Observation, Steps } from '../types.ts';
import { formatDuration } from './clocks.ts';
import { findDefaultBridge } from './containers.ts';
import { inText, type Measured, type Rule, type Sign, toObservation } from './frame.ts';

const STALLS =
  /slow fdatasync|sync duration of|took too long|likely from slow disk|failed to send out heartbeat|lost (?:the )?leader|leader (?:changed|loss)|request timed out|Read timed out|deadline exceeded|starting a new election/i;

/** Each reads or writes much at its time. */
const JOB =
  /\b(?<job>fstrim|Discard unused blocks|(?:vm )?backups?|rsync|borg|restic|veeam|updatedb|mlocate|aide|clamscan|(?:anti)?virus scan(?:ner)?|btrfs scrub|zpool scrub|scrub(?:bing)?|e4defrag|logrotate|pg_dump\w*|mysqldump)\b/i;
/** "After restoring a backup" is no job that runs. */
const NO_JOB = /\b(?:restor\w+|from|no|without|old|a) (?:the |a |an |our )?(?:\w+ )?backups?\b/i;
const PAUSE =
  /\bstun(?:ned|s)?\b.{0,60}|\bvmotion\b|\blive[- ]?migrat\w+|\bsnapshot (?:consolidation|removal)\b|\b(?:vm|machine|guest|host) (?:was |is |gets? )?(?:paused|suspended|frozen|stunned)\b/i;

/** Only a slow disk makes these; the others have many reasons. */
const OF_DISK = /slow fdatasync|sync duration of|took too long|likely from slow disk|failed to send out heartbeat/i;
/** A user saw both at the same time. */
const AT_ONCE =
  /\b(?:when(?:ever)?|while|during|since|every (?:night|day|sunday|hour|time)|nightly|each night|at (?:night|midnight|\d\d?[:.]\d\d)|same time|exactly)\b/i;

const findUnrest = (lines: readonly LogLine[], pattern: RegExp): LogLine | undefined =>
  lines.find(({ raw, isProse }) => isProse !== true && pattern.test(raw));

const detectNamedJob: Rule = ({ door, lines }) => {
  const named = lines.find(
    ({ raw, program }) => program !== 'etcd' && JOB.test(raw) && !NO_JOB.test(raw) && !PAUSE.test(raw),
  );
  const stall = door === 'lines' ? findUnrest(lines, AT_ONCE.test(named?.raw ?? '') ? STALLS : OF_DISK) : undefined;
  const job = JOB.exec(named?.raw ?? '')?.groups?.job;
  if (stall === undefined || named === undefined || job === undefined) return [];
  return {
    title: t`The disk is too slow for etcd while another job uses it: {job}`,
    text: [quoteLine(named), quoteLine(stall)],
    values: { job },
    words: [
      t`Let that job run on one host after another, at different times, and with little priority (ionice -c3); or keep it away from the disk with etcd’s data.`,
      t`If the trouble stays without the job, the disk itself is too slow: etcd needs an SSD of its own.`,
    ],
    commands: ['systemctl list-timers --all', 'sudo iotop -obn 3'],
  };
};

/** A user who saw it in the log of the hypervisor. */
export const detectSaidPause: Rule = inText(({ lines }) => {
  const stall = findUnrest(lines, STALLS);
  const said = lines.find(({ raw, program }) => program !== 'etcd' && PAUSE.test(raw));
  if (stall === undefined || said === undefined) return [];
  return { text: [quoteLine(said), quoteLine(stall)], lines: [stall] };
});

/** Prometheus and dashboards: "etcd_disk_wal_fsync_duration_seconds p99 is 480ms" */
const METRIC =
  /(?:fsync|backend_commit|disk sync)\w*[^.;]{0,40}?(?:p99|99th|0\.99)\D{0,20}?(?<value>\d+(?:\.\d+)?) ?(?<unit>ms|s)\b/i;
const FSYNC_LIMIT_MS = 25;
/** top and vmstat: share of the time in which processors wait for disks. */
const IO_WAIT = /%Cpu.*?(?<wait>\d+\.\d+) wa\b|%iowait/;
const MUCH_PERCENT = 20;

const SLOW: Steps = {
  words: t`Find what else writes there, and put the data directory on a local SSD. Small cloud machines and disks are quick only until their credits are used up: take a type with guaranteed speed.`,
  commands: ['sudo iotop -obn 3', 'iostat -x 1 5'],
};

function findShown({ lines }: Evidence): Sign | [] {
  const metric = lines.find(({ raw }) => {
    const { value, unit } = METRIC.exec(raw)?.groups ?? {};
    return Number(value) * (unit === 's' ? 1000 : 1) > FSYNC_LIMIT_MS;
  });
  const waiting = lines.find(({ raw }) => Number(IO_WAIT.exec(raw)?.groups?.wait) >= MUCH_PERCENT);
  if (metric !== undefined)
    return {
      title: t`The disk is too slow for etcd, as its metrics show`,
      text: [quoteLine(metric), t`99 of 100 fsyncs should take less than 10 ms, and commits less than 25 ms.`],
      ...SLOW,
    };
  if (waiting === undefined) return [];
  return {
    title: t`The processors of the host wait for its disk, and etcd with them`,
    text: quoteLine(waiting),
    ...SLOW,
  };
}

/** What keeps the disk or the host of etcd busy: a job that the text names, or what metrics and top show. */
export const detectDiskLoad: Rule = (evidence) => {
  const shown = evidence.door === 'lines' ? findShown(evidence) : [];
  return 'text' in shown ? shown : detectNamedJob(evidence);
};

/** etcd’s own advice: 99 of 100 fsyncs take less (hardware recommendations). */
const SLOW_FSYNC_MS = 10;
const CLIENT_PORT = 2379;
const BUSY_PERCENT = 90;
const UNITS_MS: Readonly<Record<string, number>> = { nsec: 1e-6, usec: 1e-3, msec: 1 };

const inOrder = (lines: readonly LogLine[]): LogLine[] => lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0));

const MOVE: Steps = {
  words: t`Put the data directory on a faster disk of the host itself, best an SSD for etcd alone. Until then find what else writes there, and move it away.`,
  commands: ['sudo iotop -obn 3', 'iostat -x 1 5'],
};

/** fio prints the unit first, and the percentiles in the rows below or behind it. */
function readFio(lines: readonly LogLine[]): Sign | [] {
  let unit: string | undefined;
  let isSync = false;
  for (const line of inOrder(lines)) {
    // Indented rows also come joined as one line, in which the times of the writes stand before those of the syncs.
    if (/\bc?lat percentiles/.test(line.raw)) isSync = false;
    else if (/fsync\/fdatasync|sync percentiles/.test(line.raw)) isSync = true;
    unit = /\bpercentiles \((?<unit>[num]sec)\)/.exec(line.raw)?.groups?.unit ?? unit;
    const value = /\b99\.00th=\[ *(?<value>\d+)\]/.exec(line.raw)?.groups?.value;
    const took = Number(value) * (UNITS_MS[unit ?? ''] ?? Number.NaN);
    if (!isSync || Number.isNaN(took)) continue;
    if (took < SLOW_FSYNC_MS) return [];
    return {
      title: t`The disk is too slow for etcd: one of 100 writes takes ${Math.round(took)} ms or more`,
      text: [t`etcd needs less than ${SLOW_FSYNC_MS} ms (99th percentile of fdatasync).`, quoteLine(line)],
      lines: [line],
      ...MOVE,
    };
  }
  return [];
}

/** iostat -x: %util is the last column. */
function readIostat(lines: readonly LogLine[]): Sign | [] {
  const rows = inOrder(lines);
  const head = rows.findIndex(({ raw }) => /^Device:?\s.*%util$/.test(raw));
  const busy = (head < 0 ? [] : rows.slice(head + 1)).find(({ raw }) => {
    const cells = raw.split(/\s+/);
    return cells.length > 5 && /^[a-z]\w*-?\d*$/.test(cells[0] ?? '') && Number(cells.at(-1)) >= BUSY_PERCENT;
  });
  if (busy === undefined) return [];
  const [disk = '', ...cells] = busy.raw.split(/\s+/);
  return {
    title: t`The disk ${disk} is busy all the time, so etcd waits for each write`,
    text: [t`${disk} is busy for ${cells.at(-1) ?? ''} % of the time.`, quoteLine(busy)],
    lines: [busy],
    ...MOVE,
  };
}

const REBUILD =
  /\b(?:recovery|resync|reshape|check) = +[\d.]+%|\bmd: (?:data-check|resync|recovery|reshape|requested-resync) of RAID array|\/mdadm\/checkarray\b/;

function readRaid(lines: readonly LogLine[]): Sign | [] {
  const rebuild = lines.find(({ raw }) => REBUILD.test(raw));
  if (rebuild === undefined) return [];
  return {
    title: t`A RAID is being rebuilt or checked, and leaves etcd too little of the disk`,
    text: quoteLine(rebuild),
    lines: [rebuild],
    words: [
      t`Slow it down, so that etcd can write; it then takes longer. The value is in KB a second. Regular checks can also run on one host after another.`,
      t`If a disk has failed, replace it soon: until the rebuild is done there is no second copy.`,
    ],
    commands: ['cat /proc/mdstat', 'echo 10000 | sudo tee /proc/sys/dev/raid/speed_limit_max'],
  };
}

/** What tools of the system measured on a host, as a pasted text shows it: iostat, fio, mdstat, chronyc, timedatectl. */
export const detectMeasuredDisk: Rule = inText(({ lines }) => {
  // The rebuild is why the disk is busy.
  const [found] = [readRaid(lines), readFio(lines), readIostat(lines)].flat();
  return found === undefined ? [] : [found];
});

const MEMORY = /\b(?:memory|ram|rss|swap\w*|oom)\b/i;
const LARGE_GB = 2;

/** In the table of "etcdctl endpoint status". */
export const detectLargeDatabase: Rule = inText(({ lines }) => {
  const isAboutMemory = lines.some(({ isProse, raw }) => isProse === true && MEMORY.test(raw));
  const row = lines.find(({ raw }) => Number(/\|\s+([\d.]+) GB\s+\|/.exec(raw)?.[1]) >= LARGE_GB);
  if (!isAboutMemory || row === undefined) return [];
  const size = /\|\s+([\d.]+ GB)\s+\|/.exec(row.raw)?.[1] ?? '';
  return {
    title: t`The database has ${size}, and etcd needs at least as much memory`,
    text: quoteLine(row),
    lines: [row],
    words: [
      t`See what fills it: old revisions, or very many keys. Set --auto-compaction-retention (such as 1h), and wait until it has run.`,
      t`Then defragment one member after another, the leader last: only that gives the space back. A member does not answer meanwhile.`,
    ],
    commands: [
      'etcdctl get / --prefix --keys-only | cut -d/ -f1-4 | sort | uniq -c | sort -n | tail',
      'etcdctl --command-timeout=10m --endpoints=https://ADDRESS:2379 defrag',
    ],
  };
});

/** Seconds from which leases and elections suffer. */
const WRONG_SECONDS = 2;
const NTP_OFFSET = /\bSystem time *: (?<seconds>[\d.]+) seconds (?<way>slow|fast) of NTP time/;

/** In the words of a user. */
const SAYS_WRONG =
  /\b(?:clocks?|time|date)\b(?! ?-?out).{0,40}\b(?:behind|ahead|in the (?:past|future)|out of sync|not in sync|drift\w*|(?:hours?|minutes?|days?) (?:off|late|slow|fast))\b/i;
const SET_CLOCK: Steps = {
  words: [
    t`Set the clock at once, instead of letting it drift slowly into place. If it is wrong by whole hours, the hardware clock has local time: let it have UTC.`,
    t`A laptop’s virtual machine or WSL falls behind while the computer sleeps: set the clock after that ("hwclock -s" in WSL), or restart it ("wsl --shutdown").`,
  ],
  commands: ['date -u', 'sudo chronyc makestep', 'timedatectl'],
};

/** Without a clock that runs on, a host has an old date after a power cut. */
const LOSES_TIME = /\bpower (?:cut|outage|failure|loss)\b|\blost power\b|\braspberry\b|\brpi\d?\b|\bpi@|\braspbian\b/i;
const DAY_MS = 86_400_000;

const isFarBehind = ({ raw }: LogLine): boolean => {
  const { now = '', start = '' } = /current time (?<now>\S+) is before (?<start>\S+)/.exec(raw)?.groups ?? {};
  return Date.parse(start) - Date.parse(now) > DAY_MS;
};

function findWrongClock(lines: readonly LogLine[]): Measured | [] {
  const measured = lines.find(({ raw }) => Number(NTP_OFFSET.exec(raw)?.groups?.seconds) >= WRONG_SECONDS);
  const { seconds = '' } = NTP_OFFSET.exec(measured?.raw ?? '')?.groups ?? {};
  if (measured !== undefined)
    return {
      id: 'clock-wrong',
      title: t`The clock of a host is wrong by ${formatDuration(Number(seconds) * 1000)}`,
      text: quoteLine(measured),
      lines: [measured],
      ...SET_CLOCK,
    };
  const behind = lines.filter(isFarBehind);
  if (behind.length > 0 && lines.some(({ raw }) => LOSES_TIME.test(raw)))
    return {
      id: 'clock-wrong',
      text: behind.map(quoteLine),
      hosts: behind.flatMap(({ host }) => host ?? []).slice(0, 1),
      lines: behind,
      ...SET_CLOCK,
    };
  const said = lines.find(({ raw, isProse }) => isProse === true && SAYS_WRONG.test(raw));
  return said === undefined ? [] : { id: 'clock-wrong', text: quoteLine(said), lines: [said], ...SET_CLOCK };
}

/** Of Windows: a folder that only administrators may change, such as one below "Program Files". */
const WINDOWS_DENIED = /(?:data directory: |\b(?:mkdir|open) )(?:\S+ )*?\S*\\\S*: Access is denied/;

function findDeniedFolder(lines: readonly LogLine[]): Measured | [] {
  const denied = lines.filter(
    ({ raw, isProse }) => isProse !== true && WINDOWS_DENIED.test(raw.replaceAll('\\\\', '\\')),
  );
  if (denied.length === 0) return [];
  return {
    id: 'data-dir-not-writable',
    title: t`Windows does not let etcd write in its data directory`,
    text: denied.map(quoteLine),
    lines: denied,
    words: [
      t`Without --data-dir etcd makes the folder where it was started, and below "Program Files" only administrators may do that. Give it a folder of its own: etcd.exe --data-dir C:\\etcd-data`,
      t`If the folder must stay, give the account that runs etcd the right to change it (Properties, Security).`,
    ],
  };
}

const OPEN_PORT: Steps = {
  words: t`Set --listen-client-urls to 0.0.0.0 or the address of the host, and --advertise-client-urls to the address that clients dial (in Debian’s /etc/default/etcd: ETCD_LISTEN_CLIENT_URLS and ETCD_ADVERTISE_CLIENT_URLS). Without TLS everybody who reaches the port can then read and write all data.`,
  commands: [({ settings }) => settings, ({ restart }) => restart, 'sudo ss -ltnp | grep etcd'],
};
const DIAL_IT: Steps = {
  words: t`Give etcdctl the address with --endpoints, and https:// before it if etcd uses TLS. Or add http://127.0.0.1:2379 to --listen-client-urls.`,
};
const NO_ANSWER = /refused|deadline exceeded|unhealthy|timed? ?out|unreachable|unavailable/i;

/** ss and netstat show the client port open, but not at the address where a client gets no answer. */
function findOtherAddress({ lines, printed = [] }: Evidence): Measured | [] {
  const open = listFacts(printed, 'listeners')
    .flatMap(({ fact }) => fact)
    .filter(({ port }) => port === CLIENT_PORT);
  const failed = lines.find(
    ({ raw, remote, isProse }) =>
      isProse !== true && remote !== undefined && raw.includes(`:${CLIENT_PORT}`) && NO_ANSWER.test(raw),
  );
  const { remote = '' } = failed ?? {};
  const [listening] = open;
  if (failed === undefined || listening === undefined) return [];
  if (open.some(({ address }) => isReachableAt(address, remote === 'localhost' ? '127.0.0.1' : remote))) return [];
  const isLocal = open.every(({ address }) => isLoopback(address));
  // Listeners of one host say nothing about another one.
  if (!isLocal && !isLoopback(remote)) return [];
  return {
    id: 'listens-elsewhere',
    title: isLocal
      ? t`etcd listens on 127.0.0.1 alone, so other hosts do not reach it`
      : t`etcd listens on ${listening.address}, and not on 127.0.0.1, which etcdctl dials by itself`,
    text: [t`etcd listens at ${listening.address}:${CLIENT_PORT}.`, quoteLine(failed)],
    lines: [failed],
    ...(isLocal ? OPEN_PORT : { ...DIAL_IT, commands: ['etcdctl --endpoints={listening} endpoint health'] }),
    values: { listening: `${listening.address}:${CLIENT_PORT}` },
  };
}

/** For causes that other rules find, too. */
export const observeHostOutputs = (evidence: Evidence): Observation[] =>
  evidence.door === 'lines'
    ? [
        findWrongClock(evidence.lines),
        findDeniedFolder(evidence.lines),
        findOtherAddress(evidence),
        findDefaultBridge(evidence),
      ].flatMap((each) => ('id' in each ? toObservation(each.id, each) : []))
    : [];
