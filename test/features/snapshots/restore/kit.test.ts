/** A kit and a blank host, under every CA source. The host, etcd and Vault are fakes. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import READ_FILES from '../../../../src/ca/existing/read-files.sh';
import { CHECKSUM_BYTES } from '../../../../src/etcd/snapshot-file.ts';
import { exportPrivateKey } from '../../../../src/pki/keys.ts';
import { encryptKey } from '../../../../src/pki/private-key.ts';
import { ProfileStore } from '../../../../src/profile/store.ts';
import { openCluster, sealCluster } from '../../../../src/state/pack.ts';
import type { StateFiles } from '../../../../src/state/packed-files.ts';
import { makeAuthority } from '../../../health/cluster.ts';
import { caExtensions, DAY, makeCertificate, NOW } from '../../../pki/certificates.ts';
import { operateInApp } from '../../../support/app.ts';
import { FakeCluster, START } from '../../../support/fake-cluster.ts';
import { VERSION } from '../../../support/fake-scripts.ts';
import { FakeVault } from '../../../support/fake-vault.ts';
import { type CommandOptions, typing } from '../../../support/home.ts';
import { variant, variants } from '../../../support/variants.ts';
import { PREPARED, signBy } from '../../../support/vault-replies.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const root = await makeCertificate({ name: 'Home', extensions: caExtensions(1), notAfter: Date.now() + 7000 * DAY });
const ca = { certificatePem: root.pem, keyPem: exportPrivateKey(root.key) };
const passphrase = 'a long passphrase for the kit';
const RESTORE = 'snapshot restore lab kit/lab.db';
const PACK = join(cluster.path, 'kit/lab.etcd-wizard');
const PROFILE = join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml');
const DIRECT = 'certFile: ~/ca/ca.pem, keyFile: ~/ca/key.pem';

async function write(folder: string, files: Record<string, string | Buffer>): Promise<void> {
  await mkdir(join(cluster.path, folder), { recursive: true });
  for (const [name, content] of Object.entries(files))
    await writeFile(join(cluster.path, folder, name), content, { mode: 0o600 });
}

async function build(section: string, options?: CommandOptions): Promise<void> {
  await cluster.configure(`ca: { dedicated: true, ${section} }`);
  await cluster.expectRun('replay lab --accept-new-host-keys --yes', 0, [], options);
}

async function buildExisting(fields = DIRECT, files = {}, options?: CommandOptions): Promise<void> {
  await write('ca', { 'ca.pem': ca.certificatePem, 'key.pem': ca.keyPem, ...files });
  await build(`source: existing, existing: { ${fields} }`, options);
}

/** @param lacks what the result names as not included */
async function saveKit(lacks: string): Promise<void> {
  await write('kit', { passphrase, 'lab.db': cluster.etcd.formatSnapshot() });
  await cluster.expectRun(
    `profile export lab ${PACK} --with-state --passphrase-file kit/passphrase`,
    0,
    `Not included: ${lacks}`,
  );
}

async function editPack(edit: (files: StateFiles) => void): Promise<void> {
  const pack = await openCluster(await readFile(PACK), passphrase);
  if (pack === undefined) throw new Error('The pack cannot be opened.');
  edit(pack.files);
  await writeFile(PACK, await sealCluster(pack, passphrase));
}

/** @param lost what is gone besides the profile and the state */
async function importKit(lost = ['ca']): Promise<void> {
  cluster.clear('.config', '.local/state/etcd-wizard/lab', ...lost);
  await cluster.expectRun(`profile import ${PACK} --passphrase-file kit/passphrase --yes`, 0, []);
}

async function loseAll(): Promise<void> {
  await importKit();
  await cluster.lose('pi1');
}

const readCa = async () => (await new ProfileStore(join(cluster.path, '.config/etcd-wizard')).load('lab')).profile.ca;

async function expectRestored(source: string): Promise<void> {
  expect(await readCa()).toMatchObject({ source });
  expect(await cluster.state.cas.rotation()).toBeUndefined();
  await cluster.expectRun('plan lab', 0, []);
}

