/** When the members restart with a low snapshot-count before an upgrade to 3.6. */
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { newWorld, on, stopsOf } from './fixtures.ts';
import { etcd } from './preflight-cases.ts';
import {
  allowing,
  build,
  type Change,
  CONF,
  created,
  down,
  edited,
  everywhere,
  fresh,
  hostsOf,
  rewritten,
  type Scenes,
} from './scenes.ts';

const UNIT = '/etc/systemd/system/etcd.service';

const onPackage = (make: Scenes[string][0] = newWorld): Scenes[string] => [
  make,
  everywhere((facts) => Object.assign(facts, etcd('3.5.36'), { package: { manager: 'apt', installed: '3.5.36-1' } })),
  created,
  everywhere(({ etcdProcesses }) => Object.assign(etcdProcesses[0] ?? {}, { exe: '/usr/bin/etcd', version: '3.5.36' })),
];
const newPackage: Change[] = [
  everywhere((facts) => Object.assign(facts.package, { candidate: '3.6.17-1' })),
  allowing({ packages: 'upgrade' }),
];
const toArchive = edited({
  etcd: { install: 'archive', archives: [{ arch: 'arm64', path: './etcd-v3.6.17-linux-arm64.tar.gz' }] },
});

it.each<[string, Scenes[string], restarts: number]>([
  ['a new package', [...onPackage(), ...newPackage], 3],
  ['an archive in place of the package', [...onPackage(), toArchive], 3],
  ['two members, which would have an outage', [...onPackage(fresh(hostsOf(2))), ...newPackage], 0],
  ['a stopped member', [...onPackage(), ...newPackage, down('pi2')], 0],
  ['a host that would start 3.6 already', [...onPackage(), ...newPackage, on('pi2', etcd('3.6.17'))], 0],
  ['an edited configuration', [...onPackage(), ...newPackage, rewritten('pi2', CONF, /$/, 'ETCD_DEBUG=1\n')], 0],
  ['an edited unit', [...onPackage(), toArchive, rewritten('pi2', UNIT, '/usr/bin/etcd', '/opt/etcd')], 0],
])('plans the restarts before the Raft snapshot for %s', (_, scene, restarts) => {
  const plan = planCluster(build(scene).input);
  expect(stopsOf(plan)).toBe('');
  const snapshotAt = plan.actions.findIndex(({ kind }) => kind === 'raft-snapshot');
  expect(snapshotAt).toBe(restarts);
  for (const action of plan.actions.slice(0, snapshotAt))
    expect(action).toMatchObject({ kind: 'restart', snapshotCount: 1000 });
});
