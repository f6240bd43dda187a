/** The etcd of a k0s controller. k0s passes its settings as arguments, so they are known only while it runs. */

import { posix } from 'node:path';
import type { HostReport } from '../facts.ts';
import { parseUnitProperties } from '../facts-parse.ts';
import { readFlag } from '../facts-system.ts';
import type { Discovery, EtcdService } from './types.ts';
import { readUnitState } from './unit-state.ts';

const SERVICE_NAME = 'k0scontroller';

export function addK0sController(discovery: Discovery, { records }: HostReport): Discovery {
  // The discovery script prints this record only on a k0s controller: its init system and etcd's data directory.
  const [init, dataDir] = records.find(({ key }) => key === 'k0s')?.fields ?? [];
  if (dataDir === undefined) return discovery;
  const usesOpenrc = init === 'openrc';
  const unit = parseUnitProperties(records).find(({ Id }) => Id === `${SERVICE_NAME}.service`);
  const etcd = discovery.processes.find(({ argv }) => readFlag(argv, 'data-dir') === posix.resolve('/', dataDir));
  const service: EtcdService = {
    kind: 'k0s',
    usesOpenrc,
    label: `k0s: ${SERVICE_NAME}`,
    name: SERVICE_NAME,
    launch: { command: [], environment: [], logFiles: usesOpenrc ? ['/var/log/k0s.log'] : [] },
    ...(unit ? readUnitState(unit) : { state: '', isActive: etcd !== undefined }),
    // Even a disabled controller is a member, because it has etcd's data.
    isIdle: false,
    mainPid: etcd?.pid,
  };
  return { ...discovery, managers: [...discovery.managers, service] };
}
