/**
 * The `Transport` over one SSH connection. It limits the number of open channels, finds out how to become root, and
 * checks and supplies the sudo password. If sudo needs a password, scripts that were announced in advance run in a
 * "batch": one root shell, so that sudo checks the password only once.
 */

import { setMaxListeners } from 'node:events';
import type { Duplex } from 'node:stream';
import { createInterruptedError, WizardError } from '../base/errors.ts';
import type { Privilege } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { formatPasswordId } from './auth.ts';
import { Batch, isCommandOf, isSameScript } from './batch.ts';
import { ChannelRefused, type SshConnection } from './channel.ts';
import { type RunningCommand, runCommand } from './command.ts';
import { fitCommand } from './command-size.ts';
import { dialName, type NameDialer, resolveOnHost } from './dial-name.ts';
import {
  type Account,
  buildCommandLine,
  CHECK_PASSWORD_SCRIPT,
  createPasswordError,
  createSudoError,
  findSudoRefusal,
  isWrongPassword,
  PASSWORD_NOT_WANTED,
  PASSWORD_RIGHT,
  PROBE_SCRIPT,
  parsePrivilege,
  prependPassword,
} from './privilege.ts';
import type { PromptQueue } from './prompter.ts';
import { Slots } from './slots.ts';
import { createLostError, createSessionError } from './ssh-errors.ts';
import { formatEndpoint, formatSshCommand, type SshTarget } from './ssh-target.ts';
import { type AnnouncedScript, DialError, type ExecOptions, type ExecResult, type Transport } from './transport.ts';

/** sshd's default MaxSessions is 10. Two are left free. */
const MAX_SESSIONS = 8;
/** Limit for dials (TCP connections from the host) that are still being opened. sshd does not limit open ones. */
const MAX_DIALS = 8;
const DIAL_TIMEOUT_MS = 5_000;
const PASSWORD_TRIES = 3;

export interface SshTransportOptions {
  prompter: PromptQueue;
  /** From a file or the environment; tried once, without a prompt if it is wrong. */
  sudoPassword: string | undefined;
  /** Releases what the connection depends on, such as that to a bastion. */
  onClose: () => Promise<void>;
  isThisComputer?: true;
}

export class SshTransport implements Transport {
  readonly kind = 'ssh';
  readonly host: string;
  readonly label: string;
  readonly login: Transport['login'];
  readonly isThisComputer: true | undefined;
  privilege: Privilege | undefined;
  /** Opens another connection to the same host, for `reopen`. */
  logInAgain: ((options: { mayPrompt: boolean }) => Promise<SshTransport>) | undefined;
  #connection: SshConnection;
  readonly #target: SshTarget;
  #options: SshTransportOptions;
  readonly #sessions = new Slots(MAX_SESSIONS);
  readonly #dials = new Slots(MAX_DIALS);
  /** Running lookups by name. Results are not kept, since a run may correct /etc/hosts. */
  readonly #lookups = new Map<string, Promise<string[]>>();
  #probing: Promise<Privilege> | undefined;
  #sudoPassword: Promise<string> | undefined;
  /** Scripts for the next batch. */
  #announced: AnnouncedScript[] = [];
  #batch: Batch | undefined;
  /** The connection's last error message. */
  #lossReason: string | undefined;
  #closed = false;
  readonly #account: Account;

  constructor(connection: SshConnection, target: SshTarget, options: SshTransportOptions) {
    this.#connection = connection;
    this.#target = target;
    this.#options = options;
    this.host = target.host;
    this.login = target.login;
    this.isThisComputer = options.isThisComputer;
    const testCommand = options.isThisComputer ? 'sudo true' : formatSshCommand(target, 'sudo', 'true');
    this.#account = { host: target.host, user: target.user, testCommand };
    this.label = `${target.user}@${formatEndpoint(target)}`;
    this.#watch(connection);
    connection.onClose(() => void options.onClose());
  }

