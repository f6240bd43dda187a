import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { checkMembers } from '../../checks/membership.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { ifText } from '../../log/whole-text.ts';
import { listSentences } from '../../queries.ts';
import { ADD_MEMBER, REJOIN_REMEDIES, REMOVE_MEMBER, REPLACE_WITH_PROFILE } from '../remedies.ts';
import { type Cause, type Check, DOWN, ifOthersHealthy, ifQuorumLost, type Pattern } from '../types.ts';

/** Static pods use a host directory, not volume claims. */
const isOfPod = (lines: readonly LogLine[]): boolean =>
  lines.some(({ raw }) => /\b(?:pods?|statefulsets?|helm|charts?|emptyDir|pvc|persistentvolume\w*)\b/i.test(raw)) &&
  !lines.some(({ raw }) => /\bkubeadm\b|\/etc\/kubernetes\/manifests|\bkubelet\b|\b(?:k3s|rke2)\b/i.test(raw));

const LOST_WITH_POD: Omit<Pattern, 'match'> = {
  title: t`The pod of this member lost its data, and the cluster still has its old entry`,
  instructions: [
    t`See which volume the pod has at etcd’s data directory. An emptyDir, or none, is gone with each pod: give it a persistent one (volumeClaimTemplates of the StatefulSet, persistence.enabled in a chart), or each restart ends like this.`,
    t`Then the member gets a new entry, on one of the other pods: "etcdctl member list" shows the old one.`,
    ifOthersHealthy(
      t`Remove that entry, add the member again with the same peer URL, and start its pod with ETCD_INITIAL_CLUSTER_STATE=existing.`,
    ),
    ifQuorumLost(
      t`If all pods have lost their data, there is no cluster left to join: start all of them with ETCD_INITIAL_CLUSTER_STATE=new, or restore a snapshot.`,
    ),
  ],
  commands: [
    'kubectl describe pod POD',
    'kubectl get pvc',
    'kubectl exec OTHER_POD -- etcdctl member list',
    ifOthersHealthy('kubectl exec OTHER_POD -- etcdctl member remove ID'),
  ],
};

