/** Requests that etcd or its client refuses. Each pattern supplies the {step} of the remedy. */

import { t } from '../../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../../any-of.ts';
import { ifText } from '../../../log/whole-text.ts';
import { isOfStartScript } from '../../membership/shared.ts';
import { withDefaults } from '../../types.ts';

/** jetcd and others look for a resolver by the scheme. */
const NAME_SCHEME = t`Write the scheme before each endpoint: https://ADDRESS:2379 if etcd serves with TLS, else http://ADDRESS:2379. This client does not add one.`;

const MISSES_CHANGES =
  /\b(?:watch\w*|updates|events|changes|service discovery)\b.{0,60}\b(?:stop\w*|no longer|never|stuck|hang\w*|dies|ends?|clos\w*)\b|\b(?:stop\w*|no longer|never)\b.{0,40}\b(?:watch\w*|updates|events|changes)\b/i;
const WAITS_FOREVER =
  /\b(?:hangs?|blocks?|stuck|waits?)\b.{0,40}\b(?:forever|indefinitely|infinitely|endless\w*)\b|\bnever returns?\b/i;

export const REQUEST_PATTERNS = withDefaults({ on: 'text', blames: 'nobody' }, [
  {
    match: /undefined: (?:resolver\.Build|balancer\.Pick|naming\.)|module declares its path as: go\.etcd\.io\//,
    values: {
      step: t`Use the module go.etcd.io/etcd/client/v3 (3.5 or later) in the place of github.com/coreos/etcd and go.etcd.io/etcd: older ones need grpc v1.26.0 ("replace" in go.mod).`,
    },
  },
  {
    match:
      /Package '?etcd'? (?:has no|is not)|Unable to locate package etcd|No match for argument: etcd|[Nn]o package etcd\b/,
    values: {
      step: t`Debian 12, Ubuntu 24.04 and later have two packages: sudo apt install etcd-server etcd-client. Where there are none (RHEL 8 and later), install a release archive of etcd.`,
    },
  },
  {
    match: /\[ERROR ExternalEtcd\w+\]: (?<file>\/\S+) doesn't exist/,
    values: {
      step: t`Copy the CA of the external etcd, and a client certificate with its key, to this host: to the paths that the configuration of kubeadm has under etcd.external (caFile, certFile, keyFile). They are made where that etcd’s CA is. Each control-plane host needs them before "init" or "join".`,
    },
    title: t`kubeadm does not find {file}, its certificate for the external etcd`,
  },
  {
    match: /Secret "kubeadm-certs" was not found/,
    values: {
      step: t`kubeadm keeps the certificates for new control planes for two hours. On one that runs: sudo kubeadm init phase upload-certs --upload-certs. It prints a new key for --certificate-key.`,
    },
  },
  {
    match: /Secret does not include the required certificate or key/,
    values: {
      step: t`Upload the certificates again, with the configuration that the cluster was made with. Only there kubeadm reads that etcd is external and which files its client has: sudo kubeadm init phase upload-certs --upload-certs --config FILE`,
    },
  },
  {
    match: anyCaseOf([
      'compose insecure credential',
      'sufficient security level to transfer call credential',
      /credentials require (?:channel with|transport level security)/,
      'send secure credentials on an insecure connection',
      /call ?credentials .{0,80}insecure|insecure .{0,80}call credentials/,
    ]),
    values: {
      step: t`This client sends a name and a password only over TLS. Let etcd serve its clients with TLS, and give the client https:// and the CA. Without TLS it can log in by a request of its own (Authenticate) and send the answer’s token as the metadata "token" with each request.`,
    },
  },
  { match: /Unable to resolve endpoints \[(?:(?!\w+:\/\/)|.{0,400}, (?!\w+:\/\/))/, values: { step: NAME_SCHEME } },
  {
    match: /Failed to resolve name\. status=Status\{code=NOT_FOUND/,
    values: { step: NAME_SCHEME },
    when: ifText((lines) => lines.some(({ raw }) => /\bendpoints?\(\s*"(?!\w+:\/\/)/i.test(raw))),
  },
  {
    match: /Unable to resolve endpoints \[\S+:\d+,\w+:\/\//,
    values: {
      step: t`Give the client each endpoint as a text of its own: it takes one with commas for a single address.`,
    },
  },
  {
    match: /no leader endpoint given/,
    values: {
      step: t`Give the command the leader’s endpoint: "etcdctl endpoint status --cluster -w table" shows which one that is.`,
    },
  },
  {
    match: /Descriptors cannot(?: not)? be created directly/,
    values: {
      step: t`The client’s package is older than the installed protobuf: pip install "protobuf<4", or set PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION=python.`,
    },
  },
  {
    match: /snapshot must be requested to one selected node/,
    certainty: 'proved',
    values: { step: t`Name one endpoint alone: a snapshot is taken from one member.` },
  },
  {
    match: /(https?:\/\/[\w.:-]{1,200})[, ]\1(?:[, \]]|$)/,
    values: { step: t`Name each member once in the list of endpoints, by its own address: the list repeats one.` },
  },
  {
    match: /\b100: Key not found/,
    values: {
      step: t`This client uses the old API (v2), which does not see keys of v3. If the key was written with v3, read it with ETCDCTL_API=3 etcdctl get KEY. For a program that knows v2 alone write it with ETCDCTL_API=2 etcdctl set KEY VALUE, or update the program.`,
    },
    title: t`API v2 of etcd, which this client uses, has no such key`,
  },
  {
    match:
      /\b(?:102: Not a file|104: Not a directory|105: Key already exists|107: Root is read only|108: Directory not empty)\b/,
    values: {
      step: t`The key is there already, as a folder or as a value: etcdctl ls --recursive / shows which. Take another key, or "etcdctl update" to change the value of one that exists.`,
    },
    title: t`The key exists already, as a folder or as a value`,
  },
  {
    match:
      /RevisionCompactedError|etcd compacted, compact_revision|EtcdEventIndexCleared|event in requested index is outdated/,
    values: {
      step: t`The client asks for changes that etcd does not keep any more (compaction). It has to read the keys again and to watch from there on: most clients do so by themselves. Restart one that does not.`,
    },
    title: t`The client asks for changes that etcd does not keep any more`,
  },
  {
    match: /required revision has been compacted/,
    values: {
      step: t`The watch was cut off for longer than etcd keeps old changes. The client has to read the keys again and to watch from the revision of that answer on: in Go the channel ends with CompactRevision set. Restart a client that does not do so by itself.`,
    },
    title: t`The client’s watch has ended: etcd does not keep the changes any more that it asks for`,
    // Most clients recover by themselves, so the user has to report missed changes.
    when: ifText(
      (lines) =>
        lines.some(({ raw, isProse }) => isProse && MISSES_CHANGES.test(raw)) &&
        !lines.some(({ raw }) => /kube|k8s/i.test(raw)),
    ),
  },
  {
    match: /too[_ ]many[_ ]pings|ENHANCE_?YOUR_?CALM/i,
    values: {
      step: t`Set the client’s keepalive to 30 seconds (Go: DialKeepAliveTime), or lower --grpc-keepalive-min-time on all members, which is 5 seconds: etcd ends a connection with more pings than that.`,
    },
    on: 'line',
    title: t`The client sends keepalives more often than etcd allows, and etcd ends the connection`,
    // Harmless by itself: the client reconnects.
    when: ifText((lines) => lines.some(({ raw }) => /transport is closing|code = Unavailable/.test(raw))),
  },
  {
    match: /Please set TLS credentials for secure connections/,
    values: {
      step: t`This client takes each endpoint for one with TLS: give it the CA and, if etcd asks for one, the certificate, or say secure=False for an etcd without TLS.`,
    },
    title: t`The client expects TLS and was given no credentials`,
  },
  {
    match: /invalid character '[<A-Z]' looking for beginning of value|Unexpected token '?<'? in JSON/,
    values: {
      step: t`Something else than etcd answers there: a web server, or a proxy. Compare the address with --advertise-client-urls, and write the port behind it: https://ADDRESS:2379.`,
    },
  },
  {
    match: /external etcd version ""/,
    values: { step: t`Write the port after each address in the list of endpoints: https://ADDRESS:2379.` },
    when: ifText((lines) => lines.some(({ raw }) => /^-\s+["']?https?:\/\/[\w.-]+["']?$/.test(raw))),
  },
  {
    match: /blocked by CORS policy|No 'Access-Control-Allow-Origin' header/,
    values: {
      step: t`Allow the page on all members with --cors=http://HOST:PORT, the origin that the browser names. Better let a server of your own ask etcd: a page would need its password or certificate.`,
    },
    title: t`The browser does not let the page ask etcd, which has not allowed its origin`,
  },
  {
    match: /\bclientv3\.(?:New|Config)\b/,
    values: {
      step: t`clientv3.New only prepares the connection, and a request waits for it as long as its context allows: context.Background() never ends. Give each request context.WithTimeout. To have New itself wait and fail, set DialTimeout, and DialOptions: []grpc.DialOption{grpc.WithBlock()}.`,
    },
    title: t`The client for Go waits without a limit when etcd does not answer`,
    when: ifText((lines) => lines.some(({ raw }) => WAITS_FOREVER.test(raw))),
  },
  {
    match: /curl: \(58\) (?:schannel: Failed to import cert|SSL: Can't load the certificate)/,
    values: {
      step: t`The curl of Windows and macOS takes no PEM files for a client: put certificate and key into one file of PKCS#12 (openssl pkcs12 -export -in client.pem -inkey client-key.pem -out client.p12) and give it with --cert client.p12:PASSWORD --cert-type P12. Or use etcdctl.`,
    },
    title: t`This curl cannot read a certificate in PEM form`,
  },
  {
    match: /lease keepalive response queue is full/,
    values: {
      step: t`Read the channel that KeepAlive returns, in a loop of its own, until it is closed. Its context has to live as long as the lease: one with a timeout ends the renewal, and the lease with its keys runs out.`,
    },
    title: t`The program does not read the answers to its lease’s renewals`,
  },
  {
    match: /(?:ECONNREFUSED|refused).{0,40}::1\]?:2379|\[?::1\]?:2379.{0,60}refused/,
    values: {
      step: t`Write 127.0.0.1 in the place of localhost: this client takes the IPv6 address for that name (Node since 17), and etcd listens on the other one.`,
    },
    on: 'line',
    title: t`The client dials localhost over IPv6, where etcd does not listen`,
    when: ifText((lines) => lines.some(({ raw }) => /127\.0\.0\.1:2379\b(?!.{0,80}refused)/.test(raw))),
  },
  {
    match: /curl: \(58\) NSS: client certificate not found/,
    values: {
      step: t`Write the certificate’s path with a slash, as in --cert ./client.pem: this curl takes a bare name for a nickname in its own store.`,
    },
  },
  {
    match: /ALPN\/NPN has not been properly configured|ALPN must be enabled/,
    values: {
      step: t`Use Java 8u252 or later, or add netty-tcnative-boringssl-static to the program: gRPC needs HTTP/2, and that needs TLS with ALPN.`,
    },
  },
  {
    match: /authentication is not enabled/,
    certainty: 'proved',
    values: {
      step: t`Authentication is off in etcd: leave the user out, or switch it on first (etcdctl auth enable).`,
    },
    title: t`The client logs in, but etcd has no users switched on`,
  },
  {
    match: /root (?:user|role) does not exist|root user does not have root role/,
    values: {
      step: t`Create the user root and give it the role root, then switch authentication on: etcdctl user add root; etcdctl user grant-role root root; etcdctl auth enable`,
    },
    title: t`The user root needs the role root before authentication can be switched on`,
  },
  {
    match: /but the Host header was unrecognized|to prevent DNS rebinding attacks/,
    certainty: 'proved',
    values: {
      step: t`Without TLS, etcd answers only requests for the host names of --host-whitelist: add the name there, or use TLS.`,
    },
  },
  {
    match: /parsing ""/,
    values: {
      step: t`The variable or file that the value comes from is empty. In Bitnami’s container that is member_id in the data directory, which the container writes again when the member is added again.`,
    },
    when: ({ isLogged }) => !isLogged,
  },
  {
    match: anyOf([
      'expecting ID in Hex',
      /^Error: +(?:key|value|command|member \w+|user \w+|role \w+) required/,
      /(?:command|argument|takes|expects|requires) .{0,60}\barguments?\b/,
      /^Error: unknown (?:shorthand )?flag: (?!--(?:ca-file|cert-file|key-file|endpoint|peers|no-sync|username|cacert|cert)\b)/,
      /(?:name|ID|URLs?|urls|version) (?:is )?not provided/,
      'empty string is passed to --',
      'cannot be set at the same time',
      "cannot delete 'root'",
      /(?:etcdserver|auth|etcdclient): .{0,60}(?:not found|already exists|(?:is|not) (?:provided|given|granted)\b|is not granted|name is empty|duplicate key|too large lease|invalid (?:sort|client))/,
    ]),
    values: {
      step: t`Correct the command; "etcdctl COMMAND --help" shows its syntax, and "etcdctl member list" the member IDs in its first column.`,
    },
    when: ({ raw, isLogged }, _match, lines) =>
      !isLogged &&
      !(raw.includes('member not found') && isOfStartScript(lines)) &&
      !/user name (?:is empty|not found)|lease not found|\bwal: /.test(raw),
  },
  {
    match: /^Incorrect Usage/,
    values: {
      step: t`This etcdctl does not know one of the flags, or lacks an argument. Compare the command with "etcdctl --help": documentation may be of another release.`,
    },
    title: t`This release of etcdctl has another syntax`,
  },
  {
    match: /--?(?:etcd-endpoints|etcd-servers|endpoints)=(?:["']{2})?(?:\s|$)/,
    values: {
      step: t`The variable from which the service takes etcd’s address is empty: its file has another name for it, or was not read. Compare the names in the unit ("systemctl cat") with those in the file.`,
    },
    title: t`The client was started without the address of etcd`,
    on: 'line',
    when: ({ isProse }) => isProse !== true,
  },
]);
