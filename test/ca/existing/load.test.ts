/** Everything that is said of rarer files of an existing CA. After a change: npx vitest run test/ca/existing/load.test.ts -u */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { signTrialCertificates } from '../../../src/ca/existing/trial-signing.ts';
import { inspectCertificate, parseCertificates } from '../../../src/pki/certificate.ts';
import { objectId, sequence, setOf, toDer, utf8String } from '../../../src/pki/der-writer.ts';
import { basicConstraints, type Extension, extendedKeyUsage, keyUsage } from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import type { PreflightFinding } from '../../../src/plan/finding.ts';
import { createFolder } from '../../create-folder.ts';
import { caExtensions, DAY, leafSpec, makeCertificate, type TestCertificate } from '../../pki/certificates.ts';
import { readRows } from '../../rows.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { examined, type Setting, stage } from './existing-support.ts';

const folder = createFolder();
const write = (name: string, content: string | Buffer): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};
/** The recorded PKCS#12 files are valid then. */
const NOW = Date.UTC(2028, 0, 1);
beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: NOW }));
afterAll(() => void vi.useRealTimers());
const ca = (name: string, issuer?: TestCertificate, extensions: Extension[] = caExtensions(), days = 4000) =>
  makeCertificate({ name, issuer, extensions, notBefore: NOW - DAY, notAfter: NOW + days * DAY });
const keyOf = ({ key }: TestCertificate, passphrase?: string) =>
  String(key.export({ type: 'pkcs8', format: 'pem', ...(passphrase && { cipher: 'aes-256-cbc', passphrase }) }));

const [home, other] = [await ca('home'), await ca('other', undefined, caExtensions(), 4100)];
const middle = await ca('middle', home);
const web = await ca('web', home, []);
const low = await ca('low', middle);
const renew = (days: number, subject = home.name, extensions = caExtensions()) =>
  makeCertificate({
    name: '',
    subject,
    serial: Uint8Array.of(7),
    sameKeyAs: home,
    extensions,
    notBefore: NOW - DAY,
    notAfter: NOW + days * DAY,
  });
const ORGANIZATION = toDer(sequence(setOf(sequence(objectId(OID.organization), utf8String('Home')))));
const PKCS12 = readRows(new URL('../../pki/pkcs12-files.txt', import.meta.url), 3);
const [, PASSWORD = '', SEALED = ''] = PKCS12[0] ?? [];
const [, , OPEN = ''] = PKCS12.find(([title]) => title === 'an empty password') ?? [];
const HOME = { certFile: write('home.crt', home.pem), keyFile: write('home.key', keyOf(home)) };
const P12 = write('ed.p12', Buffer.from(SEALED, 'base64'));
const PUBLIC = write('home.pub', String(home.publicKey.export({ type: 'spki', format: 'pem' })));
const damage = (label: string) => `-----BEGIN ${label}-----\nMAMCAQE=\n-----END ${label}-----\n`;
symlinkSync('loop', join(folder, 'loop'));
const failing = (error: Error): Setting => ({
  existing: { certFile: '/etc/ca.crt', host: 'pi1' },
  transports: new Map([['pi1', fakeTransport('pi1', () => Promise.reject(error))]]),
});

const CASES: Readonly<Record<string, Setting>> = {
  'certificate and key in one file': { existing: { certFile: write('both.pem', keyOf(home) + home.pem) } },
  'two CAs and one key': { existing: { ...HOME, certFile: write('two.pem', other.pem + home.pem) } },
  'two CAs and no key': { existing: { certFile: join(folder, 'two.pem') } },
  'an intermediate alone': { existing: { certFile: write('middle.crt', middle.pem) } },
  'the key of another CA in the same file': { existing: { certFile: write('mixed.pem', home.pem + keyOf(other)) } },
  'PKCS#12, opened at the second attempt': { existing: { certFile: P12 }, answers: ['Distel-1', PASSWORD] },
  'PKCS#12 with the password of an option': { existing: { certFile: P12 }, caPassphrase: PASSWORD },
  'PKCS#12, given up after a wrong password': { existing: { certFile: P12 }, answers: ['Distel-1'] },
  'PKCS#12 without a password': { existing: { certFile: write('open.p12', Buffer.from(OPEN, 'base64')) } },
  'PKCS#12 with a skipped prompt': { existing: { certFile: P12 } },
  'an encrypted key with a wrong passphrase of an option': {
    existing: { ...HOME, keyFile: write('locked.key', keyOf(home, PASSWORD)) },
    caPassphrase: 'Distel-1',
  },
  'an intermediate to be signed without a key': {
    existing: { certFile: write('a.pfx', home.pem), intermediate: true },
  },
  'a key as the chain': { existing: { ...HOME, chainFile: HOME.keyFile } },
  'a public key as the certificate': { existing: { certFile: PUBLIC } },
  'a text as the certificate': { existing: { certFile: write('notes.txt', 'hello') } },
  'a damaged certificate': { existing: { certFile: write('damaged.crt', damage('CERTIFICATE')) } },
  'a damaged key': { existing: { ...HOME, keyFile: write('damaged.key', damage('PRIVATE KEY')) } },
  'a key as the certificate': { existing: { certFile: HOME.keyFile } },
  'a request as the certificate': { existing: { certFile: write('home.csr', damage('CERTIFICATE REQUEST')) } },
  'swapped files': { existing: { certFile: HOME.keyFile, keyFile: HOME.certFile } },
  'a certificate as the key': { existing: { ...HOME, keyFile: HOME.certFile } },
  'a chain with a leaf and another CA': {
    existing: { certFile: join(folder, 'middle.crt'), chainFile: write('more.crt', web.pem + other.pem + home.pem) },
  },
  'a chain without the issuer': {
    existing: { certFile: join(folder, 'middle.crt'), chainFile: write('other.crt', other.pem) },
  },
  'a chain with a gap': {
    existing: { certFile: write('low.crt', low.pem), chainFile: write('gap.crt', middle.pem + other.pem) },
  },
  'a CA and its renewed certificate, for less than a year': {
    existing: { ...HOME, certFile: write('renewed.crt', (await renew(30)).pem + (await renew(365.2)).pem) },
  },
  'a CA, one with its name, and one with its key': {
    existing: {
      ...HOME,
      certFile: write('alike.crt', home.pem + (await ca('home')).pem + (await renew(30, ORGANIZATION)).pem),
    },
  },
  'a CA without a common name': { existing: { certFile: write('org.crt', (await renew(4000, ORGANIZATION)).pem) } },
  'a certificate that is no CA': { existing: { certFile: write('web.crt', web.pem) } },
  'a CA below a root that may not sign': {
    existing: {
      certFile: write('below.pem', middle.pem + keyOf(middle)),
      chainFile: write('unfit.crt', (await renew(4000, home.name, [basicConstraints(true), keyUsage('cRLSign')])).pem),
    },
  },
  'a path below the home folder': { existing: { certFile: '~/home.crt' }, environment: { HOME: folder } },
  'a member without a connection': { existing: { certFile: '/etc/ca.crt', host: 'pi1' } },
  'a relative path on a member': { ...failing(new Error('not asked')), existing: { certFile: 'ca.crt', host: 'pi1' } },
  'a link to itself': { existing: { certFile: join(folder, 'loop') } },
  'a member that refuses sudo': failing(new WizardError('privilege', 'No root.', { why: 'No sudo.', next: ['ls /'] })),
  'a member that fails without a reason': failing(new WizardError('remote', 'It failed.')),
  'an interruption on the member': failing(new WizardError('interrupted', 'Interrupted.')),
};

