import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { normalizeUrl } from '../../../etcd/members.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { hasNeverLed } from '../../checks/joining.ts';
import { checkNewMember, clusterIdOf, formatNames, isJoining, isNew } from '../../checks/membership.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import {
  getSettingValue,
  hasKnownSettings,
  hasListedMember,
  isInitialised,
  parseInitialCluster,
} from '../../queries.ts';
import { MOVE_DATA } from '../remedies.ts';
import {
  type Cause,
  type Check,
  ifOthersHealthy,
  ifQuorumLost,
  type Observation,
  type Remedy,
  type RemedyStep,
} from '../types.ts';
import { IS_FORCED } from './shared.ts';

type Values = readonly (readonly [member: MemberEvidence, value: string])[];

/** Compares cluster IDs or, before the first start, what they are computed from: names, peer URLs and token. */
function detectClusterIdMismatch(evidence: Evidence): Observation[] {
  const { members, lines } = evidence;
  const ids: Values = members.flatMap((member) => {
    const id = clusterIdOf(evidence, member);
    return id === undefined ? [] : [[member, id] as const];
  });
  if (unique(ids.map(([, id]) => id)).length > 1) return [differentIds(ids, members)];
  // After the first start these settings have no effect, but if IDs differ they show the reason.
  const isSaid = lines.some(({ message }) => /cluster.ID mismatch/i.test(message));
  // A member that joins takes the ID of the others: its list grows with the cluster.
  const starting = members.filter((member) => isNew(member) && !isJoining(member));
  const fresh = isSaid ? members.filter(hasKnownSettings) : starting;
  const old = members.filter((member) => hasKnownSettings(member) && isInitialised(member) === true);
  // A member that is listed as started lost data of this same cluster. One without a list starts alone.
  const areNew = starting.every(
    (member) =>
      parseInitialCluster(member).length > 1 && checkNewMember(member, evidence)?.[0] !== 'already-bootstrapped',
  );
  return [
    differing('--initial-cluster-token', fresh, (member) => getSettingValue(member, 'initial-cluster-token')),
    differing('--initial-cluster', fresh, (member) =>
      parseInitialCluster(member)
        .map(({ name, url }) => `${name}=${normalizeUrl(url)}`)
        .toSorted()
        .join(','),
    ),
    // Some members have data of an earlier cluster, while the others start a new one.
    old.length === 0 || old.length >= starting.length || !areNew
      ? []
      : {
          hosts: old.map(({ name }) => name),
          text: t`${old.map(({ name, dataDir }) => t`${name} has data from an earlier run in ${dataDir?.path}`).join(', ')}; ${formatNames(starting)} are starting a new cluster with empty data directories.`,
        },
  ].flat();
}

function differentIds(ids: Values, members: readonly MemberEvidence[]): Observation {
  const odd = listMinority(ids);
  const own = odd.length === members.length ? [] : odd.filter(({ dataDir }) => dataDir?.hasWal);
  // All clusters are healthy, so only the intention was different.
  const isApart = ids.every(
    ([one]) => one.sample?.healthy === true && ids.some(([other]) => !hasListedMember(one, other)),
  );
  return {
    hosts: odd.map(({ name }) => name),
    text: [
      t`The cluster IDs differ: ${ids.map(([{ name }, id]) => t`${name} has ${id}`).join(', ')}.`,
      ...own.map(({ name, dataDir }) => t`${name} has its own ID in ${dataDir?.path}.`),
      ...(isApart
        ? [
            t`Each of these clusters is healthy on its own: either an endpoint belongs to another cluster, or members were started with only themselves in --initial-cluster.`,
          ]
        : []),
    ],
  };
}

function differing(
  flag: string,
  members: readonly MemberEvidence[],
  read: (member: MemberEvidence) => string,
): Observation | [] {
  const values: Values = members.map((member) => [member, read(member)]);
  if (unique(values.map(([, value]) => value)).length < 2) return [];
  const has = values.map(([{ name }, value]) => t`${name} has "${value}"`).join(', ');
  const hosts = listMinority(values).map(({ name }) => name);
  return { hosts, text: t`${flag} differs: ${has}; the cluster ID is computed from it.` };
}

/** The members with the least common value; all of them if none is rarer. */
function listMinority(values: Values): MemberEvidence[] {
  const count = (value: string) => values.filter(([, other]) => other === value).length;
  const most = Math.max(...values.map(([, value]) => count(value)));
  const odd = values.filter(([, value]) => count(value) < most);
  return (odd.length > 0 ? odd : values).map(([member]) => member);
}

const MISMATCH = /cluster ID mismatch/i;

