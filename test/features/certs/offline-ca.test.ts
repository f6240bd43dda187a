/** Waiting for an offline CA, and a theft under one, on fake hosts. */
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { basicConstraints, extendedKeyUsage, keyUsage, subjectAltName } from '../../../src/pki/extension-builder.ts';
import { exportPrivateKey } from '../../../src/pki/keys.ts';
import { OID } from '../../../src/pki/oids.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { caExtensions, DAY, makeCertificate, type TestCertificate } from '../../pki/certificates.ts';
import { operateInApp } from '../../support/app.ts';
import { ADDRESSES, PORTS } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant, variants } from '../../support/variants.ts';
import { Disaster } from '../rescue/disaster.ts';

const cluster = new Disaster();
const dates = { notBefore: Date.now() - DAY, notAfter: Date.now() + 3000 * DAY };
const root = await makeCertificate({ name: 'Root', extensions: caExtensions(), ...dates });
const ca = await makeCertificate({ name: 'Offline', issuer: root, extensions: caExtensions(), ...dates });
const other = await makeCertificate({ name: 'Other', extensions: caExtensions(), ...dates });
const run = (line = '') => cluster.try(`${line} --yes --accept-new-host-keys`);
const save = (name: string, text: string) => writeFile(join(cluster.path, name), text, { mode: 0o600 });

async function expectExit(line: string | undefined, code: number) {
  const outcome = await run(line);
  expect(outcome.code, outcome.output.slice(-1500)).toBe(code);
  return outcome;
}

async function sign(issuer = ca, prefix = ''): Promise<void> {
  for (const [id, { spec, publicKey }] of Object.entries(await cluster.state.requests.read())) {
    if (!id.startsWith(prefix)) continue;
    const extensions = [
      basicConstraints(false),
      keyUsage('digitalSignature'),
      extendedKeyUsage(OID.serverAuth, OID.clientAuth),
    ];
    if (spec.role !== 'client') extensions.push(subjectAltName(spec.dnsNames, spec.ipAddresses));
    const spki = Buffer.from(publicKey, 'base64');
    const { pem } = await makeCertificate({ name: spec.commonName, issuer, spki, extensions, ...dates });
    await cluster.state.requests.add('signed.pem', Buffer.from(pem));
  }
}

beforeAll(async () => {
  await cluster.wipe();
  await save('ca.pem', ca.pem);
  await cluster.configure(`ca: { source: existing, existing: { certFile: ${cluster.path}/ca.pem } }`);
  const { next } = await expectExit('replay lab', 4);
  expect(next.at(-1)).toBe('replay lab');
  await sign();
  await expectExit('replay lab', 0);
  await expectExit('handoff program lab --client root --out stolen', 0);
  await cluster.checkpoint();
});

describe('an operation that waits for a signature', () => {
  const losePair = () => cluster.hosts.pi2.files.delete('/etc/etcd/ssl/server-key.pem');

  it.each<[string, (() => unknown)?]>([
    ...variants(['handoff program lab --client app']),
    ['handoff k3s lab --hosts pi1 --no-check'],
    ...variants(['certs revoke lab root']),
    ...variants(['doctor lab --fix', () => losePair() && cluster.stopMembers('pi2')]),
  ])('names itself everywhere, and the app finishes it: %s', async (line, before) => {
    await before?.();
    const resume = (await expectExit(line, 4)).next.at(-1);
    expect(resume).toContain(line);
    expect(await readFile(join(cluster.state.requests.folder, 'README.txt'), 'utf8')).toContain(resume);
    await sign();
    expect((await cluster.run(['certs', 'requests', 'lab'])).stdout).toContain(resume);
    const end = await operateInApp(cluster, { kind: 'resume' }, { accepts: true });
    expect(end.outcome, end.error).toBe('healthy');
    expect(await cluster.state.requests.read()).toEqual({});
    expect(existsSync(join(cluster.path, 'etcd-app/app-key.pem'))).toBe(line.includes('--client app'));
  });

  variant('keeps a new program’s run open in the app until its own certificate arrives', async () => {
    await expectExit('handoff program lab --client earlier', 4);
    await expectExit('handoff program lab --client app', 4);
    const onEvent = (event: RunEvent) => void (event.type === 'waiting' && event.host === 'controller' && sign());
    const end = await operateInApp(cluster, { kind: 'resume', client: 'app' }, { accepts: true, onEvent });
    expect(end.outcome, end.error).toBe('healthy');
    expect(existsSync(join(cluster.path, 'etcd-app/app-key.pem'))).toBe(true);
  });

  variant.each([
    ['certs renew lab --all', 'pi1/'],
    ['certs revoke lab root', 'client/'],
  ])('requests nothing twice if the certificates arrive in two batches: %s', async (line, first) => {
    const resume = (await expectExit(line, 4)).next.at(-1);
    await sign(ca, first);
    if ((await run(resume)).code === 4) {
      await sign();
      await expectExit(resume, 0);
    }
    expect(await cluster.state.requests.read()).toEqual({});
  });
});

