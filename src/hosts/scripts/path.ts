/** Where scripts on hosts look for programs. */

/** The default PATH of systemd and sudo. All of these folders belong to root. */
const SYSTEM_FOLDERS = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** The folders that Ubuntu and NixOS add. They belong to root, too. */
const DISTRIBUTION_FOLDERS = '/snap/bin:/run/wrappers/bin:/run/current-system/sw/bin';

/** For scripts that are installed on a host. */
export const FIXED_PATH = `PATH=${SYSTEM_FOLDERS}; export PATH`;

/**
 * Gives a script a safe PATH; applied to every script that is sent to a host. The login's own PATH may contain folders
 * that other accounts can write to, so it is kept as LOGIN_PATH, which only locate.sh reads.
 */
export const withFixedPath = (script: string): string =>
  `export LOGIN_PATH="$PATH" PATH=${SYSTEM_FOLDERS}:${DISTRIBUTION_FOLDERS}; ${script}`;
