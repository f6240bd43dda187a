import { describe, expect, it } from 'vitest';
import { encodeMessage as encode } from '../../src/etcd/protobuf.ts';
import { hasOtherPassword } from '../../src/etcd-client/users.ts';
import { observeCluster } from '../../src/health/wait.ts';
import { type Replies, type Reply, startFakeEtcd } from './fake-etcd.ts';

const LOGIN = 'etcd-wizard-:login';
const REPLIES: Replies = {
  userList: { 2: ['root', 'app'] },
  userGet: (request) => ({ 2: request.text(1) === 'root' ? ['root'] : ['reader', LOGIN] }),
  roleList: { 2: ['root', 'reader'] },
  roleGet: (request) => (request.text(1) === 'root' ? {} : { 2: encode({ 1: 2n, 2: 'a/', 3: 'a0' }) }),
};
const USERS = {
  users: { root: ['root'], app: ['reader', LOGIN] },
  roles: { root: [], reader: [{ type: 2, key: '612f', end: '6130' }] },
};

describe('hasOtherPassword', () => {
  const WRONG = 'authentication failed, invalid user ID or password';

  it.each<[string, Reply, boolean]>([
    ['app', {}, false],
    ['app', WRONG, true],
    ['app', 'authentication is not enabled', true],
    ['root', WRONG, false],
  ])('of %s, whose login is answered with %j, is %s', async (name, authenticate, expected) => {
    const { client, calls } = await startFakeEtcd({ ...REPLIES, authenticate });
    expect(await hasOtherPassword(client, name, 'first')).toBe(expected);
    const logins = calls.filter(({ method }) => method === 'Auth/Authenticate').map(({ request }) => request);
    expect(logins).toEqual(name === 'app' ? [encode({ 1: 'app', 2: 'first' })] : []);
  });

  it('takes no other failure for a wrong password', async () => {
    const { client } = await startFakeEtcd({ ...REPLIES, authenticate: 'no leader' });
    await expect(hasOtherPassword(client, 'app', 'first')).rejects.toThrow('no leader');
  });
});

it.each<[string, Replies, object | undefined]>([
  ['its users where they are on', {}, { serving: ['a'], users: USERS }],
  ['no users where they are off', { authenticate: 'authentication is not enabled' }, { serving: ['a'] }],
  [
    'unknown users for a client that may not list them',
    { userList: 'permission denied' },
    { serving: ['a'], usersProblem: expect.stringContaining('permission denied') },
  ],
  ['no users without a quorum', { range: 'no leader' }, { serving: [] }],
  ['nothing without a list of members', { memberList: 'permission denied' }, undefined],
])('an observed cluster has %s', async (_, replies, expected) => {
  const { url } = await startFakeEtcd({ ...REPLIES, ...replies });
  expect(await observeCluster({ members: [{ name: 'a', clientUrl: url }], credentials: { caPem: '' } })).toEqual(
    expected && {
      clusterId: '0',
      members: [],
      leader: 'a',
      versions: { a: '3.5.16' },
      databases: [{ member: 'a', bytes: 1 }],
      ...expected,
    },
  );
});
