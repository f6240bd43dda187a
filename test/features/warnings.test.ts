/** What operations tell before they begin, and what they would do. */
import { expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import type { Remediation } from '../../src/doctor/fix/remediation.ts';
import { NOTIFY, SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import { DRILL } from '../../src/features/drill/plan.ts';
import { createFix } from '../../src/features/replay/repair.ts';
import { RESTART } from '../../src/features/restart/run.ts';
import { createRestore, type RestoreRequest } from '../../src/features/snapshots/restore/operation.ts';
import { planUninstall } from '../../src/features/uninstall/plan.ts';
import type { OperationPlan } from '../../src/plan/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { formatPlan } from '../../src/plan/render.ts';
import type { Plan } from '../../src/plan/types.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import {
  carryOut,
  DAY,
  healthyWorld,
  newWorld,
  observe,
  on,
  readyFacts,
  rootFile,
  stopMember,
  type World,
} from '../plan/fixtures.ts';
import { adoptedWorld, podWorld, runPods } from '../plan/worlds.ts';
import { planMembers, planMemberUpdate, planOperation } from './plans.ts';
import { RESTORE } from './snapshots/restore/request.ts';

type Change = (world: World) => unknown;
const changed = (world: World, ...changes: Change[]): World => {
  for (const change of changes) change(world);
  return world;
};
const hosts = (count: number) => ({
  hosts: [1, 2, 3].slice(0, count).map((n) => ({ name: `pi${n}`, address: `10.0.${n}1.1` })),
});
const off = (name: string) => (world: World) => {
  world.input.facts = world.input.facts.filter(({ host }) => host !== name);
  world.input.unreachable = [{ host: name, reason: 'It timed out.', next: [] }];
};
const everyHost = (change: (facts: HostFacts) => unknown) => (world: World) => world.input.facts.forEach(change);
const old = everyHost((facts) => (facts.etcd = { path: '/usr/bin/etcd', version: '3.4.23' }));
const faulty = everyHost((facts) => {
  facts.etcd = { path: '/usr/bin/etcd', version: '3.6.3' };
  for (const process of facts.etcdProcesses) process.version = '3.6.3';
});
const stopAll: Change = (world) => {
  for (const { host } of world.input.facts) stopMember(world, host);
};

const end = (world: World, removesPackages = false, installedOn = ['pi1', 'pi2']): Plan =>
  planCluster(world.input, { replace: (cluster) => planUninstall(cluster, { installedOn, removesPackages }) });
const restore = (world: World, more: Partial<RestoreRequest> = {}): Plan =>
  planOperation(world, createRestore({ ...RESTORE, isNamed: true, ...more }));
const run = (world: World, plan: OperationPlan): Plan =>
  planOperation(world, { command: 'etcd-wizard drill homelab', allowed: { postpones: true }, plan });
const fix = (world: World, remediation: Partial<Remediation>): Plan =>
  planOperation(
    world,
    createFix('homelab', { remediation: { clocks: [], effective: {}, closed: [], restarts: [], ...remediation } }),
  );
const skewed = (name: string, skewMs: number) => on(name, ({ clock }) => (clock.skewMs = skewMs));

/** @param joins the fourth host becomes a member, in the place of one that leaves if that is named */
function change(world: World, leavingId?: string, more: object = {}): Plan {
  const { input } = world;
  const host = { ...input.profile.hosts[0], name: 'pi4', address: '10.0.41.1', dnsNames: [] };
  const stay = input.profile.hosts.filter(({ name }) => name !== leavingId);
  input.profile = { ...input.profile, hosts: [...stay, host] as typeof input.profile.hosts };
  input.facts = [...input.facts.filter((facts) => facts.host !== leavingId), readyFacts(input.profile, 'pi4')];
  return planMembers(world, { joins: 'pi4', ...(leavingId && { leavingId }), ...more });
}

/** An earlier run was interrupted after it had announced the fourth host. */
const announced =
  (name: string, isLearner: boolean): Change =>
  ({ input: { observed } }) =>
    observed?.members.push({ id: '44', name, isLearner, peerUrls: ['https://10.0.41.1:2380'], clientUrls: [] });
const release = everyHost(({ files }) => {
  const current = '/usr/local/lib/etcd-wizard/current';
  for (const path of [current, '/usr/local/bin/etcd'])
    files[path] = rootFile(path, undefined, { target: `${current}/etcd` });
});
function joinKubernetes({ files }: HostFacts): void {
  files[NODE_CONFIG] = rootFile(NODE_CONFIG);
  delete files['/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf'];
}
function pods(): World {
  const world = podWorld(hosts(1));
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  runPods(world);
  observe(world);
  return world;
}
const packaged = everyHost((facts) => Object.assign(facts.package, { manager: 'apt', installed: '3.5.16-4' }));

const PLANS: Readonly<Record<string, () => Plan>> = {
  'an end that leaves packages': () => end(healthyWorld()),
  'an end while a host is off': () => end(changed(healthyWorld(), off('pi3')), true),
  'an end of members that do not run': () => end(changed(healthyWorld(), stopAll), true),
  'an end that removes packages': () => end(changed(healthyWorld(), packaged), true),
  'an end that leaves a release': () => end(changed(healthyWorld(), release)),
  'an end that removes a release': () => end(changed(healthyWorld(hosts(1)), release), true),
  'an end of hosts that work by themselves': () =>
    end(
      changed(
        healthyWorld(hosts(1)),
        everyHost(({ files }) => {
          for (const { settings } of [SNAPSHOTS, NOTIFY]) files[settings] = rootFile(settings, 'folder=/srv/saved\n');
        }),
      ),
    ),
  'an end of static pods': () => end(pods()),
  'an end of control planes': () => end(changed(pods(), everyHost(joinKubernetes))),
  'an end where nothing is': () => end(newWorld(), true, []),
  'an end of adopted members': () => end(adoptedWorld({ service: 'etcd3' })),
  'an end without root rights': () => end(changed(healthyWorld(), on('pi1', { privilege: 'none' }))),
  'an end where no host answers': () => end(changed(healthyWorld(hosts(1)), off('pi1'))),
  'a restore over a cluster that works': () => restore(healthyWorld(), { isNamed: false }),
  'a restore of data that is older': () => restore(healthyWorld(), { present: 1300 }),
  'a restore of the newest data': () => restore(healthyWorld(), { present: 1234 }),
  'a restore under Kubernetes': () => restore(healthyWorld(), { kubernetes: true }),
  'a restore under Kubernetes with an old etcd': () => restore(changed(healthyWorld(), old), { kubernetes: true }),
  'a restore of members that do not run': () => restore(changed(healthyWorld(), stopAll)),
  'a restore on new hosts': () => restore(newWorld()),
  'a drill of two members': () => run(healthyWorld(hosts(2)), DRILL),
  'a drill of one member': () => run(healthyWorld(hosts(1)), DRILL),
  'a drill without a quorum': () => run(changed(healthyWorld(), stopAll), DRILL),
  'a drill of hosts that save snapshots': () => run(healthyWorld({ snapshots: {} }), DRILL),
  'a restart of one member': () => run(healthyWorld(hosts(1)), RESTART),
  'a restart before the first start': () => run(newWorld(), RESTART),
  'a restart while a host does not answer': () => run(changed(healthyWorld(), off('pi3')), RESTART),
  'a drill while a host does not answer': () => run(changed(healthyWorld(), off('pi3')), DRILL),
  'a clock behind': () => fix(changed(healthyWorld(), skewed('pi2', -90_000)), { clocks: ['pi2'] }),
  'a clock ahead': () => fix(changed(healthyWorld(), skewed('pi2', 2000)), { clocks: ['pi2'] }),
  'folders that are closed': () =>
    fix(healthyWorld(), {
      closed: ['/', '/etc', '/var/lib', '/home', '/srv', '/etc/etcd'].map((path) => ({ host: 'pi2', path })),
    }),
  'a member in the place of one that works': () => change(healthyWorld(), 'pi3', { leavingServes: true }),
  'a member in the place of one whose host is off': () =>
    change(healthyWorld(), 'pi3', { retires: { name: 'pi3', address: '10.0.31.1' } }),
  'a new member while members run a faulty release': () => change(changed(healthyWorld(), faulty)),
  'a new member that was announced before': () => change(changed(healthyWorld(), announced('', true))),
  'a new member that follows already': () => change(changed(healthyWorld(), announced('pi4', true))),
  'a new member that has its vote already': () => change(changed(healthyWorld(), announced('pi4', false))),
  'a new member beside adopted ones': () => change(adoptedWorld()),
  'another peer port': () =>
    planMemberUpdate(changed(healthyWorld(), ({ input }) => Object.assign(input.profile.etcd, { peerPort: 2390 }))),
  'another peer port and other certificates': () =>
    planMemberUpdate(
      changed(healthyWorld(), ({ input }) => {
        Object.assign(input.profile.etcd, { peerPort: 2390 });
        input.now += 1700 * DAY;
      }),
    ),
  'one that leaves while another is off': () => {
    const world = healthyWorld();
    world.input.profile.hosts.splice(2);
    world.input.facts.splice(2);
    return planMembers(world, { leavingId: 'pi3', leavingServes: true, skipped: ['pi2'] });
  },
};

// After a change of words: npx vitest run test/features/warnings.test.ts -u
it('operations tell what the file has', async () => {
  const texts = Object.entries(PLANS).map(([title, make]) => [`=== ${title}`, ...formatPlan(make()), ''].join('\n'));
  await expect(texts.join('\n')).toMatchFileSnapshot('warnings.txt');
});
