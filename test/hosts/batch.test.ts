/** Announced scripts under real shells, with a fake sudo that reads its password as the real one does. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ChannelRefused, type SshConnection } from '../../src/hosts/channel.ts';
import { createLocalConnection } from '../../src/hosts/local.ts';
import { announceLock, takeLock } from '../../src/hosts/lock.ts';
import { PromptQueue } from '../../src/hosts/prompter.ts';
import BOOT from '../../src/hosts/scripts/boot.sh';
import { scriptThenInput } from '../../src/hosts/scripts/boot.ts';
import { withFixedPath } from '../../src/hosts/scripts/path.ts';
import { SshTransport } from '../../src/hosts/ssh.ts';
import type { ExecOptions } from '../../src/hosts/transport.ts';
import { TEST_MS, WAIT_MS } from '../setup/limits.ts';
import { createFolderPerTest, folder, prependPath, shells } from './shells.ts';
import { targetOf } from './target.ts';

createFolderPerTest();

const ASK = `while read -r line || exit 1; echo "$line" >>"$0.log"; [ "$line" != right ]; do
  echo 'Sorry, try again.' >&2
done`;

function open(scripts: string[], { sudoPassword = 'right', sudo = ASK, maxSessions = 9 } = {}) {
  writeFileSync(join(folder, 'sudo'), `#!/bin/sh\n${sudo}\nshift 5; exec "$@"\n`, { mode: 0o755 });
  onTestFinished(prependPath(folder));
  const local = createLocalConnection();
  const sessions = new Set<Promise<unknown>>();
  const start: SshConnection['start'] = async (line, lose) => {
    if (sessions.size >= maxSessions) throw new ChannelRefused();
    // The fixed PATH would hide the shell under test.
    const command = await local.start(line.replace(withFixedPath(''), ''), lose);
    sessions.add(command.ended);
    void command.ended.then(() => sessions.delete(command.ended));
    return command;
  };
  const prompter = new PromptQueue({ secret: async () => undefined, acceptHostKey: async () => false });
  const options = { prompter, sudoPassword, onClose: async () => {} };
  const transport = new SshTransport({ ...local, start }, targetOf('pi1.lan'), options);
  onTestFinished(() => transport.close());
  transport.privilege = 'sudo-password';
  transport.announce(scripts.map((script) => ({ script })));
  return {
    transport,
    async run(script: string, options: ExecOptions = {}) {
      const { code, stdout, stderr } = await transport.exec(script, { ...options, privileged: true });
      return [code, stdout.toString('latin1'), stderr.toString()];
    },
    listAttempts: () => readFileSync(join(folder, 'sudo.log'), 'utf8').trimEnd().split('\n'),
    waitForExit: () => Promise.all(sessions),
  };
}

describe('announced scripts', () => {
  const input = Buffer.from('data\n');

  it.each(shells())('share one password check but keep their own input and result ($name)', async ({ use }) => {
    onTestFinished(use());
    const failing = 'printf "[%s]" "$@" >&2; exit 3';
    const { transport, run, listAttempts, waitForExit } = open([failing, 'echo last']);
    transport.announce([{ script: BOOT, loadedScript: 'cat' }]);
    const bytes = Buffer.from([0, 255, 10, 200]);
    const results = await Promise.all([
      run(failing, { args: [" it's \\ ", ''], input: Buffer.alloc(100_000, '1 0 0\n') }),
      run(BOOT, { input: scriptThenInput('cat', bytes) }),
      run('echo last'),
    ]);
    expect(results).toEqual([
      [3, '', "[ it's \\ ][]"],
      [0, bytes.toString('latin1'), ''],
      [0, 'last\n', ''],
    ]);
    expect(listAttempts()).toEqual(['right']);
    await waitForExit();
  });

  it('share it with no other script, and with no repetition', async () => {
    const { run, listAttempts } = open(['true', 'false']);
    for (const script of ['true', 'true', 'id', 'false']) await run(script);
    expect(listAttempts()).toHaveLength(3);
  });

  it('send sudo nothing after a wrong password', async () => {
    const { run, listAttempts } = open(['cat'], { sudoPassword: 'wrong' });
    await expect(run('cat', { input })).rejects.toMatchObject({ why: 'The sudo password is incorrect.' });
    expect(listAttempts()).toEqual(['wrong']);
  });

  it.each([
    ['wants no password', '[ "$1" != -n ] || set -- - - - "$@"'],
    ['prints a warning', `echo 'sudo: unable to resolve host' >&2; ${ASK}`],
  ])('get only their own input if sudo %s', async (_, sudo) => {
    const { run } = open(['cat'], { sudo });
    expect(await run('cat', { input })).toEqual([0, 'data\n', expect.any(String)]);
  });

  it.each([
    [true, 1],
    [false, 2],
  ])('share a sudo call without a password only if they are urgent: %s', async (isUrgent, calls) => {
    const sudo = 'echo call >>"$0.log"; while [ "$1" != sh ]; do shift; done; set -- - - - - - "$@"';
    const { transport, run, listAttempts } = open([], { sudo });
    transport.privilege = 'sudo';
    transport.announce([{ script: 'echo a' }, { script: 'echo b' }], isUrgent);
    expect([await run('echo a'), await run('echo b')]).toEqual([
      [0, 'a\n', ''],
      [0, 'b\n', ''],
    ]);
    expect(listAttempts()).toHaveLength(calls);
  });

  it('each check the lock', async () => {
    const { transport, listAttempts } = open([]);
    const path = join(folder, 'held');
    const lock = await takeLock(transport, { cluster: 'a', owner: 'b', staleAfterMs: 9000, path, privileged: false });
    const [steal, write] = ['echo other >"$1"', 'touch "$1.written"'];
    const options = { args: [path], privileged: true };
    lock.transport.announce?.([{ script: steal }, { script: write }]);
    await lock.transport.exec(steal, options);
    await expect(lock.transport.exec(write, options)).rejects.toMatchObject({ code: 'locked' });
    expect([existsSync(`${path}.written`), listAttempts()]).toEqual([false, ['right']]);
  });

  it('share it with taking and releasing the lock, but do not hold up its refresh', async () => {
    const { transport, listAttempts } = open([]);
    const path = join(folder, 'held');
    const script = 'echo begun; until [ -e "$1.go" ]; do sleep 0.01; done';
    announceLock(transport, [{ script }]);
    const lock = await takeLock(transport, { cluster: 'a', owner: 'b', staleAfterMs: 9000, path });
    const onLine = () => void lock.refresh().then(() => writeFileSync(`${path}.go`, ''));
    await lock.transport.exec(script, { args: [path], privileged: true, onLine });
    await lock.release();
    // One check for the refresh, and one for all the rest.
    expect([existsSync(path), listAttempts()]).toEqual([false, ['right', 'right']]);
  });

  it('name the interrupted step, and begin no other', async () => {
    const [slow, write] = ['echo begun; sleep 60', 'touch "$1"'];
    const { run, waitForExit } = open([slow, write]);
    const controller = new AbortController();
    const path = join(folder, 'written');
    const options = { args: [path], signal: controller.signal, onLine: () => controller.abort() };
    const results = await Promise.allSettled([slow, write].map((label) => run(label, { ...options, label })));
    expect(results).toMatchObject([slow, write].map((step) => ({ reason: { code: 'interrupted', step } })));
    await waitForExit();
    expect(existsSync(path)).toBe(false);
  });

  it('leave no root process waiting for more than five seconds', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { run, waitForExit } = open(['true', 'echo late']);
    await run('true');
    vi.advanceTimersByTime(5000);
    await waitForExit();
    expect(await run('echo late')).toEqual([0, 'late\n', '']);
  });

  it(
    'give up the only session to another command',
    async () => {
      // Five idle seconds would free the session too.
      const { setTimeout: start } = globalThis;
      vi.stubGlobal('setTimeout', (done: () => void, ms: number) => start(done, ms >= 5000 ? TEST_MS : ms));
      onTestFinished(() => void vi.unstubAllGlobals());
      const { run, listAttempts } = open(['true', 'false'], { maxSessions: 1 });
      for (const script of ['true', 'id', 'false']) await run(script);
      expect(listAttempts()).toHaveLength(3);
    },
    WAIT_MS,
  );
});
