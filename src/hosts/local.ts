/** Runs commands on this computer: for `try`, local checks, and a member that runs here. */

import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { WizardError } from '../base/errors.ts';
import type { Privilege } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { isWindows } from '../base/system.ts';
import type { SshConnection } from './channel.ts';
import { type RunningCommand, runCommand } from './command.ts';
import { dialDirectly } from './dial.ts';
import { dialFromHere } from './dial-name.ts';
import { buildCommandLine } from './privilege.ts';
import type { ExecOptions, Transport } from './transport.ts';

/** Time that a background child may keep the pipes open after its shell ended. */
const DRAIN_MS = 500;

/**
 * Environment of child processes: an allowlist, so that it has no secret, `*_proxy` or `ETCD*` variable. (etcd reads ETCD_* variables as
 * settings and refuses to start if a flag has the same name.)
 */
export function buildChildEnvironment(from: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  if (isWindows())
    return Object.fromEntries(
      Object.entries(from).filter(([name]) => /^(PATH|PATHEXT|SYSTEMROOT|TEMP|TMP|USERPROFILE)$/i.test(name)),
    );
  const allowedNames = /^(PATH|HOME|USER|LOGNAME|SHELL|LANG|LC_[A-Z]+|TZ|TMPDIR|XDG_[A-Z_]+)$/;
  const environment = Object.fromEntries(Object.entries(from).filter(([name]) => allowedNames.test(name)));
  return { ...environment, PATH: environment.PATH ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' };
}

/** @param host member name that this machine has in the profile */
export function createLocalTransport(host: string): Transport {
  const transport: Transport = {
    host,
    kind: 'local',
    label: t`this computer`,
    privilege: undefined,
    isThisComputer: true,
    async exec(script, options = {}) {
      const { args, privileged, label: step } = options;
      if (privileged) transport.privilege ??= await probePrivilege(host, options);
      if (privileged && !['root', 'sudo', 'doas'].includes(transport.privilege ?? ''))
        throw new WizardError('privilege', t`${step ?? t`This step`} requires root privileges on this computer`, {
          host,
          step,
          why: t`The wizard is not running as root, and sudo requires a password on this computer.`,
          next: [t`Run the same command with sudo.`],
        });
      const line =
        privileged && transport.privilege !== 'root'
          ? buildCommandLine(script, args, transport.privilege)
          : buildOwnCommandLine(script, args);
      return runCommand(host, options, async () => start(line));
    },
    dial: dialFromHere,
    close: async () => {},
  };
  return transport;
}

/** Replaces the SSH connection to a member on this computer, so that sudo and its password work as on any other host. */
export function createLocalConnection(): SshConnection {
  const events = new EventEmitter();
  const running = new Set<RunningCommand>();
  const end = () => {
    for (const command of running) void command.stop();
    events.emit('close');
  };
  return {
    async start(line) {
      const started = start(line);
      const stop = () => {
        // A command under sudo cannot be signaled. It ends when its pipes break.
        for (const pipe of [started.stdin, started.stdout, started.stderr]) pipe.destroy();
        Promise.resolve(started.stop()).catch(() => undefined);
      };
      const command = { ...started, stop };
      const forget = () => running.delete(command);
      running.add(command);
      started.ended.then(forget, forget);
      return command;
    },
    dial: (address, port, timeoutMs, signal) => dialDirectly(address, port, { timeoutMs, signal }),
    onError: () => undefined,
    onClose: (listener) => void events.once('close', listener),
    end,
    destroy: end,
  };
}

/**
 * The command line for a script that runs as the current user. It keeps this program's PATH, and adds the sbin folders,
 * which Debian leaves out.
 */
const buildOwnCommandLine = (script: string, args: readonly string[] = []): string =>
  `PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; exec ${quoteAll(['sh', '-c', script, 'sh', ...args])}`;

/**
 * Finds out how to become root on this computer without a prompt. Unlike on other hosts, a password that sudo still
 * remembers counts: it is the only way for the doctor to read root's files here.
 */
async function probePrivilege(host: string, { signal, timeoutMs }: ExecOptions): Promise<Privilege> {
  if (process.getuid?.() === 0) return 'root';
  const script = 'sudo -n true 2>/dev/null && exit 10; doas -n true 2>/dev/null && exit 11; exit 12';
  const { code } = await runCommand(host, { signal, timeoutMs, label: t`check for root privileges` }, async () =>
    start(script),
  );
  if (code === 10) return 'sudo';
  return code === 11 ? 'doas' : 'none';
}

function start(line: string): RunningCommand {
  // Its own process group, so that everything that the script started can be ended together.
  const child = spawn('sh', ['-c', line], { detached: true, env: buildChildEnvironment(), cwd: '/', stdio: 'pipe' });
  // A command that does not read all input closes the pipe. Its exit status decides.
  child.stdin.on('error', () => undefined);
  // Background processes may keep the pipes open after the script has ended.
  const closePipes = () => {
    child.stdout.destroy();
    child.stderr.destroy();
  };
  // If the event loop was blocked, the timer fires before pending output is read. setImmediate lets that output come
  // first.
  child.on('exit', () => setTimeout(() => setImmediate(closePipes), DRAIN_MS).unref());
  const ended = new Promise<Awaited<RunningCommand['ended']>>((resolve, reject) => {
    child.on('error', (cause) => reject(new WizardError('remote', t`could not start sh`, { why: cause.message })));
    child.on('close', (code, signal) => resolve({ code, signal: signal ?? undefined }));
  });
  const stop = async () => {
    killGroup(child.pid);
    await ended;
  };
  return { stdin: child.stdin, stdout: child.stdout, stderr: child.stderr, ended, stop };
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  const send = (signal: NodeJS.Signals) => {
    try {
      process.kill(-pid, signal);
    } catch (error) {
      // It has ended already, or runs under sudo: then it ends when its input and output are closed.
      if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  };
  // SIGTERM first, so that scripts can remove temporary files.
  send('SIGTERM');
  setTimeout(() => send('SIGKILL'), 1_000).unref();
}
