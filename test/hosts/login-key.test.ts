/** The SSH key that the wizard makes for users who have none. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { expect, onTestFinished, test } from 'vitest';
import { formatKeyNotice } from '../../src/base/key-notice.ts';
import {
  createLoginKeyPair,
  findOrCreateLoginKey,
  formatAuthorizedKey,
  installLoginKey,
} from '../../src/hosts/login-key.ts';
import { fakeTransport } from '../support/fake-transport.ts';

test('is readable, also the one in 256 that starts with a zero byte', async () => {
  const pairs = await Promise.all(Array.from({ length: 1000 }, () => createLoginKeyPair('pi')));
  expect(pairs.filter((pair) => ssh2.utils.parseKey(pair.private) instanceof Error)).toEqual([]);
});

test('is created as ssh-keygen would', async () => {
  const home = mkdtempSync(join(tmpdir(), 'login-key-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const { path, publicKey } = await findOrCreateLoginKey({ HOME: home, USER: 'pi' });
  expect(ssh2.utils.parseKey(readFileSync(path))).not.toBeInstanceOf(Error);
  expect(publicKey).toMatch(/^ssh-ed25519 \S+ pi@etcd-wizard$/);
  expect(await formatAuthorizedKey(readFileSync(path, 'utf8'), 'pi@etcd-wizard')).toBe(publicKey);
  expect([path, readFileSync(`${path}.pub`, 'utf8')]).toEqual([join(home, '.ssh/id_ed25519'), `${publicKey}\n`]);
  expect([path, join(home, '.ssh')].map((each) => statSync(each).mode & 0o777)).toEqual([0o600, 0o700]);
  await expect(formatAuthorizedKey('broken', '')).rejects.toThrow('Unsupported key format');
});

test('is generated once for hosts that log in together, and a host that refuses it is named', async () => {
  const home = mkdtempSync(join(tmpdir(), 'login-key-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const answers = { pi1: {}, pi2: { code: 1, stderr: '\nNo space left on device\nmore\n' }, pi3: {} };
  const results = await Promise.all(
    Object.entries(answers).map(([host, answer]) =>
      installLoginKey(
        fakeTransport(host, () => answer),
        { identityFiles: [] },
        { environment: { HOME: home } },
      ),
    ),
  );
  expect(formatKeyNotice(results)).toBe(
    `Could not install your SSH key on pi2, so a password is still required. No space left on device. Your SSH key is installed on pi1 and pi3. New key: ~/.ssh/id_ed25519.`,
  );
});

test('is not replaced if its public half is missing; the command for that has the path in quotes', async () => {
  const home = mkdtempSync(join(tmpdir(), 'login key-'));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const path = join(home, '.ssh/id_rsa');
  mkdirSync(join(home, '.ssh'));
  writeFileSync(path, 'mine');
  await expect(findOrCreateLoginKey({ HOME: home })).rejects.toMatchObject({
    code: 'state',
    message: `The public key for ${path} is missing.`,
    next: ['Regenerate it, then try again:', `ssh-keygen -y -f '${path}' > '${path}.pub'`],
  });
  writeFileSync(`${path}.pub`, 'ssh-rsa AAAA pi \r\nmore\n');
  expect(await findOrCreateLoginKey({ HOME: home })).toEqual({ path, publicKey: 'ssh-rsa AAAA pi', isNew: false });
});
