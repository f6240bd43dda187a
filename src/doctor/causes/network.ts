/** Names and connections: DNS, firewalls, proxies, middleboxes. A closed port is a symptom: `connection-refused`. */

import { t } from '../../base/language.ts';
import type { LogLine } from '../evidence.ts';
import { recognizeClient } from '../log/client-program.ts';
import { detectManager } from '../log/manager.ts';
import { namesSystemError } from '../log/system-errors.ts';
import { judgeOnce } from '../log/whole-text.ts';
import { detectListenerElsewhere, detectMistypedAddress, isMistypedAddress } from '../rules/addresses.ts';
import {
  GONE_ENDPOINT,
  isEndedWatch,
  LOST_PACKETS,
  METRICS_PORT,
  PROXY_ALONE,
  UNKNOWN_SERVICE,
} from '../rules/client-messages.ts';
import { detectContainerAddress, detectContainerLoopback } from '../rules/containers.ts';
import { detectNeverLed, detectWaitingForOthers } from '../rules/joining.ts';
import { detectLostMajority, detectRefusingPeer } from '../rules/lost-majority.ts';
import { PROXY_SAYS } from '../rules/proxies.ts';
import { detectListedHost } from '../rules/tools.ts';
import { inFamily, likely, likelyInLine, possibleInLine, states, statesInLine } from './family.ts';

/** POD.SERVICE.NAMESPACE.svc, or without the pod. */
const OF_SERVICE =
  /lookup (?:[\w-]{1,63}\.)?(?<service>[\w-]{1,63})\.(?<namespace>[\w-]{1,63})\.svc\b\S{0,100}(?: on \S{1,60}?)?: no such host/;
/** SRV records begin with "_", and are no hosts. */
const LOOKUP = /lookup (?<name>[^_\s:"][^\s:"]{0,252})(?: on \S{1,60}?)?: (?:no such host|NXDOMAIN|no DNS servers)/;
/** A certificate check that ends in a failed look-up is about the certificate. */
const ofCertificate = ({ raw }: LogLine): boolean => /does not match any of DNSNames/.test(raw);
/** The host itself could not ask: the last error is the reason. */
const isOwnFault = (line: LogLine): boolean => ofCertificate(line) || namesSystemError(line.raw);

const isMistyped = ({ groups }: RegExpExecArray): boolean => isMistypedAddress(groups?.name ?? '');

/** By port: whether each line of etcd's log, ss or netstat that has it open has it open for the host itself alone. */
const listListeningPorts = judgeOnce((lines) => {
  const ports = new Map<string, boolean>();
  for (const { raw } of lines) {
    if (!/listen/i.test(raw)) continue;
    for (const [, port = ''] of raw.matchAll(/:(\d{1,5})\b/g)) {
      const isLocal = raw.includes(`127.0.0.1:${port}`) || raw.includes(`localhost:${port}`);
      ports.set(port, isLocal && ports.get(port) !== false);
    }
  }
  return ports;
});

