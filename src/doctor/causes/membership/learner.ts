/** Cause: a member is still a learner, which refuses most requests and blocks further joins. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { isListTheOnlyEvidence } from '../../checks/joining.ts';
import { checkMembers } from '../../checks/membership.ts';
import { listFacts } from '../../printed/later.ts';
import { WIPE_TALOS } from '../remedies.ts';
import { type Cause, type Check, ifOthersHealthy, onlyIf } from '../types.ts';

/** Finds a learner in the last pasted member list, if the text shows no other problem. */
const detectListedLearner: Check = (evidence) => {
  const list = listFacts(evidence.printed ?? [], 'memberList').at(-1)?.fact ?? [];
  // A member without a name has never started, which is a different cause.
  const learner = list.find(({ isLearner, name }) => isLearner && name !== '');
  if (learner === undefined || !isListTheOnlyEvidence(evidence)) return [];
  return { text: t`The member list shows ${learner.name} as a learner.`, hosts: [learner.name] };
};

export const learner: Cause = {
  id: 'learner',
  family: 'membership',
  title: t`A member is still a learner: it has not caught up with the others`,
  explanation: t`A learner replicates the log and rejects most requests until it is promoted to a full member. Until then, no other member can join. If it never catches up, its etcd is not running, keeps exiting or cannot reach the other members. This blocks kubeadm from adding a control plane node.`,
  patterns: [
    {
      match: /etcdserver: too many learner members/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'unknown',
      title: t`The cluster already has a learner and allows only one at a time`,
      instructions: t`Find the learner in the member list and start etcd on its host if it is not running. Promote it once it has caught up. Then add the next member.`,
      commands: ['etcdctl member list -w table', onlyIf('quorum', 'etcdctl member promote ID')],
    },
    {
      match: anyOf([
        'can only promote a learner member',
        'promote learner: learner is not ready',
        'not yet been promoted from learner',
        'rpc not supported for learner',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'unknown',
    },
  ],
  checks: [checkMembers, detectListedLearner],
  rankAfterEvent: { 'member-added': 6 },
  instructions: [
    t`Send requests to another member for now. On the learner’s host, check that etcd is running and can reach the other members; the end of its log shows the cause. Promote the learner once it has caught up.`,
    ifOthersHealthy(t`With kubeadm: remove the learner, run "kubeadm reset" on the new host, then join again.`),
  ],
  commands: [
    ({ status }) => status,
    ({ log }) => log(),
    'etcdctl member list -w table',
    onlyIf('quorum', 'etcdctl member promote ID'),
  ],
  remedies: {
    talos: {
      instructions: [
        t`Wait for the learner to catch up; its log shows what is holding it back. Do not add another control plane node until then.`,
        ifOthersHealthy(t`If it never catches up, remove it from etcd and reset only this node so that it rejoins.`),
      ],
      commands: [({ log }) => log(), 'etcdctl member list', ifOthersHealthy(WIPE_TALOS)],
    },
    k3s: {
      instructions: [
        t`Only one server can join at a time. Wait until the previous server is ready; if it never is, check its log. Then start this server again.`,
        ifOthersHealthy(t`To abandon the previous server, delete its Kubernetes node, which removes its member.`),
      ],
      commands: ['kubectl get nodes', ({ log }) => log()],
    },
  },
};
