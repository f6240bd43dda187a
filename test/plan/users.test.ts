/** etcd's own users and roles in the plan. */
import { describe, expect, it } from 'vitest';
import type { EtcdUsers } from '../../src/etcd/users.ts';
import { planClient } from '../../src/features/handoff/plan-client.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { parseProfile } from '../../src/profile/parse.ts';
import { brief, carryOut, healthyWorld, newWorld, observe, type World } from './fixtures.ts';

const access = [{ prefix: '/service/', may: 'write' }];
const APP = { commonName: 'app', access };
const PATRONI = { commonName: 'patroni', anonymous: true, access };
const withClients = (...clients: object[]) => ({ certificates: { clients: [{ commonName: 'root' }, ...clients] } });

const usersOf = ({ input }: World) => planCluster(input).actions.find(({ kind }) => kind === 'users');
const change = (world: World, ...clients: object[]) => {
  world.input.profile = { ...world.input.profile, ...newWorld(withClients(...clients)).input.profile };
};

/** etcd with these commands carried out. */
function obey(commands: readonly string[]): EtcdUsers {
  const state: EtcdUsers = { users: {}, roles: {} };
  for (const command of commands) {
    const [, kind, verb, ...words] = command.split(' ').filter((word) => !word.startsWith('--'));
    const [name = '', value = '', prefix = ''] = words;
    if (verb === 'add') state[kind === 'role' ? 'roles' : 'users'][name] = [];
    if (verb === 'grant-role') state.users[name]?.push(value);
    if (verb === 'grant-permission')
      state.roles[name]?.push({
        type: value === 'read' ? 0 : 2,
        key: Buffer.from(prefix).toString('hex'),
        end: Buffer.from(prefix.replace(/\/$/, '0')).toString('hex'),
      });
  }
  return state;
}