  /** A replaced connection may report its end late. */
  #watch(connection: SshConnection): void {
    connection.onError((error) => {
      if (connection === this.#connection) this.#lossReason = error.message;
    });
    connection.onClose(() => {
      if (connection === this.#connection) this.#closed = true;
    });
  }

  async reopen(options: { mayPrompt: boolean }): Promise<void> {
    await this.close();
    this.#closed = true;
    const fresh = await this.logInAgain?.(options);
    if (fresh === undefined) throw createLostError(this.#target, undefined, this.#lossReason);
    this.#connection = fresh.#connection;
    this.#options = { ...this.#options, onClose: fresh.#options.onClose };
    this.#closed = fresh.#closed;
    this.#lossReason = undefined;
    this.#batch = undefined;
    this.#watch(fresh.#connection);
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  async exec(script: string, options: ExecOptions = {}): Promise<ExecResult> {
    allowManyListeners(options.signal);
    if (!options.privileged) return this.#runScript(script, options);
    const privilege = await this.#findPrivilege(options);
    if (privilege === 'sudo-password') {
      const password = await this.#getCheckedPassword(options);
      // The check may have shown that sudo needs no password.
      if (this.privilege === 'sudo-password')
        return this.#assertNotRefused(await this.#runAsRoot(script, options, privilege, password));
    }
    const result = await this.#runAsRoot(script, options, this.privilege ?? privilege);
    return privilege === 'root' ? result : this.#assertNotRefused(result);
  }

  announce(scripts: readonly AnnouncedScript[], isUrgent = false): void {
    if (this.privilege === 'root' || (this.privilege !== 'sudo-password' && !isUrgent)) return;
    const known = [...this.#announced, ...(this.#batch?.remaining ?? [])];
    this.#announced.push(...scripts.filter((script) => !known.some((each) => isSameScript(each, script))));
  }

  async dial(
    address: string,
    port: number,
    options: { timeoutMs?: number; signal?: AbortSignal } = {},
  ): Promise<Duplex> {
    allowManyListeners(options.signal);
    await this.#dials.enter(options.signal).catch(() => {
      throw new DialError('closed', 'interrupted');
    });
    try {
      const dialer: NameDialer = {
        dial: (host, timeoutMs, signal) => this.#connection.dial(host, port, timeoutMs, signal),
        resolve: (name) => this.#resolve(name),
      };
      return await dialName(dialer, address, options.timeoutMs ?? DIAL_TIMEOUT_MS, options.signal);
    } finally {
      this.#dials.leave();
    }
  }

  async close(): Promise<void> {
    // A batch on a lost connection would never end, and its timeout would keep this process alive.
    void this.#batch?.stop();
    if (this.#closed) return;
    await new Promise<void>((resolve) => {
      const done = () => {
        clearTimeout(timer);
        resolve();
      };
      // A lost peer does not confirm the end, and behind a lost bastion even destroy() emits no event.
      const timer = setTimeout(() => {
        this.#connection.destroy();
        done();
      }, 1_000);
      this.#connection.onClose(done);
      this.#connection.end();
    });
    await this.#options.onClose();
  }

  #resolve(name: string): Promise<string[]> {
    const lookup = this.#lookups.get(name) ?? resolveOnHost(this, name).finally(() => this.#lookups.delete(name));
    this.#lookups.set(name, lookup);
    return lookup;
  }

  async #runAsRoot(script: string, options: ExecOptions, privilege: Privilege, password?: string): Promise<ExecResult> {
    if (this.#announced.some((each) => isCommandOf(each, script, options))) {
      const scripts = this.#announced.splice(0);
      // A batch saves nothing for a single script.
      if (scripts.length > 1) this.#openBatch(scripts, privilege, password);
    }
    // The result is undefined if there is no batch, or if it cannot run this script.
    const result = await this.#batch?.exec(script, options);
    return result ?? this.#runScript(script, options, privilege, password);
  }

  #runScript(
    originalScript: string,
    originalOptions: ExecOptions,
    privilege?: Privilege,
    password?: string,
  ): Promise<ExecResult> {
    const [script, options] = fitCommand(originalScript, originalOptions);
    const command = buildCommandLine(script, options.args, privilege);
    if (password === undefined) return this.#run(command, options);
    return this.#run(command, { ...options, input: prependPassword(password, options.input) });
  }

