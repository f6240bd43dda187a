/** etcd's JSON gateway acts under the name of the server certificate, so that name is no etcd user's. */
import { describe, expect, it } from 'vitest';
import { listLeafSpecs } from '../../src/plan/leaves.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import { listWantedUsers } from '../../src/plan/users.ts';
import { ca, planOf, requestKeys, run } from './external-ca.ts';
import { carryOut, NOW, newWorld, observe, type World } from './fixtures.ts';

const ROOT = { commonName: 'root' };
const APP = { commonName: 'app', access: [{ prefix: '/app/', may: 'write' }] };
const LIMITED = { certificates: { clients: [ROOT, APP] } };
const VAULT = { source: 'vault', vault: { address: 'https://v', roles: { server: 'e', peer: 'e', client: 'e' } } };

/** Names the servers after their hosts, as in clusters of 2.0.0. */
function nameAfterHosts(plan: Plan): Plan {
  const leaves = plan.actions.flatMap((action) => ('leaves' in action ? action.leaves : []));
  for (const leaf of leaves) if (leaf.role === 'server') leaf.commonName = leaf.host ?? '';
  return plan;
}

function oldWorld(changes: Record<string, unknown> = {}): World {
  const world = newWorld(changes);
  const plan = nameAfterHosts(planCluster(world.input));
  carryOut(world, plan, plan.actions);
  world.input.state.bootstrappedAt = NOW;
  observe(world);
  return world;
}

/** The hosts that get a new server certificate and then restart. */
function listRenamed({ input }: World): string[] {
  const { actions } = planCluster(input);
  const restarts = (host: string) => actions.some((action) => action.id === `restart:${host}`);
  return actions.flatMap((action) =>
    action.kind === 'files' && action.files.some(({ needsRestart }) => needsRestart) && restarts(action.host)
      ? action.host
      : [],
  );
}

describe('a new server certificate', () => {
  it.each([
    ['the wizard’s CA', {}],
    ['an external CA', { ca }],
    ['Vault', { ca: VAULT }],
    ['kubeadm’s layout', { topology: 'stacked', certificates: { clients: [ROOT, APP, { commonName: 'pi1' }] } }],
    ['a host named localhost', { hosts: [{ name: 'localhost', address: '10.0.11.1' }] }],
    ['a client named localhost', { certificates: { clients: [ROOT, APP, { commonName: 'localhost' }] } }],
  ])('has the name of no etcd user with %s', (_, changes) => {
    const { profile } = newWorld({ ...LIMITED, ...changes }).input;
    const users = listWantedUsers(profile)?.map(({ name }) => name) ?? [];
    const servers = listLeafSpecs(profile).filter(({ role }) => role === 'server');
    expect([users.length > 2, servers.length > 0]).toEqual([true, true]);
    expect(servers.filter(({ commonName }) => users.includes(commonName))).toEqual([]);
  });
});

describe('a server certificate with its host’s name', () => {
  it('stays while etcd has no users', () => {
    expect(planCluster(oldWorld().input).actions).toEqual([]);
  });

  it('is replaced, with a restart, before clients are limited', () => {
    const world = oldWorld(LIMITED);
    expect(listRenamed(world).sort()).toEqual(['pi1', 'pi2', 'pi3']);
    const plan = planCluster(world.input);
    const ids = plan.actions.map(({ id }) => id);
    expect(ids.indexOf('users')).toBeGreaterThan(
      Math.max(...['pi1', 'pi2', 'pi3'].map((host) => ids.indexOf(`restart:${host}`))),
    );
    carryOut(world, plan, plan.actions);
    observe(world);
    expect(listRenamed(world)).toEqual([]);
  });

  it('is replaced by a renewal too, with the same restart', () => {
    const world = oldWorld(LIMITED);
    world.input.allowed = { renews: 'due' };
    expect(listRenamed(world)).toHaveLength(3);
  });

  it('is replaced if an administrator has created that user', () => {
    const world = oldWorld();
    Object.assign(world.input.observed ?? {}, { users: { users: { root: ['root'], pi2: ['root'] }, roles: {} } });
    expect(listRenamed(world)).toEqual(['pi2']);
  });

  it.each([
    ['keeps its open request', {}, true],
    ['is requested anew if clients are limited', LIMITED, false],
  ])('%s', (_, changes, isKept) => {
    const world = newWorld({ ca, ...changes });
    run(world, nameAfterHosts(planOf(world)));
    const before = requestKeys(world);
    run(world);
    expect(requestKeys(world) === before).toBe(isKept);
  });
});
