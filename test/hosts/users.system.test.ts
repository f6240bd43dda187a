/** Passwords and root's rights, with users of our own: an sshd in a private mount namespace, where sudo and PAM are the real ones. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openTransport, openTransports } from '../../src/hosts/connect.ts';
import { gatherFacts } from '../../src/hosts/facts.ts';
import { AcceptedSecrets } from '../../src/hosts/prompter.ts';
import type { ConnectQuestions, Transport } from '../../src/hosts/transport.ts';
import { MISSING_USERS, type Sshd, startSshd } from './sshd.ts';
import { endWorld, makeWorld, scripted, type World } from './world.ts';

const PASSWORD = 'correct horse; $(battery) "staple" \\';
const payload = Buffer.concat([Buffer.from('first line\nsecond\n'), randomBytes(5_000_000)]);

describe.skipIf(MISSING_USERS !== undefined)('an SSH transport for an ordinary user', () => {
  let world: World;
  let sshd: Sshd;
  beforeAll(async () => {
    world = makeWorld();
    const asks = { password: PASSWORD, sudoers: 'ALL=(ALL:ALL) ALL' };
    sshd = await startSshd(world.folder, {
      users: {
        free: { sudoers: 'ALL=(ALL:ALL) NOPASSWD: ALL' },
        half: { password: PASSWORD, sudoers: 'ALL=(ALL:ALL) ALL, NOPASSWD: /bin/sh, NOPASSWD: /usr/bin/sh' },
        asks,
        ptyasks: asks,
        global: asks,
        recent: asks,
        ticketless: asks,
        ttyonly: asks,
        stranger: { password: PASSWORD },
      },
      sudoDefaults: [
        'Defaults !use_pty',
        'Defaults:ptyasks use_pty',
        'Defaults:global,recent timestamp_type=global',
        'Defaults:ticketless timestamp_timeout=0',
        'Defaults:ttyonly requiretty',
        'Defaults passwd_tries=3',
      ],
    });
  }, 60_000);
  afterAll(async () => {
    await endWorld(world);
  });
  async function* inParts() {
    for (let at = 0; at < payload.length; at += 100_000) yield payload.subarray(at, at + 100_000);
  }
  const login = (user: string, changes: { questions?: ConnectQuestions; sudoPassword?: string } = {}, server = sshd) =>
    openTransport(world.host(server, { ssh: { user } }), world.options(changes));

  test.each([
    ['free', 'sudo'],
    ['half', 'sudo'],
    ['asks', 'sudo-password'],
    ['ptyasks', 'sudo-password'],
    ['global', 'sudo-password'],
    ['ticketless', 'sudo-password'],
  ])('runs concurrent commands as root with 5 MB of input each: user %s, %s', async (user, privilege) => {
    const host = await login(user, { sudoPassword: PASSWORD });
    const runs = await Promise.all(
      Array.from({ length: 4 }, (_, index) =>
        host.exec('id -u; echo "$1"; cat', {
          privileged: true,
          input: index % 2 === 0 ? payload : inParts,
          args: [`it's ${index}`],
        }),
      ),
    );
    runs.forEach((run, index) => {
      expect(run.code).toBe(0);
      expect(run.stdout.equals(Buffer.concat([Buffer.from(`0\nit's ${index}\n`), payload]))).toBe(true);
    });
    expect(host.privilege).toBe(privilege);
    expect((await host.exec('id -u', {})).stdout.toString().trim()).not.toBe('0');
    expect(await host.exec('echo out; echo err >&2; exit 1', { privileged: true })).toMatchObject({
      code: 1,
      stdout: Buffer.from('out\n'),
      stderr: Buffer.from('err\n'),
    });
    // Not even after other privileged commands (and their tickets) does the password land in a payload.
    expect((await host.exec('cat', { privileged: true })).stdout.toString()).toBe('');
    await host.close();
  });

  test.each([
    ['the probe', (host: Transport) => host.exec('true', { privileged: true })],
    ['the facts', (host: Transport) => gatherFacts(host, {})],
  ])('neither relies on a password that sudo remembers nor erases it: %s', async (_, inspect) => {
    const host = await login('recent', { sudoPassword: PASSWORD });
    await host.exec('sudo -S -v', { input: Buffer.from(`${PASSWORD}\n`) });
    await inspect(host);
    expect(host.privilege).toBe('sudo-password');
    expect((await host.exec('sudo -n true', {})).code).toBe(0);
    const cat = async () =>
      (await host.exec('cat', { privileged: true, input: Buffer.from('data') })).stdout.toString();
    expect(await cat()).toBe('data');
    await host.exec('sudo -K', {});
    expect(await cat()).toBe('data');
    await host.close();
  });

  test('keeps the password out of arguments and environments of processes on the host', async () => {
    const host = await login('asks', { sudoPassword: PASSWORD });
    const { stdout } = await host.exec('cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | tr "\\0" "\\n"', {
      privileged: true,
    });
    expect(stdout.length).toBeGreaterThan(100);
    expect(stdout.toString()).not.toContain('battery');
    await host.close();
  });

  test('sends no password to a NOPASSWD host that is recorded as requiring one', async () => {
    const host = await login('free', { sudoPassword: PASSWORD });
    host.privilege = 'sudo-password';
    expect((await host.exec('cat', { privileged: true, input: Buffer.from('payload') })).stdout.toString()).toBe(
      'payload',
    );
    expect(host.privilege).toBe('sudo');
    await host.close();
  });

  test('finds etcd on the PATH of root’s login, but runs nothing else from there', async () => {
    const programs = mkdtempSync(join(world.folder, 'programs-'));
    writeFileSync(join(programs, 'etcd'), '#!/bin/sh\necho "etcd Version: 3.5.$(id -u)"\n', { mode: 0o755 });
    for (const name of ['uname', 'stat'])
      writeFileSync(join(programs, name), `#!/bin/sh\n: >${programs}/ran\n`, { mode: 0o755 });
    const sshd = await startSshd(world.folder, { config: [`SetEnv SHLVL=5 PATH=${programs}:/usr/bin:/bin`] });
    const host = await login('root', {}, sshd);
    expect((await gatherFacts(host, {})).etcd).toMatchObject({ path: join(programs, 'etcd'), version: '3.5.65534' });
    await host.exec('stat /', { privileged: true });
    expect(existsSync(join(programs, 'ran'))).toBe(false);
    await host.close();
  });

  test('detects sudo even if a login script prints text', async () => {
    const noisy = await startSshd(world.folder, {
      users: { pi: { sudoers: 'ALL=(ALL) NOPASSWD: ALL' } },
      config: ['SetEnv SHLVL=0'],
    });
    writeFileSync(join(noisy.folder, 'home', 'pi', '.bashrc'), 'echo Welcome; echo none\n');
    const host = await login('pi', {}, noisy);
    expect((await host.exec('id -u', { privileged: true })).stdout.toString()).toMatch(/^Welcome\nnone\n0\n$/);
    expect(host.privilege).toBe('sudo');
    await host.close();
  });

  test('asks once for the sudo password, again when it is wrong, and then remembers it', async () => {
    const { asked, questions } = scripted({ 'sudo-password': ['wrong', PASSWORD] });
    const host = await login('asks', { questions });
    await Promise.all([host.exec('true', { privileged: true }), host.exec('true', { privileged: true })]);
    expect(asked).toEqual([
      'sudo-password: sudo password for asks on pi1',
      'sudo-password again: sudo password for asks on pi1',
    ]);
    await host.close();
  });

  test('fails after three wrong passwords, and never uses the input as a password', async () => {
    const { asked, questions } = scripted({ 'sudo-password': ['a', 'b', 'c', PASSWORD] });
    const host = await login('asks', { questions });
    const run = host.exec('cat', { privileged: true, input: Buffer.from(`${PASSWORD}\n`) });
    await expect(run).rejects.toMatchObject({
      code: 'privilege',
      host: 'pi1',
      why: expect.stringContaining('incorrect'),
    });
    expect(asked).toHaveLength(3);
    await host.close();
  });

  test('tries a wrong password from the environment once, and omits it from the error', async () => {
    const { asked, questions } = scripted({ 'sudo-password': [PASSWORD] });
    const host = await login('asks', { questions, sudoPassword: 'wrong secret' });
    const error = await host.exec('true', { privileged: true }).then(
      () => expect.unreachable(),
      (thrown) => thrown,
    );
    expect(error).toMatchObject({ code: 'privilege', why: expect.stringContaining('incorrect') });
    expect(JSON.stringify(error)).not.toContain('wrong secret');
    expect(asked).toEqual([]);
    await host.close();
  });

  test('fails when the same wrong answer is given twice', async () => {
    const { asked, questions } = scripted({ 'sudo-password': ['wrong', 'wrong', PASSWORD] });
    const host = await login('asks', { questions });
    await expect(host.exec('true', { privileged: true })).rejects.toMatchObject({
      code: 'privilege',
      why: expect.stringContaining('incorrect'),
    });
    expect(asked).toHaveLength(2);
    await host.close();
  });

  test('says how to supply the password when no password is available', async () => {
    const host = await login('asks');
    await expect(host.exec('true', { privileged: true })).rejects.toMatchObject({
      code: 'privilege',
      next: expect.arrayContaining([expect.stringContaining('ETCD_WIZARD_SUDO_PASSWORD')]),
    });
    await host.close();
  });

  test.each([
    ['stranger', /is not allowed to use sudo/],
    ['ttyonly', /terminal/],
  ])('reports why sudo refuses the user %s', async (user, why) => {
    const host = await login(user, { sudoPassword: PASSWORD });
    await expect(host.exec('true', { privileged: true })).rejects.toMatchObject({
      code: 'privilege',
      host: 'pi1',
      why: expect.stringMatching(why),
    });
    await host.close();
  });

  test('ends a command on the host on timeout', async () => {
    const host = await login('free');
    let pid = '';
    const hung = host.exec('echo $$; exec sleep 1000', {
      timeoutMs: 1_000,
      onLine: (line) => {
        pid = line;
      },
    });
    await expect(hung).rejects.toMatchObject({ code: 'timeout' });
    expect(pid).toMatch(/^\d+$/);
    await expect
      .poll(async () => (await host.exec('kill -0 "$1"', { args: [pid] })).code, { timeout: 5_000 })
      .not.toBe(0);
    await host.close();
  });

  test('reports a host without sudo and doas', async () => {
    const bare = await startSshd(world.folder, { users: { pi: {} }, hide: ['/usr/bin/sudo', '/usr/bin/doas'] });
    const host = await login('pi', {}, bare);
    await expect(host.exec('true', { privileged: true })).rejects.toMatchObject({
      code: 'privilege',
      why: expect.stringContaining('Neither sudo nor doas'),
    });
    await host.close();
    await bare.stop();
  });

  describe.skipIf(!existsSync('/usr/bin/doas'))('with doas', () => {
    test('runs commands as root with 5 MB of input when no password is required', async () => {
      const alpine = await startSshd(world.folder, {
        users: { pi: {} },
        hide: ['/usr/bin/sudo'],
        doasConf: 'permit nopass pi as root',
      });
      const host = await login('pi', {}, alpine);
      const { stdout } = await host.exec('id -u; cat', { privileged: true, input: payload });
      expect(stdout.equals(Buffer.concat([Buffer.from('0\n'), payload]))).toBe(true);
      expect(host.privilege).toBe('doas');
      await host.close();
      await alpine.stop();
    });
    test('reports that passwords are unsupported, and the line to add to doas.conf', async () => {
      const alpine = await startSshd(world.folder, {
        users: { pi: {} },
        hide: ['/usr/bin/sudo'],
        doasConf: 'permit pi as root',
      });
      const host = await login('pi', {}, alpine);
      host.privilege = 'none'; // as the facts report it
      await expect(host.exec('true', { privileged: true })).rejects.toMatchObject({
        code: 'privilege',
        next: expect.arrayContaining(['permit nopass pi as root']),
      });
      await host.close();
      await alpine.stop();
    });
  });

  describe('with a login password', () => {
    const withoutKeys = (user: string, server: Sshd, questions: ConnectQuestions, accepted?: AcceptedSecrets) =>
      openTransport(
        { name: 'pi1', address: '127.0.0.1', ssh: { port: server.port, user } },
        world.options({ questions, accepted }),
      );

    test.each([
      ['password', ['KbdInteractiveAuthentication no']],
      ['keyboard-interactive', ['PasswordAuthentication no', 'KbdInteractiveAuthentication yes']],
    ])(
      'asks again when the password is wrong, and not again for a later connection: %s',
      async (_method, config) => {
        const server = await startSshd(world.folder, { users: { pi: { password: PASSWORD } }, config });
        const { asked, questions } = scripted({ 'ssh-password': ['wrong', PASSWORD] });
        const accepted = new AcceptedSecrets();
        const host = await withoutKeys('pi', server, questions, accepted);
        expect((await host.exec('id -un')).stdout.toString()).toBe('pi\n');
        await (await withoutKeys('pi', server, questions, accepted)).close();
        expect(asked).toEqual([
          `ssh-password: Password for pi on pi1 (127.0.0.1:${server.port})`,
          `ssh-password again: Password for pi on pi1 (127.0.0.1:${server.port})`,
        ]);
        await host.close();
        await server.stop();
      },
      60_000,
    );

    test('asks for one host after the other, and offers the password of the first', async () => {
      const servers = [0, 1].map(() => startSshd(world.folder, { users: { pi: { password: PASSWORD } } }));
      const [first, second] = await Promise.all(servers);
      const { asked, questions } = scripted({ 'ssh-password': [PASSWORD, ''] });
      const hosts = [first, second].map((server, index) => ({
        name: `pi${index + 1}`,
        address: '127.0.0.1',
        ssh: { port: server?.port ?? 0, user: 'pi' },
      }));
      const opened = await openTransports(hosts, world.options({ questions }));
      expect(asked).toHaveLength(2);
      expect(asked[1]).toMatch(/\(Enter: same as pi[12]\)$/);
      for (const host of opened.values()) {
        if ('message' in host) throw host;
        await host.close();
      }
      await Promise.all([first?.stop(), second?.stop()]);
    }, 60_000);

    test('fails after three wrong passwords or without a prompt, and omits passwords from the error', async () => {
      const server = await startSshd(world.folder, {
        users: { pi: { password: PASSWORD } },
        config: ['KbdInteractiveAuthentication no'],
      });
      const { asked, questions } = scripted({ 'ssh-password': ['bad1', 'bad2', 'bad3', PASSWORD] });
      const error = await withoutKeys('pi', server, questions).then(
        () => expect.unreachable(),
        (thrown) => thrown,
      );
      expect(error).toMatchObject({ code: 'authentication', why: expect.stringContaining('password') });
      expect(JSON.stringify(error)).not.toMatch(/bad[123]/);
      expect(asked).toHaveLength(3);
      await expect(withoutKeys('pi', server, scripted().questions)).rejects.toMatchObject({ code: 'authentication' });
      await server.stop();
    }, 60_000);

    test('sends key and password when the host requires both', async () => {
      const server = await startSshd(world.folder, {
        users: { pi: { password: PASSWORD } },
        config: ['AuthenticationMethods publickey,password'],
      });
      const { questions } = scripted({ 'ssh-password': [PASSWORD] });
      const host = await openTransport(world.host(server, { ssh: { user: 'pi' } }), world.options({ questions }));
      expect((await host.exec('id -un')).stdout.toString()).toBe('pi\n');
      await host.close();
      await server.stop();
    });

    test('does not ask for the password when a key is accepted', async () => {
      const { asked, questions } = scripted({ 'ssh-password': [PASSWORD] });
      await (await login('asks', { questions })).close();
      expect(asked).toEqual([]);
    });

    test('uses test users that do not exist on this machine', () => {
      expect(readFileSync('/etc/passwd', 'utf8')).not.toMatch(/^ptyasks:/m);
    });
  });
});
