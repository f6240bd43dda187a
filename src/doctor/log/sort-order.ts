/** Recognizes a log that has its newest line first, as from `journalctl -r`. */

import type { LogLine } from '../evidence.ts';

/** etcd's threads write their lines slightly out of order. */
const JITTER_MS = 1000;

/** Only etcd's own times count. Those of systemd's lines and of crashes are the journal's, in another zone. */
export function isNewestFirst(lines: readonly LogLine[]): boolean {
  const times = lines.flatMap(({ at, level, program, message }) =>
    at === undefined || level === undefined || program === 'systemd' || /^(?:panic|fatal error): /.test(message)
      ? []
      : at,
  );
  const spanMs = (times[0] ?? 0) - (times.at(-1) ?? 0);
  return spanMs > JITTER_MS && times.every((at, index) => at <= (times[index - 1] ?? at) + JITTER_MS);
}

/** Makes the row numbers rise with time. The lines keep their order. */
export function numberRowsByTime(lines: readonly LogLine[]): readonly LogLine[] {
  if (!isNewestFirst(lines)) return lines;
  const end = lines.reduce((last, { rows }) => Math.max(last, rows?.at(-1) ?? 0), 0) + 1;
  return lines.map((line) => (line.rows ? { ...line, rows: line.rows.map((row) => end - row).reverse() } : line));
}
