/** Changes of etcd's own users, against a server that writes down its calls. */
import { expect, it, onTestFinished } from 'vitest';
import { setUsers } from '../../../src/engine/apply/users.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { encodeMessage, Message } from '../../../src/etcd/protobuf.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { answerCall, etcdServer, STATUS } from '../../health/servers.ts';
import { formatOutcome, settle } from '../outcome.ts';

interface Given {
  isOn?: boolean;
  /** The cluster has the user `old`, with this role. */
  role?: string;
  isLimited?: boolean;
  pauses?: boolean;
  off?: string[];
  refuses?: string;
}

const CLIENTS = [{ commonName: 'root' }, { commonName: 'app', anonymous: true, access: [] }];

it.each<[string, Given]>([
  ['are paused', { isOn: true, role: 'etcd-wizard', isLimited: true, pauses: true }],
  ['that are off need no pause', { isLimited: true, pauses: true }],
  ['are made and switched on', { isLimited: true }],
  ['that the profile no longer has are removed', { isOn: true, role: 'etcd-wizard', isLimited: true }],
  ['stay while a member is off', { isOn: true, role: 'etcd-wizard', isLimited: true, off: ['pi2'] }],
  ['of a replay go when no client is limited', { isOn: true, role: 'etcd-wizard' }],
  ['that were made by hand stay', { isOn: true, role: 'theirs' }],
  ['that etcd refuses come with the commands', { isOn: true, pauses: true, refuses: 'AuthDisable' }],
])('users %s', async (_, { isOn, role, isLimited, pauses, off, refuses }) => {
  const calls: string[] = [];
  const server = await etcdServer(undefined, (stream, path) => {
    const call = path.slice(path.lastIndexOf('/') + 1);
    const fail = (text: string) => answerCall(stream, Buffer.alloc(0), { 'grpc-status': '9', 'grpc-message': text });
    const answers = {
      Status: STATUS,
      ...(role && { UserList: { 2: 'old' }, UserGet: { 2: role }, RoleList: { 2: role } }),
    };
    stream.once('data', (data: Buffer) => {
      const request = new Message(data.subarray(5));
      if (/(Add|Delete|Role|able)$/.test(call)) calls.push(`${call} ${request.text(1)} ${request.text(2)}`.trim());
      if (call === refuses) fail('permission denied');
      else if (call === 'Authenticate') fail(isOn ? 'invalid user ID' : 'authentication is not enabled');
      else answerCall(stream, encodeMessage(answers[call as 'Status'] ?? {}));
    });
  });
  onTestFinished(server.close);
  const hosts = [{ name: 'pi1', address: '127.0.0.1', clientPort: server.port }];
  const context = {
    profile: profileOf({ hosts, ...(isLimited && { certificates: { clients: CLIENTS } }) }),
    state: { clients: { ensurePassword: async (name: string) => `password-of-${name}` } },
    operation: { allowed: { absentMembers: off } },
    credentials: async () => ({ caPem: '' }),
    plain: true,
    plan: {},
    touched: new Set(),
  } as unknown as ApplyContext;
  const end = await settle(setUsers(context, { host: 'pi1', commands: ['etcdctl auth disable'], pauses } as never));
  expect(formatOutcome({ ...end, calls })).toMatchSnapshot();
  expect([...context.touched]).toEqual(['pi1']);
});
