/** What users are told of hosts that differ from each other: their software, network, clock and disks. */
import { it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { NODE_CONFIG } from '../../src/runtimes/static-pod/kubelet.ts';
import { healthyWorld, newWorld, on } from './fixtures.ts';
import { DATA, etcd, mounted } from './preflight-cases.ts';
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
const OPEN = { metricsUrl: 'http://0.0.0.0:2381' };
const STACKED = { runtime: 'auto', topology: 'stacked' };
const SMALL = { cores: 1, memoryBytes: 500 * MIB };

it('a plan says what is wrong with the software of each host', () =>
  checkScenes(
    {
      'dnf has no metadata': [
        newWorld,
        bare('pi2', { manager: 'dnf' }),
        on('pi2', { os: { id: 'rocky', versionId: '9', name: 'Rocky 9' } }),
      ],
      'apt has no such package': [newWorld, bare('pi2', { manager: 'apt', none: true })],
      'such a flag in static pods': [pods(flags({ 'feature-gates': 'A=true' }, '3.5.36'))],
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
      'two hosts have one address': [fresh(hostsOf(3, {}, { address: '10.0.11.1', clientPort: 2479, peerPort: 2480 }))],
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
      'hosts far apart': [
        newWorld,
        given({ dials: [{ from: 'pi3', to: 'pi1', port: 'peer', outcome: 'refused', roundTripMs: 250.4 }] }),
      ],
      'timing that etcd refuses': [fresh(flags({ 'heartbeat-interval': 500 }))],
      'seven members': [fresh(hostsOf(7))],
      'a running cluster with a host that is silent, and one that refuses sudo': [
        healthyWorld,
        ({ input }) => input.facts.splice(1),
        given({
          unreachable: [
            { host: 'pi2', reason: '', next: ['ping 10.0.21.1'] },
            { host: 'pi3', what: 'sudo on pi3 does not let pi become root.', reason: 'It said no.', next: ['visudo'] },
          ],
        }),
      ],
    },
    'preflight-addresses.txt',
  ));

it('a plan says what is wrong with clocks and disks', () =>
  checkScenes(
    {
      'a right clock without a time server': [newWorld, on('pi2', clock(0, { synchronised: false }))],
      'the same without a known service': [newWorld, on('pi2', clock(0, { synchronised: false, service: undefined }))],
      'a member with read-only data and configuration': [
        healthyWorld,
        mounted('/etc/etcd', { readOnly: true }),
        mounted(DATA, { readOnly: true }),
      ],
      'no room on the root of a host with dnf': [
        newWorld,
        on('pi1', ({ mounts }) => mounts.pop()),
        mounted('/', { availableBytes: MIB }),
        on('pi1', { package: { manager: 'dnf' } }),
      ],
      'a renewal in static pods': [pods({}), created, allowing({ renews: 'due' }), on('pi2', { memoryCgroup: false })],
    },
    'preflight-disks.txt',
  ));
