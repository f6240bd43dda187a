/** Files in every form that openssl writes; the key must match the certificate. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { readPem } from '../../src/pki/pem.ts';
import { readPkiFile } from '../../src/pki/pki-file.ts';
import { encryptKey } from '../../src/pki/private-key.ts';
import { createWorkspace, hasLegacy, openssl } from './openssl.ts';

const { run, write, path } = createWorkspace();
const read = (name: string) => readFileSync(path(name));
run('genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out @ec.pem');
run('genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out @rsa.pem');
for (const kind of ['ec', 'rsa']) run(`req -x509 -new -key @${kind}.pem -subj /CN=${kind} -days 30 -out @${kind}.crt`);
const legacy = '-provider legacy -provider default';

const both = `${read('ec.crt')}${read('rsa.crt')}`;

/** Arguments that write `key` from `ec.pem` or `rsa.pem`, with the passphrase "word" where it is encrypted. */
const keys: [name: string, line: string, encrypted?: boolean][] = [
  ['PKCS#8', 'pkey -in @KIND.pem -out @key'],
  ['PKCS#8 DER', 'pkey -in @KIND.pem -outform DER -out @key'],
  ['PKCS#1 or SEC 1', 'pkey -in @KIND.pem -traditional -out @key'],
  ['PKCS#1 or SEC 1 DER', 'pkey -in @KIND.pem -traditional -outform DER -out @key'],
  ['PKCS#8 under PBES2', 'pkcs8 -topk8 -in @KIND.pem -passout pass:word -out @key', true],
  ['PKCS#8 under PBES2 DER', 'pkcs8 -topk8 -in @KIND.pem -outform DER -passout pass:word -out @key', true],
  ['PKCS#8 under scrypt', 'pkcs8 -topk8 -in @KIND.pem -scrypt -passout pass:word -out @key', true],
  ['PKCS#8 under PKCS#12’s 3DES', 'pkcs8 -topk8 -in @KIND.pem -v1 PBE-SHA1-3DES -passout pass:word -out @key', true],
  ['Proc-Type with AES', 'pkey -in @KIND.pem -traditional -aes256 -passout pass:word -out @key', true],
  ['Proc-Type with 3DES', 'pkey -in @KIND.pem -traditional -des3 -passout pass:word -out @key', true],
];

