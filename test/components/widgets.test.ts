/** Lines, tables, graphs and steps at the borders of their room. */
import { describe, expect, it } from 'vitest';
import {
  bad,
  cut,
  justify,
  line,
  notice,
  ok,
  paragraph,
  renderError,
  renderPointer,
  renderStep,
  toText,
  toTexts,
} from '../../components/lines.ts';
import { renderSteps } from '../../components/steps.ts';
import { renderHelp } from '../../components/widgets/footer.ts';
import { renderGraph, renderProgressBar, renderSparkline, summarizeValues } from '../../components/widgets/meters.ts';
import { selectVisible } from '../../components/widgets/scroll.ts';
import { type Column, renderTable } from '../../components/widgets/table.ts';
import { WizardError } from '../../src/base/errors.ts';
import { joinRows, listColours } from './draw.tsx';

describe('a line', () => {
  it('takes cursor and role from the last part that has them', () => {
    const field = { ...line('text'), cursor: 2 };
    const joined = line(' ', renderPointer(true), field, line('!'));
    expect([joined.cursor, joined.aria]).toEqual([5, { role: 'option', state: { selected: true } }]);
    expect(line('plain')).not.toHaveProperty('aria');
  });

  it.each([
    [0, ''],
    [1, '…'],
    [2, 'a…'],
    [5, 'abcd…'],
    [7, 'abcdef…'],
    [9, 'abcdefghi'],
  ])('of three parts is cut to %i cells as %j', (cells, expected) => {
    expect(toText(cut(line('abc', 'def', 'ghi'), cells))).toBe(expected);
  });

  it('ends in a mark of the last colour that is shown, and keeps a cursor before the cut', () => {
    const shown = cut({ ...line('a', ok('bcdef'), bad('g')), cursor: 3 }, 4);
    expect([listColours(shown), shown.cursor]).toEqual([['ok     bc', 'ok     …'], 3]);
  });

  it.each([
    [7, 'left  R'],
    [6, 'left'],
  ])('with a right part is in %i cells %j', (cells, expected) => {
    expect(toText(justify(line('left'), line('R'), cells))).toBe(expected);
  });

  it.each([
    [14, ['  echo a b cd']],
    [13, ['  echo a b', '  cd']],
  ])('with a command is in %i cells %j', (cells, expected) => {
    expect(toTexts(renderStep('echo a b cd', cells, 2)).map((each) => each.trimEnd())).toEqual(expected);
  });
});

it('a paragraph without room has one character a line', () => {
  expect(toTexts(paragraph('ab', 0))).toEqual(['a', 'b']);
});

it('a notice has the colour of its severity, and a note has none', () => {
  const notices = (['ok', 'note', 'warn', 'bad'] as const).map((severity) => notice(severity, severity, 40));
  expect(listColours(notices)).toEqual(['ok     ✓ ok', 'warn   ▲ warn', 'bad    ✗ bad']);
});

it('an error uses the width of the window, and names its host once', () => {
  const text = 'a b c d e f g h i j k l m';
  const details = { host: 'pi1', why: `x${text}`, evidence: ['seen'], next: ['reboot'] };
  const errors = [new WizardError('state', `x${text}`, details), new WizardError('state', 'pi1: off', { host: 'pi1' })];
  expect(joinRows(errors.map((each) => renderError(each, 23)))).toMatchInlineSnapshot(`
    " ✗ pi1: xa b c d e f
       g h i j k l m
       xa b c d e f g h
       i j k l m

       seen

       Next:
         reboot
     ✗ pi1: off"
  `);
});

it('the help wraps its texts within the window', () => {
  const text = 'a b c d e f g h i j k l m n o p q r s t u';
  const bindings = [{ keys: ['x'], help: text, run() {} }];
  expect(joinRows(renderHelp(bindings, 36, text))).toMatchInlineSnapshot(`
    " Keys that work here
       x    a b c d e f g h i j k l m n
            o p q r s t u
       ^C   stop; press it again to
            quit at once (^C is Ctrl-C)

     a b c d e f g h i j k l m n o p q
     r s t u"
  `);
});

it('the steps give up their title, their gaps and then the other steps in a narrow window', () => {
  const shown = [70, 69, 56, 55, 52, 51].map((cells) => `${cells}: ${toText(renderSteps('topology', cells))}`);
  expect(shown.join('\n')).toMatchInlineSnapshot(`
    "70: New cluster   ✓ Hosts   ● Topology   3 Certificates   4 Plan   5 Start
    69: ✓ Hosts   ● Topology   3 Certificates   4 Plan   5 Start
    56: ✓ Hosts   ● Topology   3 Certificates   4 Plan   5 Start
    55: ✓ Hosts  ● Topology  3 Certificates  4 Plan  5 Start
    52: ✓ Hosts  ● Topology  3 Certificates  4 Plan  5 Start
    51: New cluster   step 2 of 5: Topology"
  `);
  expect(listColours(renderSteps('topology', 80))).toEqual(['ok     ✓', 'accent ●', 'accent Topology']);
});