describe('clients with limited access', () => {
  it('are limited once the members of a new cluster run, and root comes first', () => {
    const world = newWorld(withClients(APP));
    const plan = planCluster(world.input);
    expect(brief(plan.findings)).toBe('warn json-clients-refused; warn users-on');
    const { commands = [], why } = usersOf(world) ?? {};
    expect(plan.actions.at(-1)?.kind).toBe('users');
    expect(why).toContain('app can read and write /service/');
    const users = commands.filter((command) => command.includes('user add'));
    expect(users).toEqual([
      'etcdctl user add root --no-password',
      ...['pi1', 'pi2', 'pi3', 'app'].map((name) => `etcdctl user add ${name} --no-password`),
    ]);
    expect(commands.at(-1)).toBe('etcdctl auth enable');
  });

  it('need nothing more once etcd has their users, and lose them with the profile’s last limit', () => {
    const world = healthyWorld(withClients(APP));
    const before = obey(usersOf(world)?.commands ?? []);
    observe(world);
    Object.assign(world.input.observed ?? {}, { users: before });
    expect(planCluster(world.input)).toMatchObject({ actions: [], findings: [] });

    change(world, { commonName: 'app', access: [{ prefix: '/service/', may: 'read' }] });
    expect(usersOf(world)?.commands).toEqual([
      'etcdctl role grant-permission --prefix=true etcd-wizard-app read /service/',
    ]);
    change(world, { commonName: 'app' });
    expect(usersOf(world)?.commands[0]).toBe('etcdctl auth disable');
    // Users that a person has switched on stay on.
    Object.assign(world.input.observed ?? {}, { users: { users: { root: ['root'] }, roles: {} } });
    expect(usersOf(world)).toBeUndefined();
  });

  const createWorldWith = (others: EtcdUsers['users']) => {
    const world = healthyWorld(withClients(APP));
    const { users, roles } = obey(usersOf(world)?.commands ?? []);
    Object.assign(world.input.observed ?? {}, { users: { users: { ...users, ...others }, roles } });
    return world;
  };

  it.each<[string, EtcdUsers['users']]>([
    ['a limited user', { ann: ['reader'] }],
    ['a user without rights', { ann: [] }],
  ])('keep authentication on without a limit if someone else created %s', (_, others) => {
    const world = createWorldWith(others);
    change(world, { commonName: 'app' });
    expect(usersOf(world)?.commands).toEqual([
      'etcdctl user grant-role app root',
      'etcdctl role delete etcd-wizard-app',
    ]);
    change(world);
    expect(usersOf(world)?.commands).toEqual(['etcdctl user delete app', 'etcdctl role delete etcd-wizard-app']);
  });

  it('do not keep authentication on for a user that an interrupted run left half-created', () => {
    const world = createWorldWith({ web: [] });
    change(world, { commonName: 'app' }, { commonName: 'web' });
    expect(usersOf(world)?.commands[0]).toBe('etcdctl auth disable');
  });

  it('stay limited when a run only adds a client, which gets its user', () => {
    const world = createWorldWith({ ann: ['reader'] });
    change(world, { commonName: 'app' }, { commonName: 'web' });
    world.input.allowed = { postpones: true, addsClient: 'web' };
    expect(planCluster(world.input, planClient('web')).actions.at(-1)?.commands).toEqual([
      'etcdctl user add web --no-password',
      'etcdctl user grant-role web etcd-wizard',
      'etcdctl user grant-role web root',
    ]);
  });

  it('are not taken for unlimited if etcd’s users cannot be read', () => {
    const world = healthyWorld(withClients(APP));
    Object.assign(world.input.observed ?? {}, { usersProblem: 'request timed out' });
    expect(brief(planCluster(world.input).findings)).toBe('stop users-unread');
    world.input.allowed = { repairs: true };
    expect(planCluster(world.input)).toMatchObject({ actions: [], findings: [{ id: 'users-unread', isUnmet: true }] });

    const unlimited = healthyWorld();
    Object.assign(unlimited.input.observed ?? {}, { usersProblem: 'permission denied' });
    expect(planCluster(unlimited.input)).toMatchObject({ actions: [], findings: [] });
  });

  it('name the clients and programs that lose access when authentication is turned on, and only then', () => {
    const listLosses = (world: World) =>
      Object.fromEntries(
        planCluster(world.input).findings.flatMap(({ id, what, isLoss }) => (isLoss ? [[id, what]] : [])),
      );
    const others = [{ commonName: 'my-app' }, { commonName: 'apisix', anonymous: true }];
    const world = healthyWorld(withClients(...others, { commonName: 'k3s' }));
    expect(listLosses(world)).toEqual({});

    change(world, ...others, { commonName: 'k3s', access });
    expect(listLosses(world)).toEqual({
      'kubernetes-refused': expect.stringContaining('K3s'),
      'json-clients-refused': expect.stringContaining('of root and my-app.'),
      'password-required': expect.stringContaining('apisix'),
      'users-on': expect.any(String),
    });

    // Authentication is on by now, and K3s gets the keys that it needs.
    Object.assign(world.input.observed ?? {}, { users: obey(usersOf(world)?.commands ?? []) });
    const toRules = (...prefixes: string[]) => prefixes.map((prefix) => ({ prefix, may: 'write' }));
    change(world, ...others, { commonName: 'k3s', access: toRules('/registry/') });
    expect(listLosses(world)).toEqual({ 'kubernetes-refused': expect.stringContaining('/bootstrap') });
    change(world, ...others, { commonName: 'k3s', access: toRules('/registry/', '/bootstrap') }, APP);
    expect(usersOf(world)).toBeDefined();
    expect(listLosses(world)).toEqual({});
    expect(listLosses(newWorld(withClients(APP)))).toEqual({});
  });

  it('are left alone while certificates are renewed', () => {
    const world = healthyWorld(withClients(APP));
    world.input.allowed = { renews: 'all' };
    expect(usersOf(world)).toBeUndefined();
  });

  it('do not cut Patroni off', () => {
    const stops = (world: World) =>
      brief(planCluster(world.input).findings.filter(({ severity }) => severity === 'stop'));
    expect(stops(newWorld(withClients(PATRONI)))).toBe('');
    expect(stops(newWorld(withClients(APP, { commonName: 'patroni' })))).toBe('stop patroni-refused');
    expect(stops(newWorld({ ...withClients(APP), consumers: ['patroni'] }))).toBe('stop patroni-refused');
    // It runs with a certificate that has a common name.
    const running = healthyWorld(withClients({ commonName: 'patroni' }));
    change(running, PATRONI);
    expect(stops(running)).toBe('stop patroni-refused');
    change(running, { commonName: 'patroni', anonymous: true });
    const plan = planCluster(running.input);
    carryOut(running, plan, plan.actions);
    change(running, PATRONI);
    expect(stops(running)).toBe('');
    // It comes later, to a cluster with limited clients.
    const limited = healthyWorld(withClients(APP));
    Object.assign(limited.input.observed ?? {}, { users: obey(usersOf(limited)?.commands ?? []) });
    change(limited, APP, { commonName: 'patroni' });
    expect(stops(limited)).toBe('stop patroni-refused');
  });
});

