/** What a plan concludes from the facts of a host. */
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { buildClusterView } from '../../src/plan/view.ts';
import { healthyWorld } from './fixtures.ts';
import { allDown, allowing, build, edited, everywhere, type Scenes } from './scenes.ts';

const viewOf = (...scene: Scenes[string]) => buildClusterView(build(scene).input);

it.each([
  ['pi1', ['pi2', 'pi3'], undefined],
  ['pi2', ['pi1', 'pi3'], 'pi1'],
])('a cluster that %s leaves is served by %j, and led by %s', (leaving, serving, leader) => {
  const { observed } = viewOf(healthyWorld, allowing({ leaving })).input;
  expect([observed?.serving, observed?.leader]).toEqual([serving, leader]);
});

it('a cluster that has run is not new, even without any data', () => {
  const emptied = everywhere((facts) => Object.assign(facts, { dataDirs: {} }));
  expect(viewOf(healthyWorld, allDown, emptied).state).toBe('stopped');
});

it('a member that runs and does not serve is restarted first', () => {
  const { input } = build([healthyWorld, edited({ etcd: { extraArgs: { 'max-txn-ops': 5 } } })]);
  input.observed?.serving.pop();
  const restarts = planCluster(input).actions.filter(({ kind }) => kind === 'restart');
  expect(restarts.map(({ host }) => host)).toEqual(['pi3', 'pi2', 'pi1']);
});
