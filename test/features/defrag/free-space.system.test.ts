/** A cluster at its quota comes back while a client writes all the time. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pause } from '../../../src/base/parallel.ts';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import { freeSpace, type SpaceTarget } from '../../../src/features/defrag/free-space.ts';
import { withAllMembers } from '../../../src/features/defrag/members.ts';
import { readUsage } from '../../../src/features/defrag/usage.ts';
import { sampleCluster, waitForQuorum } from '../../../src/health/wait.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { TestCluster } from '../../health/cluster.ts';
import { type EtcdVersion, findEtcd } from '../../setup/etcd.ts';

const versions: EtcdVersion[] = ['3.4', '3.5'];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, (await findEtcd(version))?.etcd] as const)),
);
const QUOTA = 16 * 2 ** 20;
const VALUE = 'x'.repeat(100_000);

describe.each(versions)('a full cluster of etcd %s', { timeout: 120_000 }, (version) => {
  const binary = binaries.get(version);
  describe.skipIf(binary === undefined)('whose client goes on writing', () => {
    let cluster: TestCluster;
    let writer: Writer;
    const target = (changes: Partial<SpaceTarget> = {}): SpaceTarget => ({
      cluster: 'homelab',
      members: cluster.members,
      credentials: cluster.credentials,
      quotaBytes: QUOTA,
      commands: { again: 'AGAIN', usage: 'USAGE', health: 'HEALTH' },
      ...changes,
    });
    const hasAlarm = async () =>
      (await sampleCluster(target())).members.some(({ sample }) => sample.alarms.includes('NOSPACE'));
    const run = async (given = target(), stopAfter = Number.POSITIVE_INFINITY) => {
      const events: RunEvent[] = [];
      const stop = new AbortController();
      const defragmented = () => events.filter(({ type }) => type === 'defragmented').length;
      const emit = (event: RunEvent) => {
        events.push(event);
        if (defragmented() >= stopAfter) stop.abort();
      };
      const interaction = { acceptPlan: async () => true };
      const result = await freeSpace(given, { interaction, emit, signal: stop.signal }).catch((error) => error);
      return { result, events };
    };

    beforeAll(async () => {
      cluster = await TestCluster.create(binary ?? '', 3, [`--quota-backend-bytes=${QUOTA}`]);
      cluster.start('m1', 'm2', 'm3');
      const signal = AbortSignal.timeout(30_000);
      await waitForQuorum(target(), { signal, timeoutMs: 30_000, emit: () => undefined });
      writer = new Writer(cluster);
      while (!(await hasAlarm())) await pause(200);
    }, 120_000);
    afterAll(async () => {
      await writer?.stop();
      await cluster?.remove();
    });

    it('is left alone while a member is down', async () => {
      await cluster.stop('m3');
      const { result, events } = await run();
      expect(result).toMatchObject({ code: 'preflight', next: expect.arrayContaining(['HEALTH', 'AGAIN']) });
      expect(result.message).toMatch(/^m3 does not currently participate/);
      expect(events.filter(({ type }) => type !== 'waiting').map(({ type }) => type)).toEqual(['plan']);
      cluster.start('m3');
      const signal = AbortSignal.timeout(30_000);
      await waitForQuorum(target(), { signal, timeoutMs: 30_000, emit: () => undefined });
    });

    it('is not defragmented where the disk has too little space', async () => {
      const { result, events } = await run(target({ readFreeBytes: async () => 60 * 2 ** 20 }));
      expect(result.message).toMatch(/^m\d has 60 MiB of free disk space, but defragmentation needs 6[4-6] MiB/);
      expect(events.filter(({ type }) => type === 'defragmented')).toEqual([]);
    });

    it('is still full after an interrupted run, and back after the next, without a lost write', async () => {
      const cut = await run(target(), 1);
      expect(cut.result).toMatchObject({ code: 'interrupted', next: expect.arrayContaining(['AGAIN']) });
      expect(await hasAlarm()).toBe(true);
      const { leader } = await sampleCluster(target());
      const before = writer.written;
      const { result, events } = await run();
      expect(result).toMatchObject({ outcome: 'healthy' });
      expect(result.summary.at(-1)).toBe('etcd is accepting writes again.');
      const order = events.flatMap((event) => (event.type === 'defragmented' ? event.host : []));
      expect(order.at(-1)).toBe(leader);
      await expect.poll(() => writer.written, { timeout: 20_000 }).toBeGreaterThan(before + 5);
      await writer.stop();
      expect(await writer.findLost()).toEqual([]);
    });

    it('has nothing to do afterwards, also if one endpoint is given', async () => {
      const given = await withAllMembers(target({ members: cluster.members.slice(1, 2) }));
      expect(given.members.map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3']);
      expect((await run(given)).result).toMatchObject({ outcome: 'nothing-to-do' });
    });

    it('shows which keys fill it', async () => {
      const client = new EndpointClient(cluster.member('m2').clientUrl, cluster.credentials);
      try {
        const { keys, prefixes } = await readUsage(client, AbortSignal.timeout(10_000));
        expect({ keys, prefixes }).toMatchObject({ keys: 10, prefixes: [{ prefix: 'written/', keys: 10 }] });
        expect(prefixes[0]?.bytes).toBeGreaterThan(1e6);
        expect(prefixes[0]?.bytes).toBeLessThan(1.01e6);
        expect(prefixes[0]?.writes).toBeGreaterThanOrEqual(writer.written);
      } finally {
        client.close();
      }
    });
  });
});

/** Overwrites a few large keys through all members in turn. */
class Writer {
  readonly #clients: EndpointClient[];
  readonly #confirmed = new Map<string, number>();
  readonly #ended: Promise<void>;
  #stops = false;
  written = 0;

  constructor({ members, credentials }: TestCluster) {
    this.#clients = members.map(({ clientUrl }) => new EndpointClient(clientUrl, credentials));
    this.#ended = this.#write();
  }

  async #write(): Promise<void> {
    for (let n = 1; !this.#stops; n += 1) {
      const key = `written/${n % 10}`;
      const client = this.#clients[n % this.#clients.length];
      try {
        await client?.put(key, `${n} ${VALUE}`);
        this.#confirmed.set(key, n);
        this.written += 1;
      } catch {
        await pause(20);
      }
    }
  }

  async stop(): Promise<void> {
    this.#stops = true;
    await this.#ended;
  }

  /** A later write that was not confirmed may be there. */
  async findLost(): Promise<string[]> {
    const lost: string[] = [];
    for (const [key, n] of this.#confirmed)
      for (const client of this.#clients)
        if (Number.parseInt((await client.get(key)) ?? '0', 10) < n) lost.push(`${key} of ${client.url}`);
    for (const client of this.#clients) client.close();
    return lost;
  }
}
