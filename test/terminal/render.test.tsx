/** How an app takes the terminal, and gives it back. */
import { type ReactNode, useState } from 'react';
import { expect, it, onTestFinished, vi } from 'vitest';
import { detectCapabilities } from '../../src/terminal/capabilities.ts';
import { Text, useKeys, useWindowSize } from '../../src/terminal/ink.ts';
import { renderApp } from '../../src/terminal/render.ts';
import { fakeTerminal } from './fake-terminal.ts';

function Size(): ReactNode {
  const { columns, rows } = useWindowSize();
  const [isBroken, setBroken] = useState(false);
  useKeys(() => setBroken(true));
  if (isBroken) throw new Error('broken');
  return <Text>{`${columns}x${rows}`}</Text>;
}

function start(keepLastFrame: boolean, TERM = 'xterm', size = {}) {
  const terminal = fakeTerminal();
  const { stdin, stdout } = terminal;
  Object.assign(stdout, size);
  const capabilities = detectCapabilities({ TERM }, stdin, stdout);
  const app = renderApp(<Size />, { capabilities, stdin, stdout, keepLastFrame });
  onTestFinished(app.close);
  return { ...terminal, app };
}

it('restores the terminal once, and leaves no listener behind', async () => {
  const shown: string[] = [];
  for (const [keepLastFrame, TERM] of [
    [false, 'xterm'],
    [true, 'xterm'],
    [false, 'vt100'],
  ] as const) {
    const { app, take, modes, stdout } = start(keepLastFrame, TERM);
    const listeners = process.listenerCount('exit');
    app.close();
    app.close();
    await app.done;
    expect([modes.at(-1), stdout.listenerCount('resize'), process.listenerCount('exit')]).toEqual([
      false,
      0,
      listeners - 1,
    ]);
    shown.push(`${TERM}${keepLastFrame ? ', kept' : ''}: ${JSON.stringify(take()).replaceAll('\\u001b', '^')}`);
  }
  expect(shown.join('\n')).toMatchInlineSnapshot(`
    "xterm: "^[?2004h^[?2026h^[?1049h^[2J^[H^[?25l^[?7l\\r80x24\\r\\n^[?7h^[?2026l^[?2026h^[2J^[H^[?1049l^[?25h^[?2026l^[?2004l"
    xterm, kept: "^[?2004h^[?2026h^[?25l^[?7l\\r80x24\\r\\n^[?7h^[?2026l^[?2026h\\r^[?25h^[?2026l^[?2004l"
    vt100: "^[?2004h^[?25l^[?7l\\r80x24\\r\\n^[?7h\\r^[1A^[K^7^[B^[J^8^[?25h^[?2004l""
  `);
});

it('takes a serial line for 80 by 24, and follows a window that is resized', async () => {
  const { stdout, answer } = start(true, 'xterm', { columns: 0, rows: 0 });
  await answer('80x24', '');
  Object.assign(stdout, { columns: 51, rows: 13 }).emit('resize');
  await answer('51x13', '');
});

it('restores the terminal before it reports the error of a component', async () => {
  const quiet = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => quiet.mockRestore());
  const { app, answer, take, modes } = start(false);
  await Promise.all([expect(app.done).rejects.toThrow('broken'), answer('80x24', 'x')]);
  expect([take(), modes.at(-1)]).toEqual([expect.stringContaining('\x1b[?1049l'), false]);
});

it('holds back what others write to standard error until it has closed', () => {
  const written: unknown[] = [];
  const real = Object.getOwnPropertyDescriptor(process, 'stderr') as PropertyDescriptor;
  Object.defineProperty(process, 'stderr', {
    value: { isTTY: true, write: (text: string) => written.push(text) },
    configurable: true,
  });
  onTestFinished(() => void Object.defineProperty(process, 'stderr', real));
  const { app } = start(false);
  expect(process.stderr.write('one', () => written.push('called back'))).toBe(true);
  process.stderr.write('two');
  app.close();
  process.stderr.write('three');
  expect(written).toEqual(['called back', 'one', 'two', 'three']);
});
