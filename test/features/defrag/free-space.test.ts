/** What is asked of which member, on a cluster in memory. How it looks in a terminal: run.test.ts. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { freeSpace, type SpaceTarget } from '../../../src/features/defrag/free-space.ts';
import { withAllMembers } from '../../../src/features/defrag/members.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { credentialsOf, makeAuthority } from '../../health/cluster.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';

const NAMES = ['m1', 'm2', 'new'];
const GIB = 2 ** 30;
const calls: string[] = [];
const etcd = new MemoryEtcd((member, call) => calls.push(`${member} ${call}`));
let target: SpaceTarget;

beforeAll(async () => {
  const authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  for (const name of NAMES) await etcd.start(name, { cert: server.certificatePem, key: server.keyPem });
  target = {
    cluster: 'homelab',
    members: etcd.members.map(({ name, clientUrl }) => ({ name, clientUrl })),
    credentials: credentialsOf(authority.caPem, await authority.issue({ role: 'client' })),
    commands: { again: 'AGAIN', usage: 'USAGE', health: 'HEALTH' },
  };
});
afterAll(etcd.stop);
beforeEach(() => {
  calls.length = 0;
  Object.assign(etcd, { leader: 2n, revision: etcd.revision + 20_000, isFull: false });
  for (const member of etcd.members)
    Object.assign(member, {
      size: GIB,
      used: GIB / 8,
      isLearner: member.name === 'new',
      isDown: false,
      version: '3.5.16',
    });
});

async function run(isAccepted = true) {
  const events: RunEvent[] = [];
  const result = await freeSpace(target, {
    interaction: { acceptPlan: async () => isAccepted },
    emit: (event) => events.push(event),
    signal: new AbortController().signal,
  }).catch((error: unknown) => error);
  const states = events.flatMap((event) =>
    event.type === 'action' && event.state !== 'started'
      ? [[event.id, event.state, event.detail].filter(Boolean).join(' ')]
      : [],
  );
  return { result, states, events };
}

describe('freeSpace', () => {
  it('defragments every voter after its own compaction, and the leader once another one leads', async () => {
    const { result, events } = await run();
    const compaction = `compact ${etcd.revision - 10_000}`;
    expect(calls).toEqual([
      `m2 ${compaction}`,
      ...[`m1 ${compaction}`, 'm1 defragment'],
      ...[`m2 ${compaction}`, 'm2 leadership to 1', 'm2 defragment'],
    ]);
    expect(result).toEqual({
      outcome: 'healthy',
      summary: [
        'Reclaimed 1.8 GiB of disk space.',
        ...['m1', 'm2'].map((name) => `${name}: 1.0 GiB before, 128 MiB now.`),
        'new: 1.0 GiB, unchanged.',
      ],
    });
    expect(events.filter(({ type }) => type === 'defragmented')).toEqual(
      ['m1', 'm2'].map((host) => ({ type: 'defragmented', host, before: GIB, after: GIB / 8 })),
    );
  });

  it('leaves a member alone that has little to give after the compaction', async () => {
    Object.assign(etcd.members[0] ?? {}, { size: GIB / 2, used: 7 * (GIB / 16) });
    const { states, result } = await run();
    expect(states).toEqual(['compact done', 'defragment:m1 skipped too little space to reclaim', 'defragment:m2 done']);
    expect(calls).not.toContain('m1 defragment');
    expect(result).toMatchObject({
      summary: [
        'Reclaimed 896 MiB of disk space.',
        'm1: 512 MiB, unchanged.',
        'm2: 1.0 GiB before, 128 MiB now.',
        'new: 1.0 GiB, unchanged.',
      ],
    });
  });

  it('clears the alarm of a full database after the work, and says so', async () => {
    etcd.isFull = true;
    const { result } = await run();
    expect(calls.at(0)).toBe(`m2 compact ${etcd.revision}`);
    expect(calls.at(-1)).toBe('m2 clear the alarm');
    expect(result).toMatchObject({ summary: expect.arrayContaining(['etcd is accepting writes again.']) });
  });

  it('changes nothing where a defragmentation would damage the data, and names what comes next', async () => {
    for (const member of etcd.members) member.version = '3.4.3';
    const { result, events } = await run();
    expect(result).toMatchObject({ code: 'preflight', next: expect.arrayContaining(['AGAIN']) });
    expect(events.map(({ type }) => type)).toEqual(['plan']);
    expect(calls).toEqual([]);
  });

  it('changes nothing if the plan is declined', async () => {
    expect((await run(false)).result).toEqual({ outcome: 'declined', summary: ['Nothing was changed.'] });
    expect(calls).toEqual([]);
  });
});

describe('withAllMembers', () => {
  const given = (...names: string[]) => ({
    ...target,
    members: target.members.filter(({ name }) => names.includes(name)),
  });

  it('finds the others by one endpoint, under the names that are known here', async () => {
    const [endpoint] = given('m2').members;
    const found = await withAllMembers({ ...target, members: endpoint ? [{ ...endpoint, name: 'localhost' }] : [] });
    expect(found).toEqual(target);
    expect((await withAllMembers(given('m1', 'new'))).members).toEqual(target.members);
  });

  it('keeps the address that leads to a member, whatever it advertises', async () => {
    const [first] = etcd.members;
    const advertised = first?.clientUrl;
    Object.assign(first ?? {}, { clientUrl: 'https://10.0.11.1:2379' });
    const { members } = await withAllMembers({ ...target, members: [{ name: 'x', clientUrl: advertised ?? '' }] });
    Object.assign(first ?? {}, { clientUrl: advertised });
    expect(members).toEqual(target.members);
  });

  it('keeps the given address of a member that does not answer', async () => {
    const [first] = etcd.members;
    const advertised = first?.clientUrl;
    Object.assign(first ?? {}, { clientUrl: 'https://m1.invalid:2379', isDown: true });
    const { members } = await withAllMembers(given('m1', 'm2'));
    Object.assign(first ?? {}, { clientUrl: advertised });
    expect(members).toEqual(target.members);
  });

  it('names a member that was never started as etcdctl does, by its id', async () => {
    const peerUrl = 'https://10.0.11.4:2380';
    const newcomer = { id: 255n, name: '', peerUrl, clientUrl: '', isLearner: true, version: '', size: 0, used: 0 };
    etcd.members.push(newcomer);
    const { members } = await withAllMembers(given('m2'));
    etcd.members.pop();
    expect(members).toEqual([...target.members, { name: 'ff', clientUrl: peerUrl }]);
  });

  it('keeps what was given if no member answers', async () => {
    for (const member of etcd.members) member.isDown = true;
    expect(await withAllMembers(given('m1'))).toEqual(given('m1'));
  });
});
