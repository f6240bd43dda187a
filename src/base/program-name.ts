import { quote } from './quote.ts';
import { isPowerShell, isWindows, quoteForPowerShell } from './system.ts';

const matchCommands = (names: string) => new RegExp(`(?<![\\w./\\\\-])etcd-wizard (?=(?:${names})\\b|--)`, 'g');

let command = matchCommands('[a-z]+');
let executable: string | undefined;

/** Distinguishes command lines from sentences that mention the program. Until then any word counts as a command. */
export function setCommandNames(names: readonly string[]): void {
  command = matchCommands(names.join('|'));
}

/** For the single executable, which may have any path and name. @param name as the user typed it */
export function setExecutable(name: string): void {
  executable = name;
}

/** `npm start` does not put `etcd-wizard` on the PATH; without --silent npm would add its own lines to the output. */
function getProgramName(environment: NodeJS.ProcessEnv): string {
  if (executable !== undefined) {
    if (!isPowerShell(environment)) return quote(executable);
    return /^[\w.:\\-]+$/.test(executable) ? executable : `& ${quoteForPowerShell(executable)}`;
  }
  const { npm_lifecycle_event: event, npm_package_name: name } = environment;
  if (event !== 'start' || name !== 'etcd-wizard') return 'etcd-wizard';
  // PowerShell's own `npm` is a script, which it may refuse to run and which loses the "--" (npm/cli#4903).
  return isWindows() ? 'npm.cmd start --silent --' : 'npm start --silent --';
}

/** Rewrites this program's commands in a text to the form that the user can type. */
export const nameProgram = (text: string, environment: NodeJS.ProcessEnv = process.env): string =>
  (isPowerShell(environment) ? text.replace(EVALUATION, '$1 | Out-String | Invoke-Expression') : text).replace(
    command,
    () => `${getProgramName(environment)} `,
  );

/** The command of this program that a text is, or ends with after a colon. @param text from {@link nameProgram} */
export function findOwnCommand(text: string): string | undefined {
  const at = text.lastIndexOf(`${getProgramName(process.env)} `);
  return at >= 0 && /(?:^|[:：]) *$/.test(text.slice(0, at)) ? text.slice(at) : undefined;
}

/** On Windows, this program and ssh run in PowerShell. Other commands, and scripts with comments, are for a host's shell. */
export function runsInPowerShell(text: string): boolean {
  if (!isPowerShell() || /\n| #/.test(text)) return false;
  return text.startsWith('ssh ') || findOwnCommand(text) === text;
}

const EVALUATION = /eval "\$\((etcd-wizard [^"]+)\)"/g;
