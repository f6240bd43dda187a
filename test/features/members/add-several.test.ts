import { expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const listMembers = () => cluster.etcd.members.map(({ name }) => name);

it('adds several members one after another', async () => {
  await cluster.expectRun('member remove lab pi3 --yes', 0, []);
  await cluster.addHost('pi4');
  await cluster.addHost('pi3');
  await cluster.expectRun('member add lab pi4 pi3 --yes --accept-new-host-keys', 0, []);
  expect(listMembers().toSorted()).toEqual(['pi1', 'pi2', 'pi3', 'pi4']);
});

it('adds none if a later one has no address', async () => {
  await cluster.addHost('pi4');
  await cluster.expectRun('member add lab pi4 pi5 --yes --accept-new-host-keys', 65, 'pi5');
  expect(listMembers()).not.toContain('pi4');
});
