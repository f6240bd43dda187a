/** Cause: a client speaks TLS to a port that serves plain HTTP. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { checkDials } from '../../checks/dials.ts';
import { ifText } from '../../log/whole-text.ts';
import type { Cause } from '../types.ts';
import { isPeerLine, NOT_TLS } from './shared.ts';

export const tlsToHttpPort: Cause = {
  id: 'tls-to-http-port',
  family: 'protocol',
  title: t`A client uses TLS on a port that serves plain HTTP`,
  explanation: t`The client’s URL starts with https://, but this port has no TLS: its listen URL is http:// (so etcd ignores its certificate files), it is the metrics port, or another program is using the port.`,
  confusedWith: { 'peer-http-https-mix': t`If a member is connecting to a peer, the peer URLs are wrong.` },
  patterns: [
    {
      match: /http: server gave HTTP response to HTTPS client/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'other-end',
      when: (line) => !isPeerLine(line),
    },
    // These errors are vague, so they count only if the text also shows etcd serving plain HTTP.
    {
      match:
        /authentication handshake failed: (?:EOF|read tcp|[^"]{0,120}connection reset)|https:.{0,200} is unhealthy: .{0,40}timed out/,
      blames: 'other-end',
      when: ifText((lines) =>
        lines.some(({ raw }) =>
          /serving (?:insecure client requests|client traffic insecurely)|healthy result from http:/.test(raw),
        ),
      ),
    },
    {
      match: NOT_TLS,
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'other-end',
      when: (line) => line.side === 'dialler' && !isPeerLine(line),
    },
    // The line does not show who logged it. From a server, the same error means the opposite fault.
    {
      match: NOT_TLS,
      searchIn: 'message-and-error',
      certainty: 'possible',
      blames: 'other-end',
      when: (line) => line.side === undefined && !isPeerLine(line),
    },
    {
      match: anyCaseOf([
        'wrong version number',
        'WRONG_VERSION_NUMBER',
        /bogus greeting\b.{0,20}"\\*x16\\*x03/,
        'received record with version',
        /not an SSL\/TLS record/,
        'tls: record overflow',
        'packet length too long',
        'http request routines',
        /unknown protocol(?= |$)/,
        'record layer failure',
        'Unsupported or unrecognized SSL message',
      ]),
      program: ['curl', 'openssl', 'go', 'etcdctl', 'etcd'],
      blames: 'other-end',
      when: ({ raw }) => /SSL|TLS|curl|greeting/i.test(raw) && !/unsupported protocol/.test(raw),
    },
  ],
  checks: [checkDials],
  blocksRequests: true,
  instructions: t`Connect with http://, or enable TLS on this port with an https:// listen URL and certificate files.`,
  commands: ['curl -sS http://{target}/version', ({ settings }) => settings],
  fixedBy: 'replay',
  remedies: {
    profile: {
      instructions: t`If this is a member’s client port, a replay enables TLS and keeps all data. The metrics port has no TLS: use http:// for it.`,
      commands: ['etcd-wizard replay PROFILE'],
    },
  },
};
