import { expect, it } from 'vitest';
import { hasKnownMember } from '../../src/etcd/member-id.ts';

/** As `etcdctl member list` shows them, of two clusters. */
const PI1 = { id: '241a694a13fd16e', peerUrls: ['https://10.77.0.11:2380'] };
const DEFAULT = { id: '8e9e05c52164694d', peerUrls: ['http://localhost:2380'] };

it.each([
  ['a member that was recorded', [PI1], { ids: ['1', PI1.id], token: undefined }, true],
  ['one of several', [DEFAULT, PI1], { ids: [PI1.id], token: undefined }, true],
  ['a member that began with the token', [PI1], { ids: [], token: 'homelab-99dae3e6' }, true],
  ['one that began with etcd’s default token', [DEFAULT], { ids: [], token: 'etcd-cluster' }, true],
  ['a member of another token at the same address', [PI1], { ids: [], token: 'homelab-1f0c2d3e' }, false],
  ['a member that nothing is known of', [PI1], { ids: [], token: undefined }, false],
  ['no members at all', [], { ids: [PI1.id], token: 'homelab-99dae3e6' }, false],
])('%s', (_, members, known, expected) => {
  expect(hasKnownMember(members, known)).toBe(expected);
});

it('a member with several peer URLs is recognized in any order of them', () => {
  const member = { id: 'ce2a822cea30bfca', peerUrls: ['http://localhost:7001', 'http://localhost:2380'] };
  expect(hasKnownMember([member], { ids: [], token: 'etcd-cluster' })).toBe(true);
});
