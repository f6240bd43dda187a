import { t } from '../../../base/language.ts';
import { isFromController } from '../../checks/handshakes.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { CLIENT, isWildcardAddress, parseUrl } from '../../queries.ts';
import { type Cause, type Check, type Pattern, withDefaults } from '../types.ts';
import { ENDPOINT_PATTERNS, NAME_ENDPOINTS } from './request-wrong/endpoints.ts';
import { REQUEST_PATTERNS } from './request-wrong/requests.ts';
import { HEADER_TIMEOUT, isEndedWatch, readRecords, toRecordKey } from './shared.ts';

/** Errors of client libraries before any request: missing or incompatible packages. */
const LIBRARY_PATTERNS = withDefaults({ on: 'text', blames: 'nobody' }, [
  {
    match: /proto: file "(?:rpc|auth|kv|etcdserver|raft_internal|v3lock|v3election)\.proto" is already registered/,
    values: {
      step: t`The program has two copies of etcd’s client. Let all of its packages import go.etcd.io/etcd/client/v3: "go mod why -m github.com/coreos/etcd" and "go mod why -m go.etcd.io/etcd" show which one does not yet.`,
    },
  },
  {
    match: /\/debug\/requests is already registered|two independent copies of golang\.org\/x\/net\/trace/,
    values: {
      step: t`The program has two copies of golang.org/x/net/trace: its own, and one in a vendor folder of etcd. Import go.etcd.io/etcd/client/v3 as a Go module, which has no such folder. With an old GOPATH delete github.com/coreos/etcd/vendor (etcd up to 3.3: cmd/vendor) there.`,
    },
    title: t`The program was built with two copies of a Go package`,
  },
  {
    match:
      /\*errPicker does not implement|cannot use &?errPicker|(?:etcd|clientv3)\/\S*\.go:\d+:\d+: (?:undefined: (?:balancer|resolver|naming|grpc)\.|cannot use .{0,200}(?:Picker|resolver|balancer))|undefined: grpc\.SupportPackageIsVersion|module google\.golang\.org\/grpc\S* found.{0,80}does not contain package google\.golang\.org\/grpc\/naming/,
    values: {
      step: t`etcd’s client up to 3.4 needs grpc v1.26.0 or older. Import go.etcd.io/etcd/client/v3, release 3.5 or later, which works with today’s grpc. Until then: go mod edit -replace google.golang.org/grpc=google.golang.org/grpc@v1.26.0`,
    },
    title: t`etcd’s client in this program does not fit the newer grpc package`,
  },
  {
    match:
      /(?:NoSuchMethodError|NoClassDefFoundError|NoSuchFieldError|AbstractMethodError).{0,40}io[./](?:grpc|vertx|netty)/,
    values: {
      step: t`Two releases of gRPC, Netty or Vert.x are on the class path. Take the ones that jetcd names: "mvn dependency:tree" or "gradle dependencies" shows what brings in the others.`,
    },
  },
  {
    match: /No module named '?etcd3\b|cannot import name '?\w+'? from '?etcd3\b|module 'etcd3' has no attribute/,
    values: {
      step: t`Two Python packages call themselves etcd3: "pip install etcd3" has etcd3.client(), "pip install etcd3-py" has etcd3.Client(). Install the one that the program was written for, and remove the other.`,
    },
  },
  {
    match: /command not found: etcdctl/,
    values: {
      step: t`Install etcdctl: it is in the release archive of etcd, and in the package etcd-client of Debian and Ubuntu. Or run the one in etcd’s container.`,
    },
  },
  {
    match:
      /unknown command "(?!(?:cluster-health|ls|mk|mkdir|rm|rmdir|set|setdir|update|exec-watch|import|backup)")[\w-]+" for "etcdctl"/,
    values: { step: t`Correct the command: "etcdctl help" lists them.` },
  },
]);

const NEW_PORT = /:2379\b|\betcd\b[^\d\n]{0,24}v?3\.\d/i;

const OLD_PORT: Pattern = {
  match: /(?:port=|:)4001\b.{0,400}(?:[Cc]onnection refused|ECONNREFUSED)/,
  blames: 'nobody',
  // etcd 2 listened on that port, and may just be down.
  when: ({ program, raw }, _match, lines) =>
    program !== 'etcd' && !NEW_PORT.test(raw) && lines.some((line) => NEW_PORT.test(line.raw)),
  title: t`The client dials port 4001, and etcd listens on 2379`,
  values: {
    step: t`Give the client port 2379 (python-etcd: port=2379). 4001 was the port of etcd 0.4, and etcd 2 had both by default; since 3.0 there is 2379 alone.`,
  },
};

/** A watch that etcdctl's own timeout ends. */
const ENDED_WATCH: Pattern = {
  match: HEADER_TIMEOUT,
  blames: 'nobody',
  when: (line, _match, lines) => isEndedWatch(line, lines),
  title: t`etcdctl ends the watch by its own time limit: nothing changed within a second`,
  instructions: [
    t`Address, network and etcd are fine if "get" works at the same endpoint. A watch waits until the key changes, and through a proxy not even the header of the answer comes before. etcdctl up to 2.2.4 does not wait for that: use 2.2.5, 2.3 or later.`,
    t`Until then give it a longer limit, or watch with curl.`,
  ],
  commands: ['etcdctl --version', 'etcdctl --timeout 24h watch KEY', 'curl "http://{target}/v2/keys/KEY?wait=true"'],
};

