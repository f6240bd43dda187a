/** How the key of an intermediate CA is protected, on a fake cluster. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listSecrets } from '../../../src/features/certs/theft/secrets.ts';
import { decryptKey, encryptKey, isEncryptedKey } from '../../../src/pki/private-key.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { caExtensions, DAY, makeCertificate } from '../../pki/certificates.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant, variants } from '../../support/variants.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const existing = {
  certFile: join(cluster.path, 'root.pem'),
  keyFile: join(cluster.path, 'root.key'),
  intermediate: true,
};
const ca = { source: 'existing', peers: 'same', existing };
const REPLAY = 'replay lab --accept-new-host-keys';
const PARENT = 'passphrase of the home root';
const OWN = 'several other words here';
const WARNING = 'trusted wherever your root CA is';
const env = { ETCD_WIZARD_CA_PASSPHRASE: PARENT };

async function expectEncrypted(file: string, passphrase: string): Promise<string> {
  const key = await readFile(join(cluster.state.folder, file), 'utf8');
  expect(isEncryptedKey(key)).toBe(true);
  const opened = decryptKey(key, passphrase);
  expect(opened).toContain('BEGIN PRIVATE KEY');
  return opened;
}

async function createRoot(passphrase?: string): Promise<void> {
  const life = { notBefore: Date.now() - DAY, notAfter: Date.now() + 9000 * DAY };
  const { pem, key } = await makeCertificate({ name: 'Home Root', extensions: caExtensions(), ...life });
  const encryption = passphrase === undefined ? {} : { cipher: 'aes-256-cbc', passphrase };
  await writeFile(existing.certFile, pem);
  await writeFile(existing.keyFile, key.export({ type: 'pkcs8', format: 'pem', ...encryption }), { mode: 0o600 });
  await cluster.configure(JSON.stringify({ ca }));
}

it.each([
  ...variants(['typed once, after a wrong one', REPLAY, typing('mistyped', PARENT, 'y')]),
  ['from the environment', `${REPLAY} --yes`, { env }],
])('gets the parent’s passphrase, %s', async (_, command, options) => {
  await createRoot(PARENT);
  await cluster.expectRun(command, 0, WARNING, options);
  await expectEncrypted('ca-key.pem', PARENT);
  expect(await cluster.expectRun('plan lab --json', 0, [])).not.toContain('intermediate-key');
  await cluster.expectRun('certs renew lab --all --yes', 0, [], { env });
});

variant('gets another passphrase with --encrypt-ca', async () => {
  await createRoot(PARENT);
  await cluster.expectRun(`${REPLAY} --encrypt-ca`, 0, [], typing(OWN, OWN, 'mistyped', PARENT, 'y'));
  await expectEncrypted('ca-key.pem', OWN);
});

it('has no passphrase under a parent without one', async () => {
  await createRoot();
  await cluster.expectRun(`${REPLAY} --yes`, 0, WARNING, { env });
  expect(await cluster.state.cas.key('client')).toContain('BEGIN PRIVATE KEY');
});

variant('gets the parent’s new passphrase in a rotation', async () => {
  await createRoot();
  await cluster.expectRun(`${REPLAY} --yes`, 0, WARNING, { env });
  const oldKey = (await cluster.state.cas.key('client')) ?? '';
  expect(isEncryptedKey(oldKey)).toBe(false);
  await writeFile(existing.keyFile, encryptKey(await readFile(existing.keyFile, 'utf8'), PARENT));
  await cluster.expectRun('certs rotate-ca lab --yes --json', 0, '"intermediate-key"', { env });
  await expectEncrypted('next-ca-key.pem', PARENT);
  await cluster.expectRun('certs rotate-ca lab --all-phases --yes', 0, [], { env });
  const folders = await readdir(join(cluster.state.folder, 'former-ca'));
  expect(folders).toHaveLength(1);
  const keptKey = await expectEncrypted(`former-ca/${folders[0]}/ca-key.pem`, PARENT);
  expect(keptKey).toBe(oldKey);
});

it.each([
  ['computer', ca, true],
  ['kit', ca, true],
  ['host', ca, false],
  ['computer', { source: 'self-signed' }, false],
] as const)('lists it after a theft only if the thief has it: %s (%#)', (stolen, section, isListed) => {
  expect(
    listSecrets(profileOf({ ca: section }), stolen, 'lab')
      .join()
      .includes(WARNING),
  ).toBe(isListed);
});

variant('says how to give an installed timer the passphrase that a rotation brings', async () => {
  await createRoot();
  await cluster.expectRun(`${REPLAY} --yes`, 0, []);
  const bin = join(cluster.path, 'bin');
  const table = join(cluster.path, 'table');
  await mkdir(bin, { recursive: true });
  await writeFile(table, '');
  await writeFile(join(bin, 'systemctl'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  await writeFile(join(bin, 'crontab'), `#!/bin/sh\nif [ "$1" = -l ]; then cat ${table}; else cat >${table}; fi\n`, {
    mode: 0o755,
  });
  const PATH = `${bin}:${process.env.PATH}`;
  const textfile = join(cluster.path, 'etcd.prom');
  const vaultFile = join(cluster.path, 'vault.env');
  await writeFile(vaultFile, 'VAULT_TOKEN=unused-token\n', { mode: 0o600 });
  const timer = `certs renew lab --timer --vault-credentials ${vaultFile} --textfile ${textfile}`;
  await cluster.expectRun(`${timer} --yes`, 0, [], { env: { PATH } });
  await writeFile(existing.keyFile, encryptKey(await readFile(existing.keyFile, 'utf8'), PARENT));
  const step = `${timer} --ca-passphrase-file`;
  const printed = step.replaceAll(cluster.path, '~');
  await cluster.expectRun('certs rotate-ca lab --all-phases --yes', 0, printed, { env: { ...env, PATH } });
  await writeFile(join(cluster.path, 'passphrase'), PARENT, { mode: 0o600 });
  await cluster.expectRun(`${step} passphrase --yes`, 0, [], { env: { PATH } });
});
