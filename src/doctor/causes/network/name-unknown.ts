/**
 * Cause: a host or container cannot resolve a name. Many patterns exist to give Kubernetes and Docker their own remedy.
 */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { nameResolves } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { recognizeClient } from '../../log/client-program.ts';
import { detectManager } from '../../log/manager.ts';
import { namesSystemError } from '../../log/system-errors.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { findMember, formatSide, getPeerUrls, parseUrl, toHost } from '../../queries.ts';
import type { Cause, Observation, Pattern } from '../types.ts';
import { FAILED_LOOKUP, isMistyped } from './shared.ts';

/** A failed lookup of a Kubernetes name: POD.SERVICE.NAMESPACE.svc, or the same without the pod. */
const SERVICE_LOOKUP_FAILED =
  /lookup (?:[\w-]{1,63}\.)?(?<service>[\w-]{1,63})\.(?<namespace>[\w-]{1,63})\.svc\b\S{0,100}(?: on \S{1,60}?)?: no such host/;

/** etcd resolves the names in a peer's certificate to check its address. A failure there is a certificate problem. */
const isCertificateCheck = ({ raw }: LogLine): boolean => /does not match any of DNSNames/.test(raw);
/**
 * Whether the failure is not DNS's fault: it is a certificate check, or a system error kept the host from sending the
 * query.
 */
const hasOtherCause = (line: LogLine): boolean => isCertificateCheck(line) || namesSystemError(line.raw);

