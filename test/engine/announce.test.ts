import { expect, it, onTestFinished, vi } from 'vitest';
import { isCommandOf } from '../../src/hosts/batch.ts';
import { SshTransport } from '../../src/hosts/ssh.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });

it('a setup announces its short steps as it runs them, so that they share a sudo call', async () => {
  const announce = vi.spyOn(SshTransport.prototype, 'announce');
  const exec = vi.spyOn(SshTransport.prototype, 'exec');
  onTestFinished(() => void vi.restoreAllMocks());
  await cluster.expectRun('replay lab --accept-new-host-keys --yes', 0, 'lab is healthy');
  const announced = announce.mock.calls.flat(2);
  const shared = exec.mock.calls
    .filter(([script, options = {}]) => announced.some((each) => isCommandOf(each, script, options)))
    .map(([, options]) => options?.label);
  expect(shared.sort()).toEqual(['benchmark the disk', 'install files', 'record the settings']);
});
