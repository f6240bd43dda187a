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
export function chooseEtcd(found: Discovery, wanted: MemberTarget): { member?: EtcdInstance; others: EtcdInstance[] } {
  const all = listInstances(found)
    .map((etcd) => ({ etcd, score: rankInstance(etcd, wanted) }))
    .sort((a, b) => b.score - a.score)
    .map(({ etcd }) => etcd);
  const [member] = all.filter((etcd) => !isOtherMember(etcd, wanted, all.length === 1));
  return { member, others: all.filter((etcd) => etcd !== member) };
}

/**
 * True if name, addresses and ports all differ from the target. A container, or the only etcd of a host, may be reached
 * through a published or forwarded port.
 */
function isOtherMember(etcd: EtcdInstance, wanted: MemberTarget, alone: boolean): boolean {
  const { process, manager, effective } = etcd;
  const known = getSetting(etcd, 'listen-client-urls') !== '' && effective.configFile?.broken === undefined;
  const contained = process?.container !== undefined || (manager !== undefined && STARTS_CONTAINER[manager.kind]);
  if ((wanted.clientUrl ?? wanted.peerUrl) === undefined || contained) return false;
  if (isUnused(etcd)) return true;
  if (!known) return false;
  return rateMatch(etcd, wanted) === 0 && !(alone && wanted.name.includes(':'));
}

/** The default service of a newly installed package: never configured, with the host's name and the usual ports. */
export const isUnused = ({ process, manager, effective: { settings } }: EtcdInstance): boolean =>
  process === undefined &&
  manager?.isIdle === true &&
  settings.every(({ flag, kind }) => !/-(?:client|peer)-urls$/.test(flag) || kind === 'default');

export const getSetting = ({ effective }: EtcdInstance, flag: string): string =>
  effective.settings.find((each) => each.flag === flag)?.value ?? '';

const rankInstance = (etcd: EtcdInstance, wanted: MemberTarget): number =>
  rateMatch(etcd, wanted) + (etcd.process ? 3 : 0) + (etcd.manager && !etcd.manager.isIdle ? 1 : 0);

/** Compares only name and addresses. */
function rateMatch(etcd: EtcdInstance, { name, clientUrl, peerUrl }: MemberTarget): number {
  const has = (url: string | undefined, ...flags: string[]) =>
    url !== undefined &&
    flags.some((flag) =>
      getSetting(etcd, flag)
        .split(',')
        .some((each) => isSameTarget(each, url)),
    );
  return (
    (getSetting(etcd, 'name') === name ? 8 : 0) +
    (has(clientUrl, 'advertise-client-urls', 'listen-client-urls') ? 6 : 0) +
    (has(peerUrl, 'initial-advertise-peer-urls', 'listen-peer-urls') ? 6 : 0) +
    // Members dialed by DNS name listen on an address.
    (has(parsePort(clientUrl), ...CLIENT_PORTS) || has(parsePort(peerUrl), 'listen-peer-urls') ? 4 : 0) +
    // Containers may publish another port.
    (etcd.manager?.container?.network?.ports.some(({ outside }) =>
      [clientUrl, peerUrl].some((url) => parsePort(url) === `:${outside}`),
    )
      ? 6
      : 0)
  );
}

/** The last two serve only HTTP, but users may dial them as client ports. */
const CLIENT_PORTS = ['listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls'];

/** @param b a URL, or only a port */
const isSameTarget = (a: string, b: string): boolean => {
  const bare = (url: string) => url.trim().replace(/^https?:\/\/|\/$/g, '');
  return bare(a) === bare(b) || parsePort(a) === b;
};

/** Returns ":2379" of a URL. */
export const parsePort = (url: string | undefined): string | undefined => /:\d+(?=\/?$)/.exec(url?.trim() ?? '')?.[0];

export function listInstances(found: Discovery): EtcdInstance[] {
  const running = found.processes.map((process) => ({ process, manager: findManager(process, found) }));
  const stopped = found.managers.filter((manager) => !running.some((each) => each.manager === manager));
  return [
    ...running.flatMap(({ process, manager }) => createInstance(found, manager, process)),
    ...stopped.flatMap((manager) => createInstance(found, manager)),
  ];
}

