/** What a run makes of a restart that an earlier run did not finish. The hosts and etcd are fakes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import { FakeCluster, type Name, START } from '../support/fake-cluster.ts';
import { variant } from '../support/variants.ts';
import { CONF, fail, OVERFLOW, OVERFLOW_SETTING, refuseStarts, runJson, setRevisionAtStart } from './fake-starts.ts';

describe('the record of an earlier restart', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });
  /** In the format of release 1.5.0. The fake cluster has the ID 7 and the revision 9. */
  async function leaveRecord(fields: object): Promise<void> {
    const record = { clusterId: '7', revision: 9, token: (await cluster.state.read()).resolved?.token, ...fields };
    await writeFile(join(cluster.state.folder, 'before-restart.json'), JSON.stringify(record));
  }
  const isWarned = async () => (await runJson(cluster, 'plan lab', 0)).ids.includes('data-differs');

  it.each([{ revision: 50 }, { clusterId: '8' }])('is a warning until a plan is accepted: %o', async (fields) => {
    await leaveRecord(fields);
    await runJson(cluster, 'restart lab --dry-run', 2);
    await runJson(cluster, 'restart lab', 64);
    const { findings } = await runJson(cluster, 'restart lab --yes', 0);
    expect(findings).toContainEqual(expect.objectContaining({ id: 'data-differs', severity: 'warn', isLoss: true }));
    expect([cluster.etcd.isRunning('pi1'), await isWarned()]).toEqual([true, false]);
  });

  it('is settled by a plan that restarts no member', async () => {
    await leaveRecord({ revision: 50 });
    expect((await runJson(cluster, 'certs renew lab --all --yes', 0)).ids).toContain('data-differs');
    expect(await isWarned()).toBe(false);
  });

  it('is settled by a replay without actions, but not by a renewal with nothing due', async () => {
    await leaveRecord({ revision: 50 });
    await runJson(cluster, 'certs renew lab --yes', 0);
    expect(await isWarned()).toBe(true);
    expect((await runJson(cluster, 'replay lab', 0)).summary).toContain('from 50 to 9');
    expect(await isWarned()).toBe(false);
  });

  it('is not mentioned if the data is there', async () => {
    await leaveRecord({ revision: 5 });
    expect(await isWarned()).toBe(false);
  });

  it('does not excuse a loss in this run', async () => {
    await leaveRecord({ revision: 50 });
    setRevisionAtStart(cluster, 'pi1', () => 1);
    expect(await fail(cluster, 'restart lab')).toMatchObject({ why: expect.stringContaining('from 9 to 1') });
    expect(cluster.etcd.isRunning('pi1')).toBe(false);
  });

  it.each([1, 9])('is compared after the start of a stopped member with the revision %i', async (revision) => {
    cluster.failures.set('pi1', START);
    await fail(cluster, 'restart lab');
    cluster.failures.set('pi1', START);
    await fail(cluster, 'replay lab');
    cluster.etcd.revision = revision;
    const { ids, summary } = await runJson(cluster, 'replay lab --yes', 0);
    expect(ids).toContain('data-unverified');
    expect(summary.includes('revision fell')).toBe(revision < 9);
    const plan = await runJson(cluster, 'plan lab', revision < 9 ? 2 : 0);
    expect([cluster.etcd.isRunning('pi1'), plan.ids.includes('data-differs')]).toEqual([true, false]);
  });
});

describe.each<{ members: Name[]; first: Name }>([
  { members: ['pi1'], first: 'pi1' },
  { members: ['pi1', 'pi2', 'pi3'], first: 'pi2' },
])('a setting that etcd refuses on $members', ({ members, first }) => {
  const cluster = new FakeCluster('built', { members });
  const readFiles = () =>
    members.flatMap((name) => [CONF, RECORD_FILE].map((path) => cluster.hosts[name].files.get(path)?.text));

  async function expectGoingBack(prepare: () => Promise<unknown>): Promise<void> {
    const before = readFiles();
    await cluster.configure(OVERFLOW);
    for (const name of members) refuseStarts(cluster, name, OVERFLOW_SETTING);
    await prepare();
    cluster.refresh();
    const error = await fail(cluster, 'replay lab');
    expect(error).toMatchObject({ exitCode: 4, next: expect.arrayContaining(['etcd-wizard profile edit lab']) });
    expect(members.filter(cluster.etcd.isRunning)).toEqual(members);
    expect(readFiles()).toEqual(before);
  }

  variant('is taken back by a resumed run', () =>
    expectGoingBack(async () => {
      const interruption = new AbortController();
      const host = cluster.hosts[first];
      const { answer } = host;
      host.answer = async (request) => {
        const result = await answer(request);
        if (request.script.includes(START)) interruption.abort();
        return result;
      };
      expect(await cluster.show('replay lab --yes', { signal: interruption.signal })).toContain('--- exit 130');
      expect(host.files.get(CONF)?.text).toMatch(OVERFLOW_SETTING);
    }),
  );

  variant('is taken back if the whole cluster was stopped', () => expectGoingBack(cluster.etcd.stop));
});
