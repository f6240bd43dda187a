/** What programs around etcd say of their connection to it. Pure. */
import { t } from '../../base/language.ts';
import type { LogLine } from '../evidence.ts';
import { detectManager } from '../log/manager.ts';
import type { LineRule } from '../types.ts';

const saysInLine = (match: RegExp, more: Partial<LineRule>): LineRule => ({
  match,
  on: 'raw',
  certainty: 'likely',
  blames: 'nobody',
  ...more,
});

/** The proxy of etcd 2 asks the peer URLs that it was given for the client URLs. */
export const PROXY_ALONE = saysInLine(
  /proxy: (?:zero endpoints currently available|could not get cluster response from)/,
  {
    title: t`The proxy of etcd gets no answer from the members, so it has nobody to pass requests on to`,
    words: [
      t`The proxy asks the peer URLs of --initial-cluster, or of its discovery URL, for the members. Try each of them from the proxy’s host: it has to answer with a list. If none does, etcd is not running there, or a firewall closes port 2380.`,
      t`If the members have moved: the proxy keeps their former addresses in the folder "proxy" of its data directory. Stop the proxy, move that folder away, and start it with the new addresses. It holds no keys.`,
    ],
    commands: ['curl http://MEMBER:2380/members', ({ settings }) => settings, ({ restart }) => restart],
  },
);

const IS_GONE =
  /\b(?:deleted|removed|decommission\w*|destroyed|terminated|gone|no longer (?:exists?|there)|retired|scrapped)\b/i;

/** A user writes that this host does not exist any more. */
const namesAsGone = ({ remote }: LogLine, lines: readonly LogLine[]): boolean =>
  remote !== undefined && lines.some(({ raw, isProse }) => isProse && IS_GONE.test(raw) && raw.includes(remote));

/** What programs around etcd say of their connection to it, each with what it means there. */
export const GONE_ENDPOINT = saysInLine(/no route to host|i\/o timeout|connection refused|EHOSTUNREACH|ETIMEDOUT/, {
  when: (line, _match, lines) => line.program !== 'etcd' && line.port !== 'peer' && namesAsGone(line, lines),
  title: t`A client still has {remote} in its list of endpoints, and that host is gone`,
  words: [
    t`Take {remote} out of the client’s list and restart the client. For the API server that is --etcd-servers: with RKE take the host out of cluster.yml and run "rke up", with kubespray out of the inventory. The client uses the other endpoints meanwhile.`,
    t`See also whether the member list still has it: then it counts for the majority.`,
  ],
  commands: ['etcdctl member list -w table'],
});