/** Expects a stop that changes nothing, and runs the command that it offers. */
async function followOffer(): Promise<void> {
  const before = await readCa();
  const shown = await cluster.expectRun(`${RESTORE} --yes`, 1, [], typing('lab'));
  expect([cluster.lastChanges, await readCa()]).toEqual(['', before]);
  await cluster.expectRun(`${/etcd-wizard (.* --new-ca)$/m.exec(shown)?.[1]} --yes`, 0, 'certs export lab');
  await expectRestored('self-signed');
}

describe('a kit of a direct CA', () => {
  it('restores with a new CA, but not by --yes alone', async () => {
    await buildExisting();
    await saveKit('the CA’s private key (~/ca/key.pem)');
    await importKit();
    await cluster.expectRun('plan lab', 0, []);
    await cluster.lose('pi1');
    await cluster.expectRun(`${RESTORE} --new-ca --dry-run --json`, 2, '"kind":"rotate-ca"');
    await followOffer();
  });

  it('holds no key that shares the certificate’s file, and keeps the CA once that file is back', async () => {
    const both = { 'ca.pem': ca.certificatePem + ca.keyPem };
    await buildExisting('certFile: ~/ca/ca.pem', both);
    await saveKit('the CA’s private key (~/ca/ca.pem)');
    await loseAll();
    expect((await openCluster(await readFile(PACK), passphrase))?.files['profile-files/ca.pem']).toHaveLength(0);
    expect(await readCa()).not.toHaveProperty('existing.keyFile');
    expect(await readdir(cluster.path)).not.toContain('ca');
    await cluster.expectRun(RESTORE, 1, '--new-ca', typing(''));
    await write('ca', both);
    await cluster.expectRun(`${RESTORE} --yes`, 0, []);
    await expectRestored('existing');
  });

  variant('leaves the profile as it was, so that a copy of it from Git still has nothing to do', async () => {
    await buildExisting();
    const text = await readFile(PROFILE, 'utf8');
    await saveKit('');
    await importKit();
    expect(await readFile(PROFILE, 'utf8')).toBe(text);
    await write('git', { 'lab.yaml': text });
    await cluster.expectRun('plan git/lab.yaml', 0, []);
  });

  variant('signs with the packed certificate if only the key is back, but not for another path', async () => {
    await buildExisting();
    await saveKit('');
    await importKit();
    await write('ca', { 'key.pem': ca.keyPem });
    await cluster.expectRun('certs renew lab --all --yes', 0, []);
    await cluster.edit(/certFile: .*/, 'certFile: ~/ca/typo.pem');
    await cluster.expectRun('certs renew lab --all --yes --json', 1, 'ca-file-missing');
  });

  variant('follows files that arrive after the import, and never returns to the packed CA', async () => {
    await buildExisting();
    await saveKit('');
    await importKit();
    const next = await makeCertificate({ name: 'New', extensions: caExtensions(1), notAfter: Date.now() + 7000 * DAY });
    await write('ca', { 'ca.pem': next.pem, 'key.pem': exportPrivateKey(next.key) });
    await cluster.expectRun('certs rotate-ca lab --lost --yes', 0, []);
    cluster.clear('ca/ca.pem');
    await cluster.expectRun('certs renew lab --all --yes --json', 1, 'ca-file-missing');
  });

  it.each([['--stolen', 65], ...variants(['--lost', 0])])(
    'remembers whether a former CA may come back after %s',
    async (flag, code) => {
      await buildExisting();
      await cluster.expectRun(`certs rotate-ca lab ${flag} --to self-signed --yes`, flag === '--stolen' ? 4 : 0, []);
      await write('kit', { passphrase });
      await cluster.expectRun(`profile export lab ${PACK} --with-state --passphrase-file kit/passphrase`, 0, []);
      await importKit([]);
      await cluster.edit(/source: self-signed/, `source: existing\n  existing: { ${DIRECT} }`);
      await cluster.expectRun('certs rotate-ca lab --yes', code, []);
    },
  );

  it('leaves the user’s file alone, and writes only under its fixed names', async () => {
    await buildExisting();
    await saveKit('');
    await editPack((files) => {
      for (const name of ['other.pem', '../../../../../ca/ca.pem'])
        files[`profile-files/${name}`] = Buffer.from(ca.certificatePem);
    });
    await write('ca', { 'ca.pem': 'newer' });
    await importKit([]);
    expect(await readFile(join(cluster.path, 'ca/ca.pem'), 'utf8')).toBe('newer');
    expect(await readCa()).toMatchObject({ existing: { certFile: '~/ca/ca.pem' } });
    expect(await readdir(cluster.state.folder)).not.toContain('profile-files');
  });
});

