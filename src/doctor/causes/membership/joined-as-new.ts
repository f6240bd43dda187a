import { t } from '../../../base/language.ts';
import { listMemberLists, type MemberList } from '../../checks/member-lists.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import { getSettingValue, listSentences, parseInitialCluster } from '../../queries.ts';
import { type Cause, type Check, ifOthersHealthy, ifQuorumLost, type Observation, type Remedy } from '../types.ts';

const STEPS: Remedy = {
  instructions: [
    t`On the added member only: stop etcd, move its data directory aside, set --initial-cluster-state=existing, and start it.`,
    t`Its --initial-cluster must list all members, including itself. It copies the data from the others; keep the old directory until it has.`,
    t`If the others do not list it yet, announce it with "member add" first; one that is listed needs no second one.`,
  ],
  commands: ['etcdctl --endpoints=PEER:2379 member list', ({ settings }) => settings],
};

/** The other members still have the host's old entry. */
const AFTER_LOSS: Remedy = {
  instructions: [
    t`Stop etcd on {host}, and on no other member: it has made a new, empty cluster of its own. The others have the data, and theirs stays as it is.`,
    t`On one of the others look at the member list, and whether they are healthy.`,
    ifOthersHealthy(
      t`Remove the old entry of {host} there, and add it again ("member add"). Then set --initial-cluster-state=existing on {host}, move its data directory aside, and start it: it copies the data from the others.`,
    ),
  ],
  commands: [
    'etcdctl --endpoints=PEER:2379 member list',
    ifOthersHealthy('etcdctl --endpoints=PEER:2379 member remove ID'),
    ({ settings }) => settings,
  ],
};

/** Pods of one StatefulSet, or hosts that are numbered, have names with the same stem. */
const isSibling = (one: string, other: string): boolean =>
  /\d$/.test(one) && one !== other && one.replace(/\d+$/, '') === other.replace(/\d+$/, '');

/** Two member lists that disagree: one of them shows a member as a cluster of its own. */
function compareLists(evidence: Evidence): Observation[] {
  const lists = listMemberLists(evidence).filter(({ line }) => line === undefined);
  const alone = lists.flatMap(({ members }) => (members.length === 1 ? members : []));
  const others = lists.flatMap(({ members }) => (members.length > 1 ? members : []));
  return alone.flatMap((own) => {
    const listed = others.find(({ url, id }) => url === own.url && id !== own.id);
    const isMissing =
      !others.some(({ url }) => url === own.url) && others.some(({ name }) => isSibling(own.name, name));
    if (listed === undefined)
      return isMissing
        ? { text: t`${own.name} lists only itself, and the list of the others lacks it.`, hosts: [own.name], ...STEPS }
        : [];
    return {
      text: t`${own.name} lists only itself, as ${own.id ?? ''}; the others have ${listed.id ?? ''} for ${own.url}${listed.name === '' ? t`, which has not started yet` : ''}.`,
      hosts: [own.name],
      ...STEPS,
    };
  });
}

/** Several hosts list one member with etcd's defaults: each was started before it had settings. */
function findDefaults(evidence: Evidence): Observation | [] {
  const lists = listMemberLists(evidence).filter(({ line }) => line === undefined);
  const isDefault = ({ members: [only, ...others] }: MemberList): boolean =>
    others.length === 0 && only?.name === 'default' && /localhost|127\.0\.0\.1/.test(only.url);
  if (lists.length < 2 || !lists.every(isDefault)) return [];
  return {
    title: t`Each host has a cluster of its own, made with etcd’s defaults`,
    text: t`${lists.length} member lists have only "default" at http://localhost:2380.`,
    instructions: [
      t`etcd ran before it had its settings, as packages start it at once, or it does not read the file that you changed. See which files its service names: on Debian and Ubuntu it is /etc/default/etcd.`,
      t`Once it reads them: what was made with the defaults still counts, because --initial-cluster is read only at the first start. If these clusters hold nothing yet, stop etcd on all hosts, put each data directory aside, and start all of them together.`,
    ],
    commands: [({ settings }) => settings],
  };
}

const MACHINE = '(?:vms?|machines?|hosts?|servers?|nodes?|images?|templates?|disks?|instances?)';
const CLONED = new RegExp(
  String.raw`\bclon(?:e|ed|es|ing)\b[^.;]{0,40}\b${MACHINE}\b|\b${MACHINE}\b[^.;]{0,40}\b(?:cloned|clones|copied)\b|\bfrom (?:the same|an?|one) (?:vm )?(?:image|template|snapshot)\b`,
  'i',
);

