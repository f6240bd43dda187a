import { expect, it } from 'vitest';
import { isFailedCall } from '../../../src/doctor/log/failed-call.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { hasTlsError, judgeOnce } from '../../../src/doctor/log/whole-text.ts';

it('judgeOnce evaluates each text once', () => {
  let calls = 0;
  const judge = judgeOnce(() => ++calls);
  const [one, other] = [parsePaste('a'), parsePaste('b')];
  expect([one, other, one].map(judge)).toEqual([1, 2, 1]);
});

it.each([
  ['Get "https://pi1:2379": x509: unknown', true],
  ['Get "https://pi1:2379": EOF', false],
  ['tls: failed to parse private key', false],
])('hasTlsError of %s is %s', (text, expected) => expect(hasTlsError(parsePaste(text))).toBe(expected));

it.each([
  ['level=error msg=a', true],
  ['level=fatal msg=a', true],
  ['TimeoutException in a', true],
  ['level=warn msg=a', false],
  ['level=error msg=watch', false],
  ['E | embed: a', false],
])('isFailedCall of %s is %s', (text, expected) => expect(parsePaste(text).map(isFailedCall)).toEqual([expected]));
