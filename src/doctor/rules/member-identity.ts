/** Entries of the member list that do not fit the hosts: of a former self, of a host that is gone, or of a stranger. Pure. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { formatMemberId, getQuorum, normalizeUrl } from '../../etcd/members.ts';
import { BEFORE_NEXT } from '../../etcd/versions.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import { listSentences, parseUrl } from '../queries.ts';
import { ifOthersHealthy, onlyIf } from '../types.ts';
import { inText, type Rule, type Sign } from './frame.ts';
import { findGoneForGood } from './majority.ts';
import { type ListedMember, listMemberLists, listStoredMembers, type MemberList } from './member-lists.ts';

/** What a cluster answers while one of its members does not work. */
const REFUSES_MEMBERS = /unhealthy cluster|not enough started members|Peer URLs already exists|duplicate node name/;

const DELETE_NODE = t`K3s and RKE2 do that when the old node is deleted: kubectl delete node {node}. Leave the data of the other servers as it is.`;

/** Clients of members listen where etcd does by default. */
const toEndpoint = (url: string): string => `${parseUrl(url)?.scheme ?? 'https'}://${parseUrl(url)?.host}:2379`;

/** K3s and RKE2 name a member like its node, with eight digits behind it. */
const toNode = (name: string): string => name.replace(/-[0-9a-f]{8}$/, '');

