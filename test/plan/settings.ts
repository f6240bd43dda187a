/** Profiles that differ in one setting. */

import { renderHostNotices } from '../../src/engine/host-notify.ts';
import { renderHostSnapshots } from '../../src/engine/host-snapshots.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { carryOut, newWorld, observe, type World } from './fixtures.ts';
import { POD, podWorld, runPods } from './worlds.ts';

type Settings = Record<string, unknown>;

/** pi2 alone has these. */
const host = (more: object): Settings => ({
  hosts: [1, 2, 3].map((n) => ({
    name: `pi${n}`,
    address: `10.0.${n}1.1`,
    dnsNames: [`etcd.az${n}.home`],
    ...(n === 2 && more),
  })),
});
const clients = (...more: object[]): Settings => ({ certificates: { clients: [{ commonName: 'root' }, ...more] } });

export const SETTINGS: Readonly<Record<string, Settings>> = {
  'names instead of addresses': { addressing: 'dns' },
  'one CA for all': { ca: { peers: 'same' } },
  'names that clients must have': { ca: { allowedNames: { client: 'etcd.home', peer: 'peer.home' } } },
  'a host’s ports': host({ clientPort: 4001, peerPort: 7001 }),
  'a host’s folders': host({ dataDir: '/data/etcd', walDir: '/wal/etcd' }),
  'a host’s metrics': host({ metricsUrl: 'http://10.0.21.1:9090' }),
  'a host’s names': host({ dnsNames: ['a.home', 'b.home'] }),
  'a host without names': host({ dnsNames: [] }),
  'all ports': { etcd: { clientPort: 4001, peerPort: 7001 } },
  'the data folder': { etcd: { dataDir: '/data/etcd' } },
  'a folder for the log': { etcd: { walDir: '/wal/etcd' } },
  'clients without TLS': { etcd: { plainHttp: true } },
  'metrics for everybody': { etcd: { metricsUrl: 'http://0.0.0.0:2381' } },
  'a token': { etcd: { token: 'own' } },
  'flags of etcd': { etcd: { extraArgs: { 'quota-backend-bytes': 8589934592, 'auto-compaction-retention': '8h' } } },
  'a key algorithm': { certificates: { keyAlgorithm: 'rsa-2048' } },
  'a shorter life of certificates': { certificates: { validityDays: 90 } },
  'a folder for certificates': { certificates: { directory: '/etc/pki/etcd' } },
  'kubeadm’s folder for certificates': { certificates: { directory: '/etc/kubernetes/pki' } },
  'more names': { certificates: { extraSans: ['etcd.home', '10.0.0.9'] } },
  'one more client': clients({ commonName: 'app' }),
  'a client with limits': clients({ commonName: 'app', access: [{ prefix: '/app/', may: 'read' }] }),
  'snapshots by the hosts': { snapshots: { every: '6h', keep: 3 } },
  'copies of snapshots': { snapshots: { copies: { to: '/mnt/disk' } } },
  'messages by the hosts': { notify: { to: 'ntfy:https://ntfy.sh/homelab' } },
};

/** With the files that hosts get for what they do by themselves, as a run adds them. */
async function planWhole({ input }: World): Promise<Plan> {
  const { profile, facts } = input;
  if (profile.snapshots) input.hostSnapshots = renderHostSnapshots(profile, profile.snapshots, facts);
  if (profile.notify) input.hostNotices = await renderHostNotices(profile, profile.notify, facts);
  return planCluster(input);
}

/** A running cluster whose members a service starts, or the kubelet, gets a profile that has the other. */
export function planRuntime(isPod: boolean): Plan {
  const world = isPod ? podWorld() : newWorld();
  begin(world, planCluster(world.input));
  if (isPod) runPods(world);
  observe(world);
  world.input.profile = isPod ? profileOf() : profileOf(POD);
  return planCluster(world.input);
}

function begin(world: World, plan: Plan): void {
  carryOut(world, plan, plan.actions);
  world.input.state.bootstrappedAt = world.input.now;
  observe(world);
}

/** What becomes of a new cluster with the first settings, and what once it runs and the profile has the others. */
export async function planChange(before: Settings, after: Settings): Promise<[begin: Plan, change: Plan]> {
  const world = newWorld(before);
  for (const { resolves } of world.input.facts)
    Object.assign(resolves, { 'a.home': ['10.0.21.1'], 'b.home': ['10.0.21.1'] });
  const plan = await planWhole(world);
  begin(world, plan);
  world.input.profile = profileOf(after);
  return [plan, await planWhole(world)];
}
