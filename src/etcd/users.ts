/**
 * Steps that make etcd's own users and roles those of a profile. A user is the common name of a client certificate. Users and roles that
 * were made by hand stay, unless a client of the profile has that name.
 */
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { toKeyRange } from './key-range.ts';

/** Keys that a client may use. */
export interface KeyAccess {
  /** '' for every key. */
  prefix: string;
  may: 'read' | 'write';
}

export interface WantedUser {
  name: string;
  /** Absent: everything. */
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

export interface EtcdUsers {
  /** Roles by user. */
  users: Record<string, string[]>;
  roles: Record<string, RolePermission[]>;
}

/** Fields of a protobuf message by number; a nested record is a message of its own. */
export interface MessageFields {
  [field: number]: string | bigint | boolean | Buffer | MessageFields;
}

/** One call of etcd's service Auth. */
export interface UserStep {
  method: string;
  request: MessageFields;
  /** The same with etcdctl. */
  command: string;
  /** The user’s password is still to be added, as field 2. */
  passwordOf?: string;
}

const ROOT = 'root';
/** A role without permissions, for the users that were made here. */
export const MARK = 'etcd-wizard';
const getRole = (user: string): string => `${MARK}-${user}`;
/** Marks those of them that have a password, which etcd gives to new users only. No client can have this name. */
const LOGIN = getRole(':login');

/** Whether a replay made this user, with a password. */
export const hasOwnLogin = ({ users }: EtcdUsers, name: string): boolean => users[name]?.includes(LOGIN) === true;

/** Whether users were switched on by a replay, and not by hand. */
export const isManaged = ({ roles }: EtcdUsers): boolean => MARK in roles;

/** The limits that a replay has set, by client. */
export function readAccess({ users, roles }: EtcdUsers = { users: {}, roles: {} }): Map<string, KeyAccess[]> {
  const toAccess = ({ key, type }: RolePermission): KeyAccess => ({
    prefix: key === '00' ? '' : Buffer.from(key, 'hex').toString(),
    may: type === 0 ? 'read' : 'write',
  });
  const limited = Object.keys(users).filter((name) => users[name]?.includes(getRole(name)));
  return new Map(limited.map((name) => [name, (roles[getRole(name)] ?? []).map(toAccess)]));
}

/** @param wanted its first user is root, without which etcd does not switch users on */
export function listUserSteps(
  wanted: readonly WantedUser[],
  { users, roles }: EtcdUsers,
  { isOn, removes }: { isOn: boolean; removes: boolean },
): UserStep[] {
  const limited = [
    ...wanted.flatMap(({ name, access }) => (access ? [{ name: getRole(name), access }] : [])),
    ...(wanted.some(({ hasPassword }) => hasPassword) ? [{ name: LOGIN, access: [] }] : []),
  ];
  const isSurplus = (name: string) => name !== ROOT && wanted.every((each) => each.name !== name);
  return [
    ...[{ name: MARK, access: [] }, ...limited].flatMap((role) => listRoleSteps(role, roles[role.name])),
    // First those who may do everything: nobody is locked out, wherever it is interrupted.
    ...[...wanted]
      .sort((a, b) => Number(a.access !== undefined) - Number(b.access !== undefined))
      .flatMap((user) => listStepsOfUser(user, users[user.name])),
    ...(isOn ? [] : [step('AuthEnable', {}, 'auth', 'enable')]),
    ...(removes
      ? [
          ...listMarked(users).filter(isSurplus).map(deleteUser),
          ...listOwnRoles(roles)
            .filter((role) => limited.every(({ name }) => name !== role))
            .map(deleteRole),
        ]
      : []),
  ];
}

/** Every client certificate opens everything again. Users and roles stay. */
export const switchOff = (): UserStep => step('AuthDisable', {}, 'auth', 'disable');

export const listStepsBack = ({ users, roles }: EtcdUsers): UserStep[] => [
  switchOff(),
  ...listMarked(users).map(deleteUser),
  ...[...listOwnRoles(roles), MARK].map(deleteRole),
];

function listRoleSteps(
  { name, access }: { name: string; access: readonly KeyAccess[] },
  present: readonly RolePermission[] | undefined,
): UserStep[] {
  const wanted = access.map(({ prefix, may }) => {
    const { key, end } = toKeyRange(prefix);
    return { prefix, type: may === 'write' ? 2 : 0, key: key.toString('hex'), end: end.toString('hex') };
  });
  const isSameRange = (a: RolePermission, b: RolePermission) => a.key === b.key && a.end === b.end;
  return [
    ...(present ? [] : [step('RoleAdd', { 1: name }, 'role', 'add', name)]),
    ...wanted
      .filter((each) => !present?.some((other) => isSameRange(each, other) && each.type === other.type))
      .map(({ prefix, type, key, end }) =>
        step(
          'RoleGrantPermission',
          { 1: name, 2: { 1: BigInt(type), 2: Buffer.from(key, 'hex'), 3: Buffer.from(end, 'hex') } },
          ...['role', 'grant-permission', '--prefix=true', name, type === 2 ? 'readwrite' : 'read', prefix],
        ),
      ),
    ...(present ?? [])
      .filter((each) => !wanted.some((other) => isSameRange(each, other)))
      .map(({ key, end }) =>
        step(
          'RoleRevokePermission',
          { 1: name, 2: Buffer.from(key, 'hex'), 3: Buffer.from(end, 'hex') },
          ...[
            'role',
            'revoke-permission',
            '--prefix=true',
            name,
            key === '00' ? '' : Buffer.from(key, 'hex').toString(),
          ],
        ),
      ),
  ];
}

function listStepsOfUser(wanted: WantedUser, present: readonly string[] | undefined): UserStep[] {
  const { name, access, hasPassword = false } = wanted;
  if (present?.includes(MARK) && present.includes(LOGIN) !== hasPassword)
    return [deleteUser(name), ...listStepsOfUser(wanted, undefined)];
  const role = access ? getRole(name) : ROOT;
  // Nothing more is left from an interrupted run.
  const isOwn = !present || present.every((each) => each === LOGIN);
  const granted = [...(isOwn ? [...(hasPassword ? [LOGIN] : []), MARK] : []), role];
  const surplus = access ? (present ?? []).filter((each) => ![role, MARK, LOGIN].includes(each)) : [];
  return [
    ...(present
      ? []
      : hasPassword
        ? [{ ...step('UserAdd', { 1: name }, 'user', 'add', name), passwordOf: name }]
        : [step('UserAdd', { 1: name, 3: { 1: true } }, 'user', 'add', name, '--no-password')]),
    ...granted
      .filter((each) => !present?.includes(each))
      .map((each) => step('UserGrantRole', { 1: name, 2: each }, 'user', 'grant-role', name, each)),
    ...surplus.map((each) => step('UserRevokeRole', { 1: name, 2: each }, 'user', 'revoke-role', name, each)),
  ];
}

const listMarked = (users: EtcdUsers['users']): string[] =>
  Object.entries(users).flatMap(([name, roles]) => (roles.includes(MARK) ? [name] : []));
const listOwnRoles = (roles: EtcdUsers['roles']): string[] =>
  Object.keys(roles).filter((name) => name.startsWith(getRole('')));

const deleteUser = (name: string): UserStep => step('UserDelete', { 1: name }, 'user', 'delete', name);
const deleteRole = (name: string): UserStep => step('RoleDelete', { 1: name }, 'role', 'delete', name);
const step = (method: string, request: MessageFields, ...words: string[]): UserStep => ({
  method,
  request,
  command: quoteAll(['etcdctl', ...words]),
});

/** "read /a/, write /b/", for the plan. */
export const formatAccess = (access: readonly KeyAccess[]): string =>
  access
    .map(({ prefix, may }) => {
      const keys = prefix === '' ? t`all keys` : prefix;
      return may === 'write' ? t`read and write ${keys}` : t`read ${keys}`;
    })
    .join(', ') || t`no keys`;
