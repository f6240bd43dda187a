/** The final verification of a run, against real members that are still starting. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConvergeOptions, REPLAY } from '../../src/engine/options.ts';
import { verifyRun } from '../../src/engine/verify/run.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { TestCluster } from '../health/cluster.ts';
import { findEtcd } from '../setup/etcd.ts';
import { sleep } from '../setup/process.ts';
import { listHosts } from './test-hosts.ts';

const signal = new AbortController().signal;
const binary = (await findEtcd('3.5'))?.etcd;

describe.skipIf(binary === undefined)('verifyRun', () => {
  let cluster: TestCluster;
  let profile: Profile;
  beforeAll(async () => {
    cluster = await TestCluster.create(binary ?? '');
    const hosts = listHosts(cluster);
    profile = profileOf({ hosts, addressing: 'ip' });
  });
  afterAll(() => cluster?.remove());

  const verify = () => {
    const options: Pick<ConvergeOptions, 'profile' | 'profileName' | 'emit' | 'signal'> = {
      profile,
      profileName: 'homelab',
      emit: () => undefined,
      signal,
    };
    const state = {
      folder: cluster.folder,
      read: async () => ({}),
      saveMemberIds: async () => undefined,
      clients: { read: async () => cluster.credentials },
    };
    return verifyRun({ ...options, operation: REPLAY, state } as unknown as ConvergeOptions, new Map(), true);
  };

  it('waits for a member that has not opened its port yet', async () => {
    cluster.start('m1', 'm2');
    // Only the third member's start is in the time that the verification waits.
    const { members, credentials } = cluster;
    const target = { members: members.slice(0, 2), credentials };
    await waitForQuorum(target, { signal, timeoutMs: 30_000, emit: () => undefined });
    const verified = verify();
    await sleep(500);
    cluster.start('m3');
    expect((await verified).join('\n')).toContain('3 of 3 up');
  }, 60_000);

  it('reports a member whose port stays closed as a failed verification', async () => {
    await cluster.stop('m3');
    await expect(verify()).rejects.toMatchObject({ code: 'proof', why: expect.stringContaining('2 of 3 up') });
  }, 120_000);
});
