/**
 * Finds the log line with which a stopped member exited. The short answer quotes it, whether or not a rule recognizes
 * it.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { LogLine } from '../evidence.ts';
import { isFatalLine } from '../queries.ts';
import { quoted, type ReportInput, type ReportSection } from './sections.ts';

/** About two rows. */
const MAX_LENGTH = 120;
/** A longer reason keeps this much of its start, then "…", then its end. */
const HEAD_LENGTH = 40;
const TAIL_LENGTH = MAX_LENGTH - HEAD_LENGTH - 1;

const getTime = ({ at = 0, lastAt = at }: LogLine): number => lastAt;

/** @param preferred members whose line is taken if several have stopped */
export function findFatalLine({ source, members, lines }: ReportInput['evidence'], preferred: readonly string[] = []) {
  // A pasted text (`lines`) does not show whether a member has stopped.
  if (source === 'lines') return undefined;
  const fatalLines = members.flatMap(({ name, notRunning }) => {
    if (notRunning === undefined) return [];
    const memberLines = lines.filter(({ host, program }) => host === name && program === 'etcd');
    const lastFatalLine = memberLines.toSorted((a, b) => getTime(a) - getTime(b)).findLast(isFatalLine);
    if (lastFatalLine === undefined) return [];
    // The log also covers the start before the last one, so a fatal line may be outdated.
    const hasRunSince =
      !notRunning.exitCode &&
      memberLines.some((line) => line.level === 'info' && getTime(line) > getTime(lastFatalLine));
    return hasRunSince ? [] : lastFatalLine;
  });
  return fatalLines.find(({ host = '' }) => preferred.includes(host)) ?? fatalLines[0];
}

export function reportFatalLine(line: LogLine | undefined): ReportSection[] {
  if (line === undefined) return [];
  const { host = '', message, error } = line;
  const fullReason = cleanLine(message.includes(error) ? message : `${message}: ${error}`);
  // Go puts the innermost error last.
  const reason =
    fullReason.length > MAX_LENGTH
      ? `${fullReason.slice(0, HEAD_LENGTH)}…${fullReason.slice(-TAIL_LENGTH)}`
      : fullReason;
  return [quoted(t`${cleanLine(host)} exited with: ${reason}`)];
}
