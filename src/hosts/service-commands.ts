/** Commands for hosts, as a user would type them. */
import type { HostFacts, Privilege } from '../base/facts.ts';
import { quote, quotePath } from '../base/quote.ts';
import { isPowerShell, quoteForPowerShell } from '../base/system.ts';
import type { SshSettings } from '../profile/schema.ts';

/** A member or a client's host, as the profile has it. */
export interface HostLogin {
  address: string;
  ssh: SshSettings;
}

/**
 * One line to paste on this computer, which runs the commands on the host and stops at the first that fails. They get a
 * terminal, where sudo can ask for its password, so do not redirect their input or output.
 * @param access the host's facts or transport, if it was reached
 */
export function formatOnHost(
  { address, ssh }: HostLogin,
  commands: readonly string[],
  access?: Pick<HostFacts, 'isThisComputer'>,
): string {
  const script = commands.join(' && ');
  if (access?.isThisComputer) return script;
  const words = ['ssh', '-t', ...listRouteOptions(ssh)];
  if (ssh.port !== undefined) words.push('-p', String(ssh.port));
  const host = ssh.host ?? address;
  words.push(quote(ssh.user === undefined ? host : `${ssh.user}@${host}`), quoteScript(script));
  return words.join(' ');
}

const PRINTF_ESCAPES: Readonly<Record<string, string>> = { '"': '\\042', "'": '\\047', '%': '%%', '\\': '\\\\' };

/**
 * Quotes a script as an argument of ssh. Windows PowerShell 5.1 drops double quotes from a program's arguments, so
 * there the quotes are written as escapes, which printf restores on the host. A script of several lines is always
 * quoted for a POSIX shell, because it becomes part of a shell script.
 */
function quoteScript(script: string): string {
  if (!isPowerShell() || script.includes('\n') || !/["']/.test(script)) return quote(script);
  const format = script.replace(/["'%\\]/g, (character) => PRINTF_ESCAPES[character] ?? character);
  return quoteForPowerShell(`printf '${format}' | sh`);
}

/** Formats `[user@]host[:port]`, as etcd-wizard's option `--ssh` takes it. */
export function formatLogin({ address, ssh: { user, host = address, port } }: HostLogin): string {
  const name = host.includes(':') && port !== undefined ? `[${host}]` : host;
  return `${user === undefined ? '' : `${user}@`}${name}${port === undefined ? '' : `:${port}`}`;
}

/** The key and the jump host, quoted, as both ssh and scp take them. */
export function listRouteOptions({ identityFile, jump }: SshSettings): string[] {
  const words: string[] = [];
  if (identityFile !== undefined) words.push('-i', quotePath(identityFile));
  if (jump !== undefined) words.push('-J', quote(jump));
  return words;
}

/** Prefixes each command with sudo or doas, unless the login is root already. */
export function toRootCommands(
  { privilege }: { privilege: Privilege | undefined },
  commands: readonly string[],
): string[] {
  if (privilege === 'root') return [...commands];
  const tool = privilege === 'doas' ? 'doas' : 'sudo';
  return commands.map((command) => `${tool} ${command}`);
}

/** The command with which root lets a user become root, by the distribution's own tools. */
export function getRootAccessCommand(manager: HostFacts['package']['manager'], user: string): string {
  if (manager === 'apk') return `apk add doas && echo ${quote(`permit nopass ${user} as root`)} >>/etc/doas.conf`;
  // After a plain `su`, /usr/sbin is not on the PATH.
  return manager === 'dnf'
    ? `dnf install sudo && /usr/sbin/usermod -aG wheel ${quote(user)}`
    : `apt-get install sudo && /usr/sbin/usermod -aG sudo ${quote(user)}`;
}
