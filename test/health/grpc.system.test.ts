/** A real etcd, as the client of its API sees it; its JSON gateway is locked out by `--client-cert-allowed-hostname`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { verifyCluster } from '../../src/health/verify-cluster.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import type { TlsCredentials } from '../../src/pki/types.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';
import { credentialsOf, TestCluster } from './cluster.ts';

const NAME = 'localhost';
const signal = new AbortController().signal;
const versions: EtcdVersion[] = ['3.4', '3.5'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, (await findEtcd(version))?.etcd ?? ''] as const)),
);
const quiet = { emit: () => undefined, signal };

async function named(cluster: TestCluster): Promise<TlsCredentials> {
  const { authority } = cluster;
  return credentialsOf(
    authority.caPem,
    await authority.issue({ role: 'client', commonName: 'root', dnsNames: [NAME] }),
  );
}

describe.each(versions.filter((version) => binaries.get(version) !== ''))('EndpointClient with etcd %s', (version) => {
  let cluster: TestCluster;
  let credentials: TlsCredentials;
  beforeAll(async () => {
    cluster = await TestCluster.create(binaries.get(version) ?? '', 3, [`--client-cert-allowed-hostname=${NAME}`]);
    credentials = await named(cluster);
    cluster.start('m1', 'm2', 'm3');
    await waitForQuorum({ members: cluster.members, credentials }, { ...quiet, timeoutMs: 20_000 });
  }, 60_000);
  afterAll(async () => await cluster?.remove());

  it('writes, reads and deletes through each member with a certificate for the allowed host name', async () => {
    const { members } = cluster;
    const proof = await verifyCluster({ members, credentials, transports: new Map(), readOnly: false, ...quiet });
    expect(proof.problems).toEqual([]);
    expect(proof.health).toMatchObject({ state: 'healthy', up: 3 });
    expect(
      proof.results.map(({ what, outcome }) => `${what} ${outcome}`).filter((each) => !each.endsWith(' ok')),
    ).toEqual([]);
  });

  it('reports a refused certificate without the allowed host name', async () => {
    const client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
    await expect(client.status()).rejects.toMatchObject({ kind: 'client-certificate' });
    client.close();
  });

  it('reads, counts and deletes keys, and manages leases', async () => {
    const client = new EndpointClient(cluster.member('m2').clientUrl, credentials);
    const lease = await client.grantLease(60);
    await client.put('one/ä', 'wert ü', lease);
    await client.put('one/b', '');
    expect(await client.get('one/ä')).toBe('wert ü');
    expect(await client.get('one/b')).toBe('');
    expect(await client.get('two')).toBeUndefined();
    expect(await client.count('one/')).toBe(2);
    await client.revokeLease(lease);
    expect(await client.count('')).toBe(1);
    expect(await client.delete('one/b')).toBe(1);
    await expect(client.revokeLease(lease)).resolves.toBeUndefined();
    expect(await client.alarms()).toEqual([]);
    const { members } = await client.members();
    expect(members.map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3']);
    client.close();
  });

  it('reconnects after a restart of the member', async () => {
    const client = new EndpointClient(cluster.member('m3').clientUrl, credentials);
    await client.status();
    await cluster.stop('m3');
    await expect(client.status()).rejects.toThrow();
    cluster.start('m3');
    await waitForQuorum({ members: cluster.members, credentials }, { ...quiet, timeoutMs: 20_000 });
    expect((await client.status()).version).toMatch(/^3\./);
    client.close();
  }, 30_000);
});
