/** What users are told about files that are not PEM, and which texts are repaired. */
import { expect, it } from 'vitest';
import { readPem } from '../../src/pki/pem.ts';

const BEGIN = '-----BEGIN KEY-----';
const last = (command: string) => ({ next: [expect.any(String), command] });

it.each<[string, string, object?, string?]>([
  ['This is too large to be a key: 1025 kB.', '#'.repeat(2 ** 20 + 1), { why: 'The limit is 1 MiB.' }],
  [
    'The KEY that starts on line 2 has no END line.',
    `\n${BEGIN}\nAAAA\n${BEGIN}`,
    { why: 'Another block starts on line 4: the file is truncated or was concatenated incorrectly.' },
  ],
  [
    'This key is in binary (DER) format, but etcd requires PEM.',
    '0\x82',
    last('openssl pkey -inform der -in FILE -out FILE.pem'),
  ],
  [
    'This certificate is in binary (DER) format, but etcd requires PEM.',
    '0\x82',
    last('openssl x509 -inform der -in FILE -out FILE.pem'),
    'certificate',
  ],
  [
    'This key has an extra layer of base64 encoding, as in a Kubernetes secret.',
    `${btoa(BEGIN)}\n`,
    last('openssl base64 -d -A -in FILE -out FILE.pem'),
  ],
])('readPem reports: %s', (message, text, more = {}, what = 'key') => {
  expect(() => readPem(text, what)).toThrow(expect.objectContaining({ message, ...more }));
});
