/** Cause: a client connects to the peer port (2380) instead of the client port. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { checkDials } from '../../checks/dials.ts';
import { hasReleaseBefore } from '../../checks/releases.ts';
import { ifText } from '../../log/whole-text.ts';
import { findMember, getMemberList, getSettingUrls } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

const DIAL_CLIENT_PORT = t`Connect to port 2379 (as set in --listen-client-urls) with https.`;

/**
 * Finds a member that advertises its peer URL to clients. Clients that fetch the member list (Patroni, etcdctl 2) then
 * fail intermittently.
 */
const detectAdvertisedPeerPort: Check = (evidence) =>
  getMemberList(evidence).flatMap(({ name, clientUrls, peerUrls }) => {
    const member = findMember(evidence, name);
    const listenUrls = member === undefined ? [] : getSettingUrls(member, 'listen-client-urls');
    // 4001 is the client port of old versions.
    const clientPorts = [2379, 4001, ...listenUrls.map(({ port }) => port)];
    const hasClientPort = (url: string) => clientPorts.some((port) => url.endsWith(`:${port}`));
    // A URL that is listed for both purposes. If it has a client port, the peer URL is the wrong one: another cause.
    const url = clientUrls.find((each) => peerUrls.includes(each) && !hasClientPort(each));
    if (url === undefined) return [];
    return {
      title: t`{host} sends clients to its peer port`,
      hosts: [name],
      text: t`The member list has ${url} as both the client URL and the peer URL of ${name}.`,
      values: { host: name },
      instructions: t`Set --advertise-client-urls on {host} to the port in its --listen-client-urls (2379), and restart the member. Also restart clients that cache the member list.`,
      commands: [({ settings }) => settings, 'etcdctl member list -w table'],
    };
  });

export const clientDialsPeerPort: Cause = {
  id: 'client-dials-peer-port',
  family: 'protocol',
  title: t`A client connects to the peer port`,
  explanation: t`Clients use the client port (2379); the peer port (2380) is only for traffic between members. A client that connects to the peer port gets "404", EOF or no response.`,
  patterns: [
    {
      match: anyOf([
        /(?:endpoint(?:s)?[= /:"]|^|[`'" ])(?:https?:\/\/)?[\w.[\]:-]{1,80}:2380 is unhealthy/,
        /Failed to get the status of endpoint \S{1,120}:2380\b/,
      ]),
      blames: 'unknown',
    },
    // Since 3.2 the client port serves locks and elections, so this error means that the client reached another port.
    {
      match: /unknown service (?:v3lockpb|v3electionpb)\b/,
      blames: 'unknown',
      when: ifText((lines) => !hasReleaseBefore(lines, '3.2.0')),
      instructions: [
        DIAL_CLIENT_PORT,
        t`If the client already does, this etcd is older than 3.2 and does not support locks or elections: upgrade it.`,
      ],
    },
    // The peer port answers requests for client paths with 404.
    {
      match: /\bcurl\b.{0,400}:2380\/(?:health|metrics|v[23]\w*\/)/,
      blames: 'unknown',
      when: ifText((lines) => lines.some(({ raw }) => /\b404\b|not found/i.test(raw))),
    },
    {
      match: /"target":"[^"]{1,120}:2380"|--?endpoints?[= ]\S{0,200}:2380\b/,
      blames: 'unknown',
      when: ({ program, raw }) => program !== 'etcd' && !/grpc-proxy/.test(raw),
    },
    {
      match:
        /grpc: Server\.Serve failed to complete security handshake|transport: received the unexpected content-type "text\/plain/,
      certainty: 'possible',
      blames: 'unknown',
    },
  ],
  checks: [checkDials, detectAdvertisedPeerPort],
  blocksRequests: true,
  // On the peer port, a wrong scheme is only a consequence.
  leadsTo: ['http-to-tls-port'],
  instructions: DIAL_CLIENT_PORT,
  commands: ['etcdctl --endpoints=https://ADDRESS:2379 endpoint health'],
};
