/**
 * The process around a command: arguments, environment, signals and exit codes. Only this file touches `process.argv`
 * and `process.exit`. It imports almost nothing until it knows the command, so that the app's first frame appears at
 * once.
 */

import { userInfo } from 'node:os';
import { isSea } from 'node:sea';
import { loadUserLanguage } from './base/choose-language.ts';
import { clean } from './base/clean.ts';
import { asWizardError, EXIT } from './base/errors.ts';
import { Outcomes } from './base/outcomes.ts';
import { setCommandNames, setExecutable } from './base/program-name.ts';
import { hideSecrets } from './base/secrets/hide.ts';
import { registerSecret } from './base/secrets/known.ts';
import { isSecretName } from './base/secrets/names.ts';
import { isWindows } from './base/system.ts';
import { VERSION } from './base/version.ts';
import { VAULT_VARIABLE } from './ca/vault/secrets.ts';
import type { CommandIo, GlobalFlags, Secrets } from './frontends/io.ts';
import { writeBetweenPrompts } from './frontends/plain/held-output.ts';
import { handleSignals, leaveThreads } from './frontends/signals.ts';
import { AcceptedSecrets } from './hosts/prompter.ts';
import { controllerPaths, expandHome } from './state/paths.ts';
import { toAscii } from './terminal/ascii.ts';
import { detectCapabilities } from './terminal/capabilities.ts';
import { getLineWidth, wrapLines } from './terminal/plain-lines.ts';

/** Environment variables that may hold secrets. They are removed from the environment first. */
const SECRET_VARIABLES: Record<string, 'sudoPassword' | 'sshPassword' | 'caPassphrase' | 'kitPassphrase'> = {
  ETCD_WIZARD_SUDO_PASSWORD: 'sudoPassword',
  ETCD_WIZARD_SSH_PASSWORD: 'sshPassword',
  ETCD_WIZARD_CA_PASSPHRASE: 'caPassphrase',
  ETCD_WIZARD_PASSPHRASE: 'kitPassphrase',
};

/** Runs this process's command line and ends the process with its exit code. */
export async function main(): Promise<void> {
  // This code applies if Node runs out of work before the command has ended, as with a promise that never settles.
  process.exitCode = EXIT.failed;
  const { stdin, stdout, stderr, env: environment } = process;
  const interruption = new AbortController();
  const abandoned = handleSignals(interruption, { print: createPrinter(stderr, NO_FLAGS), exit });
  process.on('uncaughtException', reportCrash);
  let writeError: NodeJS.ErrnoException | undefined;
  for (const stream of [stdout, stderr])
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // A closed pipe (`… | head`) or terminal ends the run like a signal, without an error message. Exiting at once would
      // leave a host half configured or a lock behind.
      if (error.code !== 'EPIPE' && error.code !== 'EIO') writeError = error;
      interruption.abort();
    });
  const { hasUnicode } = detectCapabilities(environment, stdin, stdout);
  if (!hasUnicode) for (const stream of [stdout, stderr]) if (stream.isTTY) writeAsAscii(stream);
  // On Windows, no shell expands "~".
  const argv = process.argv.slice(2).map((word) => (isWindows() ? expandHome(word) : word));
  if (isSea()) setExecutable(process.argv0);
  await loadUserLanguage({ argv: listOwnWords(argv), environment, isUnicodeTerminal: stdout.isTTY && hasUnicode });
  const code = await runCommandLine({
    argv,
    environment,
    stdin,
    stdout,
    stderr,
    signal: interruption.signal,
    abandoned,
  });
  await waitForDrain(stdout);
  // Output that could not be written (a full disk behind `>`) is a failure.
  exit(writeError === undefined ? code : EXIT.failed);
}

function exit(code: number): never {
  // The earlier listeners restore the terminal.
  process.once('exit', leaveThreads);
  process.exit(code);
}

interface Invocation extends Pick<CommandIo, 'stdin' | 'stdout' | 'stderr' | 'signal'> {
  argv: readonly string[];
  /** `runCommandLine` removes the secrets from it. */
  environment: NodeJS.ProcessEnv;
  /** Its error ends the command line without waiting for the command. */
  abandoned?: Promise<never>;
}

