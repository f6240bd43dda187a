/** Members that were built by other means: their first replay, from wherever it was cut off, and refusals before it. */
import { describe, expect, it } from 'vitest';
import { canServeBoth } from '../../src/etcd/versions.ts';
import { createRenewal } from '../../src/features/certs/renew/operation.ts';
import { listAdoptedUrls, listNoticeableChanges } from '../../src/plan/adopted.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { describeCa } from '../../src/plan/rotation.ts';
import type { Plan } from '../../src/plan/types.ts';
import { planMembers, planOperation } from '../features/plans.ts';
import { carryOut, fakeCa, filesOf, healthyWorld, newWorld, on, rootFile, stopsOf, type World } from './fixtures.ts';
import { adoptedWorld, ADOPTED_DATA as DATA } from './worlds.ts';

const ALL = ['pi1', 'pi2', 'pi3'];
const steps = ({ actions }: Plan): string[] =>
  actions.filter(({ host }) => host !== 'controller').map(({ kind, host }) => `${kind} ${host}`);

const prepared = (name: string): string[] => [`files ${name}`, `restart ${name}`];
const moved = (name: string): string[] => [`member-update ${name}`, `files ${name}`, `restart ${name}`];

describe('the first replay of an adopted cluster', () => {
  it('replaces service and configuration in place, then takes the peers to https, the leader last', () => {
    const plan = planCluster(adoptedWorld().input);
    expect(stopsOf(plan)).toBe('');
    expect(plan.state).toBe('running');
    expect(steps(plan)).toEqual([...['pi2', 'pi3', 'pi1'].flatMap(prepared), ...['pi2', 'pi3', 'pi1'].flatMap(moved)]);
    expect(plan.actions.filter(({ kind }) => kind === 'move-aside' || kind === 'stop-foreign')).toEqual([]);
    expect(plan.findings.find(({ id }) => id === 'adopted')?.hosts).toEqual(ALL);
  });

  it('ends in a plan with nothing to do, from whatever step it is cut off at', () => {
    const whole = planCluster(adoptedWorld().input).actions.length;
    for (let done = 0; done <= whole; done += 1) {
      const world = adoptedWorld();
      const first = planCluster(world.input);
      carryOut(world, first, first.actions.slice(0, done));
      const next = planCluster(world.input);
      expect(stopsOf(next), `after ${done} steps`).toBe('');
      carryOut(world, next, next.actions);
      expect(steps(planCluster(world.input)), `after ${done} steps`).toEqual([]);
    }
  });

  it('restarts a member that was cut off between its new files and its restart', () => {
    const world = adoptedWorld();
    const plan = planCluster(world.input);
    carryOut(
      world,
      plan,
      plan.actions.slice(
        0,
        plan.actions.findIndex(({ kind }) => kind === 'restart'),
      ),
    );
    expect(steps(planCluster(world.input)).slice(0, 1)).toEqual(['restart pi2']);
  });

  it('gives the data to the user etcd while the member is stopped, and ends a unit of another name', () => {
    const plan = planCluster(adoptedWorld({ service: 'etcd3', user: 'root' }).input);
    expect(steps(plan).slice(0, 4)).toEqual(['stop-foreign pi2', 'mend pi2', 'files pi2', 'restart pi2']);
    const commands = plan.actions.filter(({ host }) => host === 'pi2').flatMap((action) => action.commands);
    expect(commands.slice(0, 2)).toEqual(['systemctl disable --now etcd3.service', `chown -hR etcd:etcd ${DATA}`]);
    const same = planCluster(adoptedWorld({ user: 'root' }).input);
    expect(same.actions.find(({ kind }) => kind === 'mend')?.commands).toEqual([
      'systemctl stop etcd.service',
      `chown -hR etcd:etcd ${DATA}`,
    ]);
  });
});

