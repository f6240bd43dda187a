import { describe, expect, it } from 'vitest';
import { createRestore, type RestoreRequest } from '../../../../src/features/snapshots/restore/operation.ts';
import { planCluster } from '../../../../src/plan/plan.ts';
import type { Plan } from '../../../../src/plan/types.ts';
import { getRestoredMark } from '../../../../src/runtimes/layout.ts';
import {
  carryOut,
  factsOf,
  filesOf,
  healthyWorld,
  newWorld,
  rootFile,
  stopsOf,
  type World,
} from '../../../plan/fixtures.ts';
import { podWorld } from '../../../plan/worlds.ts';
import { changed, planOperation, readPlan, stopAll } from '../../plans.ts';
import { RESTORE } from './request.ts';

const steps = ({ actions }: Plan, host = 'pi1') =>
  actions.filter((action) => action.host === host).map(({ round = 1, kind }) => `${round} ${kind}`);
const plan = (world: World, restore: Partial<RestoreRequest> = {}) =>
  planOperation(world, createRestore({ ...RESTORE, ...restore }));

const stoppedWorld = () => changed(healthyWorld(), stopAll);

describe('a restore', () => {
  it('makes the new data first, then stops the members and exchanges the data', () => {
    const planned = plan(healthyWorld(), { isConfirmed: true });
    expect(stopsOf(planned)).toBe('');
    expect(planned.state).toBe('stopped');
    expect(steps(planned)).toEqual([
      '0 snapshot-restore',
      '1 stop-foreign',
      '1 move-aside',
      '1 snapshot-place',
      '1 files',
      '1 start',
    ]);
    const [conf] = filesOf(planned, 'pi1')?.files ?? [];
    expect(conf?.content.kind === 'text' && conf.content.text).toContain('CLUSTER_TOKEN="homelab-restored"');
    expect(conf?.content.kind === 'text' && conf.content.text).toContain('ETCD_INITIAL_CLUSTER_STATE="new"');
    expect(planned.resolved.token).toBe('homelab-restored');
  });

  it('keeps a member disabled from its stop until its settings match its data, so that no boot starts it in between', () => {
    const actions = plan(healthyWorld(), { isConfirmed: true }).actions.filter(({ host }) => host === 'pi1');
    expect(actions.find(({ id }) => id === 'stop-member:pi1')?.commands).toEqual([
      'systemctl disable --now etcd.service',
    ]);
    expect(actions.slice(-3)).toMatchObject([
      { kind: 'snapshot-place' },
      { kind: 'files', enable: true },
      { kind: 'start' },
    ]);
  });

  it('stops over a cluster that works until it is named', () => {
    expect(stopsOf(plan(healthyWorld()))).toBe('cluster-serves pi1,pi2,pi3');
    expect(stopsOf(plan(stoppedWorld()))).toBe('');
  });

  it('moves the present data aside in their own folder', () => {
    const moves = plan(stoppedWorld()).actions.flatMap((action) => (action.kind === 'move-aside' ? [action.to] : []));
    expect(moves[0]).toBe('/var/lib/etcd/homelab.before-20261121T120000Z');
  });

  it('needs no stop on hosts without etcd', () => {
    expect(steps(plan(newWorld()))).toEqual(['0 snapshot-restore', '1 snapshot-place', '1 files', '1 start']);
  });

  it('does not send the snapshot again to a host that has the new data', () => {
    const world = stoppedWorld();
    const mark = getRestoredMark({ dataDir: '/var/lib/etcd/homelab' });
    factsOf(world, 'pi1').files[mark] = rootFile(mark, `${RESTORE.token}\n`);
    expect(steps(plan(world))[0]).toBe('1 move-aside');
    expect(steps(plan(world), 'pi2')[0]).toBe('0 snapshot-restore');
  });

  it('continues on blank hosts after only some of them have got their data', () => {
    const world = newWorld({ etcd: { token: RESTORE.token } });
    const first = planCluster(world.input);
    carryOut(
      world,
      first,
      first.actions.filter(({ host }) => host !== 'pi1'),
    );
    stopAll(world);
    // The token is recorded only once all hosts have the data.
    Object.assign(world.input.state, { resolved: undefined, restore: { ...RESTORE, exchanges: true } });
    expect(stopsOf(plan(world))).toBe('');
    expect(steps(plan(world))).toContain('1 snapshot-place');
  });

  it('continues with a newer etcd that a rolling upgrade could not reach in one step', () => {
    const world = podWorld({ etcd: { version: '3.6.4', token: RESTORE.token } });
    const first = planCluster(world.input);
    carryOut(world, first, first.actions);
    stopAll(world);
    world.input.profile.etcd.version = '3.7.4';
    expect(stopsOf(plan(world))).toContain('upgrade-step');
    world.input.state.restore = { ...RESTORE, exchanges: true };
    expect(stopsOf(plan(world, { storageVersion: '3.7' }))).toBe('');
  });

  it('only starts members that have the data of the snapshot already', () => {
    const world = stoppedWorld();
    for (const { files } of world.input.facts)
      for (const file of Object.values(files))
        if (file.content?.includes('CLUSTER_TOKEN='))
          file.content = file.content.replace(/(CLUSTER_TOKEN=")[^"]*/, '$1homelab-restored');
    const planned = plan(world);
    expect(stopsOf(planned)).toBe('');
    expect(steps(planned)).toEqual(['1 start']);
  });

  it('goes on where its data is in place, but no configuration yet, as on a new host', () => {
    const world = stoppedWorld();
    for (const facts of world.input.facts) facts.files = {};
    expect(stopsOf(plan(world))).toBe('left-over-data pi1; left-over-data pi2; left-over-data pi3');
    const { token, command } = RESTORE;
    world.input.state.restore = { checksum: '', token, begunAt: 0, command, exchanges: true };
    const planned = plan(world);
    expect(stopsOf(planned)).toBe('');
    expect(steps(planned)).toEqual(['0 snapshot-restore', '1 move-aside', '1 snapshot-place', '1 files', '1 start']);
  });

  it('does not record its own members as another etcd that ran there', () => {
    const stops = plan(healthyWorld(), { isConfirmed: true }).actions.filter(({ kind }) => kind === 'stop-foreign');
    expect(stops.map(({ id }) => id)).toEqual(['stop-member:pi1', 'stop-member:pi2', 'stop-member:pi3']);
  });

  it('raises the revision on every member, without a finding', () => {
    const planned = plan(stoppedWorld());
    expect(planned.findings.map(({ id }) => id)).toEqual(['snapshot-restore']);
    const flags = expect.arrayContaining(['--bump-revision', '600000000000', '--mark-compacted']);
    const restores = planned.actions.filter(({ kind }) => kind === 'snapshot-restore');
    expect(restores).toMatchObject([{ flags }, { flags }, { flags }]);
  });

  it('keeps a replay from starting the cluster before it is complete', () => {
    const world = stoppedWorld();
    const { token, command } = RESTORE;
    world.input.state.restore = { checksum: '', token, begunAt: 0, command };
    // It can be given up while all members have their old data.
    expect(stopsOf(planCluster(world.input))).toBe('');
    world.input.state.restore.exchanges = true;
    const planned = planCluster(world.input);
    expect(stopsOf(planned)).toBe('restore-unfinished');
    expect(planned.findings[0]?.remedy).toContain(command);
  });
});

