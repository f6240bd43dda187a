/** Cause: a joining member's --initial-cluster differs from the cluster's member list ("member count is unequal"). */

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
import { type Cause, type Check, DOWNTIME_EFFECTS, ifOthersHealthy, type Observation, onlyIf } from '../types.ts';

interface ListEntry {
  /** Empty until the member's first start. */
  name: string;
  url: string;
}

/** One entry of the member list as Go prints it in the error "member count is unequal". */
const MEMBER = /PeerURLs:\[(?<urls>[^\]]{1,1000})\][^&]{0,400}?Name:(?<name>[\w.-]*)/g;

const readList = ({ message, error }: LogLine): ListEntry[] =>
  [...`${message} ${error}`.matchAll(MEMBER)].map(({ groups }) => ({
    name: groups?.name ?? '',
    url: groups?.urls?.split(' ')[0] ?? '',
  }));

const formatInitialCluster = (members: readonly ListEntry[]): string =>
  members.map(({ name, url }) => `${name}=${url}`).join(',');

const includesUrl = (members: readonly ListEntry[], { url }: ListEntry): boolean =>
  members.some((each) => normalizeUrl(each.url) === normalizeUrl(url));

/**
 * Explains how the two lists differ.
 * @param listed the cluster's member list
 * @param configured the entries of --initial-cluster
 * @param ownName the name of the member that starts
 */
function explainDifference(
  listed: readonly ListEntry[],
  configured: readonly ListEntry[],
  ownName: string,
): Omit<Observation, 'lines'> | undefined {
  const notYetAdded = configured.filter((each) => !includesUrl(listed, each));
  const notConfigured = listed.filter((each) => !includesUrl(configured, each));
  const hasUnaddedMembers = notYetAdded.length > 0;
  if (hasUnaddedMembers && notYetAdded.some(({ name }) => name === ownName))
    return {
      text: t`${ownName} is in its own --initial-cluster but not in the cluster’s member list.`,
      instructions: t`Add ${ownName} to the cluster first, then start it with the list that "member add" prints.`,
      commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add {name} --peer-urls={url}')],
      values: { name: ownName, url: notYetAdded.find(({ name }) => name === ownName)?.url ?? '' },
    };
  // A member that has never run has no name in the member list, so names are taken from --initial-cluster.
  const listedWithNames = listed.map((each) => ({
    ...each,
    name: configured.find((other) => includesUrl([each], other))?.name ?? each.name,
  }));
  const correctListStep = listedWithNames.every(({ name }) => name !== '')
    ? [t`Correct list: ${formatInitialCluster(listedWithNames)}`]
    : [];
  if (hasUnaddedMembers) {
    const names = formatList(notYetAdded.map(({ name }) => name));
    return {
      text: t`--initial-cluster includes ${names}, but the cluster’s member list does not.`,
      instructions: [
        t`Members join one at a time: remove ${names} from --initial-cluster and start this member.`,
        ...correctListStep,
        t`Once it is healthy, add the next member and start it with a list that includes it too.`,
      ],
    };
  }
  if (notConfigured.length === 0) return undefined;
  return {
    text: t`--initial-cluster is missing ${formatList(notConfigured.map(({ name, url }) => name || url))}.`,
    instructions: [
      t`Add the missing members to --initial-cluster, including any that were added but have not started yet.`,
      ...correctListStep,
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
      const membersWithList = members.filter((member) => getSettingValue(member, 'initial-cluster') !== '');
      // The member that logged the error, or else the only one whose --initial-cluster is known.
      const [startingMember] = membersWithList.filter(({ name }) => name === line.host || membersWithList.length === 1);
      if (startingMember === undefined) return [];
      const configured = parseInitialCluster(startingMember);
      const names = listed.map(({ name }) => name).filter((name) => name !== '');
      // The first pattern below explains duplicate names.
      const hasDuplicateNames = new Set(names).size < names.length;
      if (listed.length === 0 || configured.length === 0 || hasDuplicateNames) return [];
      const difference = explainDifference(listed, configured, getSettingValue(startingMember, 'name'));
      if (difference === undefined) return [];
      return { ...citeLine(line), ...difference, certainty: 'proved', text: [difference.text, quoteLine(line)].flat() };
    });

export const memberNotAdded: Cause = {
  id: 'member-not-added',
  family: 'membership',
  title: t`The member was not added to the cluster, or its --initial-cluster is incomplete`,
  explanation: t`A new member must first be added to the cluster (etcdctl member add), then started with --initial-cluster-state=existing and an --initial-cluster that lists every member, including itself.`,
  patterns: [
    {
      match: /Name:([\w.-]+) (?=.{1,4000}Name:\1 ).{0,4000}member count is unequal/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      summary: t`Several members have the same name ($1), so --initial-cluster counts them as one. Restart each with a unique --name, then update the list.`,
    },
    {
      match: /member count is unequal/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: ifText((lines) => lines.some(({ raw }) => /\b(?:k3s|rke2)\b/i.test(raw))),
      title: t`The member list changed while this server was joining`,
      instructions: [
        t`K3s and RKE2 add members automatically: do not run "member add". Usually another server was joining at the same time. Wait until that server is Ready, then restart the service on this host.`,
        ifOthersHealthy(
          t`If the error persists: stop the service on this host, delete its node from a working server (this also removes its etcd entry), rename server/db on this host and start the service again. Do not touch the data on the other servers.`,
        ),
      ],
      commands: ['kubectl get nodes -o wide', ({ restart }) => restart],
    },
    {
      match: /member count is unequal/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: ifText((lines) => lines.some(({ raw }) => /\bkubespray\b/i.test(raw))),
      instructions: [
        t`With Kubespray, add only one new host to the end of the [etcd] group, and run cluster.yml with --limit=etcd,kube_control_plane -e ignore_assert_errors=yes. Repeat for the next host.`,
        t`Then run cluster.yml for all hosts so that the API servers learn about the new members.`,
      ],
      commands: ['etcdctl member list -w table'],
    },
    { match: /member count is unequal/, searchIn: 'message-and-error', certainty: 'proved' },
  ],
  checks: [checkMembers, detectRefusedList],
  ruledOutByLaterOutput: [memberIsListed, etcdIsRunning],
  rankAfterEvent: { 'member-added': 1 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Compare --initial-cluster with the member list, and add the member if it is missing.`,
  commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add NAME --peer-urls=https://ADDRESS:2380')],
  remedies: {
    pod: {
      instructions: [
        t`The chart adds a pod to the cluster automatically if its volume is empty and the other pods respond. On a running pod, compare the member list with the replica count: each pod needs one entry under its own name.`,
        t`Scale up one replica at a time, and wait until each new pod is ready.`,
        ifOthersHealthy(
          t`If a pod never became ready, remove its entry, then delete its volume claim and the pod. It joins with an empty volume.`,
        ),
      ],
      commands: ['kubectl exec POD -- etcdctl member list', ({ log }) => log()],
    },
    profile: {
      instructions: t`Join the member: this adds it to the cluster and starts it with the correct list.`,
      commands: [onlyIf('quorum', 'etcd-wizard member add PROFILE NAME')],
    },
  },
};
