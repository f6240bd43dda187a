/** A member that refuses a step, or a user who interrupts it. */
import { expect, it } from 'vitest';
import { encodeMessage, type Message } from '../../../src/etcd/protobuf.ts';
import { freeSpace } from '../../../src/features/defrag/free-space.ts';
import { type Replies, startFakeEtcd } from '../../health/fake-etcd.ts';
import { STATUS } from '../../health/servers.ts';

/** On one member whose database is full, and mostly unused. */
async function free(replies: Replies, signal = new AbortController().signal) {
  const { url } = await startFakeEtcd({
    status: { ...STATUS, 3: 2n ** 30n, 9: 2n ** 20n, 8: 'memberID:1 alarm:NOSPACE ' },
    range: { 1: encodeMessage({ 3: 50_000n }) },
    ...replies,
  });
  const commands = { again: 'AGAIN', usage: 'USAGE', health: 'HEALTH' };
  return freeSpace(
    { cluster: 'homelab', members: [{ name: 'm1', clientUrl: url }], credentials: { caPem: '' }, commands },
    { interaction: { acceptPlan: async () => true }, emit: () => {}, signal },
  );
}

it.each(['compact', 'defragment', 'alarm', 'leaseGrant'])('names the member that refuses %s', async (method) => {
  await expect(free({ [method]: 'permission denied' })).rejects.toMatchObject({
    code: 'remote',
    message: 'The operation failed on m1: etcd reports: permission denied.',
    host: 'm1',
    partial: true,
    next: ['Check the cluster’s health, then run this again:', 'HEALTH', 'AGAIN'],
  });
});

it('reads the size back instead of repeating a defragmentation whose answer was lost', async () => {
  let sent = 0;
  const result = await free({
    status: () => ({ ...STATUS, 3: sent ? 2n ** 20n : 2n ** 30n, 9: 2n ** 20n }),
    defragment: () => {
      sent += 1;
      return 'request timed out';
    },
  });
  expect({ sent, ...result }).toMatchObject({
    sent: 1,
    summary: ['Reclaimed 1023 MiB of disk space.', 'm1: 1.0 GiB before, 1 MiB now.'],
  });
});

it('advises a restart after the disk filled up, and does not try again', async () => {
  let sent = 0;
  const defragment = () => `write db.tmp.${++sent}: no space left on device`;
  await expect(free({ defragment })).rejects.toMatchObject({
    message: 'm1 ran out of disk space while defragmenting. Its data is unchanged.',
    next: [expect.stringContaining('Restart etcd on m1 now'), expect.stringContaining('65 MiB is free'), 'AGAIN'],
  });
  expect(sent).toBe(1);
});

it('reports a cluster that loses its quorum while the plan is made', async () => {
  // The plan counts from the first key. The health check before it reads another.
  const isCount = (request: Message) => request.number(9) === 1 && request.text(1) === '\0';
  await expect(free({ range: (request) => (isCount(request) ? 'no leader' : {}) })).rejects.toMatchObject({
    code: 'quorum',
    message: expect.stringMatching(/^homelab has no quorum: .+\.$/),
    why: 'Reclaiming space requires quorum. etcd reports: no leader.',
    next: ['HEALTH'],
  });
});

it('says how to go on after an interruption of the work', async () => {
  const controller = new AbortController();
  const defragment = () => {
    controller.abort();
    return {};
  };
  await expect(free({ defragment }, controller.signal)).rejects.toMatchObject({
    code: 'interrupted',
    message: 'Interrupted. Completed steps remain in effect.',
    next: ['To resume:', 'AGAIN'],
  });
});

it('ends at an interruption before the plan', async () => {
  await expect(free({}, AbortSignal.abort())).rejects.toMatchObject({
    code: 'interrupted',
    message: 'Interrupted while waiting for quorum.',
  });
});
