/** etcd on the control-plane hosts, before kubeadm and after it, and hosts on which kubeadm's own runs. */

import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import { brief, carryOut, factsOf, fakeCa, newWorld, observe, rootFile, stopsOf, type World } from './fixtures.ts';

const STACKED = { topology: 'stacked', etcd: { version: '3.5.24' } };
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const DROP_IN = '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf';
const PKI = '/etc/kubernetes/pki/etcd';

function withKubelet(facts: HostFacts): void {
  delete facts.etcd;
  facts.package = { manager: 'apt' };
  facts.kubelet = { path: '/usr/bin/kubelet' };
  facts.services = { kubelet: { name: 'kubelet', exists: true, active: 'activating', enabled: true, masked: false } };
  const socket = '/run/containerd/containerd.sock';
  facts.files[socket] = rootFile(socket, undefined, { kind: 'other' });
}

function stackedWorld(changes: Record<string, unknown> = {}): World {
  const world = newWorld({ ...STACKED, ...changes });
  world.input.facts.forEach(withKubelet);
  return world;
}

/** As `kubeadm init` and `kubeadm join` leave a control-plane host. */
function madeByKubeadm(facts: HostFacts): void {
  const address = facts.addresses.at(-1)?.address ?? '';
  facts.files[MANIFEST] = rootFile(MANIFEST, 'apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command: [etcd]\n');
  facts.files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
  for (const name of ['server', 'peer']) facts.files[`${PKI}/${name}.key`] = rootFile(`${PKI}/${name}.key`);
  facts.dataDirs['/var/lib/etcd'] = { path: '/var/lib/etcd', exists: true, hasWal: true, empty: false };
  facts.listeners.push({ port: 2379, address, process: 'etcd', pid: 900 });
  facts.etcdProcesses = [
    {
      pid: 900,
      user: 'root',
      environment: {},
      dataDir: '/var/lib/etcd',
      argv: [
        'etcd',
        `--advertise-client-urls=https://${address}:2379`,
        `--cert-file=${PKI}/server.crt`,
        '--data-dir=/var/lib/etcd',
      ],
    },
  ];
}

const found = ({ input }: World) => brief(planCluster(input).findings);
const stops = ({ input }: World) => stopsOf(planCluster(input));
const actions = ({ input }: World) => planCluster(input).actions.map(({ id }) => id);

describe('a stacked cluster before kubeadm runs', () => {
  it('gets static pods in kubeadm’s layout without a runtime in the profile', () => {
    const world = stackedWorld();
    expect(found(world)).toBe('note kubeadm-layout pi1,pi2,pi3; note start-check-limited pi1,pi2,pi3');
    expect(actions(world).filter((id) => id.endsWith('pi1'))).toEqual([
      'pull-image:pi1',
      'files:pi1',
      'measure-disk:pi1',
      'start:pi1',
    ]);
    const files = planCluster(world.input).actions.find(({ id }) => id === 'files:pi1');
    const paths = files?.kind === 'files' ? files.files.map(({ path }) => path) : [];
    expect(paths.filter((path) => path.startsWith('/etc/kubernetes/pki')).sort()).toEqual([
      '/etc/kubernetes/pki/apiserver-etcd-client.crt',
      '/etc/kubernetes/pki/apiserver-etcd-client.key',
      ...[
        'ca.crt',
        'healthcheck-client.crt',
        'healthcheck-client.key',
        'peer.crt',
        'peer.key',
        'revoked.crl',
        'server.crt',
        'server.key',
      ].map((name) => `${PKI}/${name}`),
    ]);
    expect(paths).toContain(DROP_IN);
  });
});

it.each([
  ['a Kubernetes node', true],
  ['a kubelet that runs only etcd', false],
])('a plan that starts a member announces the restart of the kubelet, or not: %s', (_, isNode) => {
  const world = stackedWorld();
  const [first] = world.input.facts;
  if (first && isNode) first.files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
  const findHosts = () => planCluster(world.input).findings.find(({ id }) => id === 'kubelet-restart')?.hosts;
  expect(findHosts()).toEqual(isNode ? ['pi1'] : undefined);

  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
  expect(findHosts()).toBeUndefined();
});