/** @returns none if the service manager does not start a member */
function createInstance(found: Discovery, manager?: EtcdService, running?: EtcdProcess): EtcdInstance[] {
  const { launch, container } = manager ?? {};
  const version = running?.version ?? guessImageVersion(launch?.image);
  const process = running && { ...running, version };
  const configFile = createConfigReader(found, manager, process);
  const args = launch && getEtcdArguments(launch.command);
  const onDisk = args && resolveSettings({ args, environment: launch.environment, configFile, version });
  // k0s computes etcd's arguments at each start.
  const whileStopped = manager?.kind === 'k0s' ? { settings: [], unknown: [] } : onDisk;
  const effective: EffectiveSettings | undefined = process
    ? resolveSettings({ ...locateSources(process, launch), configFile, version })
    : whileStopped;
  if (effective === undefined) return [];
  // If its environment is unreadable, a default may be overridden there.
  if (process?.isEnvironmentHidden && !manager && !effective.configFile)
    effective.settings = effective.settings.filter(({ kind }) => kind !== 'default');
  if (process && onDisk) effective.settings = markChangedSettings(effective, onDisk);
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
        const whole = resolvePath(path, manager, process);
        return { ...toHostPath(whole, mounts), inside: isContained ? whole : undefined };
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

/** systemd and OpenRC default to the root folder. Only root can read the working directory of other processes. */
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
  (found: Discovery, manager?: EtcdService, process?: EtcdProcess): LaunchInput['configFile'] =>
  (name) => {
    const whole = resolvePath(name, manager, process);
    const inside = process ? process.container && process.pid : manager?.kind === 'container' && manager.name;
    const { path } = toHostPath(whole, manager?.launch.mounts);
    const file = found.findText(whole, inside || undefined) ?? found.findText(path);
    return file && { ...file, path };
  };

/** Attributes arguments and variables of a process to the place where its service manager sets them. */
function locateSources(
  { argv, environment, isEnvironmentHidden }: EtcdProcess,
  launch?: LaunchConfig,
): Pick<LaunchInput, 'args' | 'environment'> {
  const left = launch ? (getEtcdArguments(launch.command) ?? []) : [];
  const args = argv.slice(1).map((value) => {
    const at = left.findIndex((each) => each.value === value);
    return { value, from: (at < 0 ? undefined : left.splice(at, 1)[0]?.from) ?? 'command line' };
  });
  const variables = launch?.environment ?? [];
  if (isEnvironmentHidden) return { args, environment: variables };
  // The process has one value per name; other values of its service manager are overridden.
  const seen = Object.entries(environment).flatMap(([name, value]) => {
    const same = variables.filter((each) => each.name === name);
    const own = same.findLast((each) => each.value === value);
    const hidden = own === undefined ? [] : same.slice(0, same.indexOf(own));
    return [...hidden, { name, value, from: own?.from ?? 'environment of the process' }];
  });
  return { args, environment: seen };
}

/** Marks settings that a restart would change. Values that only a shell can expand are not compared. */
function markChangedSettings({ settings }: EffectiveSettings, onDisk: EffectiveSettings): EffectiveSetting[] {
  return settings.map((setting) => {
    const now = onDisk.settings.find(({ flag }) => flag === setting.flag);
    const same = now === undefined || now.value === setting.value || /[$`]/.test(now.value);
    return same || (now.kind === 'default' && setting.kind === 'default')
      ? setting
      : { ...setting, onDisk: { value: now.value, from: now.from } };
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
  const named = (etcd: EtcdInstance, flag: string) =>
    etcd.effective.settings.find((each) => each.flag === flag && each.kind !== 'default');
  const [name, data] = [named(one, 'name'), named(one, 'data-dir')];
  return (
    (name !== undefined && name.value === named(other, 'name')?.value) ||
    (data !== undefined && one.locate(data.value).path === other.locate(getSetting(other, 'data-dir')).path) ||
    ports(one).some((port) => ports(other).includes(port))
  );
}
