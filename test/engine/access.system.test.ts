/** The verification of access, against real members. The hosts are this machine, without any member's files. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConvergeOptions, REPLAY } from '../../src/engine/options.ts';
import { AccessVerification } from '../../src/engine/verify/access/index.ts';
import { listUserSteps, type WantedUser } from '../../src/etcd/users.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { changeUsers, readUsers } from '../../src/etcd-client/users.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import { dialFromHere } from '../../src/hosts/dial-name.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { writeCrl } from '../../src/pki/crl-writer.ts';
import type { Plan } from '../../src/plan/types.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { TestCluster } from '../health/cluster.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';
import { listHosts } from './test-hosts.ts';

const versions: EtcdVersion[] = ['3.4', '3.6'];
const binaries = new Map(
  await Promise.all(versions.map(async (each) => [each, (await findEtcd(each))?.etcd] as const)),
);
const { signal } = new AbortController();

const APP: WantedUser = { name: 'app', access: [{ prefix: '/app/', may: 'write' }] };
const PATRONI: WantedUser = { name: 'patroni', hasPassword: true, access: [{ prefix: '/service/', may: 'write' }] };
const USERS = [{ name: 'root' }, APP, PATRONI];

describe.each(versions.filter((each) => binaries.get(each)))('the verification of access with etcd %s', (version) => {
  let cluster: TestCluster;
  let state: ClusterState;
  let root: EndpointClient;

  const issue = async ({ name, hasPassword }: WantedUser) => {
    const leaf = await cluster.authority.issue({
      role: 'client',
      commonName: name,
      anonymous: hasPassword || undefined,
    });
    await state.clients.save(leaf);
    return inspectCertificate(leaf.certificatePem).serial;
  };
  const writeList = (...serials: string[]) =>
    writeFile(
      join(cluster.folder, 'revoked.crl'),
      writeCrl(
        'test',
        serials.map((serial) => ({ serial, at: 0 })),
      ),
    );
  const start = async () => {
    cluster.start('m1');
    await waitForQuorum(cluster, { signal, timeoutMs: 60_000, emit: () => undefined });
  };
  const setUsers = async (wanted: readonly WantedUser[]) => {
    for (const step of listUserSteps(wanted, await readUsers(root), { isOn: await root.usesAuth(), removes: true }))
      await changeUsers(root, step, step.passwordOf && 'the-password');
  };

  interface Run {
    users?: readonly WantedUser[];
    revoked?: string[];
    apply?: () => Promise<unknown>;
    sharesCa?: boolean;
  }
  async function verify({ users = USERS, revoked = [], apply, sharesCa }: Run = {}) {
    const clients = users.map(({ name, access, hasPassword }) => ({
      commonName: name,
      access,
      anonymous: hasPassword,
    }));
    const ca = { peers: sharesCa ? 'same' : 'separate' };
    const profile = profileOf({ hosts: listHosts(cluster), ca, certificates: { clients } });
    const options = { profile, profileName: 'lab', state, signal, operation: REPLAY, now: Date.now } as ConvergeOptions;
    const plan = {
      state: 'running',
      findings: [],
      actions: apply ? [{ kind: 'users' }] : [],
      resolved: { revoked: revoked.map((serial) => ({ serial, at: 1, client: 'app' })) },
    } as unknown as Plan;
    const host = {
      host: 'm1',
      exec: async () => ({ code: 0, stdout: Buffer.of() }),
      dial: (address: string, port: number) => dialFromHere(address, port, { timeoutMs: 3000 }),
    } as unknown as Transport;
    const hosts = new Map([['m1', host]]);
    using verification = new AccessVerification(0);
    await verification.prepare(options, plan, hosts);
    await apply?.();
    const { lines, findings } = await verification.verify(options, plan, hosts);
    return { ids: findings.map(({ id }) => id), text: lines.join('\n') };
  }

  beforeAll(async () => {
    cluster = await TestCluster.create(binaries.get(version) ?? '', 1, ['--client-crl-file=revoked.crl']);
    state = new ClusterState(cluster.folder, 'lab');
    await state.saveCa('client', { certificatePem: cluster.authority.caPem });
    for (const user of USERS) await issue(user);
    await state.clients.replacePassword('patroni', 'the-password');
    await writeList();
    await start();
    root = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials, { timeouts: { request: 20_000 } });
  }, 120_000);
  afterAll(async () => {
    root?.close();
    await cluster?.remove();
  });

  it('fails while authentication is off', async () => {
    expect((await verify()).ids).toEqual(['access-too-wide']);
  });

  it('passes once the limits apply, and writes no key', async () => {
    await setUsers(USERS);
    const revision = await root.revision();
    expect(await verify()).toEqual({ ids: [], text: expect.stringContaining('Limits verified: app and patroni.') });
    expect(await root.revision()).toBe(revision);
  });

  it('finds that a request without Accept gets the rights of the server’s name', async () => {
    await setUsers([...USERS, { name: 'member' }]);
    expect((await verify()).ids).toEqual(['access-json-leak']);
  });

  it.each([
    ['/', 'access-too-wide'],
    ['/app/inner/', 'access-denied'],
  ])('finds that etcd gives the prefix %s instead', async (prefix, id) => {
    await setUsers([{ name: 'root' }, { ...APP, access: [{ prefix, may: 'write' }] }, PATRONI]);
    expect((await verify()).ids).toEqual([id]);
  });

  it('finds a password that etcd does not know', async () => {
    await setUsers(USERS);
    await state.clients.replacePassword('patroni', 'invented');
    const { ids } = await verify();
    await state.clients.replacePassword('patroni', 'the-password');
    expect(ids).toEqual(['access-login']);
  });

  it('finds a limited client that the peer port accepts', async () => {
    expect((await verify({ sharesCa: true })).ids).toEqual(['access-peer-port']);
  });

  it('does not take a missing user for a revocation', async () => {
    const users = [{ name: 'root' }, PATRONI];
    await setUsers(users);
    expect((await verify({ users })).ids).toEqual(['access-kept']);
    await setUsers(USERS);
  });

  it('counts a revocation only once connections are closed, and while the member is up', async () => {
    const { serial } = inspectCertificate((await state.clients.read('app'))?.certPem ?? '');
    const revoked = [serial];
    const apply = () => Promise.all([writeList(serial), issue(APP)]);
    expect((await verify({ revoked, apply })).ids).toEqual(['access-connected']);
    await cluster.stop('m1');
    expect((await verify({ revoked })).ids).toEqual(['access-unanswered']);
    await start();
    expect(await verify({ revoked })).toEqual({ ids: [], text: expect.stringContaining('refused: old files of app.') });
  }, 120_000);

  it('verifies 50 limited clients', async () => {
    const more = Array.from({ length: 47 }, (_, index): WantedUser => ({ ...APP, name: `app${index}` }));
    for (const user of more) await issue(user);
    const users = [...USERS, ...more];
    await setUsers(users);
    expect(await verify({ users })).toEqual({ ids: [], text: expect.stringContaining('and 46 more') });
  }, 120_000);
});
