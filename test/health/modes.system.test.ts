/** Members without the JSON gateway, with a full database, and with authentication. */
import { afterEach, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { evaluateHealth } from '../../src/health/evaluate.ts';
import { sampleEndpoint } from '../../src/health/sample.ts';
import { sampleCluster, waitForQuorum } from '../../src/health/wait.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';
import { TestCluster } from './cluster.ts';

const versions: EtcdVersion[] = ['3.4', '3.5'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, await findEtcd(version)] as const)),
);

describe.each(versions)('the health of one member of etcd %s', (version) => {
  const binary = binaries.get(version)?.etcd;
  let cluster: TestCluster | undefined;
  afterEach(() => cluster?.remove());

  const started = async (...extra: string[]) => {
    cluster = await TestCluster.create(binary ?? '', 1, extra);
    cluster.start('m1');
    await waitForQuorum(
      { members: cluster.members, credentials: cluster.credentials },
      { signal: new AbortController().signal, timeoutMs: 20_000, emit: () => undefined },
    );
    return { cluster, client: new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials) };
  };

  it.skipIf(binary === undefined)('is read over gRPC if the JSON gateway is off', async () => {
    const { cluster, client } = await started('--enable-grpc-gateway=false');
    const sample = await sampleEndpoint(client, { name: 'm1', url: client.url });
    const [member] = (await client.members()).members;
    const peerUrls = [...(member?.peerUrls ?? []), 'https://127.0.0.1:1'];
    await client.updateMember(member?.id ?? '', peerUrls);
    expect((await client.members()).members).toMatchObject([{ id: member?.id, peerUrls }]);
    client.close();
    expect(sample).toMatchObject({
      raftIndex: expect.any(Number),
      healthy: true,
      quorumRead: true,
      tls: 'verified',
      version: expect.stringContaining(version),
    });
    expect(sample.chain).not.toEqual([]);
    const health = await sampleCluster({ members: cluster.members, credentials: cluster.credentials });
    expect(health).toMatchObject({ state: 'healthy', quorum: '1 of 1 up, no fault tolerance' });
  });

  it.skipIf(binary === undefined)('is degraded after an alarm, with the remedy as a remark', async () => {
    const { cluster, client } = await started();
    const { memberId } = await client.status();
    await cluster.post('maintenance/alarm', { action: 'ACTIVATE', memberID: memberId, alarm: 'NOSPACE' });
    expect(await client.alarms()).toEqual([{ memberId, kind: 'NOSPACE' }]);
    const sample = await sampleEndpoint(client, { name: 'm1', url: client.url });
    client.close();
    expect(sample).toMatchObject({ alarms: ['NOSPACE'], healthy: false, quorumRead: true });
    const health = evaluateHealth([sample], { now: Date.now() });
    expect(health.state).toBe('degraded');
    expect(health.remarks[0]).toMatch(/NOSPACE alarm: the database is full/);
  });

  it.skipIf(binary === undefined)('is read as the certificate’s user if authentication is on', async () => {
    const { cluster, client } = await started();
    await cluster.post('auth/user/add', { name: 'root', password: 'secret' });
    await cluster.post('auth/role/add', { name: 'root' });
    await cluster.post('auth/user/grant', { user: 'root', role: 'root' });
    expect(await client.usesAuth()).toBe(false);
    expect(await cluster.post('auth/enable', {})).toBe(200);
    expect(await client.usesAuth()).toBe(true);
    const sample = await sampleEndpoint(client, { name: 'm1', url: client.url });
    expect(sample).toMatchObject({ healthy: true, quorumRead: true, raftIndex: expect.any(Number) });
    expect(sample.denied).toBeUndefined();
    await client.put('a', 'b');
    client.close();

    const { certificatePem, keyPem } = await cluster.authority.issue({ role: 'client', commonName: 'nobody' });
    const stranger = new EndpointClient(client.url, { ...cluster.credentials, certPem: certificatePem, keyPem });
    const denied = expect.stringContaining('authentication is enabled and denied the request');
    expect(await sampleEndpoint(stranger, { name: 'm1', url: client.url })).toMatchObject({ healthy: true, denied });
    await expect(stranger.put('a', 'b')).rejects.toMatchObject({ stage: 'etcd', kind: 'denied', message: denied });
    stranger.close();
  });
});