describe('open watches', () => {
  const listRestarts = ({ input }: World) =>
    planCluster(input).actions.flatMap(({ kind, host }) => (kind === 'restart' ? host : []));
  const reads = (...prefixes: string[]) => ({
    commonName: 'app',
    access: prefixes.map((prefix) => ({ prefix, may: 'read' })),
  });
  const OTHER = { commonName: 'other', access };
  const createLimitedWorld = (app: object) => {
    const world = healthyWorld(withClients(app, OTHER));
    Object.assign(world.input.observed ?? {}, { users: obey(usersOf(world)?.commands ?? []) });
    return world;
  };

  it.each([
    ['another prefix', APP, reads('/other/'), 3],
    ['a longer prefix', APP, reads('/service/a/'), 3],
    ['one prefix of two', reads('/a/', '/b/'), reads('/a/'), 3],
    ['no keys', APP, reads(), 3],
    ['its first limit', { commonName: 'app' }, APP, 3],
    ['a shorter prefix', APP, reads('/serv'), 0],
    ['one more prefix', reads('/a/'), reads('/a/', '/b/'), 0],
    ['read-only access', APP, reads('/service/'), 0],
    ['read-only access to all keys', { commonName: 'app' }, reads(''), 0],
    ['no limit', APP, { commonName: 'app' }, 0],
    ['its first user', { commonName: 'third' }, APP, 0],
  ])('of a client that gets %s', (_, before, after, restarts) => {
    const world = createLimitedWorld(before);
    change(world, after, OTHER);
    expect(usersOf(world)).toBeDefined();
    expect(listRestarts(world)).toHaveLength(restarts);
  });

  it('end after authentication is turned on, unless the limited client is new', () => {
    const world = healthyWorld(withClients({ commonName: 'app' }));
    change(world, { commonName: 'app' }, OTHER);
    expect(listRestarts(world)).toEqual([]);
    change(world, APP);
    const { actions } = planCluster(world.input);
    expect(actions.map(({ kind }) => kind)).toEqual(['users', 'restart', 'restart', 'restart']);
    expect(actions[1]?.round).toBeGreaterThan(actions[0]?.round ?? Number.NaN);
    expect(actions.at(-1)?.host).toBe(world.input.observed?.leader);
  });

  it('cause no restart in a run that keeps the users', () => {
    const world = createLimitedWorld(APP);
    change(world, reads('/other/'), OTHER);
    world.input.keepsUsers = true;
    expect(listRestarts(world)).toEqual([]);
  });
});

describe('access in a profile', () => {
  const problems = (more: object) => {
    const hosts = [{ name: 'pi1', address: '10.0.0.1' }];
    const parsed = parseProfile({ schemaVersion: 1, name: 'lab', hosts, ...more });
    return parsed.ok ? [] : parsed.problems.map(({ field }) => field);
  };
  it.each([
    ['of an application', withClients(APP), []],
    ['to nothing but metrics', withClients({ commonName: 'app', access: [] }), []],
    ['to every key', withClients({ commonName: 'app', access: [{ prefix: '', may: 'read' }] }), []],
    ['of root', { certificates: { clients: [{ commonName: 'root', access }] } }, ['certificates.clients[0].access']],
    ['without a client root', { certificates: { clients: [APP] } }, ['certificates.clients']],
    ['under a host’s name', withClients({ ...APP, commonName: 'pi1' }), ['certificates.clients[1].commonName']],
    ['beside clients without TLS', { ...withClients(APP), etcd: { plainHttp: true } }, ['etcd.plainHttp']],
    [
      'twice to one prefix',
      withClients({ commonName: 'app', access: [...access, ...access] }),
      ['certificates.clients[1].access[1].prefix'],
    ],
  ])('%s: %j has the problems %j', (_, more, expected) => {
    expect(problems(more)).toEqual(expected);
  });
});
