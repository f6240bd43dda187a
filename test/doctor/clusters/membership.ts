/** Inspected clusters: the member list. */
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { type Break, down, getSettingValue, relist, set } from './break.ts';
import { all, assign, type ClusterCase, hasPart, logs, onTwoMembers, WITHOUT_SSH } from './changes.ts';
import { MEMBERS } from './healthy.ts';

/** No member has been started yet, and pi3 is at fault. */
const beforeFirstStart =
  (change: (pi3: MemberEvidence, evidence: Evidence) => void): Break =>
  ({ evidence, pi3 }) => {
    for (const member of evidence.members) {
      assign(member.dataDir, { hasWal: false });
      down(evidence, member, 1);
      delete member.memberList;
    }
    change(pi3, evidence);
  };
/** pi3 has no data and joins the others, which run. */
const joinsAs =
  (state: string, change: (evidence: Evidence) => void): Break =>
  ({ evidence, pi3 }) => {
    change(evidence);
    assign(pi3.dataDir, { hasWal: false });
    down(evidence, pi3, 1);
    delete pi3.memberList;
    set(pi3, 'initial-cluster-state', state);
  };
const withoutPi3 = ({ members }: Evidence) => {
  for (const each of members) each.memberList = (each.memberList ?? []).filter(({ name }) => name !== 'pi3');
};
const forcesNewCluster =
  (...stoppedNames: string[]): Break =>
  ({ evidence, pi3 }) => {
    set(pi3, 'force-new-cluster', 'true');
    pi3.memberList = pi3.memberList?.filter(({ name }) => name === 'pi3') ?? [];
    for (const member of evidence.members.filter(({ name }) => stoppedNames.includes(name))) {
      down(evidence, member, 0);
      delete member.memberList;
    }
  };
const forgetsOthers: Break = ({ pi2 }) => {
  pi2.memberList = (pi2.memberList ?? []).filter(({ name }) => name === 'pi2');
};
const listOf = (...last: number[]): string =>
  MEMBERS.map((name, index) => `${name}=https://10.0.20.${last[index]}:2380`).join(',');
const peer = (number: number): string => `https://10.0.20.1${number}:2380`;
/** Stopped, and with an empty data directory. */
const emptied =
  (...names: ('pi1' | 'pi2' | 'pi3')[]): Break =>
  (bench) => {
    for (const name of names) {
      down(bench.evidence, bench[name]);
      assign(bench[name].dataDir, { hasWal: false });
      delete bench[name].memberList;
    }
  };
const setsPi3 =
  (flag: string, value: string): Break =>
  ({ pi3 }) =>
    set(pi3, flag, value);
const stopsPi3: Break = ({ evidence, pi3 }) => {
  down(evidence, pi3);
  delete pi3.memberList;
};
const removesPi3 = all(({ evidence }) => withoutPi3(evidence), stopsPi3);
const onlyPi3HasData = all(emptied('pi1', 'pi2'), stopsPi3);
const joins = all(emptied('pi3'), setsPi3('initial-cluster-state', 'existing'));
const otherToken = setsPi3('initial-cluster-token', 'work');
const unstarted =
  (name: string): Break =>
  ({ evidence }) =>
    relist(evidence, name, { name: '', clientUrls: [] });
const noneIsHealthy: Break = ({ evidence }) => {
  for (const { sample } of evidence.members) assign(sample, { healthy: false });
};
const noneIsAsked: Break = ({ evidence }) => {
  for (const member of evidence.members) delete member.sample;
};

