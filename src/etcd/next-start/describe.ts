/** Works out how etcd would start from the files that are on its host now. */

import { posix } from 'node:path';
import type { EtcdProcess, LaunchText, ProgramFact } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { type EffectiveSetting, resolveSettings, type SourcedValue } from '../effective-settings.ts';
import { getEtcdArguments, type LaunchConfig, toHostPath } from '../launch-config.ts';
import { getChangeKind, isPathSetting } from './guarded-settings.ts';
import { listRefusals, type Refusal } from './refusals.ts';

/** Plain data. Each `from` is a file and line. */
export interface NextStart {
  /** Only the guarded ones, with defaults. Paths are those of the host. */
  settings: Pick<EffectiveSetting, 'flag' | 'value' | 'from' | 'kind'>[];
  /** A setting that is absent here may still be set. */
  isIncomplete: boolean;
  /** A command that does not show etcd's arguments, such as a wrapper script, and environment files that were not read. */
  unread?: SourcedValue[];
  /** The command, or the image. `version` is absent if the program could not be asked. */
  program: SourcedValue & { version?: string | undefined };
  user?: SourcedValue | undefined;
  refusals: Refusal[];
  /** The file that was modified last. It is blamed for a setting that is gone. */
  latestFile: string;
}

/** A state of the member that a start may lead to. It says nothing of the parts that it leaves out. */
export interface ExpectedStart {
  /** By flag; paths are those of the host. A flag that is absent is not set. */
  settings?: Readonly<Record<string, string>> | undefined;
  /** A flag that is absent is unknown instead. */
  isPartial?: true;
  version?: string | undefined;
  /** Its name and its numeric ID. */
  user?: readonly string[] | undefined;
}

export interface LaunchSources {
  launch: LaunchConfig;
  /** The unit and its drop-ins, the service script and its settings, or the manifest. */
  files: readonly string[];
  readText(path: string): LaunchText | undefined;
  programs: readonly ProgramFact[];
}

/** Also from tags such as `etcd-v3.5.9`, which a profile may not name. */
export const guessImageVersion = (image = ''): string | undefined =>
  /[:-]v?(\d+\.\d+\.\d+)(?:-\d+)?(?:@|$)/.exec(image)?.[1];

export const dropLineNumber = (from: string): string => from.replace(/:\d+$/, '');

export const listValues = ({ settings }: NextStart): Record<string, string> =>
  Object.fromEntries(settings.map(({ flag, value }) => [flag, value]));

/** A wrapper script is assumed to pass its environment on to etcd. */
export function describeNextStart({ launch, files, readText, programs }: LaunchSources): NextStart {
  const args = getEtcdArguments(launch.command);
  // A unit that runs "docker start" has no command of its own.
  const [first = { value: launch.container?.tool ?? '', from: files.at(-1) ?? '' }] = launch.command;
  const isDirect = args?.length === launch.command.length - 1;
  const fact = programs.find(({ path }) => launch.command.some(({ value }) => value.split(/[\s"']/).includes(path)));
  const version = launch.image === undefined ? fact?.version : guessImageVersion(launch.image);
  const locate = (path: string): string => locatePath(path, launch);
  const { environment } = launch;
  const readConfig = (path: string) => readText(locate(path));
  const effective = resolveSettings({ args: args ?? [], environment, version, configFile: readConfig });

  const configFile = effective.configFile && locate(effective.configFile.value);
  const paths = [...files, ...environment.map(({ from }) => dropLineNumber(from)), configFile ?? []].flat();
  const texts = paths.flatMap((path) => readText(path) ?? []);
  const unread = [...(args === undefined ? [first] : []), ...(launch.unreadFiles ?? [])];
  // With a configuration file, etcd ignores whatever a shell adds.
  const isIncomplete =
    texts.some((each) => each.isIncomplete) ||
    (configFile === undefined && (launch.isIncomplete === true || !isDirect || unread.length > 0));
  // A wrapper may correct any variable, so no refusal of etcd is certain.
  const refusals = args === undefined ? [] : listRefusals(effective, { version, isIncomplete });
  if (launch.refusal) refusals.unshift({ reason: launch.refusal.value, from: launch.refusal.from });
  if (fact?.exists === false) refusals.unshift({ reason: t`${fact.path} does not exist`, from: first.from });

  const latestFile = texts.toSorted((a, b) => (a.modifiedAt ?? 0) - (b.modifiedAt ?? 0)).at(-1)?.path ?? first.from;
  const hasOwnUser = isDirect && !launch.dynamicUser && launch.mounts === undefined && !launch.user?.includes('$');
  return {
    settings: effective.settings
      .filter(({ flag }) => getChangeKind(flag) !== undefined)
      .map(({ flag, value, from, kind }) => ({ flag, value: isPathSetting(flag) ? locate(value) : value, from, kind })),
    isIncomplete,
    ...(unread.length > 0 && { unread }),
    program: { value: launch.image ?? fact?.path ?? first.value, from: first.from, version },
    user: hasOwnUser ? { value: launch.user || 'root', from: launch.userFrom ?? latestFile } : undefined,
    refusals,
    latestFile,
  };
}

/** For a setting that is not guarded. @returns undefined if the files do not set it */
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
const CLOCK_MS = 2000;

/** True also if either time is unknown. */
export const isChangedSince = (
  file: { modifiedAt?: number | undefined } | undefined,
  process: { startedAt?: number | undefined } | undefined,
): boolean =>
  file !== undefined && (file.modifiedAt ?? Number.POSITIVE_INFINITY) > (process?.startedAt ?? 0) + CLOCK_MS;

/** A configuration file that has changed since the start does not show what runs. */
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

/** A container's path that is not mounted gets a prefix, so that it equals no path of the host. */
export function locatePath(path: string, launch: Pick<LaunchConfig, 'workingDirectory' | 'mounts'>): string {
  if (path === '' || /[$`]/.test(path)) return path;
  const whole = posix.resolve('/', launch.workingDirectory ?? '', path);
  if (launch.mounts === undefined) return whole;
  const onHost = toHostPath(whole, launch.mounts);
  return onHost.from === undefined ? `container:${whole}` : onHost.path;
}

export interface NextStartEvidence {
  next: NextStart;
  /** Other manifests of the same pod, any of which the kubelet may start. */
  copies?: NextStart[];
  running?: ExpectedStart | undefined;
  /** What decides it: the unit, its drop-ins and environment files, the service script, or the manifest. */
  files: { path: string; modifiedAt?: number | undefined }[];
}
