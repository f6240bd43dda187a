/** Which members' databases a new quota is compared with. The hosts are fakes. */
import { expect, it } from 'vitest';
import type { Allowed } from '../../src/plan/allowed.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { checkQuota, getDatabasePath } from '../../src/plan/quota.ts';
import type { Plan } from '../../src/plan/types.ts';
import { buildClusterView } from '../../src/plan/view.ts';
import { filesOf, healthyWorld, rootFile, stopMember, type World } from './fixtures.ts';
import { rewritten } from './scenes.ts';

const QUOTA = 2 ** 30;

it.each<[string, Record<string, number>, Allowed, string[]]>([
  ['each member’s own size', { pi1: QUOTA - 1, pi2: QUOTA, pi3: 1 }, {}, ['pi2']],
  ['the largest size for a member that reports none', { pi1: 1, pi2: QUOTA }, {}, ['pi2', 'pi3']],
  ['no size in a restore', { pi1: QUOTA }, { newToken: 'new-token' }, []],
])('a new quota is compared with %s', (_title, sizes, allowed, hosts) => {
  const { input } = healthyWorld();
  input.profile.etcd.extraArgs = { 'quota-backend-bytes': String(QUOTA) };
  const databases = Object.entries(sizes).map(([member, bytes]) => ({ member, bytes }));
  Object.assign(input.observed ?? {}, { databases });
  const { findings } = planCluster({ ...input, allowed });
  expect(findings.find(({ id }) => id === 'quota-too-small')?.hosts ?? []).toEqual(hosts);
});

const LIMITED = { 'quota-backend-bytes': String(QUOTA) };
const RESTART = { kind: 'restart', host: 'pi2' };

/** @returns the members that the warning names, if every database file has the size of the quota */
function listFullMembers({ input }: World, actions: unknown[], state = 'running'): string[] {
  const cluster = buildClusterView(input);
  for (const { facts, layout } of cluster.hosts) {
    const path = getDatabasePath(layout);
    facts.files[path] = rootFile(path, undefined, { size: QUOTA });
  }
  const { findings } = checkQuota(cluster, { state, actions, findings: [] } as unknown as Plan);
  return findings.flatMap(({ hosts }) => hosts);
}

function planQuota(host: string) {
  const { input } = healthyWorld();
  input.profile.etcd.extraArgs = LIMITED;
  return filesOf(planCluster(input), host);
}

it.each([
  ['is restarted with it', 'pi2', RESTART, ['pi2']],
  ['is started by another kind of action', 'pi2', { kind: 'member-swap', host: 'pi1', starts: ['pi2'] }, ['pi2']],
  ['only gets the file, while another restarts', 'pi2', { ...RESTART, host: 'pi1' }, []],
  ['is restarted, while another gets the file', 'pi1', RESTART, []],
])('a new quota is checked only where it takes effect: a member %s', (_title, host, action, hosts) => {
  expect(listFullMembers(healthyWorld(), [planQuota(host), action])).toEqual(hosts);
});

it('the database of an earlier cluster does not count for a new cluster or a restore', () => {
  const [world, actions] = [healthyWorld(), [planQuota('pi2'), RESTART]];
  expect(listFullMembers(world, actions, 'new')).toEqual([]);
  world.input.allowed = { newToken: 'new-token' };
  expect(listFullMembers(world, actions)).toEqual([]);
});

it('an unchanged quota is checked only for a stopped member', () => {
  const world = healthyWorld({ etcd: { extraArgs: LIMITED } });
  expect(listFullMembers(world, [RESTART])).toEqual([]);
  stopMember(world, 'pi2');
  expect(listFullMembers(world, [RESTART])).toEqual(['pi2']);
});

it('no quota is assumed for a unit without a command', () => {
  const world = healthyWorld({ etcd: { extraArgs: LIMITED } });
  stopMember(world, 'pi2');
  rewritten('pi2', '/etc/systemd/system/etcd.service', /^ExecStart=.*/m, '')(world);
  expect(listFullMembers(world, [RESTART])).toEqual([]);
});
