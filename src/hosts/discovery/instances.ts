/** Finds the etcd instances of a host with their effective settings, and selects the requested member. */

import { posix } from 'node:path';
import type { EtcdProcess } from '../../base/facts.ts';
import type { EffectiveSetting } from '../../etcd/effective-settings.ts';
import { type EffectiveSettings, type LaunchInput, resolveSettings } from '../../etcd/effective-settings.ts';
import { getEtcdArguments, type LaunchConfig, type Mount, toHostPath } from '../../etcd/launch-config.ts';
import { guessImageVersion } from '../../etcd/next-start/describe.ts';
import type { Discovery, EtcdService } from './types.ts';

/** The label of an etcd that no service starts. */
export const BY_HAND = 'by hand';

const STARTS_CONTAINER: Record<EtcdService['kind'], boolean> = {
  systemd: false,
  openrc: false,
  k3s: false,
  k0s: false,
  'static-pod': true,
  container: true,
};

/** An etcd instance of a host, running or not. */
export interface EtcdInstance {
  process?: EtcdProcess;
  /** The service, pod or container that starts it. */
  manager?: EtcdService;
  /** "systemd: etcd.service", "by hand" */
  label: string;
  effective: EffectiveSettings;
  /** The account that starts it, if neither a process nor a service shows that. */
  user?: string | undefined;
  /** Finds a path of its settings on the host; unchanged if the working directory is unknown. */
  locate(path: string): FileLocation;
  /** Set in a container. `roots`: host folders that form its root, uppermost first. */
  container?: { name: string; mounts: readonly Mount[]; roots: readonly string[] };
}

export interface FileLocation {
  path: string;
  /** In a container: the path inside it, and the mounted host folder. */
  inside?: string;
  from?: string;
}

export interface MemberTarget {
  name: string;
  clientUrl?: string;
  peerUrl?: string;
}

/** Returns the requested member and all other instances. A stopped member may have left no trace. */
export function chooseEtcd(
  discovery: Discovery,
  wanted: MemberTarget,
): { member?: EtcdInstance; others: EtcdInstance[] } {
  const all = listInstances(discovery)
    .map((etcd) => ({ etcd, score: rankInstance(etcd, wanted) }))
    .sort((a, b) => b.score - a.score)
    .map(({ etcd }) => etcd);
  const [member] = all.filter((etcd) => !isOtherMember(etcd, wanted, all.length === 1));
  return { member, others: all.filter((etcd) => etcd !== member) };
}

/**
 * True if name, addresses and ports all differ from the target. A container, or the only etcd of a host, may be reached
 * through a published or forwarded port. Without URLs to compare, an instance may be the target. A package's unused
 * default service is told apart before the comparison, because its default name and ports could match by chance.
 */
function isOtherMember(etcd: EtcdInstance, wanted: MemberTarget, isOnlyInstance: boolean): boolean {
  const { process, manager, effective } = etcd;
  const hasKnownUrls = getSetting(etcd, 'listen-client-urls') !== '' && effective.configFile?.broken === undefined;
  const isInContainer = process?.container !== undefined || (manager !== undefined && STARTS_CONTAINER[manager.kind]);
  const hasWantedUrl = (wanted.clientUrl ?? wanted.peerUrl) !== undefined;
  if (!hasWantedUrl || isInContainer) return false;
  if (isUnused(etcd)) return true;
  if (!hasKnownUrls) return false;
  // Without a profile, a member is named after its endpoint, host:port.
  const mayBeForwarded = isOnlyInstance && wanted.name.includes(':');
  return rateMatch(etcd, wanted) === 0 && !mayBeForwarded;
}

/** The default service of a newly installed package: never configured, with the host's name and the usual ports. */
export const isUnused = ({ process, manager, effective: { settings } }: EtcdInstance): boolean =>
  process === undefined &&
  manager?.isIdle === true &&
  settings.every(({ flag, kind }) => !/-(?:client|peer)-urls$/.test(flag) || kind === 'default');

export const getSetting = ({ effective }: EtcdInstance, flag: string): string =>
  effective.settings.find((each) => each.flag === flag)?.value ?? '';

/** The match with the wanted member, plus a bonus for a running process and for a service that is in use. */
const rankInstance = (etcd: EtcdInstance, wanted: MemberTarget): number =>
  rateMatch(etcd, wanted) + (etcd.process ? 3 : 0) + (etcd.manager && !etcd.manager.isIdle ? 1 : 0);