describe.each(['ec', 'rsa'])('readPkiFile reads a private key (%s)', (kind) => {
  const certificate = new X509Certificate(read(`${kind}.crt`));
  const openKey = (bytes: Buffer, passphrase?: string) => {
    const [key, ...others] = readPkiFile(bytes).keys;
    expect(others).toEqual([]);
    return key?.open(passphrase);
  };

  it.each(keys)('in %s', (_, line, encrypted = false) => {
    run(line.replaceAll('KIND', kind));
    const key = openKey(read('key'), encrypted ? 'word' : undefined);
    expect(readPkiFile(read('key')).keys[0]?.encrypted).toBe(encrypted);
    expect(key && certificate.checkPrivateKey(key)).toBe(true);
    if (encrypted) {
      for (const wrong of ['Word', undefined])
        expect(() => openKey(read('key'), wrong)).toThrow('Incorrect passphrase for this key.');
    }
  });

  it('after EC PARAMETERS, as `openssl ecparam -genkey` writes it', () => {
    const made = run('ecparam -genkey -name prime256v1');
    expect(made.toString()).toContain('BEGIN EC PARAMETERS');
    expect(openKey(made)?.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
  });

  it.runIf(hasLegacy).each([
    ['DES in PKCS#8', `pkcs8 -topk8 -in @KIND.pem -v1 PBE-MD5-DES -passout pass:word -out @key ${legacy}`],
    ['RC2 in PKCS#8', `pkcs8 -topk8 -in @KIND.pem -v1 PBE-SHA1-RC2-40 -passout pass:word -out @key ${legacy}`],
    ['DES by Proc-Type', `pkey -in @KIND.pem -traditional -des -passout pass:word -out @key ${legacy}`],
  ])('under an obsolete cipher only after conversion: %s', (_, line) => {
    run(line.replaceAll('KIND', kind));
    expect(() => openKey(read('key'), 'word')).toThrow(
      expect.objectContaining({ code: 'bad-input', why: expect.stringMatching(/obsolete/) }),
    );
    run(`pkcs8 -topk8 ${legacy} -in @key -out @new -passin pass:word -passout pass:word`);
    expect(certificate.checkPrivateKey(openKey(read('new'), 'word') as never)).toBe(true);
  });
});

describe('readPkiFile reads certificates', () => {
  const names = (bytes: Buffer | string) =>
    readPkiFile(Buffer.from(bytes)).certificates.map((der) => new X509Certificate(der).subject);

  it.each<[string, () => Buffer | string]>([
    ['with text around and between', () => `ca of the house\n${read('ec.crt')}and\n${read('rsa.crt')}that is all`],
    ['with Windows line ends and a byte-order mark', () => `\ufeff${both.replaceAll('\n', '\r\n')}`],
    ['in UTF-16, as PowerShell writes it', () => Buffer.from(`\ufeff${both}`, 'utf16le')],
    ['after openssl’s text', () => Buffer.concat(['ec', 'rsa'].map((kind) => run(`x509 -in @${kind}.crt -text`)))],
    [
      'in openssl’s trusted form',
      () => Buffer.concat(['ec', 'rsa'].map((kind) => run(`x509 -in @${kind}.crt -trustout -addtrust serverAuth`))),
    ],
    ['in PKCS#7 PEM', () => run('crl2pkcs7 -nocrl -certfile @ec.crt -certfile @rsa.crt')],
    ['in PKCS#7 DER', () => run('crl2pkcs7 -nocrl -certfile @ec.crt -certfile @rsa.crt -outform DER')],
    ['without line breaks', () => both.replaceAll('\n', '\\n')],
    ['in base64 once more, as Kubernetes keeps them', () => Buffer.from(both).toString('base64')],
    ['among keys', () => `${read('ec.pem')}${both}${read('rsa.pem')}`],
  ])('%s', (_, content) => {
    expect(names(content()).sort()).toEqual(['CN=ec', 'CN=rsa']);
  });

  it('in DER', () => {
    expect(names(run('x509 -in @ec.crt -outform DER'))).toEqual(['CN=ec']);
  });

  it('in PKCS#7 BER, as streaming programs write it', () => {
    const bytes = run(
      'cms -sign -nodetach -stream -binary -outform DER -signer @rsa.crt -inkey @rsa.pem -certfile @ec.crt',
      'x'.repeat(5000),
    );
    expect([...bytes.subarray(0, 2)]).toEqual([0x30, 0x80]);
    expect(names(bytes).sort()).toEqual(['CN=ec', 'CN=rsa']);
  });
});

describe('readPkiFile', () => {
  it.each([
    ['a certificate signing request', 'req -new -key @ec.pem -subj /CN=pi1'],
    ['a public key', 'pkey -in @ec.pem -pubout'],
  ])('recognises %s', (word, line) => {
    for (const form of ['PEM', 'DER'])
      expect(readPkiFile(run(`${line} -outform ${form}`))).toEqual({
        certificates: [],
        keys: [],
        pkcs12Files: [],
        others: [word],
        ...(line.startsWith('req ') && { hasRequest: true }),
      });
  });

  it.each([
    ['an empty file', '', /empty/],
    ['a picture', '\x89PNG\r\n\x1a\n', /not a certificate or key in PEM format/],
    ['half a block', () => both.slice(0, 200), /has no END line/],
    ['DER cut off', () => run('x509 -in @ec.crt -outform DER').subarray(0, 100), /binary|not a certificate or key/],
  ])('refuses %s', (_, content, message) => {
    expect(() => readPkiFile(Buffer.from(typeof content === 'function' ? content() : content))).toThrow(message);
  });

  it.each([76, 0])('names a command that decodes the base64 of a Kubernetes secret (%i characters a line)', (width) => {
    const text = Buffer.from(both).toString('base64');
    write('twice.crt', width === 0 ? text : text.replace(/.{76}/g, '$&\n'));
    const command = commandOf(() => readPem(read('twice.crt').toString()));
    run(command.replaceAll('FILE', '@twice.crt'));
    expect(read('twice.crt.pem').toString()).toBe(both);
  });

  it('leaves PKCS#12 encrypted', () => {
    run('pkcs12 -export -in @ec.crt -inkey @ec.pem -passout pass:x -out @ec.p12');
    expect(readPkiFile(read('ec.p12'))).toEqual({
      certificates: [],
      keys: [],
      pkcs12Files: [read('ec.p12')],
      others: [],
    });
  });
});

it('openssl opens what encryptKey writes, and finds AES-256 and 600,000 rounds', () => {
  const keyPem = read('ec.pem').toString();
  const encrypted = encryptKey(keyPem, 'grüne Wiese');
  expect(openssl(['pkey', '-passin', 'env:WORD'], encrypted, { WORD: 'grüne Wiese' }).out.toString()).toBe(keyPem);
  expect(openssl(['asn1parse'], encrypted).text).toMatch(
    /PBES2[\s\S]*PBKDF2[\s\S]*INTEGER\s+:0927C0[\s\S]*hmacWithSHA256[\s\S]*aes-256-cbc/,
  );
});

/** Takes the openssl command from an error, without the program's name. */
function commandOf(work: () => unknown): string {
  try {
    work();
  } catch (error) {
    return ((error as WizardError).next.at(-1) ?? '').replace(/^openssl /, '');
  }
  throw new Error('no error');
}