/** In a single-member cluster, no other member can have different settings. */
const detectFormerCluster: Check = ({ lines, members }) => {
  const [alone, ...others] = members.filter((member) => parseInitialCluster(member).length > 0);
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  if (alone === undefined || others.length > 0 || refused.length === 0) return [];
  if (parseInitialCluster(alone).length > 1 || getSettingValue(alone, 'initial-cluster-state') === 'existing')
    return [];
  const url = alone.peerUrl ?? parseInitialCluster(alone)[0]?.url ?? '';
  return {
    text: t`The --initial-cluster of ${alone.name} lists no other member, but members of another cluster connect to it.`,
    lines: refused,
    instructions: [
      t`This host was a member of another cluster, which still lists it at ${url}. Its own data is fine: clearing it again will not help.`,
      ifOthersHealthy(t`On a member of the other cluster, remove the entry with this URL.`),
    ],
    commands: [
      'etcdctl --endpoints=PEER:2379 member list',
      ifOthersHealthy('etcdctl --endpoints=PEER:2379 member remove ID'),
    ],
  };
};

/** K3s and RKE2 restore on one server alone. */
const AFTER_RESET: Remedy = {
  instructions: [
    t`The server that was reset or restored is now the whole cluster and has the data. Leave it as is, and make sure it runs without --cluster-reset.`,
    t`The other servers still have the old cluster’s data. On each, one at a time: stop the service, move server/db aside (keep it until everything works) and start the service with --server. The server joins and copies the data.`,
  ],
  commands: ['kubectl get nodes -o wide', ({ status }) => status],
};

/** Each restore makes a new cluster, with an ID of its own unless the lists and the token are the same everywhere. */
const detectRestoredCluster: Check = ({ lines, manager, userContext = [] }) => {
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  const restored = userContext.find(({ event }) => event === 'restored');
  const typed = lines.find(({ raw }) => /\bsnapshot restore\b|--cluster-reset/.test(raw));
  if (refused.length === 0 || (restored === undefined && typed === undefined)) return [];
  return {
    title: t`A restored member has a new cluster ID that the other members do not share`,
    text: [
      ...(restored ? [quoteStatement(restored)] : typed ? [quoteLine(typed)] : []),
      ...refused.slice(0, 1).map(quoteLine),
    ],
    lines: refused,
    ...(manager?.kind === 'k3s'
      ? AFTER_RESET
      : {
          instructions: [
            t`A restore creates a new cluster. First decide which data to keep: if the members that were not restored still work together, no restore was needed. In that case, add the restored member to them as a new member with an empty data directory.`,
            t`Otherwise, restore the same file into a new directory on every host, each with its own --name and --initial-advertise-peer-urls but the same --initial-cluster and --initial-cluster-token. Start them together and keep the old directories.`,
          ],
          commands: ['etcdctl --endpoints=PEER:2379 endpoint health', 'etcdctl --endpoints=PEER:2379 member list'],
        }),
  };
};

/** After --force-new-cluster the others are new members, and have data of the former cluster. */
const detectForcedCluster: Check = ({ lines }) => {
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  if (refused.length === 0 || !lines.some(({ raw }) => IS_FORCED.test(raw))) return [];
  return {
    certainty: 'likely',
    text: t`One member was started with --force-new-cluster, which turned it into a separate cluster.`,
    instructions: [
      t`Leave that member alone: it has the data. Remove the flag from its settings, or the next start will drop the other members again.`,
      t`The other members now count as new, but still have the old cluster’s data.`,
      ifOthersHealthy(
        t`On each, one at a time: stop etcd, move its data directory aside (keep it), add it with "member add" and start it with --initial-cluster-state=existing.`,
      ),
    ],
    commands: ['etcdctl member list'],
  };
};

/** As a flag of any release, as a variable, or in a configuration file. */
const findSetting = (flag: string): RegExp =>
  new RegExp(
    String.raw`(?:(?:^|[\s"'])--?${flag}(?:[= ]|", *")|\bETCD_${flag.replaceAll('-', '_').toUpperCase()}["']?[=:] *|^["']?${flag}["']?: +)["']?(?<value>[^\s"'\\]+)`,
    'g',
  );
const SETTINGS = {
  name: findSetting('name'),
  list: findSetting('initial-cluster'),
  token: findSetting('initial-cluster-token'),
  state: findSetting('initial-cluster-state'),
  folder: findSetting('data-dir'),
};

const FOLLOWS = /no endpoints available|cluster is unavailable|no leader|timed out|deadline exceeded/;

interface Starts {
  names: string[];
  lists: string[];
  tokens: string[];
  folder?: string;
}

