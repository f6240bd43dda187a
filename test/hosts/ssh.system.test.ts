/** Against a real sshd: commands, limits, dials, what breaks. */
import { randomBytes } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { openTransport, openTransports } from '../../src/hosts/connect.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { freePort, MISSING, ROOT, type Sshd, startSshd } from './sshd.ts';
import { endWorld, makeWorld, type World } from './world.ts';

describe.skipIf(MISSING !== undefined)('an SSH transport', () => {
  let world: World;
  let sshd: Sshd;
  let pi: Transport;
  beforeAll(async () => {
    world = makeWorld();
    sshd = await startSshd(world.folder);
    pi = await openTransport(world.host(sshd), world.options());
  });
  afterAll(async () => {
    await pi?.close();
    await endWorld(world);
  });

  test('returns exit status and both outputs, and passes special characters in arguments', async () => {
    const hostile = ["it's", '$(touch /tmp/owned)', 'a b', '', '`x`', 'new\nline', '-n', '\\'];
    const result = await pi.exec('printf "%s|" "$@"; echo problem >&2; exit 3', { args: hostile });
    expect(result).toMatchObject({
      code: 3,
      stdout: Buffer.from(hostile.map((each) => `${each}|`).join('')),
      stderr: Buffer.from('problem\n'),
    });
    expect(result.elapsedMs).toBeGreaterThan(0);
  });

  test('returns the signal that killed a command', async () => {
    expect(await pi.exec('kill -KILL $$')).toMatchObject({ code: null, signal: 'SIGKILL' });
  });

  test('closes standard input when there is no input', async () => {
    expect((await pi.exec('wc -c')).stdout.toString().trim()).toBe('0');
  });

  test('transfers 5 MB of binary data unchanged in both directions', async () => {
    const input = randomBytes(5_000_000);
    expect((await pi.exec('cat', { input, onLine: () => undefined })).stdout.equals(input)).toBe(true);
  });

  test('reports each line once it is complete, even if it arrives in parts', async () => {
    const reported: string[] = [];
    const halves = `printf 'a\\303'; sleep 0.2; printf '\\274b\\n\\nc'; sleep 0.2; echo d >&2`;
    const { stdout } = await pi.exec(halves, { onLine: (line, stream) => reported.push(`${stream} ${line}`) });
    expect(reported).toEqual(['stdout aüb', 'stderr d', 'stdout c']);
    expect(stdout.toString()).toBe('aüb\n\nc');
  });

  test('ignores input that the command does not read', async () => {
    expect(await pi.exec('exit 5', { input: randomBytes(3_000_000) })).toMatchObject({ code: 5 });
  });

  test('runs 30 commands, at most 8 at a time', async () => {
    const runs = await Promise.all(
      Array.from({ length: 30 }, (_, index) =>
        pi.exec('date +%s%N; sleep 0.1; date +%s%N; echo "$1"', { args: [String(index)] }),
      ),
    );
    expect(runs.map((run) => run.stdout.toString().trim().split('\n')[2])).toEqual(
      runs.map((_, index) => String(index)),
    );
    const spans = runs.map((run) => run.stdout.toString().split('\n').slice(0, 2).map(BigInt));
    const atOnce = spans.map(
      ([start]) =>
        spans.filter(
          ([from, to]) => from !== undefined && to !== undefined && start !== undefined && from <= start && start < to,
        ).length,
    );
    expect(Math.max(...atOnce)).toBeLessThanOrEqual(8);
    expect(Math.max(...atOnce)).toBeGreaterThan(1);
  });

  // sshd delivers signals only where it has given up root: tested as an ordinary user in users.test.ts too.
  test('ends a command on timeout, also on the host unless the login is root', async () => {
    let pid = '';
    const hung = pi.exec('echo $$; exec sleep 1000', {
      timeoutMs: 1_000,
      label: 'waiting for nothing',
      onLine: (line) => {
        pid = line;
      },
    });
    await expect(hung).rejects.toMatchObject({
      code: 'timeout',
      host: 'pi1',
      step: 'waiting for nothing',
      why: expect.stringContaining('1 s'),
    });
    expect(pid).toMatch(/^\d+$/);
    if (ROOT) await pi.exec('kill "$1"', { args: [pid] });
    await expect
      .poll(async () => (await pi.exec('kill -0 "$1"', { args: [pid] })).code, { timeout: 5_000 })
      .not.toBe(0);
  });

  test('ends running and queued commands on an interruption', async () => {
    // sshd does not signal root's commands. They keep their sessions, which later tests would lack on a shared connection.
    const busy = await openTransport(world.host(sshd), world.options());
    onTestFinished(() => busy.close());
    const stop = new AbortController();
    const runs = Array.from({ length: 12 }, () => busy.exec('sleep 60', { signal: stop.signal }));
    setTimeout(() => stop.abort(), 200);
    for (const run of await Promise.allSettled(runs))
      expect(run).toMatchObject({ status: 'rejected', reason: { code: 'interrupted' } });
    expect((await busy.exec('echo still there')).stdout.toString()).toBe('still there\n');
  });

  test('does not finish a canceled upload to a command that ignores the signal, as under sudo', async () => {
    // It needs two sessions at once, and a refused session in an earlier test may have left the shared connection only one.
    const own = await openTransport(world.host(sshd), world.options());
    onTestFinished(() => own.close());
    const stop = new AbortController();
    const input = Buffer.alloc(16 << 20);
    const args = [(await own.exec('mktemp -d')).stdout.toString().trim()];
    const receive = 'trap "" TERM; cd "$1"; : >started; until [ -e go ]; do sleep 0.1; done; wc -c >count';
    const upload = own.exec(receive, { args, input, signal: stop.signal });
    await own.exec('until [ -e "$1/started" ]; do sleep 0.1; done', { args });
    stop.abort();
    await expect(upload).rejects.toMatchObject({ code: 'interrupted' });
    const count = 'cd "$1"; : >go; until [ -s count ]; do sleep 0.1; done; cat count; rm -r "$1"';
    expect(Number((await own.exec(count, { args })).stdout)).toBeLessThan(input.length);
  });

  test('fails when the output exceeds 64 MiB', async () => {
    await expect(pi.exec('cat /dev/zero', { label: 'reading' })).rejects.toMatchObject({
      code: 'remote',
      why: expect.stringContaining('64 MiB'),
    });
    expect((await pi.exec('echo still there')).stdout.toString()).toBe('still there\n');
  });

  test('names host and step when the connection breaks', async () => {
    const doomed = await openTransport(world.host(sshd, { name: 'doomed' }), world.options());
    const run = doomed.exec('kill -KILL "$PPID"; sleep 10', { label: 'installing files' });
    await expect(run).rejects.toMatchObject({ code: 'connect', host: 'doomed', step: 'installing files' });
    await expect(doomed.exec('true')).rejects.toMatchObject({ code: 'connect' });
    await expect(doomed.dial('127.0.0.1', 1)).rejects.toMatchObject({ reason: 'closed' });
    await doomed.close();
  });

  test('detects a frozen host by missing keepalive replies', async () => {
    const frozen = await openTransport(world.host(sshd, { name: 'frozen' }), world.options({ keepaliveMs: 150 }));
    const { stdout } = await frozen.exec('echo "$PPID"');
    const daemon = Number(stdout.toString());
    try {
      process.kill(daemon, 'SIGSTOP');
      await expect(frozen.exec('sleep 30')).rejects.toMatchObject({
        code: 'connect',
        why: expect.stringContaining('stopped responding'),
      });
    } finally {
      process.kill(daemon, 'SIGCONT');
      await frozen.close();
    }
  });

  test.each([1, 3])('runs fewer commands at a time on a host with MaxSessions %i', async (sessions) => {
    const narrow = await startSshd(world.folder, { config: [`MaxSessions ${sessions}`] });
    const transport = await openTransport(world.host(narrow), world.options());
    const runs = await Promise.all(
      Array.from({ length: 12 }, (_, index) => transport.exec('sleep 0.05; echo "$1"', { args: [String(index)] })),
    );
    expect(runs.map((run) => run.stdout.toString().trim())).toEqual(runs.map((_, index) => String(index)));
    await transport.close();
    await narrow.stop();
  });

  test('can be opened to 50 hosts at once', async () => {
    const hosts = Array.from({ length: 50 }, (_, index) => world.host(sshd, { name: `pi${index}` }));
    const states: string[] = [];
    const transports = await openTransports(
      hosts,
      world.options({ onState: (host, state) => void states.push(`${host} ${state}`) }),
    );
    const outputs = await Promise.all(
      [...transports].map(async ([name, each]) =>
        'exec' in each ? (await each.exec('echo "$1"', { args: [name] })).stdout.toString().trim() : each.message,
      ),
    );
    expect(outputs).toEqual(hosts.map((host) => host.name));
    expect(states.filter((state) => state.endsWith(' connected'))).toHaveLength(50);
    await Promise.all([...transports.values()].map((each) => 'close' in each && each.close()));
  });

  describe('dial', () => {
    let echo: Server;
    let port: number;
    beforeAll(async () => {
      port = await freePort();
      echo = createServer((socket) => socket.on('error', () => undefined).end('hello'));
      await new Promise<void>((resolve) => echo.listen(port, '127.0.0.1', resolve));
    });
    afterAll(() => void echo.close());

    test('connects to a port on the host', async () => {
      const stream = await pi.dial('127.0.0.1', port);
      expect(await text(stream)).toBe('hello');
    });
    test('reports a refused connection', async () =>
      expect(pi.dial('127.0.0.1', await freePort())).rejects.toMatchObject({ reason: 'refused' }));
    test('reports a name that does not resolve', async () =>
      expect(pi.dial('no-such-name.invalid', 2379, { timeoutMs: 20_000 })).rejects.toMatchObject({
        reason: 'unresolved',
      }));
    test('reports a timeout', async () => {
      const frozen = await openTransport(world.host(sshd), world.options());
      const daemon = Number((await frozen.exec('echo "$PPID"')).stdout.toString());
      try {
        process.kill(daemon, 'SIGSTOP');
        await expect(frozen.dial('127.0.0.1', port, { timeoutMs: 150 })).rejects.toMatchObject({ reason: 'timeout' });
      } finally {
        process.kill(daemon, 'SIGCONT');
        await frozen.close();
      }
    });
    test('reports forbidden forwarding', async () => {
      const strict = await startSshd(world.folder, { config: ['AllowTcpForwarding no'] });
      const transport = await openTransport(world.host(strict), world.options());
      await expect(transport.dial('127.0.0.1', port)).rejects.toMatchObject({ reason: 'prohibited' });
      await transport.close();
      await strict.stop();
    });
    test('opens 100 connections at once', async () => {
      const replies = await Promise.all(
        Array.from({ length: 100 }, async () => text(await pi.dial('127.0.0.1', port))),
      );
      expect(new Set(replies)).toEqual(new Set(['hello']));
    });
  });

  test.skipIf(!ROOT)('runs privileged commands without sudo when logged in as root', async () => {
    expect((await pi.exec('id -u', { privileged: true })).stdout.toString().trim()).toBe('0');
    expect(pi.privilege).toBe('root');
  });

  test('can be closed twice, and then refuses commands', async () => {
    const short = await openTransport(world.host(sshd), world.options());
    await short.close();
    await short.close();
    await expect(short.exec('true')).rejects.toMatchObject({ code: 'connect' });
  });
});
