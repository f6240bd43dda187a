/**
 * What each party may do after each event, with the files that it had and with those that it has now. The rows of a setup
 * follow each other on one cluster, and cover all pairs of `pairs.ts`. No program runs: its files are the party.
 */
import type { Cluster, Computer } from './cluster.ts';
import {
  API_SERVER,
  client,
  controlPlane,
  type Holder,
  installed,
  k3s,
  kubeadmMember,
  member,
  OWNER,
  OWNER_LOGIN,
  patroni,
} from './holders.ts';
import type { Combination } from './pairs.ts';

/** `own` is the holder's prefix, and `wider` adds /shared/. A certificate with `revoked` gets no connection. */
export type Rights = 'all' | 'wider' | 'own' | 'revoked';

export interface Case {
  /** Absent for a bystander, which covers no pair. */
  party?: Combination['party'];
  holder: Holder;
  before: Rights;
  /** For the files from before the event, and their open watches. */
  old: Rights;
  /** For the files that these holders have afterward. */
  current: [Holder, Rights][];
}

export interface Row extends Pick<Combination, 'event' | 'computer'> {
  title: string;
  /** Runs on the first computer, before the old files are copied. */
  prepare?(first: Computer, cluster: Cluster): Promise<unknown>;
  act(computer: Computer, cluster: Cluster): Promise<unknown>;
  /** The member that goes, so no watch is opened on it. */
  leaving?: string;
  /** Whether etcd's authentication is on afterward. */
  hasAuthentication: boolean;
  cases: Case[];
}

export interface Setup {
  /** The first three become the members. */
  hosts: string[];
  /** Run on the first computer once the second one has its pack. */
  connect: string[];
  rows: Row[];
}

const stays = (party: Case['party'], holder: Holder, before: Rights, after = before): Case => ({
  ...(party && { party }),
  holder,
  before,
  old: after,
  current: [[holder, after]],
});

/** @param successors get new files with the same rights */
const leaves = (party: Combination['party'], holder: Holder, before: Rights, ...successors: Holder[]): Case => ({
  party,
  holder,
  before,
  old: 'revoked',
  current: successors.map((each) => [each, before]),
});

const [LAPTOP, DESKTOP] = [client('laptop'), client('desktop')];
const PREFIXES = {
  laptop: ['/laptop/'],
  patroni: ['/service/'],
  k3s: ['/bootstrap', '/registry/'],
  [API_SERVER]: ['/registry/'],
};
const WIDER = Object.fromEntries(Object.entries(PREFIXES).map(([name, own]) => [name, [...own, '/shared/']]));

const givePassword = (first: Computer) => first.editClients({ patroni: { anonymous: true } });

