/** Works out how etcd would start from the files that are on its host now. */

import { posix } from 'node:path';
import type { EtcdProcess, LaunchText, ProgramFact } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { type EffectiveSetting, resolveSettings, type SourcedValue } from '../effective-settings.ts';
import { getEtcdArguments, type LaunchConfig, toHostPath } from '../launch-config.ts';
import { getChangeKind, isPathSetting } from './guarded-settings.ts';
import { listRefusals, type Refusal } from './refusals.ts';

/** How etcd would start next. Each `from` is a file and line. */
export interface NextStart {
  /** The settings of ./guarded-settings.ts, including defaults. Paths are those of the host. */
  settings: Pick<EffectiveSetting, 'flag' | 'value' | 'from' | 'kind'>[];
  /** A setting that is absent here may still be set. */
  isIncomplete: boolean;
  /**
   * A command that does not show etcd's arguments, such as a wrapper script, and environment files that were not read.
   */
  unread?: SourcedValue[];
  /** The command, or the image. `version` is absent if the program could not be asked. */
  program: SourcedValue & { version?: string | undefined };
  user?: SourcedValue | undefined;
  refusals: Refusal[];
  /** The file that was modified last. It is blamed for a setting that is gone. */
  latestFile: string;
}

/**
 * A state that is acceptable after a start: the running one, or one that the plan intends. Absent fields are not
 * compared.
 */
export interface ExpectedStart {
  /** By flag; paths are those of the host. A flag that is absent is not set. */
  settings?: Readonly<Record<string, string>> | undefined;
  /** `settings` is incomplete, so an absent flag is unknown rather than unset. */
  isPartial?: true;
  version?: string | undefined;
  /** The account's name and its numeric ID. */
  user?: readonly string[] | undefined;
}

export interface LaunchSources {
  /** The command and environment, parsed from `files`. */
  launch: LaunchConfig;
  /** The unit and its drop-ins, the service script and its settings, or the manifest. */
  files: readonly string[];
  readText(path: string): LaunchText | undefined;
  programs: readonly ProgramFact[];
}

/** Reads the version from an image's tag, including tags such as `etcd-v3.5.9`, which a profile may not name. */
export const guessImageVersion = (image = ''): string | undefined =>
  /[:-]v?(\d+\.\d+\.\d+)(?:-\d+)?(?:@|$)/.exec(image)?.[1];

export const dropLineNumber = (from: string): string => from.replace(/:\d+$/, '');

export const listValues = ({ settings }: NextStart): Record<string, string> =>
  Object.fromEntries(settings.map(({ flag, value }) => [flag, value]));

