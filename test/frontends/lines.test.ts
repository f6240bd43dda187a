/** Reading lines and secrets from a pipe or a terminal, and leaving the input as it was. */
import { getEventListeners } from 'node:events';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { getLineSource } from '../../src/frontends/plain/lines.ts';
import { readWritten } from './read-written.ts';

function open(isTTY: boolean, input = Object.assign(new PassThrough(), { isTTY, setRawMode() {} })) {
  const output = new PassThrough();
  const stop = new AbortController();
  const source = getLineSource({ input, output, signal: stop.signal, canEdit: false });
  const countListeners = () => getEventListeners(stop.signal, 'abort').length;
  return { input, stop, source, countListeners, written: () => readWritten(output) };
}

describe.each([
  ['a line of a pipe', false, 'ask'],
  ['a line of a terminal', true, 'ask'],
  ['a secret', true, 'secret'],
] as const)('%s', (_title, isTTY, how) => {
  it('is read twice, and the input rests in between', async () => {
    const { input, source, countListeners } = open(isTTY);
    for (const line of ['one', 'two']) {
      const typed = source[how]('> ');
      input.write(`${line}\n`);
      expect([await typed, input.isPaused(), countListeners()]).toEqual([line, true, 0]);
    }
    if (isTTY) expect([input.listenerCount('data'), input.listenerCount('end')]).toEqual([0, 0]);
  });

  it('fails when the input ends', async () => {
    const { input, source } = open(isTTY);
    const typed = source[how]('> ');
    input.end();
    await expect(typed).rejects.toMatchObject({ code: 'no-terminal' });
    await expect(source.ask('> ')).rejects.toMatchObject({ code: 'no-terminal' });
  });

  it('is interrupted by a signal during the prompt and before it, and ends the line', async () => {
    const { stop, source, written } = open(isTTY);
    const typed = source[how]('> ');
    stop.abort();
    await expect(typed).rejects.toMatchObject({ code: 'interrupted' });
    expect(written()).toBe('> \n');
    await expect(source[how]('> ')).rejects.toMatchObject({ code: 'interrupted' });
  });
});

it('a later reader of a pipe gets the lines that came early, and prompts on its own output', async () => {
  const first = open(false);
  first.input.write('one\ntwo\n');
  await first.source.ask('first> ');
  const second = open(false, first.input);
  expect([await second.source.ask('second> '), first.written(), second.written()]).toEqual([
    'two',
    'first> \n',
    'second> two\n',
  ]);
});
