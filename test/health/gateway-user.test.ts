import { expect, it, vi } from 'vitest';
import { encodeMessage, Message } from '../../src/etcd/protobuf.ts';
import { EndpointError } from '../../src/etcd-client/failure.ts';
import { watchGatewayUser } from '../../src/health/gateway-user.ts';
import type { Sample } from '../../src/health/types.ts';

const SAMPLE = { version: '3.6.18', quorumRead: true, chain: [{ commonName: 'pi1' }] } as Sample;
const REFUSAL = 'CommonName of client sending a request against gateway will be ignored and not used as expected\n';

const fakeMember = (page = REFUSAL, users = ['root', 'pi1']) => ({
  readPage: vi.fn(async () => page),
  askAuth: vi.fn(async () => new Message(encodeMessage({ 2: users }))),
});

it.each([
  ['a server with a user’s name', {}, fakeMember(), 'pi1'],
  ['a server with another name', {}, fakeMember(REFUSAL, ['root']), undefined],
  ['a member without authentication or gateway', {}, fakeMember('404 page not found'), undefined],
  ['a release without the fault', { version: '3.8.0' }, fakeMember(), undefined],
])('evaluates %s', async (_, change, member, user) => {
  expect((await watchGatewayUser()({ ...SAMPLE, ...change }, member)).gatewayUser).toBe(user);
});

it.each([
  ['denied', 1, undefined],
  ['timeout', 2, 'pi1'],
] as const)('asks after the failure "%s" %i times in all', async (kind, count, user) => {
  const member = fakeMember();
  member.askAuth.mockRejectedValueOnce(new EndpointError('etcd', kind, 'failed'));
  const check = watchGatewayUser();
  for (let index = 0; index < 3; index++) await check(SAMPLE, member);
  expect((await check(SAMPLE, member)).gatewayUser).toBe(user);
  expect(member.askAuth).toHaveBeenCalledTimes(count);
});
