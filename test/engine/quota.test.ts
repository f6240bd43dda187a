/** A quota below the size of the database. The hosts and etcd are fakes, with a database of 1 MiB. */
import { describe, expect, it } from 'vitest';
import { FakeCluster } from '../support/fake-cluster.ts';
import { fail, runJson } from './fake-starts.ts';

const GIB = 2 ** 30;

describe('a quota', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });
  const setQuota = (bytes: number) => cluster.configure(`etcd: { extraArgs: { quota-backend-bytes: "${bytes}" } }`);
  const isLoss = async (line = 'plan lab') =>
    (await runJson(cluster, line, 2)).findings.some((each) => each.id === 'quota-too-small' && each.isLoss);
  const grow = () => Object.assign(cluster.etcd.members[0] ?? {}, { size: 3 * GIB });

  it.each([
    [8192, true],
    [GIB, false],
    [0, false],
    [-1, false],
  ])('of %i bytes is a loss: %s', async (bytes, expected) => {
    await setQuota(bytes);
    expect(await isLoss()).toBe(expected);
  });

  it('is a loss if it falls back to a default that is too small', async () => {
    await setQuota(8 * GIB);
    await runJson(cluster, 'replay lab --yes', 0);
    grow();
    await cluster.configure();
    expect([await isLoss(), await isLoss('restart lab --dry-run')]).toEqual([true, false]);
  });

  it('is no loss if the member already runs with it', async () => {
    grow();
    expect(await isLoss('restart lab --dry-run')).toBe(false);
  });

  it('is compared with the file of a stopped member', async () => {
    await cluster.etcd.halt('pi1');
    cluster.hosts.pi1.files.set('/var/lib/etcd/lab/member/snap/db', { text: 'x'.repeat(9000), mode: '0600' });
    cluster.refresh();
    await setQuota(8192);
    expect(await isLoss()).toBe(true);
  });

  it('leads to its correction, and then out of the alarm', async () => {
    await setQuota(8192);
    cluster.etcd.isFull = true;
    expect((await fail(cluster, 'replay lab')).next).toContain('etcd-wizard profile edit lab');
    await setQuota(GIB);
    expect((await fail(cluster, 'replay lab')).next).toContain('etcd-wizard defrag lab');
  });
});
