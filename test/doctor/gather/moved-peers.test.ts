import { expect, it } from 'vitest';
import { listMovedPeers } from '../../../src/doctor/gather/index.ts';
import { healthy } from '../clusters/healthy.ts';

it('dials the peer URL of the member list, not that of settings that etcd ignores', async () => {
  const { members } = (await healthy()).evidence;
  expect(listMovedPeers(members)).toEqual([]);
  const [, pi2] = members;
  if (pi2) pi2.peerUrl = 'https://10.0.20.99:2380';
  expect(listMovedPeers(members)).toEqual([{ name: 'pi2', peerUrl: 'https://10.0.20.12:2380' }]);
  // Before its first start a member is not in the list.
  for (const member of members) delete member.memberList;
  expect(listMovedPeers(members)).toEqual([]);
});
