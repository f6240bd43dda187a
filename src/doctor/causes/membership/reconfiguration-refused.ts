/** Cause: the cluster refuses a membership change, because a member is unhealthy or not started yet. */

import { t } from '../../../base/language.ts';
import { formatMemberId } from '../../../etcd/members.ts';
import { anyOf } from '../../any-of.ts';
import { clusterIsHealthy } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { listSentences } from '../../queries.ts';
import { type Cause, type Check, ifOthersHealthy, onlyIf, type Remedy } from '../types.ts';

const SEVERAL =
  '(?:second|2nd|third|3rd|two|both|others?|all|three|remaining|several|nodes|servers|masters|control[- ]planes)';
const TOGETHER =
  '(?:at (?:the )?(?:very )?(?:same|one) (?:time|moment)|simultaneously|at once|in parallel|concurrently)';
const JOIN = String.raw`(?:join\w*|start\w*|add\w*|boot\w*|install\w*|creat\w*|provision\w*|deploy\w*|launch\w*|bring\w*|run\w*)`;
/** The user writes that several hosts join at the same time, in three word orders. */
const JOINS_TOGETHER = [
  new RegExp(String.raw`\b${JOIN}\b[^.;]{0,60}\b${SEVERAL}\b[^.;]{0,60}\b${TOGETHER}\b`, 'i'),
  new RegExp(String.raw`\b${SEVERAL}\b[^.;]{0,60}\b${JOIN}\b[^.;]{0,60}\b${TOGETHER}\b`, 'i'),
  new RegExp(String.raw`\b${TOGETHER}\b[^.;]{0,60}\b${JOIN}\b[^.;]{0,60}\b${SEVERAL}\b`, 'i'),
];
/** A negation at the end of the text before such a phrase: "I did not" before "start both at once". */
const NEGATION = /(?:\b(?:not|never|without|instead of|avoid)|n['’]t) (?:\w+ )?$/i;

const joinsTogether = (sentence: string): boolean =>
  JOINS_TOGETHER.some((pattern) => {
    const found = pattern.exec(sentence);
    return found !== null && !NEGATION.test(sentence.slice(0, found.index));
  });

/** Messages of a server that waits for its own etcd. */
const WAITS_FOR_ETCD = anyOf([
  /(?:127\.0\.0\.1|localhost|\[::1\]):(?:2379|2380|6443|6444|9345)\b.{0,200}refused/,
  'data store connection',
  'to be ready',
  'deadline exceeded',
  'rbac role',
  'unhealthy cluster',
  'too many learner',
  'count is unequal',
  'not enough started',
  'request timed out',
]);
const HAS_OTHER_REASON = /x509|tls: |permission denied|no space|ID mismatch|panic: /i;

const K3S_REMEDY: Remedy = {
  instructions: [
    t`Wait until one server shows Ready in the node list. Then start the next server and wait for it too. Leave the first server and its data as is.`,
    t`Restart the service on the stuck server once the others are Ready.`,
    ifOthersHealthy(
      t`If it still does not join, stop it, delete its node (K3s and RKE2 also remove its etcd entry), rename its server/db directory and start it again.`,
    ),
  ],
  commands: ['kubectl get nodes -o wide', ({ restart }) => restart, ({ log }) => log()],
};
const GENERAL_REMEDY: Remedy = {
  instructions: [
    t`Wait until one new member is healthy and shows "started" in the member list. Then add and start the next one. With kubeadm, run "kubeadm join" on one host at a time.`,
    t`Retry the failed join once the other members are healthy.`,
  ],
  commands: ['etcdctl member list', 'etcdctl endpoint health --cluster'],
};

/** Several hosts join at the same time, and etcd takes one new member after another. */
const detectJoinedTogether: Check = inPastedText((evidence) => {
  const { lines, manager, userContext = [] } = evidence;
  const joinMention = listSentences(evidence).find(joinsTogether);
  const waiting = lines.filter(({ raw, isProse }) => isProse !== true && WAITS_FOR_ETCD.test(raw));
  // The event 'complains': the user writes that something does not work.
  const hasComplaint = userContext.some(({ event }) => event === 'complains');
  if (joinMention === undefined || waiting.length === 0 || !hasComplaint) return [];
  if (lines.some(({ raw, isProse }) => isProse !== true && HAS_OTHER_REASON.test(raw))) return [];
  return {
    title: t`Several hosts joined at once, but etcd accepts only one new member at a time`,
    text: t`You wrote: "${joinMention}"`,
    lines: waiting,
    ...(manager?.kind === 'k3s' ? K3S_REMEDY : GENERAL_REMEDY),
  };
});

/** etcd answered, but could not commit the change on a majority. */
const CHANGE_TIMED_OUT = anyOf([
  /error trying to (?:add|remove|update|promote) member \S{1,40}: (?:context deadline|client: etcd cluster is un)/,
  'etcdserver: request timed out',
]);
const CHANGES_MEMBERS =
  /\betcdctl\b.*\bmember (?:add|remove|update|promote)\b|trying to (?:add|remove|update|promote) member/;

/**
 * Finds a membership change that timed out. It stays silent if the text identifies members, because other causes can
 * then say which of them are down.
 */
const detectStuckChange: Check = inPastedText(({ lines, members }) => {
  const stuck = lines.filter(({ raw, program }) => program !== 'etcd' && CHANGE_TIMED_OUT.test(raw));
  const changesMembers = lines.some(({ raw }) => CHANGES_MEMBERS.test(raw));
  const hasOtherCause = lines.some(({ raw }) => /x509|tls: |connection refused/.test(raw));
  if (stuck.length === 0 || !changesMembers || hasOtherCause || members.length > 0) return [];
  return {
    title: t`The cluster cannot add or remove members without a quorum`,
    text: stuck.slice(0, 2).map(quoteLine),
    lines: lines.filter(
      ({ raw, program }) => program !== 'etcd' && (CHANGE_TIMED_OUT.test(raw) || /context deadline/.test(raw)),
    ),
    instructions: [
      t`A membership change needs votes from more than half of the members: 2 of 3, 3 of 5. First start etcd on the hosts that are down. Then run the command again.`,
      t`If they are permanently gone, first copy a remaining member’s data directory: it may be the only copy. Then make that member a single-member cluster and add the others as new members.`,
    ],
    commands: ['etcdctl endpoint status --cluster -w table'],
  };
});

const CHANGE_REFUSED = /not enough started members|unhealthy cluster/;

/** A change was refused, and the pasted member list has exactly one member that has never started (it has no name). */
const detectUnstartedMember: Check = inPastedText(({ lines, printed = [] }) => {
  const refused = lines.filter(({ raw }) => CHANGE_REFUSED.test(raw));
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const [member, ...others] = list.filter(({ name }) => name === '');
  if (refused.length === 0 || member === undefined || others.length > 0) return [];
  const url = member.peerUrls[0] ?? '';
  return {
    title: t`The cluster accepts no new members until the member at {url} starts`,
    text: [
      t`The member list includes ${url}, which was added but never started.`,
      ...refused.slice(0, 1).map(quoteLine),
    ],
    values: { url },
    lines: refused,
    instructions: [
      t`Start etcd on that host with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. Once it is healthy, run your command again.`,
      t`If it will never run, remove its entry: it has no data, so nothing is lost.`,
    ],
    commands: [onlyIf('quorum', `etcdctl member remove ${formatMemberId(member.id)}`)],
  };
});

export const reconfigurationRefused: Cause = {
  id: 'reconfiguration-refused',
  family: 'membership',
  title: t`The cluster refuses to add or remove a member because it could lose quorum`,
  explanation: t`A new member counts toward the quorum as soon as it is added, even before it starts. So etcd rejects membership changes while a member is unhealthy or an added member has not started yet.`,
  patterns: [
    {
      match: anyOf([
        're-configuration failed due to not enough started members',
        'etcdserver: unhealthy cluster',
        /rejecting (?:member )?(?:add|remove|promote)/,
        /[Rr]eject (?:add|remove|promote) member request/,
        'not enough started members',
        /error (?:adding|removing|updating|promoting) member/,
        /failed to (?:add|remove|update|promote) a member/,
        'Validation on configuration change failed',
        'reconfigure breaks active quorum',
        'unexpected response status when trying to join etcd cluster: 500',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      // Excludes errors about learners, which have their own cause, and the failed leadership transfer of a member that
      // stops while the others are down.
      when: ({ message }) => !/^leadership transfer failed|learner/.test(message),
    },
  ],
  checks: [detectJoinedTogether, detectStuckChange, detectUnstartedMember],
  ruledOutByLaterOutput: [clusterIsHealthy],
  instructions: [
    t`Start the member that was added last. Wait until all members are healthy, then retry. A learner can be promoted once it has caught up.`,
    t`Compare the member list with the running hosts. An entry for a host that was reset, deleted or reinstalled still counts: remove only that entry.`,
    ifOthersHealthy(t`If that member will never start, remove it.`),
  ],
  commands: ['etcdctl member list', 'etcdctl endpoint health --cluster'],
};
