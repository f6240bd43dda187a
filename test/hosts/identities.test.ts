/** Which keys a login tries, in which order, and with whom they sign: files and an agent in memory. */

import { generateKeyPairSync as generatePem } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import ssh2, { type ParsedKey } from 'ssh2';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Identities } from '../../src/hosts/identities.ts';
import { PromptQueue } from '../../src/hosts/prompter.ts';
import type { SshTarget } from '../../src/hosts/ssh-target.ts';
import { createFolder } from '../create-folder.ts';
import { pretendPlatform } from '../setup/platform.ts';
import { targetOf } from './target.ts';

const { generateKeyPairSync, parseKey } = ssh2.utils;
const folder = createFolder();
const parse = (text: string): ParsedKey => {
  const key = parseKey(text);
  if (key instanceof Error) throw key;
  return key;
};
function makeKey(
  name: string,
  { type = 'ed25519', files = ['', '.pub'] }: { type?: 'ed25519' | 'rsa'; files?: string[] } = {},
) {
  const pair =
    type === 'rsa'
      ? generateKeyPairSync('rsa', { bits: 2048, comment: name })
      : generateKeyPairSync('ed25519', { comment: name });
  const path = join(folder, name);
  if (files.includes('')) writeFileSync(path, pair.private, { mode: 0o600 });
  if (files.includes('.pub')) writeFileSync(`${path}.pub`, `${pair.public}\n`);
  return { path, key: parse(pair.private), text: pair.private };
}
const [first, second, hardware] = [makeKey('first'), makeKey('second'), makeKey('hardware', { files: ['.pub'] })];
const rsa = makeKey('rsa', { type: 'rsa', files: [] });
makeKey('lone', { files: ['.pub'] });
writeFileSync(join(folder, 'broken'), 'not a key');

const socketPath = join(folder, 'agent.sock');
const signed: string[] = [];
const agent = createServer((socket) => {
  const protocol = new ssh2.AgentProtocol(false);
  protocol.on('identities', (request) =>
    protocol.getIdentitiesReply(request, [hardware.key, first.key, rsa.key] as never),
  );
  protocol.on('sign', (request, key, data, options) => {
    const own = [hardware, first, rsa].find((each) =>
      each.key.getPublicSSH().equals((key as ParsedKey).getPublicSSH()),
    );
    signed.push(`${own?.key.comment} ${options.hash ?? ''}`.trim());
    protocol.signReply(request, own?.key.sign(data, options.hash) as Buffer);
  });
  socket.pipe(protocol as unknown as Duplex).pipe(socket);
});
beforeAll(() => new Promise<void>((resolve) => agent.listen(socketPath, resolve)));
afterAll(() => void agent.close());

async function list(
  names: readonly string[],
  more: Partial<SshTarget> = {},
  from: 'profile' | 'config' | 'default' = 'config',
  secret: () => Promise<string | undefined> = async () => undefined,
) {
  const prompter = new PromptQueue({ acceptHostKey: async () => false, secret });
  const notes: string[] = [];
  const identityFiles = names.map((name) => ({ path: join(folder, name), from }));
  const target = { ...targetOf('pi1.home'), identityFiles, ...more };
  const identities = await new Identities(ssh2, prompter).listFor(target, notes);
  const withoutFolder = (text: string) => text.replaceAll(`${folder}/`, '');
  return { identities, labels: identities.map(({ label }) => withoutFolder(label)), notes: notes.map(withoutFolder) };
}

describe('a login tries', () => {
  it('keys of files in their order, each once, and notes what cannot be used', async () => {
    expect(await list(['second', 'first', 'second', 'broken', 'lone', 'none'])).toMatchObject({
      labels: ['second', 'first'],
      notes: [
        expect.stringMatching(/^broken: not a usable key/),
        'lone: this is a public key, and the agent does not have its private key',
        'none: no such file',
      ],
    });
  });

  it('then the other keys of the agent, unless the files are all', async () => {
    const held = { agent: socketPath };
    expect((await list(['second', 'hardware'], held)).labels).toEqual([
      ...['second', 'hardware'],
      ...['agent key first', 'agent key rsa'],
    ]);
    expect((await list(['second', 'hardware'], { ...held, identitiesOnly: true })).labels).toEqual([
      'second',
      'hardware',
    ]);
  });
});

it('the agent signs with its keys, RSA with the hash that the host wants', async () => {
  signed.length = 0;
  const { identities } = await list(['second', 'first'], { agent: socketPath });
  const data = Buffer.from('to be signed');
  const verify = async (index: number, key: ParsedKey, hash?: string) => {
    const signature = await identities[index]?.sign(data, hash);
    return key.verify(data, signature ?? Buffer.of(), hash);
  };
  expect(await verify(0, second.key)).toBe(true);
  expect(signed).toEqual([]);
  expect(await verify(1, first.key)).toBe(true);
  expect(await verify(3, rsa.key, 'sha512')).toBe(true);
  expect(signed).toEqual(['first', 'rsa sha512']);
});

it('a key in the old encrypted form needs its passphrase to be offered, unless its public half is beside it', async () => {
  const passphrase = 'Quitte-7-Kiesel';
  const { privateKey } = generatePem('ec', { namedCurve: 'prime256v1' });
  const pem = privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase });
  writeFileSync(join(folder, 'old'), pem);
  const secret = vi.fn(async () => passphrase);
  const offer = async () => (await list(['old'], {}, 'config', secret)).identities[0]?.publicKey();
  const key = await offer();
  expect([key?.type, secret.mock.calls.length]).toEqual(['ecdsa-sha2-nistp256', 1]);
  writeFileSync(join(folder, 'old.pub'), `${key?.type} ${key?.getPublicSSH().toString('base64')}\n`);
  expect([(await offer())?.getPublicSSH(), secret.mock.calls.length]).toEqual([key?.getPublicSSH(), 1]);
});

it.each([
  ['darwin', 'ssh-add --apple-load-keychain'],
  ['linux', undefined],
] as const)('names the Keychain beside the passphrase only on macOS: %s', async (platform, command) => {
  const { privateKey } = generatePem('ec', { namedCurve: 'prime256v1' });
  const pem = privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'right' });
  writeFileSync(join(folder, 'locked'), pem);
  pretendPlatform(platform);
  const secret = vi.fn(async (_question?: { hint?: { command: string } }) => 'right');
  await (await list(['locked'], {}, 'config', secret)).identities[0]?.publicKey();
  expect(secret.mock.calls.map(([question]) => question?.hint?.command)).toEqual([command]);
});
