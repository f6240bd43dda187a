import { expect, it } from 'vitest';
import { askCluster } from '../../../../src/features/snapshots/keys/ask-cluster.ts';
import { startFakeEtcd } from '../../../health/fake-etcd.ts';

const startTarget = async () => ({
  cluster: 'homelab',
  members: [{ name: 'a', clientUrl: (await startFakeEtcd({ put: 'permission denied' })).url }],
  credentials: { caPem: '' },
  commands: { health: 'HEALTH' },
});

it('reports the refusal of the last member as the reason', async () => {
  await expect(askCluster(await startTarget(), (client) => client.put('a', ''))).rejects.toMatchObject({
    code: 'quorum',
    message: 'The keys in homelab cannot be read or written right now.',
    why: 'etcd reports: permission denied.',
    next: ['Check the cluster’s health:', 'HEALTH'],
    cause: { stage: 'etcd' },
  });
});

it('does not blame the cluster for another error', async () => {
  const error = new Error('disk full');
  await expect(askCluster(await startTarget(), () => Promise.reject(error))).rejects.toBe(error);
});
