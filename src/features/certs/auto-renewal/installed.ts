/**
 * Reads the renewal timer that is installed on this computer for a cluster, whichever release wrote it, and checks that its
 * program still exists. Fast enough for every health report.
 */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { isWindows } from '../../../base/system.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { buildChildEnvironment } from '../../../hosts/local.ts';
import { readIfExists } from '../../../state/files.ts';
import {
  getUnitName,
  parseCrontabCommand,
  parseLaunchAgentCommand,
  parseTaskCommand,
  parseUnitCommand,
} from '../render/renewal-timer.ts';
import { getLauncherPath } from './launcher.ts';
import type { TimerRecord } from './record.ts';

type TimerIo = Pick<CommandIo, 'environment' | 'paths'>;

export interface InstalledTimer {
  /**
   * The part of the timer's command before `certs renew`, such as Node and the script. Empty if the user has changed
   * the command beyond recognition.
   */
  program: string[];
  /** The profile's name or path. */
  profile: string | undefined;
  /** The arguments after the profile, without `--due`. */
  flags: string[];
}

const TIMEOUT_MS = 5000;

/**
 * Runs a program.
 * @returns its output; undefined if it is missing or fails
 */
function run({ environment }: TimerIo, [program = '', ...args]: readonly string[]): Promise<string | undefined> {
  const options = { env: buildChildEnvironment(environment), timeout: TIMEOUT_MS, windowsHide: true };
  return new Promise((resolve) => {
    execFile(program, args, options, (error, stdout) => resolve(error ? undefined : stdout));
  });
}

/** Never rejects. @returns undefined if there is none */
export async function findInstalledTimer(io: TimerIo, cluster: string): Promise<InstalledTimer | undefined> {
  const argv = await readCommand(io, cluster).catch(() => undefined);
  if (argv === undefined) return undefined;
  const start = argv.findIndex((word, index) => word === 'certs' && argv[index + 1] === 'renew');
  if (start < 0) return { program: [], profile: undefined, flags: [] };
  const [profile, ...rest] = argv.slice(start + 2);
  return { program: argv.slice(0, start), profile, flags: rest.filter((word) => word !== '--due') };
}

async function readCommand(io: TimerIo, cluster: string): Promise<string[] | undefined> {
  const name = getUnitName(cluster);
  if (isWindows()) {
    const task = await run(io, ['schtasks', '/Query', '/XML', '/TN', name]);
    return task === undefined ? undefined : parseTaskCommand(task);
  }
  const home = io.environment.HOME || homedir();
  if (process.platform === 'darwin') {
    const plist = await readIfExists(join(home, 'Library/LaunchAgents', `${name}.plist`));
    return plist === undefined ? undefined : parseLaunchAgentCommand(plist);
  }
  // The unit files are read directly, because systemctl does not reach the user's systemd from every shell.
  for (const config of [join(home, '.config'), io.environment.XDG_CONFIG_HOME]) {
    const unit = config && join(config, 'systemd/user', name);
    if (unit && existsSync(`${unit}.timer`)) return parseUnitCommand((await readIfExists(`${unit}.service`)) ?? '');
  }
  return parseCrontabCommand((await run(io, ['crontab', '-l'])) ?? '', cluster);
}

/**
 * Whether a word is the path of a missing file. A garbled path does not count: schtasks prints in the console's code page, not
 * in UTF-8.
 */
const isMissing = (word: string): boolean => isAbsolute(word) && !word.includes('\ufffd') && !existsSync(word);

/** @returns the file without which the timer cannot start; undefined if it can */
export async function findMissingProgram(
  io: TimerIo,
  { program }: InstalledTimer,
  { program: lastWorkingProgram }: TimerRecord,
): Promise<string | undefined> {
  const missingFile = program.find(isMissing);
  // The launcher is a shell script that looks for another Node if the timer's own is gone. Without it, a missing file is final.
  const launcher = getLauncherPath(io);
  if (missingFile === undefined || missingFile === launcher || !program.includes(launcher)) return missingFile;
  // Node or the program has moved, but the launcher may find another. Its search starts Node several times, so it is skipped if
  // the files of the last successful run still exist.
  if (lastWorkingProgram !== undefined && !lastWorkingProgram.some(isMissing)) return undefined;
  const command = ['/bin/sh', ...program.slice(program.indexOf(launcher)), '--version'];
  // A timer does not have the PATH of this shell.
  const versionOutput = await run({ ...io, environment: { ...io.environment, PATH: '/usr/bin:/bin' } }, command);
  return versionOutput === undefined ? missingFile : undefined;
}

/** The options that a timer passes on to its runs. */
export const FILE_FLAGS = [
  ['sudoPasswordFile', '--sudo-password-file'],
  ['sshPasswordFile', '--ssh-password-file'],
  ['caPassphraseFile', '--ca-passphrase-file'],
  ['vaultCredentials', '--vault-credentials'],
  ['textfile', '--textfile'],
] as const;

/** @param flags those of an installed timer */
export const listFileFlags = (flags: readonly string[]): { option: string; flag: string; path: string }[] =>
  FILE_FLAGS.flatMap(([option, flag]) =>
    flags.includes(flag) ? { option, flag, path: flags[flags.indexOf(flag) + 1] ?? '' } : [],
  );
