/** etcd's own users and roles, made from a profile's clients. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { isManaged, listStepsBack, listUserSteps, type WantedUser } from '../../src/etcd/users.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { changePassword, changeUsers, hasOtherPassword, readUsers } from '../../src/etcd-client/users.ts';
import { observeCluster, waitForQuorum } from '../../src/health/wait.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';
import { TestCluster } from './cluster.ts';

const versions: EtcdVersion[] = ['3.4', '3.5'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, await findEtcd(version)] as const)),
);

const FULL: WantedUser[] = [{ name: 'root' }, { name: 'pi1' }];
const READER: WantedUser = { name: 'reader', access: [{ prefix: '/a/', may: 'read' }] };
const PATRONI: WantedUser = { name: 'patroni', hasPassword: true, access: [{ prefix: '/service/', may: 'write' }] };

describe.each(versions)('the users of etcd %s', (version) => {
  const binary = binaries.get(version)?.etcd;
  let cluster: TestCluster;
  let root: EndpointClient;
  const clients: EndpointClient[] = [];
  const connect = async (commonName: string) => {
    const { certificatePem, keyPem } = await cluster.authority.issue({ role: 'client', commonName });
    const credentials = { ...cluster.credentials, certPem: certificatePem, keyPem };
    const client = new EndpointClient(cluster.member('m1').clientUrl, credentials);
    clients.push(client);
    return client;
  };

  beforeAll(async () => {
    if (binary === undefined) return;
    cluster = await TestCluster.create(binary, 1);
    cluster.start('m1');
    const { members, credentials } = cluster;
    const options = { signal: new AbortController().signal, timeoutMs: 20_000, emit: () => undefined };
    await waitForQuorum({ members, credentials }, options);
    root = await connect('root');
  }, 60_000);
  afterAll(async () => {
    for (const client of clients) client.close();
    await cluster?.remove();
  });

  /** One step a run, as if each run were interrupted. @returns the number of runs */
  const converge = async (wanted: readonly WantedUser[]) => {
    for (let count = 0; count < 50; count++) {
      const isOn = await root.usesAuth();
      const [step] = listUserSteps(wanted, await readUsers(root), { isOn, removes: true });
      if (step === undefined) return count;
      await changeUsers(root, step, step.passwordOf && 'word');
    }
    throw new Error('it does not end');
  };
  const denied = { kind: 'denied' };

  it.skipIf(binary === undefined)('limit each client to its keys, however often a run is interrupted', async () => {
    await root.put('/a/1', 'one');
    await root.put('/b/1', 'one');
    for (const [method, request] of [
      ['UserAdd', { 1: 'by-hand', 2: 'secret' }],
      ['RoleAdd', { 1: 'mine' }],
      ['UserGrantRole', { 1: 'by-hand', 2: 'mine' }],
    ] as const)
      await changeUsers(root, { method, request, command: '', words: [] });
    expect(await converge([...FULL, READER, PATRONI])).toBeGreaterThan(10);
    expect(await converge([...FULL, READER, PATRONI])).toBe(0);

    const [host, reader, stranger] = await Promise.all(['pi1', 'reader', 'stranger'].map(connect));
    await host?.put('/b/1', 'two');
    expect(await reader?.get('/a/1')).toBe('one');
    expect(await reader?.count('/a/')).toBe(1);
    await expect(reader?.count('')).rejects.toMatchObject(denied);
    await expect(reader?.put('/a/1', 'two')).rejects.toMatchObject(denied);
    await expect(reader?.get('/b/1')).rejects.toMatchObject(denied);
    await expect(stranger?.get('/a/1')).rejects.toMatchObject(denied);
  });

  it.skipIf(binary === undefined)('follow the profile, and leave those that were made by hand', async () => {
    const writer: WantedUser = { name: 'reader', access: [{ prefix: '/b/', may: 'write' }] };
    await converge([...FULL, writer]);
    const reader = await connect('reader');
    await reader.put('/b/1', 'three');
    await expect(reader.get('/a/1')).rejects.toMatchObject(denied);
    const { users, roles } = await readUsers(root);
    expect(Object.keys(users).sort()).toEqual(['by-hand', 'pi1', 'reader', 'root']);
    expect(Object.keys(roles).sort()).toEqual(['etcd-wizard', 'etcd-wizard-reader', 'mine']);
    // A client that may do everything again, and one whose user was there before.
    // A password comes with a new user only.
    await converge([...FULL, { ...writer, hasPassword: true }]);
    const login = (password: string) => root.askAuth('Authenticate', encodeMessage({ 1: 'reader', 2: password }));
    expect((await login('word')).text(2)).not.toBe('');
    await expect(login('other')).rejects.toThrow('invalid user ID or password');
    // The state folder with the password was lost.
    expect(await hasOtherPassword(root, 'reader', 'word')).toBe(false);
    expect(await hasOtherPassword(root, 'by-hand', 'word')).toBe(false);
    expect(await hasOtherPassword(root, 'reader', 'other')).toBe(true);
    await changePassword(root, 'reader', 'other');
    expect(await hasOtherPassword(root, 'reader', 'other')).toBe(false);
    await converge([...FULL, { name: 'reader' }, { name: 'by-hand', access: [] }]);
    expect(await reader.get('/a/1')).toBe('one');
  });

  it.skipIf(binary === undefined)('are read with the cluster while they are on, and can be switched off', async () => {
    const { members } = cluster;
    const { certificatePem, keyPem } = await cluster.authority.issue({ role: 'client', commonName: 'root' });
    const credentials = { ...cluster.credentials, certPem: certificatePem, keyPem };
    const observed = await observeCluster({ members, credentials });
    expect(observed?.users && isManaged(observed.users)).toBe(true);
    for (const step of listStepsBack(await readUsers(root))) await changeUsers(root, step);
    expect(await readUsers(root)).toEqual({ users: { 'by-hand': [] }, roles: { mine: [] } });
    const stranger = await connect('stranger');
    expect(await stranger.get('/a/1')).toBe('one');
    expect(await observeCluster({ members, credentials })).not.toHaveProperty('users');
  });
});
