/** Against a real sshd: whose host key is believed. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { openTransport, openTransports } from '../../src/hosts/connect.ts';
import { MISSING, makeKey, type Sshd, startSshd } from './sshd.ts';
import { emptyHome, endWorld, fingerprint, makeWorld, publicKey, scripted, type World } from './world.ts';

describe.skipIf(MISSING !== undefined)('openTransport', () => {
  let world: World;
  let sshd: Sshd;
  beforeAll(async () => {
    world = makeWorld();
    sshd = await startSshd(world.folder, { hostKeyTypes: ['ed25519', 'rsa', 'ecdsa'] });
  });
  afterAll(() => endWorld(world));
  beforeEach(() => emptyHome(world));

  describe('with host keys', () => {
    const known = (text: string) => writeFileSync(join(world.home, '.ssh', 'known_hosts'), text);

    test('asks once to accept an unknown key, and records it in the wizard’s own file (0600)', async () => {
      const { asked, questions } = scripted();
      const options = world.options({ questions, acceptNewHostKeys: false });
      for (let run = 0; run < 2; run++) await (await openTransport(world.host(sshd), options)).close();
      expect(asked).toEqual([`host-key pi1 ${fingerprint(sshd.hostKey)}`]);
      expect(readFileSync(options.ownKnownHosts, 'utf8')).toBe(`[127.0.0.1]:${sshd.port} ${publicKey(sshd.hostKey)}\n`);
      expect(statSync(options.ownKnownHosts).mode & 0o777).toBe(0o600);
      expect(existsSync(join(world.home, '.ssh', 'known_hosts'))).toBe(false);
    });

    test('keeps the connection through later key exchanges, without another question', async () => {
      const rekeying = await startSshd(world.folder, { config: ['RekeyLimit 256K'] });
      const { asked, questions } = scripted();
      const transport = await openTransport(
        world.host(rekeying),
        world.options({ questions, acceptNewHostKeys: false }),
      );
      for (let run = 0; run < 3; run++)
        expect((await transport.exec('head -c 500000 /dev/zero')).stdout).toHaveLength(500_000);
      expect(asked).toHaveLength(1);
      await transport.close();
      await rekeying.stop();
    });

    test('stops before the login when the user does not accept an unknown key', async () => {
      const { questions } = scripted({}, false);
      const options = world.options({ questions, acceptNewHostKeys: false });
      const before = sshd.log().length;
      await expect(openTransport(world.host(sshd), options)).rejects.toMatchObject({
        code: 'host-key-unknown',
        host: 'pi1',
        why: expect.stringContaining(fingerprint(sshd.hostKey)),
        next: expect.arrayContaining([expect.stringContaining('--accept-new-host-keys')]),
      });
      expect(sshd.log().slice(before)).not.toMatch(/publickey|Failed|user/);
      expect(existsSync(options.ownKnownHosts)).toBe(false);
    });

    test('records an accepted key even if the host does not let the user in', async () => {
      const { asked, questions } = scripted();
      const options = world.options({ questions, acceptNewHostKeys: false });
      const host = world.host(sshd, { ssh: { identityFile: makeKey(join(world.folder, 'refused'), 'ed25519') } });
      for (let run = 0; run < 2; run++)
        await expect(openTransport(host, options)).rejects.toMatchObject({ code: 'authentication' });
      expect(asked.filter((each) => each.startsWith('host-key'))).toHaveLength(1);
    });

    test('accepts a key from the user’s hashed known_hosts without a prompt', async () => {
      known(`[127.0.0.1]:${sshd.port} ${publicKey(sshd.hostKey)}\n`);
      execFileSync('ssh-keygen', ['-q', '-H', '-f', join(world.home, '.ssh', 'known_hosts')], { stdio: 'ignore' });
      expect(readFileSync(join(world.home, '.ssh', 'known_hosts'), 'utf8')).toMatch(/^\|1\|/);
      const { asked, questions } = scripted();
      const options = world.options({ questions, acceptNewHostKeys: false });
      await (await openTransport(world.host(sshd), options)).close();
      expect(asked).toEqual([]);
      expect(existsSync(options.ownKnownHosts)).toBe(false);
    });

    test.each(['rsa', 'ecdsa'])('requests the %s key when known_hosts has only that one', async (type) => {
      known(`[127.0.0.1]:${sshd.port} ${publicKey(join(sshd.folder, `host_${type}`))}\n`);
      await (await openTransport(world.host(sshd), world.options({ acceptNewHostKeys: false }))).close();
    });

    test('refuses a changed key unless a person confirms it, and prints both fingerprints and the command to remove the old one', async () => {
      const other = makeKey(join(world.folder, 'other'));
      known(`# mine\n[127.0.0.1]:${sshd.port} ${publicKey(other)}\n`);
      const file = join(world.home, '.ssh', 'known_hosts');
      await expect(openTransport(world.host(sshd), world.options())).rejects.toMatchObject({
        code: 'host-key-changed',
        host: 'pi1',
      });
      const error: WizardError = await openTransport(world.host(sshd), world.options()).then(
        () => expect.unreachable(),
        (thrown) => thrown,
      );
      for (const part of [fingerprint(sshd.hostKey), fingerprint(other), `${file}:2`])
        expect(error.why).toContain(part);
      const command = error.next.find((line) => line.startsWith('ssh-keygen -R')) ?? '';
      execFileSync('sh', ['-c', command], { stdio: 'ignore' });
      await (await openTransport(world.host(sshd), world.options())).close();
    });

    test('recognizes the key of another host, which has this address now', async () => {
      const other = makeKey(join(world.folder, 'other'));
      known(`[127.0.0.1]:${sshd.port} ${publicKey(other)}\npi2 ${publicKey(sshd.hostKey)}\n`);
      await expect(openTransport(world.host(sshd), world.options())).rejects.toMatchObject({
        code: 'host-key-changed',
        why: expect.stringMatching(/known_hosts:2 lists for pi2, so that host seems to have this address now/),
      });
    });

    test.each([
      ['its own key', '', true, undefined],
      ['another key', '', false, 'host-key-unknown'],
      ['a revoked key', '@revoked ', true, 'host-key-revoked'],
    ])('decides without a prompt on a member that moved and presents %s', async (name, marker, isSame, code) => {
      const key = isSame ? sshd.hostKey : makeKey(join(world.folder, name));
      known(`${marker}[127.0.0.2]:${sshd.port} ${publicKey(key)}\n`);
      const { asked, questions } = scripted();
      const { ssh } = world.host(sshd);
      const lastSeen = { address: '127.0.0.2', hasMoved: true };
      const host = { name: 'pi1', address: '127.0.0.1', ssh: { ...ssh, host: undefined }, lastSeen };
      const [opened] = (await openTransports([host], world.options({ questions, acceptNewHostKeys: false }))).values();
      expect(opened instanceof Error ? opened.code : await opened?.close()).toBe(code);
      expect(asked).toEqual([]);
    });

    test('refuses a revoked key', async () => {
      known(`@revoked * ${publicKey(sshd.hostKey)}\n`);
      await expect(openTransport(world.host(sshd), world.options())).rejects.toMatchObject({
        code: 'host-key-revoked',
        why: expect.stringContaining('known_hosts:1'),
      });
    });

    test('refuses what RevokedHostKeys lists, as keys or in a list by ssh-keygen', async () => {
      known(`[127.0.0.1]:${sshd.port} ${publicKey(sshd.hostKey)}\n`);
      const list = join(world.home, '.ssh', 'revoked');
      writeFileSync(join(world.home, '.ssh', 'config'), 'Host *\n  RevokedHostKeys ~/.ssh/revoked\n');
      const open = async () => await (await openTransport(world.host(sshd), world.options())).close();
      const refused = { code: 'host-key-revoked', why: expect.stringContaining(list) };
      await expect(open(), 'without the list').rejects.toMatchObject({
        code: 'state',
        why: expect.stringContaining(list),
      });

      const [mine, other] = [publicKey(sshd.hostKey), publicKey(makeKey(join(world.folder, 'stolen')))];
      writeFileSync(list, `# stolen\n\n${other}\n`);
      await open();
      writeFileSync(list, `${other}\n${mine} pi1\n`);
      await expect(open()).rejects.toMatchObject(refused);
      const specification = join(world.folder, 'specification');
      for (const kind of ['key', 'sha1', 'sha256']) {
        const write = (...keys: string[]) => {
          writeFileSync(specification, keys.map((key) => `${kind}: ${key}\n`).join(''));
          execFileSync('ssh-keygen', ['-q', '-k', '-f', list, specification], { stdio: 'ignore' });
        };
        write(other);
        await open();
        write(other, mine);
        await expect(open(), kind).rejects.toMatchObject(refused);
      }
      writeFileSync(list, readFileSync(list).subarray(0, -40));
      await expect(open(), 'cut off').rejects.toMatchObject({ code: 'state' });
    });

    test('fails when known_hosts cannot be read', async () => {
      mkdirSync(join(world.home, '.ssh', 'known_hosts'));
      await expect(openTransport(world.host(sshd), world.options())).rejects.toMatchObject({ code: 'state' });
    });

    test('records the keys of many new hosts at once, also after an incomplete line', async () => {
      mkdirSync(join(world.folder, 'own'), { recursive: true });
      writeFileSync(join(world.folder, 'own', 'known_hosts'), 'half a li');
      const aliases = Array.from({ length: 10 }, (_, index) => `alias${index}`);
      writeFileSync(
        join(world.home, '.ssh', 'config'),
        aliases.map((alias) => `Host ${alias}\n  HostName 127.0.0.1\n  HostKeyAlias ${alias}\n`).join(''),
      );
      const options = world.options();
      const opened = await openTransports(
        aliases.map((alias) => world.host(sshd, { name: alias, ssh: { host: alias } })),
        options,
      );
      await Promise.all([...opened.values()].map((each) => 'close' in each && each.close()));
      const lines = readFileSync(options.ownKnownHosts, 'utf8').trim().split('\n');
      expect(lines.map((line) => line.split(' ')[0]).sort()).toEqual([...aliases, 'half'].sort());
    });

    test('prompts only once when the answer takes longer than sshd’s LoginGraceTime', async () => {
      const hasty = await startSshd(world.folder, { config: ['LoginGraceTime 3'] });
      const { asked, questions } = scripted();
      const slow = {
        ...questions,
        acceptHostKey: async (key: Parameters<typeof questions.acceptHostKey>[0]) => {
          await new Promise((resolve) => setTimeout(resolve, 4_500));
          return questions.acceptHostKey(key);
        },
      };
      const transport = await openTransport(
        world.host(hasty),
        world.options({ questions: slow, acceptNewHostKeys: false, readyMs: 4_000 }),
      );
      expect((await transport.exec('echo in')).stdout.toString()).toBe('in\n');
      expect(asked).toHaveLength(1);
      await transport.close();
      await hasty.stop();
    });
  });
});
