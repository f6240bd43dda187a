/**
 * Patterns for the cause `request-wrong`: size limits, duplicate members, and missing or wrong endpoints. Each supplies
 * its remedy as `values.step`, which fills the placeholder {step} in the cause's instructions.
 */

import { t } from '../../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../../any-of.ts';
import type { LogLine } from '../../../evidence.ts';
import { detectManager } from '../../../log/manager.ts';
import { readTypedCommands } from '../../../log/typed-command.ts';
import { ifText } from '../../../log/whole-text.ts';
import { withDefaults } from '../../types.ts';

export const NAME_ENDPOINTS = t`Pass the members’ client URLs with --endpoints=https://ADDRESS:2379: by default, the client connects to 127.0.0.1:2379.`;

const NAMES_ENDPOINT = /https?:\/\/(?!127\.|localhost)[\w.-]+:(?:2379|4001)|\b-(?:node|peers|endpoints?)\b/;

/** A Compose log line of a service other than etcd. */
const OTHER_COMPOSE_SERVICE = /^(?!\S*etcd)[\w.-]+ +\| /;

/**
 * Whether the line is from a client in a container other than etcd's. Control plane pods do not count: they share the
 * host's network.
 */
const isInOtherContainer = ({ program, raw }: LogLine, lines: readonly LogLine[]): boolean =>
  program !== 'etcd' &&
  (program !== 'etcdctl' || OTHER_COMPOSE_SERVICE.test(raw)) &&
  !raw.includes('etcdctl') &&
  detectManager(lines)?.kind === 'container';

export const ENDPOINT_PATTERNS = withDefaults({ searchIn: 'message-and-error', blames: 'unknown' }, [
  {
    match: anyOf([
      'Peer URLs already exists',
      /duplicate node names?\b/,
      'member ID already exist',
      /membership: (?:peerURL|ID) exists/,
      'given member URLs are invalid',
    ]),
    certainty: 'proved',
    values: {
      step: t`Check the cluster’s existing members (etcdctl member list). A listed member does not need another "add": start it as before (PD: without --join).`,
    },
  },
  {
    match: /(?:received|trying to send) message larger than max/,
    values: {
      step: t`This is a client-side limit; etcd’s --max-request-bytes does not affect it. Raise it where the client is created (Go: MaxCallRecvMsgSize and MaxCallSendMsgSize; Python: the grpc.max_receive_message_length option), or read and write less at a time.`,
    },
    title: t`The response or request exceeds the client’s size limit`,
  },
  {
    match: /too many operations in txn/,
    certainty: 'proved',
    values: {
      step: t`etcd allows up to 128 operations per transaction. Split the transaction (many clients have a batch size setting), or raise --max-txn-ops on all members and restart them one at a time.`,
    },
    title: t`The transaction has more operations than etcd allows`,
  },
  {
    match: /etcdserver: request is too large|exceeded recommended request limit/,
    certainty: 'proved',
    values: {
      step: t`The value or transaction is too large: store less per key or transaction (etcd allows up to 1.5 MiB), or raise --max-request-bytes on all members and restart them one at a time.`,
    },
    title: t`The value or transaction exceeds etcd’s size limit`,
  },
  {
    match: /no endpoints available|failed to list members|no (?:available )?endpoints/,
    values: {
      step: t`The client looks up etcd in the domain’s SRV records: _etcd-client-ssl._tcp.DOMAIN with TLS, otherwise _etcd-client._tcp.DOMAIN. Check them with "dig SRV" and add one per member. The _etcd-server records are only for members.`,
    },
    title: t`The --discovery-srv domain has no records for etcd clients`,
    when: ifText((lines) => lines.some(({ raw }) => /\betcdctl\b.*--discovery-srv\b/.test(raw))),
  },
  {
    match: anyCaseOf([
      'etcdclient: no available endpoints',
      /127\.0\.0\.1:4001: .{0,60}connection refused.{0,80}127\.0\.0\.1:2379/,
      /127\.0\.0\.1:2379: .{0,60}connection refused.{0,80}127\.0\.0\.1:4001/,
      /no endpoints? (?:available|given|specified|provided)/,
      'at least one etcd endpoint',
      /invalid (?:etcd )?endpoint/,
      'resolver error: produced zero addresses',
      'dns resolver: missing address',
    ]),
    values: { step: NAME_ENDPOINTS },
    // With that message, the client does have endpoints: it is etcd that publishes no usable ones.
    when: ifText((lines) => !lines.some(({ raw }) => raw.includes('has no published client endpoints'))),
  },
  {
    match: /501: All the given peers are not reachable/,
    values: {
      step: t`Pass etcd’s address (confd: -node http://ADDRESS:2379; etcdctl: --peers or --endpoint); the default is 127.0.0.1:4001. In a container, use the host’s address and have etcd listen on it (--listen-client-urls).`,
    },
    title: t`The client cannot reach any endpoint, and the text does not name one`,
    when: ifText((lines) => !lines.some(({ raw }) => NAMES_ENDPOINT.test(raw))),
  },
  {
    match: /dial tcp (?:127\.0\.0\.1|\[::1\]):\d+: .{0,60}connection refused/,
    values: { step: NAME_ENDPOINTS },
    when: ifText((lines) => readTypedCommands(lines).lacksEndpoint),
  },
  {
    match: /^Error: (?:could not open \S{1,300} \()?open \S{1,300}: permission denied/,
    values: {
      step: t`Use sudo to run the command as a user with access to the file and its directory. The etcdctl snap package can only read files in the home directory: install a different build.`,
    },
    program: ['etcdctl'],
  },
  {
    match: /(?:127\.0\.0\.1|localhost|\[::1\]):2379\b.{0,200}connection refused/i,
    values: {
      step: t`In a container, 127.0.0.1 is the container itself: point the client at etcd’s service or container name (http://etcd:2379) or its host’s address.`,
    },
    searchIn: 'line',
    title: t`The client connects to 127.0.0.1 in its own container, where etcd is not running`,
    when: (line, _match, lines) => isInOtherContainer(line, lines),
  },
]);
