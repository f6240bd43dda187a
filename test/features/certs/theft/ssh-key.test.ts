/** `--stolen` for a computer. The host's SSH server is a fake, but it reads real key files, which the real scripts edit. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import KEY_SOURCES from '../../../../src/features/certs/theft/key-sources.sh';
import READ_KEYS from '../../../../src/features/certs/theft/read-keys.sh';
import REMOVE_KEY from '../../../../src/features/certs/theft/remove-key.sh';
import REMOVE_KEY_EVERYWHERE from '../../../../src/features/certs/theft/remove-key-everywhere.sh';
import RESTORE_KEY from '../../../../src/features/certs/theft/restore-key.sh';
import { createLoginKeyPair } from '../../../../src/hosts/login-key.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';
import { typing } from '../../../support/home.ts';
import type { Answer } from '../../../support/memory-host.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });
const { pi1 } = cluster.hosts;
const HOST_HOME = join(cluster.path, 'pi1');
const PASSWORD = 'correct-horse';
const REMOVED = 'The key was removed from every host';
const [stolen, other] = await Promise.all([createLoginKeyPair('stolen'), createLoginKeyPair('other')]);
const getBlob = (key: { public: string }) => key.public.split(' ')[1] ?? '';

const locate = (file: string) => join(HOST_HOME, '.ssh', file);
const isListed = (blob: string) =>
  ['authorized_keys', 'authorized_keys2'].some(
    (file) => existsSync(locate(file)) && readFileSync(locate(file), 'utf8').includes(blob),
  );
const authorize = (...lines: string[]) => writeFileSync(locate('authorized_keys'), `${lines.join('\n')}\n`);

function giveComputer(key: { private: string; public: string }): void {
  writeFileSync(join(cluster.path, '.ssh/id_ed25519'), key.private, { mode: 0o600 });
  writeFileSync(join(cluster.path, '.ssh/id_ed25519.pub'), key.public);
}

let scripts: string[];
let answers: Map<string, Answer>;
let acceptsPassword: boolean;
beforeEach(() => {
  scripts = [];
  answers = new Map([REMOVE_KEY_EVERYWHERE, KEY_SOURCES].map((script) => [script, {}]));
  acceptsPassword = false;
  for (const home of [cluster.path, HOST_HOME]) mkdirSync(join(home, '.ssh'), { recursive: true });
  authorize(stolen.public, other.public);
  giveComputer(other);
  pi1.acceptsLogin = (context) => {
    if (context.method === 'password') return acceptsPassword && context.password === PASSWORD;
    return context.method === 'publickey' && isListed(context.key.data.toString('base64'));
  };
  const { answer } = pi1;
  pi1.answer = (request) => {
    const { script, args } = request;
    scripts.push(script);
    const canned = answers.get(script);
    if (canned) return canned;
    if (![READ_KEYS, REMOVE_KEY, RESTORE_KEY].includes(script)) return answer(request);
    const env = { HOME: HOST_HOME, PATH: process.env.PATH };
    const { status, stdout } = spawnSync('sh', ['-c', script, 'sh', ...args], { env });
    return { code: status ?? 1, stdout };
  };
});

/** Chooses the first key, and declines the new CA unless told otherwise. */
async function reportTheft({ key = '1', plan = 'n' } = {}): Promise<string> {
  const options = { ...typing('computer', key, plan), env: { ETCD_WIZARD_SSH_PASSWORD: PASSWORD } };
  return (await cluster.show('certs rotate-ca lab --stolen', options)).replaceAll(/\s+/g, ' ');
}

it('removes the chosen key from every account, and keeps this computer’s', async () => {
  const shown = await reportTheft();
  expect([isListed(getBlob(stolen)), isListed(getBlob(other))]).toEqual([false, true]);
  expect(scripts).toContain(REMOVE_KEY_EVERYWHERE);
  expect(shown).toContain(REMOVED);
  expect(shown).not.toContain('ssh-keygen');
});

it('never touches the only login, because an interruption would lock the user out', async () => {
  giveComputer(stolen);
  expect(await reportTheft()).toContain('so the key stays');
  expect(scripts).not.toContain(REMOVE_KEY);
});

it('puts the key back if the other login stops working without it', async () => {
  const { acceptsLogin } = pi1;
  pi1.acceptsLogin = (context) => isListed(getBlob(stolen)) && acceptsLogin?.(context) === true;
  expect(await reportTheft()).toContain('so the key stays');
  expect(scripts).toContain(REMOVE_KEY);
  expect(isListed(getBlob(stolen))).toBe(true);
});

it('says how to add a key that is not the stolen one, once only a password is left', async () => {
  giveComputer(stolen);
  acceptsPassword = true;
  const shown = await reportTheft();
  expect(isListed(getBlob(stolen))).toBe(false);
  expect(shown).toContain('ssh-keygen -t ecdsa -f ~/.ssh/id_ecdsa ssh-copy-id -i ~/.ssh/id_ecdsa.pub');
});

it('finds and removes a key in authorized_keys2, on a line with tabs', async () => {
  authorize(`# ${stolen.public.replace('AAAA', 'AAAB')}`, other.public);
  writeFileSync(locate('authorized_keys2'), `no-pty\t${stolen.public.replaceAll(' ', '\t')}`);
  expect(await reportTheft({ key: '2' })).toContain(REMOVED);
  expect([isListed(getBlob(stolen)), isListed(getBlob(other))]).toEqual([false, true]);
});

it.each([
  ['authorizedkeysfile .ssh/authorized_keys %h/.ssh/authorized_keys2\nauthorizedkeyscommand none', REMOVED],
  ['AuthorizedKeysFile\t.ssh/authorized_keys /var/lib/keys/%u', 'also takes keys from /var/lib/keys/%u.'],
  ['  AuthorizedKeysCommand /usr/bin/sss_keys %u', 'also takes keys from /usr/bin/sss_keys.'],
])('with %j, says: %s', async (stdout, sentence) => {
  answers.set(KEY_SOURCES, { stdout });
  const shown = await reportTheft();
  expect(shown).toContain(sentence);
  expect(shown.includes(REMOVED)).toBe(sentence === REMOVED);
});

it.each([
  ['the key could not be removed', REMOVE_KEY, 'could not be removed on pi1'],
  ['other accounts could not be changed', REMOVE_KEY_EVERYWHERE, 'other accounts on pi1'],
  ['sshd’s settings could not be read', KEY_SOURCES, 'may still be listed on pi1'],
])('claims no success if %s', async (_, script, sentence) => {
  answers.set(script, { code: 1 });
  const shown = await reportTheft();
  expect(shown).toContain(sentence);
  expect(shown).not.toContain(REMOVED);
});

it('claims no success for a host that has gone since its keys were read', async () => {
  const { acceptsLogin } = pi1;
  pi1.acceptsLogin = (context) => !scripts.includes(READ_KEYS) && acceptsLogin?.(context) === true;
  expect(await reportTheft()).toContain('pi1 could not be reached, so it still has the key');
});

it('removes nothing for "None of these", and says how to do it by hand', async () => {
  expect(await reportTheft({ key: 'none', plan: 'y' })).toContain('any other file that sshd takes keys from');
  expect(scripts).not.toContain(REMOVE_KEY);
});

it('removes nothing with --yes, even in a terminal', async () => {
  await cluster.expectRun('certs rotate-ca lab --stolen --yes', 4, 'still opens the hosts', typing('computer', '1'));
  expect(scripts).not.toContain(READ_KEYS);
});
