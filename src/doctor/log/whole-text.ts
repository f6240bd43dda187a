/** Conditions on a whole log. Rules evaluate them for each line, so they are memoized to keep long logs fast. */
import { memoizeWeakly } from '../../base/memoize.ts';
import type { LogLine } from '../evidence.ts';

type Lines = readonly LogLine[];

export const memoizeByLog = <T>(compute: (lines: Lines) => T): ((lines: Lines) => T) => memoizeWeakly(compute);

/** Turns a condition on the whole log into the `when` of a pattern, and evaluates it only once for each log. */
export function ifText(
  holds: (lines: Lines) => boolean,
): (line: LogLine, match: RegExpExecArray, all: Lines) => boolean {
  const holdsFor = memoizeByLog(holds);
  return (_line, _match, lines) => holdsFor(lines);
}

/** Whether a handshake with a remote address failed, which takes precedence over other errors. */
export const hasTlsError = (lines: Lines): boolean =>
  lines.some(({ error, remote }) => remote !== undefined && /\b(?:tls|x509): /.test(error));
