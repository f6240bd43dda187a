/** Runs one command, on this machine or on a host, with limits for time and output. */

import { Readable, type Writable } from 'node:stream';
import { createInterruptedError, WizardError } from '../base/errors.ts';
import { formatBytes } from '../base/format.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { Output } from './output.ts';
import type { ExecOptions, ExecResult } from './transport.ts';

export interface RunningCommand {
  stdin: Writable;
  stdout: Readable;
  stderr: Readable;
  /** Rejects if the command is lost. */
  ended: Promise<Pick<ExecResult, 'code' | 'signal'>>;
  /** Terminates the command; resolves once termination has been attempted. */
  stop(): Promise<void> | void;
}

const DEFAULT_TIMEOUT_MS = 60_000;

/** @throws WizardError `timeout`, `interrupted`, `remote` (endless output); whatever `start` and `ended` reject with */
export function runCommand(
  host: string,
  { input, timeoutMs = DEFAULT_TIMEOUT_MS, signal, onLine, onData, label: step }: ExecOptions,
  start: () => Promise<RunningCommand>,
): Promise<ExecResult> {
  const began = performance.now();
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(createInterruptedError({ host, step }));
    let command: RunningCommand | undefined;
    let isDone = false;
    const finish = () => {
      isDone = true;
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
    };
    const fail = (error: Error) => {
      if (isDone) return;
      finish();
      const rejectWithError = () => reject(error);
      void Promise.resolve(command?.stop()).then(rejectWithError, rejectWithError);
    };
    const onAbort = () => fail(createInterruptedError({ host, step }));
    const timer = setTimeout(() => fail(createTimeoutError(host, step, timeoutMs)), timeoutMs);
    signal?.addEventListener('abort', onAbort, { once: true });
    const forwardData = (chunk: Buffer) => {
      try {
        onData?.(chunk);
      } catch (thrown) {
        fail(thrown as Error);
      }
    };
    const collect = (from: Readable, stream: 'stdout' | 'stderr') => {
      const output = new Output(onLine && ((line) => onLine(line, stream)));
      from.on('data', (chunk: Buffer) => {
        if (isDone) return;
        if (stream === 'stdout' && onData !== undefined) return forwardData(chunk);
        output.take(chunk);
        if (output.size > MAX_BYTES.commandOutput) fail(createOutputError(host, step));
      });
      return output;
    };
    start().then((started) => {
      command = started;
      const [stdout, stderr] = [collect(started.stdout, 'stdout'), collect(started.stderr, 'stderr')];
      started.ended.then((exit) => {
        if (isDone) return;
        finish();
        resolve({ ...exit, stdout: stdout.all(), stderr: stderr.all(), elapsedMs: performance.now() - began });
      }, fail);
      // The timeout or an abort may have come while the command was starting.
      if (isDone) void started.stop();
      else if (typeof input === 'function') pipeInput(started, input(), fail);
      else started.stdin.end(input);
    }, fail);
  });
}

/** Streams the input to the command. A command may end without reading all of it; only its exit status counts then. */
function pipeInput({ stdin, ended }: RunningCommand, input: AsyncIterable<Buffer>, fail: (error: Error) => void): void {
  const source = Readable.from(input, { objectMode: false });
  source.on('error', fail);
  source.pipe(stdin);
  const stop = () => void source.destroy();
  ended.then(stop, stop);
}

const createTimeoutError = (host: string, step: string | undefined, timeoutMs: number): WizardError =>
  new WizardError('timeout', t`${host} did not finish${step === undefined ? '' : `: ${step}`}.`, {
    host,
    step,
    why: t`The command timed out after ${timeoutMs / 1000} s.`,
    next: [
      t`Check the host’s load, disk and locks: top, dmesg`,
      t`Then run the command again; it resumes where it left off.`,
    ],
  });

const createOutputError = (host: string, step: string | undefined): WizardError =>
  new WizardError('remote', t`${host} is sending endless output${step === undefined ? '' : `: ${step}`}.`, {
    host,
    step,
    why: t`The output was cut off after ${formatBytes(MAX_BYTES.commandOutput)}.`,
    next: [
      t`Check the login scripts on the host (~/.bashrc, ~/.profile): they must not print anything in non-interactive sessions.`,
    ],
  });