/** A machine that was copied with its data has the identity of the first one. */
function findClones(evidence: Evidence): Observation | [] {
  const lists = listMemberLists(evidence).filter(({ line }) => line === undefined);
  const [only, ...others] = lists.at(-1)?.members ?? [];
  const mention = listSentences(evidence).find((each) => CLONED.test(each));
  const isOfSeveral = listSentences(evidence).some((each) =>
    /\b(?:all|both|each|two|three|five|other|others|[2-9])\b/i.test(each),
  );
  if (mention === undefined || only === undefined || others.length > 0 || !isOfSeveral) return [];
  return {
    title: t`The hosts were copied with etcd’s data, so each is the same cluster of one`,
    text: [t`You write: "${mention}"`, t`The member list has only ${only.name || only.url}.`],
    instructions: [
      t`Names and addresses in the settings count only at the first start, and that was on the machine that was copied. Choose the host whose data counts, and leave that one as it is.`,
      ifOthersHealthy(
        t`Correct its own address there with "member update". On each of the others stop etcd, and put the copied data directory aside. Then add one after another: "member add" on the first host, and a start with --initial-cluster-state=existing.`,
      ),
      ifQuorumLost(
        t`If nothing is stored yet: put the data aside on all of them, and start them together with the same --initial-cluster.`,
      ),
    ],
    commands: ['etcdctl member list', ({ settings }) => settings],
  };
}

/** Members that are unknown here call, or this one calls others that have another cluster ID. */
const IS_FOREIGN = /failed to find (?:member|remote peer)|cluster ID mismatch/i;

const startsAnew = (member: MemberEvidence): boolean =>
  parseInitialCluster(member).length > 1 && !/existing/.test(getSettingValue(member, 'initial-cluster-state'));

/** The state defaults to "new". Only the user can say that the cluster existed before. */
function compareSettings({ lines, members, userContext = [] }: Evidence): Observation | [] {
  const foreign = lines.filter(({ raw }) => IS_FOREIGN.test(raw));
  const isAdded =
    userContext.some(({ event }) => event === 'member-added') ||
    lines.some(({ raw }) => /\bmember add\b|\bunstarted\b/.test(raw));
  const remade = userContext.find(({ event }) => event === 'host-remade' || event === 'disk-lost');
  const [member, ...others] = members.filter(({ settings }) => settings.length > 0);
  if ((!isAdded && remade === undefined) || foreign.length === 0 || others.length > 0) return [];
  if (member === undefined) {
    const mismatch = foreign.filter(({ raw }) => /mismatch/i.test(raw));
    // With "existing" it would have taken the cluster's ID, unless it has older data: the steps cover both.
    const text = [t`The added member has another cluster ID.`, ...mismatch.slice(0, 1).map(quoteLine)];
    return isAdded && mismatch.length > 0 ? { text, lines: mismatch, ...STEPS } : [];
  }
  if (!startsAnew(member)) return [];
  return {
    text: [
      ...(remade ? [quoteStatement(remade)] : []),
      remade
        ? t`${member.name} was started without --initial-cluster-state=existing, although the cluster was there.`
        : t`${member.name} was added to a cluster, and starts without --initial-cluster-state=existing.`,
      ...foreign.slice(0, 1).map(quoteLine),
    ],
    hosts: [member.name],
    lines: foreign,
    ...(remade ? AFTER_LOSS : STEPS),
  };
}

const detectOwnCluster: Check = (evidence) =>
  evidence.source === 'lines'
    ? [findDefaults(evidence), findClones(evidence), compareLists(evidence), compareSettings(evidence)]
        .flat()
        .slice(0, 1)
    : [];

export const joinedAsNew: Cause = {
  id: 'joined-as-new',
  family: 'membership',
  title: t`A member that should join the cluster has made one of its own`,
  explanation: t`At its first start a member either makes a cluster (--initial-cluster-state=new, which is also the default) or joins one (existing). Once it has data it keeps to that, whatever its settings say later.`,
  checks: [detectOwnCluster],
  leadsTo: ['cluster-id-mismatch', 'member-not-started', 'member-removed'],
  instructions: t`Compare the member lists of all hosts, and --initial-cluster-state on the one that was added last.`,
  commands: ['etcdctl member list -w table'],
  approach: t`Stop the member that formed its own cluster, and join it to the existing one with --initial-cluster-state=existing.`,
};
