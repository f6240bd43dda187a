/** Size limits, and endpoints that are missing or wrong. Each pattern supplies the {step} of the remedy. */

import { t } from '../../../../base/language.ts';
import type { LogLine } from '../../../evidence.ts';
import { detectManager } from '../../../log/manager.ts';
import { readTypedCommands } from '../../../log/typed-command.ts';
import { ifText } from '../../../log/whole-text.ts';
import { withDefaults } from '../../types.ts';

export const NAME_ENDPOINTS = t`Name the client URLs of the members, --endpoints=https://ADDRESS:2379: without an endpoint the client dials 127.0.0.1:2379.`;

const NAMES_ENDPOINT = /https?:\/\/(?!127\.|localhost)[\w.-]+:(?:2379|4001)|\b-(?:node|peers|endpoints?)\b/;

/** A Compose log line of a service other than etcd. */
const OF_COMPOSE = /^(?!\S*etcd)[\w.-]+ +\| /;

/** Excludes control plane pods, which share the host's network. */
const isInOtherContainer = ({ program, raw }: LogLine, lines: readonly LogLine[]): boolean =>
  program !== 'etcd' &&
  (program !== 'etcdctl' || OF_COMPOSE.test(raw)) &&
  !raw.includes('etcdctl') &&
  detectManager(lines)?.kind === 'container';

export const ENDPOINT_PATTERNS = withDefaults({ on: 'text', blames: 'nobody' }, [
  {
    match:
      /Peer URLs already exists|duplicate node names?\b|member ID already exist|membership: (?:peerURL|ID) exists|given member URLs are invalid/,
    certainty: 'proved',
    values: {
      step: t`Compare with the members that the cluster has already (etcdctl member list). One that is there needs no second "add": start it as before (PD: without --join).`,
    },
  },
  {
    match: /(?:received|trying to send) message larger than max/,
    values: {
      step: t`This limit is the client’s own, and --max-request-bytes of etcd does not change it. Raise it where the client is made (Go: MaxCallRecvMsgSize and MaxCallSendMsgSize; Python: the option grpc.max_receive_message_length), or read and write less at once.`,
    },
    title: t`The answer or the request is larger than this client allows`,
  },
  {
    match: /too many operations in txn/,
    certainty: 'proved',
    values: {
      step: t`etcd takes up to 128 operations in one transaction. Split it (many clients have a setting for the batch size), or raise --max-txn-ops on all members and restart them one by one.`,
    },
    title: t`The transaction has more operations than etcd takes at once`,
  },
  {
    match: /etcdserver: request is too large|exceeded recommended request limit/,
    certainty: 'proved',
    values: {
      step: t`The value or the transaction is too large: store less in one key or one transaction (etcd takes up to 1.5 MiB), or raise --max-request-bytes on all members and restart them one by one.`,
    },
    title: t`The value or the transaction is larger than etcd takes`,
  },
  {
    match: /no endpoints available|failed to list members|no (?:available )?endpoints/,
    values: {
      step: t`The client looks for etcd in the SRV records of the domain: _etcd-client-ssl._tcp.DOMAIN with TLS, else _etcd-client._tcp.DOMAIN. Ask for them with "dig SRV", and add one for each member. Those of _etcd-server are for the members alone.`,
    },
    title: t`The domain of --discovery-srv has no records for clients of etcd`,
    when: ifText((lines) => lines.some(({ raw }) => /\betcdctl\b.*--discovery-srv\b/.test(raw))),
  },
  {
    match:
      /etcdclient: no available endpoints|127\.0\.0\.1:4001: .{0,60}connection refused.{0,80}127\.0\.0\.1:2379|127\.0\.0\.1:2379: .{0,60}connection refused.{0,80}127\.0\.0\.1:4001|no endpoints? (?:available|given|specified|provided)|at least one etcd endpoint|invalid (?:etcd )?endpoint|resolver error: produced zero addresses|dns resolver: missing address/i,
    values: { step: NAME_ENDPOINTS },
    // Otherwise the client has endpoints, but etcd publishes none that it can use.
    when: ifText((lines) => !lines.some(({ raw }) => raw.includes('has no published client endpoints'))),
  },
  {
    match: /501: All the given peers are not reachable/,
    values: {
      step: t`Without a setting this client dials 127.0.0.1:4001. Give it etcd’s address (confd: -node http://ADDRESS:2379; etcdctl: --peers or --endpoint). In a container 127.0.0.1 is the container itself, so it needs the address of the host, and etcd has to listen there (--listen-client-urls).`,
    },
    title: t`The client reaches none of its endpoints, and the text names none`,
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
      step: t`Run the command as a user who may open the file and its folder, with sudo. An etcdctl from a snap package reads files in the home directory only: install another one.`,
    },
    program: ['etcdctl'],
  },
  {
    match: /(?:127\.0\.0\.1|localhost|\[::1\]):2379\b.{0,200}connection refused/i,
    values: {
      step: t`In a container 127.0.0.1 is that container itself: give the client the name of etcd’s service or container (http://etcd:2379), or the address of its host.`,
    },
    on: 'line',
    title: t`The client runs in a container and dials 127.0.0.1 there, where no etcd is`,
    when: (line, _match, lines) => isInOtherContainer(line, lines),
  },
]);
