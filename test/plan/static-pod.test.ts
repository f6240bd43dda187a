import { describe, expect, it } from 'vitest';
import { planUninstall } from '../../src/features/uninstall/plan.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import { planMembers } from '../features/plans.ts';
import { factsOf, filesOn, idsOf, mountData, newWorld, observe, rootFile, stopsOf, type World } from './fixtures.ts';
import { build, created, pods } from './scenes.ts';
import { MANIFEST, POD, podWorld, SOCKET } from './worlds.ts';

const WAITING = '/etc/kubernetes/etcd-wizard/etcd.yaml';
const DROP_IN = '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf';

const healthyPods = (changes: Record<string, unknown> = {}) => build([pods(changes), created]);

const plan = (world: World) => planCluster(world.input);
const stops = (world: World) => stopsOf(plan(world));

describe('a static pod with its data on a disk of its own', () => {
  it('needs a file on that disk, and is not restarted for that alone', () => {
    const { actions } = plan(mountData(podWorld(), '/mnt/ssd'));
    const files = JSON.stringify(actions.find(({ id }) => id === 'files:pi1'));
    expect(files).toMatch(/path: \/mnt\/ssd\/\.etcd-wizard\.disk\\n +type: File/);
    const running = healthyPods();
    expect(idsOf(running)).toEqual([]);
    expect(idsOf(mountData(running, '/mnt/ssd'))).toEqual([]);
  });
});

describe('a new cluster of static pods', () => {
  it('gets the kubelet’s settings, certificates, a manifest and the data’s owner, but no package', () => {
    const world = podWorld();
    expect(stops(world)).toBe('');
    expect(idsOf(world).filter((id) => id.endsWith('pi1'))).toEqual([
      'pull-image:pi1',
      'ensure-user:pi1',
      'files:pi1',
      'measure-disk:pi1',
      'start:pi1',
    ]);
    const paths = filesOn(world, 'pi1')?.files.map(({ path }) => path);
    expect(paths).toEqual(expect.arrayContaining([MANIFEST, DROP_IN, '/etc/kubernetes/etcd-wizard/kubelet.yaml']));
    expect(paths?.filter((path) => path.startsWith('/etc/etcd') || path.endsWith('.service'))).toEqual([]);
    const start = plan(world).actions.find(({ id }) => id === 'start:pi1');
    expect(start?.commands).toEqual([
      'install -d -m 700 -o etcd -g etcd /var/lib/etcd/member /var/lib/etcd/member/wal',
      `mv ${WAITING} ${MANIFEST}`,
    ]);
    expect(filesOn(world, 'pi1')?.commands).toContain('systemctl restart kubelet.service');
  });

  it('keeps the kubelet settings of a Kubernetes node', () => {
    const world = podWorld();
    const facts = factsOf(world, 'pi2');
    facts.files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
    delete facts.files[SOCKET];
    expect(stops(world)).toBe('');
    expect(filesOn(world, 'pi2')?.files.map(({ path }) => path)).not.toContain(DROP_IN);
    expect(filesOn(world, 'pi1')?.files.map(({ path }) => path)).toContain(DROP_IN);
  });
});

describe('a running cluster of static pods', () => {
  it('needs no change because of other variables in a pod’s environment', () => {
    expect(plan(healthyPods()).actions).toEqual([]);
  });

  it('runs the image that the profile names', () => {
    const world = podWorld({ etcd: { image: 'mirror.home:5000/etcd:v3.5.24' } });
    expect(stops(world)).toBe('');
    const manifest = filesOn(world, 'pi1')?.files.find(({ path }) => path === MANIFEST);
    expect(manifest?.content).toMatchObject({
      text: expect.stringContaining('image: mirror.home:5000/etcd:v3.5.24\n'),
    });
  });

  it('restarts a pod that runs without its manifest’s settings', () => {
    const world = healthyPods();
    const [process] = factsOf(world, 'pi3').etcdProcesses;
    if (process) process.argv = process.argv.filter((word) => !word.startsWith('--snapshot-count'));
    expect(idsOf(world)).toEqual(['restart:pi3']);
  });

  it('starts a member that a cut-off run left stopped', () => {
    const world = healthyPods();
    const facts = factsOf(world, 'pi2');
    const manifest = facts.files[MANIFEST];
    facts.files[WAITING] = rootFile(WAITING, manifest?.content ?? '');
    delete facts.files[MANIFEST];
    facts.etcdProcesses = [];
    observe(world);
    expect(stops(world)).toBe('');
    expect(idsOf(world)).toEqual(['pull-image:pi2', 'files:pi2', 'restart:pi2']);
    expect(plan(world).actions.at(-1)).toMatchObject({ wasRunning: false });
  });

  it('replaces an outdated manifest that a cut-off run left outside the kubelet’s folder', () => {
    const world = healthyPods();
    const facts = factsOf(world, 'pi1');
    const old = (facts.files[MANIFEST]?.content ?? '').replace('snapshot-count=10000', 'snapshot-count=1');
    facts.files[WAITING] = rootFile(WAITING, old);
    expect(idsOf(world)).toEqual(['files:pi1']);
    facts.files[WAITING] = rootFile(WAITING, facts.files[MANIFEST]?.content ?? '');
    expect(idsOf(world)).toEqual([]);
  });

  it('restarts a member that is down while its kubelet runs', () => {
    const world = healthyPods();
    const facts = factsOf(world, 'pi2');
    facts.etcdProcesses = [];
    facts.services.kubelet = { name: 'kubelet', exists: true, active: 'active', enabled: true, masked: false };
    observe(world);
    expect(idsOf(world)).toEqual(['pull-image:pi2', 'restart:pi2']);
  });
});

