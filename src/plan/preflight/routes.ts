/** Checks that the members and this computer reach each member's ports. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { listMembers, type Member } from '../../etcd/members.ts';
import { type Findings, note, stop, warn } from '../finding.ts';
import { adviseOnFirewall } from '../firewall.ts';
import type { DialFact } from '../input.ts';
import type { ClusterView } from '../view.ts';
import type { Check } from './check.ts';

/**
 * The outcomes of a dial (a test connection) that are failures. "Refused" is none: the packet arrived, and nothing
 * listens yet.
 */
const FAILURES: Partial<Record<DialFact['outcome'], string>> = {
  timeout: t`no response at all`,
  unresolved: t`its name does not resolve`,
  unreachable: t`no route`,
};

/** The cause and the remedy if the host's own firewall may be blocking etcd's ports; otherwise undefined. */
function describeFirewall({ input: { profile, facts } }: ClusterView, name: string) {
  const hostFacts = facts.find(({ host }) => host === name);
  const advice = hostFacts && adviseOnFirewall(profile, hostFacts);
  return (
    advice && {
      why: t`The host’s firewall (${hostFacts.firewall}) accepts only allowed connections.`,
      remedy: [t`Open etcd’s ports to the other members and to clients:`, advice.command, ...advice.notes],
    }
  );
}

/** @param failed the other members' dials to this one */
function reportBlocked(cluster: ClusterView, member: Member, failed: readonly DialFact[]): Findings {
  const [first] = failed;
  if (first === undefined) return [];
  const { name, clientPort, peerPort } = member;
  const sources = unique(failed.map(({ from }) => from)).sort();
  const ports = unique(failed.map(({ port }) => String(port === 'client' ? clientPort : peerPort))).sort();
  // The host's firewall can explain a timeout and "no route to host", but not a name that does not resolve. If it
  // applies, its `why` and `remedy` replace the general ones below.
  const firewall = first.outcome !== 'unresolved' && describeFirewall(cluster, name);
  return stop('blocked', [...sources, name], {
    what: t`${formatList(sources)} cannot reach ${name} on TCP ${formatList(ports)}: ${FAILURES[first.outcome]}.`,
    why:
      first.outcome === 'timeout'
        ? t`A closed port returns "refused" immediately; no response means that a firewall between the hosts is dropping packets.`
        : (first.detail ?? t`The network between the hosts does not carry this traffic.`),
    remedy: [
      t`Allow TCP ${clientPort} and ${peerPort} from the other members to ${name}, and ${clientPort} from clients. Check the router, the hypervisor and any cloud security group.`,
    ],
    ...firewall,
  });
}

export const checkRoutes: Check = (cluster) => {
  const { dials, profile, observed } = cluster.input;
  // In a dial, "controller" stands for the computer that runs etcd-wizard.
  const failedDials = dials.filter(({ outcome }) => outcome in FAILURES);
  const listFailedMemberDials = (name: string) =>
    failedDials.filter(({ from, to }) => to === name && from !== 'controller');
  const uncheckedHosts = unique(dials.flatMap(({ from, outcome }) => (outcome === 'unchecked' ? from : [])));
  const closedToController = unique(failedDials.flatMap(({ from, to }) => (from === 'controller' ? to : [])));
  // Hosts whose firewall may be the cause get a warning with advice. The others share one note.
  const hostsWithoutRoute = closedToController.filter((name) => describeFirewall(cluster, name) === undefined);
  return [
    listMembers(profile).map((member) => {
      const { name } = member;
      if (listFailedMemberDials(name).length > 0) return reportBlocked(cluster, member, listFailedMemberDials(name));
      // A member that answered only through an SSH tunnel cannot be reached directly either.
      const isClosed = closedToController.includes(name) || observed?.viaSsh?.includes(name);
      const firewall = isClosed && describeFirewall(cluster, name);
      const what = t`Clients on this computer cannot reach ${name}.`;
      return firewall && warn('controller-no-route', [name], { what, ...firewall });
    }),
    uncheckedHosts.length > 0 &&
      note('dial-unchecked', uncheckedHosts, {
        what: t`Whether ${formatList(uncheckedHosts, t`reaches`, t`reach`)} the other members is not checked in advance.`,
        why: t`The SSH server does not allow forwarding (AllowTcpForwarding no), and the host has no tool that can test the connection.`,
      }),
    hostsWithoutRoute.length > 0 &&
      note('controller-no-route', hostsWithoutRoute, {
        what: t`This computer has no direct route to ${formatList(hostsWithoutRoute)}’s etcd ports.`,
        why: t`Health checks and the final verification use the SSH connections instead. Clients on this computer cannot reach those ports either.`,
      }),
  ];
};
