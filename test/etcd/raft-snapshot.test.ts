import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasWrongVoters, parseRaftSnapshot, startsWithMembers } from '../../src/etcd/raft-snapshot.ts';

/** Written by etcd 3.6.18 at its second start, in a cluster that had grown from one member to three on 3.5. */
const FILE = readFileSync(new URL('sole-voter.snap.bin', import.meta.url));
const [A = '', B = '', C = '', D = '', E = ''] = [
  0xddd67b312462fd7bn,
  0x3353abc8032b56b0n,
  0x1ff175c650ae8741n,
  0x628170c800dbceen,
  0x9e737febb6b99eeen,
].map(String);

it('reads the voters and the member list of a real snapshot', () => {
  const { voters, learners, members } = parseRaftSnapshot(FILE) ?? {};
  expect([voters, learners, members?.sort()]).toEqual([[A], [], [A, B, C].sort()]);
});

it.each([
  ['an empty file', Buffer.alloc(0)],
  ['a truncated file', FILE.subarray(0, 5000)],
  ['a text', Buffer.from('sudo: a password is required\n')],
])('takes %s for no snapshot', (_, bytes) => expect(parseRaftSnapshot(bytes)).toBeUndefined());

it.each([
  ['a sole voter', [A], [], true],
  ['a removed voter', [A, B, C, D], [], true],
  ['the members in another order', [C, B, A], [], false],
  ['a learner', [A, B], [C], false],
])('finds wrong voters in a snapshot with %s', (_, voters, learners, expected) => {
  expect(hasWrongVoters({ voters, learners, members: [A, B, C] })).toBe(expected);
});

it.each([
  ['no snapshot and its founding members', undefined, [A, D, E], true],
  ['no snapshot and a replaced member', undefined, [A, B, E], false],
  ['a snapshot after the last change', { voters: [A, B, C], learners: [] }, [C, A, B], true],
  ['a snapshot before a removal', { voters: [A, B, C], learners: [] }, [A, B], false],
  ['a snapshot before a promotion', { voters: [A, B], learners: [C] }, [A, B, C], false],
])('knows whether a member with %s starts with the right voters', (_, snapshot, ids, expected) => {
  // The ID that etcd gave the cluster that A, D and E founded.
  const cluster = { clusterId: String(0x73841b4a9097c907n), members: ids.map((id) => ({ id, isLearner: false })) };
  expect(startsWithMembers(snapshot && { ...snapshot, members: [] }, cluster)).toBe(expected);
});
