/** What a client notices while a member is stopped, with a real cluster. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { pause } from '../../../src/base/parallel.ts';
import { writeMeanwhile } from '../../../src/features/drill/writing-client.ts';
import { askFirst, sampleLinks, waitForQuorum, withLinks } from '../../../src/health/wait.ts';
import { TestCluster } from '../../health/cluster.ts';
import { findEtcd } from '../../setup/etcd.ts';

const binary = (await findEtcd('3.5'))?.etcd;

describe.skipIf(binary === undefined)('a client that writes meanwhile', () => {
  let cluster: TestCluster;
  const target = () => ({ members: cluster.members, credentials: cluster.credentials });
  const wait = () =>
    waitForQuorum(target(), { signal: AbortSignal.timeout(30_000), timeoutMs: 30_000, emit: () => undefined });
  const countKeys = () =>
    withLinks(target(), async (links) => {
      await sampleLinks(links);
      return askFirst(links, ({ client }) => client.count('etcd-wizard/'));
    });

  beforeAll(async () => {
    cluster = await TestCluster.create(binary ?? '', 3);
    cluster.start('m1', 'm2', 'm3');
    await wait();
  }, 60_000);
  afterAll(() => cluster?.remove());

  it('goes on through the other members, loses nothing and leaves nothing', async () => {
    const { leader = 'm1' } = await wait();
    const writes = await writeMeanwhile(target(), async () => {
      await cluster.stop(leader);
      await pause(4000);
      cluster.start(leader);
      await wait();
    });
    expect(writes.lost).toBe(0);
    expect(writes.count).toBeGreaterThan(10);
    expect(writes.pauseMs).toBeGreaterThan(50);
    expect(writes.pauseMs).toBeLessThan(4000);
    expect(await countKeys()).toBe(0);
  }, 60_000);

  it('begins nothing if nothing can be written', async () => {
    await cluster.stop('m2', 'm3');
    let hasBegun = false;
    const work = async () => {
      hasBegun = true;
    };
    await expect(writeMeanwhile(target(), work)).rejects.toThrow();
    expect(hasBegun).toBe(false);
    cluster.start('m2', 'm3');
    await wait();
  }, 60_000);

  it('removes its keys also if the work fails, and those of a killed one', async () => {
    await withLinks(target(), async (links) => {
      await sampleLinks(links);
      await askFirst(links, ({ client }) => client.put('etcd-wizard/drill/left/1', ''));
    });
    const failure = writeMeanwhile(target(), async () => {
      await pause(500);
      throw new Error('on purpose');
    });
    await expect(failure).rejects.toThrow('on purpose');
    expect(await countKeys()).toBe(0);
  }, 60_000);
});
