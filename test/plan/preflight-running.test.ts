import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { stopAll } from '../features/plans.ts';
import {
  factsOf,
  fakeCa,
  healthyWorld,
  newWorld,
  observe,
  on,
  readyFacts,
  stopMember,
  type World,
} from './fixtures.ts';
import { type Case, check, checkTexts, DATA, findingsOf, listens, mounted, profile } from './preflight-cases.ts';

const OF_A_RUNNING_CLUSTER: Case[] = [
  ['a healthy cluster', ''],
  ['little disk space under a running member', 'warn disk-space pi1', mounted(DATA, { availableBytes: 2 ** 20 })],
  ['a data disk at a path with a space', 'warn disk-not-awaited pi1', mounted(DATA, { point: '/media/My SSD' })],
  ['the ports of its own members', '', listens(2379, '10.0.11.1', 'etcd', 900)],
  [
    'another data directory',
    'stop data-dir-changed pi1,pi2,pi3',
    profile(({ etcd }) => ({ etcd: { ...etcd, dataDir: '/srv/etcd' } })),
  ],
  [
    'another folder for the log',
    'stop data-dir-changed pi1,pi2,pi3',
    profile(({ etcd }) => ({ etcd: { ...etcd, walDir: '/srv/wal' } })),
  ],
  [
    'the folder that the log has anyway',
    '',
    (world) => {
      const walDir = `${DATA}/member/wal`;
      profile(({ etcd }) => ({ etcd: { ...etcd, walDir } }))(world);
      for (const { dataDirs } of world.input.facts)
        dataDirs[walDir] = { path: walDir, exists: true, hasWal: true, empty: false };
    },
  ],
  ['another token', 'stop token-changed pi1,pi2,pi3', profile(({ etcd }) => ({ etcd: { ...etcd, token: 'other' } }))],
  ['one CA instead of two', 'stop trust-changed pi1,pi2,pi3', profile(({ ca }) => ({ ca: { ...ca, peers: 'same' } }))],
  [
    'another peer port',
    'stop peer-address-changed pi1; stop peer-address-changed pi2; stop peer-address-changed pi3',
    profile(({ etcd }) => ({ etcd: { ...etcd, peerPort: 2390 } })),
  ],
  ['another cluster name', 'stop other-cluster-runs pi1,pi2,pi3', profile(() => ({ name: 'garage' }))],
  [
    'another cluster name while its members are down',
    'stop other-cluster pi1; stop other-cluster pi2; stop other-cluster pi3',
    (world) => {
      stopAll(world);
      world.input.state = { ca: {}, issued: {}, clients: {} };
      world.input.profile = {
        ...world.input.profile,
        name: 'garage',
        etcd: { ...world.input.profile.etcd, dataDir: '/srv/etcd/garage' },
      };
    },
  ],
  [
    'one host more in the profile',
    'stop member-missing pi4; note even-members',
    (world) => {
      const hosts = [
        ...world.input.profile.hosts,
        { ...world.input.profile.hosts[0], name: 'pi4', address: '10.0.41.1', dnsNames: [] },
      ] as Profile['hosts'];
      world.input.profile = { ...world.input.profile, hosts };
      world.input.facts.push(readyFacts(world.input.profile, 'pi4'));
    },
  ],
  [
    'one host fewer in the profile',
    'stop member-surplus pi3; note even-members',
    profile(({ hosts }) => ({ hosts: hosts.slice(0, 2) })),
  ],
  [
    'a member with two peer URLs while no member answers',
    '',
    (world) => {
      stopAll(world);
      for (const { files } of world.input.facts) {
        const file = files['/etc/etcd/etcd.conf'];
        if (file?.content === undefined) throw new Error('no configuration');
        file.content = file.content.replace('INITIAL_CLUSTER="', 'INITIAL_CLUSTER="pi1=https://10.9.9.9:2380,');
      }
    },
  ],
  ['a lost log', 'stop wal-lost pi2', on('pi2', loseLog)],
  [
    'a lost log while no member answers',
    'stop wal-lost pi2',
    (world) => {
      loseLog(factsOf(world, 'pi2'));
      stopAll(world);
    },
  ],
  [
    'a lost log that a second controller cannot tell from a member that never ran',
    'stop wal-unsure pi2',
    (world) => {
      loseLog(factsOf(world, 'pi2'));
      stopAll(world);
      Object.assign(world.input.state, { resolved: undefined, bootstrappedAt: undefined });
    },
  ],
  [
    'most logs lost',
    'stop data-lost pi2,pi3',
    (world) => {
      for (const name of ['pi2', 'pi3']) loseLog(factsOf(world, name));
      stopAll(world);
    },
  ],
  [
    'all logs lost',
    'stop data-lost pi1,pi2,pi3',
    (world) => {
      world.input.facts.forEach(loseLog);
      stopAll(world);
    },
  ],
  [
    'a lost log while the other hosts are off',
    'stop unreachable pi2; stop unreachable pi3; stop wal-lost pi1',
    (world) => {
      loseLog(factsOf(world, 'pi1'));
      stopAll(world);
      world.input.facts.splice(1);
      world.input.unreachable = ['pi2', 'pi3'].map((host) => ({ host, reason: 'timed out', next: [] }));
    },
  ],
  [
    'the state folder missing',
    'stop ca-elsewhere pi1,pi2,pi3',
    (world) => (world.input.state = { ca: {}, issued: {}, clients: {} }),
  ],
  [
    'the CA’s key missing, and nothing to sign',
    'warn ca-key-missing',
    (world) => Object.assign(world.input.state.ca.client ?? {}, { hasKey: false }),
  ],
  [
    'the CA’s key missing, and a certificate due',
    'stop ca-key-missing',
    (world) => {
      Object.assign(world.input.state.ca.client ?? {}, { hasKey: false });
      world.input.profile.certificates.extraSans.push('etcd.example');
    },
  ],
  [
    'an expired CA',
    'stop ca-expired',
    ({ input }) => {
      const ca = { ...input.inspect(fakeCa('client'))[0], notAfter: input.now - 1 };
      input.state.ca.client = { certificatePem: JSON.stringify(ca), hasKey: true };
    },
  ],
  [
    'another CA of the same name on a host',
    'stop ca-mismatch pi1',
    on('pi1', (facts) =>
      Object.assign(facts.files['/etc/etcd/ssl/ca.pem'] ?? {}, { content: fakeCa('client', 'homelab', 'second') }),
    ),
  ],
  [
    'another CA than the profile names',
    'stop ca-fingerprint',
    profile(({ ca }) => ({ ca: { ...ca, fingerprint: 'SHA256:AA' } })),
  ],
  [
    'a damaged CA certificate on the controller',
    'stop ca-damaged',
    (world) => Object.assign(world.input.state.ca.client ?? {}, { certificatePem: 'rubbish' }),
  ],
  [
    'a host that cannot be reached while no member answers',
    'stop unreachable pi3',
    (world) => {
      stopAll(world);
      world.input.facts = world.input.facts.filter(({ host }) => host !== 'pi3');
      world.input.unreachable = [{ host: 'pi3', reason: 'timed out', next: ['ping 10.0.31.1'] }];
    },
  ],
  [
    'a host that cannot be reached',
    'stop unreachable pi3',
    (world) => {
      world.input.facts = world.input.facts.filter(({ host }) => host !== 'pi3');
      world.input.unreachable = [{ host: 'pi3', reason: 'timed out', next: [] }];
    },
  ],
];

