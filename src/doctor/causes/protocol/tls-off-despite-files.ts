/** Cause: certificates are configured, but the listen URL is http, so etcd serves without TLS. */

import { t } from '../../../base/language.ts';
import { portHasTls } from '../../checks/contradictions.ts';
import { hasIdlePlainPeerPort } from '../../checks/single-member.ts';
import type { Evidence } from '../../evidence.ts';
import { findSetting, formatSetting } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';
import { forEachPort, IGNORES_FILES, listOutside } from './shared.ts';

/** Finds members that have a certificate for this port, but only http listen URLs. etcd merely warns about that. */
const detectPlainPort = (checkedPort: 'client' | 'peer', evidence: Evidence) =>
  forEachPort((member, port, prefix) => {
    // The peer port of a single member is unused, so it needs no TLS.
    if (port !== checkedPort || (port === 'peer' && hasIdlePlainPeerPort(evidence, member))) return undefined;
    const urls = listOutside(member, `listen-${port}-urls`);
    const file = findSetting(member, `${prefix}cert-file`);
    if (!file?.value || urls.length === 0 || urls.some(({ scheme }) => scheme !== 'http')) return undefined;
    return t`has ${formatSetting(file)} but listens on ${urls.map(({ url }) => url).join(', ')} without TLS`;
  })(evidence);

const CLIENT_PORT_ADVICE = {
  title: t`TLS is off on the client port: its listen URL is http`,
  instructions: t`Change --listen-client-urls and --advertise-client-urls to https:// and restart the member.`,
};
const PEER_PORT_ADVICE = {
  title: t`TLS is off on the peer port: its listen URL is http`,
  instructions: t`One member at a time: first give it an https peer URL with "member update", then change its --listen-peer-urls to https:// and restart it.`,
};

/** The title and remedy name the affected port, unless both are affected. */
const detectTlsOffDespiteFiles: Check = (evidence) => {
  const client = [detectPlainPort('client', evidence)].flat();
  const peer = [detectPlainPort('peer', evidence)].flat();
  if (client.length > 0 && peer.length > 0) return [...client, ...peer];
  const advice = peer.length === 0 ? CLIENT_PORT_ADVICE : PEER_PORT_ADVICE;
  return [...client, ...peer].map((each) => ({ ...each, ...advice }));
};

export const tlsOffDespiteFiles: Cause = {
  id: 'tls-off-despite-files',
  family: 'protocol',
  title: t`Certificate files are configured, but the listen URL is http, so TLS is off`,
  explanation: t`The scheme of the listen URL determines whether etcd uses TLS. With http://, etcd ignores the certificate, key and CA, and accepts any client without a certificate.`,
  patterns: [{ match: IGNORES_FILES, searchIn: 'message-and-error', certainty: 'proved' }],
  checks: [detectTlsOffDespiteFiles],
  ruledOutByLaterOutput: [portHasTls],
  leadsTo: ['tls-to-http-port', 'peer-http-https-mix'],
  instructions: t`One member at a time, change its listen and advertise URLs to https:// and restart it. In an existing cluster, first change its peer URL with "member update".`,
  fixedBy: 'peer-tls',
};
