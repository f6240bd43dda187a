import type { MemberEvidence } from '../../../../src/doctor/evidence.ts';
import { type Break, down, redial, relist, set } from '../break.ts';
import { all, assign, itObserves, log } from './measured.ts';

const peer = (number: number): string => `https://10.0.20.1${number}:2380`;
const list = (...numbers: number[]): string => numbers.map((each) => `pi${each}=${peer(each)}`).join(',');

type Name = 'pi1' | 'pi2' | 'pi3';
/** Stopped, and with an empty data directory. */
const empty =
  (...names: Name[]): Break =>
  (bench) => {
    for (const name of names) {
      down(bench.evidence, bench[name]);
      assign(bench[name].dataDir, { hasWal: false });
      delete bench[name].memberList;
    }
  };
const stopPi3: Break = ({ evidence, pi3 }) => {
  down(evidence, pi3);
  delete pi3.memberList;
};
const unlistPi3 = (...members: MemberEvidence[]): void => {
  for (const member of members) member.memberList = member.memberList?.filter(({ name }) => name !== 'pi3');
};
const otherToken: Break = ({ pi3 }) => set(pi3, 'initial-cluster-token', 'work');
const allUnhealthy: Break = ({ evidence }) => {
  for (const { sample } of evidence.members) assign(sample, { healthy: false });
};
const notAsked: Break = ({ evidence }) => {
  for (const member of evidence.members) delete member.sample;
};

