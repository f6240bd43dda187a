/** Members that answer in memory: what is read from them, whom the program asks, and how it waits for them. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { evaluateHealth } from '../../src/health/evaluate.ts';
import {
  askWithQuorum,
  type ClusterTarget,
  listWaitReasons,
  observeCluster,
  waitForQuorum,
  withLinks,
} from '../../src/health/wait.ts';
import { createHealthSource } from '../../src/health/watch.ts';
import { DialError } from '../../src/hosts/transport.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import { type ChangingMember, serveChanging } from './changing-members.ts';
import { down, now, up } from './samples.ts';

describe('observeCluster', () => {
  const storage = (...versions: (string | undefined)[]) => versions.map((storageVersion) => ({ storageVersion }));

  it('names members, leader, and those that serve', async () => {
    const { target } = await serveChanging([{ leader: 2 }, { leader: 2 }, { leader: 0 }]);
    const observed = await observeCluster(target);
    expect(observed).toMatchObject({ clusterId: '7', leader: 'm2', serving: ['m1', 'm2'] });
    expect(observed?.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3']);
    expect(observed).not.toHaveProperty('users');
  });

  it('takes the member list of one that serves before that of an isolated one', async () => {
    const { target } = await serveChanging([{ leader: 0, lists: ['gone'] }, { leader: 2 }, { leader: 2 }]);
    expect((await observeCluster(target))?.members).toHaveLength(3);
  });

  it('takes the last list of an isolated member if there is no other', async () => {
    const { target } = await serveChanging([{ leader: 0, lists: ['m1', 'm2', 'm3'] }]);
    const observed = await observeCluster(target);
    expect(observed).toMatchObject({ serving: [] });
    expect(observed?.members).toHaveLength(3);
    expect(observed).not.toHaveProperty('leader');
  });

  it.each([
    ['of all members', storage('3.6.0', '3.6.0'), '3.6'],
    ['not while they differ', storage('3.6.0', '3.5.0'), undefined],
    ['not before all have one', storage('3.6.0', undefined), undefined],
    ['not of versions without one', storage(undefined, undefined), undefined],
  ])('tells the storage version %s', async (_, fakes, expected) => {
    const { target } = await serveChanging(fakes);
    expect((await observeCluster(target))?.storageVersion).toBe(expected);
  });

  it('returns nothing if no member answers', async () => {
    const { target, servers } = await serveChanging([{}]);
    await Promise.all(servers.map((server) => server.close()));
    expect(await observeCluster(target)).toBeUndefined();
  });
});

it('asks the leader first, then other members with a quorum, and no isolated one', async () => {
  const { target } = await serveChanging([{ leader: 3 }, { leader: 0 }, { leader: 3 }]);
  const ask = async (isLeaderBusy: boolean) => {
    const asked: string[] = [];
    const answer = await askWithQuorum(target, async (client) => {
      asked.push(target.members.find(({ clientUrl }) => clientUrl === client.url)?.name ?? '');
      if (isLeaderBusy && asked.length === 1)
        await client.get('x').then(() => client.askAuth('Authenticate', Buffer.alloc(0)));
      return asked;
    });
    return answer;
  };
  expect(await ask(false)).toEqual(['m3']);
  expect(await ask(true)).toEqual(['m3', 'm1']);
});

describe('waitForQuorum', () => {
  const wait = (target: ClusterTarget, timeoutMs: number) => {
    const events: RunEvent[] = [];
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const end = waitForQuorum(target, { signal: stop.signal, timeoutMs, emit: (event) => events.push(event) });
    end.catch(() => undefined);
    return { events, end, stop };
  };
  const reason = 'waiting for a leader: the members are still finding each other';

  it('says once why it waits for a member, and ends when all take part', async () => {
    const fakes: ChangingMember[] = [{ leader: 0 }, { leader: 0 }];
    const { target, calls } = await serveChanging(fakes);
    const { events, end } = wait(target, 20_000);
    while (calls.filter((call) => call === 'm1 Status').length < 3)
      await new Promise((resolve) => setTimeout(resolve, 5));
    for (const fake of fakes) fake.leader = 1;
    expect(await end).toMatchObject({ state: 'healthy', up: 2 });
    expect(events).toEqual(['m1', 'm2'].map((host) => ({ type: 'waiting', host, reason })));
  });

  it('names the only member that is missing when the time is over', async () => {
    const { target } = await serveChanging([{}, { leader: 0 }]);
    await expect(wait(target, 0).end).rejects.toMatchObject({ code: 'quorum', host: 'm2', why: `m2: ${reason}.` });
  });

  it('names each of several missing members', async () => {
    const { target } = await serveChanging([{ leader: 0 }, { leader: 0 }]);
    await expect(wait(target, 0).end).rejects.toMatchObject({ host: undefined, why: `m1: ${reason}. m2: ${reason}.` });
  });

  it('ends with the run', async () => {
    const { target } = await serveChanging([{ leader: 0 }]);
    const { end, stop } = wait(target, 20_000);
    stop.abort();
    await expect(end).rejects.toMatchObject({ code: 'interrupted' });
  });
});

it('the live view names endpoints as the cluster does, and asks again for names when a member is new', async () => {
  const fakes: ChangingMember[] = [{ lists: ['m1'] }, { lists: ['m1'] }];
  const { members, calls } = await serveChanging(fakes);
  const endpoints = members.map(({ clientUrl }) => ({ name: clientUrl, url: clientUrl }));
  const credentials = { caPem: '', certPem: '', keyPem: '' };
  const source = createHealthSource({ title: 'lab', endpoints, credentials, plain: true });
  onTestFinished(() => source.close());
  const names = async () => (await source.sample()).members.map(({ name }) => name);
  expect(await names()).toEqual(['m1', endpoints[1]?.url]);
  for (const fake of fakes) fake.lists = ['m1', 'm2'];
  expect(await names()).toEqual(['m1', 'm2']);
  await names();
  const before = calls.filter((call) => call.endsWith('MemberList')).length;
  expect(await names()).toEqual(['m1', 'm2']);
  expect(calls.filter((call) => call.endsWith('MemberList'))).toHaveLength(before);
});

it.each([
  ['timeout', 30, 63],
  ['unreachable', 30, 63],
  ['refused', 100, 203],
] as const)(
  'gives up on a host whose dial ends in "%s" after %i s, with two dials a second',
  async (reason, seconds, dials) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }).setTimerTickMode('nextTimerAsync');
    onTestFinished(() => void vi.useRealTimers());
    const dial = vi.fn(() => Promise.reject(new DialError(reason, reason)));
    const members = [{ name: 'm1', clientUrl: 'http://m1:2379' }];
    const target = { members, credentials: { caPem: '' }, dialers: new Map([['m1', dial]]), fromHosts: true };
    const options = { signal: new AbortController().signal, timeoutMs: 100_000, emit: () => {} };
    const quorum =
      reason === 'refused' ? '0 of 1 up, quorum lost: 1 needed' : 'nothing known of 1 member: no look succeeded';
    await expect(waitForQuorum(target, options)).rejects.toThrow(
      `The cluster did not come together within ${seconds} s: ${quorum}.`,
    );
    expect(dial).toHaveBeenCalledTimes(dials + 1);
  },
);

it('closes the links after the work', async () => {
  const { target, calls } = await serveChanging([{}]);
  const [link] = await withLinks(target, async (links) => links);
  expect(await link?.sample()).toMatchObject({ failure: 'closed' });
  expect(calls).toEqual([]);
});

it('names the other members that have not joined as the reason of one that cannot read', () => {
  const samples = [up('m1', { quorumRead: false }), down('m2')];
  expect(listWaitReasons(evaluateHealth(samples, { now }))[0]).toEqual({
    host: 'm1',
    reason: 'waiting for the quorum: m2 has not joined yet',
  });
});
