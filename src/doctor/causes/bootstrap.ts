/** The first start of a cluster, also through discovery. */
import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import { readInitialCluster } from '../log/pasted-settings.ts';
import { ifText, judgeOnce } from '../log/whole-text.ts';
import { detectLoopbackPeer } from '../rules/addresses.ts';
import { detectDiscoveryWait, detectWrongRecords } from '../rules/discovery.ts';
import { detectRefusedList } from '../rules/refused-values.ts';
import { ifOthersHealthy, onlyIf } from '../types.ts';
import {
  createStopCauses,
  likely,
  likelyInLine,
  possibleInLine,
  states,
  statesInLine,
  UPDATE_MEMBER,
} from './family.ts';

const ASK_OTHERS = t`First find out whether the other members run as a cluster: ask one of them for its member list.`;
const JOIN = t`If they do, leave them as they are, and take --discovery out of this member’s settings: it only makes new clusters. Announce the member there with "member add" (if the list still has it without data, replace that entry), then start it with --initial-cluster and --initial-cluster-state=existing.`;
const START_ANEW = t`Only if no cluster has come up yet: make a new URL for the number of members that you have, and start all of them with it. A URL works once.`;
const ASK_PEER = 'etcdctl --endpoints=PEER:2379 member list';

/** What etcd says in the same breath, or the service's own answer. */
const HAS_OTHER_REASON =
  /duplicate(?:d)? (?:id|name)|registered with discovery|discovery: (?!cluster is full)\w|retrying in|SRV/i;

