/** Where scripts on hosts look for programs. */

/** The default of systemd and sudo, followed by the folders that Ubuntu and NixOS add. All of them belong to root. */
const SYSTEM_FOLDERS = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const DISTRIBUTION_FOLDERS = '/snap/bin:/run/wrappers/bin:/run/current-system/sw/bin';

/** For scripts that are installed on a host. */
export const FIXED_PATH = `PATH=${SYSTEM_FOLDERS}; export PATH`;

/**
 * Transports apply this to every script. A login's PATH may contain folders that other accounts can write to, so only `locate` reads it.
 */
export const withFixedPath = (script: string): string =>
  `export LOGIN_PATH="$PATH" PATH=${SYSTEM_FOLDERS}:${DISTRIBUTION_FOLDERS}; ${script}`;