it('a static pod’s layout follows the CIS benchmark: manifest 600 root:root, data 700 etcd:etcd', () => {
  const { conf, folders, dataDir } = getLayout(newWorld(POD).input.profile, { name: 'pi1' });
  expect(conf).toMatchObject({ mode: 0o600, owner: 'root', group: 'root' });
  expect(folders.find(({ path }) => path === dataDir)).toMatchObject({ mode: 0o700, owner: 'etcd', group: 'etcd' });
});

describe('static pods with another version of etcd', () => {
  it.each([
    ['3.5.24', '3.5.33', '', ['pull-image', 'files', 'restart']],
    ['3.5.33', '3.5.24', '', ['pull-image', 'files', 'restart']],
    ['3.5.33', '3.6.11', '', ['pull-image', 'raft-snapshot', 'files', 'restart']],
    ['3.5.24', '3.6.11', 'upgrade-step', []],
    ['3.5.33', '3.7.1', 'upgrade-step', []],
    ['3.5.24', '3.4.45', 'downgrade', []],
  ])('from %s to %s: stop "%s"', (from, to, stopped, steps) => {
    const world = healthyPods({ etcd: { version: from } });
    world.input.profile = { ...world.input.profile, etcd: { ...world.input.profile.etcd, version: to } };
    expect(stops(world)).toContain(stopped);
    expect(idsOf(world).filter((id) => id.endsWith(':pi1'))).toEqual(steps.map((step) => `${step}:pi1`));
  });

  it('leave the owner of a separate log as etcd has made it', () => {
    const walDir = '/mnt/log/wal';
    const world = healthyPods({ etcd: { version: '3.5.24', walDir } });
    for (const { files, dataDirs } of world.input.facts) {
      files[walDir] = rootFile(walDir, undefined, { kind: 'folder', mode: 0o700 });
      dataDirs[walDir] = { path: walDir, exists: true, hasWal: true, empty: false };
    }
    expect(stops(world)).toBe('');
    expect(idsOf(world)).toEqual([]);
  });
});

describe('static pods whose cluster changes its members', () => {
  /** pi3 has been removed. */
  function removedPod(): World {
    const world = healthyPods();
    const { observed } = world.input;
    if (observed)
      world.input.observed = { ...observed, members: observed.members.filter(({ name }) => name !== 'pi3') };
    return world;
  }

  it.each(['while the others run', 'while no member answers'])('keep their manifests, %s', (title) => {
    const world = removedPod();
    world.input.profile = { ...world.input.profile, hosts: world.input.profile.hosts.slice(0, 2) };
    if (title.includes('no member')) delete world.input.observed;
    expect(stops(world)).toBe('');
    expect(idsOf(world)).toEqual([]);
  });

  it('stop a former member that comes back before its data is moved', () => {
    const world = removedPod();
    const planned = planMembers(world, { joins: ['pi3'] });
    expect(stopsOf(planned)).toBe('');
    expect(planned.actions.map(({ id }) => id)).toEqual([
      'stop-member:pi3',
      'move-aside:pi3:/var/lib/etcd',
      'files:pi3',
      'member-add:pi3',
      'restart:pi3',
      'member-promote:pi3',
    ]);
  });
});

describe('a cluster of static pods that is taken down', () => {
  const remove = (world: World) => {
    const options = { installedOn: [], removesPackages: false };
    return planCluster(world.input, { replace: (cluster) => planUninstall(cluster, options) });
  };

  it('also stops the kubelet, which ran nothing else', () => {
    const planned = remove(healthyPods());
    const first = planned.actions.filter(({ host }) => host === 'pi1');
    expect(stopsOf(planned)).toBe('');
    expect(first.map((each) => (each.kind === 'move-aside' ? each.from : each.id))).toEqual([
      'stop-member:pi1',
      '/var/lib/etcd',
      'stop-kubelet:pi1',
      ...['server', 'peer', 'healthcheck-client'].flatMap((name) => [
        `/etc/kubernetes/pki/etcd/${name}.crt`,
        `/etc/kubernetes/pki/etcd/${name}.key`,
      ]),
      '/etc/kubernetes/pki/apiserver-etcd-client.crt',
      '/etc/kubernetes/pki/apiserver-etcd-client.key',
      '/etc/kubernetes/pki/etcd/ca.crt',
      '/etc/kubernetes/pki/etcd/revoked.crl',
      DROP_IN,
      '/etc/kubernetes/etcd-wizard/kubelet.yaml',
      'daemon-reload:pi1',
      WAITING,
    ]);
  });

  it('is refused on a node of a Kubernetes', () => {
    const world = healthyPods();
    for (const { files } of world.input.facts) {
      files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
      delete files[DROP_IN];
    }
    expect(stopsOf(remove(world))).toContain('control-plane');
  });
});
