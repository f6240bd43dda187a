/**
 * Adds the etcd of K3s and RKE2 to a host's discovery. K3s runs etcd inside its own process, and RKE2 runs it as a
 * static pod. Both write a configuration file for it, from which its settings are read.
 */

import { posix } from 'node:path';
import type { EtcdProcess, HostFacts } from '../../base/facts.ts';
import type { LaunchConfig } from '../../etcd/launch-config.ts';
import { RANCHER_TITLES, type Rancher } from '../../etcd/rancher.ts';
import type { HostReport } from '../facts.ts';
import { parseUnitProperties } from '../facts-parse.ts';
import type { SettingsFile } from '../facts-system.ts';
import type { Discovery, EtcdService } from './types.ts';
import { readUnitState } from './unit-state.ts';

export function addRancherServers(initialDiscovery: Discovery, { records, facts }: HostReport): Discovery {
  let discovery = initialDiscovery;
  for (const { fields } of records.filter(({ key }) => key === 'rancher')) {
    // The program, its service's name, the init system, the data directory, the process ID and the program's path.
    const [program, name = '', init, folder = '', pid, path] = fields;
    const dataDir = posix.resolve('/', folder);
    const config = discovery.findText(`${dataDir}/server/db/etcd/config`);
    if (config === undefined || (program !== 'k3s' && program !== 'rke2')) continue;
    const unit = parseUnitProperties(records).find(({ Id }) => Id === `${name}.service`);
    const rancher: Rancher = { program, ...(path && { path }), dataDir, usesOpenrc: init === 'openrc' };
    const service = describeServer(rancher, name, config);
    if (unit !== undefined) Object.assign(service, readUnitState(unit));
    if (program === 'rke2') discovery = addRke2(discovery, service, config);
    else discovery = addK3s(discovery, service, config, hasOpenPort(config, facts) ? Number(pid) : 0);
  }
  return discovery;
}

const listArguments = ({ path }: SettingsFile): string[] => ['etcd', `--config-file=${path}`];

function describeServer(rancher: Rancher, name: string, config: SettingsFile): EtcdService {
  const title = RANCHER_TITLES[rancher.program];
  const launch: LaunchConfig = {
    command: listArguments(config).map((value) => ({ value, from: title })),
    environment: [],
    logFiles: rancher.usesOpenrc ? [`/var/log/${name}.log`] : [],
    user: 'root',
  };
  const label = `${title}: ${name}`;
  // The kind 'k3s' stands for RKE2 too; `rancher.program` tells them apart.
  return { kind: 'k3s', rancher, label, name, launch, state: '', isIdle: false, isActive: false };
}

/**
 * Whether etcd's peer port is open. A process alone proves nothing: a K3s that keeps crashing has one for seconds at a
 * time, without etcd.
 */
function hasOpenPort({ text }: SettingsFile, { listeners }: HostFacts): boolean {
  const port = Number(/^listen-peer-urls:.*:(\d+)/m.exec(text)?.[1] ?? 2380);
  return listeners.some((each) => each.port === port);
}

/** @param pid 0 if its etcd does not run */
function addK3s(discovery: Discovery, service: EtcdService, config: SettingsFile, pid: number): Discovery {
  if (!pid) return { ...discovery, managers: [service, ...discovery.managers] };
  const process: EtcdProcess = {
    pid,
    user: 'root',
    uid: 0,
    cwd: '/',
    argv: listArguments(config),
    environment: {},
    // K3s writes the file just before it starts etcd.
    startedAt: config.modifiedAt,
  };
  const managers = [{ ...service, isActive: true, mainPid: pid }, ...discovery.managers];
  return { ...discovery, managers, processes: [...discovery.processes, process] };
}

/**
 * Merges RKE2's service with its static pod. Either may exist alone: the pod outlives a stopped service, and
 * rke2-killall.sh removes its manifest.
 */
function addRke2(discovery: Discovery, service: EtcdService, config: SettingsFile): Discovery {
  const isConfigArgument = (word: string): boolean => word === listArguments(config)[1];
  const pod = discovery.managers.find(({ launch }) => launch.command.some(({ value }) => isConfigArgument(value)));
  const mainPid = discovery.processes.find(({ argv }) => argv.some(isConfigArgument))?.pid;
  const rke2Service = { ...service, mainPid, launch: pod?.launch ?? service.launch };
  // While RKE2 runs, only the pod shows why etcd does not.
  if (pod !== undefined && service.isActive)
    Object.assign(rke2Service, { state: pod.state, exitCode: pod.exitCode, restarts: pod.restarts });
  return { ...discovery, managers: [rke2Service, ...discovery.managers.filter((each) => each !== pod)] };
}
