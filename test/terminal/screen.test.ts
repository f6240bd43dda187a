/** The writer of frames, against a small terminal: what is on the screen afterwards is the frame, and nothing above is touched. */
import { expect, test } from 'vitest';
import { Screen } from '../../src/terminal/screen.ts';
import { Terminal } from './emulator.ts';

function start(columns = 40, rows = 10) {
  const terminal = new Terminal(columns, rows);
  terminal.write('shell history\r\n');
  const sink = { columns, rows, write: (text: string) => terminal.write(text) };
  return { terminal, sink, screen: new Screen(sink, { synchronised: false }) };
}

test.each([
  ['one changed line', ['head\ntick 1\nfoot', 'head\ntick 2\nfoot']],
  ['a longer frame', ['a', 'a\nb\nc\nd']],
  ['a shorter frame', ['a\nb\nc\nd', 'a']],
  ['a shorter frame, then a longer one', ['a\nb\nc', 'x', 'x\ny\nz\nlast']],
  ['a line that gets shorter', ['a long line of text', 'a long line']],
  ['a line that fills the window', ['x'.repeat(40), 'y'.repeat(40)]],
  ['empty lines', ['a\n\nb', '\na\n\n']],
])('Screen shows only the last frame, below earlier output: %s', (_name, frames) => {
  const { terminal, screen } = start();
  for (const frame of frames) screen.draw(frame);
  const last = frames.at(-1)?.split('\n') ?? [];
  expect(terminal.text().slice(0, 1 + last.length)).toEqual(['shell history', ...last]);
  expect(
    terminal
      .text()
      .slice(1 + last.length)
      .join(''),
  ).toBe('');
});

test('Screen cuts a frame that is taller than the window and keeps the history above it', () => {
  const { terminal, screen } = start(40, 10);
  const frame = (tick: number) => Array.from({ length: 30 }, (_, row) => `row ${row} ${tick}`).join('\n');
  for (let tick = 0; tick < 5; tick++) screen.draw(frame(tick));
  expect(terminal.text()[0]).toBe('shell history');
  expect(terminal.text().filter((line) => line.startsWith('row'))).toEqual(
    Array.from({ length: 9 }, (_, row) => `row ${row} 4`),
  );
});

test('Screen writes only the lines that changed', () => {
  const { terminal, screen } = start(80, 24);
  const frame = (tick: number) => [...Array.from({ length: 20 }, () => 'x'.repeat(79)), `tick ${tick}`].join('\n');
  screen.draw(frame(1));
  const before = terminal.written;
  screen.draw(frame(2));
  expect(terminal.written - before).toBeLessThan(60);
  const same = terminal.written;
  screen.draw(frame(2));
  expect(terminal.written).toBe(same);
});

test('Screen shows the cursor only where a frame wants it and restores it at the end', () => {
  const { terminal, screen } = start();
  screen.draw('name\n> pi1\nfoot', { row: 1, column: 5 });
  expect([terminal.row, terminal.column, terminal.shown]).toEqual([2, 5, true]);
  screen.draw('name\n> pi1\nfoot');
  expect(terminal.shown).toBe(false);
  screen.draw('name\n> pi12\nfoot\nmore', { row: 1, column: 6 });
  expect(terminal.text()).toEqual(['shell history', 'name', '> pi12', 'foot', 'more']);
  screen.finish(true);
  expect([terminal.row, terminal.column, terminal.shown]).toEqual([5, 0, true]);
});

test('Screen removes its frame on finish(false) and keeps earlier output', () => {
  const { terminal, screen } = start();
  screen.draw('a\nb\nc', { row: 0, column: 1 });
  screen.finish(false);
  expect(terminal.text().join('\n').trimEnd()).toBe('shell history');
  expect(terminal.row).toBe(1);
});

test('Screen uses the alternate page from the first frame to the end and redraws it after a resize', () => {
  let out = '';
  const sink = { columns: 40, rows: 10, write: (text: string) => (out += text) };
  const screen = new Screen(sink, { synchronised: false, page: true });
  screen.finish(false);
  expect(out).toBe('');
  screen.draw('a\nb');
  expect(out.startsWith('\x1b[?1049h\x1b[2J\x1b[H')).toBe(true);
  out = '';
  screen.resized();
  screen.draw('a\nb');
  expect(out).toMatch(/^\x1b\[2J\x1b\[H.*a\r\nb/s);
  expect(out).not.toContain('1049');
  out = '';
  screen.finish(false);
  expect(out).toBe('\x1b[2J\x1b[H\x1b[?1049l\x1b[?25h');
});

test('Screen removes a frame whose lines the terminal has wrapped after narrowing the window', () => {
  const { terminal, sink, screen } = start(40, 20);
  screen.draw(`${'x'.repeat(30)}\nshort`);
  // The terminal re-breaks the long line into two rows of 20.
  terminal.rows = ['shell history', 'x'.repeat(20), 'x'.repeat(10), 'short', ''].map((line) => [...line]);
  terminal.row = 4;
  sink.columns = 20;
  screen.resized();
  screen.draw('new');
  expect(terminal.text().join('\n').trimEnd()).toBe('shell history\nnew');
});

test.each([
  ['five equal cells are skipped', 'a b~c1', 'a b~c2', '\x1b[5C2'],
  ['four are written again', 'abcd1', 'abcd2', 'abcd2'],
  ['a line with a wide character is written whole', 'abcde東1', 'abcde東2', 'abcde東2'],
  ['a style is kept', '│ \x1b[1mabc1\x1b[22m │', '│ \x1b[1mabc2\x1b[22m │', '\x1b[5C\x1b[0;1m2\x1b[0m'],
  ['a new style is a change', 'abcde1', 'abcde\x1b[7m\x1b[36m1\x1b[39m\x1b[27m', '\x1b[5C\x1b[0;7;36m1\x1b[0m'],
  ['equal cells between changes are skipped', '1 ▁▁▁▁ 1 end', '2 ▁▁▁▁ 2 end', '2\x1b[6C2'],
  ['the rest of a longer line is erased', '1 abcdef rest', '2 abcdef', '2\x1b[7C\x1b[K'],
])('Screen rewrites a line only where it differs: %s', (_name, before, line, expected) => {
  let out = '';
  const screen = new Screen({ write: (text: string) => (out = text) }, { synchronised: false });
  screen.draw(before);
  screen.draw(line);
  expect(out).toBe(`\x1b[?7l\r\x1b[1A${expected}\r\x1b[1B\x1b[?7h`);
});

test('Screen moves the cursor within a frame, also after a resize, and writes nothing after its end', () => {
  const { terminal, screen } = start();
  screen.draw('a\nb\nc\nd', { row: 0, column: 0 });
  screen.draw('a\nb\nc\nd', { row: 2, column: 1 });
  expect([terminal.row, terminal.column]).toEqual([3, 1]);
  screen.resized();
  screen.draw('new');
  expect(terminal.text().join('\n').trimEnd()).toBe('shell history\nnew');
  screen.finish(true);
  const { written } = terminal;
  screen.finish(true);
  expect(terminal.written).toBe(written);
});
