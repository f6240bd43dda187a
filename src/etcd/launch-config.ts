/** How a unit, service script, manifest or container starts etcd, in a common form. */

import { splitShellWords } from '../base/shell-words.ts';
import type { SourcedValue } from './effective-settings.ts';
import { parseEnvironmentFile } from './environment-file.ts';

export interface LaunchConfig {
  /** Program and arguments, with variables expanded. */
  command: SourcedValue[];
  environment: (SourcedValue & { name: string })[];
  /** OpenRC: ETCD_ variables that are not exported, so that etcd does not see them. */
  unexported?: (SourcedValue & { name: string })[];
  /** In a container: USER or USER:GROUP. */
  user?: string;
  /** The numeric groups of a pod, separated by commas. */
  groups?: string;
  /** File and line that set the user. */
  userFrom?: string;
  /** systemd allocates a user for each start. */
  dynamicUser?: boolean;
  /** AmbientCapabilities of the unit; they may allow reading other users' files. */
  capabilities?: string;
  workingDirectory?: string;
  logFiles: string[];
  /** Only in a container: its mounted folders and files, longest path first. */
  mounts?: readonly Mount[];
  image?: string;
  /** Container that a `docker run` or `docker start` command names. */
  container?: { tool: string; name: string };
  /** A shell runs before etcd, and may add settings that are not listed here. */
  isIncomplete?: true;
  /** Environment files that may exist and were not read, each with the line that names it. */
  unreadFiles?: SourcedValue[];
  /** Why the service manager would refuse to start it. */
  refusal?: SourcedValue;
}

/** The `from` of the variables that systemd gives every service. It is the command that shows them. */
export const MANAGER_ENVIRONMENT = 'systemctl show-environment';

export interface Mount {
  containerPath: string;
  hostPath: string;
}

/** Parses an environment file. Each variable's source is the last line that sets it. */
export function parseVariables(text: string, path: string): LaunchConfig['environment'] {
  const nameOfEachLine = text.split('\n').map((line) => /^\s*([^=]*?)\s*=/.exec(line)?.[1]);
  return Object.entries(parseEnvironmentFile(text)).map(([name, value]) => ({
    name,
    value,
    from: `${path}:${nameOfEachLine.lastIndexOf(name) + 1 || 1}`,
  }));
}

/** The etcd program or image, with any path, version or package suffix. */
export const ETCD_PROGRAM = /^(?:.*\/)?etcd(?:-server|-member|-wrapper|-?v?\d[\w.-]*)?(?:[:@][\w.:-]+)?$/;
/**
 * A client's argument that looks like etcd's program, with the word after it: a host and its port, a host such as `etcd1.lan`,
 * or the library `etcd3gw`.
 */
const NAMESAKE = /^\S+[: ]\d{4,5}(?: |$)|^etcd-?\d\w*(?: (?!--\w)|\.[a-z])/;
const SHELL = /^(?:.*\/)?(?:ba|da|a|k|z)?sh$/;

/** Returns the words that a shell runs, as in `sh -c "exec etcd …"`; any other command as it is. */
export function unwrapShell(command: readonly SourcedValue[]): readonly SourcedValue[] {
  const scriptFlagIndex = command.findIndex(({ value }) => /^-[a-z]*c$/.test(value));
  const script = command[scriptFlagIndex + 1];
  if (!SHELL.test(command[0]?.value ?? '') || scriptFlagIndex < 1 || script === undefined) return command;
  const words = splitShellWords(script.value, () => undefined).map((value) => ({ value, from: script.from }));
  return unwrapShell(words[0]?.value === 'exec' ? words.slice(1) : words);
}

/**
 * Returns etcd's arguments from a command, which may be wrapped: `sh -c "exec etcd …"`, `env A=b etcd …`, `docker run …
 * image etcd …`.
 * @returns undefined if the command does not run etcd
 */
export function getEtcdArguments(wrapped: readonly SourcedValue[]): SourcedValue[] | undefined {
  const command = unwrapShell(wrapped);
  // A word can look like the program and be a flag's value, as in "--data-dir /var/lib/etcd" or "-u etcd".
  const isFlagValue = (word: string, index: number): boolean => {
    const previous = command[index - 1]?.value ?? '';
    const awaitsValue = /^-(?!-$)[^=]*$/.test(previous) && !DOCKER_SWITCH.test(previous);
    // After a short flag, only the bare word "etcd" is taken for its value: "-d IMAGE" names the image.
    return awaitsValue && (word === 'etcd' || /^--\w/.test(previous));
  };
  const isNamesake = (word: string, index: number) => NAMESAKE.test(`${word} ${command[index + 1]?.value ?? ''}`);
  // The last match counts, because an image named etcd precedes its program.
  const programIndex = command.findLastIndex(
    ({ value }, index) =>
      !value.startsWith('-') &&
      ETCD_PROGRAM.test(value) &&
      (index === 0 || !(isNamesake(value, index) || isFlagValue(value, index))),
  );
  const words = programIndex < 0 ? undefined : command.slice(programIndex + 1);
  return words === undefined || isProxy(words[0]?.value) ? undefined : words;
}

/** Flags of docker and podman that take no value. */
const DOCKER_SWITCH = /^--(?:rm|detach|init|interactive|tty|privileged|read-only|replace|no-healthcheck|publish-all)$/;

/** etcd's proxies use the same program but are not members. */
export const isProxy = (word = ''): boolean => word === 'gateway' || word === 'grpc-proxy';

/** Reads a field of parsed YAML or JSON. */
export const getField = (value: unknown, key: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[key] : undefined;
export const toArray = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
export const toText = (value: unknown): string =>
  typeof value === 'string' || typeof value === 'number' ? String(value) : '';

/** Removes trailing slashes and what is no path: a named volume, a folder in memory. */
export const normalizeMounts = (mounts: readonly Mount[]): Mount[] =>
  mounts
    .map(({ containerPath, hostPath }) => ({
      containerPath: containerPath.replace(/(.)\/+$/, '$1'),
      hostPath: hostPath.replace(/(.)\/+$/, '$1'),
    }))
    .filter(({ containerPath, hostPath }) => containerPath.startsWith('/') && hostPath.startsWith('/'))
    .sort((a, b) => b.containerPath.length - a.containerPath.length);

/** Converts a container's path to the host's, if it is mounted. `from`: the mounted folder or file. */
export function toHostPath(path: string, mounts: readonly Mount[] = []): { path: string; from?: string } {
  const mount = mounts.find(({ containerPath }) => path === containerPath || path.startsWith(`${containerPath}/`));
  return mount ? { path: mount.hostPath + path.slice(mount.containerPath.length), from: mount.hostPath } : { path };
}

/** Wrapper programs; the image tells what they start. */
const LAUNCHERS =
  /^(?:.*\/)?(?:tini|dumb-init|docker-init|catatonit|su-exec|gosu|env|[\w.-]*(?:entrypoint|start|run)[\w.-]*)$/;

/** Whether a container runs etcd itself, not an exporter, browser, backup or `pause`. */
export function runsEtcd(command: readonly string[], image: string): boolean {
  if (getEtcdArguments(command.map((value) => ({ value, from: '' }))) !== undefined) return true;
  return ETCD_PROGRAM.test(image) && LAUNCHERS.test(command[0] ?? '') && !command.some((word) => SHELL.test(word));
}
