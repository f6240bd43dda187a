/**
 * The service manager of `try`: runs the members as plain processes of this user, configured by their environment
 * files. They stop when this program ends (see supervise.sh).
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, existsSync, renameSync } from 'node:fs';
import { posix } from 'node:path';
import { createInterface } from 'node:readline';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { pause } from '../base/parallel.ts';
import type { ServiceControl } from '../engine/apply/service.ts';
import { parseEnvironmentFile } from '../etcd/environment-file.ts';
import { buildChildEnvironment } from '../hosts/local.ts';
import type { Transport } from '../hosts/transport.ts';
import { ARGUMENTS_FILE, LOG_FILE } from '../runtimes/embedded.ts';
import type { Embedded } from '../runtimes/layout.ts';
import { readIfExists } from '../state/files.ts';
import SUPERVISE_SCRIPT from './supervise.sh';

/**
 * etcd logs one of these texts when it has joined a quorum, the moment at which systemd would count it as started. etcd
 * 3.4 with the zap logger has only the second text.
 */
const READY_LINE = /ready to serve client requests|serving client traffic/;
const MAX_LINES = 500;
const MAX_LINE_LENGTH = 4000;
/**
 * Limit of the log file, in bytes per start: a member that logs twenty refused connections a second must not fill the
 * disk.
 */
const MAX_LOG_FILE = 32 * 1024 * 1024;

interface MemberProcess {
  child: ChildProcess;
  ready: boolean;
  /** Why it ended; absent while it runs. */
  ended?: string;
  stopping: boolean;
}

/** All members run on this computer, so `host` is a member's name, which is also the name of its folder. */
export class EmbeddedService implements ServiceControl {
  readonly #embedded: Embedded;
  readonly #processes = new Map<string, MemberProcess>();
  /** The last lines of each member, kept after its process has ended. */
  readonly #logs = new Map<string, string[]>();

  constructor(embedded: Embedded) {
    this.#embedded = embedded;
  }

  /** @throws WizardError `start` with the last log lines, `timeout`, `interrupted` */
  async start(
    { host }: Pick<Transport, 'host'>,
    { restart, timeoutMs, signal }: { restart: boolean; timeoutMs: number; signal?: AbortSignal },
  ): Promise<void> {
    const running = this.#processes.get(host);
    if (running !== undefined && running.ended === undefined) {
      if (!restart && running.ready) return;
      await this.#stopMember(host, 10_000);
    }
    const folder = posix.join(this.#embedded.root, host);
    const settings = await readIfExists(posix.join(folder, 'etcd.conf'));
    if (settings === undefined) throw this.#createError('start', host, t`its configuration is missing.`);
    const flags = (await readIfExists(posix.join(folder, ARGUMENTS_FILE))) ?? '';
    const member = this.#spawn(host, folder, parseEnvironmentFile(settings), flags.split('\n').filter(Boolean));
    const deadline = performance.now() + timeoutMs;
    while (!member.ready) {
      if (member.ended !== undefined) throw this.#createError('start', host, t`etcd did not start: ${member.ended}.`);
      if (performance.now() > deadline)
        throw this.#createError('timeout', host, t`etcd was not ready within ${Math.round(timeoutMs / 1000)} s.`);
      await pause(20, signal);
    }
  }

  async stop(
    { host }: Pick<Transport, 'host'>,
    { timeoutMs }: { timeoutMs: number; signal?: AbortSignal },
  ): Promise<void> {
    await this.#stopMember(host, timeoutMs);
  }

  /** Stops every member; kills those that do not stop. */
  async stopAll(timeoutMs = 10_000): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((host) => this.#stopMember(host, timeoutMs)));
  }

  state({ host }: Pick<Transport, 'host'>): Promise<string> {
    const member = this.#processes.get(host);
    if (member === undefined) return Promise.resolve(t`not started`);
    return Promise.resolve(
      member.ended ??
        (member.ready ? t`running (pid ${member.child.pid})` : t`starting: waiting for the other members`),
    );
  }

  logs({ host }: Pick<Transport, 'host'>, lines: number): Promise<string[]> {
    return Promise.resolve((this.#logs.get(host) ?? []).slice(-lines));
  }

  #spawn(host: string, folder: string, settings: Record<string, string>, args: readonly string[]): MemberProcess {
    // A session of its own: Ctrl-C reaches only this program, which then stops its members in order.
    const child = spawn('sh', ['-c', SUPERVISE_SCRIPT, 'sh', this.#embedded.etcdPath, ...args], {
      env: { ...buildChildEnvironment(), ...settings },
      cwd: folder,
      stdio: ['pipe', 'pipe', 'pipe'],
      detached: true,
    });
    const member: MemberProcess = { child, ready: false, stopping: false };
    const lines = this.#logs.get(host) ?? [];
    this.#logs.set(host, lines);
    const path = posix.join(folder, LOG_FILE);
    if (existsSync(path)) renameSync(path, `${path}.1`);
    const file = createWriteStream(path, { flags: 'a', mode: 0o600 });
    // The log in memory is the one that counts, so a failure to write the file is only noted there.
    file.on('error', ({ message }) => lines.push(t`cannot write ${LOG_FILE}: ${message}`));
    for (const stream of [child.stdout, child.stderr]) {
      if (stream === null) continue;
      createInterface({ input: stream }).on('line', (line) => {
        if (READY_LINE.test(line)) member.ready = true;
        lines.push(line.slice(0, MAX_LINE_LENGTH));
        if (file.writable && file.bytesWritten < MAX_LOG_FILE) file.write(`${line.slice(0, MAX_LINE_LENGTH)}\n`);
        if (lines.length > MAX_LINES) lines.splice(0, lines.length - MAX_LINES);
      });
    }
    child.once('error', (error) => {
      member.ended = t`failed: ${error.message}`;
    });
    child.once('close', (code, signal) => {
      file.end();
      member.ended ??= member.stopping
        ? t`stopped`
        : t`failed: ${code === null ? t`killed by ${signal}` : t`exit code ${code}`}`;
    });
    this.#processes.set(host, member);
    return member;
  }

  async #stopMember(host: string, timeoutMs: number): Promise<void> {
    const member = this.#processes.get(host);
    if (member === undefined || member.ended !== undefined) return;
    member.stopping = true;
    const { child } = member;
    const closed = once(child, 'close');
    // Closing standard input makes supervise.sh stop etcd.
    child.stdin?.end();
    const timer = setTimeout(() => killGroup(child), timeoutMs);
    await closed;
    clearTimeout(timer);
  }

  #createError(code: 'start' | 'timeout', host: string, what: string): WizardError {
    return new WizardError(code, `${host}: ${what}`, {
      host,
      step: 'start',
      evidence: (this.#logs.get(host) ?? []).slice(-20),
    });
  }
}

/** Kills the shell and etcd together, since the shell leads their process group. */
function killGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    // ESRCH: the group has just ended by itself.
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
