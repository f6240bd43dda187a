/** What a change of members records for the run that continues it. */
import { expect, it } from 'vitest';
import { createMemberChange, createMemberUpdate } from '../../../src/features/members/operation.ts';
import { profileOf } from '../../etcd/fixtures.ts';

const request = { command: 'etcd-wizard member remove lab pi3', formerUrls: ['https://pi3:2379'] };

it.each([{}, { leavingId: '3' }, { retires: profileOf().hosts[2] }])('a change records %j as decided', (decided) => {
  const { journal } = createMemberChange({ ...request, ...decided });
  expect(journal?.decided).toStrictEqual({ formerUrls: request.formerUrls, ...decided });
});

it('an update of addresses that goes on keeps the endpoints from before its first run', async () => {
  const decided = { formerUrls: ['https://first:2379'] };
  const begun = { kind: 'addresses', members: [], command: request.command, begunAt: 0, decided };
  const open = (all: object[]) =>
    createMemberUpdate(request).open?.({ operations: { read: async () => all } } as never);
  expect((await open([begun]))?.formerUrls).toEqual(decided.formerUrls);
  expect((await open([]))?.formerUrls).toEqual(request.formerUrls);
});
