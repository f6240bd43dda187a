import { expect, it, vi } from 'vitest';
import type { Sample } from '../../src/health/types.ts';
import { watchVoters } from '../../src/health/voters.ts';

const LEADER = { memberId: '10', leaderId: '10', term: 2, version: '3.6.18', healthy: true } as Sample;

/** A fake leader of the members 10, 11 and 12. @param answers its peers at each request; the last one stays */
function fakeLeader(...answers: string[][]) {
  const readPage = vi.fn(async () => {
    const peers = (answers.length > 1 ? answers.shift() : answers[0]) ?? [];
    return JSON.stringify({ 'raft.status': { progress: Object.fromEntries(peers.map((id) => [id, {}])) } });
  });
  const members = async () => ({
    clusterId: '1',
    members: ['10', '11', '12'].map((id) => ({ id, name: id, peerUrls: [], clientUrls: [], isLearner: false })),
  });
  return { readPage, members };
}

it.each([
  ['is the only voter', [['a']], true],
  ['counts a removed member', [['a', 'b', 'c', 'd']], true],
  ['has the members as its peers', [['c', 'a', 'b']], false],
  [
    'is adding a member',
    [
      ['a', 'b'],
      ['a', 'b', 'c'],
    ],
    false,
  ],
  ['has just stepped down', [[]], false],
  ['sends nonsense', [['no id']], false],
])('evaluates a leader that %s', async (_, answers, isWrong) => {
  const { hasWrongVoters = false, healthy } = await watchVoters()(LEADER, fakeLeader(...answers));
  expect([hasWrongVoters, healthy]).toEqual([isWrong, !isWrong]);
});

it('asks only a leader on 3.6, and once in a term', async () => {
  const leader = fakeLeader(['a', 'b', 'c']);
  const check = watchVoters();
  for (const change of [{ leaderId: '11' }, { version: '3.5.37' }, { version: '3.7.5' }, {}, {}, { term: 3 }])
    await check({ ...LEADER, ...change }, leader);
  expect(leader.readPage).toHaveBeenCalledTimes(2);
});
