/** What the wizard learns of a CA from its file. Files that openssl writes are in wizard-services.system.test.ts. */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { parseCertificates } from '../../src/pki/certificate.ts';
import { exportPrivateKey } from '../../src/pki/keys.ts';
import { findCaInFacts, inspectCaFile } from '../../src/runner/find-ca.ts';
import { createFolder } from '../create-folder.ts';
import { caExtensions, makeCertificate } from '../pki/certificates.ts';

const folder = createFolder();
const root = await makeCertificate({ name: 'Root', extensions: caExtensions() });
const issuing = await makeCertificate({ name: 'Issuing', issuer: root, extensions: caExtensions(0) });
const leaf = await makeCertificate({ name: 'leaf', issuer: root });
const ROOT = { name: 'Root', selfSigned: true, mayHaveBelow: true };
const ISSUING = { name: 'Issuing', selfSigned: false, mayHaveBelow: false };

function inspect(content: string | Buffer, beside: string[] = [], caPassphrase?: string) {
  const home = mkdtempSync(join(folder, 'home-'));
  writeFileSync(join(home, 'my.crt'), content);
  for (const name of beside) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), '');
  }
  return inspectCaFile({ environment: { HOME: home }, secrets: { caPassphrase } }, '~/my.crt');
}

it('takes the first of the usual places for the key', async () => {
  const places = ['my.key', 'my-key.pem', 'my.key.pem', 'ca.key', 'ca-key.pem', 'private/ca.key', 'private/cakey.pem'];
  for (const [index, place] of places.entries())
    expect(await inspect(root.pem, places.slice(index))).toEqual({ ...ROOT, keyFile: `~/${place}` });
  expect(await inspect(root.pem + exportPrivateKey(root.key), places)).toEqual({ ...ROOT, keyFile: '~/my.crt' });
});

it('finds the key of step-ca in the folder next to that of the certificate', async () => {
  const home = mkdtempSync(join(folder, 'home-'));
  for (const name of ['certs', 'secrets']) mkdirSync(join(home, name));
  writeFileSync(join(home, 'certs/root_ca.crt'), root.pem);
  writeFileSync(join(home, 'secrets/root_ca_key'), '');
  const found = await inspectCaFile({ environment: { HOME: home } }, '~/certs/root_ca.crt');
  expect(found).toMatchObject({ keyFile: '~/secrets/root_ca_key' });
});

it.each([
  ['a root', root.pem, ROOT],
  ['the lowest CA of a chain', root.pem + issuing.pem, ISSUING],
  ['a certificate that is no CA', leaf.pem, { ...ISSUING, name: 'leaf', isLeaf: true }],
  ['nothing of a text', 'hello', undefined],
  ['nothing of a damaged certificate', root.pem.replace(/\n.{8}/, '\nAAAAAAAA'), undefined],
])('describes %s', async (_, content, expected) => {
  expect(await inspect(content)).toStrictEqual(expected);
});

it('looks into a PKCS#12 file if it has no password, or its password is known', async () => {
  const files = readFileSync(new URL('../pki/pkcs12-files.txt', import.meta.url), 'utf8').split('\n');
  const read = (name: string) =>
    Buffer.from(files.find((line) => line.startsWith(name))?.split('| ')[2] ?? '', 'base64');
  const unknown = { ...ROOT, name: 'a password-protected PKCS#12 file', keyFile: '~/my.crt', isLocked: true };
  expect(await inspect(read('AES-256'))).toEqual(unknown);
  expect(await inspect(read('AES-256'), [], 'another')).toEqual(unknown);
  const opened = await inspect(read('AES-256'), [], 'grüne-Wiese');
  expect(opened).toMatchInlineSnapshot(`
    {
      "keyFile": "~/my.crt",
      "mayHaveBelow": true,
      "name": "ed",
      "selfSigned": true,
    }
  `);
  expect(await inspect(read('an empty password'))).toEqual(opened);
});

it('finds the CA of kubeadm on a host, with its key if that is there', async () => {
  const [certFile, keyFile] = ['/etc/kubernetes/pki/etcd/ca.crt', '/etc/kubernetes/pki/etcd/ca.key'];
  const find = (content: string, more = {}) =>
    findCaInFacts({ [certFile]: { content }, ...more } as unknown as HostFacts['files']);
  const found = { name: 'Root', fingerprint: parseCertificates(root.pem)[0]?.info.fingerprint, certFile };
  expect(await find(root.pem)).toStrictEqual(found);
  expect(await find(root.pem, { [keyFile]: {} })).toEqual({ ...found, keyFile });
  expect([await find(leaf.pem), await find('hello')]).toEqual([undefined, undefined]);
});
