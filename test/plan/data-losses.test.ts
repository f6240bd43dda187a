/** Which data a plan reads before it sets it aside, and when that data counts as a loss. The hosts are fakes. */
import { describe, expect, it } from 'vitest';
import type { Allowed } from '../../src/plan/allowed.ts';
import { type DataReading, listDataToRead, type RestorePoint, withDataLosses } from '../../src/plan/data-losses.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { brief, factsOf, healthyWorld, stopMember, type World } from './fixtures.ts';

function findUnreadData(allowed: Allowed) {
  const input = { ...healthyWorld().input, allowed };
  const comparison = { readings: [{ host: 'pi2', problem: 'Read error.' }], restored: undefined, earlier: [] };
  const { findings } = withDataLosses(input, planCluster(input), comparison);
  return findings.find(({ id }) => id === 'data-unread');
}

describe('the unreadable data of a voter in a serving cluster', () => {
  it('is only noted while the quorum keeps its data', () => {
    expect(findUnreadData({})).toMatchObject({ severity: 'note', hosts: ['pi2'] });
  });

  it('is a loss in a restore, which replaces the data of that quorum', () => {
    expect(findUnreadData({ newToken: 'new-token' })).toMatchObject({ severity: 'warn', hosts: ['pi2'], isLoss: true });
  });
});

const IDS = ['pi1', 'pi2', 'pi3'];
const RESTORED = { revision: 10, memberIds: IDS };

/** @param ids the members that the database lists; the fake members have their names as IDs */
const dataOf = (host: string, revision: number, ids = IDS): DataReading => ({
  host,
  content: { revision, compacted: 0, members: ids.map((id) => ({ id, name: id, peerUrls: [] })) },
});

function createRestore(...stopped: string[]): World {
  const world = healthyWorld();
  for (const name of stopped) stopMember(world, name);
  world.input.allowed = { newToken: 'new-token' };
  return world;
}

function compare({ input }: World, readings: DataReading[], restored?: RestorePoint, earlier: RestorePoint[] = []) {
  const plan = { ...planCluster(input), findings: [] };
  return brief(withDataLosses(input, plan, { readings, restored, earlier }).findings);
}

describe('a restore', () => {
  it.each([
    ['the same revision', [dataOf('pi1', 10)], ''],
    ['one more revision', [dataOf('pi1', 10), dataOf('pi2', 11)], 'warn newer-data pi2'],
    ['another cluster’s writes', [dataOf('pi1', 99, ['other'])], 'warn separate-data pi1'],
    ['another cluster without writes', [dataOf('pi1', 1, ['other'])], ''],
  ])('compares data with %s', (_title, readings, expected) => {
    expect(compare(createRestore(), readings, RESTORED)).toBe(expected);
  });

  const majority = [dataOf('pi1', 10), dataOf('pi2', 10)];
  const hasNoLog = (world: World) =>
    Object.assign(factsOf(world, 'pi2').dataDirs[world.input.profile.etcd.dataDir] ?? {}, { hasWal: false });
  const hasBegun = ({ input }: World) => Object.assign(input.state, { restore: { exchanges: true } });

  const hasLostSettings = (world: World) => delete factsOf(world, 'pi2').files['/etc/etcd/etcd.conf'];

  it('does not advise a start while a quorum serves', () => {
    expect(compare(createRestore(), majority, RESTORED)).toBe('');
  });

  it.each<[string, DataReading[], string, ((world: World) => unknown)?]>([
    ['a majority has its data', majority, 'warn start-instead pi1,pi2'],
    ['only one member has', [dataOf('pi1', 10)], ''],
    ['the second has another cluster’s', [dataOf('pi1', 10), dataOf('pi2', 1, ['other'])], ''],
    ['the second is no voter', [dataOf('pi1', 10), dataOf('pi4', 10)], ''],
    ['the second has no write-ahead log', majority, '', hasNoLog],
    ['the second has lost its configuration', majority, '', hasLostSettings],
    ['it has begun to exchange the data', majority, '', hasBegun],
  ])('advises a start of stopped members only if that can work: %s', (_title, readings, expected, change) => {
    const world = createRestore(...IDS);
    change?.(world);
    expect(compare(world, readings, RESTORED)).toBe(expected);
  });

  it.each([
    [false, IDS],
    [true, ['pi3']],
  ])('skips the data of serving members only if they were already compared: %s', (isCompared, hosts) => {
    const { input } = createRestore('pi3');
    expect(listDataToRead(input, planCluster(input), { ...RESTORED, isCompared }).map(({ host }) => host)).toEqual(
      hosts,
    );
  });

  it('reads the old folder of a member that gets a new one', () => {
    const { input } = createRestore(...IDS);
    const from = input.profile.etcd.dataDir;
    input.profile.etcd.dataDir = '/srv/etcd';
    expect(listDataToRead(input, planCluster(input))).toEqual(IDS.map((host) => ({ host, from })));
  });
});

describe('outside a restore', () => {
  it.each([
    ['a copy of the cluster’s data', dataOf('pi2', 99), ''],
    ['the data of a member that was forced to go on alone', dataOf('pi2', 99, ['pi2']), 'warn separate-data pi2'],
    ['newer data from before a rescue', dataOf('pi2', 11, ['former']), 'warn newer-data pi2'],
  ])('a plan knows whether it loses %s', (_title, reading, expected) => {
    expect(compare(healthyWorld(), [reading], undefined, [{ revision: 10, memberIds: ['former'] }])).toBe(expected);
  });

  it('hosts that join again get no advice to start their former members', () => {
    const world = createRestore(...IDS);
    world.input.allowed = { joining: ['pi1', 'pi2'] };
    expect(compare(world, [dataOf('pi1', 10), dataOf('pi2', 10)], undefined, [RESTORED])).toBe('');
  });

  it('unreadable data is a loss if no quorum serves', () => {
    const world = healthyWorld();
    for (const name of IDS) stopMember(world, name);
    expect(compare(world, [{ host: 'pi2', problem: 'Read error.' }])).toBe('warn data-unread pi2');
  });
});