it.each([
  [2, 1, ['1', '2']],
  [3, 1, ['   ↑ 2 more', '2', '   ↓ 3 more']],
  [3, 9, ['   ↑ 4 more', '4', '5']],
])('%i rows of six lines from line %i on are %j', (height, offset, expected) => {
  const all = [...'012345'].map((each) => line(each));
  expect(toTexts(selectVisible(all, { height, offset }).lines)).toEqual(expected);
});

describe('a table', () => {
  const column = (title: string, drop: number, more: Partial<Column> = {}): Column => ({ title, drop, ...more });
  const long = 'abcdefghijklmnopqrstuvwxyz';

  it.each<[string, Column[], string[], number, string]>([
    ['fills its width exactly', [column('a', 0), column('b', 1)], ['one', 'two'], 8, 'a    b\none  two'],
    ['drops a column for one cell', [column('a', 0), column('b', 1)], ['one', 'two'], 7, 'a\none'],
    ['cuts the last column to 12 cells', [column('', 0), column('', 1)], ['one', long], 17, 'one  abcdefghijk…'],
    ['drops it below that', [column('', 0), column('', 1)], ['one', long], 16, 'one'],
    ['drops it below its minimum', [column('', 0), column('', 1, { min: 14 })], ['one', long], 18, 'one'],
    ['keeps its only column', [column('', 1)], [long], 5, 'abcd…'],
    ['keeps columns that are never dropped', [column('', 0), column('', 0)], ['one', 'two'], 5, 'one  …'],
    ['drops an empty column', [column('a', 1), column('b', 1)], ['', 'x'], 40, 'b\nx'],
    ['keeps an empty one that is never dropped', [column('', 0), column('', 1)], ['', 'x'], 40, '  x'],
    ['keeps an empty one with a minimum', [column('', 1, { min: 2 }), column('', 1)], ['', 'x'], 40, '    x'],
    ['limits a column', [column('', 0, { max: 3 }), column('', 0)], [long, 'x'], 40, 'ab…  x'],
    ['aligns the last column', [column('size', 0, { align: 'end' })], ['7'], 40, 'size\n   7'],
  ])('%s', (_title, columns, row, cells, expected) => {
    expect(joinRows(renderTable({ columns, rows: [row], cells, indent: 0 }))).toBe(expected);
  });

  it('is read aloud without missing titles and cells', () => {
    const table = renderTable({
      columns: [column('', 0), column('role', 0), column('', 0)],
      rows: [['pi1']],
      cells: 40,
    });
    expect(table.map(({ aria }) => aria?.label)).toEqual(['role', 'pi1, role']);
  });
});

describe('meters', () => {
  it('a sparkline has the latest values, within its scale', () => {
    expect(renderSparkline([7, -1, 0, 1, 4, 7, 9], 6, 7)).toBe('▁▁▂▅██');
  });

  it('a graph has the latest values, and marks failed samples at its bottom', () => {
    const graph = renderGraph([900, 0, 1, 5, undefined, undefined, 11, 20], { cells: 17, rows: 3 });
    expect(toTexts(graph)).toEqual(['   20 ms        █', '               ▅█', '    0 ms  ▁▁▆✗✗██']);
    expect(listColours(graph.slice(2))).toEqual(['accent ▁▁▆', 'bad    ✗✗', 'accent ██']);
  });

  it.each([
    [undefined, '1 ms'],
    [0.2, '1 ms'],
    [1.5, '2 ms'],
    [2.5, '5 ms'],
    [5, '5 ms'],
    [5.5, '10 ms'],
    [130, '200 ms'],
  ])('the scale for %s ends at %s', (value, expected) => {
    expect(
      toTexts(renderGraph([value], { cells: 0, rows: 2 }))[0]
        ?.slice(0, 8)
        .trim(),
    ).toBe(expected);
  });

  it.each([
    [[undefined], undefined],
    [[1, 3], { min: 1, median: 2, max: 3 }],
    [[10, undefined, 2, 9], { min: 2, median: 9, max: 10 }],
    [[10, 1, 2, 4], { min: 1, median: 3, max: 10 }],
  ])('%j are summarized as %j', (values, expected) => {
    expect(summarizeValues(values)).toEqual(expected);
  });

  it('a progress bar is empty before the start, and decoration only', () => {
    const bar = renderProgressBar(-1, 3);
    expect([toText(bar), bar.spans.every((each) => each.isDecorative)]).toEqual(['░░░', true]);
  });
});
