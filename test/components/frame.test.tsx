/** The layout of every screen: what stays, what scrolls and how far, in windows of several sizes. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Frame, type FrameProps, fitsTallWindow, getBodyRows } from '../../components/frame.tsx';
import { LEVEL, useBindings } from '../../components/keys.tsx';
import { BLANK, type Line, line, renderPointer, renderTitle, spinner } from '../../components/lines.ts';
import { useSelect } from '../../components/widgets/select.ts';
import { fixedTerminal, Root, type Terminal } from '../../src/terminal/ink.ts';
import { draw, KEY } from './draw.tsx';

const texts = (count: number) => Array.from({ length: count }, (_, row) => line(` line ${row + 1}`));
const PAGE_UP = '\x1b[5~';
const HOME = '\x1b[H';

/** A list of entries, each with a line of its own below, and a blank line between them. */
function List({ count, above = [], ...props }: Partial<FrameProps> & { count: number; above?: Line[] }) {
  const [chosen] = useSelect({ count, onChoose: () => {} });
  useBindings([{ keys: ['q'], hint: 'quit', run: () => {} }], { level: LEVEL.seldom });
  const body = Array.from({ length: count }, (_, index) => [
    line(renderPointer(index === chosen), `entry ${index + 1}`),
    line(`  about ${index + 1}`),
    BLANK,
  ]);
  return <Frame title={renderTitle(line('list'))} body={[above, body]} {...props} />;
}

/** @returns the frame, and those after each key */
async function show(
  name: string,
  tree: React.ReactNode,
  [columns, rows]: [number, number],
  keys: Record<string, string> = {},
): Promise<string> {
  const drawing = draw(tree, { columns, rows });
  const frames = [`=== ${name}, ${columns} x ${rows}\n${drawing.text()}`];
  for (const [key, pressed] of Object.entries(keys)) {
    await drawing.press(pressed);
    frames.push(`--- ${key}\n${drawing.text()}`);
  }
  drawing.close();
  return frames.join('\n');
}

test('a text scrolls by lines and pages, and follows its end until the user scrolls', async () => {
  const title = renderTitle(line('text'));
  const keys = { down: KEY.down, 'page down': KEY.pageDown, end: KEY.end, up: KEY.up, 'page up': PAGE_UP, home: HOME };
  const frames = [
    await show('text', <Frame title={title} body={texts(30)} about="What it is for." />, [60, 17], {
      ...keys,
      help: '?',
      'page down in the help': KEY.pageDown,
      'any key': 'x',
    }),
    await show('log', <Frame title={title} body={texts(30)} followsEnd />, [60, 16], {
      up: KEY.up,
      'down to the end': KEY.down,
      'page up': PAGE_UP,
      end: KEY.end,
    }),
    await show('short text', <Frame title={title} body={texts(3)} />, [60, 15]),
  ];
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot('frame-text.txt');
});

test('a list keeps the selected entry visible, except while the user scrolls', async () => {
  const frames = [
    await show('list', <List count={9} />, [60, 16], {
      down: KEY.down,
      'page down': KEY.pageDown,
      'down again': KEY.down,
      'the last one': KEY.end,
      'round to the first one': KEY.down,
    }),
    await show('list below a text', <List count={3} above={texts(20)} startsAtTop />, [60, 16], {
      'page down': KEY.pageDown,
      down: KEY.down,
    }),
  ];
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot('frame-list.txt');
});

test('a window that is too small shows less of everything, and at last only that', async () => {
  const title = renderTitle(line('a title with many words'), line('and another part'));
  const parts = {
    title,
    head: texts(2),
    tail: texts(9),
    message: 'A result in a sentence that is longer than the window.',
  };
  const frames = await Promise.all([
    show('all parts', <Frame {...parts} body={texts(9)} />, [80, 40]),
    show('all parts', <Frame {...parts} body={texts(9)} />, [45, 20]),
    show('all parts', <Frame {...parts} body={texts(9)} />, [40, 10]),
    show('the last frame', <Frame {...parts} body={texts(2)} isFinal />, [80, 24]),
    show('all parts', <Frame {...parts} body={texts(9)} />, [39, 10]),
    show('all parts', <Frame {...parts} body={texts(9)} />, [40, 9]),
  ]);
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot('frame-sizes.txt');
});

