/**
 * Plans the calls that make etcd's users and roles match the profile's clients. A user's name is the common name of a
 * client certificate. Users and roles that were created by hand stay, unless a client of the profile has that name.
 */

import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { toKeyRange } from './key-range.ts';
import type { Message } from './protobuf.ts';

/** Keys that a client may use. */
export interface KeyAccess {
  /** '' for every key. */
  prefix: string;
  may: 'read' | 'write';
}

export interface WantedUser {
  name: string;
  /** Absent: the user gets the root role. */
  access?: readonly KeyAccess[];
  /** It logs in by name and password, since its certificate has no name. */
  hasPassword?: boolean;
}

/** A permission of a role. Both ends of the range are hexadecimal. */
export interface RolePermission {
  /** authpb.Permission.Type: 0 read, 1 write, 2 both. */
  type: number;
  key: string;
  end: string;
}

/** @param role as etcd stores it or as RoleGet answers. Both have the permissions in field 2. */
export const readPermissions = (role: Message): RolePermission[] =>
  role.messages(2).map((each) => ({
    type: each.number(1),
    key: each.bytes(2).toString('hex'),
    end: each.bytes(3).toString('hex'),
  }));

export interface EtcdUsers {
  /** Roles by user. */
  users: Record<string, string[]>;
  roles: Record<string, RolePermission[]>;
}

export const NO_USERS: EtcdUsers = { users: {}, roles: {} };

/**
 * Fields of a protobuf message by number, as in etcd's rpc.proto; a nested record is a message of its own. In the
 * requests here, field 1 is the name of the user or role. The others are:
 * - RoleGrantPermission: 2 the permission (1 type, 2 key, 3 end of the range).
 * - RoleRevokePermission: 2 key, 3 end of the range.
 * - UserGrantRole and UserRevokeRole: 2 the role.
 * - UserAdd: 2 the password, 3 options (1 the user has no password).
 */
export interface MessageFields {
  [field: number]: string | bigint | boolean | Buffer | MessageFields;
}

/** One call of etcd's service Auth. */
export interface UserStep {
  method: string;
  request: MessageFields;
  /** The equivalent etcdctl command. */
  command: string;
  /** The arguments of that command. */
  words: string[];
  /** The user’s password is still to be added, as field 2. */
  passwordOf?: string;
}

/** Values of `RolePermission.type`. */
const READ = 0;
const WRITE = 1;
const READ_WRITE = 2;
/** The start of the range that covers every key: a zero byte, in hexadecimal. */
const FIRST_KEY = '00';

const ROOT = 'root';
/** A role without permissions, which marks the users that the wizard created. */
const MARK = 'etcd-wizard';
const getRole = (user: string): string => `${MARK}-${user}`;
/** A role that marks the wizard's users with a password. No client can have this name. */
const PASSWORD_ROLE = getRole(':login');

/** Whether etcd-wizard created this user, with a password. */
export const hasOwnLogin = ({ users }: EtcdUsers, name: string): boolean =>
  users[name]?.includes(PASSWORD_ROLE) === true;

/** Whether etcd-wizard enabled authentication, rather than an administrator by hand. */
export const isManaged = ({ roles }: EtcdUsers): boolean => MARK in roles;

/** The users that someone else created. One of `wanted` that an interrupted run left half-created is none of them. */
export const listOtherUsers = ({ users }: EtcdUsers, wanted: readonly WantedUser[]): string[] =>
  Object.entries(users).flatMap(([name, roles]) => {
    const isHalfCreated = hasNoOwner(roles) && wanted.some((each) => each.name === name);
    return roles.includes(MARK) || isHalfCreated ? [] : name;
  });

/** A user without other roles is new, or was left half-created by an interrupted run. */
const hasNoOwner = (roles: readonly string[]): boolean => roles.every((each) => each === PASSWORD_ROLE);