itObserves('membership', [
  [
    'cluster-id-mismatch',
    ({ pi3 }) => assign(pi3.sample, { clusterId: '194' }),
    [
      ['reports an ID in the data of one member'],
      ['reports no data directory that is empty', ({ pi3 }) => assign(pi3.dataDir, { hasWal: false })],
      [
        'reports the ID of the peer port first',
        ({ evidence }) => redial(evidence, { to: 'pi3', port: 'peer' }, { etcd: { clusterId: 'ff' } }),
      ],
      [
        'reports two healthy clusters',
        ({ pi1, pi2, pi3 }) => {
          pi3.memberList = pi3.memberList?.slice(2);
          unlistPi3(pi1, pi2);
        },
      ],
    ],
  ],
  [
    'cluster-id-mismatch',
    empty('pi1', 'pi2', 'pi3'),
    [
      ['ignores members that start alike'],
      ['reports another token', otherToken],
      [
        'ignores the token of a member that joins',
        all(otherToken, ({ pi3 }) => set(pi3, 'initial-cluster-state', 'existing')),
      ],
      ['ignores another order of the list', ({ pi3 }) => set(pi3, 'initial-cluster', list(3, 1, 2))],
      ['reports another list', ({ pi3 }) => set(pi3, 'initial-cluster', list(1, 3))],
    ],
  ],
  [
    'cluster-id-mismatch',
    otherToken,
    [
      ['ignores another token after the first start', ({ evidence }) => log(evidence, 'pi1', 'ready to serve')],
      [
        'reports that token if a log has the mismatch',
        ({ evidence }) => log(evidence, 'pi1', 'request cluster ID mismatch'),
      ],
    ],
  ],
  [
    'cluster-id-mismatch',
    all(empty('pi1', 'pi2'), stopPi3),
    [
      ['reports old data beside two new members'],
      [
        'reports it with lists of two',
        ({ pi1, pi2 }) => {
          for (const member of [pi1, pi2]) set(member, 'initial-cluster', list(1, 2));
        },
      ],
      ['ignores data of a member whose settings are unknown', ({ pi3 }) => assign(pi3, { settings: [] })],
      [
        'ignores members without a list',
        ({ pi1, pi2 }) => {
          for (const member of [pi1, pi2]) set(member, 'initial-cluster', '');
        },
      ],
    ],
  ],
  ['cluster-id-mismatch', empty('pi1', 'pi2'), [['ignores two members that lost the data of the same cluster']]],
  [
    'no-existing-cluster',
    all(empty('pi3'), ({ pi3 }) => set(pi3, 'initial-cluster-state', 'existing')),
    [
      ['ignores a cluster that runs'],
      [
        'reports the stopped members',
        ({ evidence, pi1, pi2 }) => {
          for (const member of [pi1, pi2]) down(evidence, member);
        },
      ],
    ],
  ],
  [
    'initial-cluster-mismatch',
    all(empty('pi3'), ({ pi3 }) => set(pi3, 'initial-advertise-peer-urls', `https://10.0.30.3:2380,${peer(3)}`)),
    [
      ['reports a peer URL that the list lacks'],
      [
        'ignores two peer URLs in another order',
        ({ pi3 }) => set(pi3, 'initial-cluster', `${list(1, 2, 3)},pi3=https://10.0.30.3:2380`),
      ],
    ],
  ],
  [
    'member-not-added',
    all(empty('pi3'), ({ pi3 }) => set(pi3, 'initial-cluster-state', 'existing')),
    [
      ['ignores a member that was added'],
      [
        'ignores one that is listed by its URL alone',
        ({ evidence, pi3 }) => {
          relist(evidence, 'pi3', { name: '', clientUrls: [] });
          delete pi3.peerUrl;
          delete pi3.sample;
        },
      ],
      ['ignores one without a list', ({ pi3 }) => set(pi3, 'initial-cluster', '')],
      ['reports one that lists only itself', ({ pi3 }) => set(pi3, 'initial-cluster', list(3))],
      [
        'reports one that the cluster does not list, by its --name',
        ({ pi1, pi2, pi3 }) => {
          unlistPi3(pi1, pi2);
          pi3.name = 'third';
        },
      ],
      [
        'ignores one without a peer URL',
        ({ pi1, pi2, pi3 }) => {
          unlistPi3(pi1, pi2);
          set(pi3, 'initial-advertise-peer-urls', '');
        },
      ],
    ],
  ],
  [
    'member-removed',
    all(stopPi3, ({ pi1, pi2 }) => unlistPi3(pi1, pi2)),
    [
      ['reports data of a member that is not listed'],
      ['reports it by the first member that has a list', ({ pi1 }) => void delete pi1.memberList],
      ['reports it by the first member that has a cluster ID', ({ pi1 }) => void delete pi1.sample?.clusterId],
      ['reports it without --initial-cluster', ({ pi3 }) => set(pi3, 'initial-cluster', '')],
      ['ignores a member without data', ({ pi3 }) => assign(pi3.dataDir, { hasWal: false })],
      ['ignores a member that began alone', ({ pi3 }) => set(pi3, 'initial-cluster', list(3))],
      ['ignores a member with another cluster ID', ({ pi3 }) => assign(pi3.sample, { clusterId: '194' })],
    ],
  ],
  [
    'cluster-split',
    ({ pi3 }) => assign(pi3, { memberList: pi3.memberList?.slice(2) }),
    [
      ['reports a member that dropped the others'],
      ['reports its flag', ({ pi3 }) => set(pi3, 'force-new-cluster', 'true')],
      ['reports only those whose list is known', ({ pi1 }) => void delete pi1.memberList],
      ['ignores one that is not healthy', ({ pi3 }) => assign(pi3.sample, { healthy: false })],
    ],
  ],
  [
    'peer-url-not-registered',
    ({ evidence }) => relist(evidence, 'pi3', { peerUrls: [peer(9)] }),
    [
      ['reports an address that the member has left'],
      [
        'reports it beside an entry that is no URL',
        ({ evidence }) => relist(evidence, 'pi3', { peerUrls: ['?', peer(9)] }),
      ],
      [
        'reports it if the member listens at all of its addresses',
        ({ pi3 }) => set(pi3, 'listen-peer-urls', 'https://0.0.0.0:2380'),
      ],
      [
        'ignores that if one of them is listed',
        ({ pi3 }) => {
          set(pi3, 'listen-peer-urls', 'https://0.0.0.0:2380');
          pi3.addresses = ['10.0.20.19'];
        },
      ],
      [
        'ignores that if they are not known',
        ({ pi3 }) => {
          set(pi3, 'listen-peer-urls', 'https://0.0.0.0:2380');
          pi3.addresses = [];
        },
      ],
      ['ignores a name', ({ evidence }) => relist(evidence, 'pi3', { peerUrls: ['https://old.lan:2380'] })],
      ['ignores an address that the member advertises', ({ pi3 }) => set(pi3, 'initial-advertise-peer-urls', peer(9))],
      ['ignores a cluster without a healthy member', allUnhealthy],
      ['ignores a member whose data is not known', ({ pi3 }) => void delete pi3.dataDir],
      ['ignores a member whose listener is not known', ({ pi3 }) => set(pi3, 'listen-peer-urls', '')],
    ],
  ],
  [
    'member-not-started',
    ({ evidence }) => relist(evidence, 'pi3', { name: '', clientUrls: [] }),
    [
      ['ignores it in a healthy cluster'],
      ['reports it without a healthy member', allUnhealthy],
      ['ignores a learner', all(allUnhealthy, ({ evidence }) => relist(evidence, '', { isLearner: true }))],
      ['ignores one of three if no member was asked', notAsked],
      [
        'reports two of three if no member was asked',
        all(notAsked, ({ evidence }) => relist(evidence, 'pi2', { name: '' })),
      ],
    ],
  ],
  [
    'version-incompatible',
    ({ pi2 }) => assign(pi2.process, { version: '3.3.27' }),
    [
      ['reports the oldest member, wherever it stands'],
      ['reports the newest one of three releases', ({ pi1 }) => assign(pi1.process, { version: '3.4.30' })],
      [
        'reports a version that only a sample has',
        ({ pi2 }) => {
          delete pi2.process;
          assign(pi2.sample, { version: '3.3.27' });
        },
      ],
    ],
  ],
  [
    'learner',
    ({ pi3 }) => assign(pi3.sample, { isLearner: true }),
    [
      ['ignores one beside voting endpoints', ({ evidence }) => assign(evidence, { door: 'endpoints' })],
      ['reports one that is not healthy', ({ pi3 }) => assign(pi3.sample, { healthy: false })],
      ['reports the only endpoint', ({ evidence, pi3 }) => assign(evidence, { door: 'endpoints', members: [pi3] })],
      ['ignores the only member of a profile', ({ evidence, pi3 }) => assign(evidence, { members: [pi3] })],
    ],
  ],
]);