const isAboutCoreDns = judgeOnce(
  (lines) =>
    recognizeClient(lines)?.id === 'coredns' ||
    lines.some(({ raw }) => /\betcd\s+\S+\s*\{|plugin[ /]"?etcd|etcd plugin|path \/skydns/i.test(raw)),
);

/** Hosts that answered a client's handshake. A client that gives up also times out the dials that it has just begun. */
const listAnswering = judgeOnce((lines) => {
  const answered = lines.filter(({ side, raw }) => side === 'dialler' && /\b(?:tls|x509): |server preface/.test(raw));
  return new Set<string | undefined>(answered.flatMap(({ remote }) => remote ?? []));
});

function listensLocally({ target = '', remote = '' }: LogLine, lines: readonly LogLine[]): boolean {
  const port = /:(\d+)(?:\/|$)/.exec(target.replace(/^\w+:\/\//, ''))?.[1] ?? '';
  return !/^(?:127\.|localhost$|::1$)/.test(remote) && listListeningPorts(lines).get(port) === true;
}

export const NETWORK = inFamily('network', [
  {
    id: 'address-mistyped',
    title: t`An address is mistyped`,
    explanation: t`An IPv4 address has four numbers from 0 to 255. Anything else is taken for a name, and no DNS server knows it. Often an address was pasted twice, or a dot is missing.`,
    lineRules: states(LOOKUP, { when: (_line, match) => isMistyped(match) }),
    observe: detectMistypedAddress,
    leadsTo: ['name-unknown', 'no-existing-cluster', 'service-restarts', 'silent-port', 'client-without-ca'],
    words: [
      t`Correct "{name}" where it is set: in --initial-cluster of every member, or in an endpoint.`,
      t`etcd stores the peer URLs at the first start: correct one that is stored with "member update". A cluster in which no member has ever logged "ready to serve client requests" holds no data: start its members again with new data directories.`,
    ],
  },
  {
    id: 'name-unknown',
    title: t`A name cannot be resolved`,
    explanation: t`The host that printed the line asked its DNS server for this name. Either there is none ("no such host"), or the server itself fails ("i/o timeout", "server misbehaving"). Other hosts may know the name: each has its own DNS server (/etc/resolv.conf) and its own /etc/hosts. At its start etcd waits for the names of its peers and tries again.`,
    lineRules: [
      states(OF_SERVICE, {
        when: (line) => !ofCertificate(line),
        words: [
          t`The name of a pod exists only while that pod is ready, and etcd is ready only once it has found the other members. So the headless service needs publishNotReadyAddresses: true in its spec (the annotation tolerate-unready-endpoints does not count any more).`,
          t`Otherwise the name is wrong: it has to be POD.SERVICE.NAMESPACE.svc, and that service has to exist with clusterIP: None and select the pods. A pod that does not exist yet has no name either: podManagementPolicy: Parallel starts all at once.`,
        ],
        commands: [
          'kubectl -n {namespace} get service {service} -o yaml',
          `kubectl -n {namespace} patch service {service} -p '{"spec":{"publishNotReadyAddresses":true}}'`,
          'kubectl -n {namespace} get pods -o wide',
        ],
      }),
      statesInLine(/lookup (?<name>[a-z][a-z\d-]{0,60}-\d+) on \S{1,60}: (?:no such host|server misbehaving)/, {
        when: (_line, _match, lines) => ['pod', 'static-pod'].includes(detectManager(lines)?.kind ?? ''),
        words: t`The short name of a pod is known in that pod alone. Others reach it as {name}.SERVICE.NAMESPACE.svc, with the headless service of its stateful set: write that into the URLs that etcd advertises.`,
        commands: ['kubectl get service,statefulset'],
      }),
      likelyInLine(/lookup (?<name>[\w.-]{1,253}) on 127\.0\.0\.11:53: /, {
        words: t`127.0.0.11 is Docker’s own DNS service: it knows the names of running containers on the same network, and only on one that was made by compose or "docker network create". Put etcd and its client into one, and see whether {name} runs.`,
        commands: ['sudo docker ps -a', 'sudo docker network ls', 'sudo docker network inspect NAME'],
      }),
      // The usual addresses of a cluster's own DNS service.
      likelyInLine(
        /lookup (?<name>[\w.-]{1,253}) on (?:10\.\d{1,3}\.0\.(?:10|3)|169\.254\.\d{1,3}\.\d{1,3}):53: .{0,80}(?:i\/o timeout|refused)/,
        {
          when: (line) => !ofCertificate(line),
          words: t`The DNS service of Kubernetes does not answer this pod. Check whether its pods run, and whether pods reach each other from one node to another: a firewall between the nodes, or the network plugin, is the usual reason.`,
          commands: [
            'kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide',
            'kubectl run dns-check --rm -it --restart=Never --image=busybox -- nslookup kubernetes.default',
          ],
        },
      ),
      UNKNOWN_SERVICE,
      likelyInLine(/server can't find (?<name>[\w.-]{1,253}): NXDOMAIN|\bHost (?<name2>[\w.-]{1,253}) not found: 3/),
      states(LOOKUP, {
        summary: t`HOST cannot resolve $1.`,
        when: (line, match) => !ofCertificate(line) && !isMistyped(match),
      }),
      statesInLine(
        /lookup (?<name>(?!_)[\w.-]{1,253})(?: on \S{1,60}?)?: (?:read udp|dial udp|server misbehaving|i\/o timeout|cannot unmarshal DNS|no answer from|lame referral|device or resource busy|context deadline|[^"]{0,80}connection refused)|(?:Temporary failure in name resolution|SERVFAIL|EAI_AGAIN)/,
        {
          summary: t`The DNS server of HOST does not answer, or fails.`,
          // CoreDNS gives that answer itself if it does not reach etcd.
          when: (line, _match, lines) => !isOwnFault(line) && !(line.raw.includes('SERVFAIL') && isAboutCoreDns(lines)),
        },
      ),
      likelyInLine(/Can not resolve SRV for (?<name>[\w.-]{1,253})/, {
        words: t`The client looks for etcd in the SRV records of {name}. Add them for each member, or give the client the members’ addresses.`,
        commands: ['dig +short SRV _etcd-client._tcp.{name}', 'dig +short SRV _etcd-client-ssl._tcp.{name}'],
      }),
      statesInLine(
        /https?:\/\/(?<name>[a-z][\w.-]{1,252})[^\s'"]{0,100}['"]? error, host or service not provided, or not known|failed to resolve host (?<name2>[\w.-]{1,253}): \[Errno/,
      ),
      statesInLine(
        /Could not resolve host: (?<name>[\w.-]{1,253})|(?<name2>[\w.-]{1,253}) could not be resolved \(|DNS resolution failed for (?<name3>[\w.-]{1,253})|getaddrinfo ENOTFOUND (?<name4>[\w.-]{1,253})|(?<![\w.-])(?<name5>[\w.-]{1,253}): Name or service not known/i,
      ),
      likely(
        [
          'domain does not have an IP per initial member',
          /failed to resolve (?:URL Host|\S{1,200} to match --initial-cluster)/,
          /failed resolving host (?<host>[\w.:-]{1,253})/,
          /could not resolve host (?<name>[\w.:-]{1,253})/,
        ],
        { when: ({ raw }) => !/i\/o timeout|server misbehaving/.test(raw) },
      ),
    ],
    leadsTo: ['server-san-missing', 'initial-cluster-mismatch', 'service-restarts'],
    words: t`Make the name resolvable on that host, or use addresses. With lines in /etc/hosts on every member, etcd does not depend on a DNS server that may itself need etcd. Where cloud-init rewrites that file at every boot, as on Raspberry Pi OS, add them to its template in /etc/cloud/templates, too; "handoff dns --install-hosts" does both.`,
    commands: ['getent hosts {name}', 'cat /etc/resolv.conf', 'etcd-wizard handoff dns PROFILE'],
    fixedBy: 'names',
  },
  {
    id: 'peer-unreachable',
    title: t`A host cannot be reached: a firewall drops the packets, or it is off`,
    explanation: t`Nothing came back, not even a refusal. Usually a firewall (firewalld, ufw, nftables, a security group of the cloud) drops the packets to port 2379 or 2380; or the host is off, or the route to it is wrong. "no route to host" within one network also means a firewall.`,
    confusedWith: {
      'member-down': t`If the error is "connection refused", the host is reachable, but etcd is not running there.`,
    },
    lineRules: [
      likelyInLine(
        /\b(?<remote>172\.(?:1[7-9]|2\d|3[01])\.0\.\d{1,3}):(?:2379|4001)\b.{0,60}(?:timeout|timed out|no route)/,
        {
          blames: 'other',
          when: (line, _match, lines) => line.port !== 'peer' && !isEndedWatch(line, lines),
          words: [
            t`{remote} looks like an address inside a Docker network, which only the host of the container reaches, and on macOS and Windows not even that one. Dial the host’s own address and a published port (-p 2379:2379).`,
            t`If it is the address of a host, open port 2379 to this client, and check that the host is on.`,
          ],
          commands: ['sudo docker port CONTAINER', 'nc -vz -w 3 {remote} 2379'],
        },
      ),
      PROXY_ALONE,
      GONE_ENDPOINT,
      likely(
        /dial tcp(?: (?<target>\S{1,120}?))?: (?:connect: )?(?:i\/o timeout|connection timed out)/,
        // Images and discovery services are elsewhere.
        {
          blames: 'other',
          when: ({ raw, program, remote }, _match, lines) =>
            !/:53: |\bpull\b|discovery[:.]/.test(raw) && (program === 'etcd' || !listAnswering(lines).has(remote)),
        },
      ),
      statesInLine(
        /(?:no route to host|network is unreachable|host is (?:down|unreachable)|No route to host|EHOSTUNREACH|ENETUNREACH)/,
        { blames: 'other', when: ({ raw }) => !/:53\b/.test(raw) },
      ),
      likelyInLine(
        /Connection timed out(?! after)(?<!Failed to start \S{1,100}: Connection timed out)|\bConnectTimeout(?:Error)?\b|Failed to connect to .{1,80} after \d+ ms: Timeout|ETIMEDOUT|connectex: A connection attempt failed/i,
        // A client that is gone is its own affair.
        { blames: 'other', when: ({ side, port }) => side !== 'acceptor' || port === 'peer' },
      ),
    ],
    observe: detectContainerAddress,
    leadsTo: ['no-existing-cluster', 'service-restarts'],
    words: [
      t`Check whether the host is on and has that address.`,
      t`Open 2379 and 2380 for TCP between the members, and 2379 to the clients; check the firewall of both hosts and of the cloud.`,
    ],
    commands: [
      'nc -vz -w 3 {remote} {remotePort}',
      'sudo firewall-cmd --list-ports',
      'sudo ufw status',
      'sudo nft list ruleset',
    ],
    fixedBy: 'replay',
  },
  {
    id: 'proxy-in-environment',
    title: t`The calls go through a proxy that the environment names`,
    explanation: t`The variables http_proxy and https_proxy send the calls of etcd, etcdctl and curl to a proxy, and the proxy refuses them or cannot reach the cluster. no_proxy must list every member (Go exempts only 127.0.0.1 and localhost by itself).`,
    lineRules: [
      statesInLine(PROXY_SAYS, {
        values: (_match, { remote }): Record<string, string> => (remote === undefined ? {} : { address: remote }),
      }),
      possibleInLine(/\bhttps?_proxy=\S/i),
    ],
    leadsTo: ['tls-to-http-port'],
    words: [
      t`Put all members into no_proxy, for etcd’s service and for the shell, or unset the variables there.`,
      t`"export" counts in that shell alone. A service has an environment of its own (systemctl edit; /etc/systemd/system/k3s.service.env for K3s, /etc/default/rke2-server for RKE2): add NO_PROXY there and restart it.`,
    ],
    commands: [
      'env | grep -i proxy',
      ({ select }) => select('Environment'),
      'export no_proxy=127.0.0.1,localhost,{address}',
      ({ restart }) => restart,
    ],
  },
  {
    id: 'member-down',
    title: t`A member is not running, so no program listens on its port`,
    explanation: t`The host answers with "connection refused", because no program listens on that port. Either etcd is not running there (its log has the reason), or it listens on another address or port.`,
    confusedWith: {
      'listens-elsewhere': t`If "ss -ltn" on the host shows etcd on 127.0.0.1 only, it listens on the wrong address.`,
    },
    lineRules: [
      likelyInLine(/EtcdMembersDegraded: .{0,80}are available, (?<host>[\w.-]{1,253}) is unhealthy/, {
        blames: 'nobody',
        words: t`Find out why etcd on {host} does not answer: the end of its pod’s log has the reason. While more than half of the members work, the cluster goes on.`,
        commands: [
          'oc -n openshift-etcd get pods -l k8s-app=etcd -o wide',
          'oc -n openshift-etcd logs etcd-{host} -c etcd --tail 50',
        ],
      }),
    ],
    observe: [detectWaitingForOthers, detectNeverLed, detectLostMajority, detectRefusingPeer, detectListedHost],
    leadsTo: ['no-existing-cluster'],
    words: t`On that host, find out why it is not running; the last lines of its log have the reason. Then start it.`,
    commands: [({ status }) => status, ({ log }) => log(), 'sudo ss -ltnp | grep -E ":(2379|2380)"'],
    fixedBy: 'replay',
  },
  {
    id: 'listens-elsewhere',
    title: t`etcd listens on another address or port than the one that is dialled`,
    explanation: t`If the listen URL is 127.0.0.1 (the default) or the address of another interface, it works from the host itself, and others are refused. By default etcd listens on 2379 for clients and on 2380 for peers; older installations use 4001 and 7001, and K3s and kubeadm 2381 and 2382 for metrics. With --listen-client-http-urls the client port serves gRPC alone, and /health, /metrics and the JSON gateway have a port of their own.`,
    lineRules: [
      METRICS_PORT,
      likely(/connection refused/, {
        blames: 'other',
        summary: t`REMOTE listens on 127.0.0.1 only, so other hosts are refused.`,
        when: (line, _match, lines) => line.port !== 'peer' && listensLocally(line, lines),
      }),
      // The text shows how the member listens that dials, and all have been started alike.
      likely(/connection refused/, {
        blames: 'other',
        summary: t`This text shows an etcd that listens on 127.0.0.1 only. REMOTE refuses other hosts, as it does if it was started in the same way.`,
        when: (line, _match, lines) => line.port === 'peer' && listensLocally(line, lines),
      }),
      likelyInLine(
        /malformed HTTP response "?(?:\\*x00){2}|bogus greeting\b.{0,20}"(?:GET|POST|PUT|HEAD) |invalid gRPC request content-type|unexpected HTTP status code received from server: 404/,
        { blames: 'nobody' },
      ),
    ],
    observe: [detectContainerLoopback, detectListenerElsewhere],
    words: t`Dial what --listen-client-urls has (for HTTP requests --listen-client-http-urls, where it is set), or put the host’s address into --listen-client-urls and --listen-peer-urls.`,
    commands: ['sudo ss -ltnp | grep etcd'],
    fixedBy: 'replay',
  },
  {
    id: 'silent-port',
    title: t`The port accepts the connection, but never answers or closes it at once`,
    explanation: t`TCP works, but the handshake never starts. Usually etcd is running and waits for its peers: without a quorum it does not serve its client port. Otherwise a process hangs, or a load balancer (HAProxy, a Kubernetes service) has no running etcd behind it; etcd’s own log then has nothing.`,
    covers: ['proxy-backend-dead'],
    lineRules: [
      LOST_PACKETS,
      likelyInLine(
        /(?:127\.0\.0\.1|localhost):2379 exceeded header timeout|TLS handshake timeout|SSL connection timeout/i,
        { blames: 'other', when: (line, _match, lines) => !isEndedWatch(line, lines) },
      ),
    ],
    words: [
      t`Check the logs of the members: is there a quorum? Restart a process that hangs or was paused (SIGSTOP) on its host.`,
      t`With a load balancer: check its list of backends, and dial the members directly.`,
    ],
    commands: [({ status }) => status, ({ restart }) => restart],
  },
]);
