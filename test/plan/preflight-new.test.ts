import { it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import type { DialFact } from '../../src/plan/input.ts';
import { everyHost } from '../features/plans.ts';
import { factsOf, newWorld, on, rootFile, type World } from './fixtures.ts';
import { type Case, check, checkTexts, DATA, etcd, listens, mounted, setMount } from './preflight-cases.ts';

const inDns = { addressing: 'dns' };
const UNIT = '/etc/systemd/system/etcd.service';
const dialled =
  (from: string, to: string, port: 'client' | 'peer', outcome: DialFact['outcome']) =>
  ({ input }: World) =>
    input.dials.push({ from, to, port, outcome });
const resolves = (host: string, addresses: string[]) =>
  on(host, (facts) => (facts.resolves['etcd.az1.home'] = addresses));
const skewed = (skewMs: number) => on('pi2', ({ clock }) => (clock.skewMs = skewMs));

/** etcd comes from a package. */
const packaged = (candidate: string) => (facts: HostFacts) => {
  facts.package = { manager: 'apt', candidate };
  delete facts.etcd;
};
const openrc = { init: 'openrc' } as const;

/** Every check both ways: what it must see, and what must not alarm it. */
const OF_A_NEW_CLUSTER: Case[] = [
  ['three ready hosts', ''],
  [
    'metrics for everyone who reaches the hosts',
    'note metrics-open pi1,pi2,pi3',
    undefined,
    { etcd: { install: 'present', metricsUrl: 'http://0.0.0.0:2381' } },
  ],
  [
    'metrics for holders of a client certificate',
    '',
    undefined,
    { etcd: { install: 'present', metricsUrl: 'https://0.0.0.0:2381' } },
  ],
  ['no root rights', 'stop needs-sudo pi1', on('pi1', { privilege: 'none' })],
  ['sudo with a password', '', on('pi1', { privilege: 'sudo-password' })],
  ['OpenRC on one of the hosts', '', on('pi2', openrc)],
  ['OpenRC where the profile says systemd', 'stop init pi2', on('pi2', openrc), { runtime: 'systemd' }],
  ['systemd where the profile says OpenRC', 'stop init pi1,pi2,pi3', undefined, { runtime: 'openrc' }],
  ['another init system', 'stop init pi2', on('pi2', { init: 'other' })],
  [
    'kubeadm’s layout under OpenRC',
    'stop openrc-layout pi3; note kubeadm-layout pi1,pi2,pi3',
    on('pi3', openrc),
    { certificates: { directory: '/etc/kubernetes/pki' } },
  ],
  [
    'a flag that etcd has on the command line only',
    'stop yaml-flag pi3',
    on('pi3', openrc),
    { etcd: { extraArgs: { 'socket-reuse-port': true } } },
  ],
  [
    'a value that etcd takes in a variable and not in a configuration file',
    'stop yaml-flag pi3',
    on('pi3', openrc),
    { etcd: { extraArgs: { 'pre-vote': 'T' } } },
  ],
  [
    'one setting under both of its names',
    'stop flag-twice',
    everyHost((facts) => Object.assign(facts, etcd('3.6.14'))),
    {
      etcd: {
        install: 'present',
        extraArgs: { 'experimental-initial-corrupt-check': true, 'feature-gates': 'InitialCorruptCheck=false' },
      },
    },
  ],
  [
    'a setting and another feature',
    '',
    everyHost((facts) => Object.assign(facts, etcd('3.6.14'))),
    { etcd: { extraArgs: { 'experimental-initial-corrupt-check': true, 'feature-gates': 'LeaseCheckpoint=true' } } },
  ],
  [
    'a value of the wrong type',
    'stop flag-value',
    on('pi3', openrc),
    { etcd: { extraArgs: { 'heartbeat-interval': '100ms' } } },
  ],
  ['a 32-bit userland', 'warn 32-bit pi1', on('pi1', { packageArch: 'armhf', userlandBits: 32 })],
  [
    'no etcd though the profile expects it',
    'stop etcd-missing pi1',
    on('pi1', (facts) => delete facts.etcd),
    { etcd: { install: 'present' } },
  ],
  [
    'no etcd, also not in apt’s lists',
    'note package-lists pi1',
    on('pi1', { etcd: undefined, package: { manager: 'apt' } }),
  ],
  [
    'no etcd and another package manager',
    'stop no-package pi1',
    on('pi1', { etcd: undefined, package: { manager: 'dnf' } }),
  ],
  [
    'no etcd on Fedora before dnf has searched for it',
    'note package-lists pi1',
    on('pi1', (facts) =>
      Object.assign(facts, { etcd: undefined, os: { ...facts.os, id: 'fedora' }, package: { manager: 'dnf' } }),
    ),
  ],
  ['SELinux that only warns', '', on('pi1', { selinux: 'permissive' })],
  ['SELinux that enforces', 'note selinux pi1', on('pi1', { selinux: 'enforcing' })],
  ['another version than wanted', 'stop etcd-version pi1,pi2,pi3', undefined, { etcd: { version: '3.6.1' } }],
  ['the version that is wanted', '', undefined, { etcd: { version: '3.5.36' } }],
  [
    'an installed etcd with known faults',
    'warn package-release pi1,pi2,pi3',
    everyHost((facts) => Object.assign(facts, etcd('3.5.16'))),
  ],
  ['versions one minor apart', 'warn package-release pi1; warn version-mix pi1,pi2,pi3', on('pi1', etcd('3.4.23'))],
  ['versions two minors apart', 'stop version-mix pi1,pi2,pi3; warn package-release pi1', on('pi1', etcd('3.3.25'))],
  [
    'a flag that this etcd does not have',
    'stop unknown-flag pi1,pi2,pi3',
    undefined,
    { etcd: { extraArgs: { 'feature-gates': 'X=true' } } },
  ],
  [
    'a flag that it has',
    '',
    undefined,
    { etcd: { extraArgs: { 'heartbeat-interval': 250, 'election-timeout': 2500 } } },
  ],
  ['a clock hours behind', 'stop clock-skew pi2', skewed(-11_520_000)],
  ['a clock 31 s ahead', 'stop clock-skew pi2', skewed(31_000)],
  [
    'a clock 31 s ahead by an uncertain measure',
    'warn clock-drift pi2',
    on('pi2', { clock: { skewMs: 31_000, errorMs: 2000, service: 'chronyd' } }),
  ],
  ['a clock half a second off', '', skewed(500)],
  ['a controller with a wrong clock', 'stop clock-skew pi1,pi2,pi3', everyHost(({ clock }) => (clock.skewMs = 90_000))],
  [
    'a controller whose clock alone differs from one synchronised host',
    'stop clock-skew pi1; note one-member',
    on('pi1', ({ clock }) => (clock.skewMs = 40_000)),
    { hosts: [{ name: 'pi1', address: '10.0.11.1' }] },
  ],
  ['a controller that is a few seconds off', '', everyHost(({ clock }) => (clock.skewMs = 5000))],
  [
    'a clock that has not been set yet',
    'warn clock-unsynchronised pi3',
    on('pi3', ({ clock }) => (clock.synchronised = false)),
  ],
  ['a clock that nothing sets', 'note clock-unattended pi3', on('pi3', { clock: { skewMs: 0, errorMs: 5 } })],
  [
    'an address that the host does not have',
    'stop address-missing pi1',
    on('pi1', { addresses: [{ interface: 'eth0', address: '192.168.1.7', dynamic: true }] }),
  ],
  [
    'a leased address',
    'warn address-leased pi1',
    on('pi1', (facts) => {
      for (const each of facts.addresses) each.dynamic = each.interface === 'eth0';
    }),
  ],
  [
    'another address that is leased',
    '',
    on('pi1', (facts) => facts.addresses.push({ interface: 'wlan0', address: '192.168.1.7', dynamic: true })),
  ],
  [
    'an IPv6 address written in another way',
    'note one-member',
    on('pi1', { addresses: [{ interface: 'eth0', address: 'fd00:0:0::0:11', dynamic: false }] }),
    { hosts: [{ name: 'pi1', address: 'fd00::11' }] },
  ],
  ['a cloned machine', 'warn duplicate-machine-id pi1,pi2', on('pi2', { machineId: readyFactsId() })],
  [
    'three cloned machines',
    'warn duplicate-machine-id pi1,pi2,pi3',
    everyHost((facts) => (facts.machineId = readyFactsId())),
  ],
  [
    'two pairs of cloned machines',
    'warn duplicate-machine-id pi1,pi3; warn duplicate-machine-id pi2,pi4',
    (world) => {
      factsOf(world, 'pi3').machineId = factsOf(world, 'pi1').machineId;
      factsOf(world, 'pi4').machineId = factsOf(world, 'pi2').machineId;
    },
    { hosts: [1, 2, 3, 4, 5].map((number) => ({ name: `pi${number}`, address: `10.0.11.${number}` })) },
  ],
  [
    'a copy of an SD card',
    'warn duplicate-machine-id pi1,pi2',
    on('pi2', { machineId: readyFactsId(), hostname: 'pi1' }),
  ],
  [
    'one machine twice',
    'stop same-machine pi1,pi2',
    (world) => {
      const [one, two] = [factsOf(world, 'pi1'), factsOf(world, 'pi2')];
      one.addresses.push(...two.addresses);
      Object.assign(two, { machineId: one.machineId, hostname: one.hostname, addresses: one.addresses });
    },
  ],
  ['names that resolve', '', undefined, inDns],
  ['a name unknown to one host', 'stop name-unresolved pi2', resolves('pi2', []), inDns],
  ['a name that resolves to another address', 'stop name-elsewhere pi2', resolves('pi2', ['10.0.99.9']), inDns],
  [
    'a name that resolves to another address as well',
    'stop name-elsewhere pi2',
    resolves('pi2', ['10.0.11.1', '10.0.99.9']),
    inDns,
  ],
  ['Debian’s 127.0.1.1', 'stop name-loopback pi1', resolves('pi1', ['127.0.1.1']), inDns],
  [
    'a name with a second address of the same host',
    '',
    (world) => {
      factsOf(world, 'pi1').addresses.push({ interface: 'eth0', address: 'fd00::1', dynamic: false });
      factsOf(world, 'pi2').resolves['etcd.az1.home'] = ['10.0.11.1', 'fd00::1'];
    },
    inDns,
  ],
  ['an unknown name while members advertise addresses', 'warn name-unresolved pi2', resolves('pi2', [])],
  [
    'names in .local',
    'warn mdns-name pi1; note one-member',
    undefined,
    { ...inDns, hosts: [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['pi1.local'] }] },
  ],
  [
    'names in .local that no member dials',
    'note one-member',
    undefined,
    { addressing: 'ip', hosts: [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['pi1.local'] }] },
  ],
  ['a port that is taken', 'stop port-in-use pi1', listens(2379, '0.0.0.0', 'consul', 7)],
  ['a metrics port that is taken on loopback', 'stop port-in-use pi1', listens(2381, '127.0.0.1', 'x', 7)],
  ['the same port at another address', '', listens(2380, '192.168.1.7', 'x', 7)],
  ['a port that is filtered', 'stop blocked pi1,pi2', dialled('pi1', 'pi2', 'peer', 'timeout')],
  [
    'a port that is filtered, by firewalld',
    'stop blocked pi1,pi2',
    (world) => {
      factsOf(world, 'pi2').firewall = 'firewalld';
      world.input.dials.push({ from: 'pi1', to: 'pi2', port: 'peer', outcome: 'unreachable' });
    },
  ],
  ['a port that is refused', '', dialled('pi1', 'pi2', 'peer', 'refused')],
  ['forbidden SSH forwarding', 'note dial-unchecked pi1', dialled('pi1', 'pi2', 'peer', 'unchecked')],
  ['no route from the controller', 'note controller-no-route pi2', dialled('controller', 'pi2', 'client', 'timeout')],
  ['data in memory', 'stop volatile-data pi1', mounted(DATA, { fsType: 'tmpfs' })],
  ['data on an overlay', 'warn volatile-data pi1', mounted(DATA, { fsType: 'overlay' })],
  ['a root on an overlay, data on a disk', 'warn volatile-root pi1', mounted('/', { fsType: 'overlay' })],
  [
    'a system that became read-only',
    'stop read-only pi1',
    on('pi1', (facts) => {
      for (const path of ['/etc/etcd', '/var/lib/etcd/homelab']) setMount(facts, path, { readOnly: true });
    }),
  ],
  [
    'a package for a read-only /usr',
    'stop read-only pi1; warn package-release pi1',
    on('pi1', (facts) => {
      packaged('3.5.16-4')(facts);
      addReadOnly(facts, '/usr');
    }),
  ],
  ['a package with known faults', 'warn package-release pi1,pi2,pi3', everyHost(packaged('3.5.16-4'))],
  [
    'an end-of-life package after a failed download',
    'warn package-release pi1,pi2,pi3',
    (world) => {
      everyHost(packaged('3.4.23-4'))(world);
      world.input.downloadProblem = 'The download server did not respond.';
    },
  ],
  ['a package without known faults', '', everyHost(packaged('3.5.36-1'))],
  ['etcd in a read-only /usr', '', on('pi1', (facts) => addReadOnly(facts, '/usr'))],
  [
    'a distribution without an etcd package',
    'stop no-package pi1',
    on('pi1', (facts) => {
      facts.package = { manager: 'apk', none: true };
      delete facts.etcd;
    }),
  ],
  ['little disk space', 'warn disk-space pi1', mounted(DATA, { availableBytes: 2 ** 30 })],
  ['hardly any disk space', 'stop disk-space pi1', mounted(DATA, { availableBytes: 2 ** 20 })],
  ['a full system disk', 'stop disk-full pi1', mounted('/etc/etcd', { availableBytes: 4096 })],
  ['data without configuration', 'stop left-over-data pi1', on('pi1', (facts) => addData(facts, true))],
  ['an empty data directory', '', on('pi1', (facts) => addData(facts, false))],
  [
    'data without configuration on a host named with --take-over',
    'warn left-over-data pi1',
    (world) => {
      addData(factsOf(world, 'pi1'), true);
      world.input.takeOver = ['pi1'];
    },
  ],
  [
    'an unreadable data directory',
    'stop unreadable pi1; stop left-over-data pi1',
    on('pi1', ({ dataDirs }) => {
      dataDirs[DATA] = { path: DATA, exists: true, hasWal: false, empty: false, unreadable: true };
    }),
  ],
  [
    'certificates of another installation',
    'warn files-replaced pi1',
    on('pi1', { files: { '/etc/etcd/ssl/ca.pem': rootFile('/etc/etcd/ssl/ca.pem', 'x') } }),
  ],
  [
    'a masked unit',
    '',
    on('pi1', { files: { [UNIT]: rootFile(UNIT, undefined, { kind: 'link', target: '/dev/null' }) } }),
  ],
  [
    'two members',
    'note even-members',
    undefined,
    { hosts: [1, 2].map((n) => ({ name: `pi${n}`, address: `10.0.${n}1.1` })) },
  ],
  ['one member', 'note one-member', undefined, { hosts: [{ name: 'pi1', address: '10.0.11.1' }] }],
  ['the previous release', 'warn previous-release', ({ input }) => (input.fallbackRelease = '3.6.17')],
  ['a missing CA that the profile names', 'stop ca-missing', undefined, { ca: { fingerprint: 'SHA256:AA:BB' } }],
  [
    'a missing CA for clients and peers',
    'stop ca-missing',
    undefined,
    { ca: { fingerprint: 'SHA256:AA:BB', peers: 'same' } },
  ],
];

function readyFactsId(): string {
  return factsOf(newWorld(), 'pi1').machineId ?? '';
}

function addReadOnly(facts: HostFacts, path: string): void {
  facts.mounts.push({
    path,
    fsType: 'ext4',
    source: '/dev/sda1',
    availableBytes: 2 ** 33,
    sizeBytes: 2 ** 34,
    readOnly: true,
  });
}

function addData(facts: HostFacts, hasWal: boolean): void {
  facts.dataDirs['/var/lib/etcd/homelab'] = { path: '/var/lib/etcd/homelab', exists: true, hasWal, empty: !hasWal };
}

it.each(OF_A_NEW_CLUSTER)('preflight checks of a new cluster report for %s: [%s]', (...each) => check(newWorld, each));
it('preflight checks of a new cluster have the texts of the file', () =>
  checkTexts(newWorld, OF_A_NEW_CLUSTER, 'preflight-new.txt'));
