/**
 * Cause: a member is not running. `detectStoppedMember` is for an inspected cluster. The other checks in this file
 * infer it from pasted elections, client errors and kubeadm's output.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { getQuorum } from '../../../etcd/members.ts';
import { findWrongPort, isRunning } from '../../checks/answers.ts';
import { clusterIsHealthy, etcdIsRunning, portIsOpen } from '../../checks/contradictions.ts';
import { isRefused } from '../../checks/dials.ts';
import { forEachMember, inPastedText } from '../../checks/helpers.ts';
import { HAS_REASON, IS_SILENT, NEVER_LED } from '../../checks/joining.ts';
import { listAbsentHosts } from '../../checks/lost-hosts.ts';
import { checkOtherMembers } from '../../checks/other-members.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { DialEvidence, Evidence, LogLine, ManagerKind, MemberEvidence } from '../../evidence.ts';
import type { Service } from '../../fix/service.ts';
import { readInitialCluster } from '../../log/pasted-settings.ts';
import { ifText } from '../../log/whole-text.ts';
import { listFacts } from '../../printed/later.ts';
import { hasReachedTls } from '../../queries.ts';
import { INSPECT_POD, LOST_HOST_REMEDIES, STOPPED_REMEDIES } from '../remedies.ts';
import {
  type Cause,
  type Check,
  ifOthersHealthy,
  ifQuorumLost,
  type Observation,
  type Pattern,
  type Remedy,
  type RemedyStep,
} from '../types.ts';

/** The host was fully inspected, and has no process, service or container for this member. */
const hasNoEtcd = ({ facts, settings, process, container }: MemberEvidence): boolean =>
  facts !== undefined &&
  facts.privilege !== 'none' &&
  settings.length === 0 &&
  process === undefined &&
  container === undefined;

/** Without a profile, nothing says that this host ever had a service for etcd. */
const describeMissingEtcd = ({ facts, name }: MemberEvidence, refused: readonly DialEvidence[]): Observation => ({
  certainty: 'proved',
  text: t`Nothing is listening on ${uniq(refused.map(({ url }) => url)).join(', ')}. No process or service of etcd for that address was found on ${facts?.hostname ?? name}, so its settings could not be read.`,
  instructions: t`If you start etcd there by hand, paste its command line together with the error.`,
  commands: [],
});

const MANAGERS_WITH_START: readonly (ManagerKind | undefined)[] = ['systemd', 'openrc', 'container', 'k3s', 'k0s'];

/** Advises starting a stopped member. Returns {} to keep the default remedy, as for a cluster that has a profile. */
function adviseStart(
  { name, manager }: MemberEvidence,
  { source, members, otherMembers = [] }: Evidence,
): Partial<Remedy> {
  if (source === 'profile' || !MANAGERS_WITH_START.includes(manager?.kind)) return {};
  // The service of K3s, RKE2 or k0s may be active while its etcd is not.
  const mayBeActive = manager?.rancher !== undefined || manager?.kind === 'k0s';
  const getStart = ({ start, restart }: Service) => (mayBeActive ? restart : start);
  const isAlone =
    members.every((other) => other.name === name || other.notRunning === undefined) &&
    otherMembers.every(({ state }) => state !== 'down' && state !== 'unreachable');
  if (isAlone)
    return { instructions: t`Start it on ${name}. If it stops again, run the doctor again.`, commands: [getStart] };
  // systemctl would wait for a quorum, which may need the start of the next member.
  return { instructions: '…', commands: [(service) => getStart(service).replace(/systemctl \w+/, '$& --no-block')] };
}

