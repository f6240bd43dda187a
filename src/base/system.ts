/** What differs between the systems on which the wizard itself runs. Hosts always run Linux. */

import { homedir, userInfo } from 'node:os';
import { t } from './language.ts';
import { quote } from './quote.ts';

export const isWindows = (): boolean => process.platform === 'win32';

/** Whether commands are printed for PowerShell. Git Bash sets MSYSTEM or SHELL; PowerShell and cmd.exe set neither. */
export const isPowerShell = (environment: NodeJS.ProcessEnv = process.env): boolean =>
  isWindows() && environment.MSYSTEM === undefined && environment.SHELL === undefined;

/** Quotes a word for PowerShell, which also treats typographic quotes as quotes. */
export const quoteForPowerShell = (word: string): string => `'${word.replace(/['‘’‚‛]/g, '$&$&')}'`;

/**
 * Whether other users may read or write a file with that mode. Windows has no mode bits (Node reports 666 for every
 * file) and relies on the permissions of the user's folder.
 */
export const isOpenToOthers = (mode: number): boolean => !isWindows() && (mode & 0o077) !== 0;

/** Lines of a text that programs or editors of this computer wrote: Windows ends them with CR LF. */
export const splitLines = (text: string): string[] => text.split(/\r?\n/);

/** The command that shows which address this computer has for a name. */
export const formatLookup = (name: string): string =>
  process.platform === 'linux' ? `getent hosts ${quote(name)}` : `ping ${quote(name)}`;

/**
 * Advice for an unreachable host, on macOS only. Since macOS 15, a terminal without the Local Network permission fails
 * as if the host were off.
 */
export const listMissingPermissions = (): string[] =>
  process.platform === 'darwin'
    ? [
        t`Allow your terminal in System Settings → Privacy & Security → Local Network, or use Apple’s Terminal. Without this permission, macOS blocks access to all hosts on your network.`,
      ]
    : [];

/**
 * A hint for a user who started the wizard with sudo and misses the saved clusters. They are in the home folder, which
 * sudo usually changes to root's.
 */
export function describeSudo({ SUDO_USER: user }: NodeJS.ProcessEnv): string | undefined {
  // Undefined unless sudo made another user root, and also changed the home folder to root's.
  if (!user || user === 'root' || process.getuid?.() !== 0 || homedir() !== userInfo().homedir) return undefined;
  return t`With sudo, you see only the clusters of root. To see those of ${user}, start without sudo.`;
}
