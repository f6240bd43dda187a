/**
 * Drops errors that the log shows to be resolved: members that did not answer while starting or stopping, elections,
 * and failed starts before a successful one. A rejected certificate is always kept, since the other direction may still
 * work.
 */

import { groupBy } from '../../base/group.ts';
import { anyOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';
import { ORDERLY_END } from './manager.ts';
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
const LOST = /became inactive|lost (?:the )?(?:TCP|leader)|find local node/;
const CERTIFICATE = /x509|\btls: /;
const PROBER = /^prober detected|^health check for peer/;

const STARTED =
  /^(?:Running: |starting an etcd server|etcd Version: |starting etcd$|Starting (?:k3s|rke2) )|\bStarted \S*etcd/;
const STOPPING = /^(?:received signal; shutting down|received \w+ signal, shutting down)/;
const SERVING = /ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)/;
const CONNECTED = /\bbecame active|established (?:a )?TCP streaming connection/;
const PEER = /\b(?:peer|member|read|dial) ([0-9a-f]{8,16})\b/;
/** Ends with an election, as after a restart of each member. */
const LEADERLESS = /lost leader|no leader|leader changed/;
const ELECTED = /elected leader|changed leader from|became leader at/;
/** More lost connections than this indicate instability, not restarts. */
const MAX_LOSSES = 6;

/** A few requests above 100 ms or late heartbeats are normal. */
const MAX_SLOW = 5;
const countSlow = memoizeByLog((lines) =>
  lines.filter(({ raw }) => SLOW.test(raw)).reduce((sum, { count }) => sum + count, 0),
);
/** etcd up to 3.4 has the time in brackets. */
export const isBriefDelay = ({ fields, message }: LogLine, lines: readonly LogLine[]): boolean =>
  /\dms$|took too long [([][\d.]+ms/.test(fields.took ?? message) && countSlow(lines) <= MAX_SLOW;
/** Members are often stopped together: the others are lost a moment before. */
const ROWS_BEFORE_STOP = 20;
/** A prober reports its last failure for both of its round trips even after it has reconnected. */
const MAX_LATE_PROBES = 4;

/**
 * Whether the member served again after this line. Both the order of the lines and their times must show it, because a crash has
 * only the journal's time, which may be in another zone.
 */
export function hasServedSince(line: LogLine, lines: readonly LogLine[]): boolean {
  const { host, at, lastAt = at } = line;
  if (lastAt === undefined) return false;
  const serving = listServing(lines).filter((each) => each.host === host && (each.at ?? 0) > lastAt);
  const last = serving.at(-1);
  return last !== undefined && lines.indexOf(last) > lines.indexOf(line);
}

const listServing = memoizeByLog((lines) => lines.filter(({ message }) => SERVING.test(message)));

/** @param rowsOf in which rows of the text a line occurs, in order */
export function dropRecovered(
  lines: readonly LogLine[],
  rowsOf: (line: LogLine) => readonly number[],
): readonly LogLine[] {
  const logs = groupBy(lines, ({ host }) => host);
  const over = new Set([...logs.values()].flatMap((log) => listRecovered(log, rowsOf)));
  return over.size === 0 ? lines : lines.filter((line) => !over.has(line));
}

/**
 * Row order is not time order in a newest-first export, or where the logs of several members are concatenated.
 * systemd's times use another zone than etcd's.
 */
function isOutOfOrder(lines: readonly LogLine[]): boolean {
  const times = lines.flatMap(({ message, level, program, at }) =>
    at !== undefined && program !== 'systemd' && (level === 'fatal' || STARTED.test(message) || SERVING.test(message))
      ? at
      : [],
  );
  return times.some((at, index) => at < (times[index - 1] ?? at));
}

function listRecovered(lines: readonly LogLine[], rowsOf: (line: LogLine) => readonly number[]): LogLine[] {
  const find = (pattern: RegExp): LogLine[] => lines.filter(({ message }) => pattern.test(message));
  const rows = (found: readonly LogLine[]): number[] => found.flatMap(rowsOf).sort((a, b) => a - b);
  const [started, stopping] = [rows(find(STARTED)), rows(find(STOPPING))];
  // A start that the text does not show may have been another process’s.
  const serving = rows(find(SERVING)).filter((row) => row > (started[0] ?? row));
  if (isOutOfOrder(lines)) return [];
  const rowsByPeer = (found: readonly LogLine[]): Map<string | undefined, number[]> =>
    new Map([...groupBy(found, getPeer)].map(([peer, each]) => [peer, rows(each)]));
  const [connected, lost] = [rowsByPeer(find(CONNECTED)), rowsByPeer(lines.filter(isLoss))];
  const isStable = (losses: readonly LogLine[]): boolean => rows(losses).length <= MAX_LOSSES;
  const hasLeader = [...serving, ...(isStable(find(LEADERLESS)) ? rows(find(ELECTED)) : [])].sort((a, b) => a - b);
  const inactive = groupBy(find(/became inactive/), getPeer);
  const isServedAfter = (row: number): boolean => (serving.at(-1) ?? -1) > row;
  const stopped = rows(find(ORDERLY_END));
  const isStopping = (row: number, early = 0): boolean => {
    const stop = stopping.findLast((each) => each < row + early);
    const isBetween = (each: number): boolean => stop !== undefined && each > stop && each < row;
    return stop !== undefined && (stopped.at(-1) ?? 0) >= row && ![...started, ...serving].some(isBetween);
  };
  return lines.filter((line) => {
    const all = rowsOf(line);
    if (all.length === 0) return false;
    if (line.level === 'fatal' || line.program === 'systemd') return all.every(isServedAfter);
    const text = `${line.message} ${line.error}`;
    if (!TRANSIENT.test(text) || CERTIFICATE.test(text)) return false;
    if (SLOW.test(text) && countSlow(lines) <= MAX_SLOW && serving.length > 0) return true;
    const peer = getPeer(line);
    const ends = LEADERLESS.test(text) ? hasLeader : peer === undefined ? serving : connected.get(peer);
    if (peer !== undefined && !isStable(inactive.get(peer) ?? [])) return false;
    const back = ends?.at(-1) ?? -1;
    const listLate = (each: readonly number[], early: number): number[] =>
      each.filter((row) => row > back && !isStopping(row, early));
    const late = listLate(all, isLoss(line) ? ROWS_BEFORE_STOP : 0);
    if (late.length === 0) return true;
    const isEcho = PROBER.test(line.message) && back >= 0 && late.length <= MAX_LATE_PROBES;
    return isEcho && listLate(lost.get(peer) ?? [], ROWS_BEFORE_STOP).length === 0;
  });
}

const isLoss = ({ message, error }: LogLine): boolean => LOST.test(`${message} ${error}`);

/** Id of the member at the other end. */
export const getPeer = ({ fields, message }: LogLine): string | undefined =>
  fields['remote-peer-id'] ?? fields['peer-id'] ?? fields['remote-member-id'] ?? PEER.exec(message)?.[1];
