/** Runs command lines as a user does, with a home of its own and nothing of this process's environment. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { quote, quoteAll } from '../../src/base/quote.ts';
import { runCommandLine } from '../../src/cli.ts';
import { TEST_MS, WAIT_MS } from '../setup/limits.ts';
import { guardEnvironment, must, type Result, type RunOptions, run } from '../setup/process.ts';
import { formatTranscript, nameValues, sortByHost } from './transcript.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

export interface CommandOptions extends RunOptions {
  /** Added to an environment of PATH, LANG and HOME. */
  env?: Record<string, string>;
  withoutHome?: boolean;
  /** The input is typed at a terminal that cannot move its cursor. */
  isTyped?: boolean;
  /** In place of `input`: each is typed only when a prompt waits, so that they do not look like one paste. */
  replies?: readonly string[];
}

/** Types these lines at a terminal. */
export const typing = (...lines: string[]): CommandOptions => ({ isTyped: true, input: `${lines.join('\n')}\n` });

export const replying = (...replies: string[]): CommandOptions => ({ isTyped: true, replies });

function answerPrompts(prompts: Readable, replies: readonly string[]): Readable {
  const input = new PassThrough();
  const left = [...replies];
  prompts.on('data', (chunk: Buffer) => {
    if (!/[:>\]] $/.test(chunk.toString())) return;
    const reply = left.shift();
    setImmediate(() => (reply === undefined ? input.end() : input.write(`${reply}\n`)));
  });
  return input;
}

/** One command at a time: the working directory and the environment belong to the process. */
let previous: Promise<unknown> = Promise.resolve();

/** A home for this test file, removed afterwards. Commands run in this process: starting a new one takes longer than most commands. */
export class Home {
  readonly path = mkdtempSync(join(tmpdir(), 'etcd-wizard-cli-'));
  /** Shown for what differs from run to run. */
  readonly words = new Map([[this.path, '~']]);
  /** In the environment of every command. */
  readonly variables: Record<string, string> = {};
  /** What the last `show` changed outside this home. */
  lastChanges = '';
  /** What the current command has written to standard error so far. */
  messages = '';
  /** Where a command changes something. */
  protected readonly place: string = 'on the hosts';
  #command: { args: readonly string[]; interruption: AbortController } | undefined;

  constructor() {
    afterEach(() => this.assertNoCommandRuns());
    afterAll(async () => {
      await this.assertNoCommandRuns().catch((error: Error) => {
        // The report must not wait for servers, which may be what hangs.
        this.stopServers().catch(() => undefined);
        throw error;
      });
      await this.stopServers();
      // Not after a failure: it may still be the working directory, without which later files cannot load Ink.
      rmSync(this.path, { recursive: true, force: true });
    });
  }

