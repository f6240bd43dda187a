/** Members that join, and clusters that wait for them: each counts from the moment it is added. Pure. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getQuorum } from '../../etcd/members.ts';
import { quoteTold } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { readInitialCluster } from '../log/pasted-settings.ts';
import { judgeOnce } from '../log/whole-text.ts';
import { listFacts } from '../printed/later.ts';
import { listSentences } from '../queries.ts';
import { ifOthersHealthy, ifQuorumLost, type Steps } from '../types.ts';
import { inText, type Rule } from './frame.ts';

const IS_SILENT = /deadline exceeded|timed? ?out|unhealthy|cluster is unavailable/i;
/** Such a connection has a cause of its own, and a member that joins another one. */
const HAS_REASON = /x509|tls: |refused|no such host|no route|denied|flag provided|state[= ]["']?existing/i;

/** Whether a line tells of a connection between members. */
const isAboutPeers = ({ raw, program, port }: LogLine): boolean =>
  port === 'peer' || (program === 'etcd' && /prober|rafthttp|peer [0-9a-f]{8,16}/.test(raw));

/**
 * At the first start the log gets one entry for each member, all of term 1. The first leader adds one of a later term (raft,
 * Bootstrap and becomeLeader).
 */
const NEVER_LED = /\[logterm: 1, index: (?<size>[2-9])\] sent (?:Msg(?:Pre)?Vote|vote) request/;
const HAS_LEADER = /became leader|(?:elected|changed) leader|has already been bootstrapped|ID mismatch/i;

/** The first of several members: it answers only once more than half of them run. */
export const hasNeverLed = judgeOnce((lines) => lines.some(({ raw }) => NEVER_LED.test(raw)));

/** Elections of a cluster whose other members have not been started yet. */
export const detectNeverLed: Rule = inText(({ lines }) => {
  const asking = lines.filter(({ raw }) => NEVER_LED.test(raw));
  const size = Number(NEVER_LED.exec(asking[0]?.raw ?? '')?.groups?.size);
  const isExplained = lines.some(
    (line) => HAS_REASON.test(line.raw) || isAboutPeers(line) || HAS_LEADER.test(line.raw),
  );
  if (asking.length === 0 || isExplained) return [];
  return {
    text: t`This cluster has never had a leader: it was made with ${size} members, and ${getQuorum(size)} of them must run.`,
    lines: asking,
    words: t`Start etcd on the other hosts, too, with the same --initial-cluster.`,
    commands: [({ status }) => status, ({ log }) => log()],
  };
});

export const detectWaitingForOthers: Rule = inText(({ lines, printed = [] }) => {
  const lists = new Set(lines.map((line) => readInitialCluster(line).join()).filter((list) => list !== ''));
  const [list = '', ...others] = lists;
  const names = list.split(',').map((pair) => pair.replace(/=.*/, ''));
  if (others.length > 0 || names.length < 2) return [];
  const silent = lines.filter(({ raw }) => IS_SILENT.test(raw));
  const isExplained = lines.some((line) => HAS_REASON.test(line.raw) || isAboutPeers(line));
  const hasRun = listFacts(printed, 'memberList').length > 0 || listFacts(printed, 'health').length > 1;
  if (silent.length === 0 || isExplained || hasRun) return [];
  return {
    text: t`--initial-cluster has ${names.length} members. Until ${getQuorum(names.length)} of them run, none answers, and each request times out.`,
    lines: silent,
    words: t`Start etcd on the other hosts, too (${formatList(names)}), with the same --initial-cluster. Then ask again.`,
    commands: [({ status }) => status, ({ log }) => log()],
  };
});

/** A user asks for help, and no error in the text says more than the member list. */
const isListAllThereIs = ({ lines, told = [] }: Evidence): boolean =>
  told.some(({ event }) => event === 'complains' || event === 'asks') &&
  !lines.some(
    ({ raw, error, level }) =>
      error !== '' ||
      /error|fatal/.test(level ?? '') ||
      HAS_REASON.test(raw) ||
      IS_SILENT.test(raw) ||
      /^Error\b/.test(raw),
  );

/** A member that was added waits for its first start, while the others work. */
export const detectFirstStart: Rule = (evidence) => {
  const list = listFacts(evidence.printed ?? [], 'memberList').at(-1)?.fact ?? [];
  const waiting = list.filter(({ name }) => name === '');
  const [member, ...others] = waiting;
  const hasQuorum = list.length - waiting.length >= getQuorum(list.length);
  if (member === undefined || others.length > 0 || !hasQuorum || !isListAllThereIs(evidence)) return [];
  return {
    title: t`The member at ${member.peerUrls[0] ?? ''} was added, and has not started yet`,
    text: t`The other members work without it: ${list.length - 1} of ${list.length} run.`,
    words: [
      t`Start etcd on that host with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. K3s and RKE2 do that by themselves when they start with --server and without an old server/db folder.`,
      t`If it does not stay up, the last lines of its log on that host have the reason.`,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  };
};

export const detectListedLearner: Rule = (evidence) => {
  const list = listFacts(evidence.printed ?? [], 'memberList').at(-1)?.fact ?? [];
  const learner = list.find(({ isLearner, name }) => isLearner && name !== '');
  if (learner === undefined || !isListAllThereIs(evidence)) return [];
  return { text: t`The member list has ${learner.name} as a learner.`, hosts: [learner.name] };
};

/** Votes are asked of one other member alone, and it never answered. */
export const isWithoutOnlyOther = judgeOnce((lines: readonly LogLine[]) => {
  const asked = lines.flatMap(
    ({ raw }) => /sent (?:Msg(?:Pre)?Vote|vote) request to ([0-9a-f]{8,16})/.exec(raw)?.[1] ?? [],
  );
  const [peer = ''] = asked;
  const about = lines.filter(({ raw }) => raw.includes(peer));
  return (
    asked.length > 0 &&
    !hasNeverLed(lines) &&
    asked.every((each) => each === peer) &&
    (about.some(({ raw }) => /could not connect|detected unhealthy/.test(raw)) ||
      lines.some(({ raw }) => /\bmember add\b/.test(raw))) &&
    !about.some(({ raw }) => raw.includes('became active') || raw.includes(`VoteResp from ${peer}`))
  );
});

const OF_KUBEADM: Steps = {
  words: [
    t`On the host that joined, mend what stopped it (a full disk, a missing image), and let its kubelet start etcd: the manifest is /etc/kubernetes/manifests/etcd.yaml, and needs --initial-cluster-state=existing and both members in --initial-cluster. As soon as it runs there is a leader, and the API server works again.`,
    ifOthersHealthy(
      t`Only then it can leave again, if you do not want it: "kubeadm reset" on that host takes it out of etcd.`,
    ),
    t`If it cannot run: copy /var/lib/etcd of the first host to another place before anything else. It has the only copy of the data.`,
    ifQuorumLost(
      t`Then add --force-new-cluster to the first host’s manifest: it keeps the data, and is a cluster of one. Take the flag out again once it answers.`,
    ),
  ],
  commands: ['sudo crictl ps -a --name etcd', 'sudo cat /etc/kubernetes/manifests/etcd.yaml', 'df -h /var/lib'],
};

/**
 * A cluster of one took a second member, which does not run: each needs the other now. Its user tells that the other one was just
 * added.
 */
export const detectJoinedAndGone: Rule = inText(({ lines, told = [] }) => {
  const added = told.find(({ event }) => event === 'member-added');
  const asking = lines.find(({ raw }) => /sent (?:Msg(?:Pre)?Vote|vote) request to/.test(raw));
  if (added === undefined || asking === undefined || !isWithoutOnlyOther(lines)) return [];
  const isOfKubeadm = lines.some(({ raw }) =>
    /\bkubeadm\b|\bcontrol[- ]?planes?\b|\bkubelet\b|\/etc\/kubernetes/i.test(raw),
  );
  return {
    title: t`The second member does not run, and a cluster of two needs both`,
    text: [quoteTold(added), quoteLine(asking)],
    lines: lines.filter(
      ({ raw, isProse }) => isProse !== true && /candidate|Vote|election|could not connect|refused/.test(raw),
    ),
    ...(isOfKubeadm && { ...OF_KUBEADM }),
  };
});

const ADDED =
  /^Member +(?<id>[0-9a-f]{8,16}) added to cluster|^Added member named \S+ with ID (?<old>[0-9a-f]{8,16}) to cluster/;
const STUCK = /deadline exceeded|request timed out|no leader|cluster is unavailable/;

/** A command of the text added a member, and from then on the cluster answers none. */
export const detectAddedAndStuck: Rule = inText(({ lines, printed = [] }) => {
  const rows = lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0));
  const at = rows.findIndex(({ raw }) => ADDED.test(raw));
  const added = rows[at];
  const stuck = rows
    .slice(at + 1)
    .filter(({ raw, program, isProse }) => program !== 'etcd' && !isProse && STUCK.test(raw));
  const hasReason = lines.some(({ raw }) => /x509|tls: |ID mismatch/.test(raw));
  if (added === undefined || stuck.length === 0 || hasReason) return [];
  if (listFacts(printed, 'memberList').some(({ fact }) => fact.length > 2)) return [];
  const url = lines.flatMap(({ raw }) => /\bmember add\b.*?(https?:\/\/[^\s"',]+)/.exec(raw)?.[1] ?? [])[0];
  return {
    title: t`The new member counts already, but does not run: the cluster has lost its quorum`,
    text: [quoteLine(added), ...stuck.slice(0, 1).map(quoteLine)],
    lines: stuck,
    words: [
      url === undefined
        ? t`Start etcd on the new host: with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. As soon as it runs, the cluster answers again. Removing it needs the quorum, too.`
        : t`Start etcd at ${url}, as "member add" said: with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. As soon as it runs, the cluster answers again. Removing it needs the quorum, too.`,
      t`If that address was mistyped: give it to the new host as a second one for this while (ip address add). Once both run, correct it with "member update".`,
      t`If that is not possible, and there was one member before: stop it, and copy its data directory, which is the only copy.`,
      ifQuorumLost(
        t`Then start it once with --force-new-cluster, and after that without it: it keeps the data, and is a cluster of one again.`,
      ),
    ],
  };
});

const SEVERAL =
  '(?:second|2nd|third|3rd|two|both|others?|all|three|remaining|several|nodes|servers|masters|control[- ]planes)';
const TOGETHER =
  '(?:at (?:the )?(?:very )?(?:same|one) (?:time|moment)|simultaneously|at once|in parallel|concurrently)';
const JOIN = String.raw`(?:join\w*|start\w*|add\w*|boot\w*|install\w*|creat\w*|provision\w*|deploy\w*|launch\w*|bring\w*|run\w*)`;
const JOINS_TOGETHER = [
  new RegExp(String.raw`\b${JOIN}\b[^.;]{0,60}\b${SEVERAL}\b[^.;]{0,60}\b${TOGETHER}\b`, 'i'),
  new RegExp(String.raw`\b${SEVERAL}\b[^.;]{0,60}\b${JOIN}\b[^.;]{0,60}\b${TOGETHER}\b`, 'i'),
  new RegExp(String.raw`\b${TOGETHER}\b[^.;]{0,60}\b${JOIN}\b[^.;]{0,60}\b${SEVERAL}\b`, 'i'),
];
/** Before those words: it is not what happened. */
const IS_DENIED = /(?:\b(?:not|never|without|instead of|avoid)|n['’]t) (?:\w+ )?$/i;

const joinsTogether = (sentence: string): boolean =>
  JOINS_TOGETHER.some((pattern) => {
    const found = pattern.exec(sentence);
    return found !== null && !IS_DENIED.test(sentence.slice(0, found.index));
  });

/** What a server says that waits for its own etcd. */
const WAITS =
  /(?:127\.0\.0\.1|localhost|\[::1\]):(?:2379|2380|6443|6444|9345)\b.{0,200}refused|data store connection|to be ready|deadline exceeded|rbac role|unhealthy cluster|too many learner|count is unequal|not enough started|request timed out/;
const HAS_OTHER_REASON = /x509|tls: |permission denied|no space|ID mismatch|panic: /i;

const OF_K3S: Steps = {
  words: [
    t`Let one server finish: it has to be Ready in the list of nodes. Then start the next one, and wait for that one, too. The first server and its data stay as they are.`,
    t`The server that hangs: restart its service once the others are Ready.`,
    ifOthersHealthy(
      t`If it still does not join, stop it, delete its node (K3s and RKE2 take its entry out of etcd with it), rename its own folder server/db, and start it again.`,
    ),
  ],
  commands: ['kubectl get nodes -o wide', ({ restart }) => restart, ({ log }) => log()],
};
const OF_ANY: Steps = {
  words: [
    t`Let one new member finish first: "started" in the member list, and healthy. Then add and start the next one. With kubeadm: run "kubeadm join" on one host after another.`,
    t`The one that failed: once the others are healthy, repeat its join.`,
  ],
  commands: ['etcdctl member list', 'etcdctl endpoint health --cluster'],
};

/** Several hosts join at the same time, and etcd takes one new member after another. */
export const detectJoinedTogether: Rule = inText((evidence) => {
  const { lines, manager, told = [] } = evidence;
  const joining = listSentences(evidence).find(joinsTogether);
  const waiting = lines.filter(({ raw, isProse }) => isProse !== true && WAITS.test(raw));
  const isTrouble = told.some(({ event }) => event === 'complains');
  if (joining === undefined || waiting.length === 0 || !isTrouble) return [];
  if (lines.some(({ raw, isProse }) => isProse !== true && HAS_OTHER_REASON.test(raw))) return [];
  return {
    title: t`Several hosts joined at the same time: etcd takes one new member after another`,
    text: t`You write: "${joining}"`,
    lines: waiting,
    ...(manager?.kind === 'k3s' ? OF_K3S : OF_ANY),
  };
});
