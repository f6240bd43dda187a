/** What a plan concludes from the facts of a host. */
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { buildClusterView, isKnownCluster, isRunning } from '../../src/plan/view.ts';
import { externalCa, healthyWorld, newWorld, on, packageDefault } from './fixtures.ts';
import {
  allDown,
  allowing,
  build,
  CONF,
  created,
  edited,
  everywhere,
  fresh,
  given,
  gone,
  pods,
  type Scenes,
} from './scenes.ts';
import { MANIFEST } from './worlds.ts';

const viewOf = (...scene: Scenes[string]) => buildClusterView(build(scene).input);

it.each([
  ['pi1', ['pi2', 'pi3'], undefined],
  ['pi2', ['pi1', 'pi3'], 'pi1'],
])('a cluster that %s leaves is served by %j, and led by %s', (leaving, serving, leader) => {
  const { observed } = viewOf(healthyWorld, allowing({ leaving })).input;
  expect([observed?.serving, observed?.leader]).toEqual([serving, leader]);
});

it('a host without a configuration is recognized by its certificates', () => {
  const { hosts } = viewOf(healthyWorld, gone('pi1', CONF), on('pi2', { files: {} }));
  expect(hosts.map(({ isOurs }) => isOurs)).toEqual([true, false, true]);
});

it('a manifest that waits for its start counts as the configuration', () => {
  const waiting = on('pi1', ({ files }) =>
    Object.assign(files, { '/etc/kubernetes/etcd-wizard/etcd.yaml': files[MANIFEST] }),
  );
  expect(viewOf(pods({}), created, waiting, gone('pi1', MANIFEST)).hosts[0]?.podVersion).toBe('3.5.24');
});

it('an active service counts as the member only on a host of the cluster without another etcd', () => {
  const { hosts } = viewOf(
    healthyWorld,
    on('pi1', { etcdProcesses: [] }),
    on('pi2', { etcdProcesses: [packageDefault()] }),
    on('pi3', { etcdProcesses: [], files: {} }),
  );
  expect(hosts.map(isRunning)).toEqual([true, false, false]);
});

it('a cluster that has run is not new, even without any data', () => {
  const emptied = everywhere((facts) => Object.assign(facts, { dataDirs: {} }));
  expect(viewOf(healthyWorld, allDown, emptied).state).toBe('stopped');
});

it('a damaged package is installed again in its present version and place', () => {
  const damaged = on('pi1', { etcd: undefined, package: { manager: 'apt', installed: '3.5.16-4' } });
  expect(viewOf(newWorld, damaged).hosts[0]).toMatchObject({ needsPackage: true, version: '3.5.16' });
  const elsewhere = on('pi1', { etcd: { path: '/opt/etcd', version: '3.5.1' }, package: { manager: 'apt' } });
  expect(viewOf(fresh({ etcd: { install: 'package' } }), elsewhere).hosts[0]?.binary).toBe('/usr/bin/etcd');
  expect(viewOf(newWorld, edited({ etcd: { install: 'package' } })).hosts[0]?.needsPackage).toBe(false);
});

it.each([
  [{}, false],
  [{ resolved: { token: 'a' } }, true],
  [{ bootstrappedAt: 1 }, true],
])('a computer with the records %j knows the cluster: %s', (records, expected) => {
  expect(isKnownCluster({ ca: {}, issued: {}, clients: {}, ...records })).toBe(expected);
});

it('a member that runs and does not serve is restarted first', () => {
  const { input } = build([healthyWorld, edited({ etcd: { extraArgs: { 'max-txn-ops': 5 } } })]);
  input.observed?.serving.pop();
  const restarts = planCluster(input).actions.filter(({ kind }) => kind === 'restart');
  expect(restarts.map(({ host }) => host)).toEqual(['pi3', 'pi2', 'pi1']);
});

it('the one key type that a CA demands is recorded', () => {
  const keyAlgorithms = { 'pi1/server': 'rsa-2048' } as const;
  const { input } = build([newWorld, given({ authority: externalCa({ keyAlgorithms }) })]);
  expect(planCluster(input).resolved.keyAlgorithms).toEqual(keyAlgorithms);
});
