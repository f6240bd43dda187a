/** Files on this machine that a run with Vault reads: the token of `vault login`, credentials, and trusted CAs. */
import { chmodSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WizardError } from '../../../src/base/errors.ts';
import { findCredential, type VaultCredentialSources } from '../../../src/ca/vault/credentials.ts';
import type { VaultIdentity } from '../../../src/ca/vault/identity.ts';
import type { PlannedLogin } from '../../../src/ca/vault/prepare/types.ts';
import { listCredentialVariables, writeCredentials } from '../../../src/ca/vault/prepare/write-credentials.ts';
import { readTrustedCas } from '../../../src/ca/vault/trusted-cas.ts';
import { createFolder } from '../../create-folder.ts';
import { DAY, makeCertificate, NOW } from '../../pki/certificates.ts';

const home = createFolder();
const path = join(home, '.vault-token');
beforeEach(() => rmSync(path, { recursive: true, force: true }));

const file =
  (text: string, mode = 0o600) =>
  () => {
    writeFileSync(path, text);
    chmodSync(path, mode);
  };
const folder = () => mkdirSync(path);
const nothing = () => undefined;
const explain = ({ code, message, why, next }: WizardError) =>
  [`${code}: ${message}`, why, ...next].map((line) => line?.replaceAll(path, 'PATH'));
const OPEN = ['Other users on this computer can read it.', 'chmod 600 PATH'];

describe('the token of "vault login"', () => {
  const REFUSED = 'bad-input: Cannot use the token file PATH.';
  it.each([
    ['is read without its line break', file('s.Quitte\n'), { value: 's.Quitte', from: path }],
    ['may be missing', nothing, undefined],
    ['may be empty, even if others can read it', file(' \n', 0o644), undefined],
    ['is refused if others can read it', file('s.Quitte', 0o640), [REFUSED, ...OPEN]],
    ['is refused as a folder', folder, [REFUSED, 'It is a folder, not a file.', 'ls -l PATH']],
  ])('%s', async (_title, prepare, expected) => {
    prepare();
    const sources = { environment: { HOME: home } } as Partial<VaultCredentialSources> as VaultCredentialSources;
    expect(await findCredential({ auth: 'token' } as VaultIdentity, sources).catch(explain)).toEqual(expected);
  });
});

describe('a file for new credentials', () => {
  const write = (...hosts: string[]) => {
    const logins = hosts.map((host) => ({
      identity: { name: `etcd-${host}`, principals: [host] } as PlannedLogin,
      renewed: true,
    }));
    return writeCredentials({ path, comment: [], auth: 'userpass', logins }).catch(explain);
  };
  const REFUSED = 'bad-input: PATH already exists and cannot be used.';
  const OTHER = 'Specify a different file with --out FILE.';
  const ofAnotherUser = () => {
    file('')();
    const uid = (process.getuid?.() ?? 0) + 1;
    const spy = vi.spyOn(process, 'getuid').mockReturnValue(uid);
    onTestFinished(() => spy.mockRestore());
  };

  it.each([
    ['a folder', folder, ['It is a folder, not a file.', OTHER]],
    ['open to others', file('', 0o604), OPEN],
    ['of another user', ofAnotherUser, ['It belongs to another user on this computer.', OTHER]],
    [
      'a note',
      file('buy milk\n'),
      ['It contains something other than credentials, so it will not be overwritten.', OTHER],
    ],
  ])('is refused if it is %s', async (_title, prepare, expected) => {
    prepare();
    expect([await write('pi1'), await listCredentialVariables(path)]).toEqual([[REFUSED, ...expected], undefined]);
  });

  it('gets new secrets below its comment, keeps them, and marks those that are replaced', async () => {
    const add = async (...logins: [string, boolean][]) => {
      const wanted = logins.map(([name, renewed]) => ({
        identity: { name, principals: [name] } as PlannedLogin,
        renewed,
      }));
      return Object.fromEntries(
        await writeCredentials({ path, comment: ['one', 'two'], auth: 'token', logins: wanted }),
      );
    };
    const first = await add(['a', false], ['b', false]);
    const second = await add(['a', false], ['b', true]);
    expect([first.a, first.b, second.b]).toEqual(Array(3).fill(expect.stringMatching(/^[\w-]{32}$/)));
    expect([second.a === first.a, second.b === first.b]).toEqual([true, false]);
    expect(readFileSync(path, 'utf8').split('\n')).toEqual([
      ...['# one', '# two', `ETCD_WIZARD_VAULT_A_TOKEN=${first.a}`],
      ...[`# replaced: ETCD_WIZARD_VAULT_B_TOKEN=${first.b}`, `ETCD_WIZARD_VAULT_B_TOKEN=${second.b}`, ''],
    ]);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(await listCredentialVariables(path)).toEqual(
      new Set(['ETCD_WIZARD_VAULT_A_TOKEN', 'ETCD_WIZARD_VAULT_B_TOKEN']),
    );
  });

  it('stays as it is if two logins would have one variable', async () => {
    file('# mine\n')();
    expect(await write('pi-1', 'pi.1')).toEqual([
      'bad-input: ETCD_WIZARD_VAULT_PI_1_PASSWORD would hold the secret for both etcd-pi-1 and etcd-pi.1.',
      'Variable names can contain only letters, digits and "_", so both names map to the same variable.',
      'Rename one of them in the profile.',
    ]);
    expect(readFileSync(path, 'utf8')).toBe('# mine\n');
  });
});

describe('ca.vault.caFile', async () => {
  const { pem: valid } = await makeCertificate({ name: 'valid' });
  const { pem: old } = await makeCertificate({ name: 'old', notBefore: NOW - 9 * DAY, notAfter: NOW - DAY });
  const refused = (...lines: string[]) => [
    'bad-input: Cannot use ca.vault.caFile: PATH',
    ...lines,
    'It must be the PEM certificate of the CA that signed Vault’s own certificate.',
  ];
  it.each([
    ['gives its certificate', file(valid), [valid.trim()]],
    ['may hold an expired CA among others', file(old + valid), [old.trim(), valid.trim()]],
    ['is refused if its only CA has expired', file(old), refused('Its certificate expired on 2026-11-20.')],
    ['is refused if it is missing', nothing, refused('It does not exist.')],
  ])('%s', async (_title, prepare, expected) => {
    prepare();
    expect(await readTrustedCas(path, NOW).catch(explain)).toEqual(expected);
  });
});
