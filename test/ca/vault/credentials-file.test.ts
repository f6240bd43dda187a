import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hideKnown } from '../../../src/base/secrets/known.ts';
import { parseCredentials, readCredentialsFile } from '../../../src/ca/vault/credentials-file.ts';
import { createFolder } from '../../create-folder.ts';

const folder = createFolder();

function file(text: string, mode = 0o600): string {
  const path = join(folder, 'credentials.env');
  writeFileSync(path, text);
  chmodSync(path, mode);
  return path;
}

describe('readCredentialsFile', () => {
  it.each([
    [
      'plain assignments',
      'ETCD_WIZARD_VAULT_PI1_PASSWORD=a=b\nETCD_WIZARD_VAULT_SECRET_ID=c\n',
      { ETCD_WIZARD_VAULT_PI1_PASSWORD: 'a=b', ETCD_WIZARD_VAULT_SECRET_ID: 'c' },
      undefined,
    ],
    [
      'comments, empty lines and Windows line ends',
      '# mine\r\n\r\n  ETCD_WIZARD_VAULT_PI1_TOKEN=x \r\n',
      { ETCD_WIZARD_VAULT_PI1_TOKEN: 'x' },
      undefined,
    ],
    [
      'exports with quotes, as for a shell',
      'export ETCD_WIZARD_VAULT_PI1_TOKEN="x y"\nexport VAULT_TOKEN=\'t\'\n',
      { ETCD_WIZARD_VAULT_PI1_TOKEN: 'x y' },
      't',
    ],
  ])('reads %s', async (_what, text, byVariable, token) => {
    expect(await readCredentialsFile(file(text))).toEqual({ byVariable, ...(token !== undefined && { token }) });
  });

  it.each([
    ['another variable', 'ETCD_WIZARD_VAULT_PI1_TOKEN=x\nPATH=topsecret\n'],
    ['no value', '# mine\nETCD_WIZARD_VAULT_PI1_TOKEN=\n'],
    ['no variable', '\ntopsecret\n'],
  ])('reports the number, but not the content, of a line with %s', async (_what, text) => {
    const error = (await readCredentialsFile(file(text)).catch((thrown: unknown) => thrown)) as Error & {
      why: string;
    };
    expect(error).toMatchObject({ code: 'bad-input', message: expect.stringMatching(/^Line 2 of /) });
    expect(error.message + error.why).not.toContain('topsecret');
  });

  it.each([
    ['other users may read', () => file('VAULT_TOKEN=x\n', 0o640), /Other users on this computer can read it/],
    ['does not exist', () => join(folder, 'none'), /It does not exist/],
  ])('refuses a file that %s', async (_what, path, why) => {
    await expect(readCredentialsFile(path())).rejects.toMatchObject({
      code: 'bad-input',
      why: expect.stringMatching(why),
    });
  });
});

it('the values of a file are hidden in all output, and an error names the file', () => {
  expect(() => parseCredentials('VAULT_TOKEN="s.Birke-4"\nmoo', 'my.env')).toThrow(
    'Line 2 of my.env is not a Vault credential.',
  );
  expect(hideKnown('is s.Birke-4', '*')).toBe('is *');
});
