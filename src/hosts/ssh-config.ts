/**
 * Reads a host's SSH configuration with `ssh -G`, which evaluates every keyword and Match. If ssh is not installed, the
 * files are parsed instead.
 */

import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cleanLine } from '../base/clean.ts';
import { createInterruptedError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { dropSecretVariables } from '../base/secrets/names.ts';
import { splitLines } from '../base/system.ts';
import { type ConfigLine, readConfigFiles, readText } from './ssh-config-file.ts';

export interface SshConfig {
  /** By keyword in lower case. */
  values: ReadonlyMap<string, string>;
  identityFiles: string[];
  /** Skipped parts of the configuration, a sentence each. */
  notes: string[];
}

export interface ConfigQuery {
  /** The name given to ssh: an alias, a host name or an address. */
  alias: string;
  user?: string;
  port?: number;
}

/**
 * @param environment HOME is the folder with .ssh, PATH is searched for ssh
 * @throws WizardError `bad-input` if ssh itself rejects the file
 */
export async function readSshConfig(query: ConfigQuery, environment: NodeJS.ProcessEnv): Promise<SshConfig> {
  const home = environment.HOME ?? userInfo().homedir;
  const notes: string[] = [];
  const all = (await runSshG(query, home, environment)) ?? readConfigFiles(query.alias, home, notes);
  const lines = all.filter(([, value]) => value !== '');
  const identityFiles = lines.flatMap(([keyword, value]) =>
    keyword === 'identityfile' && value !== 'none' ? [value] : [],
  );
  // By ssh's rule the first value of a keyword counts, but identity files add up.
  return { values: new Map(lines.toReversed()), identityFiles, notes };
}

/**
 * The arguments that end an ssh command line and select this host, with the same configuration as the user's own `ssh
 * HOST`.
 */
export function listHostArguments({ alias, user, port }: ConfigQuery, home: string): string[] {
  const file = join(home, '.ssh', 'config');
  return [
    // ssh takes the home folder from the user database, not from HOME.
    ...(home === userInfo().homedir ? [] : ['-F', readText(file) === undefined ? '/dev/null' : file]),
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    '--',
    alias,
  ];
}

/** @returns undefined if ssh cannot be started, or would read the alias as an option */
async function runSshG(
  query: ConfigQuery,
  home: string,
  environment: NodeJS.ProcessEnv,
): Promise<ConfigLine[] | undefined> {
  if (query.alias.startsWith('-')) return undefined;
  // Without a command and without -N, ssh refuses ForkAfterAuthentication.
  const args = ['-G', '-N', ...listHostArguments(query, home)];
  try {
    const { stdout } = await promisify(execFile)('ssh', args, {
      env: dropSecretVariables(environment),
      timeout: 10_000,
      maxBuffer: 1 << 20,
    });
    return splitLines(stdout).map((line) => parseLine(line, home));
  } catch (thrown) {
    const cause = thrown as NodeJS.ErrnoException & { stderr?: string; signal?: string };
    // The terminal sends Ctrl-C to ssh too.
    if (cause.signal === 'SIGINT') throw createInterruptedError({ cause });
    if (cause.code === 'ENOENT' || cause.code === 'EACCES') return undefined;
    throw new WizardError('bad-input', t`ssh cannot read its configuration.`, {
      // The next line only says that ssh stops there.
      why: cleanLine(splitLines((cause.stderr || cause.message).trim())[0] ?? ''),
      next: [t`Correct the file. This command shows the same error:`, `ssh ${quoteAll(args)}`],
      cause,
    });
  }
}

/** `ssh -G` prints one `keyword value` a line. It expands `~` to the home folder of the user database; HOME may be another one. */
function parseLine(line: string, home: string): ConfigLine {
  const [, keyword = '', value = ''] = /^(\S+) (.*)$/.exec(line) ?? [];
  if (!/^(identityagent|userknownhostsfile|revokedhostkeys)$/i.test(keyword))
    return [keyword.toLowerCase(), value.trim()];
  // Only the three keywords above have expanded paths. The value is split before each path in the account's home
  // folder, and those paths are moved to HOME unless they are below it already.
  const accountHome = `${userInfo().homedir}/`;
  const [first = '', ...pathsInAccountHome] = ` ${value}`.split(` ${accountHome}`);
  const relocatedPaths = pathsInAccountHome.map((rest) =>
    `${accountHome}${rest}`.startsWith(`${home}/`) ? `${accountHome}${rest}` : join(home, rest),
  );
  return [keyword.toLowerCase(), [first, ...relocatedPaths].join(' ').trim()];
}

/** On Windows ssh lists `C:\Users\pi/.ssh/known_hosts __PROGRAMDATA__\ssh/ssh_known_hosts`. */
const PATH_START = /^(?:[/~%$]|[a-z]:[\\/]|__PROGRAMDATA__)/i;

/**
 * Splits a list of paths. Neither `ssh -G` nor {@link readConfigFiles} keeps the quotes around a path with spaces, so the longest text
 * that names a file counts as one path. Where none does, a path ends before the next one.
 * @param expand makes a path absolute
 */
export function splitPaths(value: string, expand: (path: string) => string): string[] {
  const words = value.split(' ');
  const joinPath = (start: number, end: number) => expand(words.slice(start, end).join(' '));
  // The index after the longest run of words from `start` that names an existing file; 0 if there is none.
  const findFileEnd = (start: number) =>
    words.findLastIndex((_, last) => last >= start && isFile(joinPath(start, last + 1))) + 1;
  const paths: string[] = [];
  for (let start = 0, end = 0; start < words.length; start = end) {
    const nextPathStart = words.findIndex(
      (word, index) => index > start && (PATH_START.test(word) || findFileEnd(index) > 0),
    );
    end = findFileEnd(start) || (nextPathStart < 0 ? words.length : nextPathStart);
    paths.push(joinPath(start, end));
  }
  return paths;
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
