import { expect, it } from 'vitest';
import { splitLines } from '../../../src/engine/apply/script-output.ts';

it('the output of a script has no blank lines, and keeps the indentation of the others', () => {
  expect(splitLines(Buffer.from('one\n \t\n\n  two\n'))).toEqual(['one', '  two']);
});
