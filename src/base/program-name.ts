/**
 * Messages write this program's commands as `etcd-wizard …`, but the user may have started it with `npm start` or as a
 * renamed executable. This file rewrites such commands so that they can be pasted, also into PowerShell.
 */

import { quote } from './quote.ts';
import { isPowerShell, isWindows, quoteForPowerShell } from './system.ts';

/** Matches `etcd-wizard ` before one of these subcommands or a flag, but not at the end of a path or a longer name. */
const buildCommandPattern = (names: string) => new RegExp(`(?<![\\w./\\\\-])etcd-wizard (?=(?:${names})\\b|--)`, 'g');

let commandPattern = buildCommandPattern('[a-z]+');
let executable: string | undefined;

/**
 * Registers the subcommands, so that a sentence that only mentions the program is not rewritten. Before this call, any
 * word counts as a subcommand.
 */
export function setCommandNames(names: readonly string[]): void {
  commandPattern = buildCommandPattern(names.join('|'));
}

/** Registers the name of the single-file executable, as the user typed it. That file may have any path and name. */
export function setExecutable(name: string): void {
  executable = name;
}

/**
 * What the user types to start this program. `npm start` does not put `etcd-wizard` on the PATH, and without --silent
 * npm would add its own lines to the output.
 */
function getProgramName(environment: NodeJS.ProcessEnv): string {
  if (executable !== undefined) {
    if (!isPowerShell(environment)) return quote(executable);
    // PowerShell runs a quoted path only with the call operator "&".
    return /^[\w.:\\-]+$/.test(executable) ? executable : `& ${quoteForPowerShell(executable)}`;
  }
  const { npm_lifecycle_event: event, npm_package_name: name } = environment;
  const isNpmStart = event === 'start' && name === 'etcd-wizard';
  if (!isNpmStart) return 'etcd-wizard';
  // PowerShell's own `npm` is a script, which it may refuse to run and which loses the "--" (npm/cli#4903).
  return isWindows() ? 'npm.cmd start --silent --' : 'npm start --silent --';
}

/** Rewrites this program's commands in a text to the form that the user can type. */
export function nameProgram(text: string, environment: NodeJS.ProcessEnv = process.env): string {
  const textForShell = isPowerShell(environment)
    ? text.replace(SHELL_EVAL, '$1 | Out-String | Invoke-Expression')
    : text;
  return textForShell.replace(commandPattern, () => `${getProgramName(environment)} `);
}

/**
 * Finds a command of this program that is the whole text, or that ends the text after a colon.
 * @param text from {@link nameProgram}
 */
export function findOwnCommand(text: string): string | undefined {
  const at = text.lastIndexOf(`${getProgramName(process.env)} `);
  return at >= 0 && /(?:^|[:：]) *$/.test(text.slice(0, at)) ? text.slice(at) : undefined;
}

/**
 * Whether a printed command is meant for PowerShell. On Windows, that holds for this program and ssh. Other commands,
 * and scripts with several lines or comments, are for a host's shell.
 */
export function runsInPowerShell(text: string): boolean {
  if (!isPowerShell() || /\n| #/.test(text)) return false;
  return text.startsWith('ssh ') || findOwnCommand(text) === text;
}

/** `eval "$(etcd-wizard …)"`, for which PowerShell needs another syntax. */
const SHELL_EVAL = /eval "\$\((etcd-wizard [^"]+)\)"/g;
