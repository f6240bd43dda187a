/**
 * Drops errors that the log shows to be resolved: members that did not answer while starting or stopping, elections,
 * and failed starts before a successful one. A rejected certificate is always kept, since the other direction may still
 * work.
 */

import { groupBy } from '../../base/group.ts';
import { anyOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';
import { ORDERLY_END } from './manager.ts';
import { isNewestFirst } from './sort-order.ts';
import { memoizeByLog } from './whole-text.ts';

/** Transient errors. */
const TRANSIENT = anyOf([
  /Failed to test (?:data store|etcd) connection/,
  'connection refused',
  'i/o timeout',
  'no route to host',
  'connection reset',
  /\bEOF\b/,
  'no such host',
  'became inactive',
  /lost (?:the )?(?:TCP|leader)/,
  /failed to (?:reach the peer|get version|dial|read|publish|process Raft message|find (?:local node|remote peer)|send out heartbeat)/,
  'cannot get the version',
  'publish error',
  'prober detected',
  'starting a new election',
  'no leader',
  'leader changed',
  'request timed out',
  'stepped down',
  'deadline exceeded',
  'took too long',
]);
const SLOW = /took too long|failed to send out heartbeat|ReadIndex response/;
const CONNECTION_LOST = /became inactive|lost (?:the )?(?:TCP|leader)|find local node/;
const CERTIFICATE = /x509|\btls: /;
const PROBER = /^prober detected|^health check for peer/;

const STARTED =
  /^(?:Running: |starting an etcd server|etcd Version: |starting etcd$|Starting (?:k3s|rke2) )|\bStarted \S*etcd/;
const STOPPING = /^(?:received signal; shutting down|received \w+ signal, shutting down)/;
const SERVING = /ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)/;
const CONNECTED = /\bbecame active|established (?:a )?TCP streaming connection/;
const PEER = /\b(?:peer|member|read|dial) ([0-9a-f]{8,16})\b/;
/** Errors that end with an election, as after a restart of each member. */
const LEADERLESS = /lost leader|no leader|leader changed/;
const ELECTED = /elected leader|changed leader from|became leader at/;
/** A log with more lost leaders, or more lost connections to one peer, than this shows instability rather than restarts. */
const MAX_LOSSES = 6;

/** A few requests above 100 ms or late heartbeats are normal. */
const MAX_SLOW = 5;
const countSlow = memoizeByLog((lines) =>
  lines.filter(({ raw }) => SLOW.test(raw)).reduce((sum, { count }) => sum + count, 0),
);
/**
 * Whether a "took too long" warning is about milliseconds, and the log has only a few. etcd up to 3.4 puts the duration
 * in brackets, as in "took too long (120.5ms)"; later releases have the field `took`.
 */