const OWN_CA: Row[] = [
  {
    title: 'the first limits',
    event: 'limited',
    computer: 'first',
    prepare: givePassword,
    act: (computer) => computer.limit(PREFIXES),
    hasAuthentication: true,
    cases: [
      stays('client', LAPTOP, 'all', 'own'),
      stays('Patroni', patroni('db1'), 'all', 'own'),
      stays('program host', k3s('db1'), 'all', 'own'),
      stays('control plane', controlPlane('db2'), 'all', 'own'),
    ],
  },
  {
    title: 'a replay with a pack that is older than Patroni’s password',
    event: 'widened',
    computer: 'second',
    act: (computer) => computer.limit(WIDER),
    hasAuthentication: true,
    cases: [
      stays('limited client', LAPTOP, 'own', 'wider'),
      stays('Patroni', patroni('db1'), 'own', 'wider'),
      stays('program host', k3s('db1'), 'own', 'wider'),
      stays('control plane', controlPlane('db2'), 'own', 'wider'),
    ],
  },
  {
    title: 'certs revoke',
    event: 'replaced',
    computer: 'first',
    act: (computer) => computer.run('certs revoke homelab laptop'),
    hasAuthentication: true,
    cases: [leaves('limited client', LAPTOP, 'wider', LAPTOP)],
  },
  {
    title: 'a snapshot from before the limits and the revocation',
    event: 'restored over',
    computer: 'second',
    act: (computer, cluster) => computer.restore(cluster.snapshot),
    hasAuthentication: true,
    cases: [
      stays('client', DESKTOP, 'all'),
      stays('limited client', LAPTOP, 'wider'),
      stays('Patroni', patroni('db1'), 'wider'),
      stays('program host', k3s('db1'), 'wider'),
      stays('member', member('pi1'), 'all'),
      stays('control plane', controlPlane('db2'), 'wider'),
    ],
  },
  {
    title: 'a replay without them',
    event: 'removed',
    computer: 'second',
    act: (computer) => computer.dropFromProfile(['desktop', 'patroni', 'k3s', 'kubeadm', API_SERVER]),
    hasAuthentication: true,
    cases: [
      leaves('client', DESKTOP, 'all'),
      leaves('Patroni', patroni('db1'), 'wider'),
      leaves('program host', k3s('db1'), 'wider'),
      leaves('control plane', controlPlane('db2'), 'wider'),
    ],
  },
  {
    title: 'the last limit goes, but the owner has an etcd user',
    event: 'removed',
    computer: 'first',
    prepare: (_, cluster) => cluster.addUser(OWNER_LOGIN, OWNER.home),
    act: (computer) => computer.run('handoff remove homelab laptop'),
    hasAuthentication: true,
    cases: [leaves('limited client', LAPTOP, 'wider'), stays(undefined, OWNER, 'own')],
  },
  {
    title: 'a running member, with a client that the first computer has installed there',
    event: 'removed',
    computer: 'second',
    prepare: (first) => first.run('handoff etcdctl homelab --install --user pi --client operator'),
    act: (computer, cluster) => cluster.removeMember(computer, 'pi3'),
    leaving: 'pi3',
    hasAuthentication: true,
    cases: [leaves('member', member('pi3'), 'all'), leaves('program host', installed('pi3'), 'all', installed('pi1'))],
  },
];

const VAULT: Row[] = [
  {
    title: 'handoff remove',
    event: 'removed',
    computer: 'first',
    act: (computer) => computer.run('handoff remove homelab patroni'),
    hasAuthentication: false,
    cases: [leaves('Patroni', patroni('db1'), 'all')],
  },
  {
    title: 'certs revoke',
    event: 'replaced',
    computer: 'second',
    act: (computer) => computer.run('certs revoke homelab desktop'),
    hasAuthentication: false,
    cases: [leaves('client', DESKTOP, 'all', DESKTOP)],
  },
  {
    title: 'handoff limit',
    event: 'limited',
    computer: 'first',
    act: (computer) => computer.run('handoff limit homelab laptop --prefix /laptop/'),
    hasAuthentication: true,
    cases: [stays('client', LAPTOP, 'all', 'own')],
  },
  {
    title: 'a lost machine comes back, and its renewal is due',
    event: 'replaced',
    computer: 'first',
    async act(computer, cluster) {
      await cluster.replaceLostMember(computer, 'pi3', 'pi4');
      await cluster.bringBackToRenew('pi3');
    },
    leaving: 'pi3',
    hasAuthentication: true,
    cases: [
      {
        ...leaves('member', member('pi3'), 'all'),
        current: [
          [member('pi3'), 'revoked'],
          [member('pi4'), 'all'],
        ],
      },
      leaves('program host', k3s('pi3'), 'all', k3s('pi2')),
    ],
  },
  {
    title: 'a snapshot from before the limit and the revocations',
    event: 'restored over',
    computer: 'first',
    act: (computer, cluster) => computer.restore(cluster.snapshot),
    hasAuthentication: true,
    cases: [
      stays('limited client', LAPTOP, 'own'),
      stays('member', member('pi4'), 'all'),
      stays('control plane', controlPlane('db1'), 'all'),
    ],
  },
  {
    title: 'the last limit is lifted',
    event: 'widened',
    computer: 'second',
    act: (computer) => computer.run('handoff limit homelab laptop --all-keys'),
    hasAuthentication: false,
    cases: [stays('limited client', LAPTOP, 'own', 'all')],
  },
];