describe('the steps of a restore', () => {
  const find = (planned: Plan, kind: string) => planned.actions.find((action) => action.kind === kind);

  it.each([
    ['3.4.23', '3.4.23'],
    ['3.5.16', '3.5.9'],
  ])('keep the revision on all members with etcd %s and %s, and warn', (version, lastVersion) => {
    const world = stoppedWorld();
    for (const facts of world.input.facts)
      facts.etcd = { path: '/usr/bin/etcd', version: facts.host === 'pi3' ? lastVersion : version };
    const planned = plan(world);
    expect(planned.findings.map(({ id }) => id)).toContain('revision-repeats');
    expect(find(planned, 'snapshot-restore')).toMatchObject({
      token: 'homelab-restored',
      flags: [
        ...['--name', 'pi1', '--initial-cluster'],
        'pi1=https://10.0.11.1:2380,pi2=https://10.0.21.1:2380,pi3=https://10.0.31.1:2380',
        ...['--initial-cluster-token', 'homelab-restored', '--initial-advertise-peer-urls', 'https://10.0.11.1:2380'],
      ],
    });
  });

  it('put the log where the profile has it', () => {
    const planned = plan(newWorld({ etcd: { walDir: '/mnt/fast/wal' } }));
    expect(find(planned, 'snapshot-place')).toMatchObject({
      dataDir: '/var/lib/etcd/homelab',
      walDir: '/mnt/fast/wal',
    });
  });
});

describe('the finding of a restore', () => {
  const find = (world: World, restore: Partial<RestoreRequest> = {}) =>
    plan(world, restore).findings.find(({ id }) => id === 'snapshot-restore');

  it('has the time of the snapshot', () => {
    const { what } = find(stoppedWorld(), { at: Date.UTC(2026, 5, 15, 12) }) ?? {};
    expect(what).toMatch(/^All members are restored to revision 1234, 2026-06-1\d \d\d:\d\d/);
  });

  it.each([
    [['pi1'], ['pi2', 'pi3']],
    [['pi1', 'pi2'], ['pi3']],
    [['pi1', 'pi2', 'pi3'], undefined],
  ])('leaves out %j, which have the new data', (done, hosts) => {
    const world = stoppedWorld();
    for (const name of done)
      for (const file of Object.values(factsOf(world, name).files))
        file.content = file.content?.replace(/(CLUSTER_TOKEN=")[^"]*/, '$1homelab-restored');
    expect(find(world)?.hosts).toEqual(hosts);
  });
});

it.each<[string, () => Plan, string]>([
  [
    'names what a working cluster would lose',
    () => plan(healthyWorld()),
    'Every change after revision 1234 would be lost. To restore anyway, specify the cluster name: etcd-wizard snapshot restore homelab homelab.db --over homelab',
  ],
  [
    'counts the revisions that are lost',
    () => plan(healthyWorld(), { isConfirmed: true, present: 1300 }),
    'is lost: 66 revisions so far. The current data is moved aside on each host, not deleted.',
  ],
  [
    'counts none for the newest data',
    () => plan(healthyWorld(), { isConfirmed: true, present: 1234 }),
    'Every change acknowledged after that is lost. The current',
  ],
])('the plan %s', (_, make, text) => expect(readPlan(make())).toContain(text));
