import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { down, factsOf, getSettingValue, redial, relist, set } from './break.ts';
import { MEMBERS } from './cluster.ts';
import { DOWN, fault, stops } from './faults.ts';
import { ALL, PI3 } from './faults-cluster.ts';

/** Nobody has been started yet. */
function fresh(evidence: Evidence): void {
  for (const member of evidence.members) {
    if (member.dataDir) member.dataDir.hasWal = false;
    down(evidence, member, 1);
    delete member.memberList;
  }
}

// Membership
fault('cluster-id-mismatch', 'one member has data of another cluster', { ...PI3, says: /pi3 has beef/ }, ({ pi3 }) => {
  if (pi3.sample) pi3.sample.clusterId = '48879';
});
/** Before the first start; pi3 is at fault. */
const startFault = (
  id: string,
  title: string,
  change: (pi3: MemberEvidence, evidence: Evidence) => void,
  expected: Parameters<typeof fault>[2] = {},
): void =>
  fault(id, title, { ...PI3, under: DOWN, ...expected }, ({ evidence, pi3 }) => {
    fresh(evidence);
    change(pi3, evidence);
  });
startFault('cluster-id-mismatch', 'tokens differ', (pi3) => set(pi3, 'initial-cluster-token', 'home2'));
startFault(
  'cluster-id-mismatch',
  'one member has data of an earlier attempt',
  (pi3) => void Object.assign(pi3.dataDir ?? {}, { hasWal: true }),
  { says: /data of an earlier start/ },
);
startFault('initial-cluster-mismatch', 'a name with its domain', (pi3) => set(pi3, 'name', 'pi3.lan'));
startFault(
  'initial-cluster-mismatch',
  'a space after a comma',
  (pi3) => set(pi3, 'initial-cluster', getSettingValue(pi3, 'initial-cluster').replaceAll(',', ', ')),
  { says: /the space counts as part of the name/ },
);
startFault('initial-cluster-mismatch', 'the list has another address than the advertised one', (pi3) =>
  set(pi3, 'initial-advertise-peer-urls', 'https://10.0.20.99:2380'),
);
const listOf = (...last: number[]): string =>
  MEMBERS.map((name, index) => `${name}=https://10.0.20.${last[index]}:2380`).join(',');
startFault(
  'initial-cluster-mismatch',
  'its list swaps the URLs of two members',
  (pi3) => set(pi3, 'initial-cluster', listOf(11, 13, 12)),
  { under: [...DOWN, 'cluster-id-mismatch'] },
);
startFault(
  'initial-cluster-mismatch',
  'a duplicate URL',
  (_pi3, { members }) => {
    for (const member of members) set(member, 'initial-cluster', listOf(11, 11, 13));
  },
  { ...ALL, under: [...DOWN, 'initial-cluster-mismatch', 'server-san-missing'] },
);
startFault(
  'no-existing-cluster',
  'all members should join an existing cluster',
  (_pi3, { members }) => {
    for (const member of members) set(member, 'initial-cluster-state', 'existing');
  },
  ALL,
);
const withoutPi3 = ({ members }: Evidence) => {
  for (const each of members) each.memberList = (each.memberList ?? []).filter(({ name }) => name !== 'pi3');
};
/** pi3 has no data and joins the others, which run. */
const joinFault = (id: string, title: string, state: string, change: (evidence: Evidence) => void): void =>
  fault(id, title, { ...PI3, under: DOWN }, ({ evidence, pi3 }) => {
    change(evidence);
    if (pi3.dataDir) pi3.dataDir.hasWal = false;
    down(evidence, pi3, 1);
    delete pi3.memberList;
    set(pi3, 'initial-cluster-state', state);
  });
joinFault('member-not-added', 'a joining member that was not added', 'existing', withoutPi3);
joinFault('peer-url-not-registered', 'a joining member with another peer URL', 'existing', (evidence) =>
  relist(evidence, 'pi3', { peerUrls: ['https://pi3.lan:2380'] }),
);
joinFault('already-bootstrapped', 'a member without data that starts as new', 'new', () => undefined);
fault('member-removed', 'a removed member with its old data', { ...PI3, under: DOWN }, ({ evidence, pi3 }) => {
  withoutPi3(evidence);
  down(evidence, pi3, 0);
  delete pi3.memberList;
});
for (const stopped of [[], ['pi1', 'pi2']])
  fault(
    'cluster-split',
    `a member was started with --force-new-cluster; stopped: ${stopped}`,
    {
      ...PI3,
      says: /pi3 leads a cluster of its own \(pi3\) without pi1, pi2: it was started with force-new-cluster=true/,
      under: stopped.length > 0 ? [...DOWN, 'member-removed'] : [],
    },
    ({ evidence, pi3 }) => {
      set(pi3, 'force-new-cluster', 'true');
      pi3.memberList = pi3.memberList?.filter(({ name }) => name === 'pi3') ?? [];
      for (const member of evidence.members.filter(({ name }) => stopped.includes(name))) {
        down(evidence, member, 0);
        delete member.memberList;
      }
    },
  );
