/** How a restore's plan deals with etcd's users. */
import { describe, expect, it } from 'vitest';
import { encodeMessage } from '../../../../src/etcd/protobuf.ts';
import type { StoredUsers } from '../../../../src/etcd/stored-users.ts';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import { identifyData } from '../../../../src/features/snapshots/restore/users.ts';
import { USER_WARNINGS } from '../../../../src/plan/cut-off-clients.ts';
import { planCluster } from '../../../../src/plan/plan.ts';
import { healthyWorld, newWorld, type World } from '../../../plan/fixtures.ts';
import { planOperation, stopAll } from '../../plans.ts';
import { RESTORE } from './request.ts';

const withClients = (...clients: object[]) => ({ certificates: { clients: [{ commonName: 'root' }, ...clients] } });
const limitTo = (prefix: string) => withClients({ commonName: 'app', access: [{ prefix, may: 'read' }] });
const toEntry = (name: string, value: Buffer) => ({ key: Buffer.from(name), value });

/** The users of a snapshot in which app can read from `key` up to `end`. */
const storeLimit = (key: string, end: string): StoredUsers => ({
  auth: [toEntry('authEnabled', Buffer.of(1))],
  authUsers: ['root', 'pi1', 'pi2', 'pi3', 'app'].map((name) =>
    toEntry(name, encodeMessage({ 1: name, 3: ['etcd-wizard', name === 'app' ? 'etcd-wizard-app' : 'root'] })),
  ),
  authRoles: [
    toEntry('etcd-wizard', Buffer.of()),
    toEntry('etcd-wizard-app', encodeMessage({ 2: { 2: key, 3: end } })),
  ],
});

function createLimitedWorld(): World {
  const world = healthyWorld(limitTo('/app/'));
  Object.assign(world.input.observed ?? {}, { users: { users: {}, roles: { 'etcd-wizard': [] } } });
  return world;
}
const planRestore = (world: World, users = RESTORE.users, token = RESTORE.token) =>
  planOperation(world, createRestore({ ...RESTORE, users, token, isConfirmed: true }));

describe('a restore', () => {
  it.each([
    ['no limits', RESTORE.users, true],
    ['wider limits', storeLimit('/', '0'), true],
    ['the same limits', storeLimit('/app/', '/app0'), false],
  ])('of a snapshot with %s has its users before any upload, and nothing follows the start', (_, users, isChanged) => {
    const { actions, findings } = planRestore(createLimitedWorld(), users);
    const [first, second] = actions;
    expect(first?.kind).toBe(isChanged ? 'snapshot-users' : 'snapshot-restore');
    expect((second?.round ?? 1) > (first?.round ?? 1)).toBe(isChanged);
    expect(actions.at(-1)?.kind).toBe('start');
    expect(findings.filter(({ id }) => USER_WARNINGS.includes(id))).toEqual([]);
  });

  it('lifts the snapshot’s limits if the profile has none', () => {
    const [first] = planRestore(healthyWorld(), storeLimit('/', '0')).actions;
    expect(first).toMatchObject({ kind: 'snapshot-users', commands: expect.arrayContaining(['etcdctl auth disable']) });
  });

  it('warns of authentication only if the cluster had none', () => {
    const { findings } = planRestore(healthyWorld(limitTo('/app/')));
    expect(findings.map(({ id }) => id)).toEqual(expect.arrayContaining(['users-on', 'json-clients-refused']));
  });

  it('only starts the members if an interrupted run has given all of them their data', () => {
    const world = createLimitedWorld();
    const { token } = planCluster(world.input).resolved;
    stopAll(world);
    world.input.observed = undefined;
    expect(planRestore(world, RESTORE.users, token).actions.map(({ kind }) => kind)).toEqual(Array(3).fill('start'));
  });

  it('is resumed only with the same limits', () => {
    const identify = (changes: object) => identifyData('sum', newWorld({ ...changes }).input.profile, RESTORE.users);
    expect(identify({})).toBe('sum');
    expect(identify(limitTo('/a/'))).toBe(identify(limitTo('/a/')));
    expect(new Set(['sum', identify(limitTo('/a/')), identify(limitTo('/b/'))]).size).toBe(3);
  });
});