/** Scores how well the instance's name, URLs and ports match the wanted member; 0 if nothing matches. */
function rateMatch(etcd: EtcdInstance, { name, clientUrl, peerUrl }: MemberTarget): number {
  const isInSettings = (urlOrPort: string | undefined, ...flags: string[]) =>
    urlOrPort !== undefined &&
    flags.some((flag) =>
      getSetting(etcd, flag)
        .split(',')
        .some((each) => isSameTarget(each, urlOrPort)),
    );
  const clientPort = parsePort(clientUrl);
  const peerPort = parsePort(peerUrl);
  const publishedPorts = etcd.manager?.container?.network?.ports.map(({ outside }) => `:${outside}`) ?? [];
  let score = 0;
  if (getSetting(etcd, 'name') === name) score += 8;
  if (isInSettings(clientUrl, 'advertise-client-urls', 'listen-client-urls')) score += 6;
  if (isInSettings(peerUrl, 'initial-advertise-peer-urls', 'listen-peer-urls')) score += 6;
  // A member that is dialed by DNS name listens on an address, so only the port can match.
  if (isInSettings(clientPort, ...CLIENT_PORTS) || isInSettings(peerPort, 'listen-peer-urls')) score += 4;
  // A container may publish another port than etcd listens on.
  if (publishedPorts.some((port) => port === clientPort || port === peerPort)) score += 6;
  return score;
}

/** Settings with ports that a user may give as the client port, although the last two serve only HTTP. */
const CLIENT_PORTS = ['listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls'];

/** @param wanted a URL, or only a port such as ":2379" */
const isSameTarget = (configuredUrl: string, wanted: string): boolean => {
  const bare = (url: string) => url.trim().replace(/^https?:\/\/|\/$/g, '');
  return bare(configuredUrl) === bare(wanted) || parsePort(configuredUrl) === wanted;
};

/** Returns ":2379" of a URL. */
export const parsePort = (url: string | undefined): string | undefined => /:\d+(?=\/?$)/.exec(url?.trim() ?? '')?.[0];

export function listInstances(discovery: Discovery): EtcdInstance[] {
  const running = discovery.processes.map((process) => ({ process, manager: findManager(process, discovery) }));
  const stopped = discovery.managers.filter((manager) => !running.some((each) => each.manager === manager));
  return [
    ...running.flatMap(({ process, manager }) => createInstance(discovery, manager, process)),
    ...stopped.flatMap((manager) => createInstance(discovery, manager)),
  ];
}

/** @returns none if the service manager does not start a member */
function createInstance(discovery: Discovery, manager?: EtcdService, running?: EtcdProcess): EtcdInstance[] {
  const { launch, container } = manager ?? {};
  const version = running?.version ?? guessImageVersion(launch?.image);
  const process = running && { ...running, version };
  const configFile = createConfigReader(discovery, manager, process);
  const args = launch && getEtcdArguments(launch.command);
  const settingsOnDisk = args && resolveSettings({ args, environment: launch.environment, configFile, version });
  // k0s computes etcd's arguments at each start.
  const stoppedSettings = manager?.kind === 'k0s' ? { settings: [], unknown: [] } : settingsOnDisk;
  const effective: EffectiveSettings | undefined = process
    ? resolveSettings({ ...locateSources(process, launch), configFile, version })
    : stoppedSettings;
  if (effective === undefined) return [];
  // If its environment is unreadable, a default may be overridden there. That does not apply if a service manager shows
  // the environment, or with a configuration file, which makes etcd ignore it.
  if (process?.isEnvironmentHidden && !manager && !effective.configFile)
    effective.settings = effective.settings.filter(({ kind }) => kind !== 'default');
  if (process && settingsOnDisk) effective.settings = markChangedSettings(effective, settingsOnDisk);
  for (const { name, from } of launch?.unexported ?? [])
    effective.unknown.push({ name, from: `${from}, without "export": etcd does not see it` });
  const mounts = launch?.mounts ?? [];
  const isContained = process ? process.container !== undefined : launch?.mounts !== undefined;
  return [
    {
      process,
      manager,
      label: manager?.label ?? (process?.container === undefined ? BY_HAND : 'a container'),
      effective,
      locate: (path) => {
        const absolutePath = resolvePath(path, manager, process);
        return { ...toHostPath(absolutePath, mounts), inside: isContained ? absolutePath : undefined };
      },
      container: isContained
        ? {
            name: container?.name ?? launch?.container?.name ?? manager?.name ?? '',
            mounts,
            roots: process ? [`/proc/${process.pid}/root`] : (container?.layers ?? []),
          }
        : undefined,
    },
  ];
}

/**
 * Makes a path absolute by etcd's working directory, which for a service is / by default. The path stays relative if
 * that directory is unknown: only root can read it for another user's process.
 */
function resolvePath(path: string, manager?: EtcdService, process?: EtcdProcess): string {
  const directory = process?.cwd ?? (manager ? manager.launch.workingDirectory || '/' : '');
  return directory.startsWith('/') || path.startsWith('/') ? posix.resolve(directory, path) : path;
}

