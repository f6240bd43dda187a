/** Where `doctor --explain` reads from, and how that fails. */
import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { explainInput } from '../../../src/commands/doctor/explain.ts';

const explain = (stdin: Readable, signal = new AbortController().signal, messages: string[] = []) =>
  explainInput({ stdin: stdin as NodeJS.ReadStream, err: (line) => void messages.push(line), signal }, '-');

it.each([
  [true, ['Paste the log, then press Enter and Ctrl-D.']],
  [false, []],
])('asks for the log only at a terminal: %s', async (isTTY, expected) => {
  const messages: string[] = [];
  await explain(Object.assign(Readable.from([]), { isTTY }), undefined, messages);
  expect(messages).toEqual(expected);
});

it('ends at an interruption while it waits for the log', async () => {
  await expect(explain(new PassThrough(), AbortSignal.abort())).rejects.toMatchObject({
    code: 'interrupted',
    message: 'Interrupted.',
  });
});

it('blames no file for an error of standard input', async () => {
  const error = new Error('broken pipe');
  await expect(
    explain(
      new Readable({
        read() {
          this.destroy(error);
        },
      }),
    ),
  ).rejects.toBe(error);
});
