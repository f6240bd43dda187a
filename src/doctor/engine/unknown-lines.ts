/** Finds log lines about errors that no rule explains. */

import { uniq } from 'es-toolkit/array/uniq';
import { t } from '../../base/language.ts';
import { anyOf } from '../any-of.ts';
import type { RuleMatch } from '../causes/types.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { describeService, USUAL_SERVICE } from '../fix/service.ts';
import { mapPrefixes } from '../log/common-starts.ts';
import type { Diagnosis } from '../types.ts';
import { quoteLine } from './patterns.ts';
import { listSearchLinks } from './search-link.ts';

const MAX_LINES = 10;

/**
 * Returns the error lines that no match explains, and what the user should collect next.
 * @param unexplained further problems to list, such as endpoints that were not reached
 */
export function collectUnknownLines(
  { source, lines, manager, members }: Evidence,
  matches: readonly RuleMatch[],
  unexplained: readonly string[],
): Diagnosis['unknown'] {
  const explainedTexts = new Set(matches.flatMap((each) => each.lines ?? []).map(({ raw }) => raw));
  // A terminal may have broken a long line. The parser then keeps both its parts and the rejoined line, which is skipped.
  const prefixes = mapPrefixes([...lines.map(({ raw }) => raw), ...explainedTexts]);
  const isJoined = ({ raw }: LogLine): boolean => prefixes.get(raw) !== undefined;
  const outputLines = lines.filter((line) => !line.isProse && !line.isSetting && !isJoined(line));
  const unexplainedErrors = outputLines.filter(
    (line) => mentionsTrouble(line) && !explainedTexts.has(line.raw) && !COMMAND_WITH_OUTPUT.test(line.raw),
  );
  // A paste (the source 'lines') in which no line was understood is not a clean result, so all its lines are reported.
  const mayBeClean = matches.length > 0 || source !== 'lines' || lines.some(isUnderstood);
  const linesToReport = unexplainedErrors.length > 0 || mayBeClean ? unexplainedErrors : outputLines;
  if (linesToReport.length + unexplained.length === 0) return { lines: [], gather: [] };
  // Lines that name their own remedy come first.
  const advice = linesToReport.filter(({ message }) => ADVICE.test(message));
  const service = manager === undefined ? USUAL_SERVICE : describeService({ manager });
  const search = listSearchLinks(advice.length > 0 ? advice : linesToReport, { lines, members });
  return {
    lines: uniq([...advice.map(quoteLine), ...unexplained, ...linesToReport.map(quoteLine)]).slice(0, MAX_LINES),
    ...(advice.length > 0 && { advice: uniq(advice.map(quoteLine)).slice(0, MAX_LINES) }),
    ...(search.length > 0 && { search }),
    gather: [
      // A command is '' if the platform has none for the purpose.
      service.log(1000) === ''
        ? t`Each member’s full log since it last started, not just the last lines.`
        : t`Each member’s full log since it last started, not just the last lines: ${service.log(1000)}`,
      service.settings === ''
        ? t`How etcd is started: its command line and its environment or configuration file.`
        : t`How etcd is started: ${service.settings}, and its environment or configuration file.`,
      t`The output of etcdctl endpoint status with the same flags.`,
    ],
  };
}

/** A command joined with its output, whose rows are also separate lines. */
const COMMAND_WITH_OUTPUT =
  /^(?:\[?[\w.+-]{1,32}@[\w.-]{1,64}[: ][^#$%>]{0,100}[#$%>]|[$#]) (?:sudo )?(?:etcdctl|kubectl|curl|systemctl|docker) /;

/** An error that names its remedy. */
const ADVICE =
  /\b(?:please (?!report|file|see|wait|find|help|contact)\w+|you (?:need|must|should|have) to?\b|(?:must|should|needs? to) be (?:set|given|specified|enabled|disabled|configured|provided)|try (?:again )?(?:with|using|to|running|setting)|(?:use|set|add|run|specify) (?:the )?["'`-]{1,2}[\w-]+|instead\b)/i;

/** Whether the line has a known log format. "INFO: " marks Patroni's progress messages. */
const isUnderstood = ({ program, level, message }: LogLine): boolean =>
  program !== 'unknown' || level !== undefined || /\bINFO: /.test(message);

/**
 * Lines that contain a word such as "error" but name no fault: stack frames, table headers, introductions to an error,
 * and settings such as "Restart=on-failure".
 */
const ERROR_SURROUNDINGS = anyOf([
  /Some fatal errors occurred:?$/,
  /^(?:NAME|ENDPOINT) +[|A-Z]/,
  /^[A-Z]\w+=/,
  /^Error checking extension/,
  /^To see the stack trace/,
  /^(?:at \S+\(|File "|raise |Traceback \(|\.\.\. \d+ more|goroutine \d|\^+$|\s*\S+\.go:\d{1,6} \+0x)/,
]);

const mentionsTrouble = ({ level, error, message }: LogLine): boolean =>
  error !== '' ||
  level === 'error' ||
  level === 'fatal' ||
  (!ERROR_SURROUNDINGS.test(message) &&
    /\b(?:fail(?:ed|ure)|error|denied|refused|invalid|cannot|could not|unable|timed out|panic|unhealthy|\w+(?:Exception|Error))\b/i.test(
      message,
    ));
