/** Recognizes a log that has its newest line first, as from `journalctl -r`. */

import { groupBy } from '../../base/group.ts';
import type { LogLine } from '../evidence.ts';

/** etcd's threads write their lines slightly out of order. */
const JITTER_MS = 1000;

/** Only etcd's own times count. Those of systemd's lines and of crashes are the journal's, in another zone. */
export function isNewestFirst(lines: readonly LogLine[]): boolean {
  // Lines without a host's name may come from several members, so their order proves no recovery.
  if (lines.every(({ host }) => host === undefined)) return false;
  const times = lines.flatMap(({ at, level, program, message }) =>
    at === undefined || level === undefined || program === 'systemd' || /^(?:panic|fatal error): /.test(message)
      ? []
      : at,
  );
  const steps = times.slice(1).map((at, index) => at - (times[index] ?? at));
  const forward = steps.filter((step) => step > 0);
  // A single step back may be a clock that was set.
  const backward = steps.filter((step) => step < 0).length - 1;
  return backward > forward.length && forward.every((step) => step <= JITTER_MS);
}

/** Makes the row numbers of each host's log rise with time. The lines keep their order. */
export function numberRowsByTime(lines: readonly LogLine[]): LogLine[] {
  const logs = [...groupBy(lines, ({ host }) => host)];
  const reversedHosts = new Set(logs.flatMap(([host, log]) => (isNewestFirst(log) ? [host] : [])));
  const end = lines.reduce((last, { rows }) => Math.max(last, rows?.at(-1) ?? 0), 0) + 1;
  return lines.map((line) =>
    line.rows && reversedHosts.has(line.host) ? { ...line, rows: line.rows.map((row) => end - row).reverse() } : line,
  );
}
