/** The copies that a pack takes of the certificate files which a profile names. */
import { writeFileSync } from 'node:fs';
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

function createHome(files: Record<string, string> = {}): string {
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
