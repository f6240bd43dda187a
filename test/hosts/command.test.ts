import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { runCommand } from '../../src/hosts/command.ts';
import type { ExecOptions } from '../../src/hosts/transport.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

/** A fake command that never ends by itself. @param startMs until the host has started it */
async function run(options: ExecOptions, startMs = 0) {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const command = { stdin, stdout, stderr, ended: new Promise<never>(() => undefined), stop: vi.fn() };
  const start = () => new Promise<typeof command>((resolve) => setTimeout(resolve, startMs, command));
  const failed = runCommand('pi1', options, start).then(
    () => expect.unreachable(),
    (error: WizardError) => error,
  );
  await vi.advanceTimersByTimeAsync(0);
  return { ...command, failed };
}

it('a command that starts after its timeout is stopped, and gets no input', async () => {
  const { stop, stdin, failed } = await run({ timeoutMs: 10, input: Buffer.from('payload') }, 20);
  await vi.advanceTimersByTimeAsync(20);
  expect([(await failed).code, stop.mock.calls.length, stdin.writableEnded]).toEqual(['timeout', 1, false]);
});

it.each([
  ['stdout', undefined, 'pi1 is sending endless output.'],
  ['stderr', 'facts', 'pi1 is sending endless output: facts.'],
] as const)('a command is stopped after 64 MiB on %s', async (stream, step, what) => {
  const { stop, failed, [stream]: output } = await run({ label: step });
  const mebibyte = Buffer.alloc(1024 * 1024);
  for (let count = 0; count < 64; count++) output.emit('data', mebibyte);
  await vi.advanceTimersByTimeAsync(0);
  expect(stop).not.toHaveBeenCalled();
  output.emit('data', Buffer.of(1));
  expect(stop).toHaveBeenCalledOnce();
  expect((await failed).toJSON().error).toEqual({
    code: 'remote',
    host: 'pi1',
    step,
    what,
    why: 'The output was cut off after 64 MiB.',
    evidence: [],
    next: [
      'Check the login scripts on the host (~/.bashrc, ~/.profile): they must not print anything in non-interactive sessions.',
    ],
  });
});

it('a command is stopped by an interruption', async () => {
  const controller = new AbortController();
  const { stop, failed } = await run({ signal: controller.signal });
  controller.abort();
  expect(stop).toHaveBeenCalledOnce();
  expect((await failed).code).toBe('interrupted');
});

it('a command ends with the error of the receiver of its output, which gets no more', async () => {
  const full = new Error('disk full');
  const onData = vi.fn(() => {
    throw full;
  });
  const { stop, stdout, failed } = await run({ onData });
  for (const chunk of ['one', 'two']) stdout.emit('data', Buffer.from(chunk));
  expect(await failed).toBe(full);
  expect([onData.mock.calls, stop.mock.calls.length, vi.getTimerCount()]).toEqual([[[Buffer.from('one')]], 1, 0]);
});

it('a command ends with the error of its input', async () => {
  const unreadable = new Error('unreadable');
  async function* input() {
    yield Buffer.from('first');
    throw unreadable;
  }
  expect(await (await run({ input })).failed).toBe(unreadable);
});
