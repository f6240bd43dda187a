import { describe, expect, it } from 'vitest';
import { listLeafSpecs } from '../../src/plan/leaves.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { profileOf } from '../etcd/fixtures.ts';
import {
  carryOut,
  DAY,
  externalCa,
  factsOf,
  fakeCa,
  filesOn,
  healthyWorld,
  NOW,
  newWorld,
  observe,
  rootFile,
  type World,
} from './fixtures.ts';

const PKI = '/etc/kubernetes/pki';
const KUBEADM = { certificates: { directory: PKI, keyAlgorithm: 'rsa-2048', validityDays: 365 } };

const plan = (world: World) => planCluster(world.input);

describe('kubeadm’s certificates', () => {
  const specs = listLeafSpecs(profileOf(KUBEADM)).filter(({ host }) => host === 'pi1');

  // As kubeadm's certlist.go has them; the profile's own names come on top. A server's common name is no client's.
  it.each([
    ['pi1/server', 'localhost', ['pi1', 'localhost', 'etcd.az1.home'], ['10.0.11.1', '127.0.0.1', '::1']],
    ['pi1/peer', 'pi1', ['pi1', 'localhost', 'etcd.az1.home'], ['10.0.11.1', '127.0.0.1', '::1']],
    ['pi1/client', 'kube-etcd-healthcheck-client', [], []],
    ['pi1/apiserver', 'kube-apiserver-etcd-client', [], []],
  ])('have the names that kubeadm gives them: %s', (id, commonName, dnsNames, ipAddresses) => {
    const spec = specs.find((each) => each.id === id);
    expect(spec).toMatchObject({ commonName, ipAddresses, keyAlgorithm: 'rsa-2048', validityDays: 365 });
    expect([...(spec?.dnsNames ?? [])].sort()).toEqual([...dnsNames].sort());
    expect(spec).not.toHaveProperty('organization');
  });

  it('leave out a member’s name that is no DNS name', () => {
    const profile = profileOf({ ...KUBEADM, hosts: [{ name: 'pi.1.', address: '10.0.0.1' }] });
    expect(listLeafSpecs(profile)[0]?.dnsNames).toEqual(['localhost']);
  });
});

