import { describe, expect, it } from 'vitest';
import { DRILL } from '../../../src/features/drill/plan.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { factsOf, healthyWorld, newWorld, rootFile, stopMember, stopsOf, type World } from '../../plan/fixtures.ts';
import { changed, readPlan, stopAll, unplug } from '../plans.ts';

const plan = ({ input }: World) => planCluster({ ...input, allowed: { postpones: true } }, DRILL);
const steps = (world: World) => plan(world).actions.map(({ kind, host }) => `${kind} ${host}`);
const ALL = [
  'drill-renewal controller',
  ...['drill-restore pi2', 'drill-restore pi3', 'drill-restore pi1'],
  ...['drill-pause pi2', 'drill-pause pi3', 'drill-pause pi1'],
];

describe('a drill', () => {
  it('restores on all hosts at once, then stops one member after another, the leader last', () => {
    const world = healthyWorld();
    expect(steps(world)).toEqual(ALL);
    expect(plan(world).actions.map(({ round }) => round)).toEqual([0, 1, 1, 1, 2, 3, 4]);
  });

  it('restores the snapshot that a host has saved', () => {
    const world = healthyWorld();
    const content = 'ok 1766000000 Saved.\nsaved 1766000000 20971520 /var/lib/saved/homelab-pi2.db\n';
    factsOf(world, 'pi2').files['/etc/etcd-wizard/snapshots/last'] = rootFile(
      '/etc/etcd-wizard/snapshots/last',
      content,
    );
    const titles = plan(world).actions.flatMap(({ kind, title }) => (kind === 'drill-restore' ? [title] : []));
    expect(titles).toEqual([
      expect.stringMatching(/^restore its snapshot from 2025-12-17/),
      ...Array(2).fill('restore a snapshot of the current data into a temporary member'),
    ]);
  });

  it('has hosts log in that renew their certificates by themselves', () => {
    const world = healthyWorld();
    const { ca } = world.input.profile;
    Object.assign(ca, { vault: { renewOnHosts: true } });
    expect(steps(world).slice(0, 3)).toEqual(['drill-renewal pi1', 'drill-renewal pi2', 'drill-renewal pi3']);
  });

  it('starts a member first that an interrupted one has left', () => {
    const world = healthyWorld();
    stopMember(world, 'pi3');
    expect(steps(world)[0]).toBe('restart pi3');
    expect(plan(world).actions[0]?.title).toBe('start the member');
  });

  it('refuses while a member runs without taking part', () => {
    const world = healthyWorld();
    const { observed } = world.input;
    if (observed) observed.serving = observed.serving.filter((name) => name !== 'pi2');
    expect(stopsOf(plan(world))).toBe('drill-quorum pi2');
    expect(plan(world).actions).toEqual([]);
  });

  it.each([
    [1, '', 'The cluster will be unavailable for a few seconds'],
    [2, 'drill-outage pi1,pi2', 'cannot tolerate a failure'],
  ])('says what it would interrupt with %i members', (count, stops, text) => {
    const hosts = [1, 2].slice(0, count).map((end) => ({ name: `pi${end}`, address: `10.0.11.${end}` }));
    const drill = plan(healthyWorld({ hosts }));
    expect(stopsOf(drill)).toBe(stops);
    expect(drill.findings.map(({ what }) => what).join()).toContain(text);
  });

  it('refuses a cluster that is not built yet', () => {
    expect(stopsOf(plan(newWorld()))).toBe('drill-quorum');
  });
});

describe('the plan of a drill', () => {
  it('names a member that does not take part', () => {
    const world = healthyWorld();
    world.input.observed?.serving.pop();
    expect(plan(world).findings[0]?.what).toBe('pi3 does not currently participate in the cluster.');
  });

  it.each(['stacked', 'external'] as const)('mentions API servers only beside stacked members: %s', (topology) => {
    const world = healthyWorld();
    world.input.profile.topology = topology;
    expect(plan(world).findings.some(({ id }) => id === 'drill-control-plane')).toBe(topology === 'stacked');
  });
});

it.each<[string, () => Plan, string]>([
  [
    'refuses a cluster without a quorum',
    () => plan(changed(healthyWorld(), stopAll)),
    'STOP: homelab is not accepting writes, so no member can be stopped.',
  ],
  [
    'refuses while a host does not answer',
    () => plan(changed(healthyWorld(), unplug('pi3'))),
    'STOP: pi3 could not be reached.',
  ],
  ['tests a new snapshot without backups', () => plan(healthyWorld()), 'restore a snapshot of the current data'],
])('the plan %s', (_, make, text) => expect(readPlan(make())).toContain(text));
