/** The users and roles of the fake etcd. Only reads are limited by them. */
import type { encodeMessage } from '../../src/etcd/protobuf.ts';
import { Message } from '../../src/etcd/protobuf.ts';

type Fields = Parameters<typeof encodeMessage>[0];

export class MemoryUsers {
  isOn = false;
  readonly #users = new Map<string, Set<string>>();
  /** Encoded permissions by role and first key. */
  readonly #roles = new Map<string, Map<string, Buffer>>();

  readonly passwords = new Map<string, string>();

  /** @param name absent for a caller without a name */
  canRead(name: string | undefined, key: Buffer): boolean {
    const roles = [...(this.#users.get(name ?? '') ?? [])];
    const permissions = roles.flatMap((role) => [...(this.#roles.get(role)?.values() ?? [])]);
    const covers = (permission: Message) =>
      key.compare(permission.bytes(2)) >= 0 && (permission.text(3) === '\0' || key.compare(permission.bytes(3)) < 0);
    return !this.isOn || roles.includes('root') || permissions.some((each) => covers(new Message(each)));
  }

  /** Answers a call of the Auth service. */
  answer(method: string, request: Message): Fields[] {
    const name = request.text(1);
    const user = this.#users.get(name);
    const role = this.#roles.get(name);
    if (method === 'AuthEnable' || method === 'AuthDisable') this.isOn = method === 'AuthEnable';
    if (method === 'UserAdd' || method === 'UserChangePassword') this.passwords.set(name, request.text(2));
    const changes: Record<string, () => unknown> = {
      UserAdd: () => this.#users.set(name, new Set()),
      UserDelete: () => this.#users.delete(name),
      UserGrantRole: () => user?.add(request.text(2)),
      UserRevokeRole: () => user?.delete(request.text(2)),
      RoleAdd: () => this.#roles.set(name, new Map()),
      RoleDelete: () => {
        for (const roles of [this.#roles, ...this.#users.values()]) roles.delete(name);
      },
      RoleGrantPermission: () => role?.set(new Message(request.bytes(2)).text(2), request.bytes(2)),
      RoleRevokePermission: () => role?.delete(request.text(2)),
    };
    changes[method]?.();
    const lists: Record<string, Iterable<string | Buffer> | undefined> = {
      UserList: this.#users.keys(),
      RoleList: this.#roles.keys(),
      UserGet: user,
      RoleGet: role?.values(),
    };
    return [...(lists[method] ?? [])].map((each) => ({ 2: each }));
  }
}
