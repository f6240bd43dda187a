import { expect, it } from 'vitest';
import { parseHash } from '../../../../src/features/snapshots/file/check.ts';
import { chooseSource } from '../../../../src/features/snapshots/file/save.ts';
import type { MemberHealth } from '../../../../src/health/types.ts';

const member = (
  name: string,
  role: MemberHealth['role'],
  raftAppliedIndex: number,
  quorumRead = true,
  leaderId = '1',
) => ({ name, role, up: role !== 'unknown', sample: { raftAppliedIndex, quorumRead, leaderId } }) as MemberHealth;

it.each<[string, MemberHealth[], string | undefined]>([
  ['a follower before the leader', [member('a', 'leader', 9), member('b', 'follower', 9)], 'b'],
  ['the leader if all others are down', [member('a', 'leader', 9), member('b', 'unknown', 9)], 'a'],
  ['the leader before one that is cut off', [member('a', 'follower', 9, false), member('b', 'leader', 7)], 'b'],
  [
    'the member with the most data if there are two leaders',
    [member('a', 'follower', 7), member('b', 'leader', 7), member('c', 'leader', 9, true, '3')],
    'c',
  ],
  ['no learner', [member('a', 'learner', 9)], undefined],
  [
    'the member with the most data if the majority is lost',
    [member('a', 'follower', 7, false), member('b', 'follower', 9, false)],
    'b',
  ],
])('takes a snapshot from %s', (_, members, expected) => {
  expect(chooseSource(members)?.name).toBe(expected);
});

it('reads the checksums that etcdctl prints', () => {
  const json = '[{"Endpoint":"unix://client:1","HashKV":{"header":{"revision":9},"hash":77,"compact_revision":-1}}]';
  expect(parseHash(`hash 0 ${json}`)).toEqual([{ revision: 9, hash: 77, compacted: 0 }]);
  expect(parseHash(`hash 5 ${json}`)).toEqual([{ revision: 5, hash: 77, compacted: 0 }]);
  expect(parseHash('hash 5 Error: no such revision')).toEqual([]);
  expect(parseHash('version 3.5.16')).toEqual([]);
});
