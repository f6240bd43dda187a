import { expect, it, onTestFinished, vi } from 'vitest';
import { isCommandOf } from '../../src/hosts/batch.ts';
import { SshTransport } from '../../src/hosts/ssh.ts';
import type { AnnouncedScript } from '../../src/hosts/transport.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });

it('a setup announces its neighboring steps before it runs them, so that they share a sudo call', async () => {
  const announced: AnnouncedScript[] = [];
  const shared: (string | undefined)[] = [];
  const { exec } = SshTransport.prototype;
  vi.spyOn(SshTransport.prototype, 'announce').mockImplementation((scripts) => void announced.push(...scripts));
  vi.spyOn(SshTransport.prototype, 'exec').mockImplementation(function (this: SshTransport, script, options = {}) {
    if (announced.some((each) => isCommandOf(each, script, options))) shared.push(options.label);
    return exec.call(this, script, options);
  });
  onTestFinished(() => void vi.restoreAllMocks());
  await cluster.expectRun('replay lab --accept-new-host-keys --yes', 0, 'lab is healthy');
  expect(shared.sort()).toEqual([
    'acquire the lock',
    'benchmark the disk',
    'install files',
    'read client files',
    'record the settings',
    'release the lock',
    'systemctl start etcd.service',
  ]);
});
