/** Follows the log of one member. */
import { StringDecoder } from 'node:string_decoder';
import { t } from '../../base/language.ts';
import BOOT from '../../hosts/scripts/boot.sh';
import { scriptThenInput } from '../../hosts/scripts/boot.ts';
import FOLLOW_LOGS_SCRIPT from '../../hosts/scripts/follow-logs.sh';
import type { Transport } from '../../hosts/transport.ts';
import type { LogLine } from '../evidence.ts';
import { parseLine } from '../log/read.ts';
import { encodeQuestions, type HostQuestion } from './host-questions.ts';

export interface FollowRequest {
  /** The member's name, which its lines carry. */
  name: string;
  logs: readonly HostQuestion[];
  /** The script ends by itself after this time, in case the connection is lost without notice. */
  seconds: number;
  signal: AbortSignal;
  /** Called once everything that etcd logs will be seen. Never called if no log is readable. */
  onReady(): void;
  onLine(line: LogLine): void;
}

/** Limit for one line; the script never prints a longer one. */
const MAX_ROW = 65_536;

/** Reports rejected connections until the signal aborts. @throws WizardError `interrupted` then, and errors of `exec` */
export async function followLogs(transport: Transport, request: FollowRequest): Promise<void> {
  const { name, logs, seconds, signal, onReady, onLine } = request;
  const decoder = new StringDecoder();
  let rest = '';
  await transport.exec(BOOT, {
    input: scriptThenInput(FOLLOW_LOGS_SCRIPT, encodeQuestions(logs)),
    args: [String(seconds)],
    privileged: transport.privilege !== 'none',
    timeoutMs: Math.min(seconds * 2000, 2 ** 31 - 1),
    signal,
    label: t`follow etcd’s log`,
    onData(bytes) {
      const rows = `${rest}${decoder.write(bytes)}`.split('\n');
      rest = (rows.pop() ?? '').slice(0, MAX_ROW);
      for (const row of rows) {
        if (/^ready\t[1-9]/.test(row)) onReady();
        const line = row.startsWith('line\t') ? parseLine(row.slice(5), { host: name, program: 'etcd' }) : undefined;
        if (line?.side === 'acceptor') onLine(line);
      }
    },
  });
}
