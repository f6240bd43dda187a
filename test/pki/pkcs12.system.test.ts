/** PKCS#12 between this program and openssl, both ways. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { openPkcs12 } from '../../src/pki/pkcs12-reader.ts';
import { writePkcs12 } from '../../src/pki/pkcs12-writer.ts';
import { createWorkspace, hasLegacy, openssl } from './openssl.ts';
import { toBer, withPbmac1 } from './pkcs12-forms.ts';

const { run, write, path } = createWorkspace();
const read = (name: string) => readFileSync(path(name));
run('genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out @ec.pem');
run('genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out @rsa.pem');
for (const kind of ['ec', 'rsa']) run(`req -x509 -new -key @${kind}.pem -subj /CN=${kind} -days 30 -out @${kind}.crt`);

const WRONG = 'Incorrect password for this PKCS#12 file.';
/** @returns common names of the certificates, and whether the key is the first one's */
function open(bytes: Buffer, passphrase: string): { subjects: string[]; hasKey: boolean } {
  const { certificates, keys } = openPkcs12(bytes, passphrase);
  const read = certificates.map((der) => new X509Certificate(der));
  const [key] = keys;
  return {
    subjects: read.map(({ subject }) => subject),
    hasKey: keys.length === 1 && key !== undefined && read[0]?.checkPrivateKey(key) === true,
  };
}
const exportWith = (options: string, kind = 'ec') => {
  run(`pkcs12 -export -in @${kind}.crt -inkey @${kind}.pem -certfile @rsa.crt -out @p12 ${options}`);
  return read('p12');
};

describe('openPkcs12 reads', () => {
  it.each<[string, string, string?]>([
    ['what OpenSSL 3 writes', ''],
    ['an RSA key', '', 'rsa'],
    ['what OpenSSL 1 wrote: RC2 and 3DES', '-legacy'],
    ['3DES for key and certificates', '-legacy -certpbe PBE-SHA1-3DES'],
    ['RC2 with 128 bits', '-legacy -certpbe PBE-SHA1-RC2-128'],
    ['PBES2 with other ciphers', '-certpbe AES-128-CBC -keypbe AES-192-CBC -macalg sha512'],
    ['unencrypted key and certificates', '-certpbe NONE -keypbe NONE'],
    ['a file without a MAC', '-nomac'],
    ['many rounds', '-iter 20000'],
  ])('%s', (_, options, kind = 'ec') => {
    if (!hasLegacy && options.includes('-legacy')) return;
    const expected = { subjects: [`CN=${kind}`, 'CN=rsa'], hasKey: true };
    const bytes = exportWith(`${options} -passout pass:Pässword-家`, kind);
    expect(open(bytes, 'Pässword-家')).toEqual(expected);
    expect(() => openPkcs12(bytes, 'Password')).toThrow(WRONG);
    expect(open(exportWith(`${options} -passout pass:`, kind), '')).toEqual(expected);
  });

  it.each(['', '-legacy'])('BER, as Apple and Java write it (%s)', (options) => {
    if (!hasLegacy && options !== '') return;
    const ber = toBer(exportWith(`-passout pass:x ${options}`));
    expect([...ber.subarray(0, 2)]).toEqual([0x30, 0x80]);
    write('ber.p12', ber);
    run(`pkcs12 -in @ber.p12 -passin pass:x -noout ${options}`);
    expect(open(ber, 'x')).toEqual({ subjects: ['CN=ec', 'CN=rsa'], hasKey: true });
    expect(() => openPkcs12(ber, 'y')).toThrow(WRONG);
  });

  it('a MAC by PBMAC1 (RFC 9579), which OpenSSL 3.4 and newer write', () => {
    const bytes = withPbmac1(exportWith('-passout pass:x'), 'x');
    expect(open(bytes, 'x')).toEqual({ subjects: ['CN=ec', 'CN=rsa'], hasKey: true });
    expect(() => openPkcs12(bytes, 'y')).toThrow(WRONG);
  });
});

describe('openPkcs12 refuses', () => {
  it('a wrong password even where the padding is right by chance', () => {
    const bytes = exportWith('-passout pass:x -nomac -iter 1');
    for (let index = 0; index < 1000; index += 1) expect(() => openPkcs12(bytes, `wrong ${index}`)).toThrow(WRONG);
  });

  it('damage with a clear error, unless the file is still readable', () => {
    const good = exportWith('-passout pass:x -iter 1');
    const places = Array.from({ length: Math.ceil(good.length / 7) }, (_, index) => index * 7);
    let refused = 0;
    for (const index of places) {
      const bad = Buffer.from(good);
      bad[index] = (bad[index] ?? 0) ^ 0x55;
      try {
        openPkcs12(bad, 'x');
      } catch (error) {
        expect(error).toMatchObject({ name: 'WizardError' });
        refused += 1;
      }
    }
    // The MAC covers nearly all of the file.
    expect(refused).toBeGreaterThan(places.length * 0.9);
  });

  it.runIf(hasLegacy)('a key under RC2, and names a command that converts it', () => {
    write('rc2.p12', exportWith('-legacy -keypbe PBE-SHA1-RC2-40 -passout pass:x'));
    try {
      openPkcs12(read('rc2.p12'), 'x');
      expect.unreachable();
    } catch (error) {
      const command = (error as WizardError).next.at(-1) ?? '';
      run(`${command.replace(/^openssl /, '').replaceAll('FILE', '@rc2.p12')} -passin pass:x -passout pass:x`);
      expect(read('rc2.p12.pem').toString()).toContain('BEGIN ENCRYPTED PRIVATE KEY');
    }
  });
});

it.each(['ec', 'rsa'])('openssl reads what writePkcs12 writes (%s)', (kind) => {
  const [certificatePem, keyPem, caPem] = [`${kind}.crt`, `${kind}.pem`, 'rsa.crt'].map((name) =>
    read(name).toString(),
  );
  if (certificatePem === undefined || keyPem === undefined || caPem === undefined) throw new Error('no files');
  write('own.p12', writePkcs12({ certificatePem, keyPem, caPem, name: 'root — Zuhause', passphrase: 'grüne Wiese' }));
  const inspect = (password: string, ...args: string[]) =>
    openssl(['pkcs12', '-in', path('own.p12'), '-passin', 'env:WORD', ...args], '', { WORD: password });
  expect(inspect('grüne Wiese', '-nodes', '-nocerts').text).toContain(keyPem.trim());
  expect(inspect('grüne Wiese', '-nokeys', '-clcerts').text).toContain(certificatePem.trim());
  expect(inspect('grüne Wiese', '-nokeys', '-cacerts').text).toContain(caPem.trim());
  expect(inspect('grüne Wiese', '-info', '-noout').text).toMatch(
    /MAC: sha256, Iteration 100000[\s\S]*PBES2, PBKDF2, AES-256-CBC, Iteration 100000, PRF hmacWithSHA256/,
  );
  expect(inspect('grune Wiese', '-nodes')).toMatchObject({ code: 1, text: expect.stringMatching(/invalid password/) });
});
