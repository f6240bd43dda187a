/** Input, output and settings of a command, so that commands do not access `process`. */

import type { Outcomes } from '../base/outcomes.ts';
import { nameProgram } from '../base/program-name.ts';
import type { RememberedSecrets } from '../ca/remembered-secrets.ts';
import type { VaultSecrets } from '../ca/vault/secrets.ts';
import type { ClientUpdater, ConvergeOptions, HostJob, Operation } from '../engine/options.ts';
import type { FeatureCheck } from '../health/types.ts';
import type { ConnectOptions } from '../hosts/connect.ts';
import type { AcceptedSecrets } from '../hosts/prompter.ts';
import type { Transport } from '../hosts/transport.ts';
import type { RunContext } from '../plan/interaction.ts';
import type { JournalKinds } from '../plan/journal-kinds.ts';
import type { Profile, ProfileHost } from '../profile/schema.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { ControllerPaths } from '../state/paths.ts';
import type { RunEnd } from './run-types.ts';

export interface GlobalFlags {
  plain: boolean;
  json: boolean;
  yes: boolean;
  color: boolean;
  verbose: boolean;
  /** Minimum seconds between two redraws; absent: as fast as the terminal allows. */
  refresh?: number;
  logFile?: string;
}

/** Secrets from files or from environment variables. Those variables are removed at start. */
export interface Secrets {
  /** Passwords that hosts have accepted. */
  accepted?: AcceptedSecrets;
  sudoPassword?: string;
  sshPassword?: string;
  caPassphrase?: string;
  /** For a recovery kit or a pack. */
  kitPassphrase?: string;
  vault?: VaultSecrets;
}

/** What a feature's part of the health report can read. */
export interface HealthAccess {
  io: Pick<CommandIo, 'environment' | 'paths'>;
  profile: Profile;
  /** The profile as an argument of a command, quoted. */
  profileArg: string;
  state: ClusterState;
  connections: { open(host: string): Promise<Transport> };
  /** Reuses a result for some seconds. */
  throttle<T>(read: () => Promise<T>): () => Promise<T>;
}

/** What a feature gets to update the files of the cluster's clients during a run. */
export interface ClientAccess {
  /** With the signal of the run. */
  io: CommandIo;
  /** Has all members, even if the run itself skips some that are down. */
  profile: Profile;
  /** The profile's name or path, as typed by the user. */
  profileName: string;
  state: ClusterState;
  connect: ConnectOptions;
}

/** What the registered features add to every run. The engine gets it from here, and imports no feature. */
export interface FeatureHooks {
  /** The kinds of operations that are recorded while they run, so that an interrupted one can be reported. */
  journalKinds: JournalKinds;
  loadJobs(): Promise<HostJob[]>;
  createClientUpdater(access: ClientAccess, operation: Operation): Promise<ClientUpdater | undefined>;
  createHealthChecks(access: HealthAccess): Promise<FeatureCheck[]>;
  /** @param folder on this computer; default: with a host's backups @returns the snapshot's place */
  saveBeforeUpgrade(
    io: CommandIo,
    run: ConvergeOptions,
    transports: ReadonlyMap<string, Transport>,
    folder: string | undefined,
  ): Promise<string>;
}

export interface CommandIo {
  /**
   * Prints whole lines, already escaped, to standard output. On a terminal they are wrapped, unless `as-is` is given,
   * as for file contents and text that is already laid out.
   */
  out(text: string, wrapping?: 'as-is'): void;
  /** Like `out`, but to standard error: progress, warnings and errors. */
  err(text: string, wrapping?: 'as-is'): void;
  stdin: NodeJS.ReadStream;
  stdout: NodeJS.WriteStream;
  stderr: NodeJS.WriteStream;
  /** Without secrets. */
  environment: Readonly<Record<string, string | undefined>>;
  secrets: Secrets;
  flags: GlobalFlags;
  paths: ControllerPaths;
  /** stdin and stdout are terminals, so the user can answer prompts. */
  interactive: boolean;
  /** Secrets for the CA that were typed in the wizard; the following run uses them again. */
  remembered?: RememberedSecrets;
  /**
   * The host that the user has just reported as stolen. The program does not log in to it. Once the user accepts the
   * plan, the host is recorded as stolen for later runs too.
   */
  stolen?: { cluster: string; profileName: string; host: Pick<ProfileHost, 'name' | 'address' | 'ssh'> };
  /** Aborted by the first Ctrl-C, SIGTERM or SIGHUP. */
  signal: AbortSignal;
  /** Runs another command of this program with the same global flags. @returns its exit code */
  runCommand?(args: readonly string[], io?: CommandIo): Promise<number>;
  /** Adds this invocation's password and login flags to a suggested command that retries it. */
  completeRetry?(line: string): string;
  /**
   * Opens the app's doctor on a pasted error.
   * @param profile the saved cluster that it is about
   * @returns the exit code
   */
  explainInApp?(text: string, profile: string | undefined): Promise<number>;
  /** Set for a command that runs inside the app, whose run screen shows its events and prompts. */
  appRun?: RunContext & { onEnd(end: RunEnd): void };
  /** Collects the results of the runs, which decide the exit code. */
  outcomes?: Outcomes;
  /** Identifies the owner of a lock on a host to other users. */
  who: { user: string; pid: number };
  features?: FeatureHooks;
  version: string;
  /** How this program was started: its interpreter and its file, both absolute. */
  program: readonly string[];
}

/**
 * Rewrites `etcd-wizard` in messages to the command that starts this program here. JSON and `as-is` output stay
 * unchanged.
 */
export const nameCommands = (io: CommandIo): CommandIo => ({
  ...io,
  out: (text, wrapping) => io.out(io.flags.json || wrapping === 'as-is' ? text : nameProgram(text), wrapping),
  err: (text, wrapping) => io.err(nameProgram(text), wrapping),
});
