import { expect, it } from 'vitest';
import { spliceYaml } from '../../src/profile/splice.ts';

it.each<[string, string, unknown, string | undefined]>([
  [
    'the inner of two fields at one place first',
    'a:\n  b: 1\n',
    { a: { b: 1, c: 2 }, d: 3 },
    'a:\n  b: 1\n  c: 2\nd: 3\n',
  ],
  ['several values of other lengths', 'a: 1 # x\nb: 2 # y\n', { a: 100, b: 200 }, 'a: 100 # x\nb: 200 # y\n'],
  [
    'a field behind a list',
    'a:\n  - 1\n  - 2 # x\n# end\n',
    { a: [1, 2], b: 3 },
    'a:\n  - 1\n  - 2 # x\nb: 3\n# end\n',
  ],
  ['a field behind a block of text', 'a: |\n  x\n# end\n', { a: 'x\n', b: 3 }, 'a: |\n  x\nb: 3\n# end\n'],
  ['a field behind a last line without a break', 'a: 1', { a: 1, b: 2 }, 'a: 1\nb: 2\n'],
  ['a field behind one without a value', '{ a }', { a: null, b: 2 }, '{ a, b: 2 }'],
  ['nothing in the place of an empty value', 'a:\nb: 1\n', { a: 1, b: 1 }, undefined],
  ['nothing if a field goes', 'a: 1\nb: 1\n', { a: 1 }, undefined],
])('writes %s', (_, text, wanted, spliced) => expect(spliceYaml(text, wanted)).toBe(spliced));
