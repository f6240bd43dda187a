/**
 * The interface for running commands on a host, and for opening TCP connections from it ("dials"). It is implemented
 * for SSH and for this computer.
 */

import type { Duplex } from 'node:stream';
import type { ChangedHostKey } from '../base/changed-host-keys.ts';
import type { InitSystem, Privilege } from '../base/facts.ts';
import type { KeyInstallation } from '../base/key-notice.ts';
import type { HostLogin } from './service-commands.ts';

/** Bytes, or a function that opens a stream, so that large inputs need little memory. */
export type ExecInput = Buffer | (() => AsyncIterable<Buffer>);

export interface ExecOptions {
  /** Standard input; data is never passed as an argument. */
  input?: ExecInput;
  /** Positional parameters of the script. Public values only, since `ps` shows them. */
  args?: readonly string[];
  /** Run as root, through sudo or doas if needed. */
  privileged?: boolean;
  /** Milliseconds; default 60 000. */
  timeoutMs?: number;
  signal?: AbortSignal;
  /** Receives each line that is not blank as it arrives, with any control characters still in it. */
  onLine?: (line: string, stream: 'stdout' | 'stderr') => void;
  /** Gets standard output as it arrives, which is not collected then. @throws to end the command */
  onData?: (bytes: Buffer) => void;
  /** What the command does, for logs and errors ("install files"). */
  label?: string;
}

export interface ExecResult {
  /** Exit status; null when killed by a signal. */
  code: number | null;
  signal?: string;
  stdout: Buffer;
  stderr: Buffer;
  /** Milliseconds. */
  elapsedMs: number;
}

/** A privileged script that is about to run. See {@link Transport.announce}. */
export interface AnnouncedScript {
  /** The same text that will be passed to `exec`. */
  script: string;
  /** If `script` is the loader boot.sh: the script that it will read from its input. */
  loadedScript?: string;
  /** Tells apart the uses of one script. Default: any arguments match. */
  firstArg?: string;
}

export interface Transport {
  /** Member name. */
  readonly host: string;
  readonly kind: 'ssh' | 'local';
  /** For messages: `pi@10.0.11.1:22`. */
  readonly label: string;
  /** For commands that the user is to run on the host. */
  readonly login?: HostLogin | undefined;
  /** How commands get root privileges; set by the facts script, else probed at the first privileged call. */
  privilege: Privilege | undefined;
  /** Commands run without SSH. */
  readonly isThisComputer?: true | undefined;
  /** The connection has ended. Only `reopen` opens it again. */
  readonly isClosed?: boolean;
  /** What starts the host's services; set by the facts script. */
  init?: InitSystem;
  /**
   * Runs a constant POSIX sh script as `sh -c SCRIPT sh ARGS…`. Over SSH and under sudo it has a fixed PATH.
   * @throws WizardError `timeout`, `connect`, `privilege` (sudo refused), `interrupted`; a non-zero exit is a result, not an error.
   */
  exec(script: string, options?: ExecOptions): Promise<ExecResult>;
  /**
   * Names privileged scripts that are about to run, so that they can share one check of the sudo password. Runs nothing.
   * @param isUrgent they share one sudo call without a password, too, because the cluster is down between them
   */
  announce?(scripts: readonly AnnouncedScript[], isUrgent?: boolean): void;
  /**
   * Opens a TCP connection *from that host* (direct-tcpip; a plain connection for the local transport).
   * @throws DialError
   */
  dial(address: string, port: number, options?: { timeoutMs?: number; signal?: AbortSignal }): Promise<Duplex>;
  /** Whether only this host can reach the URL, because it leads to the host's loopback or to one of its containers. */
  isOnlyRouteTo?(url: string): boolean;
  /** Replaces the connection with a new login, as after a reboot. The sudo password is kept. @throws WizardError */
  reopen?(options: { mayPrompt: boolean }): Promise<void>;
  close(): Promise<void>;
}