function loseLog(facts: HostFacts): void {
  facts.dataDirs['/var/lib/etcd/homelab'] = { path: '/var/lib/etcd/homelab', exists: true, hasWal: false, empty: true };
}

describe('preflight checks of a running cluster', () => {
  it.each(OF_A_RUNNING_CLUSTER)('report for %s: [%s]', (...each) => check(healthyWorld, each));
  it('have the texts of the file', () => checkTexts(healthyWorld, OF_A_RUNNING_CLUSTER, 'preflight-running.txt'));

  it('name the command for a change that a replay does not make', () => {
    const remedyOf = (change: (world: World) => unknown) => {
      const world = healthyWorld();
      change(world);
      return findingsOf(world).flatMap(({ remedy }) => remedy);
    };
    expect(remedyOf(on('pi2', loseLog))).toEqual(['etcd-wizard member replace homelab pi2 --address 10.0.21.1']);
    expect(
      remedyOf(
        profile(({ hosts }) => ({
          hosts: hosts.map((host) => (host.name === 'pi2' ? { ...host, address: '10.0.21.9' } : host)),
        })),
      ),
    ).toContain('etcd-wizard member update homelab');
    expect(remedyOf(profile(({ hosts }) => ({ hosts: hosts.slice(0, 2) })))).toContain(
      'etcd-wizard member remove homelab pi3',
    );
  });

  it('have hosts that exchanged their addresses updated, and replace no member', () => {
    const world = healthyWorld();
    const [one, two] = ['pi1', 'pi2'].map((name) => factsOf(world, name));
    if (one && two) [one.files, two.files] = [two.files, one.files];
    const findings = findingsOf(world).filter(({ id }) => id === 'name-changed');
    expect(findings.flatMap(({ remedy }) => remedy)).toEqual([
      expect.any(String),
      'etcd-wizard member update homelab --address pi1=10.0.21.1 --address pi2=10.0.11.1',
    ]);
  });

  it('quote the names of hosts and members in commands', () => {
    const world = healthyWorld();
    const [member] = world.input.observed?.members ?? [];
    if (member) member.name = 'x; reboot';
    const conf = factsOf(world, 'pi2').files['/etc/etcd/etcd.conf'];
    if (conf?.content) conf.content = conf.content.replace(/ETCD_NAME=.*/, "ETCD_NAME='y; reboot'");
    const remedies = findingsOf(world).flatMap(({ remedy }) => remedy);
    expect(remedies).toContain("etcd-wizard member remove homelab 'x; reboot'");
    expect(remedies).toContain("etcd-wizard member replace homelab 'y; reboot' --address 10.0.21.1 --name pi2");
  });

  it('name the profile in commands as the user gave it', () => {
    const world = healthyWorld();
    world.input.profileName = 'my profiles/home.yaml';
    loseLog(factsOf(world, 'pi2'));
    expect(findingsOf(world)[0]?.remedy).toEqual([
      "etcd-wizard member replace 'my profiles/home.yaml' pi2 --address 10.0.21.1",
    ]);
  });

  it('find no problem after a first run that ended before its first action', () => {
    const world = newWorld();
    const plan = planCluster(world.input);
    world.input.state.resolved = plan.resolved;
    expect(plan.actions.length).toBeGreaterThan(0);
    observe(world);
    expect(findingsOf(world)).toEqual([]);
  });
});

it('the command that starts the members with data fits their hosts', () => {
  const world = healthyWorld();
  for (const name of ['pi1', 'pi2', 'pi3']) stopMember(world, name);
  Object.assign(world.input.state, { resolved: undefined, bootstrappedAt: undefined });
  Object.assign(factsOf(world, 'pi1'), { dataDirs: {}, privilege: 'doas' });
  expect(findingsOf(world).map(({ id, remedy }) => [id, ...remedy.slice(1)])).toEqual([
    ['wal-unsure', 'sudo systemctl start etcd.service'],
  ]);
});

it.each([
  ['full', 2 ** 20, true],
  ['nearly full', 2 ** 28, undefined],
])('a data disk that is %s decides whether the profile is met', (_, availableBytes, isUnmet) => {
  const world = healthyWorld();
  mounted(DATA, { availableBytes })(world);
  expect(findingsOf(world).map((each) => [each.id, each.isUnmet])).toEqual([['disk-space', isUnmet]]);
});
