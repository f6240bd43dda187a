/** Clusters of other kinds in the world of the fixtures: adopted members, and members in static pods. */
import { readStaticPod } from '../../src/runtimes/static-pod/manifest.ts';
import { factsOf, newWorld, rootFile, type World } from './fixtures.ts';

const ALL = ['pi1', 'pi2', 'pi3'];
export const ADOPTED_DATA = '/data/etcd';
export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
export const POD = { runtime: 'static-pod', etcd: { version: '3.5.24' } };
export const SOCKET = '/run/containerd/containerd.sock';

/** Three members by guide 002: flags in the unit, no TLS, data on a disk of its own. */
export function adoptedWorld({ service = 'etcd', user = 'etcd', etcd = {} } = {}): World {
  const world = newWorld({
    etcd: { install: 'present', dataDir: ADOPTED_DATA, token: 'byhand', plainHttp: true, ...etcd },
  });
  const { input } = world;
  input.state.bootstrappedAt = input.now;
  input.state.adopted = {};
  input.observed = { clusterId: 'c1', leader: 'pi1', serving: ALL, members: [] };
  for (const { name, address } of input.profile.hosts) {
    const settings = {
      name,
      'data-dir': ADOPTED_DATA,
      'listen-client-urls': `http://${address}:2379`,
      'listen-peer-urls': `http://${address}:2380`,
      'initial-advertise-peer-urls': `http://${address}:2380`,
    };
    input.state.adopted[name] = { service, settings };
    const facts = factsOf(world, name);
    const argv = ['/opt/etcd/etcd', ...Object.entries(settings).flatMap(([flag, value]) => [`--${flag}`, value])];
    facts.etcdProcesses = [{ pid: 7, user, argv, environment: {}, service, dataDir: ADOPTED_DATA }];
    facts.dataDirs[ADOPTED_DATA] = { path: ADOPTED_DATA, exists: true, hasWal: true, empty: false };
    input.observed.members.push({
      id: String(ALL.indexOf(name) + 1),
      name,
      peerUrls: [`http://${address}:2380`],
      clientUrls: [`http://${address}:2379`],
      isLearner: false,
    });
  }
  return world;
}

/** Hosts on which a kubelet and containerd are installed, and no etcd. */
export function podWorld(changes: Record<string, unknown> = {}): World {
  const world = newWorld({ ...POD, ...changes });
  for (const facts of world.input.facts) {
    delete facts.etcd;
    facts.package = { manager: 'apt' };
    facts.etcdUser = false;
    facts.kubelet = { path: '/usr/bin/kubelet' };
    facts.services = {
      kubelet: { name: 'kubelet', exists: true, active: 'activating', enabled: true, masked: false },
    };
    facts.files[SOCKET] = rootFile(SOCKET, undefined, { kind: 'other' });
  }
  return world;
}

/** The kubelet's part of a start, which the fixtures do not know: the process has its command line from the manifest. */
export function runPods(world: World): void {
  for (const facts of world.input.facts) {
    const variables = readStaticPod(facts.files[MANIFEST]?.content ?? '')?.variables;
    if (variables === undefined) continue;
    const argv = Object.entries(variables).map(
      ([name, value]) => `--${name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-')}=${value}`,
    );
    // Services of the Kubernetes that the pod is in reach its environment; they are nothing of etcd's.
    const environment = { ETCD_SERVICE_HOST: '10.96.0.7' };
    facts.etcdProcesses = [
      { pid: 900, user: 'root', argv: ['etcd', ...argv], environment, dataDir: variables.ETCD_DATA_DIR },
    ];
  }
}