/** Stopped according to its service manager, or all of its ports are closed. */
const detectStoppedMember = forEachMember((member, evidence) => {
  const { name, notRunning } = member;
  const dials = evidence.dials.filter((dial) => dial.to === name);
  const report = (certainty: 'proved' | 'likely', text: string): Observation[] => [{ certainty, text }];
  // A reinstalled host, or one with an unconfirmed SSH key, is left to the cause in machine/host-reinstalled.ts.
  if (isRunning(member) || member.isReinstalled || member.hasNewHostKey) return [];
  // No service starts this member. Only "likely", so that a fault in its files or settings can rank first.
  if (member.manualStart !== undefined)
    return {
      certainty: 'likely',
      text: t`etcd is not running on ${name}, and no service starts it.`,
      instructions: t`Start etcd by hand. If it exits, its last lines show why.`,
      commands: [],
    };
  if (notRunning !== undefined) {
    const { manager, said: status, exitCode } = notRunning;
    // After a failure, another cause may explain it, so this one is only likely. A clean stop proves it.
    const hasFailed = exitCode || evidence.lines.some(({ host, level }) => host === name && level === 'fatal');
    // Another program answers on the stopped member's client port.
    const isPortTaken = dials.some((dial) => dial.port === 'client' && hasReachedTls(dial));
    const code = exitCode === undefined || isPortTaken ? '' : t` (exit code ${exitCode})`;
    const text = t`${manager} on ${name}: ${status || t`it is not running`}${code}.`;
    if (hasFailed || isPortTaken) return report('likely', text);
    return { certainty: 'proved', text, ...adviseStart(member, evidence) };
  }
  // No service manager reports on this member, so only refused connections can show that it is down.
  const refused = dials.filter(isRefused);
  if (refused.length === 0 || dials.some(hasReachedTls)) return [];
  if (hasNoEtcd(member) && evidence.source !== 'profile') return describeMissingEtcd(member, refused);
  // If the profile's cluster has never run, a host without etcd has lost nothing.
  if (hasNoEtcd(member) && !evidence.isNotSetUp)
    return report(
      'proved',
      t`Nothing on ${name} starts etcd for this cluster: the host was reinstalled or etcd was removed.`,
    );
  // The host has SSH access, and etcd may be installed there.
  if (member.host !== undefined && !hasNoEtcd(member)) return [];
  // etcd runs at a dialed address, but on another port.
  const hasWrongPort = evidence.dials.some((dial) => isRefused(dial) && 'id' in findWrongPort(dial, evidence));
  if (hasWrongPort) return [];
  const absentHosts = listAbsentHosts(evidence);
  if (absentHosts.includes(name) && evidence.members.every((each) => each.notRunning === undefined))
    return {
      certainty: 'likely',
      title: t`A host is unreachable: it accepts neither SSH nor etcd connections`,
      text: t`Neither SSH nor etcd responds on ${formatList(absentHosts)}.`,
    };
  // Proof takes both the client and the peer port. If SSH failed, another machine may have this address.
  const isProved = member.sshError === undefined && uniq(refused.map(({ port }) => port)).length > 1;
  return report(
    isProved ? 'proved' : 'likely',
    t`Nothing is listening on ${uniq(refused.map(({ url }) => url)).join(', ')}.`,
  );
});

/** Whether a line is about a connection between members. */
const isAboutPeers = ({ raw, program, port }: LogLine): boolean =>
  port === 'peer' || (program === 'etcd' && /prober|rafthttp|peer [0-9a-f]{8,16}/.test(raw));

const HAS_LEADER = /became leader|(?:elected|changed) leader|has already been bootstrapped|ID mismatch/i;

/** Elections of a cluster whose other members have not been started yet. */
const detectNeverLed: Check = inPastedText(({ lines }) => {
  const electionLines = lines.filter(({ raw }) => NEVER_LED.test(raw));
  const size = Number(NEVER_LED.exec(electionLines[0]?.raw ?? '')?.groups?.size);
  const isExplained = lines.some(
    (line) => HAS_REASON.test(line.raw) || isAboutPeers(line) || HAS_LEADER.test(line.raw),
  );
  if (electionLines.length === 0 || isExplained) return [];
  return {
    text: t`This cluster has never had a leader: it was created with ${size} members, and ${getQuorum(size)} must be running.`,
    lines: electionLines,
    instructions: t`Start etcd on the other hosts too, with the same --initial-cluster.`,
    commands: [({ status }) => status, ({ log }) => log()],
  };
});

/** Requests time out without another explanation, and the pasted --initial-cluster lists several members. */
const detectWaitingForOthers: Check = inPastedText(({ lines, printed = [] }) => {
  const lists = new Set(lines.map((line) => readInitialCluster(line).join()).filter((list) => list !== ''));
  const [list = '', ...differingLists] = lists;
  const names = list.split(',').map((pair) => pair.replace(/=.*/, ''));
  if (differingLists.length > 0 || names.length < 2) return [];
  const timeoutLines = lines.filter(({ raw }) => IS_SILENT.test(raw));
  const isExplained = lines.some((line) => HAS_REASON.test(line.raw) || isAboutPeers(line));
  const hasClusterAnswered = listFacts(printed, 'memberList').length > 0 || listFacts(printed, 'health').length > 1;
  if (timeoutLines.length === 0 || isExplained || hasClusterAnswered) return [];
  return {
    text: t`--initial-cluster lists ${names.length} members. Until ${getQuorum(names.length)} are running, none responds and every request times out.`,
    lines: timeoutLines,
    instructions: t`Start etcd on the other hosts (${formatList(names)}) with the same --initial-cluster. Then try again.`,
    commands: [({ status }) => status, ({ log }) => log()],
  };
});