const isAboutCoreDns = memoizeByLog(
  (lines) =>
    recognizeClient(lines)?.id === 'coredns' ||
    lines.some(({ raw }) => /\betcd\s+\S+\s*\{|plugin[ /]"?etcd|etcd plugin|path \/skydns/i.test(raw)),
);

const isInPod = (lines: readonly LogLine[]): boolean =>
  ['pod', 'static-pod'].includes(detectManager(lines)?.kind ?? '');

/** Errors of BusyBox tools, which init containers use to wait for etcd. */
const UNKNOWN_SERVICE: Pattern = {
  match: /\b(?:nc|wget|ping|telnet|nslookup): (?:bad address|can't resolve) '(?<name>[\w.-]{1,253})(?::\d+)?'/,
  blames: 'unknown',
  when: (_line, { groups }, lines) => /\.svc\b/.test(groups?.name ?? '') || isInPod(lines),
  title: t`The pod is waiting for {name}, which the cluster DNS cannot resolve`,
  instructions: [
    t`Compare the name with the existing services: SERVICE.NAMESPACE.svc.`,
    t`Charts derive it from the release name, so if you use a different release name or your own etcd, point the chart’s etcd host setting to the existing service.`,
    t`A name with a pod before the service resolves only while that pod is ready, unless the service has publishNotReadyAddresses: true. If all of that is correct, check that the DNS pods are running.`,
  ],
  commands: ['kubectl get service -A | grep -i etcd', 'kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide'],
};

/** Dialed names that some host cannot resolve. */
function detectFailedNames(evidence: Evidence): Observation[] {
  const { dials, lookups, members } = evidence;
  const failedDials = dials.flatMap(({ from, url, stage, code = '', said: message }) => {
    const name = parseUrl(url)?.host;
    return stage === 'dns' && name !== undefined ? { from, name, why: message ?? code } : [];
  });
  const isPeerName = (from: string, name: string): boolean => {
    const asker = findMember(evidence, from);
    return (
      asker !== undefined &&
      members.some((to) => to !== asker && getPeerUrls(asker, to).some(({ host }) => host === name))
    );
  };
  // A host also looks up names that it never dials, so a failed lookup counts only for the name of one of its peers.
  const failedLookups = lookups.flatMap(({ from, name, addresses, failed }) =>
    addresses.length > 0 || !isPeerName(from, name) ? [] : { from, name, why: failed ?? t`no address` },
  );
  const failures = [...failedDials, ...failedLookups];
  // Reports each name once per host.
  return failures
    .filter((each, index) => failures.findIndex(({ from, name }) => from === each.from && name === each.name) === index)
    .map(({ from, name, why }) => {
      const other = lookups.find((each) => each.from !== from && each.name === name && each.addresses.length > 0);
      const comparisonNote = other ? t`; ${formatSide(other.from)} resolves it to ${other.addresses.join(', ')}` : '';
      return {
        hosts: [toHost(from)],
        text: t`On ${formatSide(from)}, ${name} cannot be resolved: ${why}${comparisonNote}.`,
        values: { name, host: formatSide(from) },
      };
    });
}

/**
 * A failed lookup of a name without a dot, as is usual for containers: "lookup etcd1 on 10.0.0.1:53: no such host" or
 * "Could not resolve host: etcd1".
 */
const SHORT_NAME_NOT_FOUND =
  /\b(?:lookup |resolve (?:host(?:name)? )?['"]?|resolve host: |lookup address )(?!localhost\b)(?<name>[a-z][\w-]{0,62})(?=['":, ]|$)(?![.\w]*\.\w).{0,80}(?:no such host|server misbehaving|not known|not found|temporary failure|$)/i;
/** Signs of Docker's default network: a `docker run` command, or an address in its range, such as 172.17.0.2. */
const DEFAULT_NETWORK = /\b(?:docker|podman) run\b|(?<![\d.])172\.17\.0\.\d/;
/** Signs that the containers use some other network than Docker's default one. */
const HAS_NETWORK = anyCaseOf([
  /--net(?:work)?\b/,
  /\bnetwork(?:s|_mode)?:/,
  /\bdocker[- ]compose\b/,
  /\bcompose\.ya?ml\b/,
  /\b(?:overlay|kubectl|kubelet|swarm)\b/,
  /\bdocker network\b/,
]);

/** Containers that look for each other by name in Docker's default network, which has no DNS for them. */
const detectDefaultBridge = inPastedText(({ lines }) => {
  const failed = lines.filter(({ raw, isProse }) => isProse !== true && SHORT_NAME_NOT_FOUND.test(raw));
  const [first] = failed;
  const networkLine = lines.find(({ raw }) => DEFAULT_NETWORK.test(raw));
  if (first === undefined || networkLine === undefined || lines.some(({ raw }) => HAS_NETWORK.test(raw))) return [];
  return {
    title: t`Containers on Docker’s default network cannot find each other by name`,
    text: [quoteLine(first), quoteLine(networkLine)],
    lines: failed,
    values: { name: SHORT_NAME_NOT_FOUND.exec(first.raw)?.groups?.name ?? '' },
    instructions: [
      t`Create your own network, where containers are reachable by name. Connect the running containers to it, and start new ones with --network etcd-network --name {name}.`,
      t`Containers on different hosts need an overlay network (Swarm), or --network host and the hosts’ addresses.`,
    ],
    commands: [
      'sudo docker network create etcd-network',
      'sudo docker network connect etcd-network {name}',
      'sudo docker network inspect etcd-network',
    ],
  };
});

export const nameUnknown: Cause = {
  id: 'name-unknown',
  family: 'network',
  title: t`A name cannot be resolved`,
  explanation: t`The host that logged the line looked up this name in DNS. Either the name does not exist ("no such host") or the DNS server is failing ("i/o timeout", "server misbehaving"). Other hosts may still resolve it: each has its own DNS server (/etc/resolv.conf) and /etc/hosts. At startup, etcd waits and retries until its peers’ names resolve.`,
  patterns: [
    {
      match: SERVICE_LOOKUP_FAILED,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: (line) => !isCertificateCheck(line),
      instructions: [
        t`A pod’s name resolves only while the pod is ready, and etcd is ready only after it finds the other members. Set publishNotReadyAddresses: true in the headless service’s spec (the tolerate-unready-endpoints annotation no longer works).`,
        t`Otherwise, the name is wrong: it must be POD.SERVICE.NAMESPACE.svc, and the service must exist, have clusterIP: None and select the pods. A pod that does not exist yet has no name either: podManagementPolicy: Parallel starts all pods at once.`,
      ],
      commands: [
        'kubectl -n {namespace} get service {service} -o yaml',
        `kubectl -n {namespace} patch service {service} -p '{"spec":{"publishNotReadyAddresses":true}}'`,
        'kubectl -n {namespace} get pods -o wide',
      ],
    },
    {
      // The short name of a StatefulSet's pod, such as etcd-0.
      match: /lookup (?<name>[a-z][a-z\d-]{0,60}-\d+) on \S{1,60}: (?:no such host|server misbehaving)/,
      certainty: 'proved',
      when: (_line, _match, lines) => isInPod(lines),
      instructions: t`A pod’s short name resolves only inside that pod. Other pods reach it as {name}.SERVICE.NAMESPACE.svc, through its StatefulSet’s headless service: use that name in the URLs etcd advertises.`,
      commands: ['kubectl get service,statefulset'],
    },
    {
      match: /lookup (?<name>[\w.-]{1,253}) on 127\.0\.0\.11:53: /,
      instructions: t`127.0.0.11 is Docker’s built-in DNS: it resolves only running containers on the same network, and only if the network was created by Compose or "docker network create". Put etcd and its client on such a network, and check that {name} is running.`,
      commands: ['sudo docker ps -a', 'sudo docker network ls', 'sudo docker network inspect NAME'],
    },
    // The usual addresses of a cluster's own DNS service.
    {
      match:
        /lookup (?<name>[\w.-]{1,253}) on (?:10\.\d{1,3}\.0\.(?:10|3)|169\.254\.\d{1,3}\.\d{1,3}):53: .{0,80}(?:i\/o timeout|refused)/,
      when: (line) => !isCertificateCheck(line),
      instructions: t`Kubernetes DNS is not responding to this pod. Check that the DNS pods are running and that pods can reach each other across nodes: the usual cause is the network plugin or a firewall between the nodes.`,
      commands: [
        'kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide',
        'kubectl run dns-check --rm -it --restart=Never --image=busybox -- nslookup kubernetes.default',
      ],
    },
    UNKNOWN_SERVICE,
    // Errors of nslookup and host. Group names must differ, but name2, name3 and so on fill {name}, too.
    { match: /server can't find (?<name>[\w.-]{1,253}): NXDOMAIN|\bHost (?<name2>[\w.-]{1,253}) not found: 3/ },
    {
      match: FAILED_LOOKUP,
      searchIn: 'message-and-error',
      certainty: 'proved',
      // In a summary, HOST becomes the host that logged the line, and $1 the first group of the match.
      summary: t`HOST cannot resolve $1.`,
      // A mistyped IP address is looked up as a name, too, but DNS is not at fault.
      when: (line, match) => !isCertificateCheck(line) && !isMistyped(match),
    },
    {
      match: anyOf([
        // Names that begin with "_" are SRV records, and are left out.
        /lookup (?<name>(?!_)[\w.-]{1,253})(?: on \S{1,60}?)?: (?:read udp|dial udp|server misbehaving|i\/o timeout|cannot unmarshal DNS|no answer from|lame referral|device or resource busy|context deadline|[^"]{0,80}connection refused)/,
        /(?:Temporary failure in name resolution|SERVFAIL|EAI_AGAIN)/,
      ]),
      certainty: 'proved',
      summary: t`The DNS server of HOST is failing or not responding.`,
      // CoreDNS itself answers SERVFAIL if it cannot reach etcd.
      when: (line, _match, lines) => !hasOtherCause(line) && !(line.raw.includes('SERVFAIL') && isAboutCoreDns(lines)),
    },
    {
      match: /Can not resolve SRV for (?<name>[\w.-]{1,253})/,
      instructions: t`The client looks for etcd in the SRV records of {name}. Add a record for each member, or configure the client with the members’ addresses.`,
      commands: ['dig +short SRV _etcd-client._tcp.{name}', 'dig +short SRV _etcd-client-ssl._tcp.{name}'],
    },
    {
      match: anyOf([
        /https?:\/\/(?<name>[a-z][\w.-]{1,252})[^\s'"]{0,100}['"]? error, host or service not provided, or not known/,
        /failed to resolve host (?<name2>[\w.-]{1,253}): \[Errno/,
      ]),
      certainty: 'proved',
    },
    {
      match: anyCaseOf([
        /Could not resolve host: (?<name>[\w.-]{1,253})/,
        /(?<![\w.-])(?<name2>[\w.-]{1,253}) could not be resolved \(/,
        /DNS resolution failed for (?<name3>[\w.-]{1,253})/,
        /getaddrinfo ENOTFOUND (?<name4>[\w.-]{1,253})/,
        /(?<![\w.-])(?<name5>[\w.-]{1,253}): Name or service not known/,
      ]),
      certainty: 'proved',
    },
    {
      match: anyOf([
        'domain does not have an IP per initial member',
        /failed to resolve (?:URL Host|\S{1,200} to match --initial-cluster)/,
        /failed resolving host (?<host>[\w.:-]{1,253})/,
        /could not resolve host (?<name>[\w.:-]{1,253})/,
      ]),
      searchIn: 'message-and-error',
      // Those errors mean a failing DNS server, which an earlier pattern reports.
      when: ({ raw }) => !/i\/o timeout|server misbehaving/.test(raw),
    },
  ],
  checks: [detectFailedNames, detectDefaultBridge],
  ruledOutByLaterOutput: [nameResolves],
  leadsTo: ['server-san-missing', 'initial-cluster-mismatch', 'service-restarts'],
  instructions: [
    t`Make the name resolvable on that host, or use IP addresses.`,
    t`With /etc/hosts entries on every member, etcd does not depend on a DNS server that may itself need etcd. If cloud-init rewrites the file on every boot, as on Raspberry Pi OS, also add the entries to its template in /etc/cloud/templates; "handoff dns --install-hosts" does both.`,
  ],
  commands: ['getent hosts {name}', 'cat /etc/resolv.conf', 'etcd-wizard handoff dns PROFILE'],
  fixedBy: 'names',
  // These replace the instructions and commands above if etcd runs in a pod, or if the unknown name is "localhost".
  remedies: {
    pod: {
      instructions: t`A pod’s name resolves only while the pod is ready. Check the other pod’s events and log to find out why it is not.`,
      commands: ['kubectl get pods -o wide'],
    },
    localhost: {
      instructions: t`Every host must resolve "localhost" locally. Add it to /etc/hosts on this host, then start etcd again.`,
      commands: [`echo '127.0.0.1 localhost' | sudo tee -a /etc/hosts`, ({ restart }) => restart],
    },
  },
};