/** A host that was set up anew has another name, and its old self is still listed with the same address. */
function findFormerSelf({ members, newcomer, line }: MemberList, { lines, manager }: Evidence): Sign | [] {
  const former = members.find(({ name, url }) => url === newcomer?.url && name !== '' && name !== newcomer.name);
  const others = members.filter((each) => each !== former);
  const [other] = others;
  if (newcomer === undefined || former === undefined || other === undefined || line === undefined) return [];
  const isOfNode = manager?.kind === 'k3s' && toNode(former.name) !== toNode(newcomer.name);
  return {
    title: t`The cluster still lists this host under its former name {former}, so it cannot join`,
    text: [
      t`${newcomer.name || t`This host`} joins with ${newcomer.url}, and the member list has that address already: for ${former.name}.`,
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    values: { former: former.name, node: toNode(former.name), endpoint: toEndpoint(other.url) },
    lines: lines.filter((each) => each === line || REFUSES_MEMBERS.test(each.raw)),
    words: [
      t`{former} is this host as it was before. Its data is gone, so the cluster waits for it in vain, and takes no new member meanwhile.`,
      t`Make sure that the other members work (${formatList(others.map(({ name }) => name))}). Then take only the entry {former} out of the list, on one of them. This host joins after that.`,
      ...(isOfNode ? [DELETE_NODE] : []),
    ],
    commands: [
      'etcdctl --endpoints={endpoint} member list -w table',
      'etcdctl --endpoints={endpoint} endpoint health --cluster',
      ...(isOfNode ? ['kubectl get nodes -o wide'] : []),
    ],
  };
}

/** K3s and RKE2 let no second server with the name of a listed node in. */
const DUPLICATE_NODE = /duplicate node name found/;

const findFormerNode = ({ lines }: Evidence): Sign[] => {
  const refused = lines.filter(({ raw }) => DUPLICATE_NODE.test(raw));
  const [line] = refused;
  if (line === undefined) return [];
  return [
    {
      title: t`The cluster still lists an earlier server with this host’s name, so it cannot join`,
      text: quoteLine(line),
      hosts: line.host === undefined ? [] : [line.host],
      values: { node: line.host ?? 'NODE' },
      lines: refused,
      words: [
        t`If this host was set up anew: on a server that works, delete its old node. K3s and RKE2 take its entry out of etcd with it. Then start this one again.`,
        t`If the other server still runs, give this one a name of its own (--node-name).`,
      ],
      commands: ['kubectl get nodes -o wide', 'kubectl delete node {node}'],
    },
  ];
};

/** One host, or one address, as two members: what member lists of the same text show when they are compared. */
export const detectFormerSelf: Rule = (evidence) => [
  ...listMemberLists(evidence)
    .flatMap((list) => findFormerSelf(list, evidence))
    .slice(-1),
  ...findFormerNode(evidence),
];

const ADDS = /\bmember add (?<name>[\w.-]+) (?:--peer-urls[= ])?["']?(?<url>https?:\/\/[^\s"',]+)/;

/** "member add" with an address that a listed member has. Whether that one still runs, the text does not show. */
export const detectTakenUrl: Rule = (evidence) => {
  const refused = evidence.lines.filter(({ raw }) => /Peer URLs already exists|membership: peerURL exists/.test(raw));
  const typed = evidence.lines.map(({ raw }) => ADDS.exec(raw)?.groups).findLast((each) => each !== undefined);
  const listed = listMemberLists(evidence).flatMap(({ members }) => members);
  const holder = listed.findLast(({ url }) => url === normalizeUrl(typed?.url ?? ''));
  if (refused.length === 0 || holder === undefined || typed === undefined) return [];
  const name = holder.name || t`a member that has not started yet`;
  const isSame = holder.name === '' || holder.name === typed.name;
  return {
    text: t`The member list has ${holder.url} already: for ${holder.id === undefined ? name : `${name} (${holder.id})`}.`,
    lines: refused,
    words: isSame
      ? [
          t`It was added before: do not add it again. Start it with --initial-cluster-state=existing and all members in --initial-cluster.`,
        ]
      : [
          t`If ${name} runs, the new member needs an address of its own: correct --peer-urls.`,
          t`If ${name} is the same host as it was before, its entry has to go first. Make sure that the other members work, remove only that one, then add the host again.`,
        ],
    commands: ['etcdctl endpoint health --cluster'],
  };
};

/** Two entries of one list with the same address, which etcd never allows. */
const findTwins = ({ members }: Pick<MemberList, 'members'>): ListedMember[] =>
  members.filter(({ id, url }) => url !== '' && members.some((each) => each.url === url && each.id !== id));

/** A member that dials itself has another one's entry with its own address. */
const dialsItself = ({ fields }: LogLine): boolean =>
  fields['local-member-id'] !== undefined &&
  [fields['remote-peer-id'], fields['remote-peer-id-from']].includes(fields['local-member-id']);

/**
 * 3.5 goes by the older of its two member stores, 3.6 by the newer one, which in old clusters still has members that were removed
 * long ago. A member that was added a moment ago is also in the newer one only: the other one with its address is gone then.
 */
export const detectReturnedMembers: Rule = (evidence) => {
  const { lines } = evidence;
  const stored = listStoredMembers(evidence);
  const known = [
    ...listMemberLists(evidence).flatMap(({ members }) => members),
    ...stored.filter((each) => !each.isInNewStoreOnly),
  ];
  const logged = lines.flatMap(({ fields }) => [fields['local-member-id'], fields['remote-peer-id']]);
  const returned = stored.filter(
    ({ id, url, isInNewStoreOnly }) =>
      isInNewStoreOnly && known.some((each) => each.url === url && each.id !== id && logged.includes(each.id)),
  );
  const twins = listMemberLists(evidence).flatMap(findTwins);
  if (returned.length === 0 && twins.length === 0) return [];
  const own = returned.map(({ line }) => line);
  const names = unique([...returned, ...twins].map(({ name, url }) => name || url));
  return {
    text: [
      returned.length > 0
        ? t`etcd 3.6 found members again that were removed: ${formatList(returned.map(({ id, name, url }) => `${id} (${name || url})`))}. Members with these addresses run under other IDs.`
        : t`The member list has ${formatList(unique(twins.map(({ url }) => url)))} more than once, under different IDs (${formatList(names)}).`,
      ...own.slice(0, 1).map(quoteLine),
    ],
    hosts: unique(own.flatMap(({ host }) => host ?? [])),
    lines: [...own, ...lines.filter(dialsItself)],
    values: { release: BEFORE_NEXT['3.5'] },
  };
};

const REFUSED =
  /not a member of the etcd cluster\. Found \[(?<has>.{0,2000}?)\], expect: (?<name>[\w.-]{1,253})=(?<url>https?:\/\/[^\s"\\]+)/;

const findFormer = ({ raw }: LogLine): { former: string; name: string } | undefined => {
  const { has = '', name = '', url = '' } = REFUSED.exec(raw)?.groups ?? {};
  const listed = has.split(/[\s,]+/).map((each) => each.split('='));
  const former = listed.find(([, address]) => address === url)?.[0];
  return former === undefined || former === name ? undefined : { former, name };
};

/** K3s and RKE2 keep the name of their member in a file beside etcd's data, and compare it with the member list. */
export const detectRenamedMember: Rule = ({ lines, manager }) => {
  const line = lines.find((each) => findFormer(each) !== undefined);
  const found = line && findFormer(line);
  if (line === undefined || found === undefined) return [];
  const unit = manager?.name === 'rke2-server' || /rke2/.test(line.raw) ? 'rke2' : 'k3s';
  const service = unit === 'rke2' ? 'rke2-server' : 'k3s';
  const file = `/var/lib/rancher/${unit}/server/db/etcd/name`;
  return {
    text: [
      t`The data has this host’s address for ${found.former}, and ${unit} looks for ${found.name}.`,
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    values: { former: found.former, file },
    lines: lines.filter(({ raw }) => REFUSED.test(raw)),
    words: [
      t`The data is right, and is needed: delete nothing. Stop the service, write {former} into {file} (without a line break), and start the service again.`,
      t`Give the host its former name back, too, or name it by --node-name: Kubernetes takes another name for a new node.`,
    ],
    commands: [
      `sudo systemctl stop ${service}`,
      `printf %s {former} | sudo tee {file}`,
      `sudo systemctl start ${service}`,
    ],
  };
};

const CALLS =
  /failed to find (?:member|remote peer)(?: (?<old>[0-9a-f]{8,16}))? in cluster|"remote-peer-id-from": ?"(?<id>[0-9a-f]{8,16})"/g;
const IS_WELL = /\b(?:healthy|works?|working|fine|all started|exactly|only our)\b/i;

/** A host that is in no member list goes on calling a cluster that works. */
export const detectStranger: Rule = inText((evidence) => {
  const { lines, printed = [] } = evidence;
  const calls = lines.filter(({ raw }) => /failed to find (?:member|remote peer)/.test(raw));
  const ids = calls.flatMap(({ raw }) =>
    [...raw.matchAll(CALLS)].flatMap(({ groups }) => groups?.old ?? groups?.id ?? []),
  );
  const listed = listFacts(printed, 'memberList').flatMap(({ fact }) => fact.map(({ id }) => formatMemberId(id)));
  const [id] = ids.filter((each) => !listed.includes(each));
  const well = listSentences(evidence).find((each) => IS_WELL.test(each));
  if (id === undefined || (well === undefined && listed.length === 0)) return [];
  if (lines.some(({ raw, isProse }) => isProse !== true && /ID mismatch|no leader|x509|refused|panic/i.test(raw)))
    return [];
  return {
    title: t`A host that is not in the member list goes on calling this cluster`,
    text: [t`${id} calls, and is no member.`, ...calls.slice(0, 1).map(quoteLine)],
    values: { id },
    lines: calls,
    words: [
      t`The cluster refuses it, so its own data is safe. Mostly it is a member that was removed and still runs, or one of another cluster that was started with addresses of this one.`,
      t`Find its address among the connections to port 2380: each one that belongs to no member. Stop etcd there, or correct its --initial-cluster.`,
    ],
    commands: ['sudo ss -tn sport = :2380', 'etcdctl member list'],
  };
});

/** A host that is gone for good, while the list of a cluster that works still has it. */
export const detectGoneMember: Rule = inText((evidence) => {
  const { lines, printed = [] } = evidence;
  const health = listFacts(printed, 'health').at(-1)?.fact ?? [];
  const [gone, ...others] = health.filter(({ isHealthy }) => !isHealthy);
  const quote = findGoneForGood(evidence);
  if (gone === undefined || others.length > 0 || health.length < 3 || quote === undefined) return [];
  return {
    text: [
      t`You write: "${quote}"`,
      t`${gone.url} does not answer, and the other ${health.length - 1} members are healthy.`,
    ],
    values: { url: gone.url },
    lines: lines.filter(({ raw }) => raw.includes(gone.url) || /unhealthy cluster|deadline exceeded/.test(raw)),
    words: [
      t`If the host of {url} will not come back, take its entry, and only that one, out of the member list. The others have all the data and go on.`,
      t`A new host is added after that, with an empty data directory. Take the old one out of the settings of your tools, too (inventory, --initial-cluster, endpoints).`,
    ],
    commands: ['etcdctl member list -w table', onlyIf('quorum', 'etcdctl member remove ID')],
  };
});

/** OpenShift’s operator counts the members itself. */
const DEGRADED = /(?<up>\d) of (?<total>\d) members are available, (?<node>[\w.-]+) is unhealthy/;
const NEVER_BACK =
  /\b(?:gone|dead|died|destroyed|deleted|broken|failed|replace\w*|for good|not come back|never come back|no longer exists?)\b/i;

export const detectGoneMaster: Rule = inText((evidence) => {
  const degraded = evidence.lines.filter(({ raw }) => DEGRADED.test(raw));
  const { up, total, node = '' } = DEGRADED.exec(degraded[0]?.raw ?? '')?.groups ?? {};
  const quote = listSentences(evidence).find((each) => !DEGRADED.test(each) && NEVER_BACK.test(each));
  if (degraded.length === 0 || quote === undefined) return [];
  if (Number(up) < getQuorum(Number(total))) return [];
  return {
    title: t`etcd still lists {node}, whose host is gone`,
    text: [t`You write: "${quote}"`, ...degraded.slice(0, 1).map(quoteLine)],
    values: { node },
    lines: degraded,
    words: [
      t`The other ${up ?? ''} members have all the data and go on. Do this only if the host of {node} does not come back.`,
      ifOthersHealthy(t`In a pod of a healthy member take the entry of {node}, and no other one, out of the list.`),
      ifOthersHealthy(
        t`Then delete the secrets of {node} in openshift-etcd (their names end in it), and its Node and Machine. After that install the new control plane: the operator adds it to etcd.`,
      ),
    ],
    commands: [
      'oc -n openshift-etcd get pods -l k8s-app=etcd -o wide',
      'oc -n openshift-etcd rsh -c etcdctl POD etcdctl member list -w table',
      ifOthersHealthy('oc -n openshift-etcd rsh -c etcdctl POD etcdctl member remove ID'),
      'oc -n openshift-etcd get secrets | grep {node}',
    ],
  };
});
