import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { measureFsync } from '../../src/hosts/disk.ts';
import { buildChildEnvironment, createLocalTransport } from '../../src/hosts/local.ts';
import DISK_SCRIPT from '../../src/hosts/scripts/disk.sh';
import { WAIT_MS } from '../setup/limits.ts';
import { pretendPlatform } from '../setup/platform.ts';
import { shells, temporary } from './shells.ts';

let folder: string;
beforeEach(() => {
  folder = temporary();
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});
const transport = createLocalTransport('pi1');

describe('exec on this machine', () => {
  it('passes arguments, input, output and exit status unchanged', async () => {
    const input = Buffer.from([0, 255, 10, 13, 0]);
    const heard: string[] = [];
    const result = await transport.exec('printf "%s|" "$@"; cat; echo no >&2; exit 7', {
      input,
      args: ['a b', "it's", '$(x)', ''],
      onLine: (_, stream) => heard.push(stream),
    });
    expect(result.stdout).toEqual(Buffer.concat([Buffer.from("a b|it's|$(x)||"), input]));
    expect([result.stderr.toString(), result.code]).toEqual(['no\n', 7]);
    expect(new Set(heard)).toEqual(new Set(['stdout', 'stderr']));
  });

  it('keeps the output of a command that ends while this process is stalled', async () => {
    const stall = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    const go = join(folder, 'go');
    const late = transport.exec('until [ -e "$1" ]; do sleep 0.01; done; echo facts', { args: [go] });
    // Node handles both exits together, before it has polled the pipe of the late command.
    const early = transport.exec('echo early', {
      onLine() {
        writeFileSync(go, '');
        stall(200);
        setImmediate(() => stall(600));
      },
    });
    stall(200);
    await early;
    expect((await late).stdout.toString()).toBe('facts\n');
  });

  it('removes secrets, proxies and etcd’s settings from the environment', async () => {
    for (const name of [
      'VAULT_TOKEN',
      'ETCD_NAME',
      'ETCD_WIZARD_SUDO_PASSWORD',
      'https_proxy',
      'HTTP_PROXY',
      'ETCDCTL_KEY',
      'AWS_SECRET',
    ]) {
      vi.stubEnv(name, 'leak');
    }
    const { stdout } = await transport.exec('env');
    expect(stdout.toString()).toContain('PATH=');
    expect(stdout.toString()).not.toContain('leak');
    expect(buildChildEnvironment({})).toHaveProperty('PATH');
  });

  it('keeps only what programs need of the environment on Windows', () => {
    const kept = { Path: 'C:\\bin', PATHEXT: '.EXE', SystemRoot: 'C:\\Windows', TEMP: 'a', TMP: 'b', USERPROFILE: 'c' };
    pretendPlatform('win32');
    expect(buildChildEnvironment({ ...kept, ETCD_NAME: 'pi1', MY_PATH: 'd', PATHS: 'e' })).toEqual(kept);
  });

  it('passes a stream on, and reports that it broke', async () => {
    const parts = async function* () {
      yield Buffer.from('one ');
      yield Buffer.from('two');
    };
    expect((await transport.exec('cat', { input: parts })).stdout.toString()).toBe('one two');
    const broken = async function* () {
      yield Buffer.from('one');
      throw new Error('the file is gone');
    };
    await expect(transport.exec('cat', { input: broken })).rejects.toThrow('the file is gone');
  });

  it('ignores input that the script does not read', async () => {
    expect((await transport.exec('exit 3', { input: Buffer.alloc(5_000_000) })).code).toBe(3);
  });

  it('returns when the script ends, even if a child keeps the output open', async () => {
    const { stdout } = await transport.exec('sleep 20 & echo $!');
    expect(stdout.toString()).toMatch(/^\d+\n$/);
    process.kill(Number(stdout.toString()));
  });

  it.each(['timeout', 'interrupted'])('ends the whole process group, and fails with the code "%s"', async (code) => {
    const abort = new AbortController();
    const mark = join(folder, 'mark');
    const running = transport.exec('(until [ -e "$1.go" ]; do sleep 0.05; done; echo late >"$1") & sleep 30', {
      args: [mark],
      signal: abort.signal,
      timeoutMs: code === 'timeout' ? 200 : 30_000,
      label: 'wait',
    });
    if (code === 'interrupted') setTimeout(() => abort.abort(), 100);
    await expect(running).rejects.toMatchObject({ code, host: 'pi1', step: 'wait' });
    writeFileSync(`${mark}.go`, '');
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(existsSync(mark)).toBe(false);
  });

  it('reports an interruption only when the script has cleaned up', async () => {
    const abort = new AbortController();
    const [mark, started] = [join(folder, 'mark'), join(folder, 'started')];
    const script = `trap 'sleep 0.3; echo clean >"$1"; exit 1' TERM; touch "$2"; while :; do sleep 0.05; done`;
    const running = transport.exec(script, { args: [mark, started], signal: abort.signal });
    await vi.waitFor(() => expect(existsSync(started)).toBe(true), WAIT_MS);
    abort.abort();
    await expect(running).rejects.toMatchObject({ code: 'interrupted' });
    expect(existsSync(mark)).toBe(true);
  });

  it('does not start a script after an interruption', async () => {
    await expect(transport.exec(`touch ${folder}/x`, { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'interrupted',
    });
    expect(existsSync(join(folder, 'x'))).toBe(false);
  });

  it.each([
    [
      'sudo without a password',
      'while [ "$1" != sh ]; do [ "$1" = true ] && exit 0; shift; done; echo "by sudo"; exec "$@"',
      undefined,
    ],
    [
      'sudo that remembers a password',
      '[ "$1" != -k ] || exit 1; while [ "$1" != sh ]; do [ "$1" = true ] && exit 0; shift; done; echo "by sudo"; exec "$@"',
      undefined,
    ],
    ['sudo that requires a password', 'echo "a password is required" >&2; exit 1', 'privilege'],
  ])('runs as root through sudo, or suggests it: %s', async (_, sudo, code) => {
    vi.spyOn(process, 'getuid').mockReturnValue(1000);
    mkdirSync(join(folder, 'bin'));
    writeFileSync(join(folder, 'bin/sudo'), `#!/bin/sh\n${sudo}\n`, { mode: 0o755 });
    writeFileSync(join(folder, 'bin/doas'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    vi.stubEnv('PATH', `${join(folder, 'bin')}:${process.env.PATH}`);
    const running = createLocalTransport('pi1').exec('echo "$1"', { args: ['done'], privileged: true });
    if (code) await expect(running).rejects.toMatchObject({ code, next: ['Run the same command with sudo.'] });
    else expect((await running).stdout.toString()).toBe('by sudo\ndone\n');
  });
});

describe('dial on this machine', () => {
  it('connects', async () => {
    const server = createServer((socket) => void socket.end('hello')).listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    const address = server.address();
    const stream = await transport.dial('127.0.0.1', typeof address === 'object' && address ? address.port : 0);
    let text = '';
    for await (const chunk of stream) text += chunk;
    expect(text).toBe('hello');
    server.close();
  });
  it.each([
    ['refused', '127.0.0.1', 1, {}],
    ['unresolved', 'no-such-name.invalid', 1, { timeoutMs: 20_000 }],
    ['closed', '127.0.0.1', 1, { signal: AbortSignal.abort() }],
  ])('fails with the reason "%s"', async (reason, address, port, options) => {
    await expect(transport.dial(address, port, options)).rejects.toMatchObject({ name: 'DialError', reason });
  });
});

describe.runIf(process.platform === 'linux').each(shells())('measureFsync under $name', ({ use }) => {
  beforeEach(() => use());

  it('returns latencies, and leaves no files behind', async () => {
    const times = await measureFsync(transport, join(folder, 'not/there/yet'), { privileged: false });
    expect(times.samples).toBeGreaterThan(10);
    expect(times.p50Ms).toBeGreaterThan(0);
    expect(times.p99Ms).toBeGreaterThanOrEqual(times.p50Ms);
    expect(readdirSync(folder)).toEqual([]);
  });

  it('removes files of an aborted run, and its own file when the output closes', async () => {
    writeFileSync(join(folder, '.etcd-wizard.fsync.77'), 'left');
    const piped = await transport.exec('{ sh -c "$1" sh "$2" 2>&1 || :; } | head -n 1', {
      args: [DISK_SCRIPT, folder],
    });
    expect(piped.stdout.toString()).toMatch(/copied|sync/);
    await vi.waitFor(() => expect(readdirSync(folder)).toEqual([]), { timeout: WAIT_MS });
  });

  it.runIf(process.getuid?.() === 0)('reports a full disk', async () => {
    execFileSync('/usr/bin/mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', folder]);
    try {
      await expect(measureFsync(transport, folder)).rejects.toMatchObject({
        code: 'remote',
        why: expect.stringContaining('has no space'),
      });
      expect(readdirSync(folder)).toEqual([]);
    } finally {
      execFileSync('/usr/bin/umount', [folder]);
    }
  });
});