/** The limits that etcd-wizard has set, by client. */
export function readAccess({ users, roles }: EtcdUsers = NO_USERS): Map<string, KeyAccess[]> {
  const toAccess = ({ key, type }: RolePermission): KeyAccess => ({
    prefix: key === FIRST_KEY ? '' : Buffer.from(key, 'hex').toString(),
    may: type === READ ? 'read' : 'write',
  });
  const limited = Object.keys(users).filter((name) => users[name]?.includes(getRole(name)));
  return new Map(limited.map((name) => [name, (roles[getRole(name)] ?? []).map(toAccess)]));
}

/**
 * Whether the user can read a key that `access` does not cover.
 * @param present absent while authentication is off, when everyone can read all keys
 */
export function losesReadAccess(name: string, access: readonly KeyAccess[], present: EtcdUsers | undefined): boolean {
  if (access.some(({ prefix }) => prefix === '')) return false;
  const roles = present?.users[name] ?? [];
  if (present === undefined || roles.includes(ROOT)) return true;
  const isCovered = ({ key, end }: RolePermission) =>
    access.some(({ prefix }) => {
      const range = toKeyRange(prefix);
      const startsInside = key.startsWith(range.key.toString('hex'));
      // An empty end stands for a single key, and a zero byte for no upper limit.
      return startsInside && end !== FIRST_KEY && end <= range.end.toString('hex');
    });
  return roles.flatMap((role) => present.roles[role] ?? []).some((each) => each.type !== WRITE && !isCovered(each));
}

/**
 * @param wanted must begin with root, without which etcd does not enable authentication
 * @param options.isOn authentication is already enabled
 * @param options.removes also deletes the wizard's users and roles that are no longer wanted
 */
export function listUserSteps(
  wanted: readonly WantedUser[],
  { users, roles }: EtcdUsers,
  { isOn, removes }: { isOn: boolean; removes: boolean },
): UserStep[] {
  const neededRoles = [
    ...wanted.flatMap(({ name, access }) => (access ? [{ name: getRole(name), access }] : [])),
    ...(wanted.some(({ hasPassword }) => hasPassword) ? [{ name: PASSWORD_ROLE, access: [] }] : []),
  ];
  const roleSteps = [{ name: MARK, access: [] }, ...neededRoles].flatMap((role) =>
    listRoleSteps(role, roles[role.name]),
  );
  // Users with full access come first, so that an interrupted run cannot lock out the administrator.
  const userSteps = wanted
    .toSorted((a, b) => Number(a.access !== undefined) - Number(b.access !== undefined))
    .flatMap((user) => listStepsOfUser(user, users[user.name]));
  const steps = [...roleSteps, ...userSteps];
  if (!isOn) steps.push(createStep('AuthEnable', {}, 'auth', 'enable'));
  if (!removes) return steps;
  const surplusUsers = listOwnUsers(users).filter(
    (name) => name !== ROOT && wanted.every((each) => each.name !== name),
  );
  const surplusRoles = listOwnRoles(roles).filter((role) => neededRoles.every(({ name }) => name !== role));
  return [...steps, ...surplusUsers.map(deleteUser), ...surplusRoles.map(deleteRole)];
}

/** Disables authentication, so that every client certificate has full access again. Users and roles stay. */
export const switchOff = (): UserStep => createStep('AuthDisable', {}, 'auth', 'disable');

/** Disables authentication, and deletes the users and roles that the wizard created. */
export const listStepsBack = ({ users, roles }: EtcdUsers): UserStep[] => [
  switchOff(),
  ...listOwnUsers(users).map(deleteUser),
  ...[...listOwnRoles(roles), MARK].map(deleteRole),
];