  /**
   * Vitest's timeouts do not stop a command, and do not say where it was stuck.
   * @throws Error with what a running command was waiting for, after interrupting it
   */
  async assertNoCommandRuns(): Promise<void> {
    if (this.#command === undefined) return;
    const { args, interruption } = this.#command;
    const report = [
      `"${args.join(' ')}" was still running.`,
      `Active resources: ${process.getActiveResourcesInfo().join(', ')}`,
      'Its last messages:',
      ...this.messages.trimEnd().split('\n').slice(-8),
    ];
    interruption.abort();
    await Promise.race([previous, setTimeout(WAIT_MS, undefined, { ref: false })]);
    throw new Error(report.join('\n'));
  }

  /** Runs after the file's last command has ended. */
  protected async stopServers(): Promise<void> {}

  /** A test finds the same then, whatever ran before it. @param names of files and folders there; default: all */
  clear(...names: string[]): void {
    const all = names.length > 0 ? names : readdirSync(this.path);
    for (const name of all) rmSync(join(this.path, name), { recursive: true, force: true });
  }

  /** Sends the logins to all hosts to a closed port of this machine. */
  refuseSsh(): void {
    mkdirSync(join(this.path, '.ssh'), { recursive: true });
    writeFileSync(join(this.path, '.ssh/config'), 'Host *\n  HostName 127.0.0.9\n  Port 1\n');
  }

  protected environment({ env = {}, withoutHome = false }: CommandOptions): Record<string, string> {
    const home: Record<string, string> = withoutHome ? {} : { HOME: this.path };
    return { PATH: process.env.PATH ?? '', LANG: 'C.UTF-8', ...home, ...this.variables, ...env };
  }

  run(args: readonly string[], options: CommandOptions = {}): Promise<Result> {
    const running = previous.then(() => this.#runHere(args, options));
    previous = running.catch(() => undefined);
    return running;
  }

  /** Runs a command and compares its whole output and exit code with a snapshot. For the one test that is about that text. */
  async pin(args: readonly string[], options: CommandOptions = {}): Promise<Result> {
    const result = await this.run(args, options);
    expect.soft(formatTranscript(args, result, this.path)).toMatchSnapshot();
    return result;
  }

  /** @returns a transcript: the command line, its output, its changes and its exit code */
  async show(line: string, options: CommandOptions = {}): Promise<string> {
    const words = line.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", '')) ?? [];
    const { code, stdout, stderr } = await this.run(words, options);
    this.lastChanges = this.nameWords(this.takeChanges().join(''));
    const parts = Object.entries({
      output: stdout,
      messages: sortByHost(stderr),
      [this.place]: this.lastChanges,
    });
    const shown = parts.map(([name, text]) => (text === '' ? '' : `--- ${name}\n${text}`)).join('');
    return this.nameWords(`$ etcd-wizard ${line}\n${shown}--- exit ${code}\n`);
  }

  /**
   * Runs a command line, and asserts its exit code and parts of its transcript. Line breaks and indentation do not count.
   * @returns the transcript, without the command line
   */
  async expectRun(
    line: string,
    exitCode: number,
    parts: string | readonly string[],
    options: CommandOptions = {},
  ): Promise<string> {
    const shown = await this.show(line, options);
    const result = shown.slice(shown.indexOf('\n') + 1);
    const flatten = (text: string) => text.replaceAll(/\s+/g, ' ');
    const missing = [parts].flat().filter((part) => !flatten(result).includes(flatten(part)));
    const code = Number(/--- exit (\d+)\n$/.exec(shown)?.[1]);
    expect({ code, missing }, shown).toEqual({ code: exitCode, missing: [] });
    return result;
  }

  /** @returns the text with names for what differs from run to run */
  nameWords(text: string): string {
    // A long path, as temporary folders on macOS have, is wrapped after a slash.
    const folders = this.path.split('/').map((name) => name.replaceAll(/[^\w-]/g, '\\$&'));
    let named = text.replaceAll(new RegExp(folders.join('/(?:\\n *)?'), 'g'), () => this.path);
    for (const [word, name] of this.words) {
      // A random port must not match inside a longer number, such as a date.
      const pattern = /^\d+$/.test(word) ? new RegExp(`(?<!\\d)${word}(?!\\d)`, 'g') : word;
      named = named.replaceAll(pattern, name);
    }
    return nameValues(named);
  }

  /** @returns lines for what changed outside this home since the last call */
  protected takeChanges(): string[] {
    return [];
  }

  async #runHere(args: readonly string[], options: CommandOptions): Promise<Result> {
    const begun = performance.now();
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const { input, replies } = options;
    const stdin = replies ? answerPrompts(stderr, replies) : Readable.from(input === undefined ? [] : [input]);
    const outputs = Promise.all([text(stdout), text(stderr)]);
    this.messages = '';
    stderr.on('data', (chunk: Buffer) => {
      this.messages += chunk.toString();
    });
    if (options.isTyped)
      for (const stream of [stdin, stdout, stderr]) Object.assign(stream, { isTTY: true, ref: () => stream });
    const { folder, environment } = { folder: process.cwd(), environment: { ...process.env } };
    process.chdir(options.cwd ?? this.path);
    setEnvironment({ ...guardEnvironment(), ...this.environment(options) });
    const interruption = new AbortController();
    this.#command = { args, interruption };
    try {
      const code = await runCommandLine({
        argv: args,
        environment: process.env,
        stdin: stdin as never,
        stdout: stdout as never,
        stderr: stderr as never,
        signal: options.signal ? AbortSignal.any([options.signal, interruption.signal]) : interruption.signal,
      });
      stdout.end();
      stderr.end();
      const [out, err] = await outputs;
      return { code, signal: null, stdout: out, stderr: err, elapsedMs: performance.now() - begun };
    } finally {
      this.#command = undefined;
      process.chdir(folder);
      setEnvironment(environment);
    }
  }
}

/** Changes the variables one by one: native code reads the process's own environment. */
function setEnvironment(environment: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment);
}

/** Starts the built command anew each time, for what only a process of its own shows: signals, pipes, terminals, the bundle. */
export class BuiltHome extends Home {
  #cli = '';

  constructor() {
    super();
    beforeAll(async () => {
      // Builds it unless it is newer than its sources.
      await must(process.execPath, [join(root, 'scripts/start.mjs'), '--version'], { timeoutMs: TEST_MS });
      ({ CLI: this.#cli } = await import('../lab/cli.ts'));
    });
  }

  #options(options: CommandOptions): RunOptions {
    const { withoutHome: _, isTyped: __, ...rest } = options;
    return { cwd: this.path, ...rest, env: this.environment(options) };
  }

  override run(args: readonly string[], options: CommandOptions = {}): Promise<Result> {
    return run(process.execPath, [this.#cli, ...args], this.#options(options));
  }

  /** The command as words of a shell line, in its own environment, for a terminal that starts it. */
  line(args: string, env: Record<string, string> = {}): string {
    const words = Object.entries({ ...guardEnvironment(), ...this.environment({ env }) }).map(
      ([name, value]) => `${name}='${value}'`,
    );
    return `cd ${quote(this.path)} && env -i ${words.join(' ')} ${quoteAll([process.execPath, this.#cli])} ${args}`;
  }

  /** A shell line; `$W` is the command. */
  shell(line: string, options: CommandOptions = {}): Promise<Result> {
    const { env, ...rest } = this.#options(options);
    return run('bash', ['-c', line], { ...rest, env: { ...env, W: `${process.execPath} ${this.#cli}` } });
  }
}
