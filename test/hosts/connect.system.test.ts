/** Against real sshds: bastions, and what is said when there is no way to a host. */

import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { openTransport, openTransports } from '../../src/hosts/connect.ts';
import { freePort, MISSING, makeKey, type Sshd, startSshd } from './sshd.ts';
import { allowKey, emptyHome, endWorld, makeWorld, publicKey, type World } from './world.ts';

describe.skipIf(MISSING !== undefined)('SSH connections', () => {
  let world: World;
  let sshd: Sshd;
  const user = userInfo().username;
  beforeAll(async () => {
    world = makeWorld();
    sshd = await startSshd(world.folder);
  });
  afterAll(() => endWorld(world));
  beforeEach(() => emptyHome(world));

  describe('bastions', () => {
    let bastion: Sshd;
    let second: Sshd;
    beforeAll(async () => {
      bastion = await startSshd(world.folder);
      second = await startSshd(world.folder);
    });
    afterAll(async () => {
      await bastion?.stop();
      await second?.stop();
    });
    const logins = (server: Sshd) => server.log().match(/Accepted publickey/g)?.length ?? 0;
    const config = (text: string) =>
      writeFileSync(
        join(world.home, '.ssh', 'config'),
        `Host bastion\n  HostName 127.0.0.1\n  Port ${bastion.port}\n  User ${user}\n  IdentityFile ${world.key}\n${text}`,
      );

    test('carry 20 hosts over one connection, which closes with the last host', async () => {
      config('');
      const before = logins(bastion);
      const hosts = Array.from({ length: 20 }, (_, index) =>
        world.host(sshd, { name: `pi${index}`, ssh: { jump: 'bastion' } }),
      );
      const options = world.options();
      const opened = await openTransports(hosts, options);
      const outputs = await Promise.all(
        [...opened.values()].map(async (each) =>
          'exec' in each ? (await each.exec('echo in')).stdout.toString() : each.message,
        ),
      );
      expect(outputs).toEqual(hosts.map(() => 'in\n'));
      expect(logins(bastion) - before).toBe(1);
      const recorded = readFileSync(options.ownKnownHosts, 'utf8');
      for (const port of [bastion.port, sshd.port]) expect(recorded).toContain(`[127.0.0.1]:${port} `);
      await Promise.all([...opened.values()].map((each) => 'close' in each && each.close()));
      await expect.poll(() => bastion.log()).toMatch(/disconnected by user|Connection closed|Disconnected from/);
    });

    test('can form a chain of two in ~/.ssh/config', async () => {
      config(
        `Host pi\n  HostName 127.0.0.1\n  ProxyJump bastion,${user}@127.0.0.1:${second.port}\nHost *\n  IdentityFile ${world.key}\n`,
      );
      const before = [logins(bastion), logins(second)];
      await (await openTransport(world.host(sshd, { ssh: { host: 'pi' } }), world.options())).close();
      expect([logins(bastion), logins(second)]).toEqual(before.map((count) => count + 1));
    });

    test('are not reached through themselves when "Host *" sets ProxyJump', async () => {
      config('Host *\n  ProxyJump bastion\n');
      await (await openTransport(world.host(sshd), world.options())).close();
    });

    test('are refused when they form a loop', async () => {
      config(`  ProxyJump other\nHost other\n  HostName 127.0.0.2\n  ProxyJump bastion\n`);
      await expect(
        openTransport(world.host(sshd, { ssh: { jump: 'bastion' } }), world.options()),
      ).rejects.toMatchObject({ code: 'bad-input', host: 'pi1' });
    });

    test('stop the connections to all hosts behind them when their host key has changed', async () => {
      config('');
      writeFileSync(
        join(world.home, '.ssh', 'known_hosts'),
        `[127.0.0.1]:${bastion.port} ${publicKey(makeKey(join(world.folder, 'imposter')))}\n`,
      );
      const opened = await openTransports(
        ['pi1', 'pi2'].map((name) => world.host(sshd, { name, ssh: { jump: 'bastion' } })),
        world.options(),
      );
      expect([...opened.values()]).toMatchObject([
        { code: 'host-key-changed', host: 'pi1' },
        { code: 'host-key-changed', host: 'pi2' },
      ]);
    });

    test('are named when the host behind them refuses, or when they forbid forwarding', async () => {
      config('');
      const closed = await freePort();
      await expect(
        openTransport(world.host({ port: closed }, { ssh: { jump: 'bastion' } }), world.options()),
      ).rejects.toMatchObject({
        code: 'connect',
        message: expect.stringContaining('through bastion'),
        why: expect.stringContaining('refused the connection'),
      });
      const strict = await startSshd(world.folder, { config: ['AllowTcpForwarding no'] });
      const jump = `${user}@127.0.0.1:${strict.port}`;
      makeKey(join(world.home, '.ssh', 'id_ed25519'));
      allowKey(world, join(world.home, '.ssh', 'id_ed25519'));
      await expect(openTransport(world.host(sshd, { ssh: { jump } }), world.options())).rejects.toMatchObject({
        code: 'connect',
        why: expect.stringContaining('AllowTcpForwarding'),
      });
      await strict.stop();
    });
  });

  describe('that fail', () => {
    const listen = (server: Server) =>
      new Promise<number>((resolve) =>
        server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port)),
      );
    const failure = (host: Parameters<typeof openTransport>[0], changes = {}): Promise<WizardError> =>
      openTransport(host, world.options(changes)).then(
        () => expect.unreachable(),
        (thrown) => thrown,
      );

    test('report a closed port, and suggest the ssh command to try', async () => {
      const port = await freePort();
      const error = await failure(world.host({ port }));
      expect(error).toMatchObject({
        code: 'connect',
        host: 'pi1',
        step: 'connecting',
        why: expect.stringContaining('nothing is listening'),
      });
      expect(error.message).toContain(`${user}@127.0.0.1:${port}`);
      expect(error.next).toContain(`ssh -i ${world.key} -p ${port} ${user}@127.0.0.1`);
    });

    test('report a host name that does not resolve', async () => {
      expect(await failure({ name: 'pi1', address: '10.0.0.1', ssh: { host: 'no-such-name.invalid' } })).toMatchObject({
        code: 'connect',
        why: expect.stringContaining('Cannot resolve'),
      });
    });

    test('report a server that does not speak SSH', async () => {
      const web = createHttpServer((_request, response) => response.end('hello'));
      const port = await listen(web);
      expect(await failure(world.host({ port }), { readyMs: 2_000 })).toMatchObject({
        code: 'connect',
        why: expect.stringMatching(/not an SSH server/),
      });
      web.close();
    });

    test('report a server that closes the connection at once', async () => {
      const closing = createServer((socket) => socket.destroy());
      const port = await listen(closing);
      expect(await failure(world.host({ port }))).toMatchObject({
        code: 'connect',
        why: expect.stringContaining('closed the connection'),
      });
      closing.close();
    });

    // A stand-in for the first connections: Debian 12 has no sshd with penalties.
    test('wait for an sshd that turns this computer away after failed logins', async () => {
      let refusals = 2;
      const door = createServer((socket) => {
        socket.on('error', () => undefined);
        if (refusals-- > 0) return socket.end('Not allowed at this time\r\n');
        const inner = connect(sshd.port, '127.0.0.1').on('error', () => socket.destroy());
        socket.pipe(inner).pipe(socket);
      });
      const waits: string[] = [];
      const host = world.host({ port: await listen(door) });
      const onWait = (name: string, reason: string) => void waits.push(`${name}: ${reason}`);
      const opened = await openTransport(host, world.options({ readyMs: 900, onWait }));
      await opened.close();
      expect(waits).toHaveLength(2);
      expect(waits[0]).toContain('Not allowed at this time');

      refusals = 1000;
      expect(await failure(host, { readyMs: 400 })).toMatchObject({
        code: 'connect',
        why: expect.stringContaining('PerSourcePenalties'),
      });
      door.close();
    });

    test('report an interruption', async () => {
      const silent = createServer((socket) => void socket.on('error', () => undefined));
      const port = await listen(silent);
      const stop = new AbortController();
      setTimeout(() => stop.abort(), 100);
      expect(await failure(world.host({ port }), { signal: stop.signal })).toMatchObject({ code: 'interrupted' });
      expect(await failure(world.host(sshd), { signal: stop.signal })).toMatchObject({ code: 'interrupted' });
      silent.close();
    });

    test('show no further prompts after the user interrupts one', async () => {
      const stop = new AbortController();
      let questions = 0;
      const hosts = ['pi1', 'pi2', 'pi3'].map((name) => world.host(sshd, { name }));
      const opened = await openTransports(
        hosts,
        world.options({
          acceptNewHostKeys: false,
          signal: stop.signal,
          questions: {
            secret: async () => undefined,
            acceptHostKey: async () => {
              questions++;
              await new Promise((resolve) => setTimeout(resolve, 100));
              stop.abort();
              throw new WizardError('interrupted', 'Interrupted.');
            },
          },
        }),
      );
      expect([...opened.values()]).toMatchObject(hosts.map(() => ({ code: 'interrupted' })));
      await new Promise((resolve) => setTimeout(resolve, 200));
      expect(questions).toBe(1);
    });

    test('report the error of a failed prompt', async () => {
      const key = makeKey(join(world.folder, 'refused'), 'ed25519', 'secret');
      allowKey(world, key);
      const questions = {
        acceptHostKey: async () => true,
        secret: async () => {
          throw new WizardError('no-terminal', 'Nobody is here.');
        },
      };
      const host = world.host(sshd, { ssh: { identityFile: key } });
      expect(await failure(host, { questions })).toMatchObject({ code: 'no-terminal' });
    });

    test('do not affect connections to other hosts', async () => {
      const states: string[] = [];
      const hosts = [world.host(sshd, { name: 'good' }), world.host({ port: await freePort() }, { name: 'bad' })];
      const opened = await openTransports(
        hosts,
        world.options({ onState: (host, state) => void states.push(`${host} ${state}`) }),
      );
      expect(opened.get('bad')).toBeInstanceOf(WizardError);
      const good = opened.get('good');
      expect(good).toMatchObject({ kind: 'ssh', host: 'good', label: `${user}@127.0.0.1:${sshd.port}` });
      expect(states.sort()).toEqual(['bad connecting', 'bad failed', 'good connected', 'good connecting']);
      if (good && 'close' in good) await good.close();
    });
  });
});
