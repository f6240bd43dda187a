/** Conditions on a whole log. Rules evaluate them for each line, so they are memoized to keep long logs fast. */
import { memoizeWeakly } from '../../base/memoize.ts';
import type { LogLine } from '../evidence.ts';

type Lines = readonly LogLine[];

export const memoizeByLog = <T>(compute: (lines: Lines) => T): ((lines: Lines) => T) => memoizeWeakly(compute);

/** Turns a condition on the whole log into a `when` callback for a log pattern of the cause catalog. It is evaluated once for each log. */
export function ifText(
  holds: (lines: Lines) => boolean,
): (line: LogLine, match: RegExpExecArray, all: Lines) => boolean {
  const holdsFor = memoizeByLog(holds);
  return (_line, _match, lines) => holdsFor(lines);
}

/** Whether a line has a TLS or x509 error and names the other end. Rules give such an error precedence over others. */
export const hasTlsError = (lines: Lines): boolean =>
  lines.some(({ error, remote }) => remote !== undefined && /\b(?:tls|x509): /.test(error));
