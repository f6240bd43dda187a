/** Cause: the member list still has a host that the user says is gone for good, while the cluster keeps working. */

import { t } from '../../../base/language.ts';
import { getQuorum } from '../../../etcd/members.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { listSentences } from '../../queries.ts';
import { type Cause, type Check, ifOthersHealthy, onlyIf } from '../types.ts';
import { findGoneForGood } from './shared.ts';

/** The user writes that a host is gone for good, and "etcdctl endpoint health" shows exactly one unhealthy member. */
const detectGoneMember: Check = inPastedText((evidence) => {
  const { lines, printed = [] } = evidence;
  const health = listFacts(printed, 'health').at(-1)?.fact ?? [];
  const [unhealthyMember, ...otherUnhealthy] = health.filter(({ isHealthy }) => !isHealthy);
  const quote = findGoneForGood(evidence);
  const keepsQuorum = health.length >= 3;
  if (unhealthyMember === undefined || otherUnhealthy.length > 0 || !keepsQuorum || quote === undefined) return [];
  return {
    text: [
      t`You wrote: "${quote}"`,
      t`${unhealthyMember.url} is not responding; the other ${health.length - 1} members are healthy.`,
    ],
    values: { url: unhealthyMember.url },
    lines: lines.filter(
      ({ raw }) => raw.includes(unhealthyMember.url) || /unhealthy cluster|deadline exceeded/.test(raw),
    ),
    instructions: [
      t`If the host at {url} is permanently gone, remove only its entry from the member list. The other members have all the data and keep running.`,
      t`Then add a new host with an empty data directory. Also remove the old host from your tools’ settings (inventory, --initial-cluster, endpoints).`,
    ],
    commands: ['etcdctl member list -w table', onlyIf('quorum', 'etcdctl member remove ID')],
  };
});

/** The status message of OpenShift's etcd operator about an unhealthy member. */
const DEGRADED = /(?<up>\d) of (?<total>\d) members are available, (?<node>[\w.-]+) is unhealthy/;
const HOST_GONE =
  /\b(?:gone|dead|died|destroyed|deleted|broken|failed|replace\w*|for good|not come back|never come back|no longer exists?)\b/i;

/** The same fault on OpenShift: the operator reports an unhealthy node, and the user writes that a host is gone. */
const detectGoneOpenShiftNode: Check = inPastedText((evidence) => {
  const degraded = evidence.lines.filter(({ raw }) => DEGRADED.test(raw));
  const { up, total, node = '' } = DEGRADED.exec(degraded[0]?.raw ?? '')?.groups ?? {};
  const quote = listSentences(evidence).find((each) => !DEGRADED.test(each) && HOST_GONE.test(each));
  if (degraded.length === 0 || quote === undefined) return [];
  // Without a quorum, no member can be removed.
  if (Number(up) < getQuorum(Number(total))) return [];
  return {
    title: t`etcd still lists {node}, whose host is gone`,
    text: [t`You wrote: "${quote}"`, ...degraded.slice(0, 1).map(quoteLine)],
    values: { node },
    lines: degraded,
    instructions: [
      t`The other ${up ?? ''} members have all the data and keep running. Continue only if the host of {node} is permanently gone.`,
      ifOthersHealthy(t`In a healthy member’s pod, remove only the entry for {node} from the member list.`),
      ifOthersHealthy(
        t`Then delete the secrets for {node} in openshift-etcd (their names end with the node name), and its Node and Machine. Finally, install the new control plane node: the operator adds it to etcd.`,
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

export const goneMemberListed: Cause = {
  id: 'gone-member-listed',
  family: 'membership',
  title: t`The member list includes a host that no longer exists`,
  explanation: t`Deleting a host or node does not remove its etcd member. The cluster keeps counting the member as failed, so cluster-wide health checks fail and the cluster tolerates one less failure.`,
  checks: [detectGoneMember, detectGoneOpenShiftNode],
  leadsTo: ['member-down', 'peer-unreachable', 'reconfiguration-refused'],
  instructions: t`Compare the member list with the running hosts.`,
  commands: ['etcdctl member list -w table'],
  approach: t`Check that the other members are healthy, then remove the stale entry from the member list.`,
};
