import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { detectPrintedNameMissing } from '../../checks/printed-certificates.ts';
import { getLineValues, quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import type { Cause, Observation, Remedy } from '../types.ts';

const REFUSED_NAME =
  /upstream SSL certificate does not match "(?<nginx>[^"]{1,253})"|hostname '(?<python>[^']{1,253})' doesn't match|no appropriate commonName or subjectAltName|Hostname (?<java>\S{1,253}) not verified|(?<address>[\w.-]{1,253}):\d{1,5}: SSL_set_tlsext_host_name failed|certificate host mismatch/;

const APISIX_NAME: Remedy = {
  instructions: [
    t`Set deployment.etcd.tls.sni to a DNS name in etcd’s server certificate. APISIX does not match IP addresses.`,
    t`If the certificate has no DNS name, reissue it with one.`,
  ],
  commands: ['openssl s_client -connect {target} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName'],
};

/** Name mismatches in the wording of specific clients. */
function detectNamesOfClients({ source, lines, program }: Evidence): Observation | [] {
  const found = source === 'lines' ? lines.filter(({ raw }) => REFUSED_NAME.test(raw)) : [];
  const name = found.flatMap(({ raw }) => Object.values(REFUSED_NAME.exec(raw)?.groups ?? {})).find(Boolean);
  const [first] = found;
  if (first === undefined) return [];
  return {
    text: found.slice(0, 3).map(quoteLine),
    lines: found,
    values: { ...getLineValues(first), ...(name !== undefined && { name, target: first.target ?? name }) },
    ...(program?.id === 'apisix' && APISIX_NAME),
  };
}

export const serverSanMissing: Cause = {
  id: 'server-san-missing',
  family: 'name',
  title: t`The server’s certificate does not name the address that is dialled`,
  explanation: t`A client takes the name or address that it dials and looks for it among the subject alternative names (SANs) of the server’s certificate. Exactly that name or address must be there. The common name does not count, and a DNS name does not cover the address behind it, nor the other way round.`,
  confusedWith: {
    'peer-san-missing': t`If the line is in etcd’s log and has "prober" or "peer", another member refuses the certificate on the peer port.`,
  },
  patterns: [
    {
      match: /no alternative certificate subject name matches target host name '(?<name>[^']+)'/,
      certainty: 'proved',
      blames: 'other',
    },
    {
      match: /certificate subject name '([^']+)' does not match target host ?name '(?<name>[^']+)'/,
      certainty: 'proved',
      blames: 'other',
    },
    {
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
      blames: 'other',
    },
  ],
  checks: [checkHandshakes, detectNamesOfClients, checkPastedClients, detectPrintedNameMissing('client')],
  ruledOutBy: [certificateHasName],
  blocksRequests: true,
  suggestedBy: { 'address-changed': 3, 'certificates-changed': 5 },
  instructions: [
    t`Issue the server’s certificate again with {name} among its SANs, or dial a name that is already there.`,
    t`With a profile: add the name to dnsNames of the host, or to certificates.extraSans; a replay issues the certificate again. etcd uses it from the next handshake on, without a restart.`,
  ],
  commands: ['openssl s_client -connect {target} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName'],
  fixedBy: 'replay',
};