export const isBriefDelay = ({ fields, message }: LogLine, lines: readonly LogLine[]): boolean =>
  /\dms$|took too long [([][\d.]+ms/.test(fields.took ?? message) && countSlow(lines) <= MAX_SLOW;
/**
 * Members are often stopped together, so a connection that is lost this many rows before a stop belongs to that stop.
 */
const ROWS_BEFORE_STOP = 20;
/** A prober reports its last failure for both of its round trips even after it has reconnected. */
const MAX_LATE_PROBES = 4;

/**
 * Whether this line is a crash that may be over, because the member served after its last occurrence or the order of
 * the rows is unknown. A start proves nothing if the crash has come back after one. A panic usually returns at each
 * start, so it must be the same member that serves.
 */
export function mayBePastCrash(line: LogLine, lines: readonly LogLine[]): boolean {
  const { host, message, rows = [] } = line;
  const isOfRuntime = message.startsWith('fatal error: ');
  if (!isOfRuntime && !(message.startsWith('panic: ') && isOfMemberThatServes(line, lines))) return false;
  const [first = 0, last = 0] = [rows[0], rows.at(-1)];
  const serving = listServingRows(lines).get(host) ?? [];
  if (serving.some((row) => first < row && row < last)) return false;
  return serving.some((row) => row > last) || (isOfRuntime && hasUnknownOrder(lines));
}

/**
 * A paste without host names may join the logs of several members. It counts as one member's if all starts have the
 * same name, and one lies before this line and one between it and the serving.
 */
function isOfMemberThatServes({ host, rows = [] }: LogLine, lines: readonly LogLine[]): boolean {
  if (host !== undefined) return true;
  const starts = listStartsOfOnlyMember(lines);
  const lastServing = Math.max(0, ...(listServingRows(lines).get(host) ?? []));
  const [first = 0, last = 0] = [rows[0], rows.at(-1)];
  return starts.some((row) => row < first) && starts.some((row) => last < row && row < lastServing);
}

const listStartsOfOnlyMember = memoizeByLog((lines) => {
  const starts = lines.filter(({ host, message }) => host === undefined && message === 'starting an etcd server');
  const names = new Set(starts.map(({ fields }) => fields.name));
  return names.size === 1 && !names.has(undefined) && !isOutOfOrder(lines) ? starts.flatMap(getRows) : [];
});
const hasUnknownOrder = memoizeByLog(isOutOfOrder);
const listServingRows = memoizeByLog((lines) => {
  const serving = lines.filter(({ message }) => SERVING.test(message));
  const byHost = [...groupBy(serving, ({ host }) => host)];
  return new Map(byHost.map(([host, each]) => [host, each.flatMap(({ rows = [] }) => rows)]));
});

export function dropRecovered(lines: readonly LogLine[]): readonly LogLine[] {
  const logs = groupBy(lines, ({ host }) => host);
  const recoveredLines = new Set([...logs.values()].flatMap((log) => listRecovered(log)));
  return recoveredLines.size === 0 ? lines : lines.filter((line) => !recoveredLines.has(line));
}

/**
 * Row order is not time order where the logs of several members are concatenated.
 * systemd's times use another zone than etcd's.
 */
function isOutOfOrder(lines: readonly LogLine[]): boolean {
  if (isNewestFirst(lines)) return false;
  const times = lines.flatMap(({ message, level, program, at }) =>
    at !== undefined && program !== 'systemd' && (level === 'fatal' || STARTED.test(message) || SERVING.test(message))
      ? at
      : [],
  );
  return times.some((at, index) => at < (times[index - 1] ?? at));
}

const getRows = ({ rows = [] }: LogLine): readonly number[] => rows;

/** Where the events of one member's log are, as sorted row numbers. */
interface Timeline {
  starts: number[];
  stopRequests: number[];
  completedStops: number[];
  serving: number[];
  crashes: number[];
  /** Rows that show a leader: the member serves, or an election has ended and leaders are not lost all the time. */
  withLeader: number[];
  /** Rows in which a connection was established. This map and the next two are keyed by the peer's ID. */
  connections: Map<string | undefined, number[]>;
  /** Rows that report a lost connection. */
  losses: Map<string | undefined, number[]>;
  /** Rows in which the peer "became inactive". */
  inactivity: Map<string | undefined, number[]>;
}

function buildTimeline(lines: readonly LogLine[]): Timeline {
  const findLines = (pattern: RegExp): LogLine[] => lines.filter(({ message }) => pattern.test(message));
  const toRows = (events: readonly LogLine[]): number[] => events.flatMap(getRows).sort((a, b) => a - b);
  const findRows = (pattern: RegExp): number[] => toRows(findLines(pattern));
  const toRowsByPeer = (events: readonly LogLine[]): Map<string | undefined, number[]> =>
    new Map([...groupBy(events, getPeer)].map(([peer, each]) => [peer, toRows(each)]));
  const starts = findRows(STARTED);
  // "Serving" lines above the first start are ignored, because they may belong to another process.
  const serving = findRows(SERVING).filter((row) => row > (starts[0] ?? row));
  const elections = findRows(LEADERLESS).length <= MAX_LOSSES ? findRows(ELECTED) : [];
  return {
    starts,
    stopRequests: findRows(STOPPING),
    completedStops: findRows(ORDERLY_END),
    serving,
    crashes: toRows(lines.filter(({ level }) => level === 'fatal')),
    withLeader: [...serving, ...elections].sort((a, b) => a - b),
    connections: toRowsByPeer(findLines(CONNECTED)),
    losses: toRowsByPeer(lines.filter(isConnectionLoss)),
    inactivity: toRowsByPeer(findLines(/became inactive/)),
  };
}

/** Whether a row belongs to an orderly stop. @param leadRows it may come this many rows before the stop request */
function isPartOfStop(
  { starts, stopRequests, completedStops, serving }: Timeline,
  row: number,
  leadRows: number,
): boolean {
  const request = stopRequests.findLast((each) => each < row + leadRows);
  if (request === undefined || (completedStops.at(-1) ?? 0) < row) return false;
  const hasStartedSince = [...starts, ...serving].some((each) => each > request && each < row);
  return !hasStartedSince;
}

/** Whether a row belongs to a run that crashed, after which the member has served. */
function isPartOfPastCrash({ starts, serving, crashes }: Timeline, row: number): boolean {
  const crash = crashes.find((each) => each > row);
  if (crash === undefined || crash > (serving.at(-1) ?? -1)) return false;
  return !starts.some((each) => row < each && each < crash);
}

/** The last row that shows the end of this kind of error; -1 if there is none. */
function findRecoveryRow(timeline: Timeline, text: string, peer: string | undefined): number {
  if (LEADERLESS.test(text)) return timeline.withLeader.at(-1) ?? -1;
  if (peer === undefined) return timeline.serving.at(-1) ?? -1;
  return timeline.connections.get(peer)?.at(-1) ?? -1;
}

/** Whether each occurrence of a transient error is followed by a recovery, or belongs to an orderly stop. */
function hasEnded(line: LogLine, rows: readonly number[], timeline: Timeline): boolean {
  const peer = getPeer(line);
  const isPeerUnstable = peer !== undefined && (timeline.inactivity.get(peer)?.length ?? 0) > MAX_LOSSES;
  if (isPeerUnstable) return false;
  const recoveryRow = findRecoveryRow(timeline, `${line.message} ${line.error}`, peer);
  const listUnresolved = (errorRows: readonly number[], leadRows: number): number[] =>
    errorRows.filter((row) => row > recoveryRow && !isPartOfStop(timeline, row, leadRows));
  const unresolvedRows = listUnresolved(rows, isConnectionLoss(line) ? ROWS_BEFORE_STOP : 0);
  if (unresolvedRows.length === 0) return true;
  const isLateProbe = PROBER.test(line.message) && recoveryRow >= 0 && unresolvedRows.length <= MAX_LATE_PROBES;
  return isLateProbe && listUnresolved(timeline.losses.get(peer) ?? [], ROWS_BEFORE_STOP).length === 0;
}

/** Lists the resolved errors in one member's log. */
function listRecovered(lines: readonly LogLine[]): LogLine[] {
  if (isOutOfOrder(lines)) return [];
  const timeline = buildTimeline(lines);
  const lastServingRow = timeline.serving.at(-1) ?? -1;
  return lines.filter((line) => {
    const rows = getRows(line);
    if (rows.length === 0) return false;
    // A failed start is resolved if the member served after each of its occurrences.
    if (line.level === 'fatal' || line.program === 'systemd') return rows.every((row) => row < lastServingRow);
    const text = `${line.message} ${line.error}`;
    const isOwnError = line.level === 'error' && isOfMemberThatServes(line, lines);
    if (isOwnError && rows.every((row) => isPartOfPastCrash(timeline, row))) return true;
    if (!TRANSIENT.test(text) || CERTIFICATE.test(text)) return false;
    if (SLOW.test(text) && countSlow(lines) <= MAX_SLOW && timeline.serving.length > 0) return true;
    return hasEnded(line, rows, timeline);
  });
}

const isConnectionLoss = ({ message, error }: LogLine): boolean => CONNECTION_LOST.test(`${message} ${error}`);

/** Id of the member at the other end. */
export const getPeer = ({ fields, message }: LogLine): string | undefined =>
  fields['remote-peer-id'] ?? fields['peer-id'] ?? fields['remote-member-id'] ?? PEER.exec(message)?.[1];
