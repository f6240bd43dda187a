import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { normalizeUrl } from '../../../etcd/members.ts';
import { etcdIsRunning, memberIsListed } from '../../checks/contradictions.ts';
import { citeLine } from '../../checks/helpers.ts';
import { checkMembers } from '../../checks/membership.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { ifText } from '../../log/whole-text.ts';
import { getSettingValue, parseInitialCluster } from '../../queries.ts';
import { type Cause, type Check, DOWN, ifOthersHealthy, type Observation, onlyIf } from '../types.ts';

interface Listed {
  /** Empty until it is started. */
  name: string;
  url: string;
}

const MEMBER = /PeerURLs:\[(?<urls>[^\]]{1,1000})\][^&]{0,400}?Name:(?<name>[\w.-]*)/g;

const readList = ({ message, error }: LogLine): Listed[] =>
  [...`${message} ${error}`.matchAll(MEMBER)].map(({ groups }) => ({
    name: groups?.name ?? '',
    url: groups?.urls?.split(' ')[0] ?? '',
  }));

const formatEntry = (members: readonly Listed[]): string => members.map(({ name, url }) => `${name}=${url}`).join(',');

const isIn = (members: readonly Listed[], { url }: Listed): boolean =>
  members.some((each) => normalizeUrl(each.url) === normalizeUrl(url));

/** @param own name of the member that starts */
function explainDifference(
  listed: readonly Listed[],
  configured: readonly Listed[],
  own: string,
): Omit<Observation, 'lines'> | undefined {
  const early = configured.filter((each) => !isIn(listed, each));
  const absent = listed.filter((each) => !isIn(configured, each));
  const [first] = early;
  if (first !== undefined && early.some(({ name }) => name === own))
    return {
      text: t`${own} is in its --initial-cluster, and not in the cluster’s member list.`,
      instructions: t`Add ${own} to the cluster first, then start it with the list that "member add" prints.`,
      commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add {name} --peer-urls={url}')],
      values: { name: own, url: early.find(({ name }) => name === own)?.url ?? '' },
    };
  // In the message a member that has never run has no name.
  const named = listed.map((each) => ({
    ...each,
    name: configured.find((other) => isIn([each], other))?.name ?? each.name,
  }));
  const right = named.every(({ name }) => name !== '') ? [t`The right list: ${formatEntry(named)}`] : [];
  if (first !== undefined) {
    const names = formatList(early.map(({ name }) => name));
    return {
      text: t`--initial-cluster has ${names}, which the cluster’s member list has not.`,
      instructions: [
        t`Members join one at a time: take ${names} out of --initial-cluster, and start this member.`,
        ...right,
        t`Once it is healthy, add the next one, and start that with a list that has it, too.`,
      ],
    };
  }
  if (absent.length === 0) return undefined;
  return {
    text: t`--initial-cluster lacks ${formatList(absent.map(({ name, url }) => name || url))}.`,
    instructions: [
      t`Add the missing members to --initial-cluster, also one that was added and has not started yet.`,
      ...right,
    ],
    commands: ['etcdctl member list'],
  };
}

/** etcd refuses an --initial-cluster that is longer or shorter than the member list, and prints that list. */
const detectRefusedList: Check = ({ lines, members }) =>
  lines
    .filter(({ message, error }) => /member count is unequal/.test(`${message} ${error}`))
    .flatMap((line): Observation | [] => {
      const listed = readList(line);
      const settings = members.filter((member) => getSettingValue(member, 'initial-cluster') !== '');
      const [own] = settings.filter(({ name }) => name === line.host || settings.length === 1);
      if (own === undefined) return [];
      const configured = parseInitialCluster(own);
      const names = listed.map(({ name }) => name).filter((name) => name !== '');
      if (listed.length === 0 || configured.length === 0 || new Set(names).size < names.length) return [];
      const found = explainDifference(listed, configured, getSettingValue(own, 'name'));
      if (found === undefined) return [];
      return { ...citeLine(line), ...found, certainty: 'proved', text: [found.text, quoteLine(line)].flat() };
    });

export const memberNotAdded: Cause = {
  id: 'member-not-added',
  family: 'membership',
  title: t`The member was not added to the cluster, or its --initial-cluster is incomplete`,
  explanation: t`A new member is first announced to the cluster (etcdctl member add), then started with --initial-cluster-state=existing and an --initial-cluster that lists every member including itself.`,
  patterns: [
    {
      match: /Name:([\w.-]+) (?=.{1,4000}Name:\1 ).{0,4000}member count is unequal/,
      on: 'text',
      certainty: 'proved',
      summary: t`Several members have the same name ($1), so --initial-cluster counts them as one. Restart each with a --name of its own, then write the list again.`,
    },
    {
      match: /member count is unequal/,
      on: 'text',
      certainty: 'proved',
      when: ifText((lines) => lines.some(({ raw }) => /\b(?:k3s|rke2)\b/i.test(raw))),
      title: t`The cluster’s member list changed while this server joined`,
      instructions: [
        t`K3s and RKE2 add their members themselves: no "member add" by hand. Mostly another server joined at the same time. Let that one finish until it is Ready, then restart the service here.`,
        ifOthersHealthy(
          t`If it stays so: stop the service here, delete this host’s node on a server that works (its entry leaves etcd with it), rename the folder server/db here, and start it again. Leave the data of the other servers as it is.`,
        ),
      ],
      commands: ['kubectl get nodes -o wide', ({ restart }) => restart],
    },
    {
      match: /member count is unequal/,
      on: 'text',
      certainty: 'proved',
      when: ifText((lines) => lines.some(({ raw }) => /\bkubespray\b/i.test(raw))),
      instructions: [
        t`Kubespray adds members only one after another, and not with a plain run of cluster.yml. Put one new host at the end of the group [etcd], and run cluster.yml with --limit=etcd,kube_control_plane -e ignore_assert_errors=yes. Then the next one.`,
        t`Afterwards run cluster.yml for all hosts, so that the API servers know the new members.`,
      ],
      commands: ['etcdctl member list -w table'],
    },
    { match: /member count is unequal/, on: 'text', certainty: 'proved' },
  ],
  checks: [checkMembers, detectRefusedList],
  ruledOutBy: [memberIsListed, etcdIsRunning],
  suggestedBy: { 'member-added': 1 },
  leadsTo: DOWN,
  instructions: t`Compare --initial-cluster with the member list; add the member if it is not there.`,
  commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add NAME --peer-urls=https://ADDRESS:2380')],
  remedies: {
    pod: {
      instructions: [
        t`The chart adds a pod to the cluster by itself, if its volume is empty and the other pods answer. Compare the member list on a pod that runs with the number of replicas: each pod needs one entry, with its own name.`,
        t`After a change of the number of replicas, go up by one at a time, and wait until each new pod is ready.`,
        ifOthersHealthy(
          t`For a pod that never became ready: remove its entry, then delete its volume claim and the pod. It joins with an empty volume.`,
        ),
      ],
      commands: ['kubectl exec POD -- etcdctl member list', ({ log }) => log()],
    },
    profile: {
      instructions: t`Let it join: this announces it to the cluster and starts it with the right list.`,
      commands: [onlyIf('quorum', 'etcd-wizard member add PROFILE NAME')],
    },
  },
};
