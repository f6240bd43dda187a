import { describe, expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { planMembers } from '../features/plans.ts';
import { brief, healthyWorld, newWorld, stopMember, type World } from './fixtures.ts';

/** A cluster whose members were configured before they compacted by themselves. */
function olderWorld(changes: Record<string, unknown> = {}): World {
  const world = healthyWorld(changes);
  for (const { etcdProcesses, files } of world.input.facts) {
    const conf = files['/etc/etcd/etcd.conf'];
    if (conf) conf.content = conf.content?.replace(/^ETCD_AUTO_COMPACTION.*\n/gm, '') ?? '';
    for (const process of etcdProcesses)
      process.environment = Object.fromEntries(
        Object.entries(process.environment).filter(([name]) => !name.startsWith('ETCD_AUTO_COMPACTION')),
      );
  }
  return world;
}

describe('a cluster that keeps its whole history', () => {
  it('compacts it after a replay, which restarts one member after another and says why', () => {
    const { actions, findings } = planCluster(olderWorld().input);
    expect(actions.map(({ id }) => id)).toEqual(
      ['pi2', 'pi3', 'pi1'].flatMap((host) => [`files:${host}`, `restart:${host}`]),
    );
    expect(brief(findings)).toBe('note auto-compaction pi1,pi2,pi3');
    expect(findings[0]?.what).toBe('From now on, old revisions of keys are deleted after an hour on pi1, pi2 and pi3.');
  });

  it('is left alone if the profile says so', () => {
    const world = olderWorld();
    world.input.profile.etcd.extraArgs = { 'auto-compaction-retention': '0' };
    expect(brief(planCluster(world.input).findings)).toBe('');
  });

  it('restarts no member for that while another one is replaced', () => {
    const world = olderWorld();
    stopMember(world, 'pi3');
    const { actions } = planMembers(world, { joins: ['pi3'] });
    expect([...new Set(actions.map(({ host }) => host))]).toEqual(['pi3']);
  });
});

it.each([
  [{ 'auto-compaction-mode': 'periodic' }, []],
  [{ 'auto-compaction-mode': 'revision' }, ['warn compaction-off']],
  [{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1h' }, ['warn compaction-off']],
  [{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': 1000 }, []],
  [{ 'auto-compaction-retention': '168h' }, []],
  [{ 'auto-compaction-retention': '7d' }, ['stop unsafe-start']],
  [{ 'auto-compaction-retention': 1.5 }, ['stop unsafe-start']],
])('the plans for a new and a running cluster report of %j: %j', (extraArgs, expected) => {
  for (const { input } of [newWorld(), healthyWorld()]) {
    input.profile.etcd.extraArgs = extraArgs;
    const findings = planCluster(input).findings.filter(({ severity }) => severity !== 'note');
    expect([...new Set(findings.map(({ severity, id }) => `${severity} ${id}`))]).toEqual(expected);
  }
});
