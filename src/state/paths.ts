/** Where this program keeps its files on the computer that runs it (the "controller"), by the XDG specification. */
import { homedir } from 'node:os';
import { isAbsolute, join, sep } from 'node:path';

export interface ControllerPaths {
  /** Profiles. */
  config: string;
  /** One folder for each cluster, and the wizard's own known_hosts. */
  state: string;
  cache: string;
  knownHosts: string;
}

/**
 * Expands `~` as a shell does. Shells leave it alone in `--option=~/file`, and nothing expands what is typed on a
 * screen.
 */
export const expandHome = (path: string, home = homedir()): string =>
  path === '~' || path.startsWith('~/') || path.startsWith(`~${sep}`) ? join(home, path.slice(2)) : path;

/** @param environment usually `process.env`; relative XDG values are ignored, as the specification asks. */
export function controllerPaths(environment: Readonly<Record<string, string | undefined>>): ControllerPaths {
  const home = environment.HOME || homedir();
  const resolveFolder = (variable: string, fallback: string) => {
    const value = environment[variable];
    return join(value !== undefined && isAbsolute(value) ? value : join(home, fallback), 'etcd-wizard');
  };
  const state = resolveFolder('XDG_STATE_HOME', '.local/state');
  return {
    config: resolveFolder('XDG_CONFIG_HOME', '.config'),
    state,
    cache: resolveFolder('XDG_CACHE_HOME', '.cache'),
    knownHosts: join(state, 'known_hosts'),
  };
}
