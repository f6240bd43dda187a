/** Cause: a host gives no answer at all: it is off, or a firewall or route drops the packets. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { clusterIsHealthy } from '../../checks/contradictions.ts';
import { checkDials, OPEN_PORTS } from '../../checks/dials.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { listAbsentHosts, listOffHosts, listUndialedHosts } from '../../checks/lost-hosts.ts';
import { checkOtherMembers } from '../../checks/other-members.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { isEndedWatch } from '../client/shared.ts';
import { LOST_HOST_REMEDIES } from '../remedies.ts';
import type { Cause, Check, Pattern } from '../types.ts';

/** The proxy of etcd 2 asks the peer URLs that it was given for the client URLs. */
const PROXY_WITHOUT_MEMBERS: Pattern = {
  match: /proxy: (?:zero endpoints currently available|could not get cluster response from)/,
  blames: 'unknown',
  title: t`The etcd proxy cannot forward requests because no member is responding`,
  instructions: [
    t`From the proxy’s host, test each peer URL that it gets from --initial-cluster or its discovery URL: it should return a member list.`,
    t`If none does, etcd is not running on those hosts or a firewall blocks port 2380.`,
    t`If the members have moved, the proxy still has their old addresses in the "proxy" subdirectory of its data directory. Stop the proxy, move that subdirectory aside and start the proxy with the new addresses. It stores no keys.`,
  ],
  commands: ['curl http://MEMBER:2380/members', ({ settings }) => settings, ({ restart }) => restart],
};

const WORDS_FOR_GONE =
  /\b(?:deleted|removed|decommission\w*|destroyed|terminated|gone|no longer (?:exists?|there)|retired|scrapped)\b/i;

/** A user writes that this host does not exist any more. */
const isReportedGone = ({ remote }: LogLine, lines: readonly LogLine[]): boolean =>
  remote !== undefined && lines.some(({ raw, isProse }) => isProse && WORDS_FOR_GONE.test(raw) && raw.includes(remote));

const GONE_ENDPOINT: Pattern = {
  match: /no route to host|i\/o timeout|connection refused|EHOSTUNREACH|ETIMEDOUT/,
  blames: 'unknown',
  when: (line, _match, lines) => line.program !== 'etcd' && line.port !== 'peer' && isReportedGone(line, lines),
  title: t`A client still lists {remote} as an endpoint, but that host is gone`,
  instructions: [
    t`Remove {remote} from the client’s endpoints and restart the client.`,
    t`For the API server, the setting is --etcd-servers: with RKE, remove the host from cluster.yml and run "rke up"; with Kubespray, remove it from the inventory. Until then, the client uses the other endpoints.`,
    t`Also check whether the host is still in the member list: if so, it counts toward the quorum.`,
  ],
  commands: ['etcdctl member list -w table'],
};

/**
 * Hosts that answered a client's handshake, and so are reachable. A timeout for one of them means nothing: a client
 * that gives up also logs timeouts for the connections that it has just begun.
 */
const listAnsweringHosts = memoizeByLog((lines) => {
  const answered = lines.filter(({ side, raw }) => side === 'dialler' && /\b(?:tls|x509): |server preface/.test(raw));
  return new Set<string | undefined>(answered.flatMap(({ remote }) => remote ?? []));
});

/** A command that connects to etcd's client port at an address in Docker's default range. */
const DIALS_CONTAINER_ADDRESS =
  /\b(?:curl|wget|etcdctl|telnet|nc)\b.*?\b(?<address>172\.(?:1[7-9]|2\d|3[01])\.0\.\d{1,3})\b[: ](?<port>2379|4001)\b/;
const NO_ANSWER =
  /^curl: \((?:7|28)\).*(?:timed? ?out|No route|Operation)|^Error: .*deadline exceeded|^wget: .*timed out/i;

/**
 * A client dials the address that a container has inside Docker’s network, and gets no answer. The error that follows
 * names no address.
 */
const detectContainerAddress: Check = inPastedText(({ lines }) => {
  const index = lines.findIndex(({ raw }) => DIALS_CONTAINER_ADDRESS.test(raw));
  const { address = '', port = '' } = DIALS_CONTAINER_ADDRESS.exec(lines[index]?.raw ?? '')?.groups ?? {};
  // The error must be in one of the two lines after the command.
  const failed = lines.slice(index + 1, index + 3).find(({ raw }) => NO_ANSWER.test(raw));
  if (index < 0 || failed === undefined) return [];
  return {
    title: t`{remote} is inside Docker’s network, which this client cannot reach`,
    text: quoteLine(failed),
    lines: [failed],
    values: { remote: address, port },
    instructions: [
      t`Publish the port (-p {port}:{port}) and connect to localhost on the container’s host, or to that host’s address from elsewhere. This requires etcd to listen on 0.0.0.0.`,
      t`The container’s own address is reachable only from its host, and on macOS and Windows not even from there.`,
    ],
    commands: ['docker port CONTAINER', 'curl http://localhost:{port}/version'],
  };
});

const detectOffHosts: Check = (evidence) => {
  const hosts = listOffHosts(evidence);
  if (hosts.length === 0) return [];
  return {
    hosts,
    certainty: 'likely',
    isManual: true,
    title: t`A host is unreachable: it is probably off or disconnected`,
    text: t`Neither SSH nor etcd responds on ${formatList(hosts)}.`,
    instructions: [t`Check the power and the network connection.`, t`A member that comes back rejoins automatically.`],
  };
};

