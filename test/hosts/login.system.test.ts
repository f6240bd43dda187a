/** Against a real sshd: which keys let us in, from files and from an agent. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { openTransport, openTransports } from '../../src/hosts/connect.ts';
import { MISSING, makeKey, ROOT, type Sshd, startSshd } from './sshd.ts';
import { allowKey, emptyHome, endWorld, makeWorld, publicKey, scripted, tempFolder, type World } from './world.ts';

describe.skipIf(MISSING !== undefined)('SSH login', () => {
  let world: World;
  let sshd: Sshd;
  const user = userInfo().username;
  beforeAll(async () => {
    world = makeWorld();
    sshd = await startSshd(world.folder);
  });
  afterAll(() => endWorld(world));
  beforeEach(() => emptyHome(world));
  /** Logs in with the key that a profile names. */
  const loginWith = (key: string, questions = scripted().questions, server = sshd) =>
    openTransport(world.host(server, { ssh: { identityFile: key } }), world.options({ questions }));
  /** Logs in with what ~/.ssh or an agent has. */
  const login = (options = world.options(), server = sshd) =>
    openTransport({ name: 'pi1', address: '127.0.0.1', ssh: { port: server.port } }, options);

  describe('with key files', () => {
    test.each([
      ['rsa', []],
      ['ecdsa', []],
      ['rsa', ['-m', 'PEM']],
    ])('accepts %s keys from ssh-keygen with %j', async (type, format) => {
      const key = makeKey(join(world.folder, `key-${type}`), type, '', format);
      allowKey(world, key);
      await (await loginWith(key)).close();
    });

    test.each([
      ['OpenSSH format', []],
      ['PEM', ['-m', 'PEM']],
    ])('asks once for the passphrase for all hosts, and again when it is wrong: %s', async (_what, format) => {
      const key = makeKey(join(world.folder, 'locked'), 'ecdsa', 'right one', format);
      allowKey(world, key);
      const { asked, questions } = scripted({ 'key-passphrase': ['wrong', 'right one'] });
      const hosts = ['pi1', 'pi2', 'pi3'].map((name) => world.host(sshd, { name, ssh: { identityFile: key } }));
      const opened = await openTransports(hosts, world.options({ questions }));
      expect([...opened.values()].map((each) => ('close' in each ? 'in' : each.message))).toEqual(['in', 'in', 'in']);
      expect(asked).toEqual([`key-passphrase: Passphrase for ${key}`, `key-passphrase again: Passphrase for ${key}`]);
      await Promise.all([...opened.values()].map((each) => 'close' in each && each.close()));
    });

    test('skips a key after three wrong passphrases', async () => {
      const key = makeKey(join(world.folder, 'locked3'), 'ed25519', 'right one');
      allowKey(world, key);
      const { asked, questions } = scripted({ 'key-passphrase': ['a', 'b', 'c', 'right one'] });
      await expect(loginWith(key, questions)).rejects.toMatchObject({
        code: 'authentication',
        why: expect.stringContaining(`${key} was not unlocked`),
      });
      expect(asked.filter((each) => each.startsWith('key-passphrase'))).toHaveLength(3);
    });

    test('does not ask for the passphrase of a key that the host refuses', async () => {
      const key = makeKey(join(world.folder, 'unwanted'), 'ed25519', 'secret');
      const { asked, questions } = scripted();
      await expect(loginWith(key, questions)).rejects.toMatchObject({ code: 'authentication' });
      expect(asked.filter((each) => each.startsWith('key-passphrase'))).toEqual([]);
    });

    test('uses the default keys in ~/.ssh', async () => {
      makeKey(join(world.home, '.ssh', 'id_ed25519'));
      allowKey(world, join(world.home, '.ssh', 'id_ed25519'));
      await (await login()).close();
    });

    test.each<[string, (path: string) => void, RegExp]>([
      ['missing', () => undefined, /no such file/],
      [
        'broken',
        (path) => writeFileSync(path, '-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n'),
        /not a usable key/,
      ],
      ['a folder', (path) => mkdirSync(path), /It is a folder/],
      ['not a key file', (path) => writeFileSync(path, 'hello\n'), /not a usable key/],
      [
        'a public key without its private key',
        (path) => writeFileSync(path, `${publicKey(world.key)}\n`),
        /Not usable: .*public key/,
      ],
    ])('names the profile’s key file when it is %s', async (what, make, why) => {
      const path = join(world.folder, `bad-${what.replace(/\W/g, '')}`);
      make(path);
      const error: WizardError = await loginWith(path).then(
        () => expect.unreachable(),
        (thrown) => thrown,
      );
      expect(error).toMatchObject({ code: 'authentication', host: 'pi1', why: expect.stringMatching(why) });
      expect(`${error.message} ${error.why}`).toContain(path);
    });

    test.skipIf(ROOT)('fails when the key file cannot be read', async () => {
      const path = makeKey(join(world.folder, 'unreadable'));
      chmodSync(path, 0);
      await expect(loginWith(path)).rejects.toMatchObject({ code: 'authentication' });
    });

    test('suggests another user if none was named, and to make a key if there is none', async () => {
      await expect(login()).rejects.toMatchObject({
        why: expect.stringContaining(`${user} is your username on this computer`),
        next: expect.arrayContaining([expect.stringContaining('pi@127.0.0.1'), 'ssh-keygen -t ed25519']),
      });
    });

    test('reports which keys the host refused, and suggests the ssh-copy-id command', async () => {
      const key = makeKey(join(world.folder, 'stranger'));
      const strict = await startSshd(world.folder, {
        config: ['PasswordAuthentication no', 'KbdInteractiveAuthentication no'],
      });
      await expect(loginWith(key, undefined, strict)).rejects.toMatchObject({
        code: 'authentication',
        message: expect.stringContaining(`denied the login for ${user}.`),
        why: expect.stringMatching(/Tried: key .*stranger\. The host accepts: publickey/),
        next: expect.arrayContaining([`ssh-copy-id -i ${key}.pub -p ${strict.port} ${user}@127.0.0.1`]),
      });
      await strict.stop();
    });

    test('reports when sshd’s MaxAuthTries is too low for the number of keys', async () => {
      const strict = await startSshd(world.folder, { config: ['MaxAuthTries 2'] });
      const keys = Array.from({ length: 4 }, (_, index) => makeKey(join(world.folder, `many${index}`)));
      writeFileSync(join(world.home, '.ssh', 'config'), keys.map((key) => `IdentityFile ${key}\n`).join(''));
      const why = expect.stringContaining('MaxAuthTries');
      await expect(login(undefined, strict)).rejects.toMatchObject({ code: 'authentication', why });
      await strict.stop();
    });
  });

  describe('with an SSH agent', () => {
    let agent: ChildProcess;
    let socket: string;
    let folder: string;
    beforeAll(async () => {
      folder = tempFolder();
      socket = join(folder, 'agent');
      agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
      while (!existsSync(socket)) await new Promise((resolve) => setTimeout(resolve, 10));
    });
    afterAll(() => {
      agent?.kill();
      rmSync(folder, { recursive: true, force: true });
    });
    const add = (key: string) =>
      execFileSync('ssh-add', ['-q', key], {
        env: { ...process.env, SSH_AUTH_SOCK: socket, SSH_ASKPASS_REQUIRE: 'never' },
        stdio: 'ignore',
      });
    const withAgent = (questions = scripted().questions, path = socket) => {
      const options = world.options({ questions });
      return { ...options, environment: { ...options.environment, SSH_AUTH_SOCK: path } };
    };

    test.each(['ed25519', 'rsa', 'ecdsa'])('uses an %s key that only the agent holds', async (type) => {
      const key = makeKey(join(folder, type), type);
      allowKey(world, key);
      add(key);
      rmSync(key);
      rmSync(`${key}.pub`);
      await (await login(withAgent())).close();
      execFileSync('ssh-add', ['-q', '-D'], { env: { ...process.env, SSH_AUTH_SOCK: socket }, stdio: 'ignore' });
    });

    test('does not ask for the passphrase of a key that the agent holds', async () => {
      const key = makeKey(join(folder, 'both'));
      allowKey(world, key);
      add(key);
      execFileSync('ssh-keygen', ['-q', '-p', '-f', key, '-N', 'secret', '-P', '']);
      const { asked, questions } = scripted();
      await (await openTransport(world.host(sshd, { ssh: { identityFile: key } }), withAgent(questions))).close();
      expect(asked).toEqual([]);
    });

    test('tries the configured identity file before the agent’s keys', async () => {
      for (let index = 0; index < 8; index++) add(makeKey(join(folder, `crowd${index}`)));
      await (await openTransport(world.host(sshd), withAgent())).close();
    });

    test('works without the agent when it is not running', async () => {
      await (await openTransport(world.host(sshd), withAgent(undefined, join(folder, 'nobody')))).close();
    });
  });
});