describe('kubeadm’s layout under systemd', () => {
  it('is explained in a note for a new cluster only', () => {
    const found = plan(newWorld(KUBEADM)).findings.find(({ id }) => id === 'kubeadm-layout');
    expect(found).toMatchObject({ severity: 'note', hosts: ['pi1', 'pi2', 'pi3'] });
    expect(found?.why).toContain('CAP_DAC_READ_SEARCH');
    expect(plan(healthyWorld(KUBEADM)).findings.map(({ id }) => id)).not.toContain('kubeadm-layout');
    expect(plan(newWorld()).findings.map(({ id }) => id)).not.toContain('kubeadm-layout');
  });

  it('has each file in kubeadm’s place, owned by root, keys before certificates', () => {
    const action = filesOn(newWorld(KUBEADM), 'pi1');
    expect(action).not.toHaveProperty('versioned');
    const written = action?.files.filter(({ path }) => path.startsWith(PKI));
    expect(
      written?.map(({ path, mode, owner }) => `${path.slice(PKI.length + 1)} ${mode.toString(8)} ${owner}`),
    ).toEqual([
      'etcd/ca.crt 600 root',
      'etcd/server.key 600 root',
      'etcd/server.crt 600 root',
      'etcd/peer.key 600 root',
      'etcd/peer.crt 600 root',
      'etcd/healthcheck-client.key 600 root',
      'etcd/healthcheck-client.crt 600 root',
      'apiserver-etcd-client.key 600 root',
      'apiserver-etcd-client.crt 600 root',
    ]);
  });

  it('replaces only an incomplete pair, while the member is stopped', () => {
    const world = healthyWorld(KUBEADM);
    delete factsOf(world, 'pi2').files[`${PKI}/etcd/peer.crt`];
    const { actions } = plan(world);
    expect(actions.map(({ id }) => id)).toEqual(['files:pi2', 'restart:pi2']);
    expect(filesOn(world, 'pi2')).toMatchObject({ whileStopped: true, leaves: [{ id: 'pi2/peer' }] });
    expect(actions[1]?.why).toContain('replaced while it is stopped');
    carryOut(world, plan(world), actions);
    expect(plan(world).actions).toEqual([]);
  });

  it('replaces a client’s pair without a restart of the member', () => {
    const world = healthyWorld(KUBEADM);
    delete factsOf(world, 'pi2').files[`${PKI}/apiserver-etcd-client.key`];
    expect(plan(world).actions.map(({ id }) => id)).toEqual(['files:pi2']);
    expect(filesOn(world, 'pi2')).not.toHaveProperty('whileStopped');
  });

  it('replaces a pair whose key has another checksum', () => {
    const world = healthyWorld(KUBEADM);
    const key = factsOf(world, 'pi1').files[`${PKI}/etcd/server.key`];
    if (key) key.sha256 = 'f'.repeat(64);
    expect(filesOn(world, 'pi1')?.leaves.map(({ id }) => id)).toEqual(['pi1/server']);
  });

  it('keeps a folder mode that is stricter than kubeadm’s, and tightens a looser one', () => {
    const world = healthyWorld(KUBEADM);
    const folder = factsOf(world, 'pi1').files[PKI];
    if (folder) folder.mode = 0o700;
    expect(plan(world).actions).toEqual([]);
    if (folder) folder.mode = 0o775;
    expect(filesOn(world, 'pi1')?.folders).toMatchObject([{ path: PKI, mode: 0o755 }]);
  });

  const CA = `${PKI}/etcd/ca.crt`;
  const existing = { host: 'pi1', certFile: `${PKI}/etcd/ca.crt`, keyFile: `${PKI}/etcd/ca.key` };

  // Who signs is looked at after the first plan, and only if nothing stops it.
  it('accepts a CA file that the profile names, unless it holds another CA', () => {
    const world = newWorld({ ...KUBEADM, ca: { source: 'existing', dedicated: true, existing } });
    const pem = fakeCa('client', 'theirs');
    factsOf(world, 'pi1').files[CA] = rootFile(CA, pem);
    const ids = () => plan(world).findings.map(({ id }) => id);
    expect(ids()).not.toContain('kubernetes-files');
    world.input.externalCa = externalCa({ signs: 'now', anchors: { client: pem } });
    expect(ids()).not.toContain('kubernetes-files');
    world.input.externalCa = externalCa({ signs: 'now', anchors: { client: fakeCa('client', 'other') } });
    expect(ids()).toContain('kubernetes-files');
  });

  it('stops at a CA file that the profile does not name', () => {
    const world = newWorld(KUBEADM);
    factsOf(world, 'pi1').files[CA] = rootFile(CA, fakeCa('client', 'theirs'));
    expect(plan(world).findings.map(({ id }) => id)).toContain('kubernetes-files');
  });

  it('stops before an intermediate would overwrite the CA that signs it', () => {
    const world = newWorld({ ...KUBEADM, ca: { source: 'existing', existing: { ...existing, intermediate: true } } });
    expect(plan(world).findings).toMatchObject([
      { id: 'ca-in-the-way', severity: 'stop', hosts: ['pi1'] },
      { id: 'intermediate-key' },
      {},
    ]);
  });

  it('restarts all members together once every certificate has expired', () => {
    const world = healthyWorld(KUBEADM);
    world.input.now = NOW + 400 * DAY;
    delete world.input.observed;
    const { actions, state } = plan(world);
    expect(state).toBe('stopped');
    for (const name of ['pi1', 'pi2', 'pi3']) {
      expect(filesOn(world, name)).toMatchObject({ whileStopped: true });
      expect(actions.map(({ id }) => id)).toContain(`restart:${name}`);
    }
    carryOut(world, plan(world), actions);
    observe(world);
    expect(plan(world).actions).toEqual([]);
  });

  it('causes no warning for a file that holds the cluster’s CA already', () => {
    const world = healthyWorld(KUBEADM);
    const ca = world.input.state.ca.client?.certificatePem ?? '';
    const fresh = newWorld(KUBEADM);
    fresh.input.state.ca = world.input.state.ca;
    factsOf(fresh, 'pi1').files[CA] = rootFile(CA, ca);
    expect(plan(fresh).findings.map(({ id }) => id)).not.toContain('files-replaced');
  });

  it('stops at files of another Kubernetes until --take-over names the host', () => {
    const world = newWorld(KUBEADM);
    const path = `${PKI}/apiserver-etcd-client.crt`;
    factsOf(world, 'pi2').files[path] = rootFile(path, JSON.stringify({ dnsNames: [], ipAddresses: [] }));
    const severe = () => plan(world).findings.filter(({ severity }) => severity !== 'note');
    expect(severe()).toMatchObject([{ id: 'kubernetes-files', severity: 'stop', hosts: ['pi2'] }]);
    expect(severe()[0]?.remedy.at(-1)).toBe('etcd-wizard replay homelab --take-over pi2');
    world.input.takeOver = ['pi2'];
    expect(severe()).toMatchObject([{ id: 'files-replaced', severity: 'warn', hosts: ['pi2'] }]);
  });
});

