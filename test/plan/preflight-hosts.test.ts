/** What stands against a plan on single hosts: another etcd, packages, time services and CAs. */
import { expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { everyHost } from '../features/plans.ts';
import { newWorld, on, packageDefault, rootFile, type World } from './fixtures.ts';
import { type Case, check, checkTexts, DATA, findingsOf } from './preflight-cases.ts';

const foreign = (changes: Parameters<typeof packageDefault>[0]) =>
  on('pi1', ({ etcdProcesses }) => etcdProcesses.push(packageDefault(changes)));
const both =
  (...changes: ((world: World) => unknown)[]) =>
  (world: World) => {
    for (const change of changes) change(world);
  };
const named = ({ input }: World) => (input.takeOver = ['pi1']);
const bare = (more: Partial<HostFacts>) => on('pi1', { etcd: undefined, ...more });
const existing = { certFile: '/ca.pem' };
const shared = (more: object) => ({ ca: { source: 'existing', existing, ...more } });
const life = (validityDays: number) => ({ certificates: { validityDays } });

const CASES: Case[] = [
  ['another etcd with keys', 'stop foreign-etcd pi1', foreign({ keyCount: 5 })],
  ['another etcd whose keys are unknown', 'stop foreign-etcd pi1', foreign({ keyCount: undefined })],
  ['another etcd that may be stopped', 'warn take-over pi1', both(foreign({ keyCount: 5 }), named)],
  ['an etcd in a container', 'stop foreign-etcd pi1', foreign({ service: undefined, dataDir: undefined, keyCount: 5 })],
  [
    'files of kubeadm',
    'stop kubernetes-files pi1; note kubeadm-layout pi1,pi2,pi3',
    on('pi1', { files: { '/etc/kubernetes/pki/etcd/ca.crt': rootFile('/etc/kubernetes/pki/etcd/ca.crt', 'x') } }),
    { certificates: { directory: '/etc/kubernetes/pki' } },
  ],
  [
    'files without a log where the data goes',
    'stop left-over-data pi1',
    on('pi1', ({ dataDirs }) => (dataDirs[DATA] = { path: DATA, exists: true, hasWal: false, empty: false })),
  ],
  [
    'a program for another processor',
    'stop etcd-broken pi1',
    bare({ etcdBroken: { path: '/usr/local/bin/etcd', output: 'Exec format error' } }),
  ],
  [
    'a package of another version',
    'stop etcd-version pi1; stop etcd-version pi2,pi3',
    bare({ package: { manager: 'apt', candidate: '3.5.36-1' } }),
    { etcd: { version: '3.6.1' } },
  ],
  [
    'Alpine without a package of etcd',
    'stop no-package pi1',
    bare({ package: { manager: 'apk', none: true }, os: { id: 'alpine', versionId: '3', name: '' } }),
  ],
  ['an unknown package manager', 'stop no-package pi1', bare({ package: { manager: 'none' } as never })],
  [
    'hosts without a time service',
    'note clock-unattended pi1,pi2,pi3',
    both(
      everyHost((facts) => Object.assign(facts, { clock: { skewMs: 0, errorMs: 5 } })),
      on('pi2', (facts) => Object.assign(facts.package, { manager: 'dnf' })),
      on('pi3', { init: 'openrc', package: { manager: 'apk' } }),
    ),
  ],
  [
    'a wrong clock that no server sets',
    'stop clock-skew pi2',
    on('pi2', { clock: { skewMs: -60_000, errorMs: 5, synchronised: false, service: 'chronyd' } }),
  ],
  [
    'a wrong clock under OpenRC',
    'stop clock-skew pi2',
    on('pi2', { init: 'openrc', clock: { skewMs: 60_000, errorMs: 5, service: 'ntpd', unit: 'busybox-ntpd' } }),
  ],
  ['a CA that signs for others', 'warn shared-ca', undefined, shared({})],
  [
    'such a CA whose key is here',
    'warn shared-ca',
    undefined,
    shared({ existing: { ...existing, keyFile: '/ca-key.pem' } }),
  ],
  [
    'such a CA with reserved names',
    'note gateway-locked-out',
    undefined,
    shared({ allowedNames: { client: 'a.etcd', peer: 'b.etcd' } }),
  ],
  [
    'such a CA with a reserved name for clients alone',
    'warn shared-ca; note gateway-locked-out',
    undefined,
    shared({ allowedNames: { client: 'a.etcd' } }),
  ],
  [
    'a mount of Vault that signs for others',
    'warn shared-ca',
    undefined,
    {
      ca: {
        source: 'vault',
        vault: { address: 'https://vault.home:8200', mount: 'pki', roles: { server: 's', peer: 'p', client: 'c' } },
      },
    },
  ],
  ['certificates of 45 days', '', undefined, life(45)],
  ['certificates of 44 days', 'note renew-by-timer', undefined, life(44)],
  ['certificates of 41 days', 'note renew-by-timer', undefined, life(41)],
  ['certificates of 5 days', 'note renew-by-timer', undefined, life(5)],
];

it.each(CASES)('preflight checks report for %s: [%s]', (...each) => check(newWorld, each));
it('preflight checks of single hosts have the texts of the file', () =>
  checkTexts(newWorld, CASES, 'preflight-hosts.txt'));

it('the host to adopt is one with the etcd in use, not one with the package’s empty member', () => {
  const world = foreign({})(newWorld());
  on('pi2', { etcdProcesses: [packageDefault({ keyCount: 5 })] })(world);
  expect(findingsOf(world)[0]?.remedy[1]).toBe('etcd-wizard adopt pi@10.0.21.1');
});