it('a replay after kubeadm keeps the kubelet’s settings and writes no drop-in', () => {
  const world = stackedWorld();
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  for (const facts of world.input.facts) {
    facts.files[NODE_CONFIG] = rootFile(NODE_CONFIG, 'staticPodPath: /etc/kubernetes/manifests\n');
    delete facts.files[DROP_IN];
    facts.etcdProcesses = [
      {
        pid: 900,
        user: 'root',
        environment: {},
        dataDir: '/var/lib/etcd',
        argv: ['etcd', `--cert-file=${PKI}/server.crt`],
      },
    ];
  }
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
  expect(stops(world)).toBe('');
  const written = planCluster(world.input).actions.flatMap((each) => (each.kind === 'files' ? each.files : []));
  expect(written.map(({ path }) => path)).not.toContain(DROP_IN);
});

describe('hosts on which kubeadm’s own etcd runs', () => {
  it.each<[string, Record<string, unknown>, string[]]>([
    ['stacked', STACKED, []],
    ['static pods beside it', { runtime: 'static-pod', etcd: { version: '3.5.24' } }, []],
    ['under systemd', {}, []],
    ['stacked, with --take-over', STACKED, ['pi1', 'pi2']],
  ])('stop the run with one finding and get no other etcd: %s', (_, changes, takeOver) => {
    const world = newWorld(changes);
    world.input.takeOver = takeOver;
    for (const facts of world.input.facts) {
      if ('version' in ((changes.etcd as object) ?? {})) withKubelet(facts);
    }
    for (const name of ['pi1', 'pi2']) madeByKubeadm(factsOf(world, name));
    expect(stops(world)).toBe('kubeadm-etcd pi1,pi2');
    expect(actions(world)).toEqual([]);
  });

  it('stop the run even if the profile’s CA signed that etcd’s certificates', () => {
    const world = stackedWorld({
      ca: { source: 'existing', existing: { certFile: `${PKI}/ca.crt`, keyFile: 'ca.key' } },
    });
    world.input.facts.forEach(madeByKubeadm);
    const ca = fakeCa('client', 'kubeadm');
    world.input.state.ca.client = { certificatePem: ca, hasKey: false };
    const { issuer, authorityKeyId } = { issuer: 'CN=kubeadm client', authorityKeyId: 'kubeadm-client' };
    for (const facts of world.input.facts)
      facts.files[`${PKI}/server.crt`] = rootFile(
        `${PKI}/server.crt`,
        JSON.stringify({ ...JSON.parse(ca), isCa: false, issuer, authorityKeyId }),
      );
    expect(found(world)).toContain('stop kubeadm-etcd pi1,pi2,pi3');
    expect(actions(world)).toEqual([]);
  });

  it('stop "try" only for the ports that are taken', () => {
    const world = newWorld();
    world.input.embedded = { root: '/tmp/try', etcdPath: '/opt/etcd', etcdVersion: '3.5.16' };
    for (const facts of world.input.facts) madeByKubeadm(facts);
    expect(stops(world)).toBe('port-in-use pi1; port-in-use pi2; port-in-use pi3');
  });
});

describe('the port check of a static pod', () => {
  it.each([
    ['fd00::11', '::1', true],
    ['fd00::11', '127.0.0.1', false],
    ['10.0.11.1', '127.0.0.1', true],
    ['10.0.11.1', '::1', false],
  ])('covers for a member at %s the client port at %s: %s', (address, taken, minded) => {
    const world = stackedWorld({ hosts: [{ name: 'pi1', address }] });
    const [facts] = world.input.facts;
    facts?.listeners.push({ port: 2379, address: taken, process: 'consul', pid: 7 });
    expect(found(world).includes('stop port-in-use pi1')).toBe(minded);
  });
});
