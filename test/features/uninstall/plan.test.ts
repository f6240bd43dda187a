import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../../src/base/facts.ts';
import { SNAPSHOTS } from '../../../src/etcd/host-timers.ts';
import { planUninstall } from '../../../src/features/uninstall/plan.ts';
import { GUARD_FILE } from '../../../src/plan/package-guard.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { NODE_CONFIG } from '../../../src/runtimes/static-pod/kubelet.ts';
import { factsOf, healthyWorld, newWorld, on, rootFile, stopsOf, type World } from '../../plan/fixtures.ts';
import { build, created, pods } from '../../plan/scenes.ts';
import { adoptedWorld } from '../../plan/worlds.ts';
import { changed, everyHost, firstHosts, readPlan, stopAll } from '../plans.ts';

const plan = ({ input }: World, options: Partial<Parameters<typeof planUninstall>[1]> = {}) =>
  planCluster(input, {
    replace: (cluster) => planUninstall(cluster, { installedOn: [], removesPackages: false, ...options }),
  });
const COMMAND = 'etcd-wizard uninstall homelab';
const steps = ({ actions }: Plan, host = 'pi1') =>
  actions.filter((action) => action.host === host).map((each) => (each.kind === 'move-aside' ? each.from : each.id));
const ids = ({ findings }: Plan) => findings.map(({ id, hosts }) => `${id} ${hosts.join()}`);

describe('uninstall', () => {
  it('stops the members, moves all that is theirs aside, and the configuration last', () => {
    const planned = plan(healthyWorld());
    expect(stopsOf(planned)).toBe('');
    expect(steps(planned)).toEqual([
      'stop-member:pi1',
      '/var/lib/etcd/homelab',
      '/etc/etcd/ssl',
      '/etc/etcd/revoked.crl',
      '/etc/systemd/system/etcd.service',
      '/etc/etcd-wizard/start-check.sh',
      'daemon-reload:pi1',
      '/etc/etcd/etcd.conf',
    ]);
    expect(ids(planned)).toEqual(['cluster-ends pi1,pi2,pi3']);
    expect(planned.actions.every(({ host }) => host !== 'controller')).toBe(true);
  });

  it.each([
    ['stops while the disk that takes the data is missing', [], false, 'folder-disk-missing pi2'],
    ['stops for that disk in a stopped cluster too', [], true, 'folder-disk-missing pi2'],
    ['goes on once that disk is mounted', ['/var/backups'], false, ''],
  ])('%s', (_title, mounted, isStopped, stops) => {
    const world = healthyWorld();
    factsOf(world, 'pi2').mountPoints = { mounted: ['/', ...mounted], inFstab: ['/var/backups'] };
    if (isStopped) stopAll(world);
    const planned = plan(world);
    expect([stopsOf(planned), planned.actions.length === 0]).toEqual([stops, stops !== '']);
  });

  it('lifts the protection of the package after the data is moved and before the package is removed', () => {
    const world = healthyWorld();
    factsOf(world, 'pi1').files[GUARD_FILE] = rootFile(GUARD_FILE);
    const planned = plan(world, { installedOn: ['pi1'], removesPackages: true });
    expect(steps(planned).slice(-2)).toEqual(['unprotect-package:pi1', 'remove-package:pi1']);
  });

  it('leaves a host alone that belongs to another cluster by now', () => {
    const world = healthyWorld();
    for (const file of Object.values(factsOf(world, 'pi2').files))
      file.content = file.content?.replaceAll('homelab', 'other');
    const planned = plan(world);
    expect(steps(planned, 'pi2')).toEqual([]);
    expect(steps(planned)).not.toEqual([]);
    expect(ids(planned)).toContain('other-cluster pi2');
  });

  it('takes down the others while a host is off, and says what stays there', () => {
    const world = healthyWorld();
    world.input.facts = world.input.facts.filter(({ host }) => host !== 'pi3');
    world.input.unreachable = [{ host: 'pi3', reason: 'It did not respond within 10 s.', next: [] }];
    const planned = plan(world);
    expect(stopsOf(planned)).toBe('');
    expect(ids(planned)).toContain('unreachable pi3');
    expect(steps(planned, 'pi2')).not.toEqual([]);
  });

  it('stops where no host can be reached', () => {
    const world = healthyWorld();
    world.input.unreachable = world.input.facts.map(({ host }) => ({ host, reason: 'It did not answer.', next: [] }));
    world.input.facts = [];
    expect(stopsOf(plan(world))).toContain('unreachable');
  });

  it('keeps a replay from starting while a host was not reached', () => {
    const world = newWorld();
    world.input.state.uninstall = COMMAND;
    expect(planCluster(world.input).findings[0]).toMatchObject({
      id: 'uninstall-unfinished',
      severity: 'stop',
      remedy: expect.arrayContaining([COMMAND]),
    });
    expect(stopsOf(plan(world))).toBe('');
  });

  it('says after an interrupted run only how to go on, although the data is gone from most hosts', () => {
    const world = healthyWorld();
    world.input.state.uninstall = COMMAND;
    delete world.input.observed;
    for (const name of ['pi1', 'pi2'])
      for (const folder of Object.values(factsOf(world, name).dataDirs))
        Object.assign(folder, { hasWal: false, empty: true });
    const { findings, actions } = planCluster(world.input);
    expect(findings.map(({ id }) => id)).toEqual(['uninstall-unfinished']);
    expect(actions).toEqual([]);
  });

  it('removes only packages that etcd-wizard installed, and only if asked to', () => {
    const world = healthyWorld();
    for (const { package: installed } of world.input.facts)
      Object.assign(installed, { manager: 'apt', installed: '3.5.16-4' });
    expect(steps(plan(world, { installedOn: ['pi1'] }))).not.toContain('remove-package:pi1');
    const planned = plan(world, { installedOn: ['pi1'], removesPackages: true });
    expect(steps(planned).at(-1)).toBe('remove-package:pi1');
    expect(planned.actions.at(steps(planned).length - 1)?.commands).toEqual([
      'apt-get remove -y etcd-server etcd-client',
    ]);
    expect(steps(planned, 'pi2')).not.toContain('remove-package:pi2');
  });

  it('removes etcd’s own release only if asked to, and where no other etcd runs by it', () => {
    const world = healthyWorld();
    for (const { files, host } of world.input.facts) {
      const link = (path: string, target: string) => {
        files[path] = rootFile(path, undefined, { target });
      };
      link('/usr/local/lib/etcd-wizard/current', 'etcd-v3.6.17');
      link('/usr/local/bin/etcd', '/usr/local/lib/etcd-wizard/current/etcd');
      link('/usr/local/bin/etcdctl', '/opt/mine/etcdctl');
      if (host !== 'pi2') continue;
      for (const file of Object.values(files)) file.content = file.content?.replaceAll('homelab', 'other');
    }
    expect(steps(plan(world))).not.toContain('remove-release:pi1');
    const planned = plan(world, { removesPackages: true });
    expect(steps(planned, 'pi2')).toEqual([]);
    expect(planned.actions.at(steps(planned).length - 1)?.commands).toEqual([
      'rm -rf /usr/local/bin/etcd /usr/local/lib/etcd-wizard',
    ]);
  });
});

