/** One fact has one answer in the words of every release, and from both ends of a connection. */

import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';

interface Certificate {
  ips: readonly string[];
  dns: readonly string[];
}
const OF_ATTIC: Certificate = { ips: ['10.7.0.11', '127.0.0.1'], dns: ['attic', 'localhost'] };
const OF_ATTIC_BY_ADDRESS: Certificate = { ips: ['10.7.0.11'], dns: [] };

const list = (names: readonly string[]): string => `[${names.map((name) => `"${name}"`).join(' ')}]`;
/** What etcd says of a caller (client/pkg/transport/listener_tls.go). */
const refuseCaller = ({ ips, dns }: Certificate, from: string): string =>
  dns.length > 0
    ? `tls: "${from}" does not match any of DNSNames ${list(dns)}`
    : `x509: certificate is valid for ${ips.join(', ')}, not ${from}`;
const refuseDialled = ({ ips }: Certificate, to: string): string =>
  `x509: certificate is valid for ${ips.join(', ')}, not ${to}`;

const LOGGED: Readonly<Record<string, (certificate: Certificate, presenter: string) => string>> = {
  'the dialled member, 3.5': (certificate, from) =>
    JSON.stringify({
      level: 'warn',
      ts: '2025-02-11T19:40:02.301Z',
      caller: 'embed/config_logging.go:169',
      msg: 'rejected connection',
      'remote-addr': `${from}:51874`,
      'server-name': '',
      'ip-addresses': certificate.ips,
      'dns-names': certificate.dns,
      error: refuseCaller(certificate, from),
    }),
  'the dialled member, 3.4': (certificate, from) =>
    `2021-02-11 19:40:02.301841 I | embed: rejected connection from "${from}:51874" (error "${refuseCaller(certificate, from).replaceAll('"', '\\"')}", ServerName "", IPAddresses ${list(certificate.ips)}, DNSNames ${list(certificate.dns)})`,
  'the dialling member, 3.5': (certificate, to) =>
    JSON.stringify({
      level: 'warn',
      ts: '2025-02-11T19:40:02.301Z',
      caller: 'rafthttp/probing_status.go:68',
      msg: 'prober detected unhealthy status',
      'round-tripper-name': 'ROUND_TRIPPER_SNAPSHOT',
      'remote-peer-id': to === '10.7.0.12' ? 'a1d35c9b0e72f648' : 'f4027be8163cda95',
      rtt: '0s',
      error: refuseDialled(certificate, to),
    }),
  'the dialling member, 3.4': (certificate, to) =>
    `2021-02-11 19:40:02.301841 W | rafthttp: health check for peer ${to === '10.7.0.12' ? 'a1d35c9b0e72f648' : 'f4027be8163cda95'} could not connect: ${refuseDialled(certificate, to)}`,
};

const findFirst = (...lines: readonly string[]): string | undefined =>
  explainText(lines.join('\n')).diagnosis.findings[0]?.id;

describe.each(Object.entries(LOGGED))('as %s logs it', (by, log) => {
  it.each([
    ['names and addresses', OF_ATTIC],
    ['one address', OF_ATTIC_BY_ADDRESS],
  ])('one certificate with %s on several members is the cause', (_what, certificate) => {
    expect(findFirst(log(certificate, '10.7.0.12'), log(certificate, '10.7.0.13'))).toBe('certificate-of-other-member');
  });

  it('a member list shows that the certificate is another member’s', () => {
    const members = [
      '$ etcdctl member list',
      'a1d35c9b0e72f641, started, attic, https://10.7.0.11:2380, https://10.7.0.11:2379, false',
      'a1d35c9b0e72f648, started, barn, https://10.7.0.12:2380, https://10.7.0.12:2379, false',
    ];
    expect(findFirst(log(OF_ATTIC, '10.7.0.12'), ...members)).toBe('certificate-of-other-member');
  });

  it('one refused address is that of a member whose certificate lacks it', () => {
    const expected = by.startsWith('the dialled') ? 'peer-source-not-in-san' : 'peer-san-missing';
    expect(findFirst(log(OF_ATTIC, '10.7.1.11'))).toBe(expected);
    // The same host by IPv6.
    expect(findFirst(log(OF_ATTIC, '10.7.1.11'), log(OF_ATTIC, 'fd00::11'))).toBe(expected);
  });

  it.each([[['*.etcd.lan']], [['*.etcd.lan', 'etcd.lan', 'localhost']]])('a wildcard is no member’s own: %j', (dns) => {
    const wildcard = { ips: ['127.0.0.1'], dns };
    const expected = by.startsWith('the dialled') ? 'peer-source-not-in-san' : 'peer-san-missing';
    expect(findFirst(log(wildcard, '10.7.0.12'), log(wildcard, '10.7.0.13'))).toBe(expected);
  });

  it('a certificate for all members is no member’s own', () => {
    const ofAll = { ips: ['10.7.0.11', '10.7.0.12', '10.7.0.13'], dns: ['attic', 'barn', 'cellar'] };
    expect(findFirst(log(ofAll, '10.7.1.12'), log(ofAll, '10.7.1.13'))).not.toBe('certificate-of-other-member');
  });
});
