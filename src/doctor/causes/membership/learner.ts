import { t } from '../../../base/language.ts';
import { isListAllThereIs } from '../../checks/joining.ts';
import { checkMembers } from '../../checks/membership.ts';
import { listFacts } from '../../printed/later.ts';
import { WIPE_TALOS } from '../remedies.ts';
import { type Cause, type Check, ifOthersHealthy, onlyIf } from '../types.ts';

const detectListedLearner: Check = (evidence) => {
  const list = listFacts(evidence.printed ?? [], 'memberList').at(-1)?.fact ?? [];
  const learner = list.find(({ isLearner, name }) => isLearner && name !== '');
  if (learner === undefined || !isListAllThereIs(evidence)) return [];
  return { text: t`The member list has ${learner.name} as a learner.`, hosts: [learner.name] };
};

export const learner: Cause = {
  id: 'learner',
  family: 'membership',
  title: t`A member is still a learner: it has not caught up with the others`,
  explanation: t`A learner copies the log, and refuses most requests until it is promoted to a full member. Until then no other member can join. If it never catches up, its etcd does not run, ends again and again, or cannot reach the others. kubeadm then stops while it adds a control plane.`,
  patterns: [
    {
      match: /etcdserver: too many learner members/,
      on: 'text',
      certainty: 'proved',
      blames: 'nobody',
      title: t`The cluster has a learner already, and takes one at a time`,
      instructions: t`Find the learner in the member list, and start etcd there if it does not run. Once it has caught up, promote it. Then add the next one.`,
      commands: ['etcdctl member list -w table', onlyIf('quorum', 'etcdctl member promote ID')],
    },
    {
      match:
        /can only promote a learner member|promote learner: learner is not ready|not yet been promoted from learner|rpc not supported for learner/,
      on: 'text',
      certainty: 'proved',
      blames: 'nobody',
    },
  ],
  checks: [checkMembers, detectListedLearner],
  suggestedBy: { 'member-added': 6 },
  instructions: [
    t`Send requests to another member meanwhile. On the learner’s host, find out whether etcd runs and reaches the others; the last lines of its log have the reason. Promote it once it has caught up.`,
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
        t`Wait while it catches up; its log has what keeps it from that. Do not add another control plane node meanwhile.`,
        ifOthersHealthy(t`If it never gets there, remove it from etcd and reset this node alone: it joins again.`),
      ],
      commands: [({ log }) => log(), 'etcdctl member list', ifOthersHealthy(WIPE_TALOS)],
    },
    k3s: {
      instructions: [
        t`One server at a time can join. Wait until the one before is ready; if it never gets there, its log has the reason. Then start this one again.`,
        ifOthersHealthy(t`If the one before is given up, delete its node in Kubernetes: that removes its member.`),
      ],
      commands: ['kubectl get nodes', ({ log }) => log()],
    },
  },
};
