/** A member that is lost after planning, which no check of the plan can foresee. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ClusterState } from '../../../src/state/cluster.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { hurryDeadlines } from '../../support/fast.ts';

const cluster = new FakeCluster('built');

it('no member is restarted if another one is lost after planning', async () => {
  // A run calls this between its last plan and its first action. The leader, pi1, would restart last.
  const spy = vi.spyOn(ClusterState.prototype, 'forgetProof').mockImplementation(async () => {
    await cluster.etcd.halt('pi1');
    hurryDeadlines(1000);
  });
  onTestFinished(() => spy.mockRestore());
  const shown = await cluster.show('restart lab --yes --json');
  expect(cluster.lastChanges).not.toContain('restart');
  expect(shown).toContain('"code":"quorum"');
});
