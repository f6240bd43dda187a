/** Restores into pods that kubeadm has set up, on fake hosts. */
import { describe, expect, it } from 'vitest';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import { planCluster } from '../../../../src/plan/plan.ts';
import type { Plan } from '../../../../src/plan/types.ts';
import { NODE_CONFIG } from '../../../../src/runtimes/static-pod/kubelet.ts';
import { WAITING_MANIFEST } from '../../../../src/runtimes/static-pod/layout.ts';
import { carryOut, factsOf, fakeCa, NOW, observe, rootFile, stopsOf, type World } from '../../../plan/fixtures.ts';
import { MANIFEST, podWorld, runPods } from '../../../plan/worlds.ts';
import { planOperation } from '../../plans.ts';
import { RESTORE } from './request.ts';

const DATA = '/var/lib/etcd';
const MARK = `${DATA}/member/restored`;

/** The wizard's own pods without its marks stand in for kubeadm's. */
function adoptedPods({ isControlPlane = true } = {}): World {
  const world = podWorld({ etcd: { version: '3.5.24', dataDir: DATA } });
  const setup = planCluster(world.input);
  carryOut(world, setup, setup.actions);
  const { state, profile } = world.input;
  Object.assign(state, { bootstrappedAt: NOW, adopted: {} });
  if (isControlPlane) world.input.profile = { ...profile, etcd: { ...profile.etcd, version: undefined } };
  for (const { name, address } of profile.hosts) {
    editManifest(world, name, /^#.*\n|.*initial-cluster-token.*\n/gm, '');
    const { files } = factsOf(world, name);
    if (isControlPlane) files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
    const settings = { 'initial-advertise-peer-urls': `https://${address}:2380` };
    state.adopted = { ...state.adopted, [name]: { settings, ...(isControlPlane && { isControlPlane }) } };
    factsOf(world, name).etcdUser = !isControlPlane;
  }
  state.issued = {};
  runPods(world);
  observe(world);
  return world;
}

function editManifest(world: World, name: string, from: RegExp | string, to: string): void {
  const { files } = factsOf(world, name);
  files[MANIFEST] = rootFile(MANIFEST, files[MANIFEST]?.content?.replace(from, to), { mode: 0o600 });
}

function parkManifest(world: World, name: string): void {
  const { files } = factsOf(world, name);
  files[WAITING_MANIFEST] = rootFile(WAITING_MANIFEST, files[MANIFEST]?.content);
  delete files[MANIFEST];
}

function reinstall(world: World, name: string): void {
  Object.assign(factsOf(world, name), factsOf(podWorld(), name));
  observe(world);
}

const restore = (world: World, command = RESTORE.command) =>
  planOperation(world, createRestore({ ...RESTORE, isConfirmed: true, command }));
const steps = ({ actions }: Plan) => actions.filter(({ host }) => host === 'pi1').map(({ kind }) => kind);
const SWAP = ['snapshot-restore', 'stop-foreign', 'move-aside', 'snapshot-place'];

describe('a restore of an adopted control plane', () => {
  it('swaps the data, and writes no file', () => {
    const plan = restore(adoptedPods());
    expect(stopsOf(plan)).toBe('');
    expect(steps(plan)).toEqual([...SWAP, 'start']);
    expect(plan.actions.find(({ kind }) => kind === 'snapshot-place')).toMatchObject({ owner: 'root:root' });
    expect(plan.findings.filter(({ severity }) => severity === 'warn').map(({ id }) => id)).toEqual([
      'snapshot-restore',
      'restart-outage',
    ]);
  });

  it('takes the version from the manifest, whatever the profile says', () => {
    const world = adoptedPods();
    world.input.profile.etcd.version = '3.4.0';
    const bumps = () => restore(world).actions[0]?.commands[0]?.includes('--bump-revision');
    expect(bumps()).toBe(true);
    for (const { host } of world.input.facts) editManifest(world, host, '3.5.24', '3.5.9');
    expect(bumps()).toBe(false);
  });

  it('stops a pod that has outlived its manifest', () => {
    const world = adoptedPods();
    parkManifest(world, 'pi1');
    expect(steps(restore(world))).toEqual([...SWAP, 'start']);
    factsOf(world, 'pi1').etcdProcesses = [];
    expect(steps(restore(world))).not.toContain('stop-foreign');
  });

  it('only starts a member that has the data of this restore, and replaces that of an earlier one', () => {
    const world = adoptedPods();
    parkManifest(world, 'pi1');
    const facts = Object.assign(factsOf(world, 'pi1'), { etcdProcesses: [] });
    facts.files[MARK] = rootFile(MARK, `${RESTORE.token}\n`);
    expect(steps(restore(world))).toEqual(['pull-image', 'start']);
    facts.files[MARK] = rootFile(MARK, 'homelab-earlier\n');
    expect(steps(restore(world))).toContain('snapshot-place');
  });

  it('leaves a token in the manifest to kubeadm', () => {
    const world = adoptedPods();
    for (const { host } of world.input.facts)
      editManifest(world, host, /( +- )--name=/, '$1--initial-cluster-token=first\n$1--name=');
    expect(stopsOf(planCluster(world.input))).toBe('');
  });

  it.each([
    ['address', /(initial-advertise-peer-urls=https:..)10/, '$111'],
    ['data directory', `--data-dir=${DATA}`, '--data-dir=/srv/etcd'],
    ['name', '--name=pi2', '--name=other'],
  ])('stops at a manifest with another %s', (_, from, to) => {
    const world = adoptedPods();
    editManifest(world, 'pi2', from, to);
    expect(stopsOf(restore(world))).toContain('kubeadm-manifest-differs pi2');
  });

  it('writes no manifest for a node that lacks one', () => {
    const world = adoptedPods();
    for (const { files } of world.input.facts) delete files[MANIFEST];
    expect(stopsOf(restore(world))).toContain('kubeadm-manifest-missing pi1,pi2,pi3');
  });

  it('leaves a reinstalled host to kubeadm', () => {
    const world = adoptedPods();
    reinstall(world, 'pi3');
    world.input.command = 'etcd-wizard rescue homelab --without pi9';
    const plan = restore(world);
    expect(stopsOf(plan)).toBe('kubeadm-manifest-missing pi3');
    expect(plan.findings[0]?.remedy.at(-1)).toBe('etcd-wizard rescue homelab --without pi9 --without pi3');
  });

  it('sets up its own pods, with the former version, if all hosts are reinstalled', () => {
    const world = adoptedPods();
    for (const { host } of world.input.facts) reinstall(world, host);
    const plan = restore(world);
    expect(stopsOf(plan)).toBe('');
    expect(plan.actions[0]).toMatchObject({ kind: 'pull-image', image: 'registry.k8s.io/etcd:3.5.24-0' });
  });
});

describe('a restore of adopted pods before their first replay', () => {
  it('swaps the data, and writes the manifest', () => {
    const plan = restore(adoptedPods({ isControlPlane: false }));
    expect(stopsOf(plan)).toBe('');
    expect(steps(plan)).toEqual([...SWAP, 'files', 'start']);
  });
});

it.each([true, false])('stops at the pod of another "kubeadm init" (control plane: %s)', (isControlPlane) => {
  const world = adoptedPods({ isControlPlane });
  const path = '/etc/kubernetes/pki/etcd/ca.crt';
  factsOf(world, 'pi2').files[path] = rootFile(path, fakeCa('client', 'kubernetes'));
  expect(stopsOf(restore(world))).toBe('other-control-plane pi2');
});

it('a limit names a control plane’s open peer port until its manifest requires the members’ name', () => {
  const world = adoptedPods();
  const { profile } = world.input;
  const clients = [{ commonName: 'root' }, { commonName: 'app', access: [] }];
  world.input.profile = { ...profile, certificates: { ...profile.certificates, clients } };
  const listOpenHosts = () => planCluster(world.input).findings.find(({ id }) => id === 'peer-port-open')?.hosts;
  expect(listOpenHosts()).toEqual(['pi1', 'pi2', 'pi3']);
  expect(planCluster(world.input).actions.filter(({ kind }) => kind === 'files')).toEqual([]);
  editManifest(world, 'pi1', /^(.*)--name=pi1(.*)\n/m, '$&$1--peer-cert-allowed-hostname=localhost$2\n');
  expect(listOpenHosts()).toEqual(['pi2', 'pi3']);
});
