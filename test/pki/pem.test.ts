/** What users are told about files that are not PEM, and which texts are repaired. */
import { expect, it } from 'vitest';
import { readPem } from '../../src/pki/pem.ts';

const BEGIN = '-----BEGIN KEY-----';
const last = (command: string) => ({ next: [expect.any(String), command] });

it.each<[string, string, object?, string?]>([
  ['This is too large for a key: 1025 kB.', '#'.repeat(2 ** 20 + 1), { why: 'At most 1024 kB are read.' }],
  [
    'The KEY that begins on line 2 has no end.',
    `\n${BEGIN}\nAAAA\n${BEGIN}`,
    { why: 'Another block begins on line 4: the file is cut off or was put together wrongly.' },
  ],
  [
    'This key is in binary form (DER); etcd reads PEM.',
    '0\x82',
    last('openssl pkey -inform der -in FILE -out FILE.pem'),
  ],
  [
    'This certificate is in binary form (DER); etcd reads PEM.',
    '0\x82',
    last('openssl x509 -inform der -in FILE -out FILE.pem'),
    'certificate',
  ],
  [
    'This key is written in base64 once more, as Kubernetes keeps it in a secret.',
    `${btoa(BEGIN)}\n`,
    last('openssl base64 -d -A -in FILE -out FILE.pem'),
  ],
])('readPem reports: %s', (message, text, more = {}, what = 'key') => {
  expect(() => readPem(text, what)).toThrow(expect.objectContaining({ message, ...more }));
});
