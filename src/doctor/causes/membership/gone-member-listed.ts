import { t } from '../../../base/language.ts';
import { getQuorum } from '../../../etcd/members.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { listSentences } from '../../queries.ts';
import { type Cause, type Check, ifOthersHealthy, onlyIf } from '../types.ts';
import { findGoneForGood } from './shared.ts';

/** A host that is gone for good, while the list of a cluster that works still has it. */
const detectGoneMember: Check = inPastedText((evidence) => {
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
    instructions: [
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

const detectGoneMaster: Check = inPastedText((evidence) => {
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
    instructions: [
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

export const goneMemberListed: Cause = {
  id: 'gone-member-listed',
  family: 'membership',
  title: t`The member list still has a host that is gone`,
  explanation: t`Deleting a host or a node takes no member out of etcd. The cluster goes on counting it as one that failed, health checks of the whole cluster fail, and it bears one failure less.`,
  checks: [detectGoneMember, detectGoneMaster],
  leadsTo: ['member-down', 'peer-unreachable', 'reconfiguration-refused'],
  instructions: t`Compare the member list with the hosts that run.`,
  commands: ['etcdctl member list -w table'],
  approach: t`Check that the other members work, then remove the outdated entry from the member list.`,
};
