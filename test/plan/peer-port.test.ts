/** With one CA for both ports, a limit keeps clients off the peer port. */
import { describe, expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { isStart } from '../../src/plan/rounds.ts';
import type { Action } from '../../src/plan/types.ts';
import { buildClusterView, inspectFile } from '../../src/plan/view.ts';
import { carryOut, healthyWorld, newWorld, observe, type World } from './fixtures.ts';

const ONE_CA = { ca: { peers: 'same' } };
const KUBEADM = { certificates: { directory: '/etc/kubernetes/pki' } };
const ALL = Array(3).fill('localhost');
const NONE = Array(3).fill(undefined);

function setLimit(world: World, isLimited = true): World {
  const app = { commonName: 'app', ...(isLimited && { access: [{ prefix: '/app/', may: 'write' as const }] }) };
  const { profile } = world.input;
  world.input.profile = {
    ...profile,
    certificates: { ...profile.certificates, clients: [{ commonName: 'root' }, app] },
  };
  return world;
}

const listRequiredNames = ({ input }: World) =>
  buildClusterView(input).hosts.map(({ process }) => process?.environment.ETCD_PEER_CERT_ALLOWED_HOSTNAME);

/** Also asserts that no member refuses another. */
function apply(world: World, count?: number): Action[] {
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions.slice(0, count));
  observe(world);
  if (listRequiredNames(world).includes('localhost'))
    for (const { facts, layout } of buildClusterView(world.input).hosts)
      expect(inspectFile(world.input, facts.files[layout.certificates.peer.cert])?.dnsNames).toContain('localhost');
  return plan.actions;
}

const listSigned = (actions: Action[]) => actions.flatMap((action) => (action.kind === 'files' ? action.leaves : []));

function createClosedWorld(): World {
  const world = setLimit(healthyWorld(ONE_CA));
  apply(world);
  return world;
}

describe('the peer port', () => {
  it('is closed to clients from the first start of a new cluster', () => {
    const world = setLimit(newWorld(ONE_CA));
    expect(apply(world).filter(isStart)).toHaveLength(3);
    expect(listRequiredNames(world)).toEqual(ALL);
  });

  it('is closed by the run that sets the first limit, with one restart of each member', () => {
    const world = setLimit(healthyWorld(ONE_CA), false);
    apply(world);
    expect(apply(setLimit(world)).filter(isStart)).toHaveLength(3);
    expect(listRequiredNames(world)).toEqual(ALL);
    expect(apply(world).filter(({ kind }) => kind === 'files')).toEqual([]);
  });

  it('is closed by the next run, wherever the first was interrupted', () => {
    const { length } = apply(setLimit(healthyWorld(ONE_CA)));
    for (let count = 0; count < length; count++) {
      const world = setLimit(healthyWorld(ONE_CA));
      apply(world, count);
      apply(world);
      expect(listRequiredNames(world)).toEqual(ALL);
    }
  });

  it('needs no new certificate in kubeadm’s layout', () => {
    const world = setLimit(healthyWorld(KUBEADM));
    expect(listSigned(apply(world))).toEqual([]);
    expect(listRequiredNames(world)).toEqual(ALL);
  });

  it('needs no name if peers have their own CA, and keeps the profile’s', () => {
    for (const peer of [undefined, 'members.home']) {
      const world = setLimit(healthyWorld({ ca: peer ? { peers: 'same', allowedNames: { peer } } : {} }));
      apply(world);
      expect(listRequiredNames(world)).toEqual(Array(3).fill(peer));
    }
  });

  it('is left to a replay by an operation that may have a member down', () => {
    const world = setLimit(healthyWorld(ONE_CA));
    world.input.allowed = { repairs: true };
    apply(world);
    expect(listRequiredNames(world)).toEqual(NONE);
  });

  it('opens with the last limit, without new certificates, but not in a run that keeps the limits', () => {
    const world = setLimit(createClosedWorld(), false);
    world.input.keepsUsers = true;
    apply(world);
    expect(listRequiredNames(world)).toEqual(ALL);
    world.input.keepsUsers = false;
    expect(planCluster(world.input).findings.filter(({ isUnmet }) => isUnmet)).toEqual([]);
    expect(listSigned(apply(world))).toEqual([]);
    expect(listRequiredNames(world)).toEqual(NONE);
    expect(apply(world)).toEqual([]);
  });
});
