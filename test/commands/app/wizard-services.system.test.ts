/** What the wizard is told of this machine and of a file, by real files and openssl. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { RememberedSecrets } from '../../../src/ca/remembered-secrets.ts';
import { acceptTypedAddress, confirmTyped } from '../../../src/commands/app/typed-address.ts';
import type { Interaction } from '../../../src/plan/interaction.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { inspectCaFile } from '../../../src/runner/find-ca.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { createFolder } from '../../create-folder.ts';

const home = createFolder();
const openssl = (...args: string[]) => execFileSync('openssl', args, { cwd: home, stdio: 'pipe', encoding: 'utf8' });
const sign = (out: string) => openssl('x509', '-req', '-in', 'int.csr', ...ISSUER, '-extfile', 'ext', '-out', out);
const ISSUER = ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-days', '9'];
const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];

beforeAll(() => {
  openssl('req', '-x509', ...NEW_KEY, '-keyout', 'ca.key', '-out', 'ca.crt', '-subj', '/CN=etcd-ca', '-days', '9');
  openssl('x509', '-in', 'ca.crt', '-outform', 'DER', '-out', 'ca.der');
  openssl('req', ...NEW_KEY, '-keyout', 'int-key.pem', '-out', 'int.csr', '-subj', '/CN=Issuing');
  writeFileSync(join(home, 'ext'), 'basicConstraints=critical,CA:true,pathlen:0\n');
  sign('int.pem');
  writeFileSync(join(home, 'ext'), 'basicConstraints=CA:false\n');
  sign('leaf.crt');
  writeFileSync(join(home, 'text'), 'no certificate');
  openssl('crl2pkcs7', '-nocrl', '-certfile', 'ca.crt', '-out', 'ca.p7b');
  const concat = (name: string, ...parts: string[]) =>
    writeFileSync(join(home, name), parts.map((part) => readFileSync(join(home, part), 'utf8')).join(''));
  concat('root-first.pem', 'ca.crt', 'int.pem');
  concat('with-key.pem', 'ca.crt', 'ca.key');
  const pkcs12 = ['pkcs12', '-export', '-in', 'ca.crt', '-inkey', 'ca.key'];
  openssl(...pkcs12, '-passout', 'pass:', '-out', 'keystore.jks');
  openssl(...pkcs12, '-passout', 'pass:secret', '-out', 'locked.pem');
  // As easy-rsa lays it.
  mkdirSync(join(home, 'pki/private'), { recursive: true });
  copyFileSync(join(home, 'ca.crt'), join(home, 'pki/ca.crt'));
  copyFileSync(join(home, 'ca.key'), join(home, 'pki/private/ca.key'));
});

describe('inspectCaFile', () => {
  const inspect = (file: string) => inspectCaFile({ environment: { HOME: home } }, file);

  it.each([
    ['~/ca.crt', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/ca.key' }],
    ['~/ca.der', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/ca.key' }],
    ['~/int.pem', { name: 'Issuing', selfSigned: false, mayHaveBelow: false, keyFile: '~/int-key.pem' }],
    ['~/leaf.crt', { name: 'Issuing', selfSigned: false, mayHaveBelow: false, keyFile: '~/ca.key', isLeaf: true }],
    ['~/ca.p7b', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/ca.key' }],
    ['~/pki/ca.crt', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/pki/private/ca.key' }],
    ['~/root-first.pem', { name: 'Issuing', selfSigned: false, mayHaveBelow: false, keyFile: '~/ca.key' }],
    ['~/with-key.pem', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/with-key.pem' }],
    ['~/keystore.jks', { name: 'etcd-ca', selfSigned: true, mayHaveBelow: true, keyFile: '~/keystore.jks' }],
    [
      '~/locked.pem',
      {
        name: 'a password-protected PKCS#12 file',
        selfSigned: true,
        mayHaveBelow: true,
        keyFile: '~/locked.pem',
        isLocked: true,
      },
    ],
    ['~/text', undefined],
    ['~/none', undefined],
    ['~/', undefined],
    ['/dev/zero', undefined],
  ])('reads %s as %j', async (file, expected) => {
    expect(await inspect(file)).toEqual(expected);
  });

  it('learns from a PKCS#12 file whose password was given what its CA may sign', async () => {
    openssl(
      'pkcs12',
      '-export',
      '-in',
      'int.pem',
      '-inkey',
      'int-key.pem',
      '-passout',
      'pass:secret',
      '-out',
      'int.p12',
    );
    const io = { environment: { HOME: home }, secrets: { caPassphrase: 'secret' } };
    expect(await inspectCaFile(io, '~/int.p12')).toMatchObject({ name: 'Issuing', mayHaveBelow: false });
    expect(await inspectCaFile({ ...io, secrets: { caPassphrase: 'wrong' } }, '~/int.p12')).toMatchObject({
      name: 'a password-protected PKCS#12 file',
    });
  });
});

describe('a Vault address typed in the wizard', () => {
  const profile = (address: string): ProfileFile => ({
    schemaVersion: 1,
    name: 'lab',
    hosts: [{ name: 'pi1', address: '10.0.0.1' }],
    ca: { source: 'vault', vault: { address, roles: { server: 'r', peer: 'r', client: 'r' } } },
  });
  const ask = vi.fn(async () => false);
  const user = { sendCredentials: ask } as unknown as Interaction;

  it('receives credentials without confirmation, unlike every other address', async () => {
    const { sendCredentials } = acceptTypedAddress(user, profile('https://vault.home:8200/prefix'));
    expect(await sendCredentials({ address: 'https://vault.home:8200', what: 'a token' })).toBe(true);
    expect(ask).not.toHaveBeenCalled();
    expect(await sendCredentials({ address: 'https://vault.home', what: 'a token' })).toBe(false);
    expect(ask).toHaveBeenCalledOnce();
  });

  it('is stored as confirmed for a cluster that uses Vault, and only then', async () => {
    const paths = controllerPaths({ HOME: home });
    await confirmTyped({ paths, environment: {} }, profile('https://vault.home:8200'));
    expect(readFileSync(join(paths.state, 'lab/vault.json'), 'utf8')).toContain('https://vault.home:8200');
    const { ca: _, ...own } = profile('https://v');
    await confirmTyped({ paths, environment: {} }, { ...own, name: 'other' });
    expect(existsSync(join(paths.state, 'other'))).toBe(false);
  });
});

describe('RememberedSecrets', () => {
  const asking = (answers: (string | undefined)[]) => {
    const secret = vi.fn(async () => answers.shift());
    return { secret, user: { secret } as unknown as Interaction };
  };
  const token = { id: 'vault:lab:token', kind: 'vault-token', prompt: 'Token', retry: false } as const;

  it('prompts once per secret, and again after it was refused or forgotten', async () => {
    const remembered = new RememberedSecrets();
    const { secret, user } = asking(['one', 'two', 'other', undefined, 'three']);
    const ask = (question: Parameters<Interaction['secret']>[0]) => remembered.wrap(user).secret(question);
    expect([await ask(token), await ask(token)]).toEqual(['one', 'one']);
    expect([await ask({ ...token, retry: true }), await ask(token)]).toEqual(['two', 'two']);
    expect(await ask({ ...token, id: 'vault:garage:token' })).toBe('other');
    remembered.forget();
    expect([await ask(token), await ask(token)]).toEqual([undefined, 'three']);
    expect(secret).toHaveBeenCalledTimes(5);
  });

  it('does not remember passwords of hosts', async () => {
    const { secret, user } = asking(['a', 'b']);
    const interaction = new RememberedSecrets().wrap(user);
    const sudo = { id: 'sudo:pi1', kind: 'sudo-password', prompt: 'p', retry: false } as const;
    expect([await interaction.secret(sudo), await interaction.secret(sudo)]).toEqual(['a', 'b']);
    expect(secret).toHaveBeenCalledTimes(2);
  });
});

it('inspectCaFile finds a key file that only root may read', async () => {
  chmodSync(join(home, 'ca.key'), 0);
  expect(await inspectCaFile({ environment: { HOME: home } }, '~/ca.crt')).toHaveProperty('keyFile', '~/ca.key');
});
