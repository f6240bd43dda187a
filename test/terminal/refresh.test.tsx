/** How often a screen is redrawn: what moves by itself waits for the refresh, what a person does is answered at once. */
import { EventEmitter } from 'node:events';
import { type ReactNode, useLayoutEffect, useState } from 'react';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { detectCapabilities } from '../../src/terminal/capabilities.ts';
import { Text, useKeys, useTicker } from '../../src/terminal/ink.ts';
import { type RunningApp, renderApp } from '../../src/terminal/render.ts';
import { settle, waitFor } from '../components/draw.tsx';
import { Terminal } from './emulator.ts';

class Tty extends EventEmitter {
  readonly isTTY = true;
  columns = 40;
  rows = 12;
  written = '';
  readonly screen = new Terminal(50, this.rows);
  write(text: string): boolean {
    this.screen.write(text);
    this.written += text;
    return true;
  }
  setEncoding() {}
  setRawMode() {}
  resume() {}
  pause() {}
  ref() {}
  unref() {}
}

function Moving() {
  const ticks = useTicker(250);
  const [keys, setKeys] = useState(0);
  useKeys(() => setKeys((count) => count + 1));
  return <Text>{`ticks=${ticks} keys=${keys}`}</Text>;
}

let app: RunningApp | undefined;
beforeEach(
  () =>
    void vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date', 'performance'],
    }),
);
afterEach(async () => {
  await app?.close();
  vi.useRealTimers();
});

function start(refresh?: number, tree: ReactNode = <Moving />) {
  const [stdin, stdout] = [new Tty(), new Tty()];
  const can = detectCapabilities({ TERM: 'xterm', LANG: 'C.UTF-8' }, stdin, stdout, { ...(refresh && { refresh }) });
  app = renderApp(tree, { capabilities: can, stdin: stdin as never, stdout: stdout as never });
  return { stdin, stdout };
}
/** Only what changed is written, so the parts of a frame come by themselves. */
const expectOutput = (stdout: Tty, wanted: RegExp) => waitFor(() => expect(stdout.written).toMatch(wanted));

const expectScreen = ({ screen }: Tty, wanted: RegExp) =>
  waitFor(() => expect(screen.rows[0]?.join('')).toMatch(wanted));

function Settling() {
  const [keys, setKeys] = useState('of the screen before');
  useLayoutEffect(() => setKeys('of this screen'), []);
  return <Text>{`keys ${keys}`}</Text>;
}

test('a screen is first drawn after its layout effects have run', async () => {
  const { stdout } = start(undefined, <Settling />);
  await expectOutput(stdout, /keys of this screen/);
  expect(stdout.written).not.toContain('before');
});

test('an animation is redrawn continuously without --refresh', async () => {
  const { stdout } = start();
  await expectOutput(stdout, /ticks=0 keys=0/);
  await expectScreen(stdout, /ticks=[23] keys=0/);
});

test('with --refresh an animation waits, while a key or a new window size redraws at once', async () => {
  const { stdin, stdout } = start(3600);
  await expectOutput(stdout, /ticks=0 keys=0/);
  stdout.written = '';
  await settle(800);
  expect(stdout.written).toBe('');
  stdin.emit('data', 'a');
  await expectScreen(stdout, /keys=1/);
  // Its answer has drawn what had moved meanwhile; from here on it waits again.
  await settle(300);
  stdout.written = '';
  stdout.columns = 50;
  stdout.emit('resize');
  await expectOutput(stdout, /ticks=[1-9] keys=1/);
});
