/** Cause: a client speaks plain HTTP to a TLS port. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { checkDials } from '../../checks/dials.ts';
import { readTypedCommands } from '../../log/typed-command.ts';
import { ifText, memoizeByLog } from '../../log/whole-text.ts';
import type { Cause } from '../types.ts';
import { isCutOffByPeer, isPeerLine, NOT_TLS } from './shared.ts';

/** Errors of both ends for plain HTTP on a TLS port. */
const PLAIN_TO_TLS = anyCaseOf([
  'Client sent an HTTP request to an HTTPS server',
  /malformed HTTP response "?\\*x15\\*x03/,
  /Received HTTP\/0\.9 when not allowed/,
  /http2: frame too large(?!.{0,40}HTTP\/1)/,
  /net\/http: HTTP\/1\.x transport connection broken: malformed HTTP/,
  /Hex dump for first \d bytes: 1503/,
  /http2 error: .{0,40}frame with invalid size/,
  /GoAway\(b"", FRAME_SIZE_ERROR/,
]);

/** An HTTP/2 client reports this for any HTTP/1 answer, which the peer port also gives over TLS. */
const HTTP2_FRAME_ERROR = /frame too large|error reading server preface/;
const dialsPeerPort = memoizeByLog((lines) =>
  lines.some(({ raw }) => /\bendpoints?\b.{0,40}https:\S*:2380\b/.test(raw)),
);

export const httpToTlsPort: Cause = {
  id: 'http-to-tls-port',
  family: 'protocol',
  title: t`A client uses plain HTTP on a port that expects TLS`,
  explanation: t`The client’s URL starts with http:// (or has no scheme, which etcdctl treats as http), but this port uses TLS. etcd closes the connection; older versions do not respond at all.`,
  confusedWith: {
    'peer-http-https-mix': t`If another member is connecting to the peer port, the peer URLs are wrong.`,
  },
  patterns: [
    {
      match: NOT_TLS,
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'other-end',
      when: (line) => line.side === 'acceptor' && line.port === 'client',
    },
    // Up to 3.4, the server's line does not say which port it is about. It counts unless the log points to peers.
    {
      match: NOT_TLS,
      searchIn: 'message-and-error',
      blames: 'other-end',
      when: (line, _match, lines) =>
        line.side === 'acceptor' && line.port === undefined && !isPeerLine(line) && !isCutOffByPeer(lines),
    },
    // Servers and clients both log this error, and this line does not show which of them did.
    {
      match: NOT_TLS,
      searchIn: 'message-and-error',
      certainty: 'possible',
      blames: 'other-end',
      when: (line) => line.side === undefined && !isPeerLine(line),
    },
    {
      match: PLAIN_TO_TLS,
      certainty: 'proved',
      when: (line, _match, lines) => !isPeerLine(line) && !(HTTP2_FRAME_ERROR.test(line.raw) && dialsPeerPort(lines)),
    },
    {
      match:
        /Get "?http:\/\/\S{1,200}:(?:2379|4001)\/\S{0,80}: (?:read tcp \S{1,120}: )?.{0,40}(?:connection reset|EOF)/,
      blames: 'unknown',
    },
    // These errors are vague, so they count only if the pasted etcdctl command used plain HTTP.
    {
      match: /(?:^|[:=] )(?:connection closed|transport is closing|EOF)$/,
      searchIn: 'message-and-error',
      program: ['etcdctl'],
      blames: 'other-end',
      when: ifText((lines) => readTypedCommands(lines).isPlain),
    },
  ],
  checks: [checkDials],
  blocksRequests: true,
  instructions: [
    t`Prefix the address with https://, and configure the client with the CA, its certificate and its key.`,
    t`If you only need /metrics and /health, use the plain HTTP port in --listen-metrics-urls (2381 with kubeadm).`,
  ],
  commands: ['etcdctl --endpoints=https://{target} --cacert CA --cert CERTIFICATE --key KEY endpoint health'],
};
