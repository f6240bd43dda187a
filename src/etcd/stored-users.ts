/** etcd's users and roles as its database file has them. */

import { t } from '../base/language.ts';
import { BoltError, type BoltFile, type KeyValue } from './bolt.ts';
import { encodeMessage, Message } from './protobuf.ts';
import { type EtcdUsers, isOwnRole, readPermissions } from './users.ts';

/** By bucket. The last two hold the messages User and Role of etcd's auth.proto. */
export type StoredUsers = Record<'auth' | 'authUsers' | 'authRoles', readonly KeyValue[]>;

const REVISION_KEY = Buffer.from('authRevision');

/** @throws BoltError */
export async function readStoredUsers(file: BoltFile): Promise<StoredUsers> {
  const [auth, authUsers, authRoles] = await Promise.all([
    file.list('auth'),
    file.list('authUsers'),
    file.list('authRoles'),
  ]);
  return { auth, authUsers, authRoles };
}

export const isAuthEnabled = ({ auth }: StoredUsers): boolean =>
  auth.some(({ key, value }) => key.toString() === 'authEnabled' && value[0] === 1);

/** @throws BoltError */
export function parseUsers({ authUsers, authRoles }: StoredUsers): EtcdUsers {
  const parseAll = <T>(entries: readonly KeyValue[], read: (message: Message) => T) =>
    Object.fromEntries(entries.map(({ key, value }) => [key.toString(), read(new Message(value))]));
  try {
    // A user's roles are field 3.
    return { users: parseAll(authUsers, (user) => user.texts(3)), roles: parseAll(authRoles, readPermissions) };
  } catch {
    throw new BoltError(t`Its users or roles are damaged.`);
  }
}

/** Takes all permissions from the wizard's roles. */
export const withEmptyRoles = (stored: StoredUsers): StoredUsers => ({
  ...stored,
  authRoles: stored.authRoles.map(({ key, value }) => ({
    key,
    value: isOwnRole(key.toString()) ? encodeMessage({ 1: key }) : value,
  })),
});

/** etcd counts the changes of users and roles from 1. A member refuses a write that carries a lower count than its own. */
export function readAuthRevision({ auth }: StoredUsers): bigint {
  const stored = auth.find(({ key }) => key.equals(REVISION_KEY))?.value;
  return stored?.length === 8 ? stored.readBigUInt64BE() : 1n;
}

export function withAuthRevision(stored: StoredUsers, revision: bigint): StoredUsers {
  const value = Buffer.alloc(8);
  value.writeBigUInt64BE(revision);
  const otherEntries = stored.auth.filter(({ key }) => !key.equals(REVISION_KEY));
  return { ...stored, auth: [...otherEntries, { key: REVISION_KEY, value }] };
}
