/** How much of the text around a damaged or encoded key is hidden with it. */
import { describe, expect, it } from 'vitest';
import { hideKeys, isBodyLine } from '../../../src/base/secrets/keys.ts';
import { KeyFilter } from '../../../src/base/secrets/stream.ts';

const [BEGIN, END] = ['BEGIN', 'END'].map((word) => `-----${word} PRIVATE KEY-----`);
const BODY = 'AbCd'.repeat(16);
const NOTE = '[private key left out]';

it.each([
  [`log: ${'A'.repeat(40)}`, true],
  [`log: ${'A'.repeat(39)}`, false],
  ['      > > AbCd  ', true],
  ['>> > AbCd', false],
])('%j may be a line of a key: %s', (line, expected) => {
  expect(isBodyLine(line)).toBe(expected);
});

it.each([
  ['without its beginning', `it says so here\n${BODY}\n${BODY}\n${END}\nafter`, `it says so here\n${NOTE}\nafter`],
  ['whose end is indented', `it says so here\n${BODY}\n  ${END}`, `it says so here\n${NOTE}`],
  ['behind a blank line', `first\n\n${BODY}\n${END}`, `first\n\n${NOTE}`],
  ['at the start of the text', `A\n${BODY}\n${END}`, NOTE],
  ['without its end', `${BEGIN}\nany first line\n${BODY}\n \n${BODY}\n \nit ends here`, `${NOTE}\n \nit ends here`],
  ['with a last line of one character', `${BEGIN}\n${BODY}\nA\n- -\n`, `${NOTE}\n- -\n`],
  [
    'that is cut off at both ends',
    `${BODY}\n${END}\nit says so here\n${BEGIN}\n${BODY}`,
    `${NOTE}\nit says so here\n${NOTE}`,
  ],
])('a key %s is hidden up to the text around it', (_title, text, expected) => {
  expect(hideKeys(text)).toBe(expected);
});

it.each([
  ['PKCS#12', '30820400020103', true],
  ['an encrypted PKCS#8', '3081a3305f06092a864886f70d01050d', true],
  ['another version', '3040020102', false],
  ['a longer number', '3040020200', false],
  ['no number', '3040040100', false],
  ['a certificate', '308201f63082019da003', false],
  ['PKCS#5 outside a sequence', '3040045f06092a864886f70d01050d', false],
])('base64 that begins like %s (%s) is hidden: %s', (_title, start, isHidden) => {
  const text = Buffer.from(start.padEnd(60, '1'), 'hex').toString('base64');
  expect(hideKeys(text)).toBe(isHidden ? NOTE : text);
});

describe('text in pieces', () => {
  it.each([
    ['words', 'one\ntwo\nthr', 'one\ntwo\n', 'thr'],
    ['base64', `it says so here\nA\n${BODY}\n`, 'it says so here\n', `A\n${BODY}\n`],
    ['base64 at its start', `A\n${BODY}\n`, '', `A\n${BODY}\n`],
    ['a word before an unfinished line of base64', `one\n${BODY}`, 'one\n', BODY],
    ['a mark that a terminal cut', 'one two\n-----BEG\n', 'one two\n', '-----BEG\n'],
    ['such a mark after much text', `${'a b\n'.repeat(60)}-----BEG\n`, 'a b\n'.repeat(60), '-----BEG\n'],
  ])('with %s is held back only where a key may go on', (_title, text, passed, held) => {
    const filter = new KeyFilter();
    expect([filter.push(text), filter.end(), filter.end()]).toEqual([passed, held, '']);
  });

  it('is passed on, except for its end, when a line is twice as long as any key', () => {
    const filter = new KeyFilter();
    expect([filter.push('.'.repeat(65_536)), filter.push('.'), filter.end()].map(({ length }) => length)).toEqual([
      0, 64_537, 1000,
    ]);
  });
});
