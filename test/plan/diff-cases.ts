/** Plans whose every line counts: what users read with --diff, down to the text of each file on one host. */
import { createRenewal } from '../../src/features/certs/renew/operation.ts';
import type { Rotation } from '../../src/plan/controller-state.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { describeCa } from '../../src/plan/rotation.ts';
import type { Plan } from '../../src/plan/types.ts';
import { planOperation } from '../features/plans.ts';
import { ca, planOf, requestIds, run } from './external-ca.ts';
import { DAY, fakeCa, healthyWorld, NOW, newWorld, on, sign, type World } from './fixtures.ts';
import { revoke } from './revoked.ts';

const changed = (world: World, ...changes: ((world: World) => unknown)[]): Plan => {
  for (const change of changes) change(world);
  return planCluster(world.input);
};
const CLIENTS = [
  { commonName: 'root' },
  { commonName: 'patroni', anonymous: true },
  { commonName: 'app', access: [{ prefix: '/service/', may: 'write' }] },
];

/** The record of a change of CAs, as its next phase begins. */
function rotate(phase: Rotation['phase'], more: Partial<Rotation> = {}): Plan {
  const world = healthyWorld({ certificates: { clients: CLIENTS.slice(0, 2) } });
  const { state } = world.input;
  const change = (anchor: 'client' | 'peer') => ({
    from: { certificatePem: state.ca[anchor]?.certificatePem ?? '', keyFile: 'old' },
    to: { certificatePem: fakeCa(anchor, 'homelab', 'new'), keyFile: 'new' },
  });
  const cas = { client: change('client'), peer: change('peer') };
  state.rotation = { phase, since: NOW, cas, signer: world.input.profile.ca, ...more };
  for (const anchor of ['client', 'peer'] as const) state.ca[anchor] = describeCa(state.rotation, anchor);
  state.beginsPhase = true;
  return planCluster(world.input);
}

const signed = (): Plan => {
  const world = newWorld({ ca });
  run(world);
  sign(world, requestIds(world));
  run(world);
  world.input.allowed = { renews: 'all' };
  run(world);
  sign(world, requestIds(world));
  return planOf(world);
};

const drift = on('pi2', (facts) => {
  const { 'etcd.conf': conf, 'etcd.service': unit } = Object.fromEntries(
    Object.values(facts.files).map((file) => [file.path.split('/').at(-1), file]),
  );
  if (conf) conf.content = `${conf.content?.replace('ETCD_NAME="pi2"', 'ETCD_NAME="pi2"\nETCD_DEBUG="true"')}`;
  if (unit) Object.assign(unit, { mode: 0o666, owner: 'pi' });
  for (const [path, file] of Object.entries(facts.files)) {
    if (path.endsWith('server-key.pem')) file.mode = 0o644;
    if (path.endsWith('peer.pem')) delete facts.files[path];
  }
});

/** The host of each plan whose steps are written out. */
export const DETAILS: Readonly<Record<string, [host: string, make: () => Plan]>> = {
  'a new member with limited clients and settings of its own': [
    'pi2',
    () =>
      changed(
        newWorld({
          addressing: 'dns',
          certificates: { clients: CLIENTS },
          etcd: { metricsUrl: 'http://0.0.0.0:2381', extraArgs: { 'snapshot-count': 5000 }, walDir: '/srv/wal' },
        }),
      ),
  ],
  'a host that was changed by hand': ['pi2', () => changed(healthyWorld(), drift)],
  'a renewal': [
    'pi2',
    () => {
      const world = healthyWorld();
      world.input.now += 1500 * DAY;
      return planOperation(world, createRenewal('homelab', 'due'));
    },
  ],
  'a revoked certificate': ['pi2', () => changed(healthyWorld(), (world) => revoke(world, 'root'))],
  'a renewal that an external CA has signed': ['pi2', signed],
  'a new CA, trusted': ['pi2', () => rotate('trust')],
  'a new CA alone': ['pi2', () => rotate('removal')],
};