describe('the warning that the cluster ends', () => {
  it('leaves out a member that never had data, whose empty folder stays', () => {
    const world = healthyWorld();
    const facts = factsOf(world, 'pi1');
    facts.etcdProcesses = [];
    for (const folder of Object.values(facts.dataDirs)) Object.assign(folder, { hasWal: false, empty: true });
    expect(ids(plan(world))).toEqual(['cluster-ends pi2,pi3']);
    expect(steps(plan(world))).not.toContain('/var/lib/etcd/homelab');
  });
});

function joinKubernetes({ files }: HostFacts): void {
  files[NODE_CONFIG] = rootFile(NODE_CONFIG);
  delete files['/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf'];
}
const runningPod = () => build([pods(firstHosts(1)), created]);
const withTimer = everyHost(({ files }) => {
  files[SNAPSHOTS.settings] = rootFile(SNAPSHOTS.settings, 'folder=/srv/saved\n');
});

it.each<[string, () => Plan, string]>([
  [
    'warns of a cluster that is down, too',
    () => plan(changed(healthyWorld(), stopAll)),
    'homelab will be uninstalled: its clients lose the data they store in it.',
  ],
  [
    'keeps the snapshots that hosts have saved',
    () => plan(changed(healthyWorld(), withTimer)),
    'Existing snapshots stay in /srv/saved.',
  ],
  [
    'refuses the etcd of a Kubernetes',
    () => plan(changed(runningPod(), everyHost(joinKubernetes))),
    'STOP: Kubernetes on pi1 stores all of its state in this etcd.',
  ],
  ['moves the data of adopted members aside', () => plan(adoptedWorld({ service: 'etcd3' })), 'move /data/etcd aside'],
  [
    'needs root rights',
    () => plan(changed(healthyWorld(), on('pi1', { privilege: 'none' }))),
    'STOP: You cannot become root on pi1.',
  ],
  ['says that nothing is left', () => plan(newWorld()), 'homelab: nothing of it is installed on any host.'],
])('the plan %s', (_, make, text) => expect(readPlan(make())).toContain(text));
