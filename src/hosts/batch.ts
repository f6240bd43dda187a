/**
 * Runs neighboring scripts in one sudo call, because sudo takes longer to hash a password than most scripts take to run. The scripts are
 * fixed when the call begins, and each runs at most once. Each waits for its own `exec`, and has its own output, status and timeout.
 */

import { randomUUID } from 'node:crypto';
import { PassThrough, type Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { fillScript } from '../base/fill-script.ts';
import { createQueue } from '../base/parallel.ts';
import { quoteAll } from '../base/quote.ts';
import { type RunningCommand, runCommand } from './command.ts';
import { PASSWORD_NOT_WANTED, PASSWORD_RIGHT } from './privilege.ts';
import batchTemplate from './scripts/batch.sh';
import checkTemplate from './scripts/batch-check.sh';
import BOOT from './scripts/boot.sh';
import { frameScript, scriptThenInput } from './scripts/boot.ts';
import type { AnnouncedScript, ExecOptions, ExecResult } from './transport.ts';

/** A root process must not wait for a user or a slow CA. After this time the remaining scripts get their own calls. */
const IDLE_MS = 5000;
/** Only a backstop: each script has its own timeout. */
const CALL_MS = 60 * 60_000;

const READY = '@etcd-wizard-ready';
const ACCEPTED = '@etcd-wizard-accepted';
const CHECK = fillScript(checkTemplate, { READY, ACCEPTED, PASSWORD_RIGHT, PASSWORD_NOT_WANTED });

/** Runs a script under sudo. `onStart` is called again if the host has refused the channel. */
type Call = (script: string, options: ExecOptions, onStart: (command: RunningCommand) => void) => Promise<ExecResult>;

type Stream = 'stdout' | 'stderr';

/** The password check or the script that is running. */
interface Step extends Record<Stream, PassThrough> {
  isCheck: boolean;
  /** Known from the first of its two marks. */
  code?: number;
  finish(code: number): void;
}

const getFrame = ({ loads }: AnnouncedScript): Buffer => (loads === undefined ? Buffer.of() : scriptThenInput(loads));

/** True if the command runs that script, and fits into a request. */
export function isCommandOf(announced: AnnouncedScript, script: string, options: ExecOptions): boolean {
  const { args = [], input = Buffer.of() } = options;
  if (script !== announced.script || !Buffer.isBuffer(input)) return false;
  if (args.some((arg) => arg.includes('\n'))) return false;
  const frame = getFrame(announced);
  return frame.equals(input.subarray(0, frame.length));
}

export class Batch {
  readonly #host: string;
  readonly #scripts: readonly AnnouncedScript[];
  readonly #remaining: Set<AnnouncedScript>;
  readonly #call: Call;
  /** Never an argument: other accounts could read it there, and get it into a script's output. */
  readonly #mark = randomUUID();
  readonly #inTurn = createQueue();
  readonly #stop = new AbortController();
  readonly #sent: Buffer[] = [];
  readonly #options: ExecOptions = { input: () => this.#input, signal: this.#stop.signal, timeoutMs: CALL_MS };
  #input = new PassThrough();
  #result: Promise<ExecResult> | undefined;
  #step: Step | undefined;
  #idle: NodeJS.Timeout | undefined;

  constructor(host: string, scripts: readonly AnnouncedScript[], call: Call) {
    this.#host = host;
    this.#scripts = scripts;
    this.#remaining = new Set(scripts);
    this.#call = call;
  }

  /** The scripts that it can still run. */
  get remaining(): AnnouncedScript[] {
    return [...this.#remaining];
  }

  /** Begins the call with an unchecked password. The result is that of `CHECK_PASSWORD_SCRIPT`. */
  checkPassword(options: ExecOptions): Promise<ExecResult> {
    return runCommand(this.#host, options, async () => {
      this.#endIfIdle();
      return this.#begin(options, true);
    });
  }

  /** @returns undefined if the command needs its own call @throws as `Transport.exec` */
  async exec(script: string, options: ExecOptions): Promise<ExecResult | undefined> {
    const announced = this.remaining.find((each) => isCommandOf(each, script, options));
    const { input = Buffer.of(), args = [], ...rest } = options;
    if (announced === undefined || !Buffer.isBuffer(input)) return undefined;
    const data = input.subarray(getFrame(announced).length);
    const lines = [`${this.#scripts.indexOf(announced)} ${args.length} ${data.length}`, ...args];
    const start = async () => {
      clearTimeout(this.#idle);
      if (this.#remaining.size === this.#scripts.length) this.#send(scriptThenInput(this.#render()));
      this.#send(Buffer.concat([Buffer.from(`${lines.join('\n')}\n`), data]));
      this.#remaining.delete(announced);
      if (this.#remaining.size === 0) this.end();
      return this.#begin(options, false);
    };
    return this.#inTurn(async () => (this.#remaining.has(announced) ? runCommand(this.#host, rest, start) : undefined));
  }

  /** Ends the call once its running script has finished. */
  end(): void {
    clearTimeout(this.#idle);
    this.#remaining.clear();
    this.#input.end();
  }

  /** Ends the call now. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#result?.catch(() => undefined);
  }

  #endIfIdle(): void {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.end(), IDLE_MS).unref();
  }

  #render(): string {
    const cases = this.#scripts.map(
      ({ script, loads }, index) => `${index}) run ${quoteAll([script, loads ? frameScript(loads) : ''])} ;;`,
    );
    return fillScript(batchTemplate, { MARK: this.#mark, SCRIPT_CASES: cases.join('\n') });
  }

  #send(bytes: Buffer): void {
    if (this.#remaining.size === 0) return;
    this.#sent.push(bytes);
    this.#input.write(bytes);
  }

  /** Presents the next part of the call as a command of its own. */
  #begin({ label }: ExecOptions, isCheck: boolean): RunningCommand {
    // The error for a lost connection names the step.
    this.#options.label = label;
    const script = isCheck ? CHECK + BOOT : BOOT;
    this.#result ??= this.#call(script, this.#options, (command) => this.#attach(command)).finally(() => this.end());
    const result = this.#result;
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const exited = new Promise<Awaited<RunningCommand['ended']>>((resolve, reject) => {
      const step: Step = { stdout, stderr, isCheck, finish: (code) => resolve({ code }) };
      this.#step = step;
      // Only its mark shows that a script has succeeded.
      result.then(({ code, signal }) => resolve({ code: step.code ?? (code || null), signal }), reject);
    });
    const ended = exited.finally(() => {
      this.#step = undefined;
      return Promise.all([finished(stdout.end()), finished(stderr.end())]);
    });
    return { stdin: new PassThrough(), stdout, stderr, ended, stop: () => this.stop() };
  }

  #attach({ stdout, stderr }: RunningCommand): void {
    // A refused channel has run nothing, but may have taken input.
    this.#input = new PassThrough();
    for (const bytes of this.#sent) this.#input.write(bytes);
    if (this.#remaining.size === 0) this.#input.end();
    forEachLine(stdout, (line) => this.#receive(line, 'stdout'));
    forEachLine(stderr, (line) => this.#receive(line, 'stderr'));
  }

  #receive(line: string, stream: Stream): void {
    const step = this.#step;
    if (step === undefined) return;
    const [output = '', status] = line.split(this.#mark);
    step[stream].write(output, 'latin1');
    if (step.isCheck) {
      // After a wrong password sudo waits for another. Its message is configurable, so any message ends the input.
      if (stream === 'stderr') this.end();
      if (line.includes(READY)) this.#send(Buffer.from(`${READY}\n`));
      if (line.includes(ACCEPTED)) step.finish(PASSWORD_RIGHT);
    }
    if (status === undefined) return;
    if (step.code !== undefined) step.finish(step.code);
    step.code = Number(status);
    this.#endIfIdle();
  }
}

/** Lines keep their line break. Latin-1 preserves every byte. */
function forEachLine(stream: Readable, onLine: (line: string) => void): void {
  let rest = '';
  stream.on('data', (chunk: Buffer) => {
    const lines = chunk.toString('latin1').split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(`${line}\n`);
  });
  stream.on('end', () => onLine(rest));
}
