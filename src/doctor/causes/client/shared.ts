import type { LogLine } from '../../evidence.ts';
import { type ApiUse, listApiUses } from '../../log/api-use.ts';

const IS_CORE_DNS = /\bcoredns\b|\bCorefile\b/i;
const PATH = /^\s*path (?<path>\/[\w./-]+)/;
const ASKED_NAME = /\b(?:dig|nslookup|host)\b(?: +[+@-]\S+)* +(?<name>[a-z\d_-]+(?:\.[a-z\d_-]+)+)\.?(?= |$)/i;
const HAS_NO_RECORD =
  /\bNXDOMAIN\b|\bSERVFAIL\b|\bANSWER: 0\b|not found|\bno(?:thing| (?:answer|record|result|output|reply))|empty|\b(?:can(?:'t|not)|(?:does|do|did) ?n[o']t|not|fail\w*)\b/i;

/** "nas.home.local" is at /skydns/local/home/nas, or below. */
export const toRecordKey = (path: string, name: string): string =>
  [path, ...name.toLowerCase().split('.').toReversed()].join('/');

interface Records {
  written: ApiUse[];
  path: string;
  /** Name that was looked up. */
  name?: string;
}

export function readRecords(lines: readonly LogLine[]): Records | undefined {
  if (!lines.some(({ raw }) => IS_CORE_DNS.test(raw)) || !lines.some(({ raw }) => HAS_NO_RECORD.test(raw)))
    return undefined;
  const path = lines.flatMap(({ raw }) => PATH.exec(raw)?.groups?.path ?? [])[0] ?? '/skydns';
  const name = lines.flatMap(({ raw }) => ASKED_NAME.exec(raw)?.groups?.name ?? [])[0];
  const written = listApiUses(lines).filter(({ writes, key }) => writes && key.startsWith(`${path}/`));
  return written.length === 0 ? undefined : { written, path, ...(name !== undefined && { name }) };
}

const TYPED = /\betcdctl\b.* (?:get|ls|set|mk|put|rm|member|cluster-health|watch|exec-watch)\b|\bcurl\b|\bwait=true\b/;
const WATCHES = /\betcdctl\b.* (?:exec-)?watch\b|\bwait=true\b/;
export const HEADER_TIMEOUT = /exceeded header timeout/;

/** Whether the command above the line is a watch. */
export function isEndedWatch({ raw }: LogLine, lines: readonly LogLine[]): boolean {
  if (!HEADER_TIMEOUT.test(raw)) return false;
  const first = lines.findIndex((line) => HEADER_TIMEOUT.test(line.raw));
  const above = lines.slice(0, first).findLast((line) => TYPED.test(line.raw));
  return above !== undefined && WATCHES.test(above.raw);
}