describe('a change of members before the first replay', () => {
  /** With TLS, and without pi3, whose host is off. */
  function failedWorld(): World {
    const world = adoptedWorld();
    const { input } = world;
    const [, , lost] = input.observed?.members ?? [];
    for (const member of input.observed?.members ?? [])
      member.peerUrls = member.peerUrls.map((url) => url.replace('http:', 'https:'));
    input.observed = { clusterId: 'c1', leader: 'pi1', serving: ['pi1', 'pi2'], members: [] };
    input.observed.members = ALL.slice(0, 2).map((name, index) => ({
      id: String(index + 1),
      name,
      peerUrls: [`https://10.0.${index + 1}1.1:2380`],
      clientUrls: [],
      isLearner: false,
    }));
    if (lost) input.observed.members.push(lost);
    on('pi3', (facts) => Object.assign(facts, { etcdProcesses: [], dataDirs: {} }))(world);
    return world;
  }

  const leavingId = ({ input }: World) => input.observed?.members.find(({ name }) => name === 'pi3')?.id;
  const replace = (world: World) => planMembers(world, { leavingId: leavingId(world), joins: ['pi3'] });

  it('touches the new member only', () => {
    const plan = replace(failedWorld());
    expect(stopsOf(plan)).toBe('');
    expect([...new Set(steps(plan).map((step) => step.split(' ')[1]))]).toEqual(['pi3']);
    expect(plan.findings.find(({ id }) => id === 'adopted-kept')?.hosts).toEqual(['pi1', 'pi2']);
  });

  const withoutTls = (world: World): void => {
    for (const member of world.input.observed?.members ?? [])
      member.peerUrls = member.peerUrls.map((url) => url.replace('https:', 'http:'));
  };

  it('takes a lost member out of a cluster without TLS, also where etcd cannot serve http beside https', () => {
    const world = failedWorld();
    const { input } = world;
    withoutTls(world);
    for (const { name } of input.profile.hosts)
      on(name, { etcd: { path: '/opt/etcd/etcd', version: '3.4.23' } })(world);
    input.profile = { ...input.profile, hosts: input.profile.hosts.slice(0, 2) };
    const plan = planMembers(world, { leavingId: leavingId(world) });
    expect(stopsOf(plan)).toBe('');
    expect(plan.actions.map(({ kind }) => kind)).toEqual(['member-remove']);
  });

  it('waits for TLS between members, and says how a lost member leaves first', () => {
    const world = failedWorld();
    withoutTls(world);
    const plan = replace(world);
    expect(stopsOf(plan)).toBe('adopted-first pi1,pi2');
    expect(plan.findings.find(({ id }) => id === 'adopted-first')?.remedy).toContain(
      'etcd-wizard member remove homelab pi3',
    );
  });
});

describe('an adopted cluster whose CA has lost its key', () => {
  const TRUST = '/etc/ssl/etcd-ca.pem';

  it('first learns to trust the new CA in its own files, one member after another', () => {
    const world = adoptedWorld({ etcd: { plainHttp: undefined } });
    const { state } = world.input;
    for (const member of world.input.observed?.members ?? [])
      member.peerUrls = member.peerUrls.map((url) => url.replace('http:', 'https:'));
    const [from, to] = [fakeCa('client', 'old'), fakeCa('client')].map((certificatePem) => ({ certificatePem }));
    if (!from || !to) throw new Error('no CAs');
    state.rotation = { phase: 'trust', since: world.input.now, cas: { client: { from, to }, peer: { from, to } } };
    state.ca = { client: describeCa(state.rotation, 'client'), peer: describeCa(state.rotation, 'peer') };
    state.clients.root = fakeCa('client', 'old');
    for (const name of ALL) {
      Object.assign(state.adopted?.[name]?.settings ?? {}, { 'trusted-ca-file': TRUST, 'peer-trusted-ca-file': TRUST });
      on(name, ({ files }) => Object.assign(files, { [TRUST]: rootFile(TRUST, from.certificatePem) }))(world);
    }
    const plan = planCluster(world.input);
    expect(stopsOf(plan)).toBe('');
    expect(steps(plan)).toEqual(['pi2', 'pi3', 'pi1'].flatMap(prepared));
    expect(filesOf(plan, 'pi2')?.files.map(({ path }) => path)).toEqual([TRUST]);
  });
});

describe('a write-ahead log apart from the data', () => {
  const WAL = '/wal/etcd';
  const separate = { etcd: { install: 'present', dataDir: DATA, walDir: WAL } };

  it('is looked for, and moved aside together with the data', () => {
    const world = newWorld(separate);
    for (const path of [DATA, WAL])
      on('pi1', ({ dataDirs }) =>
        Object.assign(dataDirs, { [path]: { path, exists: true, hasWal: true, empty: false } }),
      )(world);
    const plan = planCluster({ ...world.input, takeOver: ['pi1'] });
    const moved = plan.actions.flatMap((action) => (action.kind === 'move-aside' ? action.from : []));
    expect(moved).toEqual([DATA, WAL]);
    expect(plan.actions.find(({ id }) => id === 'log-parent:pi1')?.commands).toContain('chgrp etcd /wal');
  });

  it('does not change its place in a replay', () => {
    const world = healthyWorld();
    world.input.profile.etcd.walDir = WAL;
    expect(stopsOf(planCluster(world.input))).toContain('data-dir-changed pi1,pi2,pi3');
  });
});

