import { beforeEach, expect, it } from 'vitest';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';
import { type FakeReboots, fakeReboots } from './fake-reboots.ts';

const cluster = new FakeCluster('built');
const REBOOT = 'restart lab --reboot --yes';

let fake: FakeReboots;

beforeEach(() => {
  fake = fakeReboots(cluster);
});

it('reboots each host after it has given up the leadership, and locks it again', async () => {
  fake.behaviors.set('pi2', 'boots-slowly');
  const shown = await cluster.expectRun(REBOOT, 0, 'Rebooted pi2, pi3 and pi1.');
  expect([fake.reboots, fake.leadersAtReboot]).toEqual([['pi2', 'pi3', 'pi1'], []]);
  expect(shown).toMatch(/lock: take\s+lock: take\s+lock: release/);
  expect(await cluster.state.operations.read()).toEqual([]);
});

variant('stops at a host that refuses the command, and resumes there', async () => {
  fake.behaviors.set('pi3', 'refuses');
  await cluster.expectRun(REBOOT, 4, ['Access denied', 'restart lab --reboot']);
  expect(fake.reboots).toEqual(['pi2']);
  fake.behaviors.clear();
  expect(await operateInApp(cluster, { kind: 'resume' }, { accepts: true })).toMatchObject({ outcome: 'healthy' });
  expect(fake.reboots).toEqual(['pi2', 'pi3', 'pi1']);
});

it('does not count a host that refuses the command as changed', async () => {
  fake.behaviors.set('pi2', 'refuses');
  await cluster.expectRun(REBOOT, 1, 'Access denied');
});

it.each([
  ['the same', 'ignores'],
  ['an unreadable', 'hides-boot-id'],
] as const)('does not take a host with %s boot id for rebooted', async (_, behavior) => {
  fake.behaviors.set('pi2', behavior);
  await cluster.expectRun(`${REBOOT} --timeout 1`, 4, 'restart lab --reboot');
  expect(fake.reboots).toEqual([]);
});

variant('stops at a host that stays off, and only verifies the cluster once it is back', async () => {
  fake.behaviors.set('pi3', 'stays-off');
  const host = cluster.hosts.pi3;
  await cluster
    .expectRun('restart lab pi3 --reboot --yes --timeout 1', 4, ['doctor lab', 'restart lab pi3 --reboot'])
    .finally(() => host.start(host.address, host.port));
  await cluster.expectRun('restart lab pi3 --reboot --yes', 0, []);
  expect([fake.reboots, await cluster.state.operations.read()]).toEqual([['pi3'], []]);
});

variant('keeps its progress during the reboot of a single host, and starts over after a day', async () => {
  fake.behaviors.set('pi1', 'refuses');
  await cluster.expectRun(REBOOT, 4, []);
  fake.behaviors.clear();
  await cluster.expectRun('restart lab pi2 --reboot --yes', 0, []);
  const planHosts = async () => (await operateInApp(cluster, { kind: 'restart', reboot: true })).steps.length;
  expect(await planHosts()).toBe(1);
  const [entry = expect.fail()] = await cluster.state.operations.read();
  await cluster.state.operations.end(() => true);
  await cluster.state.operations.begin({ ...entry, begunAt: entry.begunAt - 25 * 3_600_000 });
  expect(await planHosts()).toBe(3);
});

it('restarts one member without a reboot', async () => {
  const shown = await cluster.expectRun('restart lab pi3 --yes', 0, 'Restarted pi3.');
  expect([shown.match(/^pi\d: restart$/gm), fake.reboots]).toEqual([['pi3: restart'], []]);
});

it.each([
  ['restart lab pi9 --reboot --yes', 65],
  ['restart lab --timeout 5m --yes', 64],
  ['restart lab --reboot', 64],
])('refuses "%s"', async (line, code) => {
  await cluster.expectRun(line, code, []);
  expect(fake.reboots).toEqual([]);
});

variant('shows the hosts that need a reboot in the plain menu, and reboots one', async () => {
  fake.pendingUpdates.add('pi3');
  await expectMenu(cluster, ['members', 'restart', 'Reboot pi3', 'y', '<', '<'], 'pi3 needs a reboot', 'Rebooted pi3.');
  expect(fake.reboots).toEqual(['pi3']);
});
