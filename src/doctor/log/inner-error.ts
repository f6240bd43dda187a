/**
 * Extracts the innermost error of a line. Its wrappers (gRPC, rafthttp, net/http, loggers) change with each release of
 * etcd and Go; the inner text stays.
 */

/** Wrappers, each with the inner error as its first group. */
const WRAPPERS: readonly RegExp[] = [
  /^rpc error: code = \w+ desc = (.*)$/,
  /^(?:context deadline exceeded|received context error while waiting for new LB policy update: context deadline exceeded): (.+)$/,
  /^(?:latest (?:connection|balancer) error: |last connection error: |connection error: )(.*)$/,
  /^transport: (?:Error while dialing:? |authentication handshake failed: |failed to write client preface: |error reading server preface: )?(.+)$/,
  /^(?:authentication handshake failed|error reading server preface|failed to write client preface|tls handshake failed): (.+)$/,
  /^(?:all SubConns are in TransientFailure|connections? (?:in|to) TransientFailure), (?:latest connection error|last error): (.+)$/,
  /^(?:Get|Post|Put|Head|Delete|PUT|GET|POST) "?https?:\/\/[^\s"]+"?: (.+)$/,
  /^tls: failed to verify (?:client(?:['’]s)? )?certificate: (.+)$/,
  /^readLoopPeekFailLocked: (.+)$/,
  // rafthttp's "peer became inactive".
  /^failed to \w+ [\da-f]{1,16} on [\w ]{1,40} \((.+)\)$/,
  /^(?:http: )?TLS handshake error from [^\s]+: (.+)$/,
  /^error #\d+: (.+)$/,
  /^client: etcd cluster is unavailable or misconfigured; (.+)$/,
];

/** gRPC's `desc = "…"`. The group is the quoted text, whose closing quote may be cut off. */
const QUOTED = /^(?:connection error: )?desc = "((?:[^"\\]|\\.)*)/;

/** Up to Go 1.7 (etcd 3.1) alerts lack the "tls: " prefix. */
const OLD_ALERT =
  /\bremote error: (?=(?:bad|unsupported|revoked|expired|unknown) certificate|handshake failure|protocol version|internal error)/;

/** @returns the innermost error, or the text itself if nothing wraps it */
export function unwrapError(text: string): string {
  let inner = text.trim().replace(OLD_ALERT, 'remote error: tls: ');
  // The limit is far above any real nesting.
  for (let rounds = 0; rounds < 16; rounds++) {
    const quoted = QUOTED.exec(inner)?.[1]?.replaceAll('\\"', '"');
    const next = (
      quoted ?? WRAPPERS.map((wrapper) => wrapper.exec(inner)).find((found) => found !== null)?.[1]
    )?.trim();
    if (next === undefined || next === '' || next === inner) return inner;
    inner = next;
  }
  return inner;
}

/** Typical starts of Go errors within a sentence. */
const ERROR_START =
  /(?<![\w-])(?:x509: |tls: |(?:remote|local) error: |http: server gave HTTP|dial tcp |read tcp |write tcp |listen tcp |lookup [\w.-]+|open \/|open [\w./-]+: (?:no such|permission)|context deadline exceeded|EOF\b|connection refused|no such host|i\/o timeout|malformed HTTP|etcdserver: )/;

/** Returns the error within a sentence; '' if none. */
export function findError(text: string): string {
  const errorIndex = /\b(?:connection error: )?desc = "/.exec(text)?.index ?? ERROR_START.exec(text)?.index;
  return errorIndex === undefined ? '' : unwrapError(text.slice(errorIndex).replace(TRAILING_CONTEXT, ''));
}

/**
 * etcd up to 3.4 appends the prober's name and a closing bracket to the error. Other errors are followed by the end of
 * a table or of JSON.
 */
const TRAILING_CONTEXT = /(?: \(prober "\w{1,40}"\)|(?<=^[^()]{0,400})\)| *\||"\}+)$/;
