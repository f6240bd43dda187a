import { describe, expect, it } from 'vitest';
import { unwrapError } from '../../../src/doctor/log/inner-error.ts';
import { decodeEscapes, unwrapText } from '../../../src/doctor/log/unwrap.ts';

const json = JSON.stringify;
const LINE = json({ level: 'warn', msg: 'No leader' });

describe('unwrapText', () => {
  it.each([
    ['an export', json({ body: LINE, other: '"a longer text in quotes than the line itself is in all"' }), LINE],
    ['three exports', json({ c: json({ b: json({ a: LINE }) }) }), LINE],
    ['three labels', json({ line: json({ _raw: json({ textPayload: 'No leader' }) }) }), 'No leader'],
    ['the longest text with quotes', json(['"A"', 'Get "a": EOF', 'A longer text without quotes']), 'Get "a": EOF'],
    ['a string without its ends', 'Get \\"a\\": EOF', 'Get "a": EOF'],
    ['entities', 'A&QUOT;&#32;&#x7e;&#127;&#31;', 'A" ~&#127;&#31;'],
    ['the longest cell', '"pi1","No leader was elected",1', 'No leader was elected'],
    ['a short cell with quotes', '2026-03-01T10:00:00Z,pi1,"Get ""a"""', 'Get "a"'],
    ['Python', "{'level': 'warn', 'msg': 'A'}", '{"level": "warn", "msg": "A"}'],
    ['echo', 'pi1 {level:warn,msg:No leader}', `pi1 ${LINE}`],
  ])('reads the line in %s', (_, text, line) => expect(unwrapText(text)).toBe(line));

  it.each([
    ['a cell of half the row or less', '"No leader",123456'],
    ['a cell of one word', '"Unavailable",1'],
    ['a cell of one quotation mark', 'A,"""",1'],
    ['single quotes within double ones', `Got "a" for {'level': 'warn'}`],
  ])('leaves %s', (_, text) => expect(unwrapText(text)).toBe(text));
});

it('decodeEscapes leaves quotes and control characters escaped', () => {
  expect(decodeEscapes('\\u003d\\u0022\\u001b')).toBe('=\\u0022\\u001b');
});

it.each([
  ['blanks around it', '  transport: EOF ', 'EOF'],
  ['blanks within its wrapper', 'desc = " EOF "', 'EOF'],
  ['more than 16 wrappers', `${'error #0: '.repeat(17)}EOF`, 'error #0: EOF'],
])('unwrapError reads an error with %s', (_, text, inner) => expect(unwrapError(text)).toBe(inner));
