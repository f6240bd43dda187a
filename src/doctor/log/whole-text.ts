/** Conditions on a whole log. Rules evaluate them for each line, so they are memoized to keep long logs fast. */
import type { LogLine } from '../evidence.ts';

type Lines = readonly LogLine[];

export function judgeOnce<T>(judge: (lines: Lines) => T): (lines: Lines) => T {
  const judged = new WeakMap<Lines, { result: T }>();
  return (lines) => {
    const known = judged.get(lines) ?? { result: judge(lines) };
    judged.set(lines, known);
    return known.result;
  };
}

/** A condition of a line rule that depends on the other lines alone. */
export function ifText(
  holds: (lines: Lines) => boolean,
): (line: LogLine, match: RegExpExecArray, all: Lines) => boolean {
  const judged = judgeOnce(holds);
  return (_line, _match, lines) => judged(lines);
}

/** Whether a handshake with a remote address failed, which takes precedence over other errors. */
export const hasTlsError = (lines: Lines): boolean =>
  lines.some(({ error, remote }) => remote !== undefined && /\b(?:tls|x509): /.test(error));
