/** TLS errors of Vault, each with its own explanation. */

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { readHealth } from '../../../src/ca/vault/health.ts';
import { createCa } from '../../../src/pki/ca.ts';
import { subjectAltName } from '../../../src/pki/extension-builder.ts';
import { type CertificateShape, caExtensions } from '../../pki/certificates.ts';
import type { Running } from '../../setup/process.ts';
import { startNewVault } from '../../setup/vault.ts';
import { client, file, health, homeCa, homeCaFile, makeKeyPair } from './connections.ts';
import { describeVault, vaultBinary } from './under-test.ts';

const DAY = 86_400_000;
const now = Date.now();
const extensions = [subjectAltName(['vault.home'], ['127.0.0.1'])];
const CERTIFICATES = {
  good: { issuer: homeCa, extensions },
  expired: { issuer: homeCa, extensions, notAfter: now - 1000 },
  early: { issuer: homeCa, extensions, notBefore: now + 5 * DAY },
  named: { issuer: homeCa, extensions: [subjectAltName(['vault.example.org'], [])] },
  'as a CA': { extensions: caExtensions() },
  'as a server': { extensions },
} satisfies Record<string, Partial<CertificateShape>>;
type Listener = keyof typeof CERTIFICATES | 'plain';

describeVault('TLS to Vault', () => {
  let server: Running;
  let at: Record<Listener, string>;
  beforeAll(async () => {
    const names = [...Object.keys(CERTIFICATES), 'plain'];
    const pairs = await Promise.all(Object.values(CERTIFICATES).map(makeKeyPair));
    const started = await startNewVault(vaultBinary ?? '', [...pairs, undefined]);
    server = started.server;
    at = Object.fromEntries(names.map((name, index) => [name, started.addresses[index]])) as typeof at;
  });
  afterAll(() => void server?.child.kill());

  it('accepts the CA file of the profile', async () => {
    await expect(readHealth(client({ address: at.good, caFile: homeCaFile }))).rejects.toMatchObject({
      kind: 'uninitialised',
    });
  });

  it('reports issuer and fingerprint of an unknown CA', async () => {
    await expect(health(client({ address: at.good }))).rejects.toMatchObject({
      kind: 'tls-unknown-ca',
      why: expect.stringMatching(/signed by "Home CA".*SHA256:([0-9A-F]{2}:){31}[0-9A-F]{2}/),
      next: expect.arrayContaining([expect.stringContaining('ca.vault.caFile')]),
    });
  });

  it('verifies certificates despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    // Node warns of it; here it is what is looked at.
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    await expect(health(client({ address: at.good })).finally(() => vi.unstubAllEnvs())).rejects.toMatchObject({
      kind: 'tls-unknown-ca',
    });
  });

  it.each(['as a CA', 'as a server'] as const)('reports a self-signed certificate, %s', async (name) => {
    await expect(health(client({ address: at[name] }))).rejects.toMatchObject({
      kind: 'tls-unknown-ca',
      why: expect.stringContaining('It is self-signed'),
    });
  });

  it('reports a certificate from another CA than the profile’s', async () => {
    const other = await createCa({ commonName: 'Other CA', keyAlgorithm: 'ecdsa-p256', validityDays: 10, now });
    const caFile = await file('other.pem', other.certificatePem);
    await expect(health(client({ address: at.good, caFile }))).rejects.toMatchObject({
      kind: 'tls-unknown-ca',
      message: expect.stringContaining(caFile),
    });
  });

  it.each([
    ['expired', { kind: 'tls-expired' }],
    ['early', { kind: 'tls-not-yet-valid' }],
    [
      'named',
      {
        kind: 'tls-name',
        message: expect.stringContaining('is not valid for 127.0.0.1'),
        why: expect.stringContaining('vault.example.org'),
      },
    ],
  ] as const)('reports expired, future and wrongly named certificates: %s', async (name, error) => {
    await expect(health(client({ address: at[name], caFile: homeCaFile }))).rejects.toMatchObject(error);
  });

  it('reports http and https mixed up', async () => {
    await expect(health(client({ address: at.plain.replace('http:', 'https:') }))).rejects.toMatchObject({
      kind: 'plain-http',
    });
    await expect(health(client({ address: at.good.replace('https:', 'http:') }))).rejects.toMatchObject({
      kind: 'https-only',
      next: expect.arrayContaining([expect.stringContaining(at.good)]),
    });
  });
});

describe('ca.vault.caFile', () => {
  const at = async (path: string) => health(client({ address: 'https://127.0.0.1:1', caFile: path }));
  it.each<[string, () => Promise<string>, RegExp]>([
    ['is a device', async () => '/dev/zero', /not a regular file/],
    [
      'is a key',
      () => file('key.pem', homeCa.key.export({ type: 'pkcs8', format: 'pem' })),
      /private key, not a certificate/,
    ],
  ])('is refused when it %s', async (_what, make, why) => {
    await expect(at(await make())).rejects.toMatchObject({
      kind: 'ca-file',
      code: 'bad-input',
      why: expect.stringMatching(why),
    });
  });
});
