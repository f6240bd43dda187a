import { describe, expect, it } from 'vitest';
import { readPlannedCertificates } from '../../../src/doctor/printed/planned-certificates.ts';

const read = (...rows: string[]) =>
  readPlannedCertificates({ command: '', rows: rows.join('\n').split('\n'), end: 1 }).planned;
const names = { dnsNames: ['a'], ipAddresses: ['10.0.0.1'] };

describe('a request of cfssl', () => {
  const request = (more: object = {}) =>
    JSON.stringify({ CN: 'a', key: { size: 256 }, hosts: ['a', '', 7, '10.0.0.1'], ...more }, null, 2);

  it('is read between other text, and directly below another', () => {
    expect(read('Mine:', `echo ${request()} > a.json`, request({ CN: 'b' }))).toEqual(
      ['a', 'b'].map((name) => ({ tool: 'cfssl', name, names })),
    );
  });

  it.each([
    ['a name', { CN: 7 }],
    ['a key', { key: null }],
    ['hosts', { hosts: undefined }],
    ['a server’s name', { CN: 'etcd-ca' }],
    ['a server’s fields', { ca: {} }],
    ['a usual length', { names: 'a'.repeat(20_000) }],
  ])('is ignored without %s', (_, more) => expect(read(request(more))).toBeUndefined());
});

it('sections of openssl are read, but for those of a CA and those without extensions', () => {
  const rows = [
    ...['[req]', 'prompt = no', '[v3_ca]', 'extendedKeyUsage = serverAuth'],
    ...['[one]', 'subjectAltName = DNS:a, email:b, IP:10.0.0.1', '[two]', 'subjectAltName = @list'],
    ...['[list]', 'DNS.1 = a', 'email = b', 'IP.1 = 10.0.0.1'],
  ];
  expect(read(...rows)).toEqual(['one', 'two'].map((name) => ({ tool: 'openssl', name, names })));
});

it('each Certificate of cert-manager has its own name and lists', () => {
  const rows = [
    ...['apiVersion: cert-manager.io/v1', 'kind: Certificate', 'isCA: true', 'kind: Certificate', 'name: one'],
    ...['  dnsNames:', '  - "a"', '  ipAddresses:', '  - 10.0.0.1', '---', 'usages:', '- server auth'],
    ...['kind: Certificate', 'usages:', '- client auth'],
  ];
  expect(read(...rows)).toEqual([
    { tool: 'cert-manager', name: 'one', names },
    { tool: 'cert-manager', name: 'Certificate', usages: ['clientAuth'] },
  ]);
});
