/** Inspected clusters: the member list. */
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { type Break, down, getSettingValue, relist, set } from './break.ts';
import { all, assign, type ClusterCase, onTwoMembers, WITHOUT_SSH } from './changes.ts';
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
];