function findManager({ pid, container, service, argv }: EtcdProcess, { managers }: Discovery): EtcdService | undefined {
  const byPid = managers.find(({ mainPid }) => mainPid === pid);
  if (byPid) return byPid;
  if (container !== undefined) {
    const byId = managers.find(({ kind, name }) => kind === 'container' && name === container);
    const pods = managers.filter(({ kind }) => kind === 'static-pod');
    return byId ?? pods.find(({ launch: { command } }) => hasSameArguments(command, argv)) ?? pods[0];
  }
  return managers.find(({ kind, name }) => !STARTS_CONTAINER[kind] && name === service);
}

function hasSameArguments(command: LaunchConfig['command'], argv: readonly string[]): boolean {
  const words = command.map(({ value }) => value);
  return words.slice(1).sort().join('\0') === argv.slice(1).sort().join('\0');
}

/** Reads configuration files and reports them by their host path. */
const createConfigReader =
  (discovery: Discovery, manager?: EtcdService, process?: EtcdProcess): LaunchInput['configFile'] =>
  (name) => {
    const absolutePath = resolvePath(name, manager, process);
    // The file of a containerized etcd is recorded under its process ID, or under its container's ID if it is stopped.
    const pidOrContainerId = process ? process.container && process.pid : manager?.kind === 'container' && manager.name;
    const { path } = toHostPath(absolutePath, manager?.launch.mounts);
    const file = discovery.findText(absolutePath, pidOrContainerId || undefined) ?? discovery.findText(path);
    return file && { ...file, path };
  };

/** Attributes arguments and variables of a process to the place where its service manager sets them. */
function locateSources(
  { argv, environment, isEnvironmentHidden }: EtcdProcess,
  launch?: LaunchConfig,
): Pick<LaunchInput, 'args' | 'environment'> {
  const unmatchedArguments = launch ? (getEtcdArguments(launch.command) ?? []) : [];
  const args = argv.slice(1).map((value) => {
    const at = unmatchedArguments.findIndex((each) => each.value === value);
    return { value, from: (at < 0 ? undefined : unmatchedArguments.splice(at, 1)[0]?.from) ?? 'command line' };
  });
  const variables = launch?.environment ?? [];
  if (isEnvironmentHidden) return { args, environment: variables };
  // A service may set a variable several times. The values before the one that the process has are kept, so that they
  // can be reported as overridden.
  const processVariables = Object.entries(environment).flatMap(([name, value]) => {
    const same = variables.filter((each) => each.name === name);
    const effectiveVariable = same.findLast((each) => each.value === value);
    const overriddenValues = effectiveVariable === undefined ? [] : same.slice(0, same.indexOf(effectiveVariable));
    return [...overriddenValues, { name, value, from: effectiveVariable?.from ?? 'environment of the process' }];
  });
  return { args, environment: processVariables };
}

/** Marks settings that a restart would change. Values that only a shell can expand are not compared. */
function markChangedSettings({ settings }: EffectiveSettings, settingsOnDisk: EffectiveSettings): EffectiveSetting[] {
  return settings.map((setting) => {
    const nextStart = settingsOnDisk.settings.find(({ flag }) => flag === setting.flag);
    if (nextStart === undefined || nextStart.value === setting.value) return setting;
    const needsShell = /[$`]/.test(nextStart.value);
    const areBothDefaults = nextStart.kind === 'default' && setting.kind === 'default';
    if (needsShell || areBothDefaults) return setting;
    return { ...setting, onDisk: { value: nextStart.value, from: nextStart.from } };
  });
}

/** Whether both claim the same name, data directory or host port. */
export function isConflicting(one: EtcdInstance, other: EtcdInstance): boolean {
  const ports = (etcd: EtcdInstance): string[] => {
    const network = etcd.manager?.container?.network;
    if (network) return network.ports.map(({ outside }) => `:${outside}`);
    const urls = ['listen-client-urls', 'listen-peer-urls'].flatMap((flag) => getSetting(etcd, flag).split(','));
    return urls.flatMap((url) => parsePort(url) ?? []);
  };
  const findExplicit = (etcd: EtcdInstance, flag: string) =>
    etcd.effective.settings.find((each) => each.flag === flag && each.kind !== 'default');
  const [name, data] = [findExplicit(one, 'name'), findExplicit(one, 'data-dir')];
  return (
    (name !== undefined && name.value === findExplicit(other, 'name')?.value) ||
    (data !== undefined && one.locate(data.value).path === other.locate(getSetting(other, 'data-dir')).path) ||
    ports(one).some((port) => ports(other).includes(port))
  );
}
