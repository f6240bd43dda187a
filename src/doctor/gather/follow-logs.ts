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

interface FollowOptions {
  /** The logs to follow, each as a line of the script's input, such as a journal unit or a file. */
  logs: readonly HostQuestion[];
  /** The script ends by itself after this time, in case the connection is lost without notice. */
  seconds: number;
  signal: AbortSignal;
  /** Called once the logs are open, so that no later line is missed. Never called if no log is readable. */
  onReady(): void;
}

export interface FollowRequest extends FollowOptions {
  /** The member's name, which its lines carry. */
  name: string;
  onLine(line: LogLine): void;
}

interface TextRequest extends FollowOptions {
  /**
   * Reports every line, starting with the most recent existing ones. Default: only new lines about rejected
   * connections.
   */
  isWhole?: boolean;
  onText(text: string): void;
}

/** Limit for one line; the script never prints a longer one. */
const MAX_ROW = 65_536;

/** Reports rejected connections until the signal aborts. @throws WizardError `interrupted` then, and errors of `exec` */
export function followLogs(transport: Transport, { name, onLine, ...options }: FollowRequest): Promise<void> {
  return followLogText(transport, {
    ...options,
    onText(text) {
      const line = parseLine(text, { host: name, program: 'etcd' });
      // The accepting side of a connection logs the rejection.
      if (line?.side === 'acceptor') onLine(line);
    },
  });
}

/** @throws as {@link followLogs} */
export async function followLogText(transport: Transport, request: TextRequest): Promise<void> {
  const { logs, seconds, signal, isWhole, onReady, onText } = request;
  const decoder = new StringDecoder();
  let unfinishedRow = '';
  await transport.exec(BOOT, {
    input: scriptThenInput(FOLLOW_LOGS_SCRIPT, encodeQuestions(logs)),
    args: [String(seconds), ...(isWhole ? ['whole'] : [])],
    privileged: transport.privilege !== 'none',
    // Twice the script's own limit, capped at the longest delay that Node's timers accept.
    timeoutMs: Math.min(seconds * 2000, 2 ** 31 - 1),
    signal,
    label: t`follow etcd’s log`,
    onData(bytes) {
      const rows = `${unfinishedRow}${decoder.write(bytes)}`.split('\n');
      unfinishedRow = (rows.pop() ?? '').slice(0, MAX_ROW);
      for (const row of rows) {
        // "ready" is followed by the number of logs that are followed.
        if (/^ready\t[1-9]/.test(row)) onReady();
        if (/^line\t./.test(row)) onText(row.slice('line\t'.length));
      }
    },
  });
}