const KUBEADM_LAYOUT: Row[] = [
  {
    title: 'the first limits, with a pack that is older than Patroni’s password',
    event: 'limited',
    computer: 'second',
    prepare: givePassword,
    act: (computer) => computer.limit({ laptop: ['/laptop/', '/shared/'], patroni: PREFIXES.patroni }),
    hasAuthentication: true,
    cases: [stays('client', LAPTOP, 'all', 'wider'), stays('Patroni', patroni('db1'), 'all', 'own')],
  },
  {
    title: 'a prefix is taken away',
    event: 'limited',
    computer: 'first',
    act: (computer) => computer.run('handoff limit homelab laptop --prefix /laptop/'),
    hasAuthentication: true,
    cases: [stays('limited client', LAPTOP, 'wider', 'own')],
  },
  {
    title: 'handoff limit',
    event: 'widened',
    computer: 'first',
    act: (computer) => computer.run('handoff limit homelab laptop --prefix /laptop/ --prefix /shared/'),
    hasAuthentication: true,
    cases: [stays('limited client', LAPTOP, 'own', 'wider')],
  },
  {
    title: 'certs revoke, after the join has copied the certificate',
    event: 'replaced',
    computer: 'first',
    prepare: (_, cluster) => cluster.joinControlPlanes(),
    act: (computer) => computer.run(`certs revoke homelab ${API_SERVER}`),
    hasAuthentication: true,
    cases: [leaves('control plane', controlPlane('pi2'), 'all', controlPlane('pi1'), controlPlane('pi2'))],
  },
  {
    title: 'the host that the others have joined is reinstalled',
    event: 'replaced',
    computer: 'second',
    prepare: (_, cluster) => cluster.joinControlPlanes(),
    act: (computer, cluster) => cluster.replaceReinstalledMember(computer, 'pi1'),
    leaving: 'pi1',
    hasAuthentication: true,
    cases: [
      leaves('member', kubeadmMember('pi1'), 'all', kubeadmMember('pi1')),
      leaves('control plane', controlPlane('pi1'), 'all', controlPlane('pi2'), controlPlane('pi3')),
      leaves('Patroni', patroni('pi1'), 'own', patroni('db1')),
    ],
  },
  {
    title: 'a snapshot from before the limits and the revocations',
    event: 'restored over',
    computer: 'first',
    act: (computer, cluster) => computer.restore(cluster.snapshot),
    hasAuthentication: true,
    cases: [
      stays('limited client', LAPTOP, 'wider'),
      stays('Patroni', patroni('db1'), 'own'),
      stays('program host', k3s('db1'), 'all'),
    ],
  },
  {
    title: 'a running member that has joined the control plane',
    event: 'removed',
    computer: 'first',
    prepare: (_, cluster) => cluster.joinControlPlanes(),
    act: (computer, cluster) => cluster.removeMember(computer, 'pi3'),
    leaving: 'pi3',
    hasAuthentication: true,
    cases: [
      leaves('member', kubeadmMember('pi3'), 'all'),
      leaves('control plane', controlPlane('pi3'), 'all', controlPlane('pi1'), controlPlane('pi2')),
    ],
  },
];

export const TABLE: Record<Combination['setup'], Setup> = {
  'own CA': {
    hosts: ['pi1', 'pi2', 'pi3', 'db1', 'db2'],
    connect: ['patroni db1', 'k3s db1', 'kubeadm db1,db2'],
    rows: OWN_CA,
  },
  Vault: {
    hosts: ['pi1', 'pi2', 'pi3', 'pi4', 'db1'],
    connect: ['patroni db1', 'k3s pi2,pi3', 'kubeadm pi2,db1'],
    rows: VAULT,
  },
  'kubeadm layout': {
    hosts: ['pi1', 'pi2', 'pi3', 'db1'],
    connect: ['patroni pi1,db1', 'k3s db1', 'kubeadm pi1,pi2,pi3'],
    rows: KUBEADM_LAYOUT,
  },
};
