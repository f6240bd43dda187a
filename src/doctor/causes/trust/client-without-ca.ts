/** Cause: the client has no CA file, so it verifies etcd against the system's public CAs. */

import { t } from '../../../base/language.ts';
import { isFromController } from '../../checks/handshakes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import type { LogLine } from '../../evidence.ts';
import { lacksCa } from '../../log/typed-command.ts';
import { ifText } from '../../log/whole-text.ts';
import { CLIENT } from '../../queries.ts';
import type { Cause, Check, Pattern } from '../types.ts';

/** Minimal images lack the public CAs that the discovery service needs. */
const NO_SYSTEM_CAS: Pattern = {
  match: /https:\/\/discovery\..{0,400}(?:failed to load system roots|unknown authority)/,
  blames: 'unknown',
  title: t`The host or image has no public CAs, so etcd cannot verify the discovery service`,
  instructions: [
    t`Install the ca-certificates package, or mount the host’s directory into the container: -v /etc/ssl/certs:/etc/ssl/certs:ro. etcd’s own CA is not involved.`,
    t`Or skip discovery: list all members in --initial-cluster.`,
  ],
  commands: ['sudo apt-get install ca-certificates', 'apk add ca-certificates'],
};

/** Whether the text has an x509 error other than "unknown authority", such as one about dates, names or usages. */
const namesOtherFault = (lines: readonly LogLine[]): boolean =>
  lines.some(({ raw }) => /x509: (?!certificate signed by unknown authority)/.test(raw));

const detectClientWithoutCa: Check = ({ client, dials }) => {
  // A connection from this computer that received a certificate. With an http URL, the scheme is the fault instead.
  const dialWithChain = dials.find(
    (dial) => isFromController(dial) && dial.port === 'client' && dial.chain.length > 0 && !/^http:/i.test(dial.url),
  );
  if (client === undefined || client.ca !== undefined || dialWithChain === undefined) return [];
  const text = t`${dialWithChain.url} presents a certificate issued by "${dialWithChain.chain.at(-1)?.issuer}", but the client has no CA file.`;
  return { hosts: [CLIENT], text };
};

export const clientWithoutCa: Cause = {
  id: 'client-without-ca',
  family: 'trust',
  title: t`The client has no CA file, so it uses the system’s CAs`,
  explanation: t`An etcd cluster uses a private CA. A client without it (etcdctl --cacert, ETCDCTL_CACERT, curl --cacert) uses the operating system’s public CAs, none of which signed the server certificate. macOS and Windows then also apply their own rules, such as a maximum lifetime of 825 days.`,
  confusedWith: { 'wrong-ca': t`If the client has a CA file, it contains a different CA.` },
  patterns: [
    NO_SYSTEM_CAS,
    { match: /x509: failed to load system roots and no roots provided/, searchIn: 'error', blames: 'unknown' },
    { match: /certificate is not standards compliant/, blames: 'unknown' },
    {
      match: /^Error: +context deadline exceeded/,
      blames: 'unknown',
      when: ifText((lines) => lacksCa(lines) && !namesOtherFault(lines)),
    },
    // Browsers and PowerShell use the system's CAs.
    { match: /ERR_CERT_AUTHORITY_INVALID|Could not establish trust relationship for the SSL/, blames: 'unknown' },
    {
      match: /\bno CA file specified|\bno \w{1,20}_ssl_trusted_certificate for/,
      certainty: 'proved',
      blames: 'unknown',
    },
  ],
  checks: [checkPastedClients, detectClientWithoutCa],
  blocksRequests: true,
  rankAfterEvent: { 'certificates-changed': 7 },
  leadsTo: ['wrong-ca', 'intermediate-missing'],
  instructions: t`Give the client the cluster’s CA: pass it to etcdctl or curl with --cacert.`,
  commands: [
    'export ETCDCTL_CACERT=CA ETCDCTL_CERT=CERTIFICATE ETCDCTL_KEY=KEY',
    'eval "$(etcd-wizard handoff etcdctl PROFILE)"',
  ],
};