const explain = (title: string, why: string | undefined, next: readonly string[]) =>
  [title, ...(why === undefined ? [] : [`  ${why}`]), ...next.map((each) => `  > ${each}`)].join('\n');
const showFinding = ({ severity, id, hosts, what, why, remedy }: PreflightFinding) =>
  explain(`${[severity, id, ...hosts].join(' ')}: ${what}`, why, remedy);

it('each file has the consequences that load.txt shows', async () => {
  const texts: string[] = [];
  for (const [title, setting] of Object.entries(CASES)) {
    const { source, asked } = await stage(setting);
    const lines = await source.inspect([leafSpec()]).then(
      ({ name, signs, checks, findings }) => [
        `${name}, signs: ${signs}`,
        ...checks.map((each) => `✓ ${each}`),
        // The recorded CA has an Ed25519 key and no key usage.
        ...findings.filter(({ id }) => id !== 'ca-key-uncommon' && id !== 'ca-not-strict').map(showFinding),
      ],
      ({ code, message, why, next }: WizardError) => [explain(`✗ ${code}: ${message}`, why, next)],
    );
    const prompts = asked.map(({ prompt, retry }) => `asks${retry ? ' again' : ''}: ${prompt}`);
    texts.push([`=== ${title}`, ...prompts, ...lines, ''].join('\n'));
  }
  await expect(texts.join('\n').replaceAll(folder, '/ca')).toMatchFileSnapshot('load.txt');
});

it('of two CAs without a key, that of the profile’s fingerprint is taken', async () => {
  const existing = { certFile: join(folder, 'two.pem') };
  for (const { pem } of [home, other]) {
    const { facts } = await examined({ existing, ca: { fingerprint: inspectCertificate(pem).fingerprint } });
    expect(facts.anchors).toEqual({ client: pem });
  }
});

it('the profile’s fingerprint selects a renewed CA’s old certificate, but no leaf', async () => {
  const old = await renew(400);
  const select = async (existing: Setting['existing'], { pem }: TestCertificate) =>
    (await examined({ existing, ca: { fingerprint: inspectCertificate(pem).fingerprint } })).facts.anchors.client;
  expect(await select({ ...HOME, certFile: write('old.pem', home.pem + old.pem) }, old)).toBe(old.pem);
  expect(await select({ certFile: write('leaf.pem', web.pem + home.pem) }, web)).toBe(home.pem);
});

it('a passphrase is remembered for that existing CA’s file only', async () => {
  const { asked } = await examined({ existing: { certFile: P12 }, answers: [PASSWORD] });
  expect(asked.map(({ id }) => id)).toEqual([`existing-ca::${P12}`]);
});

it('trial certificates show what the CA or its root would have refused', async () => {
  const forServers = await ca('servers', undefined, [...caExtensions(), extendedKeyUsage(OID.serverAuth)]);
  const last = await ca('last', undefined, caExtensions(0));
  const trial = async (signer: TestCertificate, above: string, role: 'server' | 'client', intermediate = false) => {
    const [certificate, ...chain] = parseCertificates(signer.pem + above);
    const common = { ca: certificate, chain, key: signer.key, hosts: ['pi1'], now: NOW };
    return (await signTrialCertificates({ ...common, intermediate, due: [leafSpec({ role })] })).map(showFinding);
  };
  expect([await trial(middle, home.pem, 'client'), await trial(last, '', 'server')]).toEqual([[], []]);
  const refused = [
    await trial(forServers, '', 'client'),
    await trial(await ca('below', forServers), forServers.pem, 'client'),
    await trial(await ca('below', last), last.pem, 'server'),
    await trial(last, '', 'server', true),
  ];
  await expect(`${refused.join('\n\n')}\n`).toMatchFileSnapshot('trial-signing.txt');
});