/** Runs a command line; an error is printed and becomes the exit code. */
export async function runCommandLine({ argv, environment, abandoned, ...streams }: Invocation): Promise<number> {
  const { stdin, stdout, stderr } = streams;
  const secrets = takeSecrets(environment);
  registerSecretsInArguments(argv);
  // This variable turns off certificate verification in Node. Servers that get passwords or send archives are always verified.
  delete environment.NODE_TLS_REJECT_UNAUTHORIZED;
  setCommandNames((await import('./commands/names.ts')).COMMAND_NAMES);
  const { FEATURE_HOOKS } = await import('./features/index.ts');
  const outcomes = new Outcomes({ isAttended: stdin.isTTY === true });
  const makeIo = (flags: GlobalFlags): CommandIo => ({
    ...streams,
    out: createPrinter(stdout, flags),
    err: createPrinter(stderr, flags),
    environment,
    secrets,
    flags,
    paths: controllerPaths(environment),
    interactive: stdin.isTTY === true && stdout.isTTY === true,
    outcomes,
    who: getLockOwner(),
    features: FEATURE_HOOKS,
    runCommand: async (args, io) => (await import('./commands/program.ts')).runProgram(args, () => io ?? makeIo(flags)),
    explainInApp: async (text, profile) =>
      (await import('./commands/app/open.ts')).openAppAt(makeIo(flags), { start: 'doctor', pasted: { text, profile } }),
    version: VERSION,
    program: isSea() ? [process.execPath] : process.argv.slice(0, 2),
  });
  try {
    const command =
      argv.length === 0
        ? (await import('./commands/app/run.ts')).runApp(makeIo(NO_FLAGS))
        : (await import('./commands/program.ts')).runProgram(argv, makeIo);
    return outcomes.getExitCode(await Promise.race([command, abandoned ?? command]));
  } catch (thrown) {
    return await reportError(thrown, makeIo(readErrorFlags(listOwnWords(argv))));
  }
}

/**
 * Creates the function that prints all plain output. The program writes no colors there, so any control character comes
 * from outside and is escaped.
 */
const createPrinter =
  (stream: NodeJS.WriteStream, { json }: GlobalFlags): CommandIo['out'] =>
  (text, wrapping) => {
    const cells = json || wrapping === 'as-is' ? Number.POSITIVE_INFINITY : getLineWidth(stream);
    // A JSON line is left alone, because `formatJsonLine` has already cleaned each of its strings.
    const safe = json && text.startsWith('{') ? text : clean(hideSecrets(text));
    writeBetweenPrompts(stream, `${wrapLines(safe.split('\n'), cells).join('\n')}\n`);
  };

/** The words after "--" belong to another program. */
const listOwnWords = (argv: readonly string[]): readonly string[] =>
  argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;

const NO_FLAGS: GlobalFlags = { plain: false, json: false, yes: false, color: true, verbose: false };

/** Flags for reporting an error, read without the parser, which may be what failed. */
const readErrorFlags = (argv: readonly string[]): GlobalFlags => ({
  ...NO_FLAGS,
  json: argv.includes('--json'),
  verbose: argv.includes('--verbose'),
});

async function reportError(thrown: unknown, io: CommandIo): Promise<number> {
  const error = asWizardError(thrown);
  if (io.flags.json) {
    const { formatJsonLine } = await import('./frontends/headless.ts');
    io.out(formatJsonLine(error));
  } else {
    const { formatError } = await import('./frontends/text.ts');
    for (const line of formatError(error, getLineWidth(io.stderr), io.flags.verbose)) io.err(line);
  }
  if (io.flags.verbose && error.cause instanceof Error && error.code === 'bug') io.err(error.cause.stack ?? '');
  return error.exitCode;
}

/**
 * Reports an uncaught exception, for which Node would print a line of the bundle. It loads no module, since memory may
 * have run out.
 */
