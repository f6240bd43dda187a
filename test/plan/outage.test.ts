/** Outages follow from a plan's actions and the running processes. The hosts are fakes. */
import { describe, expect, it } from 'vitest';
import { warn } from '../../src/plan/finding.ts';
import { buildFilesAction, planStart } from '../../src/plan/host-actions.ts';
import { splitPlan } from '../../src/plan/losses.ts';
import type { OperationPlan } from '../../src/plan/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { toRound } from '../../src/plan/rounds.ts';
import { healthyWorld, newWorld, stopMember, type World } from './fixtures.ts';

/** An operation that declares nothing. */
const restart = (...names: string[]): OperationPlan => ({
  replace: (cluster) => ({
    findings: [],
    actions: cluster.hosts
      .filter(({ name }) => names.includes(name))
      .flatMap((view) => planStart(cluster, view, { restart: ['a test'] })),
  }),
});

const listLosses = ({ input }: World, operation?: OperationPlan) =>
  splitPlan(planCluster(input, operation)).losses.map(({ id, hosts }) => `${id} ${hosts}`);

function createSilentWorld(...stopped: string[]): World {
  const world = healthyWorld();
  for (const name of stopped) stopMember(world, name);
  world.input.observed = undefined;
  return world;
}

describe('a plan', () => {
  it('has no outage if members restart one at a time', () => {
    expect(listLosses(healthyWorld(), restart('pi1', 'pi2', 'pi3'))).toEqual([]);
  });

  it.each([
    ['a majority', [], ['pi1', 'pi2'], ['restart-outage pi1,pi2']],
    ['a minority', [], ['pi1'], []],
    ['one of the last two', ['pi3'], ['pi1', 'pi3'], ['restart-outage pi1']],
    ['the last one', ['pi2', 'pi3'], ['pi1', 'pi2', 'pi3'], []],
  ])('counts running members that do not answer when it restarts %s', (_name, stopped, restarted, losses) => {
    expect(listLosses(createSilentWorld(...stopped), restart(...restarted))).toEqual(losses);
  });

  it('allows for a member on a host that was not inspected', () => {
    const world = createSilentWorld('pi2');
    world.input.facts.pop();
    expect(listLosses(world, restart('pi1'))).toEqual(['restart-outage pi1']);
  });

  it('has an outage if it replaces the data of running members', () => {
    const world = createSilentWorld();
    world.input.allowed = { newToken: 'new-token' };
    expect(listLosses(world)).toEqual(['restart-outage pi1,pi2,pi3']);
  });

  it.each([
    ['has an outage if it stops', true, ['restart-outage pi1,pi2']],
    ['has no outage if it does not stop', false, []],
  ])('%s a majority for new files, and restarts the members only later', (_name, whileStopped, losses) => {
    const operation: OperationPlan = {
      replace(cluster) {
        const majority = cluster.hosts.slice(0, 2);
        const files = majority.flatMap((view) =>
          buildFilesAction(view, { files: [], reasons: ['a test'], whileStopped }),
        );
        const restarts = majority.flatMap((view) => planStart(cluster, view, { restart: ['a test'] }));
        return { findings: [], actions: [...files, ...toRound(2, restarts)] };
      },
    };
    expect(listLosses(createSilentWorld(), operation)).toEqual(losses);
  });

  it('does not count a learner toward the quorum', () => {
    const world = healthyWorld();
    Object.assign(world.input.observed?.members[2] ?? {}, { isLearner: true });
    expect(listLosses(world, restart('pi1'))).toEqual(['restart-outage pi1']);
    expect(listLosses(world, restart('pi3'))).toEqual([]);
  });

  it('takes the voters of a silent cluster from the hosts, if the profile has more', () => {
    const world = healthyWorld({ hosts: [{ name: 'pi1', address: '10.0.11.1' }] });
    world.input.observed = undefined;
    world.input.profile = healthyWorld().input.profile;
    world.input.facts.push(...newWorld().input.facts.slice(1));
    expect(listLosses(world, restart('pi1'))).toEqual(['restart-outage pi1']);
  });

  it.each([
    ['another loss', { id: 'newer-data', isLoss: true }],
    ['a warning that is no loss', { id: 'drill-outage' }],
  ] as const)('shows its outage beside %s', (_name, { id, ...more }) => {
    const operation: OperationPlan = {
      replace: (cluster) => ({
        findings: [warn(id, [], { what: 'A test.', why: '', ...more })],
        actions: cluster.hosts.flatMap((view) => planStart(cluster, view, { restart: ['a test'] })),
      }),
    };
    expect(listLosses(createSilentWorld(), operation)).toContain('restart-outage pi1,pi2,pi3');
  });

  it('tells a cluster that does not answer from one that is stopped', () => {
    expect(planCluster(createSilentWorld().input)).toMatchObject({ state: 'stopped', isUnresponsive: true });
    expect(planCluster(createSilentWorld('pi1', 'pi2').input).isUnresponsive).toBeUndefined();
  });
});