describe('an adopted cluster is left alone', () => {
  it('while no member answers with a quorum', () => {
    const world = adoptedWorld();
    delete world.input.observed;
    const plan = planCluster(world.input);
    expect(stopsOf(plan)).toContain('adopted-silent pi1,pi2,pi3');
    expect(plan.actions).toEqual([]);
  });

  it('by a renewal of certificates that it does not use yet', () => {
    expect(stopsOf(planOperation(adoptedWorld(), createRenewal('homelab', 'all')))).toContain(
      'adopted-first pi1,pi2,pi3',
    );
  });

  it('while a learner would become a voting member by the change of its URL', () => {
    const world = adoptedWorld();
    for (const name of ALL) on(name, { etcd: { path: '/opt/etcd/etcd', version: '3.5.16' } })(world);
    const [, learner] = world.input.observed?.members ?? [];
    if (learner) learner.isLearner = true;
    expect(stopsOf(planCluster(world.input))).toBe('learner-without-tls pi2');
  });

  it('where its etcd refuses clients without TLS beside others, until the user has chosen', () => {
    const world = adoptedWorld();
    for (const name of ALL) on(name, { etcd: { path: '/opt/etcd/etcd', version: '3.4.9' } })(world);
    expect(stopsOf(planCluster(world.input))).toBe('plain-http-version pi1,pi2,pi3');
    const readAdvice = () => planCluster(world.input).findings.find(({ id }) => id === 'plain-http-version')?.remedy[0];
    expect(readAdvice()).toContain('etcd.install: archive');
    on('pi2', { packageArch: 'armhf' })(world);
    expect(readAdvice()).not.toContain('etcd.install: archive');
    world.input.profile.etcd.plainHttp = undefined;
    expect(stopsOf(planCluster(world.input))).toBe('');
  });

  it.each([
    ['3.4.24', false],
    ['3.4.25', true],
    ['3.5.7', false],
    ['3.5.8', true],
    ['3.6.0', true],
  ])('etcd %s serves both on one port: %s', (version, expected) => {
    expect(canServeBoth(version)).toBe(expected);
  });
});

describe('what clients will notice', () => {
  const after = { 'listen-client-urls': 'https://10.0.0.1:2379,https://127.0.0.1:2379', 'snapshot-count': '10000' };
  it.each<[string, Record<string, string>, RegExp[]]>([
    ['nothing', { 'listen-client-urls': 'https://10.0.0.1:2379', 'client-cert-auth': 'true' }, []],
    [
      'addresses that are no longer served',
      { 'listen-client-urls': 'https://0.0.0.0:2379', 'client-cert-auth': 'true' },
      [/no longer at every address/],
    ],
    ['the end of plain http', { 'listen-client-urls': 'http://10.0.0.1:2379' }, [/without TLS are rejected/]],
    ['certificates that were not asked for', { 'listen-client-urls': 'https://10.0.0.1:2379' }, [/need a certificate/]],
    ['a dropped flag', { cors: '*' }, [/^--cors=\* is removed/]],
    ['a changed flag', { 'snapshot-count': '5000' }, [/--snapshot-count changes from 5000 to 10000/]],
  ])('%s', (_, before, expected) => {
    const changes = listNoticeableChanges(before, after);
    expect(changes).toHaveLength(expected.length);
    for (const [index, pattern] of expected.entries()) expect(changes[index]).toMatch(pattern);
  });
});

it('a control plane’s record, which outlasts its lost members, gives no former endpoints', () => {
  const settings = { 'advertise-client-urls': 'https://10.0.11.1:2379' };
  expect(listAdoptedUrls({ adopted: { pi1: { settings } } })).toEqual(['https://10.0.11.1:2379']);
  expect(listAdoptedUrls({ adopted: { pi1: { settings, isControlPlane: true } } })).toEqual([]);
});
