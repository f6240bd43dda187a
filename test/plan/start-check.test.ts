/** The start check in plans: who may start without data, and that installing the check restarts no member. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { sha256 } from '../../src/base/sha256.ts';
import { planStart } from '../../src/plan/host-actions.ts';
import type { OperationPlan } from '../../src/plan/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { isStart } from '../../src/plan/rounds.ts';
import { START_CHECKSUM_VARIABLE } from '../../src/runtimes/openrc/files.ts';
import { START_CHECK_FILE } from '../../src/runtimes/start-check/index.ts';
import {
  carryOut,
  factsOf,
  healthyWorld,
  idsOf,
  mountData,
  newWorld,
  observe,
  stopMember,
  type World,
} from './fixtures.ts';

const listFirstStarts = ({ input }: World, operation?: OperationPlan) =>
  planCluster(input, operation).actions.flatMap((action) =>
    isStart(action) && action.isFirstStart ? action.host : [],
  );

describe('a start without data is allowed', () => {
  it('for the members of a new cluster', () => {
    expect(listFirstStarts(newWorld())).toEqual(['pi1', 'pi2', 'pi3']);
  });

  it('not for a stopped member', () => {
    const world = healthyWorld();
    stopMember(world, 'pi2');
    expect([idsOf(world), listFirstStarts(world)]).toEqual([['restart:pi2'], []]);
  });

  it.each([
    ['has never run', [], ['pi2']],
    ['has lost its data', ['https://10.0.0.12:2379'], []],
  ])('by an operation without preflight checks, only if the member has never run: it %s', (_, clientUrls, allowed) => {
    const world = healthyWorld();
    stopMember(world, 'pi2');
    Object.assign(factsOf(world, 'pi2').dataDirs[world.input.profile.etcd.dataDir] ?? {}, {
      hasWal: false,
      empty: true,
    });
    Object.assign(world.input.observed?.members.find(({ name }) => name === 'pi2') ?? {}, { clientUrls });
    let starts: ReturnType<typeof planStart> = [];
    planCluster(world.input, {
      replace(cluster) {
        starts = cluster.hosts.flatMap((view) => planStart(cluster, view, {}));
        return { findings: [], actions: [] };
      },
    });
    expect(starts.map(({ host }) => host)).toEqual(['pi2']);
    expect(starts.flatMap((action) => (isStart(action) && action.isFirstStart ? action.host : []))).toEqual(allowed);
  });
});

describe('the plan says that the start check cannot ask the other members', () => {
  const listWarned = (program: string, version: string) => {
    const world = healthyWorld();
    for (const facts of world.input.facts) Object.assign(facts.etcd ?? expect.fail(), { version });
    factsOf(world, 'pi2').missingPrograms = [program];
    return planCluster(world.input).findings.flatMap(({ id, hosts }) => (id === 'start-check-incomplete' ? hosts : []));
  };

  it.each([
    ['etcdctl', '3.5.16', ['pi2']],
    ['openssl', '3.4.23', ['pi2']],
    ['openssl', '3.5.16', []],
  ])('without %s, if etcd %s needs it', (program, version, hosts) => {
    expect(listWarned(program, version)).toEqual(hosts);
  });
});

describe('a replay gives the services of 1.7.0 the start check', () => {
  const readReleased = (name: string) =>
    readFileSync(new URL(`../compatibility/services-f07bf974/${name}.txt`, import.meta.url), 'utf8');

  /** pi3 runs with the service files of that release. */
  function buildReleased(init: 'systemd' | 'openrc', texts: Record<string, string>): World {
    const world = mountData(newWorld(), '/var/lib/etcd');
    const facts = factsOf(world, 'pi3');
    facts.init = init;
    const plan = planCluster({ ...world.input, postponesRevocationRestarts: true });
    carryOut(world, plan, plan.actions);
    world.input.state.bootstrappedAt = world.input.now;
    observe(world);
    delete facts.files[START_CHECK_FILE];
    for (const [path, content] of Object.entries(texts))
      Object.assign(facts.files[path] ?? expect.fail(path), { content });
    return world;
  }

  const UNIT = '/etc/systemd/system/etcd.service';

  it.each([
    ['without a restart', '', ['files:pi3']],
    ['with a restart if the unit differs otherwise, too', 'Nice=5\n', ['files:pi3', 'restart:pi3']],
  ])('under systemd %s', (_, edit, ids) => {
    expect(idsOf(buildReleased('systemd', { [UNIT]: readReleased('unit') + edit }))).toEqual(ids);
  });

  it.each([
    ['without a restart, also in the next replay', '', ['files:pi3']],
    ['with a restart if the script differs otherwise, too', 'nice=5\n', ['files:pi3', 'restart:pi3']],
  ])('under OpenRC %s', (_, edit, ids) => {
    const [script, settings] = [readReleased('openrc-script') + edit, readReleased('openrc-settings')];
    const world = buildReleased('openrc', { '/etc/init.d/etcd': script, '/etc/conf.d/etcd': settings });
    const facts = factsOf(world, 'pi3');
    const configuration = facts.files['/etc/etcd/conf.yml']?.content?.replace(/^initial-.*\n/gm, '');
    const environment = { [START_CHECKSUM_VARIABLE]: sha256(configuration + script + settings) };
    const argv = ['/usr/bin/etcd', '--config-file=/etc/etcd/conf.yml'];
    facts.etcdProcesses = [
      { pid: 900, user: 'etcd', argv, environment, service: 'etcd', dataDir: '/var/lib/etcd/homelab' },
    ];
    const plan = planCluster(world.input);
    expect(plan.actions.map(({ id }) => id)).toEqual(ids);
    carryOut(world, plan, plan.actions.slice(0, 1));
    expect(facts.files['/etc/init.d/etcd']?.content).toContain(START_CHECK_FILE);
    expect(idsOf(world)).toEqual(ids.slice(1));
  });
});
