import { expect, it } from 'vitest';
import { writeMeanwhile } from '../../../src/features/drill/writing-client.ts';
import { type Replies, startFakeEtcd } from '../../health/fake-etcd.ts';

const CLEAN_UP = ['delete etcd-wizard/drill/', 'revoke 66'];

/** Two members that note what changes. @param refuses of a write, by the member and the key's last name */
async function startMembers(refuses: (member: string, key: string) => boolean, more: Replies = {}) {
  const changes: string[] = [];
  const note = (change: string, reply = {}) => {
    changes.push(change);
    return reply;
  };
  const start = async (name: string) => {
    const { url } = await startFakeEtcd({
      leaseGrant: (request) => note(`lease for ${request.id(1)} s`, { 2: 66n }),
      put: (request) => {
        const key = request.text(1).replace(/^etcd-wizard\/drill\/[\da-f]{24}\//, '');
        return refuses(name, key) ? 'no leader' : note(`${name} writes ${key} under ${request.id(3)}`);
      },
      // Two keys are left of whatever was written.
      range: (request) => ({ 4: request.text(1).startsWith('etcd-wizard/drill/') ? 2n : 0n }),
      deleteRange: (request) => note(`delete ${request.text(1)}`),
      leaseRevoke: (request) => note(`revoke ${request.id(1)}`),
      ...more,
    });
    return { name, clientUrl: url };
  };
  return { changes, target: { members: [await start('a'), await start('b')], credentials: { caPem: '' } } };
}

it('goes on through the next member, counts acknowledged writes and those that are gone, and removes its keys', async () => {
  let finish = () => {};
  const work = () =>
    new Promise<void>((resolve) => {
      finish = resolve;
    });
  const { changes, target } = await startMembers((member, key) => {
    if (key === '2') finish();
    return member === 'a' && key === '1';
  });
  const began = performance.now();
  const { pauseMs, ...counted } = await writeMeanwhile(target, work);
  expect(counted).toEqual({ count: 3, lost: 2 });
  // Two intervals lie around the refused write.
  expect(pauseMs).toBeGreaterThan(90);
  expect(pauseMs).toBeLessThan(performance.now() - began);
  expect(changes).toEqual([
    'lease for 900 s',
    ...['a writes first', 'a writes 0', 'b writes 1', 'b writes 2'].map((write) => `${write} under 66`),
    ...CLEAN_UP,
  ]);
});

it('reports the error of the work, also if its keys cannot be removed', async () => {
  const { target } = await startMembers(() => false, { deleteRange: 'no leader' });
  await expect(writeMeanwhile(target, () => Promise.reject(new Error('stuck')))).rejects.toThrow('stuck');
});