describe('after a theft', () => {
  const STOLEN = 'certs rotate-ca lab --stolen';
  const STILL_IN = 'The thief still has access';

  /** With `--yes` the CA is replaced, but a login that the thief may have stays. */
  async function expectNewCa(line: string | undefined) {
    const outcome = await expectExit(line, 4);
    expect(outcome.output).toContain('"undone":["thief-has-access"]');
    return outcome;
  }

  async function isThiefIn(): Promise<boolean> {
    await save('trusted.pem', cluster.hosts.pi1.files.get('/etc/etcd/ssl/ca.pem')?.text ?? '');
    const files = '--cacert trusted.pem --cert stolen/root.pem --key stolen/root-key.pem';
    const endpoint = `https://${ADDRESSES.pi1}:${PORTS.client}`;
    const { code, output } = await cluster.try(`health --once --endpoints ${endpoint} ${files}`);
    expect([0, 3, 6], output).toContain(code);
    return code !== 6;
  }

  async function offer({ pem }: TestCertificate): Promise<string> {
    await save('new.pem', pem);
    return `${STOLEN} --to existing --ca-file ${cluster.path}/new.pem --ca-signer requests`;
  }

  it('the retry keeps the flags but no secret, and shuts the thief out', async () => {
    await save('sudo', 'a secret word');
    const { next, output } = await expectExit(`${STOLEN} --sudo-password-file sudo`, 65);
    expect(next).toEqual([`${STOLEN} --to self-signed --sudo-password-file sudo`]);
    expect([output.includes(STILL_IN), await isThiefIn()]).toEqual([true, true]);
    expect((await expectNewCa(next[0])).output).not.toContain(STILL_IN);
    expect(await isThiefIn()).toBe(false);
  });

  variant('a terminal offers a self-signed CA, and says what declining means', async () => {
    await cluster.expectRun(`${STOLEN} --plain`, 0, STILL_IN, typing('1', 'kit', 'n'));
    await cluster.expectRun(`${STOLEN} --plain`, 0, 'Never switch back', typing('1', 'kit', 'y'));
    expect(await isThiefIn()).toBe(false);
  });

  it('a CA that accepts the stolen certificates is refused', async () => {
    const renewed = await makeCertificate({
      name: 'Offline',
      spki: new X509Certificate(ca.pem).publicKey.export({ type: 'spki', format: 'der' }),
      issuer: root,
      extensions: caExtensions(),
      ...dates,
    });
    for (const each of [root, renewed])
      expect((await expectExit(await offer(each), 65)).next).toEqual([`${STOLEN} --to self-signed`]);
  });

  variant('a new offline CA signs no key from before, and shuts the thief out in the end', async () => {
    const readKey = async () => (await cluster.state.requests.read())['client/root']?.publicKey;
    await expectExit('certs renew lab --all', 4);
    const exposed = await readKey();
    const { next, findings } = await expectExit(await offer(other), 4);
    expect(findings).toContain('thief-has-access');
    expect(await readKey()).not.toBe(exposed);
    expect(next.at(-2)).toBe(STOLEN);
    await sign(other);
    expect((await expectNewCa(STOLEN)).findings).not.toContain('thief-has-access');
    expect(await isThiefIn()).toBe(false);
  });

  variant('the wait can be given up for a self-signed CA, also from a plain rotate-ca', async () => {
    await expectExit(await offer(other), 4);
    await expectNewCa((await expectExit('certs rotate-ca lab', 4)).next.at(-1));
    expect([await isThiefIn(), await cluster.state.requests.read()]).toEqual([false, {}]);
  });

  variant('an intermediate whose parent’s key is gone leads to a self-signed CA', async () => {
    await save('root.pem', root.pem);
    await save('root.key', exportPrivateKey(root.key));
    const files = `certFile: ${cluster.path}/root.pem, keyFile: ${cluster.path}/root.key`;
    await cluster.configure(`ca: { source: existing, existing: { ${files}, intermediate: true } }`);
    await expectNewCa(STOLEN);
    expect(await isThiefIn()).toBe(false);
    await save('root.key', '');
    await expectNewCa((await expectExit(STOLEN, 1)).next.at(-1));
  });
});
