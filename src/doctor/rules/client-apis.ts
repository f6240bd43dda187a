/** Clients whose API is not the one of this etcd, or of the keys that they look for. Pure. */
import { t } from '../../base/language.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { type ApiUse, findSeparateStores, listApiUses } from '../log/api-use.ts';
import type { Steps } from '../types.ts';
import { inText, type Rule } from './frame.ts';

const NOT_SERVED =
  /client: response is invalid json|\/v2\/(?:keys|members|stats|machines|auth)\b.{0,400}404|Bad response : 404|invalid character 'p' after top-level value/;

const CLIENTS: readonly (readonly [client: RegExp, step: string])[] = [
  [
    /\bpatroni/i,
    t`Patroni speaks v3 with the section etcd3 in the place of etcd. Its keys begin anew there: stop Patroni on all nodes, the primary last, rename the section, and start the former primary first.`,
  ],
  [/\bvault\b/i, t`In Vault’s section storage "etcd" set etcd_api = "v3", and list the members in "address".`],
  [/\btraefik/i, t`Traefik 2 speaks v3. Traefik 1.7 does with useAPIV3 = true in its section [etcd].`],
  [
    /\bregistrator\b/i,
    t`Registrator knows v2 alone. Take a program that speaks v3 in its place, or the labels of Docker with Traefik 2.`,
  ],
  [/\bconfd\b/, t`Start confd with -backend etcdv3.`],
  [/\bskydns\b/i, t`SkyDNS knows v2 alone. CoreDNS takes its place: its plugin "etcd" reads the same records from v3.`],
  [
    /\bflannel/i,
    t`Use flannel 0.18 or later, and write its configuration again with v3: etcdctl put /coreos.com/network/config.`,
  ],
  [/\bcalico/i, t`Use Calico 3: its etcdv3 datastore speaks v3.`],
  [
    /cluster-store|\bdockerd?\b.*etcd:\/\//,
    t`Docker’s cluster store knows v2 alone. Use swarm mode, which needs no etcd.`,
  ],
  [
    /\bcurl\b.*\/v2\//,
    t`Ask v3 in the place of v2: etcdctl put and get, or /v3/kv/put and /v3/kv/range, which take keys and values in base64.`,
  ],
];

/** What a client of v3 gets from an etcd 2. */
const UNKNOWN_PROTOCOL =
  /code = (?:13|14|Internal|Unavailable)\b|transport is closing|retrying of unary invoker failed|grpc: timed out/;
const IS_ETCD_2 = /\betcd\b[^\n\d]{0,24}v?2\.[0-3]\.\d{1,2}\b|"etcdserver": ?"2\./i;

/** Clients of etcd's old API (v2), which etcd does not serve by itself since 3.4, each with its way to v3. */
export const detectOldServer: Rule = inText(({ lines }) => {
  // Who writes of an upgrade names both.
  const isNewer = lines.some(({ raw }) => /\betcd\b[^\n\d]{0,24}v?3\.|\b(?:upgrad|migrat|updat)\w+/i.test(raw));
  const old = !isNewer ? lines.find(({ raw }) => IS_ETCD_2.test(raw)) : undefined;
  const failed = lines.filter(({ raw, program }) => program !== 'etcd' && UNKNOWN_PROTOCOL.test(raw));
  if (old === undefined || failed.length === 0) return [];
  return {
    title: t`This etcd is of version 2 and does not know API v3, which the client uses`,
    text: [t`This client speaks v3, and the text names an etcd 2, which does not know it.`, quoteLine(old)],
    lines: failed,
    words: [
      t`Upgrade etcd to 3.0, and from there to one minor version after the other. The keys of v2 stay, and have to be migrated for clients of v3.`,
      t`Kubernetes up to 1.12 also takes --storage-backend=etcd2.`,
    ],
    commands: ['etcd --version'],
  };
});

const UNTIL_THEN = t`Until then --enable-v2=true on each member of etcd 3.4 or 3.5 serves the old API. etcd 3.6 does not have it.`;

export const detectOldClient: Rule = inText(({ lines }) => {
  const asksV2 = lines.some(({ raw }) => /\/v2\/(?:keys|members|stats|machines|auth)\b/.test(raw));
  const isRefused = ({ raw }: LogLine) => NOT_SERVED.test(raw) || (asksV2 && /^404 page not found$/.test(raw));
  const refused = lines.filter(isRefused);
  const isNamed = (client: RegExp) => lines.some(({ raw }: LogLine) => client.test(raw));
  const step = refused.length === 0 ? undefined : CLIENTS.find(([client]) => isNamed(client))?.[1];
  if (step === undefined) return [];
  return {
    title: t`The client uses API v2, which etcd does not serve by itself since 3.4`,
    text: refused.slice(0, 3).map(quoteLine),
    lines: refused,
    words: [step, UNTIL_THEN],
    commands: ['etcd --version'],
  };
});

