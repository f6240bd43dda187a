/** What a change of members records for the run that continues it. */
import { expect, it } from 'vitest';
import { createMemberChange } from '../../../src/operations/members/operation.ts';
import { profileOf } from '../../etcd/fixtures.ts';

const request = { command: 'etcd-wizard member remove lab pi3', formerUrls: ['https://pi3:2379'] };

it.each([{}, { leavingId: '3' }, { retires: profileOf().hosts[2] }])('a change records %j as decided', (decided) => {
  const { journal } = createMemberChange({ ...request, ...decided });
  expect(journal?.decided).toStrictEqual({ formerUrls: request.formerUrls, ...decided });
});