/** etcd on every host, and what the plan says of kubeadm's minimum: on which hosts, in which words. */
const FOR_KUBEADM = { consumers: ['etcdctl', { kind: 'kubeadm', hosts: [] }] };
const POD = { runtime: 'static-pod', consumers: ['kubeadm'] };
const ALL = ['pi1', 'pi2', 'pi3'];
const old = (world: World) => (factsOf(world, 'pi2').etcd = { path: '/usr/bin/etcd', version: '3.4.23' });
const packaged = (world: World) => {
  for (const facts of world.input.facts)
    Object.assign(facts, { etcd: undefined, package: { manager: 'apt', name: 'etcd-server', candidate: '3.5.16-4' } });
};

describe('kubeadm’s minimum for an external etcd', () => {
  it.each<[string, object, (world: World) => unknown, [hosts: string[], what: RegExp, remedy: RegExp][]]>([
    [
      '3.5.16',
      FOR_KUBEADM,
      () => {},
      [[ALL, /have etcd 3\.5\.16, which kubeadm rejects in Kubernetes versions after 1\.31/, /archive/]],
    ],
    [
      '3.5.16 of a package',
      FOR_KUBEADM,
      packaged,
      [[ALL, /would get etcd 3\.5\.16, which kubeadm rejects in Kubernetes versions after/, /3\.5\.24 or later/]],
    ],
    [
      '3.4.23 on one host',
      FOR_KUBEADM,
      old,
      [
        [['pi1', 'pi3'], /3\.5\.16/, /3\.5\.24/],
        [['pi2'], /pi2 has etcd 3\.4\.23, which kubeadm rejects in Kubernetes 1\.31 and later/, /accepts 3\.4\.23/],
      ],
    ],
    ['a cluster that kubeadm does not use', { consumers: ['etcdctl', 'k3s'] }, old, []],
    ['older static pods', { ...POD, etcd: { version: '3.5.16' } }, old, [[ALL, /3\.5\.16/, /etcd\.image/]]],
    ['new enough static pods beside an old etcd', { ...POD, etcd: { version: '3.5.24' } }, old, []],
    ['an image of its own', { ...POD, etcd: { image: 'registry.k8s.io/etcd:3.6.8-0' } }, old, []],
    [
      'a stacked cluster, which only kubeadm uses',
      { topology: 'stacked', etcd: { version: '3.5.10' } },
      old,
      [[ALL, /kubeadm/, /./]],
    ],
    [
      'a release archive beside an old etcd',
      {
        ...FOR_KUBEADM,
        etcd: { install: 'archive', archives: [{ arch: 'arm64', path: '/a/etcd-v3.5.24-linux-arm64.tar.gz' }] },
      },
      old,
      [],
    ],
    ['a renewal of certificates', FOR_KUBEADM, (world) => (world.input.allowed = { renews: 'all' }), []],
  ])('is checked for %s', (_what, change, prepare, expected) => {
    const world = newWorld(change as Record<string, unknown>);
    for (const { etcd } of world.input.facts) if (etcd) etcd.version = '3.5.16';
    prepare(world);
    const found = plan(world).findings.filter(({ id }) => id === 'kubeadm-minimum');
    expect(found.map(({ hosts, severity }) => [severity, hosts])).toEqual(expected.map(([hosts]) => ['warn', hosts]));
    expected.forEach(([, what, remedy], index) => {
      expect(found[index]?.what).toMatch(what);
      expect(found[index]?.why).toMatch(/3\.5\.11 in Kubernetes 1\.31\.0 and 3\.5\.24/);
      expect(found[index]?.remedy.join(' ')).toMatch(remedy);
    });
  });
});