/** A failed dial. `prohibited`: a host's sshd forbids forwarding, so the result is unknown. */
export class DialError extends Error {
  readonly reason: 'refused' | 'timeout' | 'prohibited' | 'unresolved' | 'unreachable' | 'closed';
  /** Node's error code, such as ECONNREFUSED; absent for a dial from another host. */
  readonly code: string | undefined;
  constructor(reason: DialError['reason'], message: string, code?: string) {
    super(message);
    this.name = 'DialError';
    this.reason = reason;
    this.code = code;
  }
}

/** Accepts the offer to install the user's SSH key after the login, or declines it without an argument. */
export type AnswerKeyOffer = (onInstalled?: (result: KeyInstallation) => void) => void;

/** The prompts that a login may need. The user interface implements them. */
export interface ConnectQuestions {
  /** Keys of several hosts may be asked about at once, because one page shows them all. */
  groupsHostKeys?: true;
  /** An unknown host key; true accepts it and stores it in the wizard's own known_hosts. */
  acceptHostKey(key: { host: string; address: string; type: string; fingerprint: string }): Promise<boolean>;
  /**
   * Asks about a changed host key; true trusts it in place of the old ones. Absent in non-interactive runs, because no
   * flag may answer this.
   */
  replaceHostKey?(key: ChangedHostKey): Promise<boolean>;
  /**
   * Asks for a secret, once for each `id`. It is kept in memory only. `mayBeEmpty`: an empty answer is valid, as the prompt explains.
   * @returns undefined without a terminal
   */
  secret(question: {
    id: string;
    kind:
      | 'ssh-password'
      | 'key-passphrase'
      | 'sudo-password'
      | 'keyboard-interactive'
      | 'ca-passphrase'
      | 'kit-passphrase'
      | 'vault-token'
      | 'vault-password'
      | 'vault-secret-id'
      | 'p12-password'
      | 'notify-secret'
      | 'copy-login';
    prompt: string;
    /** The previous answer was wrong. */
    retry: boolean;
    mayBeEmpty?: boolean;
    /** The secret is being chosen, so no earlier answer counts. */
    isNew?: true;
    /** A command that makes the secret unnecessary. */
    hint?: { text: string; command: string };
    /** Present if an SSH key could replace this password. */
    answerKeyOffer?: AnswerKeyOffer;
    /** The user expects no changes on the host, so the offer to install an SSH key is declined by default. */
    isReadOnly?: true;
  }): Promise<string | undefined>;
  /** The host starts or stops waiting for the password prompts of other hosts. */
  onQueued?(isQueued: boolean): void;
}

export interface RemoteFile {
  path: string;
  /** Bytes, or a file on that host to copy if it has this SHA-256 (hex). */
  content: Buffer | { copyOf: string; sha256: string };
  mode: number;
  /** Absent if the owner is not to be set, as on this computer without root. */
  owner?: string;
  group?: string;
}

/**
 * Files written in one round trip, each atomically (temporary dot file beside the target, fsync, rename). Replaced files are first
 * copied to `backupFolder` with owner and mode.
 */
export interface FileBundle {
  /** Folders to create (with parents) or to correct in mode and owner, in order. */
  folders: { path: string; mode: number; owner?: string; group?: string }[];
  files: RemoteFile[];
  /**
   * Folders whose files are switched together: the files are written to `FOLDER/.versions/VERSION/`, `FOLDER/.current`
   * is renamed to point there, and each `FOLDER/NAME` is a link to `.current/NAME`.
   */
  versioned: { folder: string; version: string; mode: number; owner?: string; group?: string; files: RemoteFile[] }[];
  backupFolder?: string;
  /** Files to delete at the end, and their folders if these are empty then. */
  remove?: string[];
  /** Script that runs last (e.g. `systemctl daemon-reload`). Its exit status becomes that of the bundle. */
  afterScript?: string;
}