/**
 * The hosts to report as unreachable over SSH. Usually these are the "undialed" ones, whose etcd could not be tried
 * because its name does not resolve. If a member of a saved cluster is stopped, hosts that refuse both SSH and etcd
 * count too ("absent"), since their failure would otherwise be hidden as a consequence of the stopped member. Hosts
 * that are entirely silent ("off") are left to `detectOffHosts`.
 */
const listHostsWithoutSsh = (evidence: Evidence): string[] =>
  evidence.source === 'profile' && evidence.members.some(({ notRunning }) => notRunning)
    ? listAbsentHosts(evidence).filter((name) => !listOffHosts(evidence).includes(name))
    : listUndialedHosts(evidence);

const detectHostsWithoutSsh: Check = (evidence) =>
  listHostsWithoutSsh(evidence).map((name) => ({
    hosts: [name],
    isManual: true,
    title: t`A host is unreachable over SSH`,
    text: evidence.gaps.flatMap(({ host, what }) => (host === name ? `${name}: ${what}` : [])),
    instructions: t`Check the power and the network connection.`,
  }));

/** The unit directives that cut etcd off from the network. They are the only form of this cause that a replay fixes. */
const NETWORK_DIRECTIVES = /^(?:IPAddressDeny|PrivateNetwork)$/;

export const peerUnreachable: Cause = {
  id: 'peer-unreachable',
  family: 'network',
  title: t`A host is unreachable: it is down, or a firewall is dropping packets`,
  explanation: t`There was no response, not even a refusal. Usually a firewall (firewalld, ufw, nftables, a cloud security group) is dropping packets to port 2379 or 2380; otherwise the host is down or the route to it is wrong. Within a single network, "no route to host" also points to a firewall.`,
  confusedWith: {
    'member-down': t`If the error is "connection refused", the host is reachable but etcd is not running on it.`,
  },
  patterns: [
    {
      match: /\b(?<remote>172\.(?:1[7-9]|2\d|3[01])\.0\.\d{1,3}):(?:2379|4001)\b.{0,60}(?:timeout|timed out|no route)/,
      blames: 'other-end',
      when: (line, _match, lines) => line.port !== 'peer' && !isEndedWatch(line, lines),
      instructions: [
        t`Connect to the Docker host’s own address and a published port (-p 2379:2379).`,
        t`{remote} looks like a Docker network address, which is reachable only from the container’s host, and on macOS and Windows not even from there.`,
        t`If it is a host’s address, open port 2379 to this client and check that the host is up.`,
      ],
      commands: ['sudo docker port CONTAINER', 'nc -vz -w 3 {remote} 2379'],
    },
    PROXY_WITHOUT_MEMBERS,
    GONE_ENDPOINT,
    {
      match: /dial tcp(?: (?<target>\S{1,120}?))?: (?:connect: )?(?:i\/o timeout|connection timed out)/,
      searchIn: 'message-and-error',
      blames: 'other-end',
      // DNS servers (port 53), image registries and discovery services are not members.
      when: ({ raw, program, remote }, _match, lines) =>
        !/:53: |\bpull\b|discovery[:.]/.test(raw) && (program === 'etcd' || !listAnsweringHosts(lines).has(remote)),
    },
    {
      match:
        /(?:no route to host|network is unreachable|host is (?:down|unreachable)|No route to host|EHOSTUNREACH|ENETUNREACH)/,
      certainty: 'proved',
      blames: 'other-end',
      // Port 53: the unreachable host is a DNS server.
      when: ({ raw }) => !/:53\b/.test(raw),
    },
    {
      match: anyCaseOf([
        /Connection timed out(?! after)(?<!Failed to start \S{1,100}: Connection timed out)/,
        /\bConnectTimeout(?:Error)?\b/,
        /Failed to connect to .{1,80} after \d+ ms: Timeout/,
        'ETIMEDOUT',
        'connectex: A connection attempt failed',
      ]),
      blames: 'other-end',
      // Excludes a server's lines about clients: a client that disappears is not a fault of the cluster.
      when: ({ side, port }) => side !== 'acceptor' || port === 'peer',
    },
  ],
  checks: [detectOffHosts, detectHostsWithoutSsh, checkDials, checkOtherMembers('unreachable'), detectContainerAddress],
  ruledOutByLaterOutput: [clusterIsHealthy],
  leadsTo: ['no-existing-cluster', 'service-restarts'],
  instructions: [t`Check that the host is up and has that address.`, OPEN_PORTS],
  commands: [
    'nc -vz -w 3 {remote} {remotePort}',
    'sudo firewall-cmd --list-ports',
    'sudo ufw status',
    'sudo nft list ruleset',
  ],
  fixedBy: 'replay',
  // A replay (a run that makes the hosts match the profile) changes neither firewalls nor routes.
  isFixable: ({ hosts }, { members }) =>
    members.some(
      ({ name, directives = [] }) => hosts.includes(name) && directives.some(({ key }) => NETWORK_DIRECTIVES.test(key)),
    ),
  unitDirectives: NETWORK_DIRECTIVES,
  remedies: LOST_HOST_REMEDIES,
};
