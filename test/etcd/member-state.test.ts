/** What a restarted member is compared with, and which differences count. */
import { describe, expect, it } from 'vitest';
import { findBaseline, listDifferences, type MemberState } from '../../src/etcd/member-state.ts';

const MEMBERS = ['1', '2', '3'].map((id) => ({ id, name: `pi${id}` }));
const state = (id: number, more: Partial<MemberState> = {}): MemberState => ({
  name: `pi${id}`,
  clusterId: '7',
  memberId: `${id}`,
  revision: 40,
  members: MEMBERS,
  hasQuorum: true,
  ...more,
});
const ALL = [state(1), state(2), state(3)];
const ALONE = { clusterId: '8', memberId: '9', revision: 900, members: [{ id: '9', name: 'pi1' }] };

const compare = (before: readonly MemberState[], now: Partial<MemberState>) =>
  listDifferences(findBaseline('pi1', before, 3), state(1, now)).map(({ kind }) => kind);

describe.each([
  ['that ran', ALL],
  ['that was stopped while the others served', ALL.slice(1)],
])('a member %s', (_, before) => {
  it.each<[string, Partial<MemberState>, string[]]>([
    ['the same state', {}, []],
    ['a higher revision', { revision: 41 }, []],
    ['a lower revision', { revision: 39 }, ['revision']],
    ['another cluster ID', ALONE, ['cluster']],
    ['another member ID', { memberId: '4' }, ['member']],
    ['fewer members', { members: MEMBERS.slice(0, 1) }, ['members']],
    ['no member list', { members: undefined }, []],
    ['its members in another order', { members: MEMBERS.toReversed() }, []],
    ['old data while it catches up', { revision: 3, members: MEMBERS.slice(1), hasQuorum: false }, []],
    ['another cluster ID and no quorum', { clusterId: '8', hasQuorum: false }, ['cluster']],
  ])('and returns with %s', (_name, now, kinds) => {
    expect(compare(before, now)).toEqual(kinds);
  });
});

it('a member that had formed its own cluster may return to that of the others', () => {
  expect(compare([state(1, ALONE), ...ALL.slice(1)], {})).toEqual([]);
  expect(compare([state(1, ALONE)], {})).toEqual([]);
  expect(compare([state(1, ALONE), ...ALL.slice(1)], ALONE)).toEqual(['cluster']);
});

it('a host that joins changes the member list, but has to get the data', () => {
  const before = ALL.slice(1).map((each) => ({ ...each, members: MEMBERS.slice(1) }));
  expect(compare(before, {})).toEqual([]);
  expect(compare(before, { revision: 1 })).toEqual(['revision']);
});

it('the member list from a time without quorum does not count, but the revision does', () => {
  const before = [state(1, { hasQuorum: false, members: MEMBERS.slice(0, 2) })];
  expect(compare(before, {})).toEqual([]);
  expect(compare(before, { revision: 1 })).toEqual(['revision']);
});

it.each([
  ['no member answered', []],
  ['the members named different clusters', [state(1), state(2, { clusterId: '8' })]],
])('nothing is compared if %s', (_, before) => {
  expect(findBaseline('pi1', before, 3)).toEqual({});
});
