/**
 * Certificates that one end refused because of their extended key usages: who presented them. A member dials peers and, as its own
 * gateway, itself; each needs another certificate. One decision for all releases and both sides.
 */
import type { LogLine } from '../evidence.ts';
import { isServedAt } from '../log/handed-out.ts';
import { judgeOnce } from '../log/whole-text.ts';
import type { Certainty, LineRule } from '../types.ts';

type Lines = readonly LogLine[];

const INCOMPATIBLE_USAGE =
  /x509: (?:certificate specifies an incompatible key usage|a root or intermediate certificate is not authorized for an extended key usage)/;
const PROBE = /^(?:prober |health check for peer|failed to (?:reach the peer|dial)|rafthttp)/;

/** etcd's JSON gateway dials its own client port: the refused client is then this host itself. */
export const isFromItself = ({ remote, host, message }: LogLine, lines: Lines): boolean =>
  remote !== undefined &&
  (remote === host || /^(?:127\.|::1$|localhost$)/.test(remote) || isServedAt(remote, lines)) &&
  !/peer endpoint/.test(message);

/** Whoever is refused prints an error itself. */
const listComplaints = judgeOnce((lines) => ({
  ofGateway: lines.some(
    ({ program, raw }) =>
      program !== 'etcdctl' &&
      program !== 'go' &&
      /(?:addrConn\.createTransport failed|Failed to dial |\[Channel #\d).{0,300}(?:certificate|preface|handshake|broken pipe|reset by peer|closed)/.test(
        raw,
      ),
  ),
  ofClient: lines.some(
    ({ program, raw }) =>
      program !== 'etcd' &&
      /bad.certificate|(?:client|server) preface|connection closed|broken pipe|is unhealthy|SSL fatal error/i.test(raw),
  ),
  ofPeer: lines.some(
    ({ side, port, error }) =>
      side === 'dialler' && port === 'peer' && /remote error: tls: bad certificate/.test(error),
  ),
}));

/** etcd refused its own server certificate. */
export const isRefusedGateway = (line: LogLine, lines: Lines): boolean =>
  line.side === 'acceptor' && isFromItself(line, lines) && listComplaints(lines).ofGateway;

type Presenter = 'peer' | 'gateway' | 'client';
/** Without a certainty the message itself names the fault. */
type Verdict = readonly [Presenter, certainty?: Exclude<Certainty, 'proved'>];

function findPresenters(line: LogLine, lines: Lines): readonly Verdict[] {
  const { side, port, message } = line;
  if (side === undefined) return PROBE.test(message) ? [['peer']] : [['client', 'possible']];
  if (side === 'dialler' || port === 'peer') return [['peer']];
  const { ofClient, ofPeer } = listComplaints(lines);
  // Older releases do not log the port.
  const mayBePeer = port === undefined && ofPeer;
  const isItself = isFromItself(line, lines);
  if (isRefusedGateway(line, lines)) return [['gateway'], ...(mayBePeer ? [['peer', 'likely'] as const] : [])];
  if (mayBePeer) return [['peer', 'likely']];
  if (!isItself || ofClient) return [['client', 'likely']];
  // Any client on the same host has that address, too.
  return [
    ['gateway', 'possible'],
    ['client', 'possible'],
  ];
}

/** The cause for this presenter. */
export const refusedUsageOf = (presenter: Presenter): LineRule[] =>
  ([undefined, 'likely', 'possible'] as const).map((certainty) => ({
    match: INCOMPATIBLE_USAGE,
    ...(certainty && { certainty }),
    // The gateway is the member that refuses it.
    blames: presenter === 'gateway' ? 'printer' : 'other',
    when: (line, _match, lines) =>
      findPresenters(line, lines).some(([who, sure]) => who === presenter && sure === certainty),
  }));