describe('a restore with a new CA', () => {
  async function loseCaAndHost(): Promise<void> {
    await write('kit', { 'lab.db': cluster.etcd.formatSnapshot() });
    cluster.clear('ca');
    await cluster.lose('pi1');
  }

  it('is offered in the app, whose kit says what it lacks', async () => {
    await buildExisting();
    const { summary } = await operateInApp(cluster, { kind: 'recovery-kit', to: '~/kit', passphrase });
    expect(summary).toContain('Not included: the CA’s private key');
    await loseCaAndHost();
    const restore = { kind: 'restore', file: '~/kit/lab.db' } as const;
    expect(await operateInApp(cluster, restore, { accepts: true, typesName: false })).toHaveProperty('error');
    expect(await operateInApp(cluster, restore, { accepts: true })).toMatchObject({ outcome: 'healthy' });
    await expectRestored('self-signed');
  });

  variant('is offered if the hosts renew from Vault, and its caFile is gone', async () => {
    await buildExisting();
    await loseCaAndHost();
    const name = 'lab-{host}';
    const login = { auth: 'approle', roleId: name, roles: { server: name, peer: name, client: name } };
    const vault = { address: 'https://127.0.0.1:1', caFile: '~/ca/vault.pem', renewOnHosts: true, ...login };
    await cluster.configure(JSON.stringify({ ca: { source: 'vault', vault } }));
    await cluster.expectRun(`${RESTORE} --yes`, 65, '--new-ca');
    await cluster.expectRun(RESTORE, 0, [], typing('lab', 'y'));
    await expectRestored('self-signed');
  });

  variant('also takes a copy of a data directory', async () => {
    await buildExisting();
    const data = cluster.etcd.formatSnapshot();
    await write('card/member/snap', { db: data.subarray(0, -CHECKSUM_BYTES) });
    await write('card/member/wal', { '0000000000000000-0000000000000000.wal': 'log' });
    await loseCaAndHost();
    const { pi1 } = cluster.hosts;
    const { answer } = pi1;
    const status = JSON.stringify([{ Status: { header: { revision: 9 }, raftIndex: 9, version: VERSION } }]);
    pi1.answer = (request) =>
      request.script.includes('@status') ? { stderr: `@status ${status}\n`, stdout: data } : answer(request);
    await cluster.expectRun('snapshot restore lab card', 0, 'lab is healthy', typing('lab', 'y'));
  });

  variant('keeps that CA when it is resumed', async () => {
    await buildExisting();
    await loseCaAndHost();
    cluster.failures.set('pi1', START);
    await cluster.expectRun(RESTORE, 4, '--new-ca', typing('lab', 'y'));
    const created = await cluster.state.cas.key('client');
    await cluster.expectRun(`${RESTORE} --new-ca --yes`, 0, []);
    expect(await cluster.state.cas.key('client')).toBe(created);
    await expectRestored('self-signed');
  });

  variant('abandons a rotation to a CA that is gone', async () => {
    await build('source: self-signed');
    await write('ca', { 'ca.pem': ca.certificatePem, 'key.pem': ca.keyPem });
    await cluster.edit(/source: self-signed/, `source: existing\n  existing: { ${DIRECT} }`);
    await cluster.expectRun('certs rotate-ca lab --yes', 0, 'phase 1');
    await loseCaAndHost();
    await cluster.expectRun(`${RESTORE} --new-ca --yes`, 0, []);
    await expectRestored('self-signed');
  });
});