const ALREADY_BOOTSTRAPPED: readonly Pattern[] = [
  {
    match: /member \S{1,40} has already been bootstrapped/,
    on: 'text',
    certainty: 'proved',
    when: ifText(isOfPod),
    ...LOST_WITH_POD,
  },
  {
    match: /member \S{1,40} has already been bootstrapped/,
    on: 'text',
    certainty: 'proved',
    when: ifText((lines) => lines.some(({ raw }) => /\[PD:|\bpd-(?:server|ctl)\b|\btiup\b/.test(raw))),
    instructions: [
      t`PD has etcd in it. See whether the other PDs work: they have all the data, and TiKV’s data is not concerned.`,
      ifOthersHealthy(
        t`Take this PD out of the list by its name ("member delete name NAME" in pd-ctl). Then start it with an empty data directory, and --join with the client URL of a PD that runs in place of --initial-cluster.`,
      ),
      ifOthersHealthy(t`With TiUP: scale this PD in with --force, then out again.`),
    ],
    commands: ['pd-ctl -u http://PEER:2379 member', 'pd-ctl -u http://PEER:2379 health'],
  },
  { match: /member \S{1,40} has already been bootstrapped/, on: 'text', certainty: 'proved' },
];

/** Several members, or a cluster that goes on without this one. */
const HAS_OTHERS =
  /\b(?:(?:re-?)?join(?:s|ed|ing)?|(?:second|third|other|remaining|another|one of|[2-9]|three|five) (?:\w+ ){0,3}(?:nodes?|masters?|members?|servers?|control[- ]planes?))\b/i;
/** etcd does not answer on the host itself, or the member list is not what it should be. */
const IS_DOWN = /(?:127\.0\.0\.1|localhost|\[::1\]):(?:2379|2380|4001)\b.{0,120}refused|etcd cluster is unavailable/;

/** The user mentions a new disk or host that fails to join: the other members still have its old entry. */
const detectLostMember: Check = inPastedText(({ lines, userContext = [], printed = [] }) => {
  const lost = userContext.filter(({ event }) => event === 'disk-lost' || event === 'host-remade');
  const trouble = userContext.filter(({ event }) => event === 'complains');
  const hasOthers = [...lost, ...trouble].some(({ quote }) => HAS_OTHERS.test(quote));
  const down = lines.filter(({ raw }) => IS_DOWN.test(raw));
  // etcd's own errors outrank the user's description.
  const isExplained = lines.some(({ isOwn, level }) => isOwn && level !== undefined && /warn|error|fatal/.test(level));
  const isStarted = printed.some(({ services = [] }) => services.some(({ isRunning }) => isRunning));
  if (lost.length === 0 || down.length === 0 || !hasOthers || isExplained || isStarted) return [];
  return {
    title: t`This member has lost its data, and the other members still have its old entry`,
    text: [...unique(lost.map(quoteStatement)), t`etcd does not run on this host.`],
    lines: down,
    instructions: [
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

/** Only a leader logs this, about a member that lost entries it had acknowledged. */
const LEADER_WAITS = /received (?:msgApp|MsgAppResp) rejection\b.{0,120}? from (?<member>[0-9a-f]{8,16})/;
const NO_DATA =
  /\b(?:no|empty|lost|missing|without|new|fresh|wiped|deleted) (?:its |the |an? |any )?(?:\w+ )?data(?:[- ]?dir\w*)?\b/i;

/** The same fault as seen in the leader's log, together with the user's description. */
const detectEmptyFollower: Check = inPastedText((evidence) => {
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
    instructions: [
      t`Stop the empty member ({member}), and leave the one that wrote this log alone: it is the leader, and has the data. Copy its data directory first if it is the only one left.`,
      t`On the leader take the entry {member} out of the member list, and add the host again as a new member. Then start it with an empty data directory and --initial-cluster-state=existing.`,
      ifQuorumLost(
        t`In a cluster of two the removal may time out, because it needs both. Then the leader is started once with --force-new-cluster, after its data was copied, and the other one is added to it.`,
      ),
    ],
    commands: ['etcdctl member list', ({ settings }) => settings],
  };
});

const detectEmptyReturn: Check = ({ lines, userContext = [] }) => {
  const empty = lines.filter(({ raw }) => HAS_NOTHING.test(raw));
  const [line] = empty;
  const lost = userContext.find(
    ({ event }) => event === 'disk-lost' || event === 'host-remade' || event === 'restored',
  );
  if (line === undefined) return [];
  return {
    title: t`This member came back without its data, under its old entry in the member list`,
    text: [...(lost ? [quoteStatement(lost)] : []), quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: lines.filter(({ raw }) => /tocommit\(|Was the raft log corrupted/.test(raw)),
    instructions: [
      t`Leave it stopped. See on another member whether the others work: they have all the data.`,
      t`If they do, this host needs a new entry: take out its old one, add it again, and start it with an empty data directory and --initial-cluster-state=existing.`,
      t`If its data lies elsewhere (a volume that is not mounted, another --data-dir), start it with that instead.`,
    ],
    commands: ['etcdctl --endpoints=PEER:2379 member list', ({ settings }) => settings],
  };
};

export const alreadyBootstrapped: Cause = {
  id: 'already-bootstrapped',
  family: 'membership',
  title: t`The cluster knows this member as started, but its data directory is empty`,
  explanation: t`The member has lost its data (a new disk, another --data-dir, a volume that is not mounted) and starts as if the cluster were new. The others still know it, and it may not come back empty under its old identity. While they work, nothing is lost: it gets a new entry, and copies the data from them.`,
  patterns: ALREADY_BOOTSTRAPPED,
  checks: [checkMembers, detectLostMember, detectEmptyReturn, detectEmptyFollower],
  ruledOutBy: [etcdIsRunning],
  suggestedBy: { 'host-remade': 1, 'disk-lost': 1 },
  leadsTo: DOWN,
  instructions: [
    t`If the data lies elsewhere, correct --data-dir.`,
    ifOthersHealthy(
      t`Otherwise remove the member and add it again; then start it with --initial-cluster-state=existing.`,
    ),
  ],
  commands: [REMOVE_MEMBER, ADD_MEMBER],
  approach: t`Bring back the member’s original data, or replace the member.`,
  remedies: {
    ...REJOIN_REMEDIES,
    profile: {
      instructions: [
        t`If its disk is only not mounted, mount it and start etcd.`,
        ifOthersHealthy(t`Otherwise put a new member in its place: it copies the data from the others.`),
      ],
      commands: [REPLACE_WITH_PROFILE],
    },
  },
};
