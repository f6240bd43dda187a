/** A fake of the temporary etcd in which a restore sets its users. Snapshots of the fake cluster have none. */
import { createDatabase } from '../../src/etcd/bolt-write.ts';
import { toKeyRange } from '../../src/etcd/key-range.ts';
import { encodeMessage, type Fields, Message } from '../../src/etcd/protobuf.ts';
import { MemoryUsers } from './memory-users.ts';

/** @param commands and `input` as set-users.sh gets them */
export function runUserCommands(commands: readonly string[], input: Buffer): { users: MemoryUsers; database: Buffer } {
  const users = new MemoryUsers();
  const call = (method: string, request: Fields = {}) => users.answer(method, new Message(encodeMessage(request)));
  const passwords = input.toString('latin1').split('\n\n')[2]?.split('\n') ?? [];
  const rest = [...commands];
  while (rest.length > 0) {
    const words = rest.splice(0, Number(rest.shift()));
    const verb = words.slice(0, 2).join(' ');
    const [name = '', value = '', prefix = ''] = words.slice(words.indexOf('--') + 1);
    const { key, end } = toKeyRange(prefix);
    if (verb === 'auth enable') call('AuthEnable');
    else if (verb === 'role add') call('RoleAdd', { 1: name });
    else if (verb === 'user grant-role') call('UserGrantRole', { 1: name, 2: value });
    else if (verb === 'user add') call('UserAdd', { 1: name });
    else if (verb === 'user passwd') call('UserChangePassword', { 1: name, 2: passwords.shift() });
    else call('RoleGrantPermission', { 1: name, 2: { 1: value === 'read' ? 0n : 2n, 2: key, 3: end } });
  }
  const listValues = (method: string, request?: Fields) => call(method, request).map((each) => each[2] as string);
  const listEntries = (kind: 'User' | 'Role', field: number) =>
    listValues(`${kind}List`).map((name) => ({
      key: Buffer.from(name),
      value: encodeMessage({ [field]: listValues(`${kind}Get`, { 1: name }) }),
    }));
  const auth = [{ key: Buffer.from('authEnabled'), value: Buffer.of(Number(users.isOn)) }];
  return {
    users,
    database: createDatabase({ auth, authUsers: listEntries('User', 3), authRoles: listEntries('Role', 2) }),
  };
}