/** The first start through a discovery service or DNS: each way in which it ends, by etcd's packages discovery and etcdmain. */
const DISCOVERY = createStopCauses('membership', [
  {
    id: 'discovery-waiting',
    title: t`etcd waits for more members to register with the discovery service, and answers no client until then`,
    explanation: t`A discovery URL is made for a number of members. Each one registers there at its first start and waits for the others; only when all are there they form the cluster. This is no failure: nothing is wrong with ports or certificates, and etcdctl times out because etcd has not begun to serve.`,
    observe: detectDiscoveryWait,
    leadsTo: ['silent-port', 'listens-elsewhere'],
    words: [
      t`Start etcd on the hosts that are missing ({missing}), with the same discovery URL.`,
      t`If the cluster is to be smaller than {size}: make a new URL with the right size, and start all members with it. None of them has data yet, so nothing is lost. Listing all members in --initial-cluster needs no discovery service.`,
    ],
  },
  {
    id: 'discovery-registered',
    title: t`This member registered with the discovery service before, and its data directory is empty now`,
    explanation: t`The service remembers every member that has registered, and lets none in twice. So a member that lost its data directory, or is started with another one, cannot use the same URL again.`,
    lineRules: states(
      anyCaseOf([
        /(?:has been|previously) registered with discovery service/,
        /could not find va(?:li|il)d cluster configuration/,
        'discovery: found duplicate id',
      ]),
    ),
    words: [t`If its data lies elsewhere, correct --data-dir.`, ASK_OTHERS, JOIN, START_ANEW],
    commands: [ASK_PEER],
  },
  {
    id: 'discovery-full',
    title: t`The discovery URL was used before: its cluster has all its members`,
    explanation: t`A discovery URL makes one cluster of a fixed size. Further members join the running cluster itself, and another cluster needs another URL.`,
    lineRules: [
      states(/discovery: cluster is full|discovery cluster (?:is )?full/),
      // etcd says so of each failure that it has no other words for.
      likely(
        /discovery token was already used|do not reuse (?:the )?discovery token|discovery token \S{1,300} was used, but failed/,
        { when: (line, _match, lines) => !lines.some((each) => each !== line && HAS_OTHER_REASON.test(each.raw)) },
      ),
    ],
    words: [ASK_OTHERS, JOIN, START_ANEW],
    commands: [ASK_PEER],
  },
  {
    id: 'discovery-unreachable',
    title: t`etcd cannot reach the discovery service, and tries again and again`,
    explanation: t`At the first start etcd asks the service of --discovery for the other members. It answers no client before it has them.`,
    lineRules: [
      likely([
        /error connecting to \S{1,300}, retrying in/,
        'retry connecting to discovery service',
        'failed to get from discovery server',
        /failed to (?:get cluster (?:size|members) from|register members itself to) the discovery service/,
        'error while waiting for peers',
        /discovery: (?:too many retries|bad discovery endpoint|failed to connect)/,
      ]),
      possibleInLine(/discovery: (?:error #|cluster status check)/),
    ],
    words: [
      t`Open the discovery URL from this host with curl. If only a proxy leads there, name it in --discovery-proxy.`,
      t`The shortest way needs no service: take --discovery out, and list all members in --initial-cluster, the same on each.`,
    ],
  },
  {
    id: 'discovery-failed',
    title: t`Bootstrap through a discovery service failed`,
    explanation: t`At the first start members find each other through a discovery URL or SRV records. The service does not know the URL, or the records are missing. Listing the members in --initial-cluster needs no discovery.`,
    lineRules: [
      likelyInLine(
        /lookup (?<record>_etcd-server(?<tls>-ssl)?\S{0,64}\._tcp\.(?<domain>[\w.-]{1,253})) .{0,80}no such host/,
        {
          words: [
            t`DNS has no SRV records {record}. For members with https:// the records must have this name with "-ssl", with the port 2380 and the members’ host names as targets. From _etcd-server without it etcd takes http://.`,
            t`Create those, and remove the others. Or list all members in --initial-cluster: that needs no records.`,
          ],
          commands: ['dig +short SRV _etcd-server-ssl._tcp.{domain}', 'dig +short SRV _etcd-server._tcp.{domain}'],
        },
      ),
      likely(
        /discovery: (?:size key (?:is bad|not found)|token not found|invalid (?:peer )?URL)|bad discovery cluster/,
        {
          words: [
            t`The service has no valid cluster under this URL: it is mistyped, too old, or was made without a size. Make a new one for the number of your members, and give it to all of them.`,
            t`Or list all members in --initial-cluster: that needs no discovery service.`,
          ],
        },
      ),
      likely(/discovery: found duplicate name|member with duplicated name has/, {
        words: t`Two members registered with the same --name ("default" without that flag). Give each a name of its own, make a new discovery URL, and start all of them with it: the service keeps what was registered.`,
        commands: [({ settings }) => settings],
      }),
      likely(
        anyCaseOf([
          /discovery failed to (?:get|join)/,
          /(?:failed to|couldn't) resolve during SRV discovery/,
          'error querying DNS SRV',
          'SRV discovery failed',
          'discovery URL should not be set',
          'cannot find local etcd member',
          /(?:no such host|error).{0,60}_etcd-(?:server|client)/,
        ]),
        { when: ({ raw }) => !/ignored since/.test(raw) },
      ),
    ],
    observe: detectWrongRecords,
    words: t`Use --initial-cluster with all members, or correct the SRV records.`,
    commands: ['dig +short SRV _etcd-server-ssl._tcp.DOMAIN'],
  },
]);

const NO_CLUSTER =
  /could not retrieve cluster information from the given (?:URLs|urls)|failed to get cluster from remote peers|cannot fetch cluster info from peer urls|failed to get raft cluster member\(s\) from the given (?:URLs|urls)/;

const lacksRecords = judgeOnce((lines) => lines.some(({ raw }) => /error querying DNS SRV/.test(raw)));

/** The other members are running, but their TLS handshakes failed: that is the cause then. */
const listRefusedHosts = judgeOnce(
  (lines) =>
    new Set(
      lines
        .filter(({ message, error }) => /get cluster response/.test(message) && /x509|tls: /.test(error))
        .map(({ host }) => host),
    ),
);

/** "etcdctl member add" prints lists that grow by one. Returns the members that the longer ones add, in that order. */
const listNewcomers = judgeOnce((lines) => {
  const lists = lines.map(readInitialCluster).filter((each) => each.length > 0);
  const sorted = lists.toSorted((a, b) => a.length - b.length);
  const grows = sorted.every((list, index) => {
    const before = sorted[index - 1] ?? [];
    return index === 0 || (list.length === before.length + 1 && before.every((each) => list.includes(each)));
  });
  if (!grows || !lines.every(({ error }) => error === '')) return [];
  return sorted.slice(1).flatMap((list, index) => list.filter((each) => !sorted[index]?.includes(each)));
});

/** The first start of a member: its own settings and the state of the cluster that it joins. */
export const BOOTSTRAP = createStopCauses('membership', [
  {
    id: 'members-to-join',
    title: t`Members are about to join, and their lists are right: each has one member more than the one before`,
    explanation: t`A member that joins takes the cluster’s ID from the running members, so its --initial-cluster may differ from theirs. It holds the members so far and the new one.`,
    lineRules: likelyInLine(/(?:--initial-cluster-state[= ]|\bETCD_INITIAL_CLUSTER_STATE=)["']?existing/, {
      blames: 'nobody',
      when: (line, _match, lines) => {
        const last = readInitialCluster(line).at(-1);
        return last !== undefined && last === listNewcomers(lines)[0];
      },
      values: (_match, line) => {
        const [name = '', url = ''] = readInitialCluster(line).at(-1)?.split('=') ?? [];
        return { name, url };
      },
    }),
    isHarmless: true,
    words: [
      t`Next: on a running member, add {name} with "etcdctl member add" and the peer URL {url}. Then start {name} with its list and an empty data directory.`,
      t`Wait until it is healthy before you add another one. The running members and their data stay as they are.`,
    ],
  },
  {
    id: 'initial-cluster-mismatch',
    title: t`--initial-cluster does not fit the name and the peer URLs of this member`,
    explanation: t`--initial-cluster lists each member once, as name=URL. The member looks for its --name there ("default" if it has none) and compares the URL with --initial-advertise-peer-urls (http://localhost:2380 if that is left out): scheme, host and port must be the same. Often one name has the domain and the other not, or a line was copied and not changed.`,
    lineRules: [
      states(/couldn't find local name "(?<name>[^"]{0,60}[$%{][^"]{0,60})" in the initial cluster/, {
        words: t`The name is literally {name}: nothing has replaced that variable. Write the host’s real name into --name and --initial-cluster. systemd replaces only variables of the unit’s Environment and EnvironmentFile, and %H by the host’s name.`,
        commands: [({ settings }) => settings],
      }),
      states(/couldn't find local name "default" in the initial cluster/, {
        words: [
          t`This member has no --name, so it is called "default". Start it with --name and the name that --initial-cluster has before this host’s URL.`,
          '…',
        ],
      }),
      states(/couldn't find local name "(?<name>[^"]{0,120})" in the initial cluster/, {
        summary: t`The name of HOST, "$1", does not occur in its --initial-cluster.`,
      }),
      states(
        /initial cluster .{0,2000} has duplicate url|has duplicate url|two members? with (?:same name|the given name)|member exists with identical ID/,
        { summary: t`A name or a URL occurs twice in --initial-cluster of HOST.` },
      ),
      // The default stands for a setting that is not there.
      states(/-(?<flag>initial-(?:advertise-peer-urls|cluster))[= ]\[?(?:\w+=)?http:\/\/localhost:(?:2380|7001)/, {
        when: ({ message }) => /missing from|do not match|must include/.test(message),
        words: t`--{flag} is http://localhost:2380, as where it is not set. Set it: --initial-advertise-peer-urls is the URL at which the others reach this member, and --initial-cluster has the same one behind its name.`,
        commands: [({ settings }) => settings],
      }),
      states(
        /-initial-cluster (?:has \S{1,300} but missing from|must include)|-initial-advertise-peer-urls has \S{1,300} but missing from|resolved urls: .{1,200} != |failed to resolve .{1,200} to match --initial-cluster|advertise URLs of \S{1,120} do not match in --initial-|has different advertised URLs in the cluster|forgot to set -?-?initial-(?:cluster|advertise-peer-urls)/,
        {
          // That error compares the URLs with the cluster's member list.
          // And without SRV records the list is not from --initial-cluster.
          when: ({ raw }, _match, lines) => !/PeerURLs: no match found/.test(raw) && !lacksRecords(lines),
        },
      ),
    ],
    // Its list then differs from the others’ lists.
    leadsTo: ['cluster-id-mismatch', 'no-existing-cluster'],
    words: t`List each member once in --initial-cluster, with exactly its --name and its --initial-advertise-peer-urls, letter by letter.`,
    commands: [({ settings }) => settings, 'cat /etc/etcd/etcd.conf'],
    fixedBy: 'replay',
  },
  {
    id: 'no-existing-cluster',
    title: t`The member should join an existing cluster, but none of its members answers`,
    explanation: t`With --initial-cluster-state=existing a member asks the others for the member list before it starts. No member answered: either none is running (a new cluster needs the state "new" on every member), or each call failed. Earlier log lines give the reason ("failed to get cluster response").`,
    lineRules: [
      // K3s serves this path only if it runs etcd.
      statesInLine(/(?<first>https?:\/\/[\w.[\]:-]+)\/db\/info: 404|failed to get etcd cluster info/, {
        title: t`The first server of K3s has no etcd, so no second server can join`,
        words: [
          t`On the first server, back up /var/lib/rancher/k3s/server, add cluster-init: true to /etc/rancher/k3s/config.yaml, and restart the service. K3s 1.22 and later then migrate the data from SQLite to etcd.`,
          t`Once it is Ready, start the second server again. With an external database give both the same --datastore-endpoint in place of --server.`,
        ],
        commands: ['sudo ls /var/lib/rancher/k3s/server/db', 'kubectl get nodes -o wide'],
      }),
      likely(NO_CLUSTER),
      states(NO_CLUSTER, { when: ({ host }, _match, lines) => !listRefusedHosts(lines).has(host) }),
    ],
    words: [
      t`New cluster: set --initial-cluster-state=new on all members. Existing cluster: fix the error in the earlier log lines, then start the member again.`,
      t`If the error is EOF, the member that was asked closed the connection: its log at the same second has the reason, next to "rejected connection".`,
    ],
    fixedBy: 'replay',
  },
  {
    id: 'member-not-added',
    title: t`The member was not added to the cluster, or its --initial-cluster is incomplete`,
    explanation: t`A new member is first announced to the cluster (etcdctl member add), then started with --initial-cluster-state=existing and an --initial-cluster that lists every member including itself.`,
    lineRules: [
      states(/Name:([\w.-]+) (?=.{1,4000}Name:\1 ).{0,4000}member count is unequal/, {
        summary: t`Several members have the same name ($1), so --initial-cluster counts them as one. Restart each with a --name of its own, then write the list again.`,
      }),
      states(/member count is unequal/, {
        when: ifText((lines) => lines.some(({ raw }) => /\b(?:k3s|rke2)\b/i.test(raw))),
        title: t`The cluster’s member list changed while this server joined`,
        words: [
          t`K3s and RKE2 add their members themselves: no "member add" by hand. Mostly another server joined at the same time. Let that one finish until it is Ready, then restart the service here.`,
          ifOthersHealthy(
            t`If it stays so: stop the service here, delete this host’s node on a server that works (its entry leaves etcd with it), rename the folder server/db here, and start it again. Leave the data of the other servers as it is.`,
          ),
        ],
        commands: ['kubectl get nodes -o wide', ({ restart }) => restart],
      }),
      states(/member count is unequal/, {
        when: ifText((lines) => lines.some(({ raw }) => /\bkubespray\b/i.test(raw))),
        words: [
          t`Kubespray adds members only one after another, and not with a plain run of cluster.yml. Put one new host at the end of the group [etcd], and run cluster.yml with --limit=etcd,kube_control_plane -e ignore_assert_errors=yes. Then the next one.`,
          t`Afterwards run cluster.yml for all hosts, so that the API servers know the new members.`,
        ],
        commands: ['etcdctl member list -w table'],
      }),
      states(/member count is unequal/),
    ],
    observe: detectRefusedList,
    words: t`Compare --initial-cluster with the member list; add the member if it is not there.`,
    commands: ['etcdctl member list', onlyIf('quorum', 'etcdctl member add NAME --peer-urls=https://ADDRESS:2380')],
  },
  {
    id: 'peer-url-not-registered',
    title: t`A member’s peer URL is not the one that the cluster knows`,
    explanation: t`The member list holds a peer URL for each member; the one that starts has another: a name for an address, http for https, an old address. K3s and RKE2 say so when the address of a server has changed.`,
    lineRules: [
      states(
        /PeerURLs: no match found|unmatched member while checking PeerURLs|(?:error validating peerURLs)(?!.{0,4000}member count is unequal)/,
      ),
      // K3s and RKE2 compare the member list with their own name and address at each start.
      likelyInLine(
        /this server is an? not a member of the etcd cluster\. Found \[(?<has>.{0,2000}?)\], expect: (?<name>[\w.-]{1,253})=/,
        { when: (_line, { groups }) => ` ${groups?.has}`.includes(` ${groups?.name}=`) },
      ),
    ],
    observe: detectLoopbackPeer,
    leadsTo: ['listens-elsewhere', 'member-not-started'],
    words: [
      t`Make --initial-advertise-peer-urls the same as in the member list, or change that with "member update".`,
      t`K3s and RKE2 take the host’s address: give the host its old address back.`,
    ],
    commands: ['etcdctl member list', UPDATE_MEMBER],
  },
]).concat(DISCOVERY);