  #openBatch(scripts: readonly AnnouncedScript[], privilege: Privilege, password?: string): Batch {
    this.#batch?.end();
    this.#batch = new Batch(this.host, scripts, (script, options, onStart) => {
      // `options` is changed in place, because the batch updates its label for each script.
      if (password !== undefined) options.input = prependPassword(password, options.input);
      return this.#run(buildCommandLine(script, [], privilege), options, onStart);
    });
    return this.#batch;
  }

  /** Waits for a free channel. If the host refuses one, fewer are used at once from then on. */
  async #run(command: string, options: ExecOptions, onStart?: (running: RunningCommand) => void): Promise<ExecResult> {
    const lost = () => createLostError(this.#target, options.label, this.#lossReason);
    const interrupted = () => createInterruptedError({ host: this.host, step: options.label });
    const start = async () => {
      const running = await this.#connection.start(command, lost);
      onStart?.(running);
      return running;
    };
    for (let refusals = 0; ;) {
      if (options.signal?.aborted) throw interrupted();
      // A waiting batch may hold the only session.
      if (this.#sessions.isFull) this.#batch?.end();
      await this.#sessions.enter(options.signal).catch(() => {
        throw interrupted();
      });
      try {
        if (this.#closed) throw lost();
        return await runCommand(this.host, options, start);
      } catch (thrown) {
        if (!(thrown instanceof ChannelRefused)) throw thrown;
        const otherSessions = this.#sessions.taken - 1;
        this.#sessions.narrow(otherSessions);
        // If even a single session is refused, sshd may still be counting one that just ended. After five retries, it
        // evidently allows none.
        if (otherSessions === 0 && ++refusals > 5) throw createSessionError(this.host, options.label, thrown);
      } finally {
        this.#sessions.leave();
      }
      await new Promise((resolve) => setTimeout(resolve, 20 * (refusals + 1)));
    }
  }

  #findPrivilege(options: ExecOptions): Promise<Privilege> {
    // If the facts script found no way to root, the probe runs anyway: it reports the reason, or finds a method that
    // the script did not try.
    if (this.privilege !== undefined && this.privilege !== 'none') return Promise.resolve(this.privilege);
    const probe = async () => {
      const { stdout } = await this.#run(buildCommandLine(PROBE_SCRIPT), {
        label: t`check for root privileges`,
        signal: options.signal,
      });
      this.privilege = parsePrivilege(stdout.toString('utf8'), this.#account);
      return this.privilege;
    };
    this.#probing ??= probe().catch((error: Error) => {
      this.#probing = undefined;
      throw error;
    });
    return this.#probing;
  }

  /** Checks the password without a payload: after a wrong one sudo would read the payload as further attempts. */
  async #getCheckedPassword(options: ExecOptions): Promise<string> {
    if (this.#sudoPassword === undefined) await this.#target.beforePassword?.();
    const { prompter, sudoPassword } = this.#options;
    // A preset password is checked on all hosts at once. Prompts come one host after another.
    const find = () => this.#findPassword(options);
    this.#sudoPassword ??= (sudoPassword === undefined ? prompter.searchInTurn(this.#target.user, find) : find()).catch(
      (error: Error) => {
        // A refused password stays refused: each further attempt would count towards a lockout.
        if (!(error instanceof WizardError) || error.code !== 'privilege') this.#sudoPassword = undefined;
        throw error;
      },
    );
    return this.#sudoPassword;
  }

  async #findPassword(options: ExecOptions): Promise<string> {
    const { user } = this.#target;
    const { sudoPassword: presetPassword, prompter } = this.#options;
    // sudo asks for the user's own password, which this host knows already from the login.
    let loginPassword = presetPassword === undefined ? prompter.recall(formatPasswordId(this.#target)) : undefined;
    let wrongPassword: string | undefined;
    for (let tries = 1; ; tries++) {
      const question = {
        id: `sudo-password:${user}@${formatEndpoint(this.#target)}`,
        kind: 'sudo-password' as const,
        prompt: t`sudo password for ${user} on ${this.host}`,
      };
      const password = presetPassword ?? loginPassword ?? (await prompter.secret(question, wrongPassword, user));
      if (password === undefined)
        throw wrongPassword === undefined
          ? createPasswordError(this.#account)
          : createSudoError(this.#account, t`incorrect password`);
      const { code, stderr } = await this.#tryPassword(password, options);
      if (code === PASSWORD_NOT_WANTED) this.privilege = 'sudo';
      if (code === PASSWORD_RIGHT) prompter.rememberAccepted(question.id, user, this.host, password);
      if (code === PASSWORD_NOT_WANTED || code === PASSWORD_RIGHT) return password;
      const output = stderr.toString('utf8');
      if (!isWrongPassword(output) || presetPassword !== undefined || tries >= PASSWORD_TRIES)
        throw createSudoError(this.#account, findSudoRefusal(output) ?? output);
      // The next prompt is a retry only if the user answered this one, and not if the login password was tried.
      wrongPassword = loginPassword === undefined ? password : undefined;
      loginPassword = undefined;
    }
  }

  #tryPassword(password: string, { signal }: ExecOptions): Promise<ExecResult> {
    const options = { label: t`check the sudo password`, signal };
    const scripts = this.#announced.splice(0);
    if (scripts.length > 0) return this.#openBatch(scripts, 'sudo-password', password).checkPassword(options);
    const check = buildCommandLine(CHECK_PASSWORD_SCRIPT, [], 'sudo-password');
    return this.#run(check, { ...options, input: prependPassword(password) });
  }

  /** Throws if sudo refused to start the script. sudo then exits with 1, and prints only on standard error. */
  #assertNotRefused(result: ExecResult): ExecResult {
    const refusal =
      result.code === 1 && result.stdout.length === 0 ? findSudoRefusal(result.stderr.toString('utf8')) : undefined;
    if (refusal !== undefined) throw createSudoError(this.#account, refusal);
    return result;
  }
}

/** One signal serves a whole run, so its many listeners are no leak. */
function allowManyListeners(signal: AbortSignal | undefined): void {
  if (signal) setMaxListeners(0, signal);
}
