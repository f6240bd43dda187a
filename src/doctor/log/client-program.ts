/** Recognizes a client of etcd by the wording of its output. */
import type { Evidence } from '../evidence.ts';
import { memoizeByLog } from './whole-text.ts';

/** Ids are those of the table of clients. Tools come last, since users also run them to test another client. */
const WORDINGS: readonly (readonly [id: string, name: string, RegExp])[] = [
  ['patroni', 'Patroni', /\bpatroni|Failed to get list of machines from|\bINFO: waiting on etcd/i],
  ['apisix', 'APISIX', /\bapisix\b|\[lua\] (?:v3|config_etcd|conf_server|health_check)\.lua/i],
  ['k3s', 'K3s', /datastore[-_]endpoint|\bkine\b/i],
  ['cilium', 'Cilium', /\bcilium-(?:agent|operator)\b|\bsubsys=kvstore\b/],
  ['coredns', 'CoreDNS', /\bCoreDNS-\d|\bplugin\/(?:etcd|errors):|\bCorefile\b/],
  [
    'kube-apiserver',
    'kube-apiserver',
    /(?<!\/)\bkube-apiserver\b|\/registry \[https?:|--etcd-servers\b|\boptions\.go:\d+\] external host/,
  ],
  ['haproxy', 'HAProxy', /\bhaproxy\b|\bServer \S{1,200} is DOWN\b|has no server available/i],
  ['nginx', 'nginx', /\bnginx: \[|, upstream: "|\[emerg\] \d+#\d+: /],
  ['prometheus', 'Prometheus', /"lastError"|\bscrape[ _](?:pool|manager)|\bGet \\?"https?:\S{1,260}\/metrics\b/],
  ['jetcd', 'jetcd', /\bjetcd\b|\bio\.(?:grpc|netty)\.|\bjavax\.net\.ssl\./],
  ['wget', 'wget', /\bwget\b|^GnuTLS: |^Connecting to \S{1,300}.{0,600}\.\.\. connected/],
  ['etcdctl', 'etcdctl', /\betcdctl\b|^Error: +(?:context deadline exceeded|unhealthy cluster)/],
  ['curl', 'curl', /(?:^|[$#] )curl[: ]/],
];

/** The first lines are enough: a client's output is short, and a long log is etcd's. */
const MAX_LINES = 500;

export const recognizeClient = memoizeByLog((lines): Evidence['program'] => {
  const output = lines.slice(0, MAX_LINES).filter(({ program }) => program !== 'etcd');
  const found = WORDINGS.find(([, , wording]) => output.some(({ raw }) => wording.test(raw)));
  return found && { id: found[0], name: found[1] };
});
