/** Where `doctor --explain` reads from, and how that fails. */
import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { explainInput } from '../../../src/commands/doctor/explain.ts';

function explain(stdin: Readable, signal = new AbortController().signal, stderr = new PassThrough()) {
  const streams = { stdin: stdin as NodeJS.ReadStream, stderr: stderr as unknown as NodeJS.WriteStream };
  return explainInput({ ...streams, err: () => undefined, signal, environment: {}, interactive: true }, '-');
}

it.each([true, false])('asks for the log only at a terminal: %s', async (isTTY) => {
  const stderr = new PassThrough();
  await explain(Object.assign(Readable.from([]), { isTTY }), undefined, stderr);
  expect(stderr.readableLength > 0).toBe(isTTY);
});

it('reads a paste with its empty lines and indents, and leaves the terminal open for questions', async () => {
  const terminal = Object.assign(new PassThrough(), { isTTY: true });
  const explained = explain(terminal);
  const lines = ['  first', '', '\tsecond'];
  terminal.write(`${lines.join('\n')}\n`);
  await expect.poll(() => terminal.readableLength).toBe(0);
  await new Promise((resolve) => setImmediate(resolve));
  terminal.write('\n');
  expect((await explained).text).toBe(lines.join('\n'));
  expect(terminal.readableEnded).toBe(false);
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
  ).rejects.toMatchObject({ code: 'bad-input', message: 'Cannot read Standard input.', next: [], cause: error });
});