function listRoleSteps(
  { name, access }: { name: string; access: readonly KeyAccess[] },
  existing: readonly RolePermission[] | undefined,
): UserStep[] {
  const wanted = access.map(({ prefix, may }) => {
    const { key, end } = toKeyRange(prefix);
    return { prefix, type: may === 'write' ? READ_WRITE : READ, key: key.toString('hex'), end: end.toString('hex') };
  });
  const isSameRange = (a: RolePermission, b: RolePermission) => a.key === b.key && a.end === b.end;
  return [
    // Creates the role, grants the permissions that are missing or differ, and revokes those for other ranges.
    ...(existing ? [] : [createStep('RoleAdd', { 1: name }, 'role', 'add', name)]),
    ...wanted
      .filter((each) => !existing?.some((other) => isSameRange(each, other) && each.type === other.type))
      .map(({ prefix, type, key, end }) =>
        createStep(
          'RoleGrantPermission',
          { 1: name, 2: { 1: BigInt(type), 2: Buffer.from(key, 'hex'), 3: Buffer.from(end, 'hex') } },
          ...['role', 'grant-permission', '--prefix=true', name, type === READ_WRITE ? 'readwrite' : 'read', prefix],
        ),
      ),
    ...(existing ?? [])
      .filter((each) => !wanted.some((other) => isSameRange(each, other)))
      .map(({ key, end }) =>
        createStep(
          'RoleRevokePermission',
          { 1: name, 2: Buffer.from(key, 'hex'), 3: Buffer.from(end, 'hex') },
          ...[
            'role',
            'revoke-permission',
            '--prefix=true',
            name,
            key === FIRST_KEY ? '' : Buffer.from(key, 'hex').toString(),
          ],
        ),
      ),
  ];
}

function listStepsOfUser(wanted: WantedUser, existing: readonly string[] | undefined): UserStep[] {
  const { name, access, hasPassword = false } = wanted;
  // A user that gains or loses its password is created anew.
  if (existing?.includes(MARK) && existing.includes(PASSWORD_ROLE) !== hasPassword)
    return [deleteUser(name), ...listStepsOfUser(wanted, undefined)];
  const role = access ? getRole(name) : ROOT;
  const isCreatedHere = hasNoOwner(existing ?? []);
  const markerRoles = hasPassword ? [PASSWORD_ROLE, MARK] : [MARK];
  const wantedRoles = isCreatedHere ? [...markerRoles, role] : [role];
  // Only a limited user loses its other roles, because those could widen its access.
  const surplusRoles = access ? (existing ?? []).filter((each) => ![role, MARK, PASSWORD_ROLE].includes(each)) : [];
  return [
    ...(existing ? [] : [addUser(name, hasPassword)]),
    ...wantedRoles
      .filter((each) => !existing?.includes(each))
      .map((each) => createStep('UserGrantRole', { 1: name, 2: each }, 'user', 'grant-role', name, each)),
    ...surplusRoles.map((each) =>
      createStep('UserRevokeRole', { 1: name, 2: each }, 'user', 'revoke-role', name, each),
    ),
  ];
}

function addUser(name: string, hasPassword: boolean): UserStep {
  if (hasPassword) return { ...createStep('UserAdd', { 1: name }, 'user', 'add', name), passwordOf: name };
  return createStep('UserAdd', { 1: name, 3: { 1: true } }, 'user', 'add', name, '--no-password');
}

export const setPassword = (name: string): UserStep => ({
  ...createStep('UserChangePassword', { 1: name }, 'user', 'passwd', '--interactive=false', name),
  passwordOf: name,
});

const listOwnUsers = (users: EtcdUsers['users']): string[] =>
  Object.entries(users).flatMap(([name, roles]) => (roles.includes(MARK) ? [name] : []));
export const isOwnRole = (name: string): boolean => name.startsWith(getRole(''));
const listOwnRoles = (roles: EtcdUsers['roles']): string[] => Object.keys(roles).filter(isOwnRole);

const deleteUser = (name: string): UserStep => createStep('UserDelete', { 1: name }, 'user', 'delete', name);
const deleteRole = (name: string): UserStep => createStep('RoleDelete', { 1: name }, 'role', 'delete', name);
const createStep = (method: string, request: MessageFields, ...words: string[]): UserStep => ({
  method,
  request,
  command: quoteAll(['etcdctl', ...words]),
  words,
});

/** "read /a/, write /b/", for the plan. */
export const formatAccess = (access: readonly KeyAccess[]): string =>
  access
    .map(({ prefix, may }) => {
      const keys = prefix === '' ? t`all keys` : prefix;
      return may === 'write' ? t`read and write ${keys}` : t`read ${keys}`;
    })
    .join(', ') || t`no keys`;
