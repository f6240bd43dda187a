/** What users are told of hosts that differ from each other: their software, network, clock and disks. */
import { it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import { healthyWorld, newWorld, on } from './fixtures.ts';
import { DATA, etcd, listens, mounted } from './preflight-cases.ts';
import {
  allowing,
  checkScenes,
  created,
  edited,
  everywhere,
  file,
  fresh,
  given,
  gone,
  hostsOf,
  pods,
  running,
} from './scenes.ts';
import { SOCKET } from './worlds.ts';

const MIB = 2 ** 20;
const bare = (host: string, facts: HostFacts['package']) => on(host, { etcd: undefined, package: facts });
const flags = (extraArgs: object, version?: string) => ({ etcd: { extraArgs, version } });
const all = (more: Partial<HostFacts>) => everywhere((facts) => Object.assign(facts, more));
const clock = (skewMs: number, more = {}) => ({ clock: { skewMs, errorMs: 5, service: 'chronyd', ...more } });
const address = (each: string) => ({ interface: 'eth1', address: each, dynamic: false });
const resolves = (host: string, name: string, ...found: string[]) =>
  on(host, (facts) => Object.assign(facts.resolves, { [name]: found }));
const OPEN = { metricsUrl: 'http://0.0.0.0:2381' };
const STACKED = { runtime: 'auto', topology: 'stacked' };
const SMALL = { cores: 1, memoryBytes: 500 * MIB };

it('a plan says what is wrong with the software of each host', () =>
  checkScenes(
    {
      'two hosts have another version, and two would get it': [
        fresh({ ...hostsOf(5), etcd: { version: '3.6.17' } }),
        bare('pi3', { manager: 'apt', candidate: '3.5.36-1' }),
        bare('pi4', { manager: 'apt', candidate: '3.5.36-1' }),
        on('pi5', etcd('3.6.16')),
      ],
      'dnf has no metadata': [
        newWorld,
        bare('pi2', { manager: 'dnf' }),
        on('pi2', { os: { id: 'rocky', versionId: '9', name: 'Rocky 9' } }),
      ],
      'apt has no such package': [newWorld, bare('pi2', { manager: 'apt', none: true })],
      'a broken etcd beside static pods': [pods({}), on('pi1', { etcdBroken: { path: '/usr/bin/etcd', output: 'x' } })],
      'a flag that the version lacks': [fresh(flags({ 'feature-gates': 'A=true' }))],
      'such a flag in static pods': [pods(flags({ 'feature-gates': 'A=true' }, '3.5.36'))],
      'a flag with a wrong value': [fresh(flags({ 'snapshot-count': 'many' }))],
      'a flag under both its names': [
        fresh(flags({ 'experimental-compact-hash-check-time': '1m', 'compact-hash-check-time': '1m' })),
        all(etcd('3.6.17')),
      ],
      'a flag that has no key in the file of OpenRC': [
        fresh(flags({ 'socket-reuse-port': true })),
        on('pi2', { init: 'openrc' }),
      ],
      'kubeadm’s layout under OpenRC': [
        fresh({ certificates: { directory: '/etc/kubernetes/pki' } }),
        on('pi2', { init: 'openrc' }),
      ],
      'a reserved name with etcd 3.3': [fresh({ ca: { allowedNames: { peer: 'a.etcd' } } }), all(etcd('3.3.25'))],
      'static pods with an installation, and without a version': [pods({ etcd: { install: 'package' } })],
      'one host lacks the kubelet, one a runtime and one systemd': [
        pods({}),
        on('pi1', { kubelet: undefined }),
        gone('pi2', SOCKET),
        on('pi2', { package: { manager: 'dnf' } }),
        on('pi3', { init: 'other', kubelet: undefined }),
      ],
      'a small host of a control plane without the kubelet': [
        pods(STACKED),
        on('pi1', { kubelet: undefined, ...SMALL }),
      ],
      'kubelets of a Kubernetes that read other folders': [
        pods({}),
        file('pi1', NODE_CONFIG, 'staticPodPath: /srv/pods\n'),
        file('pi2', NODE_CONFIG),
      ],
      'no memory cgroup for static pods': [pods({}), on('pi2', { memoryCgroup: false })],
      'no memory cgroup for K3s': [fresh({ consumers: ['k3s'] }), on('pi2', { memoryCgroup: false })],
      'no memory cgroup, and no need of it': [newWorld, on('pi2', { memoryCgroup: false })],
      'versions at the limits of kubeadm': [
        fresh({ consumers: ['kubeadm'] }),
        on('pi1', etcd('3.5.11')),
        on('pi2', etcd('3.5.24')),
      ],
      'static pods below its minimum': [pods({ ...STACKED, etcd: { version: '3.5.10' } })],
      'a package with faults for a new cluster': [newWorld, bare('pi2', { manager: 'apt', candidate: '3.5.16-4' })],
      'such a package in a running one': [healthyWorld, bare('pi2', { manager: 'apt', candidate: '3.5.16-4' })],
      'snapshots with etcd 3.6.0, on hosts with and without etcdutl': [
        running({ snapshots: {} }),
        all(etcd('3.6.0')),
        on('pi2', { etcdutl: true }),
      ],
      'snapshots in static pods of 3.6': [pods({ snapshots: {}, etcd: { version: '3.6.17' } })],
      'SELinux, small hosts and an SD card': [
        newWorld,
        on('pi2', { selinux: 'enforcing', ...SMALL }),
        on('pi3', { memoryBytes: 600 * MIB }),
        mounted(DATA, { sdCard: true }),
      ],
    },
    'preflight-software.txt',
  ));

it('a plan says what is wrong with addresses, names and ports', () =>
  checkScenes(
    {
      'one host has other addresses, and one has none': [
        newWorld,
        on('pi1', { addresses: ['127.0.0.1', 'fe80::1', '10.0.0.7'].map(address) }),
        on('pi2', { addresses: [address('::1')] }),
      ],
      'two hosts have one address': [fresh(hostsOf(3, {}, { address: '10.0.11.1', clientPort: 2479, peerPort: 2480 }))],
      'a machine twice, and its clone': [
        newWorld,
        all({ machineId: 'a' }),
        on('pi2', { hostname: 'pi1' }),
        ...['pi1', 'pi2'].map((host) => on(host, { addresses: [address('10.0.11.1'), address('10.0.21.1')] })),
      ],
      'the port for peers is taken': [newWorld, listens(2380, '0.0.0.0', 'nginx', 77)],
      'an etcd that is not visible listens': [
        newWorld,
        on('pi1', ({ listeners }) => listeners.push({ port: 2379, address: '*', process: 'etcd' })),
      ],
      'listeners without a process id beside running members': [
        healthyWorld,
        on('pi1', ({ listeners }) => listeners.push({ port: 2379, address: '*', process: 'etcd' })),
        on('pi2', ({ listeners }) => listeners.push({ port: 2379, address: '*', process: 'nginx' })),
      ],
      'metrics are opened on a second host': [running(hostsOf(3, OPEN)), edited(hostsOf(3, OPEN, OPEN))],
      'firewalld, a host that cannot dial, and no route from here': [
        newWorld,
        on('pi2', { firewall: 'firewalld' }),
        given({
          dials: [
            { from: 'pi1', to: 'pi2', port: 'peer', outcome: 'unreachable' },
            { from: 'pi3', to: 'pi1', port: 'peer', outcome: 'unchecked' },
            { from: 'controller', to: 'pi3', port: 'client', outcome: 'timeout' },
          ],
        }),
      ],
      'hosts far apart': [
        newWorld,
        given({ dials: [{ from: 'pi3', to: 'pi1', port: 'peer', outcome: 'refused', roundTripMs: 250.4 }] }),
      ],
      'timing that etcd refuses': [fresh(flags({ 'heartbeat-interval': 500 }))],
      'two members': [fresh(hostsOf(2))],
      'six members': [fresh(hostsOf(6))],
      'seven members': [fresh(hostsOf(7))],
      'eight members': [fresh(hostsOf(8))],
      'nine members': [fresh(hostsOf(9))],
      'advertised names that are unknown or wrong': [
        fresh({ addressing: 'dns' }),
        resolves('pi2', 'etcd.az1.home'),
        resolves('pi2', 'etcd.az2.home', '127.0.1.1'),
        resolves('pi3', 'etcd.az2.home', '127.0.1.1'),
      ],
      'other names that are unknown or wrong': [
        newWorld,
        resolves('pi2', 'etcd.az1.home'),
        resolves('pi3', 'etcd.az3.home', '10.9.9.9'),
      ],
      'a name in .local': [
        fresh({
          addressing: 'dns',
          ...hostsOf(3, ...['A.LOCAL', 'b.home', 'c.home'].map((name) => ({ dnsNames: [name] }))),
        }),
      ],
      'members dial from other addresses': [
        newWorld,
        on('pi2', { sources: { '10.0.11.1': '10.0.0.2', '10.0.31.1': '10.0.0.3' } }),
        on('pi3', { sources: { '10.0.11.1': '10.0.0.2' } }),
      ],
      'a name in the profile, or one in the present certificate, covers that address': [
        healthyWorld,
        on('pi2', { sources: { '10.0.11.1': '10.0.0.2', '10.0.31.1': '10.0.0.2' } }),
        on('pi1', { reverse: { '10.0.0.2': ['etcd.az2.home'] } }),
        on('pi3', { reverse: { '10.0.0.2': ['new.home'] } }),
        edited(hostsOf(3, {}, { dnsNames: ['new.home'] })),
        everywhere((facts) => Object.assign(facts.resolves, { 'new.home': ['10.0.21.1'] })),
      ],
      'a running cluster with a host that is silent, and one that refuses sudo': [
        healthyWorld,
        ({ input }) => input.facts.splice(1),
        given({
          unreachable: [
            { host: 'pi2', reason: '', next: ['ping 10.0.21.1'] },
            { host: 'pi3', what: 'sudo on pi3 does not make pi root.', reason: 'It said no.', next: ['visudo'] },
          ],
        }),
      ],
    },
    'preflight-addresses.txt',
  ));

it('a plan says what is wrong with clocks and disks', () =>
  checkScenes(
    {
      'this machine is behind hosts, of which one has a time server': [
        newWorld,
        all(clock(60_000)),
        on('pi2', clock(60_000, { synchronised: true })),
      ],
      'this machine is ahead of hosts without one': [newWorld, all(clock(-60_000))],
      'a right clock without a time server': [newWorld, on('pi2', clock(0, { synchronised: false }))],
      'the same without a known service': [
        healthyWorld,
        on('pi2', clock(0, { synchronised: false, service: undefined })),
      ],
      'no time service, and an unknown package manager': [
        newWorld,
        on('pi2', { ...clock(0, { service: undefined }), package: { manager: 'none' } }),
      ],
      'data in memory': [newWorld, mounted(DATA, { fsType: 'tmpfs' })],
      'data on an overlay': [newWorld, mounted(DATA, { fsType: 'overlay' })],
      'a root on an overlay': [newWorld, mounted('/', { fsType: 'overlay' })],
      'a new host whose configuration is read-only': [newWorld, mounted('/etc/etcd', { readOnly: true })],
      'a member with read-only data and configuration': [
        healthyWorld,
        mounted('/etc/etcd', { readOnly: true }),
        mounted(DATA, { readOnly: true }),
      ],
      'a read-only configuration while another host gets files': [
        healthyWorld,
        mounted('/etc/etcd', { readOnly: true }),
        gone('pi2', '/etc/etcd/ssl/peer.pem'),
      ],
      'while that host gets files': [
        healthyWorld,
        mounted('/etc/etcd', { readOnly: true }),
        gone('pi1', '/etc/etcd/ssl/peer.pem'),
        on('pi2', { packageArch: 'armhf' }),
      ],
      'no room for the configuration': [newWorld, mounted('/etc/etcd', { availableBytes: MIB })],
      'no room on the root': [newWorld, on('pi1', ({ mounts }) => mounts.pop()), mounted('/', { availableBytes: MIB })],
      'no room on the root of a host with dnf': [
        newWorld,
        on('pi1', ({ mounts }) => mounts.pop()),
        mounted('/', { availableBytes: MIB }),
        on('pi1', { package: { manager: 'dnf' } }),
      ],
      'little room for the data': [newWorld, mounted(DATA, { availableBytes: 1024 * MIB })],
      'a renewal in static pods': [pods({}), created, allowing({ renews: 'due' }), on('pi2', { memoryCgroup: false })],
    },
    'preflight-disks.txt',
  ));