function reportCrash(thrown: unknown): never {
  const { message, why, next, cause } = asWizardError(thrown);
  const stack = process.argv.includes('--verbose') && cause instanceof Error ? cause.stack : undefined;
  const text = clean(hideSecrets([message, why, ...next, stack].filter(Boolean).join('\n')));
  // The text is written by the last exit listener, when the app has left the alternate screen.
  process.once('exit', () => process.stderr.write(`${text}\n`));
  process.exit(EXIT.failed);
}

/**
 * Registers the environment's secrets so that output hides them, and moves this program's own out of reach of child
 * processes.
 */
function takeSecrets(environment: NodeJS.ProcessEnv): Secrets {
  for (const [name, value = ''] of Object.entries(environment)) {
    if (isSecretName(name)) registerSecret(value);
    if (name === 'ETCDCTL_USER') registerSecret(/:(.+)/s.exec(value)?.[1]);
    if (/_ENDPOINTS$|_proxy$/i.test(name)) registerLogins(value);
  }
  const secrets: Secrets = { accepted: new AcceptedSecrets() };
  for (const [variable, field] of Object.entries(SECRET_VARIABLES)) {
    const value = environment[variable];
    delete environment[variable];
    if (value !== undefined && value !== '') secrets[field] = value;
  }
  // OpenBao's variables take precedence over Vault's, as they do for its own command.
  for (const name of ['ADDR', 'CACERT', 'TOKEN']) {
    const value = environment[`BAO_${name}`];
    delete environment[`BAO_${name}`];
    if (value !== undefined) environment[`VAULT_${name}`] = value;
  }
  const token = environment.VAULT_TOKEN;
  delete environment.VAULT_TOKEN;
  const byVariable: Record<string, string> = {};
  for (const [variable, value] of Object.entries(environment)) {
    if (!VAULT_VARIABLE.test(variable)) continue;
    delete environment[variable];
    if (value !== undefined && value !== '') byVariable[variable] = value;
  }
  secrets.vault = { ...(token !== undefined && token !== '' && { token }), byVariable };
  return secrets;
}

/** No flag takes a secret, but users try. Such a value is registered so that the error about it does not show it. */
function registerSecretsInArguments(argv: readonly string[]): void {
  for (const [index, word] of argv.entries()) {
    // The value follows "=", or is the next argument.
    const [, name, value = argv[index + 1]] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined && isSecretName(name)) registerSecret(value);
    // The value of --client may contain ":" and "@" without being a login, and so may a pasted text with spaces.
    const mayBeLogin = !/\s/.test(word) && argv[index - 1] !== '--client';
    if (mayBeLogin) registerLogins(word.replace(/^--?[\w-]+=/, ''));
  }
}

/**
 * Registers the passwords in a list of `pi:password@host` or URLs, so that they are also hidden where they appear
 * alone.
 */
function registerLogins(list: string): void {
  for (const each of list.split(',')) {
    // An image with a digest, such as etcd:3.6.8@sha256:…, only looks like a login.
    registerSecret(/^(?:[a-z][a-z0-9+.-]*:\/\/)?[^\s:/@]*:(?!\/\/)(.+)@(?!sha\d)[^@]*$/is.exec(each)?.[1]);
  }
}

/** Replaces characters that the terminal cannot show in everything written to the stream, including output of libraries. */
function writeAsAscii(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream) as (chunk: unknown, ...more: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...more: unknown[]) =>
    // Three dots are wider than the ellipsis. Plain lines have no columns that this could shift.
    write(typeof chunk === 'string' ? toAscii(chunk.replaceAll('…', '...')) : chunk, ...more);
}

/** Identifies this process in locks on hosts. */
function getLockOwner(): { user: string; pid: number } {
  let user = 'unknown';
  try {
    user = userInfo().username;
  } catch {
    // No entry in the password file (containers). The name is informational only.
  }
  return { user, pid: process.pid };
}

/** Output to a pipe is asynchronous: waits until it is written or has failed. */
function waitForDrain(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    // A failed write to a file is reported one event loop turn later.
    const finish = () => setImmediate(resolve);
    if (stream.writableLength === 0) finish();
    else stream.write('', finish);
  });
}
