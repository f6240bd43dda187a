import { describe, expect, it } from 'vitest';
import { renderDiskWait } from '../../src/etcd/data-disk.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { listFactQuestions } from '../../src/plan/questions.ts';
import { listStartChecksums, START_CHECKSUM_VARIABLE } from '../../src/runtimes/openrc/files.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { carryOut, factsOf, mountData, newWorld, observe, stopMember, type World } from './fixtures.ts';
import { revoke } from './revoked.ts';

const FILES = ['/etc/etcd/conf.yml', '/etc/init.d/etcd', '/etc/conf.d/etcd'];

/** Members of these hosts run with what lies there now, as OpenRC's script starts them. */
function start(world: World, hosts: readonly string[]): void {
  for (const host of hosts) {
    const facts = factsOf(world, host);
    const environment = {
      [START_CHECKSUM_VARIABLE]: listStartChecksums(FILES.map((path) => facts.files[path]?.content ?? ''))[0] ?? '',
    };
    facts.etcdProcesses = [
      {
        pid: 900,
        user: 'etcd',
        argv: ['/usr/bin/etcd', '--config-file=/etc/etcd/conf.yml'],
        environment,
        service: 'etcd',
        dataDir: '/var/lib/etcd/homelab',
      },
    ];
  }
}

function mixed(changes: Record<string, unknown> = {}): World {
  const world = newWorld(changes);
  Object.assign(factsOf(world, 'pi3'), { init: 'openrc' });
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  start(world, ['pi3']);
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
  return world;
}

const restarts = (world: World) =>
  planCluster(world.input).actions.flatMap(({ id, kind, why, commands }) =>
    kind === 'restart' ? [[id, why, ...commands]] : [],
  );

describe('members under OpenRC', () => {
  it('wait for the disk of their data, but are not restarted for that alone', () => {
    expect(planCluster(mountData(mixed(), '/mnt/ssd').input).actions.map(({ id }) => id)).toEqual([
      'files:pi2',
      'files:pi3',
      'files:pi1',
    ]);
    const built = newWorld();
    factsOf(built, 'pi3').init = 'openrc';
    const { actions } = planCluster(mountData(built, '/mnt/ssd').input);
    expect(JSON.stringify(actions.find(({ id }) => id === 'files:pi3'))).toContain(
      'until mountpoint -q /mnt/ssd || { mount',
    );
  });

  it.each([
    ['as it was written', '', true],
    ['commented out', '# ', false],
  ])('are told to stop before a missing disk returns only if their wait is in force: %s', (_title, prefix, isTold) => {
    const world = mixed();
    const facts = factsOf(world, 'pi3');
    stopMember(world, 'pi3');
    facts.mountPoints = { mounted: ['/'], inFstab: ['/var/lib/etcd'] };
    const script = facts.files['/etc/init.d/etcd'] ?? expect.fail();
    script.content += renderDiskWait(['/var/lib/etcd']).replace(/^/gm, prefix);

    const finding = planCluster(world.input).findings.find(({ id }) => id === 'disk-missing') ?? expect.fail();
    expect(finding.remedy?.some((line) => /rc-service.* stop/.test(line))).toBe(isTold);
  });

  it('are inspected for the files of both init systems until theirs is known', () => {
    const files = (changes: Record<string, unknown>) => listFactQuestions(profileOf(changes)).get('pi1')?.files ?? [];
    expect(files({})).toEqual(expect.arrayContaining([...FILES, '/etc/etcd/etcd.conf']));
    expect(files({ runtime: 'openrc' })).not.toContain('/etc/etcd/etcd.conf');
    expect(files({ runtime: 'systemd' })).not.toContain('/etc/init.d/etcd');
  });

  it('have their timing values compared from their configuration file', () => {
    const world = mixed({ etcd: { extraArgs: { 'heartbeat-interval': 500, 'election-timeout': 5000 } } });
    const differs = () => planCluster(world.input).findings.find(({ id }) => id === 'timing-differs')?.what;
    expect(differs()).toBeUndefined();
    const file = factsOf(world, 'pi3').files['/etc/etcd/conf.yml'];
    if (file?.content) file.content = file.content.replace('election-timeout: 5000', 'election-timeout: 2500');
    expect(differs()).toContain('pi2 500 and 5000 ms, pi3 500 and 2500 ms');
  });

  it('restart when their files changed after they were started', () => {
    const world = mixed();
    const [process] = factsOf(world, 'pi3').etcdProcesses;
    if (process) process.environment[START_CHECKSUM_VARIABLE] = 'of something else';
    expect(restarts(world)).toEqual([
      ['restart:pi3', 'its files have changed since it was started.', 'rc-service etcd restart'],
    ]);
  });

  it('get all settings as flags while certificates are revoked, and no restart when members join', () => {
    const world = mixed();
    revoke(world, 'root');
    const apply = () => {
      const plan = planCluster(world.input);
      carryOut(world, plan, plan.actions);
      start(world, ['pi3']);
      return plan.actions.map(({ id }) => id);
    };
    expect(apply()).toContain('restart:pi3');
    const script = factsOf(world, 'pi3').files['/etc/init.d/etcd']?.content ?? '';
    expect(script).not.toContain('--config-file');
    expect(script).toContain('\nclient-crl-file=/etc/etcd/revoked.crl\n');
    expect(script).toMatch(/\ninitial-cluster=pi1=/);
    expect(apply()).toEqual([]);
    // Another computer without records finds the list by that script.
    delete world.input.state.resolved?.revoked;
    expect(apply()).toEqual([]);
    expect(world.input.state.resolved?.revoked).toHaveLength(1);
  });
});