fault(
  'peer-url-not-registered',
  'a running member moved, but the list has its old port',
  {
    ...PI3,
    says: /list has https:\/\/10\.0\.20\.13:2380 for pi3, but it now listens at/,
    under: ['listens-elsewhere'],
  },
  ({ evidence, pi3 }) => {
    for (const flag of ['listen-peer-urls', 'initial-advertise-peer-urls'])
      set(pi3, flag, getSettingValue(pi3, flag).replace(/2380/g, '3380'));
    evidence.door = 'endpoints';
  },
);
fault('peer-dials-client-port', 'client port and peer port are swapped', PI3, ({ evidence, pi3 }) => {
  const [client, peer] = ['listen-client-urls', 'listen-peer-urls'].map((flag) => getSettingValue(pi3, flag));
  set(pi3, 'listen-client-urls', client?.replaceAll('2379', '2380') ?? '');
  set(pi3, 'listen-peer-urls', peer?.replaceAll('2380', '2379') ?? '');
  const [server, other] = (['client', 'peer'] as const).map((port) => {
    const { chain, chainPem } = evidence.dials.find((dial) => dial.to === 'pi3' && dial.port === port) ?? {};
    return { stage: 'tls', answered: false, etcd: undefined, chain, chainPem };
  });
  redial(evidence, { to: 'pi3', port: 'client' }, other ?? {});
  redial(evidence, { to: 'pi3', port: 'peer' }, server ?? {});
});
fault(
  'member-not-started',
  'a second member was added to a cluster of one',
  { hosts: [], says: /10\.0\.20\.19:2380 was added but never started/ },
  ({ evidence, pi1 }) => {
    evidence.members = [pi1];
    evidence.dials = evidence.dials.filter(({ from, to }) => to === 'pi1' && from === 'controller');
    const added = { id: 'f', name: '', peerUrls: ['https://10.0.20.19:2380'], clientUrls: [], isLearner: false };
    pi1.memberList = [...(pi1.memberList?.slice(0, 1) ?? []), added];
    Object.assign(pi1.sample ?? {}, { healthy: false, quorumRead: false, leaderId: '0' });
  },
);
fault('version-incompatible', 'two minor versions apart', PI3, ({ pi3 }) => {
  if (pi3.process) pi3.process.version = '3.3.27';
});

// Data
fault('quota-exceeded', 'the alarm NOSPACE', {}, ({ pi2 }) => void pi2.sample?.alarms.push('NOSPACE'));
fault('data-inconsistent', 'the alarm CORRUPT', {}, ({ pi2 }) => void pi2.sample?.alarms.push('CORRUPT'));
fault(
  'data-deleted',
  'the data directory of a running member is missing',
  { says: /no longer exists/ },
  ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { exists: false, hasWal: false }),
);
fault('data-dir-locked', 'two processes in one directory', {}, ({ pi2 }) => {
  const etcd = { user: 'etcd', argv: [], environment: {}, dataDir: '/var/lib/etcd' };
  pi2.facts = factsOf({
    etcdProcesses: [
      { ...etcd, pid: 7, service: 'etcd' },
      { ...etcd, pid: 8 },
    ],
  });
});
stops('disk-error', 'a read-only file system', { says: /mmcblk0p2/ }, ({ pi2 }) => {
  const card = { fsType: 'ext4', availableBytes: 9e9, sizeBytes: 9e10, source: '/dev/mmcblk0p2' };
  pi2.facts = factsOf({ mounts: [{ path: '/var/lib/etcd', ...card, readOnly: true }] });
});
stops('wrong-binary', 'etcd for another processor', {}, ({ pi2 }) => {
  pi2.facts = factsOf({ etcdBroken: { path: '/usr/local/bin/etcd', output: 'Exec format error' } });
});