const WRITE_WITH_V3: Steps = {
  words: [
    t`Write the key with v3, which today’s clients read. Through the JSON gateway that is /v3/kv/put (/v3alpha up to etcd 3.2, /v3beta in 3.3), with key and value in base64.`,
    t`Let all programs use v3: v2 is off since etcd 3.4 unless --enable-v2 is set, and etcd 3.6 does not have it.`,
  ],
  commands: ['ETCDCTL_API=3 etcdctl put {key} VALUE', 'ETCDCTL_API=3 etcdctl get --prefix {key}'],
};
const READ_WITH_V3: Steps = {
  words: t`Read with v3, too. It has no folders: --prefix lists all keys that begin with a text.`,
  commands: ['ETCDCTL_API=3 etcdctl get --prefix --keys-only {key}'],
};
const LET_CLIENT_USE_V3: Steps = {
  words: [
    t`Let this client use v3: a later version (flannel 0.18, CoreDNS in the place of SkyDNS, Traefik 2), or its setting for it (confd: -backend etcdv3; Traefik 1.7: useAPIV3; Patroni: the section etcd3).`,
    t`Until then write the key with v2. etcd 3.4 and 3.5 need --enable-v2 for it, and etcd 3.6 does not have it.`,
  ],
  commands: ['ETCDCTL_API=2 etcdctl set {key} VALUE'],
};

/** Keys in the store of one API that a client looks for in the store of the other. */
export const detectSeparateStores: Rule = inText(({ lines }) => {
  const found = findSeparateStores(lines);
  if (found === undefined) return [];
  const { written, key, isTyped } = found;
  const text =
    written === 2
      ? t`The text shows a key that was written with API v2 and is read with v3.`
      : t`The text shows a key that was written with API v3 and is read with v2.`;
  return {
    ...(key !== '' && {
      title:
        written === 2
          ? t`{key} was written with API v2, and v3, which reads it, has data of its own`
          : t`{key} was written with API v3, and v2, which reads it, has data of its own`,
    }),
    text: [text, ...found.lines.map(quoteLine)],
    lines: found.lines,
    ...(written === 2 ? WRITE_WITH_V3 : isTyped ? READ_WITH_V3 : LET_CLIENT_USE_V3),
    ...(key !== '' && { values: { key } }),
  };
});

