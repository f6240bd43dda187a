import { describe, expect, it } from 'vitest';
import { parseEnvironmentFile } from '../../src/etcd/environment-file.ts';
import { listLeafSpecs } from '../../src/plan/leaves.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { rootSpec } from '../pki/certificates.ts';
import {
  carryOut,
  DAY,
  factsOf,
  fakeLeaf,
  filesOn,
  healthyWorld,
  idsOf,
  inspect,
  NOW,
  newWorld,
  observe,
  stopIdsOf,
  stopMember,
  type World,
} from './fixtures.ts';

describe('a replay', () => {
  it('finds nothing to do on a cluster that is as the profile says', () => {
    const plan = planCluster(healthyWorld().input);
    expect(plan.state).toBe('running');
    expect(plan.actions).toEqual([]);
    expect(plan.findings).toEqual([]);
  });

  it('finds nothing to do from a second controller that was given the CA only', () => {
    const world = healthyWorld();
    Object.assign(world.input.state, { issued: {}, resolved: undefined, bootstrappedAt: undefined });
    expect(idsOf(world)).toEqual([]);
  });

  it('completes a first run that was cut off after any step', () => {
    const length = planCluster(newWorld().input).actions.length;
    const whole = healthyWorld();
    for (let cut = 0; cut <= length; cut += 1) {
      const world = newWorld();
      const first = planCluster(world.input);
      carryOut(world, first, first.actions.slice(0, cut));
      observe(world);
      const second = planCluster(world.input);
      expect(
        second.findings.filter(({ severity }) => severity === 'stop'),
        `after ${cut} actions`,
      ).toEqual([]);
      carryOut(world, second, second.actions);
      observe(world);
      expect(planCluster(world.input).actions, `after ${cut} actions`).toEqual([]);
      for (const { host, files, services, etcdProcesses } of world.input.facts) {
        const other = factsOf(whole, host);
        expect(Object.keys(files).sort()).toEqual(Object.keys(other.files).sort());
        expect(files['/etc/etcd/etcd.conf']).toEqual(other.files['/etc/etcd/etcd.conf']);
        expect([services, etcdProcesses]).toEqual([other.services, other.etcdProcesses]);
      }
    }
  });

  it('only starts the members that an interrupted first run did not start', () => {
    const world = newWorld();
    const plan = planCluster(world.input);
    carryOut(
      world,
      plan,
      plan.actions.filter(({ kind, host }) => kind !== 'start' || host === 'pi1'),
    );
    observe(world);
    const again = planCluster(world.input);
    expect(again.state).toBe('stopped');
    expect(again.actions.map(({ id }) => id)).toEqual(['start:pi2', 'start:pi3']);
  });

  it('starts a lone member without mentioning others', () => {
    const { actions } = planCluster(newWorld({ hosts: [{ name: 'pi1', address: '10.0.11.1' }] }).input);
    expect(actions.at(-1)).toMatchObject({ id: 'start:pi1', title: 'start the member' });
  });

  it('restarts a member that is down, and no other', () => {
    const world = healthyWorld();
    stopMember(world, 'pi2');
    const plan = planCluster(world.input);
    expect(plan.state).toBe('running');
    expect(plan.actions).toMatchObject([{ id: 'restart:pi2', kind: 'restart', wasRunning: false }]);
  });

  it('starts a member announced by "member add" with the cluster state "existing"', () => {
    const world = healthyWorld();
    stopMember(world, 'pi2');
    delete factsOf(world, 'pi2').dataDirs['/var/lib/etcd/homelab'];
    const added = world.input.observed?.members.find(({ name }) => name === 'pi2');
    Object.assign(added ?? {}, { name: '', clientUrls: [] });
    const plan = planCluster(world.input);
    expect(plan.findings).toEqual([]);
    expect(plan.actions.map(({ id }) => id)).toEqual(['files:pi2', 'restart:pi2']);
    carryOut(world, plan, plan.actions);
    expect(factsOf(world, 'pi2').files['/etc/etcd/etcd.conf']?.content).toContain(
      'ETCD_INITIAL_CLUSTER_STATE="existing"',
    );
    observe(world);
    expect(idsOf(world)).toEqual([]);
  });

  it('starts all members together when none runs', () => {
    const world = healthyWorld();
    for (const name of ['pi1', 'pi2', 'pi3']) stopMember(world, name);
    const plan = planCluster(world.input);
    expect(plan.state).toBe('stopped');
    expect(plan.actions.map(({ id }) => id)).toEqual(['start:pi1', 'start:pi2', 'start:pi3']);
  });

  it('reissues certificates only for the host whose names changed, without a restart', () => {
    const world = healthyWorld();
    const hosts = world.input.profile.hosts.map((host) =>
      host.name === 'pi2' ? { ...host, dnsNames: [...host.dnsNames, 'extra.home'] } : host,
    );
    world.input.profile = { ...world.input.profile, hosts };
    for (const { resolves } of world.input.facts) resolves['extra.home'] = ['10.0.21.1'];
    expect(idsOf(world)).toEqual(['files:pi2']);
    const action = filesOn(world, 'pi2');
    expect(action?.leaves.map(({ id }) => id)).toEqual(['pi2/server', 'pi2/peer', 'pi2/client']);
    expect(action?.why).toContain('it does not include extra.home');
    const plan = planCluster(world.input);
    carryOut(world, plan, plan.actions);
    expect(idsOf(world)).toEqual([]);
  });

  it.each([
    ['expired', -1, true],
    ['in its last tenth', 100, true],
    ['in its last third', 500, false],
    ['fresh', 1500, false],
  ])('reissues or reports by its remaining life a certificate that is %s', (_, daysLeft, reissued) => {
    const world = healthyWorld();
    const path = '/etc/etcd/ssl/peer.pem';
    const file = factsOf(world, 'pi1').files[path];
    if (file?.content === undefined) throw new Error('no certificate');
    const info = inspect(file.content);
    factsOf(world, 'pi1').files[path] = {
      ...file,
      content: JSON.stringify({ ...info, notBefore: NOW + (daysLeft - 1825) * DAY, notAfter: NOW + daysLeft * DAY }),
    };
    const plan = planCluster(world.input);
    expect(plan.actions.map(({ id }) => id)).toEqual(reissued ? ['files:pi1'] : []);
    expect(plan.findings.map(({ id }) => id)).toEqual(!reissued && daysLeft < 600 ? ['renewal-due'] : []);
  });

  it('renews the controller’s own client certificate', () => {
    const world = healthyWorld();
    const ca = inspect(world.input.state.ca.client?.certificatePem ?? '');
    world.input.state.clients.root = fakeLeaf({ ...rootSpec, validityDays: 10 }, ca, NOW - 11 * DAY);
    expect(planCluster(world.input).actions).toMatchObject([
      { id: 'issue-client:root', reason: expect.stringContaining('expired') },
    ]);
  });

  it.each([
    ['its key is missing', (world: World) => delete factsOf(world, 'pi1').files['/etc/etcd/ssl/server-key.pem']],
    [
      'its key has another checksum',
      (world: World) =>
        Object.assign(factsOf(world, 'pi1').files['/etc/etcd/ssl/server-key.pem'] ?? {}, { sha256: 'ffff' }),
    ],
    [
      'its key has another public key',
      (world: World) =>
        Object.assign(factsOf(world, 'pi1').files['/etc/etcd/ssl/server-key.pem'] ?? {}, { publicKey: 'another' }),
    ],
    [
      'another one with a key of its own has taken its place',
      (world: World) => {
        const file = factsOf(world, 'pi1').files['/etc/etcd/ssl/server.pem'];
        const spec = listLeafSpecs(world.input.profile).find(({ id }) => id === 'pi1/server');
        if (file && spec)
          file.content = fakeLeaf(spec, inspect(world.input.state.ca.client?.certificatePem ?? ''), NOW, 99);
      },
    ],
    [
      'it is no certificate',
      (world: World) =>
        Object.assign(factsOf(world, 'pi1').files['/etc/etcd/ssl/client.pem'] ?? {}, { content: 'rubbish' }),
    ],
  ])('reissues a certificate when %s', (_, damage) => {
    const world = healthyWorld();
    damage(world);
    expect(idsOf(world)).toEqual(['files:pi1']);
  });

  it('accepts a key by its public key when its checksum is not recorded', () => {
    const world = healthyWorld();
    world.input.state.issued = {};
    for (const role of ['server', 'peer', 'client']) {
      const info = inspect(factsOf(world, 'pi1').files[`/etc/etcd/ssl/${role}.pem`]?.content ?? '');
      Object.assign(factsOf(world, 'pi1').files[`/etc/etcd/ssl/${role}-key.pem`] ?? {}, { publicKey: info.publicKey });
    }
    expect(idsOf(world)).toEqual([]);
  });

  it('stops at a key that it cannot read instead of reissuing the certificate', () => {
    const world = healthyWorld();
    const key = factsOf(world, 'pi1').files['/etc/etcd/ssl/server-key.pem'];
    if (key) Object.assign(key, { unreadable: true, sha256: undefined });
    expect(stopIdsOf(world)).toEqual(['unreadable']);
    expect(idsOf(world)).toEqual([]);
  });

  it('corrects modes and owners in place', () => {
    const world = healthyWorld();
    Object.assign(factsOf(world, 'pi2').files['/etc/etcd/ssl/peer-key.pem'] ?? {}, { mode: 0o644 });
    Object.assign(factsOf(world, 'pi2').files['/var/lib/etcd/homelab'] ?? {}, { mode: 0o755 });
    const action = filesOn(world, 'pi2');
    expect(action).toMatchObject({
      leaves: [],
      folders: [{ path: '/var/lib/etcd/homelab', mode: 0o700, owner: 'etcd' }],
      files: [
        { path: '/etc/etcd/ssl/peer-key.pem', change: 'mode', mode: 0o400, reason: 'has mode 0644 instead of 0400' },
      ],
    });
    expect(action?.versioned).toBeUndefined();
    expect(idsOf(world)).toEqual(['files:pi2']);
  });
});

