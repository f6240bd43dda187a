/**
 * Logs in with the ssh program, where ssh2 lacks an algorithm or cannot use the key, such as a hardware key (FIDO).
 * One ssh process, the master, logs in and keeps running (ControlMaster). Each command and dial starts another ssh,
 * which shares the master's connection.
 */

import { type ChildProcess, type ChildProcessByStdio, execFile, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { duplexPair, type Readable, type Writable } from 'node:stream';
import { promisify } from 'node:util';
import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { pause } from '../base/parallel.ts';
import { readUtf8 } from '../base/regular-file.ts';
import { dropSecretVariables } from '../base/secrets/names.ts';
import { isWindows } from '../base/system.ts';
import { ChannelRefused, type SshConnection } from './channel.ts';
import type { RunningCommand } from './command.ts';
import { classifyDialFailure } from './dial.ts';
import type { PromptQueue } from './prompter.ts';
import { type ConfigQuery, listHostArguments, readSshConfig } from './ssh-config.ts';
import { SshPrompts } from './ssh-prompts.ts';
import type { SshTarget } from './ssh-target.ts';
import { DialError } from './transport.ts';

/** Time to find and touch a hardware key. */
const LOGIN_TIMEOUT_MS = 60_000;
const TOUCH_HINT_AFTER_MS = 2_000;
const POLL_MS = 50;
const MASTER_EXIT_WAIT_MS = 500;

export interface ProgramLogin {
  target: SshTarget;
  query: ConfigQuery;
  /** The key and the jump host, as the cluster's profile names them. */
  identityFile?: string | undefined;
  jump?: string | undefined;
  environment: NodeJS.ProcessEnv;
  /** The path of etcd-wizard's own known_hosts file. */
  ownKnownHosts: string;
  acceptNewHostKeys: boolean;
  prompter: PromptQueue;
  signal: AbortSignal | undefined;
  /** Tells the user what the login is waiting for. */
  onWait: (reason: string) => void;
}

/** Whether the user has a key that only the ssh program can use, in a file or in the agent. */
export async function needsSshProgram({ target, environment }: ProgramLogin): Promise<boolean> {
  const home = environment.HOME ?? userInfo().homedir;
  const files = [
    ...target.identityFiles.map(({ path }) => path),
    ...['id_ed25519_sk', 'id_ecdsa_sk'].map((name) => join(home, '.ssh', name)),
  ];
  const isHardwareOrCertificate = async (path: string) =>
    existsSync(`${path}-cert.pub`) || /^sk-/.test(await readUtf8(`${path}.pub`, MAX_BYTES.pem).catch(() => ''));
  if (target.hasCertificate || (await Promise.all(files.map(isHardwareOrCertificate))).includes(true)) return true;
  if (target.agent === undefined) return false;
  const env = { ...dropSecretVariables(environment), SSH_AUTH_SOCK: target.agent };
  const agentKeys = await promisify(execFile)('ssh-add', ['-L'], { env, timeout: 5_000 }).catch(() => ({ stdout: '' }));
  return /^(?:sk-|\S+-cert-v01@)/m.test(agentKeys.stdout);
}

/**
 * Overrides the user's settings for interactive sessions, which could fail the login, background it, end idle commands,
 * or mix other text into the output that is parsed here. scp disables most of them too.
 */
const LOGIN_OPTIONS = {
  // Drops the user's port forwardings and tunnels. With ExitOnForwardFailure, a port that the user's own ssh has in
  // use would end the login.
  ClearAllForwardings: 'yes',
  LogLevel: 'INFO',
  PermitLocalCommand: 'no',
  UpdateHostKeys: 'no',
  VisualHostKey: 'no',
};
/** More such overrides, which older releases of ssh refuse. Each is passed only if `ssh -G` lists it. */
const NEWER_LOGIN_OPTIONS = { ForkAfterAuthentication: 'no', ChannelTimeout: 'none' };

/**
 * @param knownHosts content that ssh uses instead of all known_hosts files
 * @param usesKeysOnly leaves passwords to ssh2, whose prompt offers to install a key
 * @throws Error with what ssh says
 */
export async function loginWithSsh(
  login: ProgramLogin,
  { knownHosts, usesKeysOnly }: { knownHosts: string | undefined; usesKeysOnly: boolean },
): Promise<SshConnection> {
  if (isWindows())
    throw new Error(
      t`connection sharing is not available on Windows, and hardware keys and certificates need it here. Use a different key or WSL`,
    );
  const { target, query, identityFile, jump } = login;
  const environment = dropSecretVariables(login.environment);
  const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-ssh-'));
  const socket = join(folder, 's');
  const hostArguments = listHostArguments(query, environment.HOME ?? userInfo().homedir);
  const { values } = await readSshConfig(query, environment);
  const supportedNewerOptions = Object.entries(NEWER_LOGIN_OPTIONS).filter(([name]) => values.has(name.toLowerCase()));
  const hasCustomKnownHosts = knownHosts !== undefined;
  const customKnownHostsFile = join(folder, 'known_hosts');
  if (hasCustomKnownHosts) await writeFile(customKnownHostsFile, knownHosts);
  // ssh takes the paths as one value, and expands %-tokens in them.
  const knownHostsFiles = (
    hasCustomKnownHosts ? [customKnownHostsFile] : [login.ownKnownHosts, ...target.knownHostsFiles]
  )
    .map((path) => `"${path.replaceAll('%', '%%')}"`)
    .join(' ');
  await mkdir(dirname(login.ownKnownHosts), { recursive: true, mode: 0o700 });
  const prompts = new SshPrompts(folder, target, login.prompter);
  // This option shows OpenSSH 8.7 or later. An older ssh may prompt on the terminal, in the middle of the app's screen.
  const canPrompt = values.has('forkafterauthentication');
  const newKeyPolicy = login.acceptNewHostKeys ? 'accept-new' : 'ask';
  const master = spawn(
    'ssh',
    [
      ...['-M', '-N', '-S', socket],
      ...toOptions({
        BatchMode: canPrompt ? 'no' : 'yes',
        ...(usesKeysOnly && { PasswordAuthentication: 'no', KbdInteractiveAuthentication: 'no' }),
        ControlPersist: 'no',
        ServerAliveInterval: '10',
        StrictHostKeyChecking: hasCustomKnownHosts ? 'yes' : newKeyPolicy,
        UserKnownHostsFile: knownHostsFiles,
        ...(hasCustomKnownHosts && { GlobalKnownHostsFile: '/dev/null' }),
        ...LOGIN_OPTIONS,
        ...Object.fromEntries(supportedNewerOptions),
      }),
      ...(identityFile === undefined ? [] : ['-i', identityFile]),
      ...(jump === undefined ? [] : ['-J', jump]),
      ...hostArguments,
    ],
    { env: { ...environment, ...(await prompts.install()) }, stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const masterLog: string[] = [];
  master.stderr.on('data', (chunk: Buffer) => masterLog.push(...chunk.toString().split('\n').filter(Boolean)));
  master.once('close', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  await waitForLogin({ master, masterLog, socket, prompts }, login).catch((thrown: unknown) => {
    master.kill();
    throw thrown;
  });
  const sharingArguments = [
    // The user's configuration is needed only for the login. Settings such as RemoteCommand would replace or refuse the
    // commands.
    ...['-F', '/dev/null', '-S', socket],
    // Without the shared connection it must fail instead of logging in again.
    ...toOptions({ ProxyCommand: 'false', ForwardAgent: values.get('forwardagent') ?? 'no' }),
  ];
  return shareLogin(master, folder, masterLog, (flags, ...command) =>
    spawn('ssh', [...sharingArguments, ...flags, '--', query.alias, ...command], { env: environment, stdio: 'pipe' }),
  );
}

interface StartedLogin {
  master: ChildProcess;
  masterLog: readonly string[];
  /** The master creates its control socket once it has logged in. */
  socket: string;
  prompts: SshPrompts;
}

async function waitForLogin({ master, masterLog, socket, prompts }: StartedLogin, { signal, onWait }: ProgramLogin) {
  let error: Error | undefined;
  master.once('error', (cause) => {
    error = cause;
  });
  let began = performance.now();
  let hasShownHint = false;
  while (!existsSync(socket)) {
    if (await prompts.answerOpenPrompt()) began = performance.now();
    const elapsed = performance.now() - began;
    if (error !== undefined || hasExited(master) || elapsed > LOGIN_TIMEOUT_MS)
      throw error ?? new Error(cleanLine(masterLog.at(-1)?.trim() ?? t`ssh could not log in`));
    if (elapsed > TOUCH_HINT_AFTER_MS && !hasShownHint) onWait(t`touch your security key if it is blinking`);
    hasShownHint ||= elapsed > TOUCH_HINT_AFTER_MS;
    await pause(POLL_MS, signal);
  }
  prompts.rememberAnswers();
}

type SharingProcess = ChildProcessByStdio<Writable, Readable, Readable>;

/**
 * Builds the connection whose commands and dials all go through the master.
 * @param run starts another ssh that shares the master's connection
 * @param folder for ssh's own log during a command
 * @param masterLog output of the master, which names the reason for a refused dial
 */
function shareLogin(
  master: ChildProcess,
  folder: string,
  masterLog: readonly string[],
  run: (flags: readonly string[], ...command: string[]) => SharingProcess,
): SshConnection {
  let commandCount = 0;
  return {
    start: async (command, createLostError): Promise<RunningCommand> => {
      const log = join(folder, `${++commandCount}`);
      const child = run(['-T', '-E', log], command);
      // A command that does not read all input closes the pipe. Its exit status decides.
      child.stdin.on('error', () => undefined);
      const ended = new Promise<number | null>((resolve, reject) => {
        child.on('error', () => reject(createLostError()));
        child.on('close', resolve);
      }).then(async (code) => {
        const sshLog = await readUtf8(log, MAX_BYTES.commandOutput).catch(() => '');
        await rm(log, { force: true });
        // ssh exits with the command's status, or with 255 for its own failure. A 255 is the command's own if ssh logged
        // nothing and the master stays alive.
        if (code !== SSH_FAILED || (sshLog === '' && !(await exitsSoon(master)))) return { code };
        throw /session request failed/.test(sshLog) ? new ChannelRefused(sshLog) : createLostError();
      });
      return { stdin: child.stdin, stdout: child.stdout, stderr: child.stderr, ended, stop: () => void child.kill() };
    },
    dial: (address, port, timeoutMs, signal) =>
      new Promise((resolve, reject) => {
        const began = performance.now();
        const logStart = masterLog.length;
        const where = t`${address} port ${port}`;
        const child = run(['-v', '-W', `${address.includes(':') ? `[${address}]` : address}:${port}`]);
        const timer = setTimeout(() => fail(new DialError('timeout', t`${where} did not respond`)), timeoutMs);
        const onAbort = () => fail(new DialError('closed', 'interrupted'));
        const finish = () => {
          clearTimeout(timer);
          signal?.removeEventListener('abort', onAbort);
        };
        const fail = (error: DialError) => {
          finish();
          child.kill();
          reject(error);
        };
        signal?.addEventListener('abort', onAbort, { once: true });
        child.on('error', () => fail(new DialError('closed', t`could not start ssh`)));
        child.on('close', () => {
          const why = masterLog.slice(logStart).find((line) => line.includes('open failed')) ?? 'open failed';
          const reason = /prohibited/.test(why) ? OPEN_PROHIBITED : OPEN_FAILED;
          const kind = classifyDialFailure({ message: why, reason }, performance.now() - began);
          fail(new DialError(kind, `${where}: ${cleanLine(why.replace(/^.*open failed: /, ''))}`));
        });
        child.stderr.on('data', (chunk: Buffer) => {
          // With -v, ssh prints this once the master has opened the channel.
          if (!/master session id/.test(chunk.toString())) return;
          finish();
          child.stdin.on('error', () => undefined);
          // Node discards a child's streams at its exit. The pair keeps what is still unread, such as a TLS alert.
          const [channel, sshSide] = duplexPair();
          channel.allowHalfOpen = false;
          child.stdout.pipe(sshSide).pipe(child.stdin);
          child.stdin.once('close', () => sshSide.resume());
          for (const side of [channel, sshSide]) side.on('error', () => undefined); // the reader reports a lost channel
          channel.once('close', () => child.kill());
          resolve(channel);
        });
      }),
    onError: (listener) => void master.on('error', listener),
    onClose: (listener) => void (hasExited(master) ? listener() : master.once('close', listener)),
    end: () => void master.kill(),
    destroy: () => void master.kill('SIGKILL'),
  };
}

const hasExited = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;

/** The master exits shortly after the commands whose connection broke. */
async function exitsSoon(master: ChildProcess): Promise<boolean> {
  for (let waited = 0; !hasExited(master) && waited < MASTER_EXIT_WAIT_MS; waited += POLL_MS) await pause(POLL_MS);
  return hasExited(master);
}

const SSH_FAILED = 255;
/** Reason codes of a channel that could not be opened (RFC 4254, 5.1). */
const OPEN_PROHIBITED = 1;
const OPEN_FAILED = 2;

const toOptions = (options: Record<string, string>): string[] =>
  Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