/** A wrong verdict on these would have the user discard a member's data, or misjudge the quorum. */
const CLOSE_CALLS: ClusterCase[] = [
  [
    'proved host-returned',
    'a host that a rescue left out runs its old member',
    ({ evidence }) => {
      evidence.returnedHosts = { pi4: '10.0.11.4' };
    },
  ],
  [
    'proved cluster-id-mismatch',
    'a member that lists only itself has another cluster ID',
    all(forgetsOthers, hasPart('sample', { clusterId: '48879' })),
  ],
  ['proved member-down', 'new members that start alike', emptied('pi1', 'pi2', 'pi3')],
  [
    'proved member-down',
    'new members with their lists in different orders',
    all(
      emptied('pi1', 'pi2', 'pi3'),
      setsPi3('initial-cluster', [3, 1, 2].map((each) => `pi${each}=${peer(each)}`).join(',')),
    ),
  ],
  [
    'proved member-down, proved no-existing-cluster',
    'another token of a member that joins',
    all(emptied('pi1', 'pi2'), joins, otherToken),
  ],
  ['no finding', 'another token after the first start', all(otherToken, logs('ready to serve', 'pi1'))],
  [
    'proved cluster-id-mismatch',
    'another token beside a logged mismatch',
    all(otherToken, logs('request cluster ID mismatch', 'pi1')),
  ],
  [
    'proved member-down',
    'the only data is on a member whose settings are unknown',
    all(onlyPi3HasData, ({ pi3 }) => assign(pi3, { settings: [] })),
  ],
  [
    'proved member-down',
    'the only data is beside members without a list',
    all(onlyPi3HasData, ({ pi1, pi2 }) => {
      for (const member of [pi1, pi2]) set(member, 'initial-cluster', '');
    }),
  ],
  ['proved already-bootstrapped', 'two members lost the data of the same cluster', emptied('pi1', 'pi2')],
  ['proved member-down', 'a member that was added to a running cluster', joins],
  [
    'proved member-down',
    'an added member that is listed by its URL alone',
    all(joins, unstarted('pi3'), ({ pi3 }) => {
      delete pi3.peerUrl;
      delete pi3.sample;
    }),
  ],
  ['proved member-down', 'an unlisted member without data', all(removesPi3, emptied('pi3'))],
  [
    'proved member-down',
    'an unlisted member that began alone',
    all(removesPi3, setsPi3('initial-cluster', `pi3=${peer(3)}`)),
  ],
  [
    'proved member-down, proved cluster-id-mismatch',
    'an unlisted member with another cluster ID',
    all(removesPi3, ({ pi3 }) => assign(pi3.sample, { clusterId: '194' })),
  ],
  [
    'no finding',
    'an unhealthy member that lists only itself',
    all(forgetsOthers, hasPart('sample', { healthy: false })),
  ],
  ['no finding', 'an unstarted member of a healthy cluster', unstarted('pi3')],
  ['proved member-not-started', 'an unstarted member, and no healthy one', all(unstarted('pi3'), noneIsHealthy)],
  [
    'no finding',
    'an unstarted learner, and no healthy member',
    all(unstarted('pi3'), noneIsHealthy, ({ evidence }) => relist(evidence, '', { isLearner: true })),
  ],
  ['no finding', 'one of three is unstarted, and no member was asked', all(unstarted('pi3'), noneIsAsked)],
  [
    'proved member-not-started',
    'two of three are unstarted, and no member was asked',
    all(unstarted('pi3'), unstarted('pi2'), noneIsAsked),
  ],
];