/** busybox, in the init containers that wait for etcd. */
export const UNKNOWN_SERVICE = saysInLine(
  /\b(?:nc|wget|ping|telnet|nslookup): (?:bad address|can't resolve) '(?<name>[\w.-]{1,253})(?::\d+)?'/,
  {
    when: (_line, { groups }, lines) =>
      /\.svc\b/.test(groups?.name ?? '') || ['pod', 'static-pod'].includes(detectManager(lines)?.kind ?? ''),
    title: t`The pod waits for {name}, and the DNS of the cluster does not know that name`,
    words: [
      t`Compare the name with the services that there are: SERVICE.NAMESPACE.svc. A chart makes it from the name of its release, so with another release name, or an etcd of your own, its setting for etcd’s host needs the service that exists.`,
      t`A name with a pod before the service exists only while that pod is ready, unless the service has publishNotReadyAddresses: true. If all of that is right, see whether the DNS pods run.`,
    ],
    commands: ['kubectl get service -A | grep -i etcd', 'kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide'],
  },
);

/** The sentence of Envoy, which a service mesh puts before each pod. */
export const IN_MESH = saysInLine(/upstream connect error or disconnect\/reset before headers/, {
  when: (_line, _match, lines) =>
    lines.some(({ raw }) => /\b(?:istio|linkerd|service mesh|sidecar|envoy)\b/i.test(raw)),
  title: t`The proxy of a service mesh stands between etcd and its clients, and breaks their connections`,
  words: [
    t`Members find each other and speak TLS by themselves, before the mesh’s proxy is ready. Leave etcd’s pods out of it: label them sidecar.istio.io/inject: "false", and make them anew.`,
    t`Clients in the mesh then need etcd’s ports left out as well: the annotation traffic.sidecar.istio.io/excludeOutboundPorts: "2379" on their pods.`,
  ],
  commands: ['kubectl get pods -o wide', 'kubectl get namespace --show-labels'],
});

const NEW_PORT = /:2379\b|\betcd\b[^\d\n]{0,24}v?3\.\d/i;

export const OLD_PORT = saysInLine(/(?:port=|:)4001\b.{0,400}(?:[Cc]onnection refused|ECONNREFUSED)/, {
  // etcd 2 had that port, and may just be down.
  when: ({ program, raw }, _match, lines) =>
    program !== 'etcd' && !NEW_PORT.test(raw) && lines.some((line) => NEW_PORT.test(line.raw)),
  title: t`The client dials port 4001, and etcd listens on 2379`,
  values: () => ({
    step: t`Give the client port 2379 (python-etcd: port=2379). 4001 was the port of etcd 0.4, and etcd 2 had both by default; since 3.0 there is 2379 alone.`,
  }),
});

/** In a small image. The discovery service and others have certificates of public CAs. */
export const NO_SYSTEM_CAS = saysInLine(
  /https:\/\/discovery\..{0,400}(?:failed to load system roots|unknown authority)/,
  {
    title: t`The host or image has no public CAs, so etcd cannot verify the discovery service`,
    words: [
      t`Install the package ca-certificates there, or mount the host’s folder into the container: -v /etc/ssl/certs:/etc/ssl/certs:ro. etcd’s own CA has nothing to do with it.`,
      t`Or do without discovery: name all members in --initial-cluster.`,
    ],
    commands: ['sudo apt-get install ca-certificates', 'apk add ca-certificates'],
  },
);

/** kubeadm and K3s open it for Prometheus. */
export const METRICS_PORT = saysInLine(/(?:--endpoints?[= ]|"target":")[^\s"]{0,120}:2381\b/, {
  when: ({ program }) => program !== 'etcd',
  title: t`The client dials etcd’s port for metrics, which answers no other requests`,
  words: t`Dial port 2379, with https, the CA, and a client’s certificate and key. On 2381 there are /metrics and /health alone.`,
  commands: ['etcdctl --endpoints=https://127.0.0.1:2379 endpoint health'],
});

/** Small packets arrive and large ones do not: a certificate needs several. */
export const LOST_PACKETS = saysInLine(/^curl: \(28\)/, {
  when: (_line, _match, lines) =>
    lines.some(({ raw }) => /Client hello/i.test(raw)) && !lines.some(({ raw }) => /Server hello/i.test(raw)),
  title: t`The connection opens, and then the TLS handshake gets no answer`,
  words: [
    t`If a large ping fails and a smaller one works, lower the MTU of the VPN or overlay network on both ends (WireGuard: MTU = 1380).`,
    t`If the large ping works, etcd itself hangs or waits for a quorum: its log has the reason.`,
  ],
  commands: ['ping -c 3 -M do -s 1372 {remote}', 'ip link', ({ log }) => log()],
});

const TYPED = /\betcdctl\b.* (?:get|ls|set|mk|put|rm|member|cluster-health|watch|exec-watch)\b|\bcurl\b|\bwait=true\b/;
const WATCHES = /\betcdctl\b.* (?:exec-)?watch\b|\bwait=true\b/;
const HEADER_TIMEOUT = /exceeded header timeout/;

/** Whether the command above the line is a watch. A sentence may name it, too. */
export function isEndedWatch({ raw }: LogLine, lines: readonly LogLine[]): boolean {
  if (!HEADER_TIMEOUT.test(raw)) return false;
  const first = lines.findIndex((line) => HEADER_TIMEOUT.test(line.raw));
  const above = lines.slice(0, first).findLast((line) => TYPED.test(line.raw));
  return above !== undefined && WATCHES.test(above.raw);
}

/** Requests that wait on purpose, and a client that does not. */
export const ENDED_WATCH: LineRule = {
  match: HEADER_TIMEOUT,
  on: 'raw',
  certainty: 'likely',
  blames: 'nobody',
  when: (line, _match, lines) => isEndedWatch(line, lines),
  title: t`etcdctl ends the watch by its own time limit: nothing changed within a second`,
  words: [
    t`Address, network and etcd are fine if "get" works at the same endpoint. A watch waits until the key changes, and through a proxy not even the header of the answer comes before. etcdctl up to 2.2.4 does not wait for that: use 2.2.5, 2.3 or later.`,
    t`Until then give it a longer limit, or watch with curl.`,
  ],
  commands: ['etcdctl --version', 'etcdctl --timeout 24h watch KEY', 'curl "http://{target}/v2/keys/KEY?wait=true"'],
};

/** What both ends print of plain HTTP on a port with TLS. */
export const PLAIN_TO_TLS =
  /Client sent an HTTP request to an HTTPS server|malformed HTTP response "?\\*x15\\*x03|Received HTTP\/0\.9 when not allowed|http2: frame too large(?!.{0,40}HTTP\/1)|net\/http: HTTP\/1\.x transport connection broken: malformed HTTP|Hex dump for first \d bytes: 1503|http2 error: .{0,40}frame with invalid size|GoAway\(b"", FRAME_SIZE_ERROR/i;