describe('restarts of a running cluster', () => {
  const quota = { etcd: { extraArgs: { 'quota-backend-bytes': 4_000_000_000 } } };
  const changed = () => {
    const world = healthyWorld();
    world.input.profile = { ...world.input.profile, etcd: { ...world.input.profile.etcd, ...quota.etcd } };
    return world;
  };

  it('come one by one, the leader last', () => {
    const world = changed();
    const { actions } = planCluster(world.input);
    expect(actions.map(({ id }) => id)).toEqual([
      'files:pi2',
      'restart:pi2',
      'files:pi3',
      'restart:pi3',
      'files:pi1',
      'restart:pi1',
    ]);
    expect(
      actions
        .filter(({ kind }) => kind === 'restart')
        .every((action) => action.kind === 'restart' && action.wasRunning),
    ).toBe(true);
  });

  it('begin with the member that is down', () => {
    const world = changed();
    stopMember(world, 'pi3');
    expect(idsOf(world).filter((id) => id.startsWith('restart'))).toEqual([
      'restart:pi3',
      'restart:pi2',
      'restart:pi1',
    ]);
  });

  it('follow in the next run when one was cut off after it wrote files', () => {
    const world = changed();
    const plan = planCluster(world.input);
    carryOut(
      world,
      plan,
      plan.actions.filter(({ kind }) => kind === 'files'),
    );
    expect(idsOf(world)).toEqual(['restart:pi2', 'restart:pi3', 'restart:pi1']);
  });

  it('do not follow changed settings that etcd reads only at its first start', () => {
    const world = healthyWorld();
    const process = factsOf(world, 'pi1').etcdProcesses[0];
    if (process) process.environment = { ...process.environment, ETCD_INITIAL_CLUSTER_STATE: 'existing', LANG: 'C' };
    expect(idsOf(world)).toEqual([]);
  });

  it('follow each variable of the environment file, except those for the first start', () => {
    const path = '/etc/etcd/etcd.conf';
    const build = () => {
      const world = healthyWorld();
      Object.assign(factsOf(world, 'pi2'), { packageArch: 'armhf', userlandBits: 32 });
      const plan = planCluster(world.input);
      carryOut(world, plan, plan.actions);
      return world;
    };
    const names = Object.keys(parseEnvironmentFile(factsOf(build(), 'pi2').files[path]?.content ?? ''));
    const later = names.filter((name) => !name.startsWith('ETCD_INITIAL_'));
    expect(later).toContain('ETCD_UNSUPPORTED_ARCH');
    const ignored = later.filter((name) => {
      const world = build();
      const { files, etcdProcesses } = factsOf(world, 'pi2');
      // The member was started before the profile had this variable.
      const file = files[path];
      if (file) file.content = file.content?.replace(new RegExp(`^${name}=.*\\n`, 'm'), '');
      delete etcdProcesses[0]?.environment[name];
      return !idsOf(world).includes('restart:pi2');
    });
    expect(ignored).toEqual([]);
  });

  it('follow a changed unit that systemd has not reloaded', () => {
    const world = healthyWorld();
    Object.assign(factsOf(world, 'pi2').services.etcd ?? {}, { needsReload: true });
    expect(idsOf(world)).toEqual(['restart:pi2']);
  });

  it('follow the replacement of a missing CA file', () => {
    const world = healthyWorld();
    delete factsOf(world, 'pi2').files['/etc/etcd/ssl/peer-ca.pem'];
    expect(idsOf(world)).toEqual(['files:pi2', 'restart:pi2']);
  });
});

it('a plan names the one file that a member has lost', () => {
  const world = healthyWorld();
  delete factsOf(world, 'pi1').files['/etc/systemd/system/etcd.service'];
  expect(filesOn(world, 'pi1')?.why).toBe('/etc/systemd/system/etcd.service does not exist yet.');
});

const PATH = '/etc/etcd/ssl/ca.pem';

it.each([
  ['blanks at its end', (text: string) => `${text}\n \n`, false],
  ['a byte-order mark at its start', (text: string) => `\ufeff${text}`, true],
])('a replay rewrites a CA file only if a change hides it from etcd: %s', (_, change, isWritten) => {
  const world = healthyWorld();
  const file = factsOf(world, 'pi2').files[PATH] ?? expect.fail();
  file.content = change(file.content ?? '');
  const hosts = planCluster(world.input).actions.flatMap((action) => ('host' in action ? [action.host] : []));
  expect([...new Set(hosts)]).toEqual(isWritten ? ['pi2'] : []);
});
