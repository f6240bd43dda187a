/** The layout of every screen: what stays, what scrolls, and where the cursor is. */

import { describe, expect, test, vi } from 'vitest';
import { Frame, type FrameProps } from '../../components/frame.tsx';
import { line, renderPointer, spinner } from '../../components/lines.ts';
import { useSelect } from '../../components/widgets/select.ts';
import { fixedTerminal, Root, type Terminal } from '../../src/terminal/ink.ts';
import { type Drawing, draw, KEY, waitFor } from './draw.tsx';

const texts = (count: number) => Array.from({ length: count }, (_, row) => line(` line ${row + 1}`));

const SIZE = { columns: 60, rows: 17 };

function drawFrame(props: Partial<FrameProps>, size = SIZE, terminal: Partial<Terminal> = {}) {
  const frame = <Frame title={line('title')} body={[]} {...props} />;
  return draw(<Root terminal={{ ...fixedTerminal(size), ...terminal }}>{frame}</Root>, size);
}

/** @returns the first and last number that the screen shows after each key */
async function listVisible(screen: Drawing, pattern: RegExp, ...keys: string[]): Promise<string[]> {
  const ranges: string[] = [];
  for (const key of keys) {
    await screen.press(key);
    const numbers = screen.text().match(pattern) ?? [];
    ranges.push(`${numbers[0]}-${numbers.at(-1)}`);
  }
  return ranges;
}

function List() {
  const [chosen] = useSelect({ count: 30, onChoose() {} });
  const body = texts(30).map((text, index) => line(renderPointer(index === chosen), text));
  return <Frame title={line('list')} body={body} />;
}

const LINE = /(?<=line )\d+/g;

describe('a frame', () => {
  test('scrolls a text by lines and pages', async () => {
    const screen = drawFrame({ body: texts(30) });
    const keys = [KEY.down, KEY.pageDown, KEY.end, KEY.up, KEY.pageUp, KEY.home];
    expect(await listVisible(screen, LINE, ...keys)).toEqual(['3-12', '13-22', '20-30', '19-28', '9-18', '1-11']);
  });

  test('keeps the selected entry of a list visible, except while the user scrolls', async () => {
    const keys = [KEY.down, KEY.pageDown, KEY.down, KEY.end, KEY.down];
    expect(await listVisible(draw(<List />, SIZE), LINE, ...keys)).toEqual(['1-11', '12-21', '3-12', '20-30', '1-11']);
  });

  test('scrolls its help by pages, and closes it on any other key', async () => {
    const screen = drawFrame({ body: texts(1), about: `${'What it is for. '.repeat(50)}The end.` });
    await screen.press('?');
    expect(screen.text()).not.toContain('The end.');
    await screen.press(KEY.pageDown, KEY.pageDown);
    expect(screen.words()).toContain('The end.');
    await screen.press('x');
    await screen.shows('line 1');
  });

  test('shows less of every part in a small window, and only a hint in a smaller one', async () => {
    const title = line('a title with many words', '   and another part that is wrapped');
    const screen = draw(<Frame title={title} head={texts(2)} body={texts(9)} tail={texts(9)} message="Saved." />);
    await screen.resize({ columns: 40, rows: 14 });
    expect(screen.text()).toMatchSnapshot();
    await screen.resize({ columns: 39, rows: 10 });
    expect(screen.lines()).toEqual(['window too small', 'needs 40x10']);
  });

  test('animates spinners if the terminal can', async () => {
    const body = [line(' ', spinner, ' connecting'), line(` ${spinner} 1/3`), line(' ready')];
    const turning = drawFrame({ body }, { columns: 60, rows: 15 }, { canAnimate: true });
    expect(turning.lines().slice(1, 4)).toEqual([' ⠋ connecting', ' ⠋ 1/3', ' ready']);
    await turning.shows('⠙');
    expect(turning.lines().slice(1, 4)).toEqual([' ⠙ connecting', ' ⠙ 1/3', ' ready']);
  });

  test.each([
    [15, 1],
    [40, 1],
    [40, 60],
  ])('in a full screen of %i rows with %i lines has its footer on the last row', async (rows, count) => {
    const { shows, lines } = drawFrame({ body: texts(count) }, { columns: 60, rows }, { isFullScreen: true });
    await shows('? help');
    expect(lines().findIndex((each) => each.includes('? help')) + 1).toBe(rows);
  });

  test.each([
    ['no field', texts(2), undefined],
    ['a field', [...texts(2), { ...line(' name'), cursor: 3 }], { row: 4, column: 3 }],
    ['a field far down', [...texts(40), { ...line(' name'), cursor: 0 }], { row: 13, column: 0 }],
  ])('with %s puts the cursor at %j', async (_title, body, expected) => {
    const setCursor = vi.fn();
    await drawFrame({ body }, SIZE, { setCursor }).shows('? help');
    expect(setCursor).toHaveBeenLastCalledWith(expected);
  });

  test('repaints the terminal on Ctrl-L', async () => {
    const repaint = vi.fn();
    const { press, shows } = drawFrame({}, SIZE, { repaint });
    await shows('? help');
    await press('\x0c');
    await waitFor(() => expect(repaint).toHaveBeenCalledTimes(1));
  });
});