variant('a kit of an intermediate restores without its encrypted parent', async () => {
  const options = { env: { ETCD_WIZARD_CA_PASSPHRASE: passphrase } };
  await buildExisting(`${DIRECT}, intermediate: true`, { 'key.pem': encryptKey(ca.keyPem, passphrase) }, options);
  await saveKit('the parent CA’s key');
  await loseAll();
  await cluster.expectRun(`${RESTORE} --yes`, 0, [], options);
  await expectRestored('existing');
});

variant('an older kit of an offline CA writes requests, or restores with a new CA', async () => {
  await buildExisting();
  await cluster.edit(/ *keyFile: .*\n/, '');
  await saveKit('the CA’s private key.');
  await editPack((files) => delete files['profile-files/ca.pem']);
  await loseAll();
  await cluster.expectRun(RESTORE, 0, 'stop trusting the old CA', typing('n', 'lab', 'n'));
  await cluster.expectRun(`${RESTORE} --yes`, 4, ['certs import lab', '--new-ca']);
  await cluster.expectRun(`${RESTORE} --new-ca --yes`, 0, []);
  await expectRestored('self-signed');
  expect(await cluster.state.requests.read()).toEqual({});
});

variant('a kit restores with a new CA if the old one was on the host', async () => {
  const { pi1 } = cluster.hosts;
  const { answer } = pi1;
  pi1.files.set('/root/ca.pem', { text: ca.certificatePem }).set('/root/key.pem', { text: ca.keyPem });
  pi1.answer = (request) => {
    if (!request.script.includes(READ_FILES.slice(0, 60))) return answer(request);
    const stdout = pi1.files.get(request.input.toString().trim())?.text;
    return stdout === undefined ? { code: 42 } : { stdout };
  };
  await buildExisting('certFile: /root/ca.pem, keyFile: /root/key.pem, host: pi1');
  await saveKit('the CA’s private key (/root/key.pem on pi1)');
  await loseAll();
  await followOffer();
});

variant('a kit of Vault has its caFile, and restores with a new CA once Vault is gone', async () => {
  // The canned replies count from a fixed day.
  const aheadMs = Date.now() - NOW;
  const vault = new FakeVault({
    ...PREPARED,
    'pki/sign/pi1': (body) => signBy({ aheadMs })({ ...body, ttl: (aheadMs + 90 * DAY) / 1000 }),
  });
  await vault.start();
  onTestFinished(vault.stop);
  const authority = await makeAuthority();
  const { certificatePem: cert, keyPem: key } = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const front = createServer({ cert, key }, (socket) =>
    pipeline(socket, connect(Number(new URL(vault.address).port), '127.0.0.1'), socket, () => undefined),
  );
  await new Promise<void>((resolve) => front.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void front.close());
  const address = `https://127.0.0.1:${(front.address() as AddressInfo).port}`;
  await write('ca', { 'vault.pem': authority.caPem });
  const env = { VAULT_TOKEN: 's.of-pi1' };
  const roles = '{ server: pi1, peer: pi1, client: pi1 }';
  await build(`source: vault, vault: { address: "${address}", caFile: ~/ca/vault.pem, roles: ${roles} }`, {
    env: { ...env, VAULT_ADDR: address, VAULT_CACERT: '~/ca/vault.pem' },
  });
  await saveKit('a login for Vault');
  await importKit();
  expect(await readCa()).toMatchObject({ vault: { caFile: '~/ca/vault.pem' } });
  // The next pack has the file, too.
  cluster.clear('kit');
  await saveKit('a login for Vault');
  await loseAll();

  await cluster.expectRun(RESTORE, 0, [], { ...typing('y', 'y'), env });
  await expectRestored('vault');

  await cluster.lose('pi1');
  await cluster.expectRun(`${RESTORE} --yes`, 64, ['VAULT_TOKEN', '--new-ca']);
  front.close();
  await followOffer();
});