const ENDPOINT_ERRORS = /error #\d+: (?<what>[^;]{1,400})/g;
const ADDRESS = /(?:https?:\/\/|dial tcp )(?<host>[\w.-]+|\[[\da-f:]+\]):\d+/;
const CONNECTION_FAILED = /connection refused|no route to host|i\/o timeout/;

/** Reads a client's errors for each endpoint ("error #0: …"): some members have no leader, and the others are down. */
const detectLostMajority: Check = ({ lines }) => {
  const errors = lines.flatMap(({ raw }) =>
    [...raw.matchAll(ENDPOINT_ERRORS)].flatMap(({ groups }) => groups?.what ?? []),
  );
  const listHostsWith = (pattern: RegExp): string[] => [
    ...new Set(errors.filter((each) => pattern.test(each)).flatMap((each) => ADDRESS.exec(each)?.groups?.host ?? [])),
  ];
  const [leaderless, down] = [listHostsWith(/has no leader/), listHostsWith(CONNECTION_FAILED)];
  const total = leaderless.length + down.length;
  const needed = getQuorum(total);
  if (leaderless.length === 0 || down.length === 0 || leaderless.length >= needed) return [];
  return {
    hosts: down,
    text: t`${leaderless.length} of ${total} members are running, but electing a leader requires ${needed}.`,
    lines: lines.filter(({ raw }) => /error #\d+: /.test(raw)),
    instructions: [
      t`Start etcd on ${formatList(down)} again: the cluster needs ${needed} running members. No data is lost.`,
      t`An even number of members is no more fault tolerant than one member fewer: use 3 or 5.`,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  };
};

const NO_LEADER = /request timed out|no leader|is starting a new election/;

/** A peer refuses connections, and the member that logs it has no leader. */
const detectRefusingPeer: Check = inPastedText(({ lines }) => {
  const refused = lines.filter(
    ({ port, raw, remote }) => port === 'peer' && remote !== undefined && /connection refused/.test(raw),
  );
  const isStuck = lines.some(({ raw }) => NO_LEADER.test(raw));
  const hosts = [...new Set(refused.flatMap(({ remote }) => remote ?? []))];
  if (!isStuck || hosts.length === 0) return [];
  return {
    hosts,
    text: t`Nothing is listening on the peer port of ${formatList(hosts)}, so no leader can be elected.`,
    lines: refused,
  };
});

const ETCDCTL =
  'kubectl -n kube-system exec etcd-NODE -- etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key';

const buildRemovalRemedy = (...instructions: readonly RemedyStep[]): Remedy => ({
  instructions,
  commands: [
    'kubectl -n kube-system get pods -l component=etcd -o wide',
    `${ETCDCTL} member list`,
    ifOthersHealthy(`${ETCDCTL} member remove ID`),
  ],
});

const REMOVE_SILENT_MEMBER = buildRemovalRemedy(
  t`kubeadm contacts every member in etcd’s member list, and {target} is not responding. If that host still exists, start etcd on it. If it is permanently gone, it is still listed: "kubectl delete node" does not remove the entry.`,
  t`"kubeadm reset" also leaves the entry if it cannot reach the other members. In that case, the address may belong to the joining host.`,
  ifOthersHealthy(t`Then remove only the entry with that address from the member list, and join again.`),
);

const isReset = ({ raw }: LogLine): boolean => /\bkubeadm reset\b|\[reset\]|\bdelete node\b/.test(raw);

/** kubeadm's errors about a member list entry whose host is down or was reset. */
const KUBEADM_PATTERNS: readonly Pattern[] = [
  {
    match:
      /(?:check-etcd|etcd cluster is not healthy): .{0,120}(?:failed to dial endpoint (?:https?:\/\/)?|dial tcp )(?<target>[\w.[\]:-]+?)(?: with |: .{0,20}connection refused)/,
    ...REMOVE_SILENT_MEMBER,
  },
  {
    match: /phase check-etcd: (?!.{0,200}(?:dial |x509|tls: ))/,
    ...REMOVE_SILENT_MEMBER,
    when: ifText((lines) => lines.some(isReset)),
  },
  {
    match: /\[reset\] failed to remove etcd member/i,
    ...buildRemovalRemedy(
      t`"kubeadm reset" could not remove this host from etcd’s member list. If it was the only control plane node, no action is needed.`,
      ifOthersHealthy(t`Otherwise, remove only its entry from the member list before it rejoins.`),
    ),
  },
  {
    match: /error execution phase .{0,200}(?:Peer URLs already exists|member ID already exist)/,
    ...buildRemovalRemedy(
      t`This host is still in etcd’s member list: an earlier join did not finish, or "kubeadm reset" could not reach the other members.`,
      ifOthersHealthy(
        t`Remove only its entry from the member list. Then run "kubeadm reset" on this host and join again.`,
      ),
    ),
  },
];

/**
 * kubeadm contacts every listed member before it adds or removes one, so a leftover entry shows as a member that is
 * down.
 */
const detectListedHost: Check = ({ lines }) =>
  KUBEADM_PATTERNS.flatMap(({ match, when, instructions, commands }): Observation[] =>
    lines.flatMap((line) => {
      const result = match.exec(line.raw);
      const { target } = result?.groups ?? {};
      if (result === null || when?.(line, result, lines) === false) return [];
      return {
        text: quoteLine(line),
        hosts: target === undefined ? [] : [target.replace(/:\d+$/, '')],
        values: { target: target ?? t`one of them` },
        instructions,
        commands,
        lines: [line],
      };
    }),
  );

export const memberDown: Cause = {
  id: 'member-down',
  family: 'network',
  title: t`A member is not running, so nothing is listening on its port`,
  explanation: t`The host returns "connection refused" because nothing is listening on that port. Either etcd is not running (its log shows why) or it listens on a different address or port.`,
  confusedWith: {
    'listens-elsewhere': t`If "ss -ltn" on the host shows etcd on 127.0.0.1 only, it listens on the wrong address.`,
  },
  patterns: [
    {
      match: /EtcdMembersDegraded: .{0,80}are available, (?<host>[\w.-]{1,253}) is unhealthy/,
      blames: 'unknown',
      instructions: t`Check the end of the pod’s log to find out why etcd on {host} is not responding. The cluster keeps working as long as more than half of the members are up.`,
      commands: [
        'oc -n openshift-etcd get pods -l k8s-app=etcd -o wide',
        'oc -n openshift-etcd logs etcd-{host} -c etcd --tail 50',
      ],
    },
    // With TLS, etcd does not drain gRPC requests when it stops. After an HTTP status, as in "404 (Not Found);
    // malformed header", the message belongs to the cause proxy-without-http2.
    {
      match: /(?<!\); )malformed header: missing HTTP content-type|server closed the stream without sending trailers/,
      certainty: 'possible',
      blames: 'unknown',
      title: t`A member stopped or restarted during the request`,
      instructions: t`If the error coincides with a restart or an upgrade, retry the request. Otherwise, check etcd’s log to find out why it stopped.`,
    },
  ],
  checks: [
    detectStoppedMember,
    checkOtherMembers('down'),
    checkPastedClients,
    detectWaitingForOthers,
    detectNeverLed,
    detectLostMajority,
    detectRefusingPeer,
    detectListedHost,
  ],
  ruledOutByLaterOutput: [portIsOpen, etcdIsRunning, clusterIsHealthy],
  rankAfterEvent: { 'member-removed': 2, 'member-stopped': 1, rebooted: 1, 'power-cut': 4 },
  leadsTo: ['no-existing-cluster'],
  instructions: t`On that host, check the end of etcd’s log to find out why it is not running. Then start it.`,
  commands: [({ status }) => status, ({ log }) => log(), 'sudo ss -ltnp | grep -E ":(2379|2380)"'],
  fixedBy: 'replay',
  remedies: {
    ...STOPPED_REMEDIES,
    ...LOST_HOST_REMEDIES,
    pod: INSPECT_POD,
    'no-majority': {
      instructions: [
        t`Start the members that are down: more than half must be running. If one fails to start, check the end of its log.`,
        ifQuorumLost(
          t`If they are permanently lost, copy a remaining member’s data directory, start that member once with --force-new-cluster, then without it, and add new members. Removing the lost members also requires a quorum.`,
        ),
      ],
      commands: [({ status }) => status, ({ log }) => log(), 'sudo ss -ltnp | grep -E ":(2379|2380)"'],
    },
  },
};
