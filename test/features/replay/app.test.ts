import { expect, it } from 'vitest';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('finds nothing to do on a cluster that is as its profile says, and verifies it', async () => {
  expect(await operateInApp(cluster, { kind: 'replay' })).toMatchObject({
    outcome: 'nothing-to-do',
    summary: expect.stringContaining('lab is healthy: 1 of 1 up'),
  });
});

it('plans changed settings, and saves none that the user declines', async () => {
  const apply = (file: ProfileFile) => ({ ...file, etcd: { ...file.etcd, extraArgs: { 'snapshot-count': '7' } } });
  expect(await operateInApp(cluster, { kind: 'settings', apply })).toMatchObject({
    outcome: 'declined',
    steps: ['pi1: write /etc/etcd/etcd.conf', 'pi1: restart the member'],
  });
  expect(await cluster.show('profile show lab')).not.toContain('snapshot-count');
});

it('refuses settings that do not go together', async () => {
  const apply = (file: ProfileFile) => ({ ...file, etcd: { clientPort: 0, peerPort: 0 } });
  expect((await operateInApp(cluster, { kind: 'settings', apply })).error).toBe('These settings are incompatible.');
});