export const MEMBERSHIP: ClusterCase[] = [
  [
    'proved cluster-id-mismatch',
    'one member has data of another cluster',
    ({ pi3 }) => {
      if (pi3.sample) pi3.sample.clusterId = '48879';
    },
  ],
  [
    'proved cluster-id-mismatch, likely member-down, likely service-restarts',
    'tokens differ',
    beforeFirstStart((pi3) => set(pi3, 'initial-cluster-token', 'home2')),
  ],
  [
    'proved cluster-id-mismatch, likely member-down, likely service-restarts',
    'one member has data of an earlier attempt',
    beforeFirstStart((pi3) => void Object.assign(pi3.dataDir ?? {}, { hasWal: true })),
  ],
  [
    'proved cluster-id-mismatch',
    'one member has data of another cluster, on two members',
    onTwoMembers(({ pi3 }) => {
      if (pi3.sample) pi3.sample.clusterId = '48879';
    }),
  ],
  [
    'proved cluster-id-mismatch, likely member-down, likely service-restarts',
    'one member has data of an earlier attempt, on two members',
    onTwoMembers(beforeFirstStart((pi3) => void Object.assign(pi3.dataDir ?? {}, { hasWal: true }))),
  ],
  ['proved already-bootstrapped', 'a member without data that starts as new', joinsAs('new', () => undefined)],
  [
    'proved already-bootstrapped',
    'a member without data that starts as new, on two members',
    onTwoMembers(joinsAs('new', () => undefined)),
  ],
  [
    'proved member-removed',
    'a removed member with its old data',
    ({ evidence, pi3 }) => {
      withoutPi3(evidence);
      down(evidence, pi3, 0);
      delete pi3.memberList;
    },
  ],
  ['proved cluster-split', 'a member was started with --force-new-cluster', forcesNewCluster()],
  [
    'proved cluster-split',
    'a member was started with --force-new-cluster while the others are stopped',
    forcesNewCluster('pi1', 'pi2'),
  ],
  ['proved cluster-split', 'a healthy member that lists only itself', forgetsOthers],
  [
    'proved member-not-started',
    'a second member was added to a cluster of one',
    ({ evidence, pi1 }) => {
      evidence.members = [pi1];
      evidence.dials = evidence.dials.filter(({ from, to }) => to === 'pi1' && from === 'controller');
      const added = { id: 'f', name: '', peerUrls: ['https://10.0.20.19:2380'], clientUrls: [], isLearner: false };
      pi1.memberList = [...(pi1.memberList?.slice(0, 1) ?? []), added];
      Object.assign(pi1.sample ?? {}, { healthy: false, quorumRead: false, leaderId: '0' });
    },
  ],
  [
    'proved learner',
    'a learner is the only endpoint',
    ({ evidence, pi2 }) => {
      evidence.members = [pi2];
      evidence.dials = evidence.dials.filter(({ to }) => to === 'pi2');
      Object.assign(pi2.sample ?? {}, { isLearner: true });
    },
    WITHOUT_SSH,
  ],
  [
    'proved version-incompatible',
    'two minor versions apart',
    ({ pi3 }) => {
      if (pi3.process) pi3.process.version = '3.3.27';
    },
  ],
  [
    'proved version-incompatible',
    'two minor versions apart, on two members',
    onTwoMembers(({ pi3 }) => {
      if (pi3.process) pi3.process.version = '3.3.27';
    }),
  ],
  ['proved initial-cluster-mismatch', 'a name with its domain', beforeFirstStart((pi3) => set(pi3, 'name', 'pi3.lan'))],
  [
    'proved initial-cluster-mismatch',
    'a space after a comma',
    beforeFirstStart((pi3) =>
      set(pi3, 'initial-cluster', getSettingValue(pi3, 'initial-cluster').replaceAll(',', ', ')),
    ),
  ],
  [
    'proved initial-cluster-mismatch',
    'the list has another address than the advertised one',
    beforeFirstStart((pi3) => set(pi3, 'initial-advertise-peer-urls', 'https://10.0.20.99:2380')),
  ],
  [
    'proved initial-cluster-mismatch',
    'its list swaps the URLs of two members',
    beforeFirstStart((pi3) => set(pi3, 'initial-cluster', listOf(11, 13, 12))),
  ],
  [
    'proved initial-cluster-mismatch',
    'a duplicate URL',
    beforeFirstStart((_pi3, { members }) => {
      for (const member of members) set(member, 'initial-cluster', listOf(11, 11, 13));
    }),
  ],
  [
    'proved no-existing-cluster',
    'all members should join an existing cluster',
    beforeFirstStart((_pi3, { members }) => {
      for (const member of members) set(member, 'initial-cluster-state', 'existing');
    }),
  ],
  ['proved member-not-added', 'a joining member that was not added', joinsAs('existing', withoutPi3)],
  [
    'proved member-not-added',
    'a joining member that was not added, on two members',
    onTwoMembers(joinsAs('existing', withoutPi3)),
  ],
  [
    'proved peer-url-not-registered',
    'a joining member with another peer URL',
    joinsAs('existing', (evidence) => relist(evidence, 'pi3', { peerUrls: ['https://pi3.lan:2380'] })),
  ],
  [
    'proved peer-url-not-registered',
    'a running member moved, but the list has its old port',
    ({ evidence, pi3 }) => {
      for (const flag of ['listen-peer-urls', 'initial-advertise-peer-urls'])
        set(pi3, flag, getSettingValue(pi3, flag).replace(/2380/g, '3380'));
      evidence.source = 'endpoints';
    },
  ],
  [
    'proved peer-san-missing, proved peer-url-not-registered',
    'a peer URL beside an entry that is no URL',
    all(
      ({ evidence }) => relist(evidence, 'pi3', { peerUrls: [peer(9)] }),
      ({ evidence }) => relist(evidence, 'pi3', { peerUrls: ['?', peer(9)] }),
    ),
  ],
  ...CLOSE_CALLS,
];
