/** A pasted configuration, with or without an error. */
import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';

const explain = (...rows: string[]) => explainText(rows.join('\n')).diagnosis.findings;
const patroni = (...settings: string[]) =>
  ['scope: orders', 'etcd3:', '  hosts: kv1.example.org:2379', ...settings.map((each) => `  ${each}`)].join('\n');
const [HTTPS, CA, ...PAIR] = [
  'protocol: https',
  'cacert: /tls/ca.pem',
  'cert: /tls/db.pem',
  'key: /tls/db.key',
] as const;
const DISTRUSTS = 'ERROR: SSLCertVerificationError: certificate verify failed: unable to get local issuer certificate';

describe('a client’s configuration', () => {
  it('is likely wrong if it has TLS files and dials http', () => {
    expect(explain(patroni(CA, ...PAIR))).toMatchObject([
      { id: 'http-to-tls-port', certainty: 'likely', fix: { edits: [{ text: expect.stringContaining(HTTPS) }] } },
    ]);
  });

  it('is likely wrong if the program ignores a setting', () => {
    const text = [
      'apisix:',
      '  node_listen: 9080',
      'deployment:',
      '  etcd:',
      '    host: ["https://kv1:2379"]',
      '    tls:',
    ];
    expect(explain(...text, '      ssl_trusted_certificate: /tls/ca.pem')).toMatchObject([
      { id: 'client-without-ca', certainty: 'likely', source: { line: 7 } },
    ]);
  });

  it('may lack a file, and likely does beside the matching error', () => {
    expect(explain(patroni(HTTPS, ...PAIR))).toMatchObject([{ id: 'client-without-ca', certainty: 'possible' }]);
    expect(explain(patroni(HTTPS, ...PAIR), '', DISTRUSTS)).toMatchObject([
      {
        id: 'client-without-ca',
        certainty: 'likely',
        fix: { edits: [{ text: expect.stringContaining('cacert: /tls/') }] },
      },
    ]);
  });

  it('rules out the lack of a file that it has', () => {
    expect(explain(patroni(HTTPS, CA, ...PAIR), '', DISTRUSTS)).toMatchObject([
      { id: 'wrong-ca', certainty: 'possible' },
      { id: 'intermediate-missing', certainty: 'possible' },
    ]);
  });

  it('has no finding if it is complete, or has no TLS at all', () => {
    expect([...explain(patroni(HTTPS, CA, ...PAIR)), ...explain(patroni())]).toEqual([]);
  });

  it('shows that a certificate was withheld', () => {
    const corefile = [
      '. {',
      '  etcd {',
      '    endpoint https://kv1:2379',
      '    tls /tls/dns.pem /tls/dns.key /tls/ca.pem',
      '  }',
      '}',
    ];
    const refusal = `embed: rejected connection from "10.0.0.9:4112" (error "tls: client didn't provide a certificate", ServerName "")`;
    expect(explain(...corefile, refusal)).toMatchObject([{ id: 'wrong-ca', certainty: 'likely' }]);
  });
});

it.each([
  ['likely', '--peer-trusted-ca-file=peer.pem --trusted-ca-file=ca.pem'],
  ['likely', '--peer-trusted-ca-file=peer.key'],
  // One self-signed certificate for all members works.
  ['possible', '--peer-trusted-ca-file=peer.pem'],
])('a member’s own file as its CA is a %s fault: %s', (certainty, flags) => {
  const [first] = explain(`etcd --name kv1 --peer-cert-file=peer.pem --peer-key-file=peer.key ${flags}`);
  expect(first).toMatchObject({ id: 'wrong-file-content', certainty });
});
