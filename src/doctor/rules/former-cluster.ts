/** Members with the data of another cluster, or without their own. Pure. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { quoteTold } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence } from '../evidence.ts';
import { getSettingValue, listSentences, parseInitialCluster } from '../queries.ts';
import { type Fix, ifOthersHealthy, ifQuorumLost, type Steps } from '../types.ts';
import { inText, type Rule } from './frame.ts';
import { hasNeverLed } from './joining.ts';

const MISMATCH = /cluster ID mismatch/i;

/** A cluster of one has nobody that could have other settings. */
export const detectFormerCluster: Rule = ({ lines, members }) => {
  const [alone, ...others] = members.filter((member) => parseInitialCluster(member).length > 0);
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  if (alone === undefined || others.length > 0 || refused.length === 0) return [];
  if (parseInitialCluster(alone).length > 1 || getSettingValue(alone, 'initial-cluster-state') === 'existing')
    return [];
  const url = alone.peerUrl ?? parseInitialCluster(alone)[0]?.url ?? '';
  return {
    text: t`The --initial-cluster of ${alone.name} has no other member, and yet members of another cluster call it.`,
    lines: refused,
    words: [
      t`This host was a member of another cluster, and is still in the member list there, with ${url}. Its own data is right: emptying it again changes nothing.`,
      ifOthersHealthy(t`On a member of that other cluster, remove the entry with this URL.`),
    ],
    commands: [
      'etcdctl --endpoints=PEER:2379 member list',
      ifOthersHealthy('etcdctl --endpoints=PEER:2379 member remove ID'),
    ],
  };
};

/** K3s and RKE2 restore on one server alone. */
const AFTER_RESET: Steps = {
  words: [
    t`The server that was reset or restored is the whole cluster now, and has the data. Leave it as it is, and see that it runs without --cluster-reset.`,
    t`The other servers still have the data of the former cluster. On each of them, one after another: stop the service, move the folder server/db aside (keep it until all is well), and start it again with --server: it joins, and copies the data.`,
  ],
  commands: ['kubectl get nodes -o wide', ({ status }) => status],
};

/** Each restore makes a new cluster, with an ID of its own unless the lists and the token are the same everywhere. */
export const detectRestoredCluster: Rule = ({ lines, manager, told = [] }) => {
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  const restored = told.find(({ event }) => event === 'restored');
  const typed = lines.find(({ raw }) => /\bsnapshot restore\b|--cluster-reset/.test(raw));
  if (refused.length === 0 || (restored === undefined && typed === undefined)) return [];
  return {
    title: t`A restored member has a new cluster ID, and the others still have another one`,
    text: [
      ...(restored ? [quoteTold(restored)] : typed ? [quoteLine(typed)] : []),
      ...refused.slice(0, 1).map(quoteLine),
    ],
    lines: refused,
    ...(manager?.kind === 'k3s'
      ? AFTER_RESET
      : {
          words: [
            t`A restore makes a new cluster. First decide which data counts: if the members that were not restored still work together, nothing had to be restored, and the restored one joins them as a new member with an empty directory.`,
            t`Otherwise restore the same file on every host into a new directory: each with its own --name and --initial-advertise-peer-urls, all with the same --initial-cluster and --initial-cluster-token. Start them together, and keep the old directories.`,
          ],
          commands: ['etcdctl --endpoints=PEER:2379 endpoint health', 'etcdctl --endpoints=PEER:2379 member list'],
        }),
  };
};

