/**
 * Reads and changes etcd's own users and roles. The numbers are protobuf field numbers of etcd's Auth service
 * (rpc.proto). In a request, 1 is the name of the user or role, and 2 the password. In an answer, 2 is the list that
 * was asked for: names, a user's roles, or a role's permissions.
 */

import { encodeMessage } from '../etcd/protobuf.ts';
import { type EtcdUsers, hasOwnLogin, type MessageFields, readPermissions, type UserStep } from '../etcd/users.ts';
import type { EndpointClient } from './endpoint.ts';
import { EndpointError } from './failure.ts';

const encode = (fields: MessageFields): Buffer =>
  encodeMessage(
    Object.fromEntries(
      Object.entries(fields).map(([field, value]) => [
        field,
        typeof value === 'object' && !Buffer.isBuffer(value) ? encode(value) : value,
      ]),
    ),
  );

/** @throws EndpointError */
export async function readUsers(client: EndpointClient): Promise<EtcdUsers> {
  const ask = (method: string, request: MessageFields = {}) => client.askAuth(method, encode(request));
  const readAll = async <T>(kind: 'User' | 'Role', get: (name: string) => Promise<T>) => {
    const names = (await ask(`${kind}List`)).texts(2);
    return Object.fromEntries(await Promise.all(names.map(async (name) => [name, await get(name)] as const)));
  };
  const [users, roles] = await Promise.all([
    readAll('User', async (name) => (await ask('UserGet', { 1: name })).texts(2)),
    readAll('Role', async (name) => readPermissions(await ask('RoleGet', { 1: name }))),
  ]);
  return { users, roles };
}

/** @throws EndpointError */
export async function changeUsers(client: EndpointClient, { method, request }: UserStep, password?: string) {
  // Such a change is not safe to repeat.
  const isSentOnce = true;
  await client.askAuth(method, encode(password === undefined ? request : { ...request, 2: password }), isSentOnce);
}

/**
 * Whether a user that etcd-wizard created with a password has a different one. While authentication is disabled, the
 * password cannot be checked, and counts as different.
 * @throws EndpointError
 */
export async function hasOtherPassword(client: EndpointClient, name: string, password: string): Promise<boolean> {
  if (!hasOwnLogin(await readUsers(client), name)) return false;
  return client.askAuth('Authenticate', encode({ 1: name, 2: password })).then(
    () => false,
    (thrown: unknown) => {
      if (thrown instanceof EndpointError && /invalid user ID or password|not enabled/.test(thrown.message))
        return true;
      throw thrown;
    },
  );
}

/** @throws EndpointError */
export const changePassword = (client: EndpointClient, name: string, password: string) =>
  client.askAuth('UserChangePassword', encode({ 1: name, 2: password }));
