/** Findings for rarer states of CAs and hosts, with their whole texts. */
import { expect, it } from 'vitest';
import { stop } from '../../src/plan/finding.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import { changed, planMembers } from '../features/plans.ts';
import {
  factsOf,
  fakeCa,
  healthyWorld,
  newWorld,
  observe,
  on,
  rootFile,
  stopMember,
  stopsOf,
  type World,
} from './fixtures.ts';
import { adoptedWorld, podWorld } from './worlds.ts';

const plan = (...given: Parameters<typeof changed>) => planCluster(changed(...given).input);

const loseKeys = ({ input: { state } }: World) => {
  for (const anchor of ['client', 'peer'] as const)
    state.ca[anchor] = { certificatePem: fakeCa(anchor), hasKey: false };
};
const recover = ({ input: { state } }: World) => (state.adopted = {});
const takeOver = ({ input }: World) => (input.takeOver = ['pi1']);
/** pi1 has a member of the cluster "attic". */
const withAttic = (runs: boolean) => (world: World) => {
  const attic = healthyWorld({ name: 'attic' });
  if (!runs) stopMember(attic, 'pi1');
  const { files, etcdProcesses } = factsOf(attic, 'pi1');
  const conf = '/etc/etcd/etcd.conf';
  Object.assign(factsOf(world, 'pi1'), { files: { [conf]: files[conf] }, etcdProcesses });
};
const runRelease = (version: string) => (world: World) => {
  for (const { etcdProcesses } of world.input.facts) for (const process of etcdProcesses) process.version = version;
};
const lose = (world: World) => {
  stopMember(world, 'pi3');
  for (const folder of Object.values(factsOf(world, 'pi3').dataDirs))
    Object.assign(folder, { hasWal: false, empty: true });
};
const LEAVES = { leavingId: 'pi3' };
const retires = newWorld().input.profile.hosts[2];
const LIMITED = { certificates: { clients: [{ commonName: 'root' }, { commonName: 'app', access: [] }] } };
const withMember = (index: number, more: object) => (world: World) =>
  Object.assign(world.input.observed?.members[index] ?? {}, more);
const failArchive = ({ input }: World) => {
  const finding = stop('archive', ['pi1'], { what: 'It could not be downloaded.', why: 'Why.', remedy: ['Do this.'] });
  input.archives = { found: {}, findings: [finding] };
};
const ARCHIVE = { etcd: { install: 'archive', version: '3.5.36' } };

/** Ids of the findings that are compared. */
it.each<[string, ids: string, () => Plan]>([
  ['an adopted CA without its key', 'ca-key-missing', () => plan(adoptedWorld(), loseKeys)],
  ['a recovered profile without keys', 'ca-key-missing', () => plan(healthyWorld(), loseKeys, recover)],
  [
    'the files of another cluster that may be replaced',
    'other-cluster',
    () => plan(newWorld(), withAttic(false), takeOver),
  ],
  [
    'limited clients on a release that does not keep to the limits',
    'users-on',
    () =>
      plan(newWorld(LIMITED), ({ input }) =>
        input.facts.map(({ etcd }) => Object.assign(etcd ?? {}, { version: '3.5.16' })),
      ),
  ],
  [
    'a member that leaves while its host and another one are off',
    'member-change former-host-off members-off',
    () =>
      planMembers(
        changed(healthyWorld(), ({ input }) => input.profile.hosts.splice(1)),
        { ...LEAVES, retires, skipped: ['pi2'] },
      ),
  ],
  [
    'a member that is replaced although it works',
    'member-change replaces-healthy',
    () => planMembers(healthyWorld(), { ...LEAVES, joins: ['pi3'], leavingServes: true }),
  ],
  [
    'a change of members on a faulty release that was there before',
    'release-breaks-members',
    () =>
      planMembers(changed(healthyWorld({ etcd: { install: 'present' } }), lose, runRelease('3.6.2')), {
        ...LEAVES,
        joins: ['pi3'],
      }),
  ],
  [
    'a new member for adopted ones without TLS',
    'adopted-first',
    () => planMembers(adoptedWorld(), { leavingId: '3', joins: ['pi3'] }),
  ],
  [
    'a new member for a control plane',
    'control-plane-members',
    () => {
      const world = adoptedWorld();
      for (const member of Object.values(world.input.state.adopted ?? {})) member.isControlPlane = true;
      for (const { files } of world.input.facts.slice(0, 2)) files[NODE_CONFIG] = rootFile(NODE_CONFIG);
      return planMembers(world, { leavingId: '3', joins: ['pi3'] });
    },
  ],
  [
    'a learner whose data is gone',
    'wal-lost',
    () => plan(healthyWorld(), lose, observe, withMember(2, { isLearner: true, clientUrls: ['a'] })),
  ],
  [
    'a member without a name that another run may have added',
    'member-surplus',
    () => {
      const world = healthyWorld();
      world.input.observed?.members.push({
        id: '255',
        name: '',
        peerUrls: ['https://pi9:2380'],
        clientUrls: [],
        isLearner: true,
      });
      return planMembers(world, {});
    },
  ],
  ['static pods under OpenRC', 'init', () => plan(podWorld(), on('pi1', { init: 'openrc' }))],
  [
    'no archive for a running cluster',
    'archive',
    () => plan(healthyWorld(), ({ input }) => (input.profile = newWorld(ARCHIVE).input.profile), failArchive),
  ],
])('%s: %s', (_, ids, make) => {
  const all = make().findings;
  const findings = all.filter(({ id }) => ids.split(' ').includes(id));
  expect(findings.map(({ id }) => id).join(' '), all.map(({ id }) => id).join()).toBe(ids);
  const lines = findings.flatMap(({ severity, hosts, what, why, remedy }) => [
    `${severity} [${hosts}]`,
    what,
    why,
    ...remedy,
  ]);
  expect(`\n${lines.join('\n')}\n`).toMatchSnapshot();
});

it.each([
  ['a rollback', '/usr/local/bin/etcd', true],
  ['a rollback', '/usr/bin/etcd', false],
  ['a replay', '/usr/local/bin/etcd', false],
] as const)('in %s, the links to %s are taken away: %s', (run, path, returns) => {
  const world = healthyWorld();
  const pi1 = { path: '/usr/bin/etcd', version: factsOf(world, 'pi1').etcd?.version, backupFolder: '/backup' };
  world.input.allowed = { packages: run === 'a rollback' ? { pi1 } : undefined, undoesUpgrade: true };
  factsOf(world, 'pi1').etcd = { path, version: '3.5.36' };
  expect(stopsOf(plan(world))).toBe('');
  const step = plan(world).actions.find(({ id }) => id === 'return-to-package:pi1');
  if (returns) expect(step).toMatchSnapshot();
  else expect(step).toBeUndefined();
});
