/** A cluster that goes back in revision. The hosts and etcd are fakes. */
import { describe, expect, it } from 'vitest';
import { readProfileStatus } from '../../src/commands/app/profile-status.ts';
import { findRevisionDrop, readRevision } from '../../src/health/revision-drop.ts';
import type { Sample } from '../../src/health/types.ts';
import { openProfile } from '../../src/profile/store.ts';
import { forgetHighestRevision, readHighestRevision } from '../../src/state/highest-revision.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { Disaster } from '../features/rescue/disaster.ts';
import { variant } from '../support/variants.ts';

const cluster = new Disaster();
const ID = 'revision-went-back';

async function checkHealth(revision: number, clusterId = 7n) {
  Object.assign(cluster.etcd, { revision, clusterId });
  const { code, output } = await cluster.try('health lab --once');
  return { code, drop: JSON.parse(output).revisionDrop };
}
const HEALTHY = { code: 0, drop: undefined };
const FAILED = { code: 3, drop: { from: 50, to: 20, seenAt: expect.any(Number), fellAt: expect.any(Number) } };

function setHostsToken(token: string | undefined): void {
  for (const host of Object.values(cluster.hosts)) {
    const { answer } = host;
    host.answer = (request) =>
      request.script.includes('initial.cluster.token')
        ? { stdout: `ETCD_INITIAL_CLUSTER_TOKEN="${token}"\n` }
        : answer(request);
  }
}

describe('a cluster that has gone back in revision', () => {
  it('fails health, whatever is written later, until a replay is confirmed', async () => {
    expect(await checkHealth(50)).toEqual(HEALTHY);
    expect(await checkHealth(20)).toEqual(FAILED);
    expect(await checkHealth(90)).toEqual(FAILED);
    expect(await cluster.try('plan lab')).toMatchObject({ code: 2, losses: [{ id: ID }] });
    expect((await cluster.try('replay lab')).code).not.toBe(0);
    expect(await checkHealth(90)).toEqual(FAILED);
    expect(await cluster.try('replay lab --yes')).toMatchObject({ code: 0, losses: [{ id: ID }] });
    expect(await checkHealth(90)).toEqual(HEALTHY);
    expect(await cluster.try('plan lab')).toMatchObject({ code: 0, losses: [] });
  });

  it('is noticed by a plan, and not accepted by another operation', async () => {
    await checkHealth(50);
    cluster.etcd.revision = 20;
    expect(await cluster.try('restart lab --yes')).toMatchObject({ code: 0, losses: [{ id: ID }] });
    expect(await checkHealth(90)).toEqual(FAILED);
  });

  variant('is the doctor’s finding', async () => {
    cluster.etcd.revision = 2;
    const { code, output } = await cluster.try('doctor lab');
    expect(code).not.toBe(0);
    expect(JSON.parse(output).findings).toContainEqual(expect.objectContaining({ id: ID, certainty: 'proved' }));
  });

  it('is degraded on the home screen, which cannot judge a cluster with another ID', async () => {
    const io = {
      ...fakeIo(cluster.path),
      paths: { ...fakeIo(cluster.path).paths, state: `${cluster.state.folder}/..` },
    };
    const { profile } = await openProfile(io, `${cluster.path}/.config/etcd-wizard/profiles/lab.yaml`);
    Object.assign(cluster.etcd, { revision: 2, clusterId: 8n });
    expect(await readProfileStatus(io, profile, io.signal)).toMatchObject({ state: 'healthy' });
    cluster.etcd.clusterId = 7n;
    expect(await readProfileStatus(io, profile, io.signal)).toMatchObject({ state: 'degraded' });
  });

  it('is led to the last backup from before the fall', async () => {
    const listOffers = async () => (await cluster.show('snapshot list lab')).match(/(?<=restore lab ).*/g);
    await cluster.saveBackup({ revision: 40 });
    const good = cluster.nameWords(await cluster.saveBackup({ revision: 45 }, { day: 2 }));
    expect(await listOffers()).toEqual([good]);
    const emptied = cluster.nameWords(await cluster.saveBackup({ revision: 9 }, { day: 3 }));
    expect(await listOffers()).toEqual([good, emptied]);
  });

  variant('is healthy after a restore, until it falls again', async () => {
    await checkHealth(50);
    await checkHealth(20);
    const restored = await cluster.try(
      `snapshot restore lab ${await cluster.saveBackup({ revision: 5 })} --over lab --yes`,
    );
    expect(restored.code).toBe(0);
    expect(restored.findings).not.toContain(ID);
    expect(await checkHealth(20)).toEqual(HEALTHY);
    setHostsToken((await cluster.state.read()).resolved?.token);
    expect(await checkHealth(2, 8n)).toMatchObject({ code: 3 });
  });

  variant('is healthy after an uninstall and a new setup', async () => {
    await checkHealth(50);
    expect(await cluster.try('uninstall lab --confirm lab --yes')).toMatchObject({ code: 0 });
    expect(await readHighestRevision(cluster.state)).toBeUndefined();
    cluster.etcd.revision = 1;
    expect(await cluster.try('replay lab --yes')).toMatchObject({ code: 0, losses: [] });
    expect(await checkHealth(2)).toEqual(HEALTHY);
  });
});