const ANSWER = /^\{"(?:error|code|message)":/;
/** Answers without an error of etcd's own are shown by their message alone. */
const MESSAGE = /^(?:Method Not Allowed|Not Implemented|Not Found)$/;
const ASKED = /\/v3(?:alpha|beta)?\/(?:kv|lease|watch|auth|cluster|maintenance)\b/;

/** In the order in which they are tried. */
const FAULTS: readonly (readonly [said: RegExp, step: string, command: string])[] = [
  [/illegal base64 data/, t`Send key and value in base64: the gateway takes no plain text.`, 'printf %s KEY | base64'],
  [
    /\b(?:Method Not Allowed|Not Implemented)\b/,
    t`Send the request with POST, also to read: curl does that with -d.`,
    `curl -sS -X POST https://ADDRESS:2379/v3/kv/range -d '{"key":"Zm9v"}'`,
  ],
  [
    /\bNot Found\b/,
    t`The path depends on the release: /v3/ from etcd 3.4 on, /v3beta/ in 3.3, /v3alpha/ before.`,
    'curl -sS https://ADDRESS:2379/version',
  ],
  [
    /unexpected EOF|"EOF"|invalid character .{1,12} (?:looking for|after)|cannot unmarshal|unexpected token/,
    t`The body has to be JSON with double quotes: give it to curl in single quotes, after -d.`,
    `curl -sS -X POST https://ADDRESS:2379/v3/kv/range -d '{"key":"Zm9v"}'`,
  ],
];

/** Requests to etcd's gateway for HTTP and JSON that have the wrong form. Its answer has the reason, in the words of Go. */
export const detectGatewayRequest: Rule = inText(({ lines }) => {
  const hasAsked = lines.some(({ raw }) => ASKED.test(raw));
  const isAnswer = ({ raw }: LogLine) => ANSWER.test(raw) || (hasAsked && MESSAGE.test(raw));
  const answers = lines.filter(isAnswer);
  return answers.flatMap((line: LogLine) => {
    const [, step, command] = FAULTS.find(([said]) => said.test(line.raw)) ?? [];
    if (step === undefined || command === undefined) return [];
    return {
      title: t`The request to etcd’s gateway has the wrong form`,
      text: quoteLine(line),
      lines: [line],
      words: step,
      commands: [command],
    };
  });
});

const IS_CORE_DNS = /\bcoredns\b|\bCorefile\b/i;
const PATH = /^\s*path (?<path>\/[\w./-]+)/;
const ASKED_NAME = /\b(?:dig|nslookup|host)\b(?: +[+@-]\S+)* +(?<name>[a-z\d_-]+(?:\.[a-z\d_-]+)+)\.?(?= |$)/i;
const HAS_NO_RECORD =
  /\bNXDOMAIN\b|\bSERVFAIL\b|\bANSWER: 0\b|not found|\bno(?:thing| (?:answer|record|result|output|reply))|empty|\b(?:can(?:'t|not)|(?:does|do|did) ?n[o']t|not|fail\w*)\b/i;

/** "nas.home.local" is at /skydns/local/home/nas, or below. */
const toKey = (path: string, name: string): string => [path, ...name.toLowerCase().split('.').toReversed()].join('/');

interface Records {
  written: ApiUse[];
  path: string;
  /** Name that was looked up. */
  name?: string;
}

function readRecords(lines: readonly LogLine[]): Records | undefined {
  if (!lines.some(({ raw }) => IS_CORE_DNS.test(raw)) || !lines.some(({ raw }) => HAS_NO_RECORD.test(raw)))
    return undefined;
  const path = lines.flatMap(({ raw }) => PATH.exec(raw)?.groups?.path ?? [])[0] ?? '/skydns';
  const name = lines.flatMap(({ raw }) => ASKED_NAME.exec(raw)?.groups?.name ?? [])[0];
  const written = listApiUses(lines).filter(({ writes, key }) => writes && key.startsWith(`${path}/`));
  return written.length === 0 ? undefined : { written, path, ...(name !== undefined && { name }) };
}

/** CoreDNS reads v3 since its release 1.2. */
export const detectRecordOfV2: Rule = inText(({ lines }) => {
  const { written = [], name, path = '' } = readRecords(lines) ?? {};
  const [first] = written;
  if (first === undefined || written.some(({ version }) => version === 3)) return [];
  return {
    title: t`The record was written with API v2 of etcd, and CoreDNS reads v3, which has data of its own`,
    text: quoteLine(first.line),
    lines: [first.line],
    values: { key: name === undefined ? first.key : toKey(path, name) },
    words: t`Write the record again with v3. CoreDNS finds it at once, without a restart.`,
    commands: [`ETCDCTL_API=3 etcdctl put {key} '{"host":"ADDRESS","ttl":60}'`],
  };
});

/** Records that CoreDNS does not find in etcd: it reads API v3, under a key that has the name’s parts in reverse. */
export const detectMisplacedRecord: Rule = inText(({ lines }) => {
  const { written = [], name, path = '' } = readRecords(lines) ?? {};
  const [first] = written.filter(({ version }) => version === 3);
  if (first === undefined || name === undefined) return [];
  const key = toKey(path, name);
  if (written.some((each) => `${each.key}/`.startsWith(`${key}/`))) return [];
  return {
    title: t`CoreDNS looks for {name} under another key: {key}`,
    text: quoteLine(first.line),
    lines: [first.line],
    values: { name, key, path },
    words: t`The key has the parts of the name in reverse, each as a folder, below the "path" of the Corefile. Write the record there, and delete the other one.`,
    commands: [
      `ETCDCTL_API=3 etcdctl put {key} '{"host":"ADDRESS","ttl":60}'`,
      'ETCDCTL_API=3 etcdctl get --prefix --keys-only {path}',
    ],
  };
});

const LOST =
  /requested lease not found|Lease \S{1,40} is expired or revoked|[Ll]ease (?:has )?disappeared from Etcd|not owner of the lease|Failed to keepalive\/grant lease|session (?:is )?expired.{0,40}etcd/;
/** What fails because of it; a lease that is revoked twice is no trouble. */
const FAILS = /Error\b|\b(?:error|fatal|warning|fail(?:ed|s)?|can ?not|lost|panic|exception|unable)\b/i;
const IS_HARMLESS = /revok\w+ (?:lease|session)|closing session/i;

const isLost = ({ raw, program }: LogLine): boolean =>
  program !== 'etcd' && LOST.test(raw) && FAILS.test(raw) && !IS_HARMLESS.test(raw);

/** A client that lost its lease. etcd itself mentions ended leases as routine. */
export const detectLostLease: Rule = inText(({ lines }) => {
  const lost = lines.filter(isLost);
  return lost.length === 0 ? [] : { text: lost.slice(0, 3).map(quoteLine), lines: lost };
});
