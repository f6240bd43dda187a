/**
 * Recognizes a log line in which another program reports a failed request to etcd. etcd's own routine warnings have the
 * same wording, but are harmless.
 */

import { anyOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';

/** How programs that are not written in Go mark an error in their logs, and how commands print theirs. */
const ERROR_MARK = anyOf([
  // A level among the first words of a log line.
  /^(?:\S+ ){0,5}?[[(<]?(?:ERROR|ERR|FATAL|CRITICAL|SEVERE)\b/,
  // A command's "Error: " or "panic: ".
  /^(?:\w+: )?(?:[Ee]rror|panic|fatal): /,
  // The name of an exception.
  /^[\w.]*(?:Exception|Error)\b/,
]);
/** Watches end routinely, and their program starts new ones. */
const ABOUT_WATCH = /\bwatch|reflector|cacher/i;

/** Whether another program reports that its request to etcd failed. */
export const isFailedCall = ({ program, level, raw }: LogLine): boolean =>
  program !== 'etcd' && !ABOUT_WATCH.test(raw) && (level === 'error' || level === 'fatal' || ERROR_MARK.test(raw));