/** A wrapper script is assumed to pass its environment on to etcd. */
export function describeNextStart({ launch, files, readText, programs }: LaunchSources): NextStart {
  const args = getEtcdArguments(launch.command);
  // A unit that runs "docker start" has no command of its own.
  const [firstWord = { value: launch.container?.tool ?? '', from: files.at(-1) ?? '' }] = launch.command;
  // True if everything after the command's first word is an argument of etcd.
  const runsEtcdDirectly = args?.length === launch.command.length - 1;
  const programFact = programs.find(({ path }) =>
    launch.command.some(({ value }) => value.split(/[\s"']/).includes(path)),
  );
  const version = launch.image === undefined ? programFact?.version : guessImageVersion(launch.image);
  const locate = (path: string): string => locatePath(path, launch);
  const { environment } = launch;
  const readConfig = (path: string) => readText(locate(path));
  const effective = resolveSettings({ args: args ?? [], environment, version, configFile: readConfig });

  const configFile = effective.configFile && locate(effective.configFile.value);
  const paths = [...files, ...environment.map(({ from }) => dropLineNumber(from)), configFile ?? []].flat();
  const sourceFiles = paths.flatMap((path) => readText(path) ?? []);
  const unread = [...(args === undefined ? [firstWord] : []), ...(launch.unreadFiles ?? [])];
  // With a configuration file, etcd ignores whatever a shell adds.
  const mayHaveMoreSettings = launch.isIncomplete === true || !runsEtcdDirectly || unread.length > 0;
  const isIncomplete =
    sourceFiles.some((each) => each.isIncomplete) || (configFile === undefined && mayHaveMoreSettings);
  // A wrapper may correct any variable, so no refusal of etcd is certain.
  const refusals = args === undefined ? [] : listRefusals(effective, { version, isIncomplete });
  if (launch.refusal) refusals.unshift({ reason: launch.refusal.value, from: launch.refusal.from });
  if (programFact?.exists === false)
    refusals.unshift({ reason: t`${programFact.path} does not exist`, from: firstWord.from });

  const latestFile =
    sourceFiles.toSorted((a, b) => (a.modifiedAt ?? 0) - (b.modifiedAt ?? 0)).at(-1)?.path ?? firstWord.from;
  // The account is not known behind a wrapper, with systemd's DynamicUser=, in a container (which has `mounts`), or if
  // its name has a variable.
  const isUserKnown =
    runsEtcdDirectly && !launch.dynamicUser && launch.mounts === undefined && !launch.user?.includes('$');
  return {
    settings: effective.settings
      .filter(({ flag }) => getChangeKind(flag) !== undefined)
      .map(({ flag, value, from, kind }) => ({ flag, value: isPathSetting(flag) ? locate(value) : value, from, kind })),
    isIncomplete,
    ...(unread.length > 0 && { unread }),
    program: { value: launch.image ?? programFact?.path ?? firstWord.value, from: firstWord.from, version },
    user: isUserKnown ? { value: launch.user || 'root', from: launch.userFrom ?? latestFile } : undefined,
    refusals,
    latestFile,
  };
}

/** Reads one setting of the next start, even one that is not guarded. @returns undefined if the files do not set it */
export function readNextSetting(
  flag: string,
  { launch, readText }: Pick<LaunchSources, 'launch' | 'readText'>,
  version: string | undefined,
): string | undefined {
  const { settings } = resolveSettings({
    args: getEtcdArguments(launch.command) ?? [],
    environment: launch.environment,
    version,
    configFile: (path) => readText(locatePath(path, launch)),
  });
  return settings.find((each) => each.flag === flag)?.value;
}

/** Start times are known to about a second, and file times in whole seconds. */
const TIME_TOLERANCE_MS = 2000;

/** Whether the file was modified after the process started. Also true if either time is unknown. */
export const isChangedSince = (
  file: { modifiedAt?: number | undefined } | undefined,
  process: { startedAt?: number | undefined } | undefined,
): boolean =>
  file !== undefined && (file.modifiedAt ?? Number.POSITIVE_INFINITY) > (process?.startedAt ?? 0) + TIME_TOLERANCE_MS;

/** Describes the running etcd. Its settings are unknown if its configuration file has changed since the start. */
export function describeRunning(
  process: EtcdProcess,
  { readText, mounts }: Pick<LaunchSources, 'readText'> & Pick<LaunchConfig, 'mounts'>,
): ExpectedStart {
  const { argv, environment, version, user, uid, cwd, isEnvironmentHidden } = process;
  const locate = (path: string): string => locatePath(path, { workingDirectory: cwd, mounts });
  const { settings, configFile } = resolveSettings({
    args: argv.slice(1).map((value) => ({ value, from: '' })),
    environment: Object.entries(environment).map(([name, value]) => ({ name, value, from: '' })),
    configFile: (path) => readText(locate(path)),
    version,
  });
  const isUnknown = configFile
    ? configFile.broken !== undefined || isChangedSince(configFile, process)
    : isEnvironmentHidden;
  const values = settings.map(({ flag, value }) => [flag, isPathSetting(flag) ? locate(value) : value]);
  return { settings: isUnknown ? undefined : Object.fromEntries(values), version, user: [user, String(uid)] };
}

/**
 * Resolves a path in etcd's settings to a path on the host. An unmounted container path gets a prefix, so that it
 * equals no host path.
 */
export function locatePath(path: string, launch: Pick<LaunchConfig, 'workingDirectory' | 'mounts'>): string {
  // A path with a shell variable or a command substitution cannot be resolved.
  if (path === '' || /[$`]/.test(path)) return path;
  const absolutePath = posix.resolve('/', launch.workingDirectory ?? '', path);
  if (launch.mounts === undefined) return absolutePath;
  const onHost = toHostPath(absolutePath, launch.mounts);
  const isMounted = onHost.from !== undefined;
  return isMounted ? onHost.path : `container:${absolutePath}`;
}

export interface NextStartEvidence {
  next: NextStart;
  /** Other manifests of the same pod, any of which the kubelet may start. */
  copies?: NextStart[];
  running?: ExpectedStart | undefined;
  /**
   * The files that determine the next start: the unit, its drop-ins and environment files, the service script, or the
   * manifest.
   */
  files: { path: string; modifiedAt?: number | undefined }[];
}
