/** PKCS#12 files of other programs, recorded; openssl itself runs in pkcs12.system.test.ts. */
import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import {
  type Asn1,
  integer,
  objectId,
  octetString,
  sequence,
  tagged,
  taggedBytes,
  toDer,
} from '../../src/pki/der-writer.ts';
import { OID } from '../../src/pki/oids.ts';
import { openPkcs12 } from '../../src/pki/pkcs12-reader.ts';
import { readRows } from '../rows.ts';
import { createNestedPkcs12, toBer, withPbmac1 } from './pkcs12-forms.ts';

const files = readRows(new URL('pkcs12-files.txt', import.meta.url), 3).map(
  ([title = '', password = '', base64 = '']): [string, string, Buffer] => [
    title,
    password,
    Buffer.from(base64, 'base64'),
  ],
);
const [[, PASSWORD, usual]] = files as [(typeof files)[0]];

/** @returns the certificates' names, and whether the only key belongs to the first one */
function open(bytes: Buffer, password: string): unknown[] {
  const { certificates, keys } = openPkcs12(bytes, password);
  const found = certificates.map((der) => new X509Certificate(der));
  return [...found.map(({ subject }) => subject), ...keys.map((key) => found[0]?.checkPrivateKey(key))];
}

describe('openPkcs12 opens with its password only', () => {
  it.each<[string, string, Buffer]>([
    ...files,
    ['indefinite lengths', PASSWORD, toBer(usual)],
    ['a MAC by PBMAC1', PASSWORD, withPbmac1(usual, PASSWORD)],
  ])('a file with %s', (_, password, bytes) => {
    expect(open(bytes, password)).toEqual(['CN=ed', 'CN=ca', true]);
    expect(() => open(bytes, 'Wiese')).toThrow('Incorrect password for this PKCS#12 file.');
  });
});

it.each([
  [0, 2],
  [1, 2],
  [4, 2],
  [5, 0],
])('openPkcs12 looks into %d bags in bags and finds %d certificates', (depth, expected) => {
  const { certificates } = openPkcs12(usual, PASSWORD);
  const found = openPkcs12(createNestedPkcs12(depth, ...certificates), '');
  expect(found).toEqual({ certificates: certificates.slice(0, expected), keys: [] });
});

const data = (content: Buffer, type: string = OID.data) => sequence(objectId(type), tagged(0, octetString(content)));
const file = (infos: Asn1[], ...mac: Asn1[]) => toDer(sequence(integer(3), data(toDer(sequence(...infos))), ...mac));
const SALT = octetString(Buffer.alloc(8));
const macBy = (hash: string, size: number, rounds: number) =>
  sequence(sequence(sequence(objectId(hash)), octetString(Buffer.alloc(size))), SALT, integer(rounds));
const encryptedBy = (...algorithm: Asn1[]) =>
  file([
    sequence(
      objectId(OID.encryptedData),
      tagged(
        0,
        sequence(integer(0), sequence(objectId(OID.data), sequence(...algorithm), taggedBytes(0, Buffer.alloc(16)))),
      ),
    ),
  ]);
const derivedBy = (id: string, rounds: number, ...prf: Asn1[]) =>
  sequence(objectId(id), sequence(SALT, integer(rounds), ...prf));
const cipher = (id: string) => sequence(objectId(id), octetString(Buffer.alloc(16)));
const pbes2 = (derivation: Asn1, scheme = cipher(OID.aes256Cbc)) =>
  encryptedBy(objectId(OID.pbes2), sequence(derivation, scheme));
const MD5 = '1.2.840.113549.2.5';

describe('openPkcs12 says why it cannot read', () => {
  it.each<[string, Buffer, string]>([
    ['version 4', toDer(sequence(integer(4), data(Buffer.alloc(0)))), 'It is not version 3.'],
    [
      'a signed file',
      toDer(sequence(integer(3), data(Buffer.alloc(0), OID.signedData))),
      'It is signed with a key instead of a password.',
    ],
    [
      'a file for one receiver',
      file([data(Buffer.alloc(0), OID.envelopedData)]),
      'It is encrypted with a public key instead of a password.',
    ],
    ['a MAC by MD5', file([], macBy(MD5, 16, 1)), `Its password check (MAC) uses an unknown algorithm (${MD5}).`],
    ['a long MAC', file([], macBy(OID.sha256, 65, 1)), 'Its password check (MAC) is longer than any valid one.'],
    ['no rounds', file([], macBy(OID.sha256, 32, 0)), 'Its password would require 0 hash iterations.'],
    [
      'too many rounds',
      file([], macBy(OID.sha256, 32, 1_000_001)),
      'Its password would require 1000001 hash iterations.',
    ],
    [
      'too many rounds for its certificates',
      pbes2(derivedBy(OID.pbkdf2, 1_000_001)),
      'Its password would require 1000001 hash iterations.',
    ],
    [
      'an old scheme with MD5',
      encryptedBy(objectId('1.2.840.113549.1.5.3'), sequence(SALT, integer(1))),
      'It uses an unknown encryption scheme (1.2.840.113549.1.5.3).',
    ],
    [
      'an unknown cipher',
      pbes2(derivedBy(OID.pbkdf2, 1), cipher('1.2.3')),
      'It is encrypted with an unknown cipher (1.2.3).',
    ],
    ['scrypt', pbes2(derivedBy('1.3.6.1.4.1.11591.4.11', 1)), 'It uses an unknown key derivation function.'],
    [
      'a derivation by MD5',
      pbes2(derivedBy(OID.pbkdf2, 1, sequence(objectId(MD5)))),
      'It uses an unknown key derivation function.',
    ],
    ['half a file', usual.subarray(0, 300), 'It is corrupt.'],
  ])('%s', (_, bytes, why) => {
    let error: WizardError | undefined;
    try {
      openPkcs12(bytes, PASSWORD);
    } catch (thrown) {
      error = thrown as WizardError;
    }
    expect(error).toMatchObject({
      code: 'bad-input',
      why,
      next: ['Convert it to PEM and use that file instead:', 'openssl pkcs12 -in FILE -out FILE.pem'],
    });
  });
});
