import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { streamTar } from '../../../src/engine/archive/stream.ts';

/** Each of the two files is a header, its content and padding. The seventh part ends the archive. */
it.each([1, 2, 3, 4, 5, 6, 7])('leaves no file open if the receiver stops after %d parts', async (wanted) => {
  const opened: Readable[] = [];
  const read = () => {
    const stream = Readable.from([Buffer.from('log')]);
    opened.push(stream);
    return stream;
  };
  let received = 0;
  for await (const _ of streamTar(['first', 'second'].map((name) => ({ name, size: 3, read })))) {
    if (++received === wanted) break;
  }
  await nextTurn();
  expect(received).toBe(wanted);
  await expect.poll(() => opened.filter((stream) => !stream.destroyed).length).toBe(0);
});
