/** Hosts that are read in the second in which something on them starts or stops. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { type Reading, readUntilStable } from '../../src/engine/planner.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { changed } from '../features/plans.ts';
import { factsOf, healthyWorld, newWorld, on, packageDefault, stopsOf, type World } from '../plan/fixtures.ts';

const DATA = '/var/lib/etcd/homelab';
const signal = new AbortController().signal;

type Change = (world: World) => unknown;

/** What the readings find, one after another; the last one goes on for good. */
async function settle(...worlds: World[]): Promise<{ reading: Reading; readings: number }> {
  let readings = 0;
  const read = async () => {
    const { input } = worlds[Math.min(readings, worlds.length - 1)] as World;
    readings += 1;
    return { input, plan: planCluster(input) };
  };
  const settled = readUntilStable(read, signal);
  await vi.runAllTimersAsync();
  return { reading: await settled, readings };
}

const setService = (facts: HostFacts, active: string) => Object.assign(facts.services.etcd ?? {}, { active });
const loseData = (facts: HostFacts) =>
  Object.assign(facts.dataDirs, { [DATA]: { path: DATA, exists: true, hasWal: false, empty: true } });

/** A first replay was killed while its members started. Each case is what one reading can find on pi1. */
const PASSING: [string, string, Change][] = [
  [
    'data that was looked for before the member made it, and a cluster that lists the member already',
    'wal-lost pi1',
    on('pi1', loseData),
  ],
  [
    'all of a host read before its start',
    'wal-lost pi1',
    on('pi1', (facts) => {
      loseData(facts);
      setService(facts, 'inactive');
      facts.etcdProcesses = [];
    }),
  ],
  [
    'a port that was opened after the processes were read',
    'port-in-use pi1',
    on('pi1', (facts) => {
      facts.etcdProcesses = [];
      facts.listeners.push({ port: 2380, address: '10.0.11.1', process: 'etcd', pid: 900 });
    }),
  ],
  [
    'a process that has no arguments and environment yet',
    'foreign-etcd pi1',
    on('pi1', (facts) => {
      facts.etcdProcesses = [{ pid: 900, user: 'etcd', argv: [], environment: {}, service: 'etcd' }];
    }),
  ],
  [
    'a member that has not applied the whole list of members yet',
    'member-missing pi3',
    ({ input: { observed } }) => observed?.members.pop(),
  ],
  [
    'configuration that was looked for before it was written, and data that was there afterwards',
    'left-over-data pi1',
    on('pi1', (facts) => {
      facts.files = {};
      facts.etcdProcesses = [];
    }),
  ],
];

describe('readUntilStable', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it.each(PASSING)('stops no run because of %s', async (_, stops, change) => {
    const passing = changed(healthyWorld(), change);
    expect(stopsOf(planCluster(passing.input))).toContain(stops);
    const { reading, readings } = await settle(passing, healthyWorld());
    expect(reading.plan).toMatchObject({ findings: [], actions: [] });
    expect(readings).toBe(2);
  });

  it('reads hosts without a conclusion once', async () => {
    expect(await settle(healthyWorld())).toMatchObject({ readings: 1 });
    expect(await settle(newWorld())).toMatchObject({ readings: 1 });
  });

  it('confirms data that is really lost by a second reading', async () => {
    const { reading, readings } = await settle(changed(healthyWorld(), on('pi1', loseData)));
    expect(stopsOf(reading.plan)).toBe('wal-lost pi1');
    expect(readings).toBe(2);
  });

  it('confirms nothing while a service starts or stops, up to a limit', async () => {
    const starting = (active: string) =>
      changed(
        newWorld(),
        on('pi1', (facts) => {
          facts.etcdProcesses = [packageDefault({ keyCount: undefined })];
          setService(facts, active);
        }),
      );
    const running = changed(newWorld(), on('pi1', { etcdProcesses: [packageDefault()] }));
    const { reading } = await settle(starting('activating'), starting('activating'), running);
    expect(stopsOf(reading.plan)).toBe('');
    for (const active of ['activating', 'deactivating'])
      expect(await settle(starting(active))).toMatchObject({ readings: 4 });
  });

  it('moves no data aside that a member has just made', async () => {
    const named = (world: World) => {
      world.input.takeOver = ['pi1'];
    };
    const early = changed(
      healthyWorld(),
      named,
      on('pi1', (facts) => {
        facts.files = {};
        facts.etcdProcesses = [];
      }),
    );
    expect(planCluster(early.input).actions).toContainEqual(expect.objectContaining({ kind: 'move-aside' }));
    const { reading } = await settle(early, changed(healthyWorld(), named));
    expect(reading.plan.actions).toEqual([]);
  });

  it('does not wait for a host that cannot be reached', async () => {
    const world = healthyWorld();
    world.input.facts = world.input.facts.filter((facts) => facts !== factsOf(world, 'pi3'));
    world.input.unreachable = [{ host: 'pi3', reason: 'timed out', next: [] }];
    const { reading, readings } = await settle(world);
    expect(stopsOf(reading.plan)).toBe('unreachable pi3');
    expect(readings).toBe(1);
  });

  it('ends at once when interrupted', async () => {
    const interrupt = new AbortController();
    const { input } = changed(healthyWorld(), on('pi1', loseData));
    const settled = readUntilStable(async () => ({ input, plan: planCluster(input) }), interrupt.signal);
    const rejected = expect(settled).rejects.toMatchObject({ code: 'interrupted' });
    await vi.advanceTimersByTimeAsync(1);
    interrupt.abort();
    await rejected;
  });
});

describe('a second reading', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());
  const stop = (id: string, host: string) => ({ findings: [{ id, severity: 'stop', hosts: [host] }] });
  const step = (kind: string, host: string) => ({ actions: [{ id: `${kind}:${host}`, kind, host }] });

  it.each<[string, object[], number]>([
    ['confirms the same finding', [stop('a', 'pi1')], 2],
    ['does not confirm another finding', [stop('a', 'pi1'), stop('b', 'pi1')], 3],
    ['does not confirm a finding of another host', [stop('a', 'pi1'), stop('a', 'pi2')], 3],
    ['confirms that data is moved on a host of --take-over', [step('move-aside', 'pi1')], 2],
    ['is not needed for that on another host', [step('move-aside', 'pi2')], 1],
    ['is not needed for other steps there', [step('files', 'pi1')], 1],
  ])('%s', async (_, plans, expected) => {
    let readings = 0;
    const read = async () => {
      const plan = { findings: [], actions: [], ...(plans[readings++] ?? plans.at(-1)) };
      return { input: { takeOver: ['pi1'], facts: [] }, plan } as unknown as Reading;
    };
    await Promise.all([readUntilStable(read, signal), vi.runAllTimersAsync()]);
    expect(readings).toBe(expected);
  });
});
