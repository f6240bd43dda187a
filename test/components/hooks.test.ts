/** The hooks that screens are made of: lists, fields, forms, bindings, loading and aborting. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type LayerOptions, LEVEL, useBindings, useKeyMap } from '../../components/keys.tsx';
import { toText } from '../../components/lines.ts';
import { useAbort } from '../../components/use-abort.ts';
import { useLoaded } from '../../components/use-loaded.ts';
import { type FormField, useForm } from '../../components/widgets/form.ts';
import { useReadingDelay } from '../../components/widgets/reading-delay.ts';
import { type SelectOptions, useSelect } from '../../components/widgets/select.ts';
import { type TextInputOptions, useTextInput } from '../../components/widgets/text-input.ts';
import { useTicker } from '../../src/terminal/ink.ts';
import { joinRows, KEY } from './draw.tsx';
import { holdCalls, renderHook } from './render-hook.tsx';

const [HOME, LEFT] = ['\x1b[H', '\x1b[D'];
const paste = (text: string) => `\x1b[200~${text}\x1b[201~`;

it.each<[string, Partial<SelectOptions>, string[], number[]]>([
  ['starts at its first item', {}, [], [0]],
  ['goes round upwards', {}, [KEY.up], [2]],
  ['goes round downwards', { initial: 2 }, [KEY.down], [0]],
  ['goes to its start', { initial: 2 }, [HOME], [0]],
  ['goes to its end', {}, [KEY.end], [2]],
  ['stays within its items', { initial: 7 }, [], [2]],
  ['has a single item', { count: 1 }, [KEY.down], [0]],
  ['follows its caller', { index: 1, onMove() {} }, [KEY.down], [1]],
  ['takes no key while it is empty', { count: 0 }, [], []],
  ['takes no key while it is inactive', { active: false }, [], []],
])('a list %s', async (_title, options, keys, expected) => {
  const onChoose = vi.fn();
  const { press } = await renderHook(useSelect, { count: 3, onChoose, ...options });
  await press(...keys, KEY.enter);
  expect(onChoose.mock.calls.flat()).toEqual(expected);
});

describe('a text field', () => {
  it.each<[string, Partial<TextInputOptions>, string[], string, number | undefined]>([
    ['keeps a cell for the cursor', { value: 'abcd' }, [], 'abcd', 4],
    ['scrolls to the cursor', { value: 'abcdefg' }, [], 'defg', 4],
    ['scrolls back with the cursor', { value: 'abcdefg' }, [LEFT, LEFT], 'bcdef', 4],
    ['shows its start', { value: 'abcdefg' }, [HOME], 'abcde', 0],
    ['counts wide characters', { value: '東京都' }, [], '京都', 4],
    ['masks each character', { value: 'a🙂', mask: '*' }, [], '**', 2],
    ['cuts its example', { placeholder: 'example' }, [], 'examp', 0],
    ['has no cursor while it is inactive', { value: 'ab', active: false }, [], 'ab', undefined],
    ['has no cursor while it is empty and inactive', { active: false }, [], '', undefined],
  ])('of five cells %s', async (_title, options, keys, text, cursor) => {
    const onChange = vi.fn();
    const { press } = await renderHook(useTextInput, { value: '', onChange, ...options });
    const field = (await press(...keys)).field(5);
    expect([toText(field), field.cursor, onChange.mock.calls]).toEqual([text, cursor, []]);
  });

  it.each([
    ['a\nb', true, [], ['a\nb']],
    ['a\n', true, ['a '], []],
    ['a\nb', false, ['a b'], []],
  ])('with the paste %j, where lines are taken: %s', async (text, takesLines, changed, pasted) => {
    const [onChange, onPasteLines] = [vi.fn(), vi.fn()];
    const { press } = await renderHook(useTextInput, { value: '', onChange, ...(takesLines && { onPasteLines }) });
    await press(paste(text));
    expect([onChange.mock.calls.flat(), onPasteLines.mock.calls.flat()]).toEqual([changed, pasted]);
  });
});

describe('a form', () => {
  const createFields = (wrong?: number): FormField[] =>
    ['a', 'b', 'c'].map((label, index) => ({
      label,
      value: '',
      placeholder: '',
      ...(index === wrong && { error: 'no' }),
    }));

  it.each<[string, number | undefined, string[], number, boolean]>([
    ['ends with Enter in its last field', undefined, [KEY.enter, KEY.enter, KEY.enter], 2, true],
    ['stays in a wrong field on Enter', 1, [KEY.enter, KEY.enter], 1, false],
    ['returns to a wrong field instead of ending', 1, [KEY.down, KEY.tab, KEY.enter], 1, false],
    ['stops at its first field', undefined, [KEY.up, KEY.down], 1, false],
    ['stops at its last field', undefined, [KEY.down, KEY.down, KEY.down, KEY.up], 1, false],
  ])('%s', async (_title, wrong, keys, index, hasEnded) => {
    const onEnd = vi.fn();
    const { press } = await renderHook(useForm, createFields(wrong), { cells: 40, onChange() {}, onEnd });
    expect([(await press(...keys)).index, onEnd.mock.calls.length]).toEqual([index, hasEnded ? 1 : 0]);
  });

  it('shows an error in place of a warning, and what was left out of the focused field', async () => {
    const text = 'a b c d e f g h i j k l m n o p';
    const fields = [
      { label: 'name', value: '0123456789'.repeat(3), placeholder: '', error: text, warning: 'hidden' },
      { label: 'zone', value: '', placeholder: 'az1', warning: `x${text}` },
      { label: 'user', value: 'pi', placeholder: 'root', warning: text },
    ];
    const { press } = await renderHook(useForm, fields, { cells: 34, onChange() {}, onEnd() {} });
    expect(joinRows((await press(HOME, paste('\u200b'))).lines)).toMatchInlineSnapshot(`
      " ❯ name  01234567890123456789012
           ✗ a b c d e f g h i j k
             l m n o p
           ▲ one control or
             invisible character
             was left out
         zone  az1
           ▲ xa b c d e f g h i j
             k l m n o p
         user  pi
           ▲ a b c d e f g h i j k
             l m n o p"
    `);
  });
});

function useHints(hint: string, options: LayerOptions): string[] {
  useBindings({ keys: ['x'], hint, run() {} }, options);
  useBindings({ keys: ['y'], hint: 'screen', run() {} });
  const map = useKeyMap();
  return [`${map.version()}`, ...map.bindings().map((each) => `${each.hint}`)];
}

it('bindings follow their options, and redraw the footer only when it changes', async () => {
  const { update, read } = await renderHook(useHints, 'one', { level: LEVEL.widget });
  let [version] = await read();
  const STEPS: [hint: string, LayerOptions, isRedrawn: boolean, ...listed: string[]][] = [
    ['one', { level: LEVEL.widget }, false, 'one', 'screen'],
    ['two', { level: LEVEL.widget }, true, 'two', 'screen'],
    ['two', { level: LEVEL.widget, text: () => true }, true],
    ['two', { level: LEVEL.widget, modal: true }, true, 'two'],
    ['two', { level: LEVEL.app }, true, 'screen', 'two'],
    ['two', { active: false }, true, 'screen'],
    ['three', { active: false }, false, 'screen'],
  ];
  for (const [hint, options, ...expected] of STEPS) {
    const [next, ...listed] = await update(hint, options);
    expect([next !== version, ...listed], `${hint} ${JSON.stringify(options)}`).toEqual(expected);
    version = next;
  }
});

it('a loaded value belongs to its key, and late answers for another key are ignored', async () => {
  const { calls, call } = holdCalls<[], string>();
  const { update, read } = await renderHook(useLoaded<string>, call, 'a');
  calls[0]?.resolve('of a');
  expect(await read()).toMatchObject({ value: 'of a' });
  for (const key of ['b', 'c', 'd']) expect(await update(call, key)).toEqual({});
  calls[3]?.reject('of d');
  calls[1]?.resolve('of b');
  calls[2]?.reject('of c');
  expect(await read()).toMatchObject({ error: 'of d' });
});

it('only the current signal is listened to', async () => {
  const [first, second, onAbort] = [new AbortController(), new AbortController(), vi.fn()];
  const { update } = await renderHook(useAbort, first.signal, onAbort);
  await update(second.signal, onAbort);
  first.abort();
  expect(onAbort).not.toHaveBeenCalled();
  second.abort();
  expect(onAbort).toHaveBeenCalledTimes(1);
});

it('a prompt can be confirmed after 400 ms', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { read } = await renderHook(useReadingDelay);
  vi.advanceTimersByTime(399);
  expect(await read()).toBe(false);
  vi.advanceTimersByTime(1);
  expect(await read()).toBe(true);
});

it('a ticker counts from 0, and rests while it is off', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { read, update } = await renderHook(useTicker, 20);
  vi.advanceTimersByTime(40);
  expect(await update(20, false)).toBe(2);
  vi.advanceTimersByTime(40);
  expect(await read()).toBe(2);
});