/** As a flag, a variable, a key or in words, and neither switched off nor denied. */
const IS_FORCED =
  /(?<!(?:\b(?:not|never|without|no)|n['’]t) (?:\w+ ){0,2}-{0,2})force.new.cluster(?!["']?[=: ]+["']?false)/i;

/** After --force-new-cluster the others are new members, and have data of the former cluster. */
export const detectForcedCluster: Rule = ({ lines }) => {
  const refused = lines.filter(({ message }) => MISMATCH.test(message));
  if (refused.length === 0 || !lines.some(({ raw }) => IS_FORCED.test(raw))) return [];
  return {
    certainty: 'likely',
    text: t`One member was started with --force-new-cluster, which made another cluster of it.`,
    words: [
      t`Leave that member alone: it has the data. Take the flag out of its settings, or the next start drops the others again.`,
      t`The others are new members now, and still have data of the former cluster.`,
      ifOthersHealthy(
        t`On each of them, one after another: stop etcd, move its data directory away (keep it), add it with "member add", and start it with --initial-cluster-state=existing.`,
      ),
    ],
    commands: ['etcdctl member list'],
  };
};

const REMOVED = /permanently removed from the cluster|data-dir used by this member must be removed/;

/** The flag is meant for one start. Left in the settings, each later start makes a cluster of one again. */
export const detectLeftFlag: Rule = inText(({ lines }) => {
  const removed = lines.filter(({ raw }) => REMOVED.test(raw));
  const flag = lines.find(({ raw, isProse }) => isProse !== true && IS_FORCED.test(raw));
  if (removed.length === 0 || flag === undefined) return [];
  return {
    title: t`--force-new-cluster is still set: each start of this member drops all others`,
    text: [quoteLine(flag), ...removed.slice(0, 1).map(quoteLine)],
    isDecisive: true,
    lines: removed,
    words: [
      t`Take --force-new-cluster out of the settings of this member now. It has the data: leave that as it is.`,
      ifOthersHealthy(
        t`The others were dropped for good under their old entries. Add them once more, one after another, each with an empty data directory (keep the old one) and --initial-cluster-state=existing.`,
      ),
    ],
    commands: [({ settings }) => settings, 'etcdctl member list -w table'],
  };
});

/** The member was added again, and only its former data is in the way. */
export const detectFormerData: Rule = inText(({ lines }) => {
  const removed = lines.filter(({ raw }) => REMOVED.test(raw));
  const listed = lines.find(({ raw }) => /\bunstarted\b/.test(raw));
  if (removed.length === 0 || listed === undefined) return [];
  return {
    title: t`The member was added again, but starts with the data of its removed self`,
    text: [...removed.slice(0, 1).map(quoteLine), quoteLine(listed)],
    lines: removed,
    words: [
      ifOthersHealthy(
        t`The member list has its new entry, which waits for its first start. etcd never takes the old data back, as it says itself: put that directory aside, and keep it until all is well.`,
      ),
      t`Then start etcd with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. It copies the data from the others.`,
    ],
    commands: ['etcdctl --endpoints=PEER:2379 member list', ({ settings }) => settings],
  };
});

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

function startAnew(evidence: Evidence, folder: string | undefined): Fix {
  const place = folder === undefined ? t`its data directory` : t`its data directory ("${folder}")`;
  return {
    words: [
      ifQuorumLost(
        hasNeverLed(evidence.lines)
          ? t`This cluster has never had a leader, so nothing was stored in it yet. On every host stop etcd, and put ${place} aside: rename it, because it may have the data of a former cluster.`
          : t`If this is a new cluster that holds nothing yet: on every host stop etcd, and put ${place} aside (rename it, do not delete it). If one member has data that you need, leave that one as it is, and let the others join it with "member add".`,
      ),
      t`Then start all of them with these commands again, within a minute.`,
    ],
    commands: [({ stop }) => stop, ({ start }) => start, 'etcdctl member list'],
  };
}

/** Members refuse each other, and the text has their start commands: they show whether the settings or old data are to blame. */
export const detectEarlierStart: Rule = inText((evidence) => {
  const refused = evidence.lines.filter(({ raw }) => /cluster[- ]ID mismatch/i.test(raw));
  const logged = refused.find(({ isProse }) => isProse !== true);
  const starts = refused.length > 0 ? readStarts(evidence) : undefined;
  if (starts === undefined) return [];
  const { names, lists, tokens, folder } = starts;
  const isSame = lists.length === 1 && tokens.length < 2;
  const { words, commands } = startAnew(evidence, folder);
  return {
    title: isSame
      ? t`One of the members still has the data of an earlier cluster`
      : lists.length > 1
        ? t`The members were started with different lists in --initial-cluster`
        : t`The members were started with different cluster tokens`,
    text: [
      isSame
        ? t`${formatList(names)} have the same --initial-cluster and token, so only data of an earlier start can differ. Once there is data, etcd ignores these settings.`
        : t`The text has: ${(lists.length > 1 ? lists : tokens).join(' / ')}`,
      ...(logged ? [quoteLine(logged)] : []),
    ],
    lines: [...refused, ...evidence.lines.filter(({ raw, isOwn }) => isOwn !== true && FOLLOWS.test(raw))],
    words: isSame ? words : [t`Give all of them the same list and the same token, letter by letter.`, ...words],
    commands,
  };
});

/** Several members, or a cluster that goes on without this one. */
const HAS_OTHERS =
  /\b(?:(?:re-?)?join(?:s|ed|ing)?|(?:second|third|other|remaining|another|one of|[2-9]|three|five) (?:\w+ ){0,3}(?:nodes?|masters?|members?|servers?|control[- ]planes?))\b/i;
/** etcd does not answer on the host itself, or the member list is not what it should be. */
const IS_DOWN = /(?:127\.0\.0\.1|localhost|\[::1\]):(?:2379|2380|4001)\b.{0,120}refused|etcd cluster is unavailable/;

/** A user tells of a new disk or a new host, and that it does not join: the others still have its old entry. */
export const detectLostMember: Rule = inText(({ lines, told = [], printed = [] }) => {
  const lost = told.filter(({ event }) => event === 'disk-lost' || event === 'host-remade');
  const trouble = told.filter(({ event }) => event === 'complains');
  const hasOthers = [...lost, ...trouble].some(({ quote }) => HAS_OTHERS.test(quote));
  const down = lines.filter(({ raw }) => IS_DOWN.test(raw));
  // etcd’s own words say more than those of its user.
  const isExplained = lines.some(({ isOwn, level }) => isOwn && level !== undefined && /warn|error|fatal/.test(level));
  const isStarted = printed.some(({ services = [] }) => services.some(({ isRunning }) => isRunning));
  if (lost.length === 0 || down.length === 0 || !hasOthers || isExplained || isStarted) return [];
  return {
    title: t`This member has lost its data, and the other members still have its old entry`,
    text: [...unique(lost.map(quoteTold)), t`etcd does not run on this host.`],
    lines: down,
    words: [
      t`A member that comes back without its data does not get in under its old entry. The last lines of etcd’s log on this host show it ("has already been bootstrapped", "member count is unequal").`,
      t`On another member look at the member list. If the others work, take out only the old entry of this host, and add the host again: it starts with an empty data directory and --initial-cluster-state=existing, and copies the data from them.`,
      t`Leave the disks and the data of the other members as they are.`,
    ],
    commands: [
      ({ log }) => log(),
      'etcdctl --endpoints=PEER:2379 member list',
      ifOthersHealthy('etcdctl --endpoints=PEER:2379 member remove ID'),
    ],
  };
});

/** The leader knows of many entries that this member had confirmed. Its log has none, or only those of a first start. */
const HAS_NOTHING = /tocommit\(\d{2,}\) is out of range \[lastIndex\(\d\)\]/;

/** Only a leader says so, of a member whose log lacks what it had confirmed. */
const LEADER_WAITS = /received (?:msgApp|MsgAppResp) rejection\b.{0,120}? from (?<member>[0-9a-f]{8,16})/;
const NO_DATA =
  /\b(?:no|empty|lost|missing|without|new|fresh|wiped|deleted) (?:its |the |an? |any )?(?:\w+ )?data(?:[- ]?dir\w*)?\b/i;

/** The same from the other side: the leader’s log, and what a user writes of the other member. */
export const detectEmptyFollower: Rule = inText((evidence) => {
  const { lines } = evidence;
  const rejected = lines.filter(({ raw }) => LEADER_WAITS.test(raw));
  const [line] = rejected;
  const empty = listSentences(evidence).find((each) => NO_DATA.test(each));
  if (line === undefined || empty === undefined) return [];
  return {
    title: t`A member came back without its data, under its old entry in the member list`,
    text: [t`You write: "${empty}"`, quoteLine(line)],
    values: { member: LEADER_WAITS.exec(line.raw)?.groups?.member ?? '' },
    lines: lines.filter(
      ({ raw }) => LEADER_WAITS.test(raw) || /decreased progress of|request timed out|no leader/.test(raw),
    ),
    words: [
      t`Stop the empty member ({member}), and leave the one that wrote this log alone: it is the leader, and has the data. Copy its data directory first if it is the only one left.`,
      t`On the leader take the entry {member} out of the member list, and add the host again as a new member. Then start it with an empty data directory and --initial-cluster-state=existing.`,
      ifQuorumLost(
        t`In a cluster of two the removal may time out, because it needs both. Then the leader is started once with --force-new-cluster, after its data was copied, and the other one is added to it.`,
      ),
    ],
    commands: ['etcdctl member list', ({ settings }) => settings],
  };
});

export const detectEmptyReturn: Rule = ({ lines, told = [] }) => {
  const empty = lines.filter(({ raw }) => HAS_NOTHING.test(raw));
  const [line] = empty;
  const lost = told.find(({ event }) => event === 'disk-lost' || event === 'host-remade' || event === 'restored');
  if (line === undefined) return [];
  return {
    title: t`This member came back without its data, under its old entry in the member list`,
    text: [...(lost ? [quoteTold(lost)] : []), quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: lines.filter(({ raw }) => /tocommit\(|Was the raft log corrupted/.test(raw)),
    words: [
      t`Leave it stopped. See on another member whether the others work: they have all the data.`,
      t`If they do, this host needs a new entry: take out its old one, add it again, and start it with an empty data directory and --initial-cluster-state=existing.`,
      t`If its data lies elsewhere (a volume that is not mounted, another --data-dir), start it with that instead.`,
    ],
    commands: ['etcdctl --endpoints=PEER:2379 member list', ({ settings }) => settings],
  };
};
