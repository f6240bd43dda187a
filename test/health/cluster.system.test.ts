/** The health module with real members that start, serve, stop and refuse connections. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { Link } from '../../src/health/link.ts';
import { PROOF_PREFIX } from '../../src/health/round-trip.ts';
import type { VerificationOptions } from '../../src/health/verification-run.ts';
import { verifyCluster } from '../../src/health/verify-cluster.ts';
import { observeCluster, sampleCluster, waitForQuorum } from '../../src/health/wait.ts';
import { createHealthSource } from '../../src/health/watch.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import type { IssuedLeaf } from '../../src/pki/types.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import { type EtcdVersion, findEtcd } from '../setup/etcd.ts';
import { loopback } from '../support/fake-transport.ts';
import { credentialsOf, makeAuthority, TestCluster } from './cluster.ts';

const signal = new AbortController().signal;
const versions: EtcdVersion[] = ['3.4', '3.5'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, await findEtcd(version)] as const)),
);

describe.each(versions)('three members of etcd %s', (version) => {
  const binary = binaries.get(version)?.etcd;
  describe.skipIf(binary === undefined)('the health module with mutual TLS', () => {
    let cluster: TestCluster;
    const events: RunEvent[] = [];
    const emit = (event: RunEvent) => void events.push(event);
    const target = () => ({ members: cluster.members, credentials: cluster.credentials });

    beforeAll(async () => {
      cluster = await TestCluster.create(binary ?? '');
    });
    afterAll(() => cluster.remove());

    it('names the missing members while it waits for a quorum', async () => {
      cluster.start('m1');
      const waiting = waitForQuorum({ ...target(), timeouts: { tls: 500 } }, { signal, timeoutMs: 30_000, emit });
      await expect
        .poll(
          () =>
            events.find(
              (event) => event.type === 'waiting' && event.host === 'm1' && /m2, m3 have not joined/.test(event.reason),
            ),
          { timeout: 10_000 },
        )
        .toBeTruthy();
      expect(events).toContainEqual({
        type: 'waiting',
        host: 'm2',
        reason: expect.stringContaining('not started yet'),
      });
      cluster.start('m2', 'm3');
      expect(await waiting).toMatchObject({ state: 'healthy', quorum: '3 of 3 up, tolerates 1 failure' });
    });

    it('stops waiting at the timeout, and names the member that did not start', async () => {
      const absent = { name: 'm4', clientUrl: 'https://127.0.0.1:1' };
      await expect(
        waitForQuorum({ ...target(), members: [...cluster.members, absent] }, { signal, timeoutMs: 200, emit }),
      ).rejects.toMatchObject({ code: 'quorum', host: 'm4', why: expect.stringContaining('not started yet') });
    });

    it('stops waiting immediately when interrupted', async () => {
      const controller = new AbortController();
      const waiting = waitForQuorum(
        { ...target(), members: [{ name: 'm4', clientUrl: 'https://127.0.0.1:1' }] },
        { signal: controller.signal, timeoutMs: 30_000, emit },
      );
      controller.abort();
      await expect(waiting).rejects.toMatchObject({ code: 'interrupted' });
    });

    it('reports every member with role, version, term, size and certificate', async () => {
      const health = await sampleCluster(target());
      expect(health).toMatchObject({ state: 'healthy', total: 3, up: 3, mayFail: 1, daysLeft: expect.any(Number) });
      expect(health.leader).toMatch(/^m[123]$/);
      expect(health.members.map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader']);
      for (const { sample, daysLeft, remarks } of health.members) {
        expect(sample).toMatchObject({
          reachable: true,
          tls: 'verified',
          healthy: true,
          quorumRead: true,
          version: expect.stringContaining(version),
          alarms: [],
        });
        expect(sample.dbBytes).toBeGreaterThan(0);
        expect(sample.term).toBeGreaterThan(0);
        expect(sample.chain[0]?.ipAddresses).toEqual(['127.0.0.1']);
        expect(daysLeft).toBe(99);
        // On a busy machine a member does answer slowly.
        expect(remarks).toEqual((sample.latencyMs ?? 0) > 100 ? [expect.stringMatching(/^responding slowly/)] : []);
      }
    });

    it('reads the member list from any member that answers', async () => {
      const observed = await observeCluster({
        ...target(),
        members: [{ name: 'gone', clientUrl: 'https://127.0.0.1:1' }, ...cluster.members],
      });
      expect(observed?.members.map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3']);
      expect(observed?.members.find(({ name }) => name === 'm1')).toMatchObject({
        peerUrls: [cluster.member('m1').peerUrl],
        clientUrls: [cluster.member('m1').clientUrl],
        isLearner: false,
      });
      expect(observed?.serving).toEqual(['m1', 'm2', 'm3']);
      expect(
        await observeCluster({ ...target(), members: [{ name: 'gone', clientUrl: 'https://127.0.0.1:1' }] }),
      ).toBeUndefined();
    });

    describe('verifyCluster', () => {
      const transports = () => new Map<string, Transport>(cluster.members.map(({ name }) => [name, loopback(name)]));
      const keysLeft = async () =>
        await new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials).count(PROOF_PREFIX);
      const prove = (changes: Partial<VerificationOptions> = {}) =>
        verifyCluster({ ...target(), transports: transports(), readOnly: true, emit, signal, ...changes });

      it('connects all hosts, and writes, reads and deletes a test key through each member', async () => {
        const before = await new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials).status();
        const proof = await prove({ peerCredentials: () => cluster.credentials, readOnly: false });
        expect(proof.problems).toEqual([]);
        expect(proof.ok).toBe(true);
        const done = proof.results.filter(({ outcome }) => outcome === 'ok').map(({ what }) => what);
        const counts = ['handshake', 'write', 'read', 'peer'].map(
          (what) => done.filter((each) => each === what).length,
        );
        expect(counts).toEqual([3 + 6, 3, 3, 6]);
        expect(proof.routes).toEqual({ m1: 'directly', m2: 'directly', m3: 'directly' });
        expect(await keysLeft()).toBe(0);
        const after = await new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials).status();
        expect(after.raftIndex).toBeGreaterThan(before.raftIndex);
      });

      it('writes nothing in read-only mode', async () => {
        const client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
        const { raftIndex: before, raftAppliedIndex } = await client.status();
        expect(raftAppliedIndex, 'nothing waits in a cluster at rest').toBe(before);
        const proof = await prove();
        expect(proof.ok).toBe(true);
        expect(proof.results.filter(({ what }) => what === 'read')).toHaveLength(3);
        expect(proof.results.some(({ what }) => what === 'write' || what === 'peer')).toBe(false);
        expect((await client.status()).raftIndex).toBe(before);
        client.close();
      });

      it('uses and reports the SSH connection if there is no direct route to a member', async () => {
        // A port that refuses stands for a network that the controller is not in; the host dials the real one.
        const [first, ...rest] = cluster.members;
        const real = first?.clientPort ?? 0;
        const away = { ...cluster.member('m1'), clientUrl: 'https://127.0.0.1:1' };
        const host = loopback('m1', (port) => (port === 1 ? real : port));
        const proof = await prove({ members: [away, ...rest], transports: new Map([['m1', host]]) });
        expect(proof.routes.m1).toBe('via test@m1');
        expect(proof.ok).toBe(true);
      });

      it('reports members that the cluster or the profile lacks', async () => {
        const two = cluster.members.slice(0, 2);
        const members = [...two, { ...cluster.member('m3'), name: 'pi9' }];
        const proof = await prove({ members, transports: new Map() });
        expect(proof.ok).toBe(false);
        expect(proof.problems).toEqual([
          'pi9 is not in the cluster’s member list.',
          'The cluster has a member that is not in the profile: m3.',
        ]);
      });

      it('removes its test keys when interrupted', async () => {
        const controller = new AbortController();
        const proving = prove({
          transports: new Map(),
          readOnly: false,
          signal: controller.signal,
          emit: (event) => {
            if (event.type === 'proof' && event.what === 'write') controller.abort();
          },
        });
        await expect(proving).rejects.toMatchObject({ code: 'interrupted' });
        expect(await keysLeft()).toBe(0);
      });
    });

    describe('a refused connection', () => {
      const sampleWith = async (
        credentials: { caPem: string; certPem?: string; keyPem?: string },
        url = cluster.member('m1').clientUrl,
      ) => {
        const link = new Link({ name: 'm1', url }, credentials, { timeouts: { tls: 2000, request: 2000 } });
        try {
          return await link.sample();
        } finally {
          link.close();
        }
      };

      it('reports a server certificate of another CA, with its chain', async () => {
        const other = await makeAuthority('other-ca');
        expect(await sampleWith({ ...cluster.credentials, caPem: other.caPem })).toMatchObject({
          tls: 'refused-by-us',
          failedAt: 'tls',
          failure: 'server-certificate',
          error: expect.stringContaining('not signed by the trusted CA'),
          chain: [{ commonName: 'member' }],
        });
      });

      /** Go before 1.21, with which etcd 3.4 is built, gives no reason. */
      const because = (reason: RegExp) => (version === '3.4' ? /rejected our client certificate/ : reason);
      it.each<[string, () => Promise<IssuedLeaf | undefined>, RegExp]>([
        ['a missing client certificate', async () => undefined, /requires a client certificate/],
        [
          'a client certificate of another CA',
          async () => (await makeAuthority('other-ca')).issue({ role: 'client' }),
          because(/does not trust the CA/),
        ],
        [
          'an expired client certificate',
          () => cluster.authority.issue({ role: 'client', validityDays: 10 }, 20),
          because(/expired or is not yet valid/),
        ],
      ])('reports that the server refuses %s', async (_, issue, words) => {
        const [{ caPem }, leaf] = [cluster.credentials, await issue()];
        const sample = await sampleWith(leaf ? credentialsOf(caPem, leaf) : { caPem });
        expect(sample).toMatchObject({ reachable: true, tls: 'refused-by-them', failure: 'client-certificate' });
        expect(sample.error).toMatch(words);
      });

      it('reports an address without a listener, but accepts another name of the certificate', async () => {
        const url = cluster.member('m1').clientUrl.replace('127.0.0.1', '127.0.0.2');
        const sample = await sampleWith(cluster.credentials, url);
        // etcd listens on 127.0.0.1 only, so 127.0.0.2 refuses; localhost is in the certificate.
        expect(sample).toMatchObject({ reachable: false, failedAt: 'tcp', failure: 'refused' });
        expect(
          await sampleWith(cluster.credentials, cluster.member('m1').clientUrl.replace('127.0.0.1', 'localhost')),
        ).toMatchObject({ healthy: true });
      });

      it('reports an http URL for a TLS port', async () => {
        expect(
          await sampleWith(cluster.credentials, cluster.member('m1').clientUrl.replace('https', 'http')),
        ).toMatchObject({ failure: 'tls-on-http', error: expect.stringContaining('must start with https://') });
      });

      it('reports a peer port used as an endpoint', async () => {
        expect(await sampleWith(cluster.credentials, cluster.member('m1').peerUrl)).toMatchObject({
          failedAt: 'http',
          failure: 'not-etcd',
        });
      });
    });

    it('updates the live view as members stop, until the quorum is lost', async () => {
      const endpoints = cluster.members.map(({ clientUrl }) => ({
        name: clientUrl.replace('https://', ''),
        url: clientUrl,
      }));
      const source = createHealthSource({
        title: 'test',
        endpoints,
        credentials: cluster.credentials,
        timeouts: { tls: 1000, request: 1000 },
      });
      try {
        expect(await source.sample()).toMatchObject({
          state: 'healthy',
          members: [{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }],
        });
        await cluster.stop('m3');
        await expect
          .poll(async () => await source.sample(), { timeout: 10_000 })
          .toMatchObject({ state: 'degraded', quorum: '2 of 3 up, no fault tolerance', mayFail: 0 });
        expect((await source.sample()).members.find(({ name }) => name === 'm3')?.remarks[0]).toMatch(
          /connection refused/,
        );
        await cluster.stop('m2');
        await expect
          .poll(async () => await source.sample(), { timeout: 20_000 })
          .toMatchObject({ state: 'no-quorum', quorum: '1 of 3 up, quorum lost: 2 needed', mayFail: -1 });
        await cluster.stop('m1');
        await expect
          .poll(async () => await source.sample(), { timeout: 10_000 })
          .toMatchObject({ state: 'no-quorum', up: 0 });
      } finally {
        source.close();
      }
    });

    it('explains why the verification of a stopped cluster fails', async () => {
      const proof = await verifyCluster({
        members: cluster.members,
        credentials: cluster.credentials,
        transports: new Map(),
        readOnly: false,
        emit,
        signal,
      });
      expect(proof.ok).toBe(false);
      expect(proof.problems).toContainEqual(expect.stringMatching(/^controller connecting to m1: connection refused/));
      expect(proof.problems).toContain('The cluster is not healthy: 0 of 3 up, quorum lost: 2 needed.');
    });
  });
});
