/** The etcd of K3s, which runs within its process, and of RKE2, which runs as a static pod. Both write its configuration file. */

import { posix } from 'node:path';
import type { EtcdProcess, HostFacts } from '../../base/facts.ts';
import type { LaunchConfig } from '../../etcd/launch-config.ts';
import { RANCHER_TITLES, type Rancher } from '../../etcd/rancher.ts';
import type { HostReport } from '../facts.ts';
import { parseUnitProperties } from '../facts-parse.ts';
import type { SettingsFile } from '../facts-system.ts';
import type { Discovery, EtcdService } from './types.ts';
import { readUnitState } from './unit-state.ts';

export function addRancherServers(given: Discovery, { records, facts }: HostReport): Discovery {
  let found = given;
  for (const { fields } of records.filter(({ key }) => key === 'rancher')) {
    const [program, name = '', init, folder = '', pid, path] = fields;
    const dataDir = posix.resolve('/', folder);
    const config = found.findText(`${dataDir}/server/db/etcd/config`);
    if (config === undefined || (program !== 'k3s' && program !== 'rke2')) continue;
    const unit = parseUnitProperties(records).find(({ Id }) => Id === `${name}.service`);
    const rancher: Rancher = { program, ...(path && { path }), dataDir, usesOpenrc: init === 'openrc' };
    const service = describeServer(rancher, name, config);
    if (unit !== undefined) Object.assign(service, readUnitState(unit));
    if (program === 'rke2') found = addRke2(found, service, config);
    else found = addK3s(found, service, config, hasOpenPort(config, facts) ? Number(pid) : 0);
  }
  return found;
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
  return { kind: 'k3s', rancher, label, name, launch, state: '', isIdle: false, isActive: false };
}

/** A K3s that keeps crashing has a process for seconds at a time, and no etcd in it. */
function hasOpenPort({ text }: SettingsFile, { listeners }: HostFacts): boolean {
  const port = Number(/^listen-peer-urls:.*:(\d+)/m.exec(text)?.[1] ?? 2380);
  return listeners.some((each) => each.port === port);
}

/** @param pid 0 if its etcd does not run */
function addK3s(found: Discovery, service: EtcdService, config: SettingsFile, pid: number): Discovery {
  if (!pid) return { ...found, managers: [service, ...found.managers] };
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
  const managers = [{ ...service, isActive: true, mainPid: pid }, ...found.managers];
  return { ...found, managers, processes: [...found.processes, process] };
}

/** The pod outlives a stopped service, and rke2-killall.sh removes its manifest. */
function addRke2(found: Discovery, service: EtcdService, config: SettingsFile): Discovery {
  const isOwn = (word: string): boolean => word === listArguments(config)[1];
  const pod = found.managers.find(({ launch }) => launch.command.some(({ value }) => isOwn(value)));
  const mainPid = found.processes.find(({ argv }) => argv.some(isOwn))?.pid;
  const own = { ...service, mainPid, launch: pod?.launch ?? service.launch };
  // While RKE2 runs, only the pod shows why etcd does not.
  if (pod !== undefined && service.isActive)
    Object.assign(own, { state: pod.state, exitCode: pod.exitCode, restarts: pod.restarts });
  return { ...found, managers: [own, ...found.managers.filter((each) => each !== pod)] };
}
