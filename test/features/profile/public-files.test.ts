/** The copies that a pack takes of the certificate files which a profile names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { addPublicFiles, withPublicCopies } from '../../../src/features/profile/public-files.ts';
import { exportPrivateKey } from '../../../src/pki/keys.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { caExtensions, makeCertificate } from '../../pki/certificates.ts';
import { Home } from '../../support/home.ts';

const { pem, key } = await makeCertificate({ name: 'Root', extensions: caExtensions() });
const withKey = pem + exportPrivateKey(key);
const COPY = 'profile-files/ca.pem';
const RECORDED = { 'ca.pem': Buffer.from('recorded') };

const withCa = (existing: object) =>
  profileOf({ ca: { source: 'existing', existing: { certFile: '~/ca.pem', ...existing } } });

function createHome(files: Record<string, string | Buffer> = {}): string {
  const { path } = new Home();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text);
  return path;
}

describe('an export', () => {
  const pack = (existing: object, home: string, files = {}) =>
    addPublicFiles({ profile: withCa(existing), files }, { folder: home, home });

  it.each([
    ['a certificate file', {}, pem, pem, undefined],
    ['only the certificate of a file that also has a key', { keyFile: '~/key.pem' }, withKey, pem, '~/key.pem'],
    ['nothing of the file with which the CA signs', {}, withKey, '', '~/ca.pem'],
    [
      'nothing for a CA on a host',
      { host: 'pi1', certFile: '/ca.pem', keyFile: '/key.pem' },
      pem,
      undefined,
      '/key.pem',
    ],
  ])('copies %s', async (_title, existing, content, copy, keyFile) => {
    const packed = await pack(existing, createHome({ 'ca.pem': content }));
    expect([packed.files[COPY]?.toString(), packed.keyFile, packed.unread]).toEqual([copy, keyFile, []]);
  });

  it('names a PKCS#12 file as the one with the CA’s key', async () => {
    const samples = readFileSync(new URL('../../pki/pkcs12-files.txt', import.meta.url), 'utf8');
    const [, base64 = ''] = /^AES-256.*\| (.*)/m.exec(samples) ?? [];
    const packed = await pack({ certFile: '~/ca.p12' }, createHome({ 'ca.p12': Buffer.from(base64, 'base64') }));
    expect([packed.files[COPY]?.length, packed.keyFile, packed.unread]).toEqual([0, '~/ca.p12', []]);
  });

  it.each([
    ['copies Vault’s CA file', { 'vault.pem': withKey }, {}, pem, []],
    ['reports Vault’s CA file if it is gone', {}, {}, undefined, ['~/vault.pem']],
    ['needs no copy of Vault’s CA if the state has it', {}, { 'vault-ca.pem': Buffer.from(pem) }, undefined, []],
  ])('%s', async (_title, present, files, copy, unread) => {
    const roles = { server: 'etcd', peer: 'etcd', client: 'etcd' };
    const vault = { address: 'https://vault.example', caFile: '~/vault.pem', roles };
    const profile = profileOf({ ca: { source: 'vault', vault } });
    const home = createHome(present);
    const packed = await addPublicFiles({ profile, files }, { folder: home, home });
    expect([packed.files['profile-files/vault-ca.pem']?.toString(), packed.unread]).toEqual([copy, unread]);
  });

  it('does not take a key in the chain file for the CA’s', async () => {
    const packed = await pack({ chainFile: '~/chain.pem' }, createHome({ 'ca.pem': pem, 'chain.pem': withKey }));
    expect([packed.files['profile-files/ca-chain.pem']?.toString(), packed.keyFile]).toEqual([pem, undefined]);
  });

  it.each([
    ['the state has the same CA', {}, RECORDED, []],
    ['the state has an intermediate', { keyFile: '~/key.pem', intermediate: true }, RECORDED, ['~/ca.pem']],
    ['the CA is being rotated', {}, { ...RECORDED, 'rotation.json': Buffer.of() }, ['~/ca.pem']],
  ])('knows whether it lacks a file that is gone if %s', async (_title, existing, files, unread) => {
    expect((await pack(existing, createHome(), files)).unread).toEqual(unread);
  });
});

describe('an import', () => {
  it.each([
    ['a file that this computer lacks', '~/ca.pem', {}, pem, ['~/ca.pem']],
    ['no file that this computer has', '~/ca.pem', { 'ca.pem': pem }, pem, []],
    ['no file that held the CA’s key', '~/ca.pem', {}, '', []],
    ['no PKCS#12 file', '~/ca.p12', {}, pem, []],
  ])('replaces %s', (_title, certFile, present, copy, expected) => {
    const pack = { profile: withCa({ certFile }), files: { [COPY]: Buffer.from(copy) } };
    const { files, replaced } = withPublicCopies(pack, createHome(present));
    expect([replaced, Object.keys(files).length]).toEqual([expected, expected.length]);
  });
});
