/** What a denied user's own roles say about its access. etcd is a fake. */
import { expect, it } from 'vitest';
import { findOwnAccess, type UserSession } from '../../../src/doctor/gather/own-access.ts';
import { encodeMessage, Message } from '../../../src/etcd/protobuf.ts';

const READ = encodeMessage({ 2: '/readable' });
const WRITE = encodeMessage({ 1: 1n, 2: '/writable' });

/** Each of the user's roles has these permissions. */
const createSession = (roles: number, permissions: Buffer[]): UserSession => ({
  askAuth: async (method) =>
    new Message(encodeMessage({ 2: method === 'UserGet' ? Array(roles).fill('role') : permissions })),
  read: async () => undefined,
});

it.each([
  ['may write one key and read another', 1, [WRITE, READ], { reads: '/readable' }],
  ['may only write', 1, [WRITE], undefined],
  ['has eight empty roles', 8, [], 'no-role'],
  ['has more roles than are read', 9, [], undefined],
])('a user that %s', async (_title, roles, permissions, access) => {
  expect(await findOwnAccess(createSession(roles, permissions), 'app')).toEqual(access);
});
