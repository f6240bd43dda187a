/** An existing CA in files, without openssl: what is said of it, how often it asks, what it signs. */
import type { KeyObject } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { type Extension, extendedKeyUsage } from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { createFolder } from '../../create-folder.ts';
import {
  type CertificateShape,
  caExtensions,
  DAY,
  makeCertificate,
  type TestCertificate,
} from '../../pki/certificates.ts';
import { examined, severe } from './existing-support.ts';

const folder = createFolder();
const write = (name: string, content: string): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};
const NOW = Date.now();
const ca = (name: string, more: Partial<CertificateShape> = {}) =>
  makeCertificate({ name, extensions: caExtensions(), notBefore: NOW - DAY, notAfter: NOW + 4000 * DAY, ...more });
const pemOf = (key: KeyObject, passphrase?: string) =>
  String(
    key.export({
      type: 'pkcs8',
      format: 'pem',
      ...(passphrase !== undefined && { cipher: 'aes-256-cbc', passphrase }),
    }),
  );
const save = (name: string, { pem, key }: TestCertificate, passphrase?: string) => ({
  certFile: write(`${name}.crt`, pem),
  keyFile: write(`${name}.key`, pemOf(key, passphrase)),
});

const home = await ca('home');
const HOME = save('home', home);
const PASSPHRASE = 'Quitte-7-Kiesel';

describe('an existing CA', () => {
  const signs: [string, Extension[]][] = [
    ['as etcd needs it', caExtensions()],
    ['with both usages', [...caExtensions(), extendedKeyUsage(OID.serverAuth, OID.clientAuth)]],
    ['with path length 0', caExtensions(0)],
  ];
  it.each(signs)('gives no finding %s', async (title, extensions) => {
    const { facts, source, profile } = await examined({ existing: save(title, await ca('good', { extensions })) });
    expect(facts).toMatchObject({ findings: [], signs: 'now', cappedDays: {}, name: 'good' });
    expect(facts.checks).toHaveLength(3);
    const leaves = await (await source.open()).issue(listLeafSpecs(profile));
    expect(new Set(leaves.map(({ certificatePem }) => inspectCertificate(certificatePem).issuer))).toEqual(
      new Set(['CN=good']),
    );
  });

  it('limits certificates to its own end', async () => {
    const { facts, profile } = await examined({
      existing: save('soon', await ca('soon', { notAfter: NOW + 40 * DAY - 60_000 })),
    });
    expect(Object.keys(facts.cappedDays)).toEqual(listLeafSpecs(profile).map(({ id }) => id));
    expect(new Set(Object.values(facts.cappedDays))).toEqual(new Set([39]));
  });

  it('without its key only writes requests', async () => {
    const { facts, source } = await examined({ existing: { certFile: HOME.certFile } });
    expect(facts).toMatchObject({ findings: [], signs: 'requests' });
    expect(facts.checks.join()).not.toContain('test certificates');
    await expect(source.open()).rejects.toMatchObject({ code: 'pki', message: expect.stringContaining('external CA') });
  });

  it('that was renewed with its key stays trusted as it was', async () => {
    const first = await examined({ existing: HOME });
    await first.state.saveCa('client', { certificatePem: home.pem });
    const longer = await ca('home', { sameKeyAs: home, notAfter: NOW + 5000 * DAY });
    const inBoth = longer.pem + home.pem;
    const renewed = save('renewed', longer);
    const { facts } = await examined({ existing: renewed, state: first.state });
    expect(severe(facts.findings)).toEqual(['note ca-renewed']);
    expect(facts.findings[0]?.remedy.at(-1)).toBe('etcd-wizard certs rotate-ca homelab');
    expect(facts.anchors.client).toBe(home.pem);
    const both = { ...HOME, certFile: write('home-twice.pem', inBoth) };
    expect((await examined({ existing: both, state: first.state })).facts.anchors.client).toBe(home.pem);
    const stranger = await examined({ existing: save('namesake', await ca('home')), state: first.state });
    expect(severe(stranger.facts.findings)).toEqual([]);
  });
});

it('a CA whose files are missing signs in the way that the profile says', async () => {
  const certFile = join(folder, 'nowhere');
  expect((await examined({ existing: { certFile } })).facts.signs).toBe('requests');
  expect((await examined({ existing: { certFile, keyFile: certFile } })).facts.signs).toBe('now');
});

it('an intermediate needs the files of the CA above it only until it exists', async () => {
  const existing = { certFile: join(folder, 'nowhere'), keyFile: join(folder, 'nowhere'), intermediate: true };
  const first = await examined({ existing });
  expect(severe(first.facts.findings)).toEqual(['stop ca-file-missing']);
  await first.state.saveCa('client', { certificatePem: (await ca('own', { notAfter: NOW + 40 * DAY })).pem });
  const { facts } = await examined({ existing, state: first.state, ca: { peers: 'same' } });
  expect(facts).toMatchObject({ findings: [], signs: 'now', name: 'homelab’s own CA' });
  const separate = { existing, state: first.state, ca: { peers: 'separate' } };
  expect(severe((await examined(separate)).facts.findings), 'the one for peers').toEqual(['stop ca-file-missing']);
});

describe('an encrypted key', () => {
  const locked = save('locked', home, PASSPHRASE);
  const WRONG = ['Distel-1', 'Distel-2', 'Distel-3'];

  it('opens with the third passphrase, and asks no more in that run', async () => {
    const { facts, asked, source } = await examined({
      existing: locked,
      answers: ['Distel-1', 'Distel-2', PASSPHRASE],
    });
    await source.open();
    expect(severe(facts.findings)).toEqual([]);
    expect(asked.map(({ retry }) => retry)).toEqual([false, true, true]);
    expect(asked[0]?.prompt).toBe(`Passphrase for ${locked.keyFile}`);
  });

  it('is refused after three wrong ones, none of which is in the finding', async () => {
    const { facts, asked } = await examined({ existing: locked, answers: [...WRONG, PASSPHRASE] });
    expect(severe(facts.findings)).toEqual(['stop ca-passphrase']);
    expect(asked).toHaveLength(3);
    expect(facts.findings[0]?.remedy.at(-1)).toBe(`openssl pkey -in ${locked.keyFile} -noout`);
    expect(JSON.stringify(facts)).not.toMatch(/Distel|Kiesel/);
  });
});
