/** Plans as runs carry them out: one of each kind of step. */

import type { HostFacts } from '../../../src/base/facts.ts';
import type { CaSource } from '../../../src/ca/types.ts';
import type { Operation } from '../../../src/engine/options.ts';
import { createMemberChange, createMemberUpdate } from '../../../src/features/members/operation.ts';
import { planUninstall } from '../../../src/features/uninstall/plan.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { changed, everyHost, planOperation } from '../../features/plans.ts';
import { ca, planOf } from '../../plan/external-ca.ts';
import {
  externalCa,
  factsOf,
  healthyWorld,
  newWorld,
  on,
  packageDefault,
  readyFacts,
  type World,
} from '../../plan/fixtures.ts';
import { adoptedWorld, podWorld } from '../../plan/worlds.ts';
import type { Run } from './recorded-run.ts';

const replay = ({ input }: World, more: Partial<Run> = {}): Run => ({
  plan: planCluster(input),
  profile: input.profile,
  facts: input.facts,
  ...more,
  more: { takeOver: input.takeOver, ...more.more },
});
const operate = (world: World, operation: Operation, more: Partial<Run> = {}): Run =>
  replay(world, { plan: planOperation(world, operation), ...more, more: { operation } });

const without = (manager: HostFacts['package']['manager']) => (facts: HostFacts) => {
  delete facts.etcd;
  facts.package = { manager, candidate: '3.5.36-1', name: 'etcd-server' };
  facts.etcdUser = false;
  if (manager === 'apk') facts.init = 'openrc';
};
const byHand = on('pi2', ({ files }) => {
  const conf = files['/etc/etcd/etcd.conf'];
  if (conf) conf.content = `${conf.content}ETCD_SNAPSHOT_COUNT="7"\n`;
  Object.assign(files['/etc/systemd/system/etcd.service'] ?? {}, { mode: 0o666, owner: 'pi' });
});
const takeOver = (world: World) => {
  world.input.takeOver = ['pi1'];
  const facts = factsOf(world, 'pi1');
  facts.etcdProcesses = [packageDefault({ keyCount: 7 })];
  facts.dataDirs['/var/lib/etcd/homelab'] = { path: '/var/lib/etcd/homelab', exists: true, hasWal: true, empty: false };
};
const ONE = { hosts: [{ name: 'pi1', address: '10.0.11.1' }] };
const CHANGE = { command: 'etcd-wizard member', formerUrls: [] };

function join(): Run {
  const world = healthyWorld();
  const { input } = world;
  const host = { ...input.profile.hosts[0], name: 'pi4', address: '10.0.41.1', dnsNames: [] };
  input.profile = { ...input.profile, hosts: [...input.profile.hosts, host] as typeof input.profile.hosts };
  input.facts.push(readyFacts(input.profile, 'pi4'));
  return operate(world, createMemberChange({ ...CHANGE, joins: ['pi4'] }), {
    members: ['pi1', 'pi2', 'pi3', 'pi4 new'],
  });
}

/** The leader leaves. */
function leave(): Run {
  const world = healthyWorld();
  const { observed, profile } = world.input;
  for (const [index, member] of observed?.members.entries() ?? []) member.id = String(index + 1);
  const [retires] = profile.hosts.splice(0, 1);
  const [facts] = world.input.facts.splice(0, 1);
  if (retires && facts) world.input.leavingHost = { host: retires, facts };
  const request = { ...CHANGE, leavingId: '1', leavingServes: true, retires };
  return operate(world, createMemberChange(request), { members: ['pi1', 'pi2', 'pi3'] });
}

export const RUNS: Readonly<Record<string, () => Run>> = {
  'a new cluster': () => replay(newWorld()),
  'a new cluster from Debian’s packages': () => replay(changed(newWorld(ONE), everyHost(without('apt')))),
  'a new cluster on Alpine': () => replay(changed(newWorld(ONE), everyHost(without('apk')))),
  'new members in static pods': () => replay(podWorld(ONE)),
  'a host that is taken over': () => replay(changed(newWorld(ONE), takeOver)),
  'a host that is taken over, which fails': () => replay(changed(newWorld(ONE), takeOver), { fails: 'move aside' }),
  'requests for another CA': () => {
    const world = newWorld({ ...ONE, ca });
    const source = { inspect: async () => externalCa() } as Partial<CaSource> as CaSource;
    return replay(world, { plan: planOf(world), more: { source } });
  },
  'adopted members': () => replay(adoptedWorld({ service: 'etcd3', user: 'root' })),
  'a host that was changed by hand': () => replay(changed(healthyWorld(), byHand)),
  'files that cannot be written': () => replay(changed(healthyWorld(), byHand), { fails: 'install files' }),
  'a member more': join,
  'a member less': leave,
  'another peer port': () =>
    operate(
      changed(healthyWorld(), ({ input }) => Object.assign(input.profile.etcd, { peerPort: 2390 })),
      createMemberUpdate(CHANGE),
    ),
  'limited clients': () => {
    const access = [{ prefix: '/service/', may: 'write' }];
    return replay(
      newWorld({ ...ONE, certificates: { clients: [{ commonName: 'root' }, { commonName: 'app', access }] } }),
    );
  },
  'an end': () => {
    const { input } = healthyWorld(ONE);
    const replace = (cluster: Parameters<typeof planUninstall>[0]) =>
      planUninstall(cluster, { installedOn: ['pi1'], removesPackages: true });
    return replay({ input, serial: 0 }, { plan: planCluster(input, { replace }) });
  },
};