describe('a lower revision under another cluster ID', () => {
  it.each([
    ['the same token', undefined],
    ['a token that the user chose', 'lab-restored'],
  ])('fails health with %s', async (_, token) => {
    await checkHealth(50);
    setHostsToken(token ?? (await cluster.state.read()).resolved?.token);
    expect(await checkHealth(20, 8n)).toEqual(FAILED);
  });

  it('is another computer’s restore once the hosts show its token', async () => {
    await checkHealth(50);
    expect(await checkHealth(20, 8n)).toEqual(FAILED);
    setHostsToken('lab-0123abcd');
    expect(await checkHealth(50, 8n)).toEqual(HEALTHY);
    expect(await checkHealth(20, 9n)).toEqual(FAILED);
  });
});

describe('two runs at once', () => {
  const check = { profile: profileOf({}), state: cluster.state };

  it('do not compare a read with one that ended later', async () => {
    const at = Date.now() - 1;
    await findRevisionDrop(check, { clusterId: '7', revision: 51, at: Date.now() });
    expect(await findRevisionDrop(check, { clusterId: '7', revision: 50, at })).toBeUndefined();
    expect(await findRevisionDrop(check, { clusterId: '7', revision: 50, at: Date.now() })).toMatchObject({ to: 50 });
  });

  it('do not bring back what a replay has just accepted', async () => {
    const readToken = async () => void (await forgetHighestRevision(cluster.state));
    const reading = { clusterId: '8', revision: 2, at: Date.now() };
    expect(await findRevisionDrop({ ...check, readToken }, reading)).toBeUndefined();
  });
});

it.each<[string, Partial<Sample>[], number | undefined]>([
  ['one member that is behind', [{ revision: 50 }, { revision: 3 }, { revision: 51 }], 50],
  ['one member that is ahead', [{ revision: 50 }, { revision: 3 }, { revision: 3 }], 3],
  ['one member without a quorum read', [{ revision: 50 }, {}, { revision: 50 }], 50],
  ['a member in a cluster of its own', [{ revision: 1, clusterId: '8' }, {}, {}], undefined],
  ['hosts that serve another cluster', [{ revision: 50, clusterId: '8' }, { revision: 3 }, { revision: 3 }], undefined],
  ['a learner', [{ revision: 50 }, { isLearner: true }], 50],
])('the cluster’s revision is the majority’s, with %s', (_, fields, revision) => {
  const samples = fields.map((each) => ({ clusterId: '7', at: 0, ...each }) as Sample);
  expect(readRevision(samples)?.revision).toBe(revision);
});