/** Undefined if the text has fewer than two members that are to form a new cluster. */
function readStarts({ lines }: Evidence): Starts | undefined {
  const find = (setting: keyof typeof SETTINGS): string[] =>
    unique(
      lines.flatMap(({ raw }) => [...raw.matchAll(SETTINGS[setting])].flatMap(({ groups }) => groups?.value ?? [])),
    );
  const lists = unique(
    find('list')
      .filter((list) => list.includes('=') && !list.includes('$'))
      .map((list) => list.split(',').toSorted().join()),
  );
  const names = find('name').filter((name) => lists.some((list) => `,${list}`.includes(`,${name}=`)));
  const [folder, ...others] = find('folder');
  if (names.length < 2 || find('state').includes('existing')) return undefined;
  return { names, lists, tokens: find('token'), ...(others.length === 0 && folder !== undefined && { folder }) };
}

function startAnew(evidence: Evidence, folder: string | undefined): Remedy & { instructions: RemedyStep[] } {
  const place = folder === undefined ? t`its data directory` : t`its data directory ("${folder}")`;
  return {
    instructions: [
      ifQuorumLost(
        hasNeverLed(evidence.lines)
          ? t`This cluster has never had a leader, so it has stored nothing yet. On every host, stop etcd and move ${place} aside: keep it, because it may hold data from an earlier cluster.`
          : t`If this cluster is new and still empty, stop etcd on every host and move ${place} aside (rename it, do not delete it). If one member has data you need, leave that member as is and add the others to it with "member add".`,
      ),
      t`Then start all members again with these commands, within one minute.`,
    ],
    commands: [({ stop }) => stop, ({ start }) => start, 'etcdctl member list'],
  };
}

/** Uses the members' start commands to decide between different settings and old data. */
const detectEarlierStart: Check = inPastedText((evidence) => {
  const refused = evidence.lines.filter(({ raw }) => /cluster[- ]ID mismatch/i.test(raw));
  const logged = refused.find(({ isProse }) => isProse !== true);
  const starts = refused.length > 0 ? readStarts(evidence) : undefined;
  if (starts === undefined) return [];
  const { names, lists, tokens, folder } = starts;
  const isSame = lists.length === 1 && tokens.length < 2;
  const { instructions, commands } = startAnew(evidence, folder);
  return {
    title: isSame
      ? t`One member still has data from an earlier cluster`
      : lists.length > 1
        ? t`The members were started with different --initial-cluster lists`
        : t`The members were started with different cluster tokens`,
    text: [
      isSame
        ? t`${formatList(names)} have the same --initial-cluster and token, so the difference must be data from an earlier run. etcd ignores these settings once it has data.`
        : t`Found in the text: ${(lists.length > 1 ? lists : tokens).join(' / ')}`,
      ...(logged ? [quoteLine(logged)] : []),
    ],
    lines: [...refused, ...evidence.lines.filter(({ raw, isOwn }) => isOwn !== true && FOLLOWS.test(raw))],
    instructions: isSame ? instructions : [t`Use exactly the same list and token on all members.`, ...instructions],
    commands,
  };
});

export const clusterIdMismatch: Cause = {
  id: 'cluster-id-mismatch',
  family: 'membership',
  title: t`Two members belong to different clusters`,
  explanation: t`The cluster ID is computed at first start from the token and the names and peer URLs in --initial-cluster. Members with different IDs reject each other. Usually one has a data directory left from an earlier attempt; otherwise the lists or tokens differ between hosts.`,
  patterns: [
    {
      match: /cluster ID mismatch|cluster-id mismatch|mismatched cluster id/i,
      on: 'text',
      certainty: 'proved',
      blames: 'nobody',
    },
  ],
  checks: [
    detectClusterIdMismatch,
    detectFormerCluster,
    detectForcedCluster,
    detectRestoredCluster,
    detectEarlierStart,
  ],
  suggestedBy: { restored: 4, 'host-remade': 3, 'disk-lost': 3 },
  instructions: [
    t`Check that --initial-cluster and --initial-cluster-token are identical on all hosts. Also check which member has an old data directory ("the server is already initialized as member before" in its log).`,
    t`If the host once belonged to another cluster, that cluster’s members keep connecting to it as long as they list it.`,
    ifOthersHealthy(
      t`For the member with the old data, run "member remove" and "member add", move its data directory aside (do not delete it) and start it again.`,
    ),
  ],
  commands: ['curl --cacert CA --cert CERTIFICATE --key KEY https://PEER:2380/members', MOVE_DATA],
  approach: t`Find out which member belongs to another cluster, then reconfigure or replace it.`,
};
