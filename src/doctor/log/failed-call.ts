/** Errors of programs that use etcd. etcd's own routine warnings have the same wording but are harmless. */
import type { LogLine } from '../evidence.ts';

/** How programs in other languages mark an error, and how commands print theirs. */
const MARKED =
  /^(?:\S+ ){0,5}?[[(<]?(?:ERROR|ERR|FATAL|CRITICAL|SEVERE)\b|^(?:\w+: )?(?:[Ee]rror|panic|fatal): |^[\w.]*(?:Exception|Error)\b/;
/** Watches end routinely, and their program starts new ones. */
const OF_WATCH = /\bwatch|reflector|cacher/i;

/** Whether another program reports that its request to etcd failed. */
export const isFailedCall = ({ program, level, raw }: LogLine): boolean =>
  program !== 'etcd' && !OF_WATCH.test(raw) && (level === 'error' || level === 'fatal' || MARKED.test(raw));