test('what is under way turns, in a terminal that can animate', async () => {
  const body = [line(' ', spinner, ' connecting'), line(` ${spinner} 1/3`), line(' ready')];
  const terminal = { ...fixedTerminal({ columns: 60, rows: 15 }), canAnimate: true };
  const turning = draw(
    <Root terminal={terminal}>
      <Frame title={line('hosts')} body={body} />
    </Root>,
  );
  expect(turning.lines().slice(1, 4)).toEqual([' ⠋ connecting', ' ⠋ 1/3', ' ready']);
  await turning.shows('⠙');
  expect(turning.lines().slice(1, 4)).toEqual([' ⠙ connecting', ' ⠙ 1/3', ' ready']);
  turning.close();
});

test.each([
  [31, 1, false],
  [32, 20, true],
  [32, 21, false],
])('in %i rows there is room for %i lines in full: %s', (rows, lines, fits) => {
  expect(fitsTallWindow(lines, rows)).toBe(fits);
});

function drawIn(props: Partial<FrameProps>, columns: number, rows: number, more: Partial<Terminal> = {}) {
  const size = { columns, rows };
  const frame = <Frame title={line('title')} body={[]} {...props} />;
  const tree = <Root terminal={{ ...fixedTerminal(size), ...more }}>{frame}</Root>;
  const drawing = draw(tree, size);
  onTestFinished(drawing.close);
  return drawing;
}

test.each([
  [15, 1, 14],
  [16, 1, 14],
  [40, 1, 22],
  [40, 30, 34],
])('in a full screen of %i rows with %i lines the keys are in row %i', async (rows, count, expected) => {
  const { shows, lines } = drawIn({ body: texts(count) }, 60, rows, { isFullScreen: true });
  await shows('? help');
  expect(lines().indexOf(' ? help') + 1).toBe(expected);
});

test.each([
  [15, 11],
  [16, 10],
  [24, 18],
])('a window of %i rows has %i for the body', (rows, expected) => {
  expect(getBodyRows(rows)).toBe(expected);
});

test.each([
  ['no field', texts(2), undefined],
  ['a field', [...texts(2), { ...line(' name'), cursor: 3 }], { row: 4, column: 3 }],
  ['a field far down', [...texts(40), { ...line(' name'), cursor: 0 }], { row: 13, column: 0 }],
])('a body with %s puts the cursor at %j', async (_title, body, expected) => {
  const setCursor = vi.fn();
  await drawIn({ body }, 60, 17, { setCursor }).shows('? help');
  expect(setCursor).toHaveBeenLastCalledWith(expected);
});

test('a head that is too tall is cut, with the cursor below it', () => {
  const setCursor = vi.fn();
  const { lines } = drawIn({ head: texts(8), body: { ...line(' name'), cursor: 1 } }, 60, 10, { setCursor });
  expect([lines().length, lines().at(-1), setCursor.mock.lastCall]).toEqual([9, ' line 8', [undefined]]);
});

test('Ctrl-L repaints the terminal', async () => {
  const repaint = vi.fn();
  const { press, shows } = drawIn({}, 60, 17, { repaint });
  await shows('? help');
  await press('\x0c');
  await vi.waitFor(() => expect(repaint).toHaveBeenCalledTimes(1));
});

test.each([
  [39, 0, [` ${'a'.repeat(39)}`]],
  [37, 1, [` ${'a'.repeat(37)} b`]],
  [38, 1, [` ${'a'.repeat(38)}`, ' b']],
])('a title of %i cells and %i more parts is wrapped in 40 columns as %j', (cells, more, expected) => {
  const { lines } = drawIn({ title: line('a'.repeat(cells), more > 0 && ' b'), body: line('body') }, 40, 10);
  expect(lines().slice(0, lines().indexOf('body'))).toEqual(expected);
});
