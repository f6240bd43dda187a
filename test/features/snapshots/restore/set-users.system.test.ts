/** The users of a restored member at its first start, with real etcd and the hosts' real scripts. */
import { execFile } from 'node:child_process';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ApplyContext } from '../../../../src/engine/options.ts';
import { readAccess } from '../../../../src/etcd/users.ts';
import { EndpointClient } from '../../../../src/etcd-client/endpoint.ts';
import { hasOtherPassword, readUsers } from '../../../../src/etcd-client/users.ts';
import { inspectSnapshotFile } from '../../../../src/features/snapshots/file/read.ts';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import { prepareSnapshot } from '../../../../src/features/snapshots/restore/programs.ts';
import { waitForQuorum } from '../../../../src/health/wait.ts';
import { createLocalTransport } from '../../../../src/hosts/local.ts';
import type { Transport } from '../../../../src/hosts/transport.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { credentialsOf, TestCluster } from '../../../health/cluster.ts';
import { type EtcdBinaries, type EtcdVersion, findEtcd } from '../../../setup/etcd.ts';
import { RESTORE } from './request.ts';

const VERSIONS: EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];
const binaries = new Map(await Promise.all(VERSIONS.map(async (each) => [each, await findEtcd(each)] as const)));
const { signal } = new AbortController();
const writes = (prefix: string) => [{ prefix, may: 'write' }];

/** A member that can be restored from a snapshot of itself. */
async function startMember({ etcd, etcdctl }: EtcdBinaries) {
  const cluster = await TestCluster.create(etcd, 1);
  onTestFinished(() => cluster.remove());
  const { folder, members, credentials } = cluster;
  const { clientUrl, peerUrl } = cluster.member('m1');
  const start = async () => {
    cluster.start('m1');
    await waitForQuorum({ members, credentials }, { signal, timeoutMs: 60_000, emit() {} });
  };
  const tls = [`--endpoints=${clientUrl}`, '--cacert=ca.pem', '--cert=client.pem', '--key=client-key.pem'];
  const ask = (line: string) =>
    promisify(execFile)(etcdctl, [...tls, '--command-timeout=30s', ...line.split(' ')], { cwd: folder });
  const connect = async (commonName: string) => {
    const leaf = await cluster.authority.issue({ role: 'client', commonName });
    const client = new EndpointClient(clientUrl, credentialsOf(credentials.caPem, leaf));
    onTestFinished(() => client.close());
    return client;
  };
  /** @returns the scripts, their arguments and the events */
  const restore = async (clients: object[], password?: string): Promise<string> => {
    await ask('snapshot save saved.db');
    await cluster.stop('m1');
    const data = join(folder, 'saved.db');
    const snapshot = await inspectSnapshotFile(data);
    const prepared = await prepareSnapshot({ ...snapshot, data }, signal);
    const { steps } = createRestore({ ...RESTORE, ...prepared, data, bytes: snapshot.bytes });
    const shown: unknown[] = [];
    const local = createLocalTransport('pi1');
    const exec: Transport['exec'] = (script, options) => {
      shown.push(script, options?.args);
      return local.exec(script, { ...options, privileged: false });
    };
    const context = {
      profile: profileOf({
        etcd: { install: 'present', program: etcd },
        certificates: { clients: [{ commonName: 'root' }, ...clients] },
      }),
      plan: { resolved: { versions: {} } },
      state: { clients: { findPassword: async () => password, ensurePassword: async () => password } },
      transports: new Map([['pi1', { ...local, exec }]]),
      touched: new Set(),
      emit: (event: unknown) => shown.push(event),
      signal,
    } as unknown as ApplyContext;
    const flags = ['--name', 'm1', '--initial-cluster', `m1=${peerUrl}`, '--initial-advertise-peer-urls', peerUrl];
    const action = { host: 'pi1', folder: join(folder, 'new'), token: 'new', flags } as never;
    await steps?.['snapshot-users']?.(context, action);
    await steps?.['snapshot-restore']?.(context, action);
    await rm(join(folder, 'm1.etcd'), { recursive: true });
    await rename(join(folder, 'new/data'), join(folder, 'm1.etcd'));
    await start();
    return JSON.stringify(shown);
  };
  await start();
  return { ask, connect, restore };
}

describe.each(VERSIONS)('a member of etcd %s', (version) => {
  const programs = binaries.get(version);

  it.skipIf(!programs)('starts with the profile’s users, whatever the snapshot has', { timeout: 300_000 }, async () => {
    const { ask, connect, restore } = await startMember(programs as EtcdBinaries);
    const denied = { kind: 'denied' };
    const login = { commonName: 'db:1', anonymous: true, access: writes('/db/') };
    const app = (prefix: string) => ({ commonName: 'app', access: writes(prefix) });
    for (const line of ['put /app/a one', 'put /other/a one']) await ask(line);

    // The snapshot has no limits.
    expect(await restore([app('/'), { commonName: 'old' }, login], 'first-password')).not.toContain('first-password');
    expect(await hasOtherPassword(await connect('root'), 'db:1', 'first-password')).toBe(false);
    await expect((await connect('stranger')).get('/app/a')).rejects.toMatchObject(denied);

    // It has wider limits, another password, a removed client, and changes by hand.
    await ask('role grant-permission etcd-wizard-app read a z');
    await ask('user add ann --no-password');
    await restore([app('/app/'), { commonName: 'dash', access: writes("-a 'b' $c") }, login], 'second-password');
    const [root, limited, removed] = await Promise.all([connect('root'), connect('app'), connect('old')]);
    expect(await limited.get('/app/a')).toBe('one');
    await limited.put('/app/a', 'two');
    for (const key of ['/other/a', 'b']) await expect(limited.get(key)).rejects.toMatchObject(denied);
    await expect(removed.get('/app/a')).rejects.toMatchObject(denied);
    expect(await hasOtherPassword(root, 'db:1', 'second-password')).toBe(false);
    expect(readAccess(await readUsers(root)).get('dash')).toEqual(writes("-a 'b' $c"));
    await ask('defrag');

    // This computer lacks the password, and the profile has no limit, but etcd has another user.
    await restore([{ commonName: 'app' }, { commonName: 'db:1', anonymous: true }]);
    expect(await (await connect('app')).get('/other/a')).toBe('one');
    await expect((await connect('ann')).get('/app/a')).rejects.toMatchObject(denied);
    expect(await hasOtherPassword(await connect('root'), 'db:1', 'second-password')).toBe(false);

    await ask('user delete ann');
    await restore([]);
    expect(await (await connect('stranger')).get('/app/a')).toBe('two');
  });
});
