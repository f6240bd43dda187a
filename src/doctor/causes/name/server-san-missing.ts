/** Cause: the server certificate lacks the name or address that a client dials. */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { detectPrintedNameMissing } from '../../checks/printed-certificates.ts';
import { getLineValues, quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import type { Cause, Observation, Remedy } from '../types.ts';

/** Name mismatches as various clients word them. Each named group captures the name that the client expected. */
const REFUSED_NAME = anyOf([
  /upstream SSL certificate does not match "(?<nginx>[^"]{1,253})"/,
  /hostname '(?<python>[^']{1,253})' doesn't match/,
  'no appropriate commonName or subjectAltName',
  /Hostname (?<java>\S{1,253}) not verified/,
  /(?<![\w.-])(?<address>[\w.-]{1,253}):\d{1,5}: SSL_set_tlsext_host_name failed/,
  'certificate host mismatch',
]);

const APISIX_REMEDY: Remedy = {
  instructions: [
    t`Set deployment.etcd.tls.sni to a DNS name in etcd’s server certificate. APISIX does not match IP addresses.`,
    t`If the certificate has no DNS name, reissue it with one.`,
  ],
  commands: ['openssl s_client -connect {target} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName'],
};

/** Finds those errors in pasted text (the source 'lines'). */
function detectClientNameErrors({ source, lines, program }: Evidence): Observation | [] {
  const errorLines = source === 'lines' ? lines.filter(({ raw }) => REFUSED_NAME.test(raw)) : [];
  const name = errorLines.flatMap(({ raw }) => Object.values(REFUSED_NAME.exec(raw)?.groups ?? {})).find(Boolean);
  const [first] = errorLines;
  if (first === undefined) return [];
  return {
    text: errorLines.slice(0, 3).map(quoteLine),
    lines: errorLines,
    values: { ...getLineValues(first), ...(name !== undefined && { name, target: first.target ?? name }) },
    ...(program?.id === 'apisix' && APISIX_REMEDY),
  };
}

export const serverSanMissing: Cause = {
  id: 'server-san-missing',
  family: 'name',
  title: t`The server certificate is not valid for the address the client connects to`,
  explanation: t`A client looks for the name or address it connects to in the subject alternative names (SANs) of the server certificate. The match must be exact. The common name does not count, and a DNS name does not cover the address it resolves to, or vice versa.`,
  confusedWith: {
    'peer-san-missing': t`If the line is from etcd’s log and contains "prober" or "peer", another member is rejecting the certificate on the peer port.`,
  },
  patterns: [
    {
      match: /no alternative certificate subject name matches target host name '(?<name>[^']+)'/,
      certainty: 'proved',
      blames: 'other-end',
    },
    {
      match: /certificate subject name '([^']+)' does not match target host ?name '(?<name>[^']+)'/,
      certainty: 'proved',
      blames: 'other-end',
    },
    {
      // Group names must be unique. `getNamedGroups` drops the digit, so name2 and name3 also fill {name}.
      match: anyCaseOf([
        'ERR_TLS_CERT_ALTNAME_INVALID',
        'ERR_CERT_COMMON_NAME_INVALID',
        "Hostname/IP does not match certificate's altnames",
        /No subject alternative (?:names matching IP address|DNS name matching) (?<name>.{1,253}?) found/,
        'no certificate subject alternative name matches',
        /No name matching (?<name2>.{1,253}?) found/,
        /No subject alternative (?:DNS )?names? present/,
        /certificate host ?name mismatch/,
        /certificate.{1,3}s owner does not match hostname/,
        'SSL certificate different from the configured one',
        /Peer name (?<name3>\S{1,253}) is not in peer certificate/,
        'Hostname Verification Check failed',
        'certificate not valid for name',
        'RemoteCertificateNameMismatch',
        'SEC_E_WRONG_PRINCIPAL',
        'CERT_E_CN_NO_MATCH',
        'SSL_ERROR_BAD_CERT_DOMAIN',
        'name in the certificate does not match',
        'hostname_check_failed',
        /doesn't match requested host ?name/,
        /(?:Cert)?NotValidForName/,
        /verify error:num=6[24]:/,
        /(?:hostname|IP address) mismatch/,
      ]),
      certainty: 'proved',
      blames: 'other-end',
    },
  ],
  checks: [checkHandshakes, detectClientNameErrors, checkPastedClients, detectPrintedNameMissing('client')],
  ruledOutByLaterOutput: [certificateHasName],
  blocksRequests: true,
  rankAfterEvent: { 'address-changed': 3, 'certificates-changed': 5 },
  instructions: [
    t`Reissue the server certificate with {name} in its SANs, or connect to a name it already includes.`,
    t`With a profile: add the name to the host’s dnsNames or to certificates.extraSans; a replay reissues the certificate. etcd picks it up at the next handshake, without a restart.`,
  ],
  commands: ['openssl s_client -connect {target} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName'],
  fixedBy: 'replay',
};
