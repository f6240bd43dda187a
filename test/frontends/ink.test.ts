/** Runs, the health pane and the app at a terminal that can draw them. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { openAppAt } from '../../src/commands/app/open.ts';
import { runApp } from '../../src/commands/app/run.ts';
import { renderHealthPane } from '../../src/frontends/ink/draw.tsx';
import { runWithFrontend } from '../../src/frontends/run.ts';
import { detectCapabilities } from '../../src/terminal/capabilities.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { pretendPlatform } from '../setup/platform.ts';
import { Home } from '../support/home.ts';
import { fakeTerminal } from '../terminal/fake-terminal.ts';
import { livingSource } from '../terminal/fixtures/health.ts';

const home = new Home();

function open(variables = {}, more = {}) {
  home.clear();
  const terminal = fakeTerminal();
  const { stdin, stdout } = terminal;
  vi.stubEnv('TERM', 'xterm');
  vi.stubEnv('LC_ALL', 'C.UTF-8');
  const stop = new AbortController();
  const abort = () => stop.abort();
  process.on('SIGINT', abort);
  onTestFinished(() => void process.off('SIGINT', abort));
  const printed: string[] = [];
  const streams = { out: (text: string) => printed.push(text), err: (text: string) => printed.push(`error: ${text}`) };
  const given = { stdin, stdout, stderr: stdout, signal: stop.signal, ...streams, ...more };
  return { ...terminal, io: fakeIo(home.path, { TERM: 'xterm', ...variables }, given), stop, printed };
}

describe('a run', () => {
  const secret = { id: 'pi1', kind: 'sudo-password', prompt: 'Password of pi', retry: false } as const;

  it('asks on the screen what no flag answers, and prints its summary afterwards', async () => {
    const { io, answer, printed } = open({}, { secrets: { sudoPassword: 'given' } });
    const end = runWithFrontend(io, 'lab', async ({ interaction }) => {
      const secrets = [await interaction.secret(secret), await interaction.secret({ ...secret, retry: true })];
      return { outcome: 'healthy', summary: [`${secrets}\x07`] };
    });
    await answer('Password of pi', 'typed');
    await answer('•••••', '\r');
    expect((await end).outcome).toBe('healthy');
    expect(printed).toEqual(['✓ given,typed\\x07']);
  });

  it('throws its error after the last frame', async () => {
    const { io, take, printed } = open();
    const error = new WizardError('state', 'It broke.');
    await expect(runWithFrontend(io, 'lab', () => Promise.reject(error))).rejects.toBe(error);
    expect([take(), printed]).toEqual([expect.stringMatching(/ lab .*\x1b\[\?2004l$/s), []]);
  });

  it('is stopped by Ctrl-C, which declines its question', async () => {
    const { io, answer, printed } = open();
    const end = runWithFrontend(io, 'lab', async ({ interaction, signal }) => ({
      outcome: 'declined',
      summary: [`${await interaction.secret(secret)}, ${signal.aborted}`],
    }));
    await answer('Password of pi', '\x03');
    await end;
    expect(printed).toEqual(['undefined, true']);
  });

  it('knows of a signal that came before it', async () => {
    const { io, stop } = open();
    stop.abort();
    const end = await runWithFrontend(io, 'lab', async ({ signal }) => ({
      outcome: 'declined',
      summary: [`${signal.aborted}`],
    }));
    expect(end.summary).toEqual(['true']);
  });
});

it.each([
  ['q', false],
  ['\x03', true],
])('the health pane ends at %j, and stays in the terminal', async (key, isSignal) => {
  const { io, answer, take } = open();
  const source = livingSource();
  const shown = renderHealthPane(io, detectCapabilities(io.environment, io.stdin, io.stdout), source, 60_000);
  await answer('leader pi2', key);
  await shown;
  expect([io.signal.aborted, source.looks, take().includes('\x1b[?1049l')]).toEqual([isSignal, 1, false]);
});

describe('the app', () => {
  it.each([
    ['q', 0],
    ['\x03', 130],
  ])('ends at %j with %d', async (key, code) => {
    const { io, answer, printed, take } = open();
    const ended = runApp(io);
    await answer('New cluster', key);
    expect([await ended, printed, take().includes('\x1b[?1049l')]).toEqual([code, [], true]);
  });

  it('ends with the error that keeps the practice cluster from starting', async () => {
    const { io, printed } = open();
    pretendPlatform('win32');
    await expect(openAppAt(io, { start: 'try', members: 3 })).rejects.toMatchObject({ code: 'unsupported' });
    expect(printed).toEqual([]);
  });

  it.each([
    ['true', 'Nothing was changed.', 'error: Nothing was changed.'],
    [
      'false',
      'The editor false exited with an error (1)',
      '✗ The editor false exited with an error (1). Nothing was changed.',
    ],
  ])('gives the terminal to the editor "%s", and comes back with what it said', async (EDITOR, message, line) => {
    const { io, answer, printed } = open({ EDITOR, PATH: process.env.PATH });
    const file = join(io.paths.config, 'profiles/lab.yaml');
    await mkdir(join(file, '..'), { recursive: true });
    await writeFile(file, 'name: lab\n');
    const ended = openAppAt(io, { start: 'home', name: 'lab' });
    await answer('❯ lab', 'c');
    await answer(message, 'q');
    expect([await ended, printed, await readFile(file, 'utf8')]).toEqual([0, [line], 'name: lab\n']);
  });
});