/** 0.0.0.0 is a listen address, not an endpoint. Only Linux takes it for the local host. */
const detectMissingEndpoint: Check = ({ source, members, dials }) => {
  if (source !== 'endpoints') return [];
  if (members.length === 0 && dials.length === 0)
    return { hosts: [CLIENT], text: t`There is no endpoint to dial.`, values: { step: NAME_ENDPOINTS } };
  const every = dials.find((dial) => isFromController(dial) && isWildcardAddress(parseUrl(dial.url)?.host ?? '-'));
  if (every === undefined) return [];
  return {
    hosts: [CLIENT],
    text: t`${every.url} is a listen address for all interfaces, and clients cannot dial it.`,
    values: { step: NAME_ENDPOINTS },
  };
};

const ANSWER = /^\{"(?:error|code|message)":/;
/** Answers that have only an HTTP status text. */
const MESSAGE = /^(?:Method Not Allowed|Not Implemented|Not Found)$/;
const ASKED = /\/v3(?:alpha|beta)?\/(?:kv|lease|watch|auth|cluster|maintenance)\b/;

/** The first match counts. */
const FAULTS: readonly Pattern[] = [
  {
    match: /illegal base64 data/,
    instructions: t`Send key and value in base64: the gateway takes no plain text.`,
    commands: ['printf %s KEY | base64'],
  },
  {
    match: /\b(?:Method Not Allowed|Not Implemented)\b/,
    instructions: t`Send the request with POST, also to read: curl does that with -d.`,
    commands: [`curl -sS -X POST https://ADDRESS:2379/v3/kv/range -d '{"key":"Zm9v"}'`],
  },
  {
    match: /\bNot Found\b/,
    instructions: t`The path depends on the release: /v3/ from etcd 3.4 on, /v3beta/ in 3.3, /v3alpha/ before.`,
    commands: ['curl -sS https://ADDRESS:2379/version'],
  },
  {
    match: /unexpected EOF|"EOF"|invalid character .{1,12} (?:looking for|after)|cannot unmarshal|unexpected token/,
    instructions: t`The body has to be JSON with double quotes: give it to curl in single quotes, after -d.`,
    commands: [`curl -sS -X POST https://ADDRESS:2379/v3/kv/range -d '{"key":"Zm9v"}'`],
  },
];

/** Malformed requests to etcd's JSON gateway. */
const detectGatewayRequest: Check = inPastedText(({ lines }) => {
  const hasAsked = lines.some(({ raw }) => ASKED.test(raw));
  const isAnswer = ({ raw }: LogLine) => ANSWER.test(raw) || (hasAsked && MESSAGE.test(raw));
  const answers = lines.filter(isAnswer);
  return answers.flatMap((line: LogLine) => {
    const { instructions, commands } = FAULTS.find(({ match }) => match.test(line.raw)) ?? {};
    if (instructions === undefined) return [];
    return {
      title: t`The request to etcd’s gateway has the wrong form`,
      text: quoteLine(line),
      lines: [line],
      instructions,
      commands,
    };
  });
});

/** CoreDNS looks a record up through API v3, under a key with the name's labels in reverse order. */
const detectMisplacedRecord: Check = inPastedText(({ lines }) => {
  const { written = [], name, path = '' } = readRecords(lines) ?? {};
  const [first] = written.filter(({ version }) => version === 3);
  if (first === undefined || name === undefined) return [];
  const key = toRecordKey(path, name);
  if (written.some((each) => `${each.key}/`.startsWith(`${key}/`))) return [];
  return {
    title: t`CoreDNS looks for {name} under another key: {key}`,
    text: quoteLine(first.line),
    lines: [first.line],
    values: { name, key, path },
    instructions: t`The key has the parts of the name in reverse, each as a folder, below the "path" of the Corefile. Write the record there, and delete the other one.`,
    commands: [
      `ETCDCTL_API=3 etcdctl put {key} '{"host":"ADDRESS","ttl":60}'`,
      'ETCDCTL_API=3 etcdctl get --prefix --keys-only {path}',
    ],
  };
});

export const requestWrong: Cause = {
  id: 'request-wrong',
  family: 'client',
  title: t`The client’s command, option or request is wrong`,
  explanation: t`An argument or the endpoint is missing or has the wrong form, the request is larger than etcd takes (1.5 MiB, 128 operations), or it names something (a member, a key, a lease, a user, a role) that does not exist, or exists already. Certificates, network and cluster have nothing to do with it.`,
  patterns: [...ENDPOINT_PATTERNS, ...REQUEST_PATTERNS, ...LIBRARY_PATTERNS, ENDED_WATCH, OLD_PORT],
  checks: [detectMissingEndpoint, detectGatewayRequest, detectMisplacedRecord],
  leadsTo: ['server-san-missing'],
  instructions: '{step}',
};
