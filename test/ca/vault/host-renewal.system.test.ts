/** The script by which a host renews its certificates, run under each shell of this machine. */
import { chmod, lstat, mkdir, mkdtemp, readdir, readFile, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { renderHostRenewal } from '../../../src/ca/vault/host-renewal.ts';
import { RENEWAL } from '../../../src/etcd/host-timers.ts';
import { FIXED_PATH } from '../../../src/hosts/scripts/path.ts';
import { createCa } from '../../../src/pki/ca.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { subjectAltName } from '../../../src/pki/extension-builder.ts';
import { readPublicKey } from '../../../src/pki/private-key.ts';
import type { IssuedLeaf } from '../../../src/pki/types.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { shells } from '../../hosts/shells.ts';
import { must, run } from '../../setup/process.ts';
import { homeCa, homeCaFile, makeKeyPair } from './connections.ts';
import { GuideVault, VAULT_PASSWORDS } from './guide.ts';
import { type Interceptor, signInstead } from './proxy.ts';
import { post, type SetUpStep } from './set-up.ts';
import { describeVault, openSource, policyStep } from './under-test.ts';

const DAY = 86_400_000;
const PASSWORD = VAULT_PASSWORDS['etcd-pi1'];
const NAMES = ['server', 'peer', 'client'];

const vault = new GuideVault({
  tls: await makeKeyPair({ issuer: homeCa, extensions: [subjectAltName([], ['127.0.0.1'])] }),
});
let profile: Profile;
let old: IssuedLeaf[];
let trusted: string;
const folder = await mkdtemp(join(tmpdir(), 'host-renewal-'));
/** The host's folders. */
const at = (...parts: string[]) => join(folder, 'host', ...parts);
const asked = () => vault.vault.proxy.passed.map(({ path }) => path);

beforeAll(async () => {
  profile = vault.perHost({ caFile: homeCaFile, renewOnHosts: true });
  const role = (body: Record<string, string>): SetUpStep => ({ method: 'PATCH', path: 'int/roles/pi1', body });
  // Two thirds of their life are over.
  await vault.vault.steps([role({ not_before_duration: '240h', max_ttl: '96h' })]);
  const { source, close } = await openSource(profile, { byVariable: { ETCD_WIZARD_VAULT_PI1_PASSWORD: PASSWORD } });
  const leaves = listLeafSpecs(profile).filter(({ host }) => host === 'pi1');
  trusted = (await source.inspect(leaves)).anchors.client ?? '';
  old = await (await source.open()).issue(leaves);
  expect(await source.getHostLogin?.('pi1')).toBe(JSON.stringify({ password: PASSWORD }));
  await close();
  await vault.vault.steps([
    role({ not_before_duration: '30s', max_ttl: '720h' }),
    policyStep('etcd-pi1', 'int', ['pi1', 'by-request', 'ended']),
    post('int/roles/by-request', { allow_any_name: true, key_type: 'any', use_csr_sans: false }),
    post('int/roles/ended', {
      allow_any_name: true,
      key_type: 'any',
      not_before_duration: '240h',
      not_after: new Date(Date.now() - DAY).toISOString(),
    }),
  ]);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

beforeEach(() => {
  vault.vault.proxy.passed.length = 0;
});

/** As a replay leaves a host. */
async function setUpHost(certificates: readonly IssuedLeaf[], password = PASSWORD): Promise<void> {
  await rm(at(), { recursive: true, force: true });
  for (const each of ['run', 'renewal', 'ssl/.versions/1']) await mkdir(at(each), { recursive: true });
  const files = Object.fromEntries([
    ['ca', trusted],
    ...certificates.flatMap(({ spec, certificatePem, keyPem }) => {
      const name = spec.id.slice('pi1/'.length);
      return [
        [name, certificatePem],
        [`${name}-key`, keyPem],
      ];
    }),
  ]);
  await symlink('.versions/1', at('ssl/.current'));
  for (const [name, text] of Object.entries(files)) {
    await writeFile(at(`ssl/.versions/1/${name}.pem`), text as string, { mode: 0o400 });
    await symlink(`.current/${name}.pem`, at(`ssl/${name}.pem`));
  }
  const { vault: settings } = profile.ca;
  if (settings === undefined) throw new Error('no vault');
  const caPem = await readFile(settings.caFile ?? '', 'utf8');
  const host = renderHostRenewal({ profile, vault: settings, host: 'pi1', init: 'systemd', isAlpine: false, caPem });
  for (const { path, text, mode } of host.files) {
    if (!path.startsWith(RENEWAL.folder)) continue;
    const here = text
      .replace(FIXED_PATH, '')
      .replaceAll(RENEWAL.folder, at('renewal'))
      .replaceAll('/etc/etcd/ssl', at('ssl'))
      .replaceAll(/\/run\/etcd/g, at('run/etcd'));
    await writeFile(at('renewal', path.slice(RENEWAL.folder.length)), here);
    await chmod(at('renewal', path.slice(RENEWAL.folder.length)), mode);
  }
  await writeFile(at('renewal/login'), JSON.stringify({ password }), { mode: 0o600 });
}
const renew = (args: string[] = [], environment: Record<string, string> = {}) =>
  run('sh', [at('renewal/renew.sh'), ...args], { env: { PATH: process.env.PATH ?? '', ...environment } });
const readPair = async (name: string) => ({
  info: inspectCertificate(await readFile(at(`ssl/${name}.pem`), 'utf8')),
  publicKey: readPublicKey(await readFile(at(`ssl/${name}-key.pem`), 'utf8')),
});
const last = () => readFile(at('renewal/last'), 'utf8');

describeVault.each(shells())('a host with $name', ({ name, use }) => {
  let undo: () => void;
  beforeAll(async () => {
    const openssl = (await run('sh', ['-c', 'command -v openssl'])).stdout.trim();
    undo = use();
    // Not part of busybox; Alpine has it beside it.
    if (name === 'busybox') await symlink(openssl, join(process.env.PATH ?? '', 'openssl'));
  });
  afterAll(() => undo());
  it('renews all pairs when one is due, and keeps names, owner and mode', async () => {
    await setUpHost(old);
    const result = await renew();
    expect(result, result.stderr).toMatchObject({ code: 0 });
    expect(await last()).toMatch(/^ok \d+ The certificates of this host were renewed\.\n$/);
    for (const [index, each] of NAMES.entries()) {
      const { info, publicKey } = await readPair(each);
      const before = inspectCertificate(old[index]?.certificatePem ?? '');
      expect(info.publicKey).toBe(publicKey);
      expect(publicKey).not.toBe(before.publicKey);
      expect(info).toMatchObject({ commonName: before.commonName, dnsNames: before.dnsNames });
      expect(info.ipAddresses).toEqual(before.ipAddresses);
      // The role's limit.
      expect(Math.round((info.notAfter - Date.now()) / DAY)).toBe(30);
      expect((await lstat(at(`ssl/.current/${each}-key.pem`))).mode & 0o777).toBe(0o400);
    }
    expect(await readFile(at('ssl/ca.pem'), 'utf8')).toBe(trusted);
    expect(await readdir(at('run'))).toEqual([]);
    expect(JSON.stringify(vault.vault.proxy.passed)).not.toContain('PRIVATE KEY');
    // Renewed ones are not due, so nobody is asked.
    vault.vault.proxy.passed.length = 0;
    expect(await renew()).toMatchObject({ code: 0, stderr: '' });
    expect(asked()).toEqual([]);
  });

  it('waits while etcd-wizard works on the host, and can try its login', async () => {
    await setUpHost(old);
    await writeFile(at('run/etcd-wizard.lock'), '');
    expect(await renew()).toMatchObject({ code: 0 });
    expect(asked()).toEqual([]);
    expect(await renew(['check'])).toMatchObject({ code: 0 });
    expect(asked()).toEqual(['auth/up/login/etcd-pi1', 'auth/token/revoke-self']);
    expect(await last()).toMatch(/^ok \d+ This host can log in to Vault\.\n$/);
  });

  it('no longer reports a failure once etcd-wizard has renewed them and the login works', async () => {
    await setUpHost(old);
    expect(await renew()).toMatchObject({ code: 0 });
    await writeFile(at('renewal/last'), 'failed 1 Vault at vault.home:8200 does not answer: \n');
    expect((await vault.vault.whileSealed(renew)).code).toBe(1);
    expect(await last()).toMatch(/^failed \d+ .*sealed/);
    const { publicKey } = await readPair('server');
    expect(await renew()).toMatchObject({ code: 0 });
    expect(await last()).toMatch(/^ok /);
    // A result that a power cut has emptied is replaced in the same way.
    await writeFile(at('renewal/last'), '');
    expect(await renew()).toMatchObject({ code: 0 });
    expect(await last()).toMatch(/^ok /);
    expect((await readPair('server')).publicKey).toBe(publicKey);
  });
});

describeVault('a host that renews its certificates', () => {
  it.each<[string, Interceptor | undefined, string, RegExp]>([
    ['its login is refused', undefined, 'wrong', /^failed \d+ Vault refuses the login of this host \(400\): /],
    [
      'Vault is sealed',
      (_request, pass) => vault.vault.whileSealed(pass),
      PASSWORD,
      /refuses the login of this host \(503\): "Vault is sealed"/,
    ],
    [
      'a name is missing',
      signInstead('sign/by-request', (body) => ({ ...body, alt_names: 'etcd.az1.home' })),
      PASSWORD,
      /localhost is not in the new certificate server/,
    ],
    [
      'etcd would refuse the certificate',
      signInstead('sign/ended', ({ ttl: _, ...body }) => body),
      PASSWORD,
      /expired/,
    ],
  ])('keeps the old pairs when %s', async (_, intercept, password, reason) => {
    await setUpHost(old, password);
    vault.vault.proxy.intercept = intercept;
    expect((await renew()).code).toBe(1);
    expect(await last()).toMatch(reason);
    expect(await readlink(at('ssl/.current'))).toBe('.versions/1');
    for (const [index, each] of NAMES.entries())
      expect((await readPair(each)).info.fingerprint).toBe(
        inspectCertificate(old[index]?.certificatePem ?? '').fingerprint,
      );
    expect(await readdir(at('run'))).toEqual([]);
    // Its token would sign for 20 minutes more.
    const isLoggedIn = asked().some((path) => path.includes('/sign/'));
    expect(asked().at(-1) === 'auth/token/revoke-self').toBe(isLoggedIn);
  });

  it('keeps the old pairs when Vault signs with a CA that only the system trusts', async () => {
    await setUpHost(old);
    const now = Date.now();
    const other = await createCa({ commonName: 'Other CA', keyAlgorithm: 'ecdsa-p256', validityDays: 100, now });
    await writeFile(at('ssl/.versions/1/ca.pem'), other.certificatePem);
    await mkdir(at('system'));
    await writeFile(at('system/ca.pem'), trusted);
    await must('openssl', ['rehash', at('system')]);
    expect((await renew([], { SSL_CERT_DIR: at('system') })).code).toBe(1);
    expect(await last()).toMatch(/^failed \d+ etcd would refuse the new certificate server: /);
    expect(await readlink(at('ssl/.current'))).toBe('.versions/1');
  });
});
