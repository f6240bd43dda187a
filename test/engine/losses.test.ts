/** What plans say about the data that they set aside. The hosts and etcd are fakes. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import READ_DATABASE from '../../src/hosts/scripts/read-database.sh';
import { Disaster, type Outcome, RESCUE } from '../features/rescue/disaster.ts';
import { variant } from '../support/variants.ts';

const cluster = new Disaster();
const DAMAGED = { code: 70, stderr: 'read error\n' };
const OTHER_IDS = [71n, 72n, 73n];
const listIds = ({ losses }: Outcome) => losses.map(({ id }) => id);
const findLoss = ({ losses }: Outcome, id: string) => losses.find((each) => each.id === id);
const newerBy = (count: number, ...hosts: string[]) => ({
  hosts,
  what: expect.stringContaining(` ${count} revisions`),
});

it('a replay with nothing to do reads no database', async () => {
  const answer = vi.spyOn(cluster.hosts.pi1, 'answer');
  expect(await cluster.try('replay lab --yes')).toMatchObject({ code: 0 });
  expect(answer.mock.calls.map(([{ script }]) => script)).not.toContain(READ_DATABASE);
});

describe('a restore over stopped members', () => {
  async function restore(flag = '--dry-run'): Promise<Outcome> {
    await cluster.stopMembers('pi1', 'pi2', 'pi3');
    return cluster.try(`snapshot restore lab ${await cluster.saveBackup({ revision: 30 })} ${flag}`);
  }

  it('says first that a start loses nothing, counts the newer revisions, and needs no other flag', async () => {
    cluster.disks.set('pi2', { revision: 40 }).set('pi3', { revision: 35 });
    const outcome = await restore('--yes');
    expect(outcome.code).toBe(0);
    expect(listIds(outcome)).toEqual(['start-instead', 'newer-data', 'snapshot-restore']);
    expect(findLoss(outcome, 'newer-data')).toMatchObject(newerBy(10, 'pi2', 'pi3'));
  });

  it('names the data that it cannot read or compare, and does not count on it for a start', async () => {
    cluster.disks.set('pi1', { revision: 30 }).set('pi2', DAMAGED).set('pi3', { revision: 20, memberIds: OTHER_IDS });
    expect((await restore()).losses).toMatchObject([
      { id: 'snapshot-restore' },
      { id: 'separate-data', hosts: ['pi3'] },
      { id: 'data-unread', hosts: ['pi2'] },
    ]);
  });
});

describe('a rescue that leaves out a host', () => {
  async function rescue(flags = ''): Promise<Outcome> {
    await cluster.stopMembers('pi1', 'pi2');
    await cluster.switchOff('pi3');
    cluster.disks.set('pi1', { revision: 30 }).set('pi2', { revision: 40 });
    return cluster.try(`${RESCUE} --dry-run${flags}`);
  }

  it('says how much newer its data is, if it is up', async () => {
    const outcome = await rescue();
    expect(listIds(outcome).slice(0, 2)).toEqual(['start-instead', 'newer-data']);
    expect(findLoss(outcome, 'newer-data')).toMatchObject(newerBy(10, 'pi2'));
    expect(listIds(outcome)).not.toContain('data-unread');
    expect(cluster.hosts.pi2.changes).toEqual([]);
  });

  it('goes on if it refuses the login', async () => {
    cluster.hosts.pi2.refusesLogins = true;
    const outcome = await rescue();
    expect(outcome.code).toBe(2);
    expect(findLoss(outcome, 'data-unread')).toMatchObject({ hosts: ['pi2'] });
    expect(listIds(outcome)).not.toContain('start-instead');
  });

  it('does not log in if its host key is unknown', async () => {
    await rm(join(cluster.state.folder, '../known_hosts'));
    cluster.hosts.pi2.acceptsLogin = vi.fn(() => true);
    expect(findLoss(await rescue(' --accept-new-host-keys'), 'data-unread')).toMatchObject({ hosts: ['pi2'] });
    expect(cluster.hosts.pi2.acceptsLogin).not.toHaveBeenCalled();
  });
});

describe('a host that joins again', () => {
  variant('has its data compared with what the rescue restored', async () => {
    await cluster.stopMembers('pi1', 'pi2', 'pi3');
    cluster.disks.set('pi1', { revision: 30, memberIds: OTHER_IDS });
    expect(await cluster.try(`${RESCUE} --other-cluster`)).toMatchObject({ code: 0 });
    const add = (revision: number) => {
      cluster.disks.set('pi2', { revision, memberIds: OTHER_IDS });
      return cluster.try('member add lab pi2 --dry-run');
    };
    expect(await add(30)).toMatchObject({ code: 2, losses: [] });
    expect((await add(40)).losses).toMatchObject([{ id: 'newer-data', ...newerBy(10, 'pi2') }]);
  });

  it.each([
    ['a copy of the cluster’s data', { revision: 5 }, []],
    ['a member’s damaged data', DAMAGED, []],
    ['the data of a cluster of its own', { revision: 5, memberIds: OTHER_IDS }, ['separate-data']],
  ])('lists the losses for %s', async (_name, disk, losses) => {
    await cluster.stopMembers('pi3');
    cluster.disks.set('pi3', disk);
    const outcome = await cluster.try('member replace lab pi3 --dry-run');
    expect([outcome.code, listIds(outcome)]).toEqual([2, losses]);
  });
});
