/** Where the value behind the name of a secret begins and ends. */
import { expect, it } from 'vitest';
import { hideNamed } from '../../../src/base/secrets/named.ts';

it.each([
  ['password: two words # a comment', 'password: * # a comment'],
  ['set password=one two', 'set password=* two'],
  ['set password=a,b;c)d next', 'set password=* next'],
  ['{a: 1, password: x1, b: 2}', '{a: 1, password: *, b: 2}'],
  ['call(password=x1)', 'call(password=*)'],
  ['set password=x1\\nuser=pi', 'set password=*\\nuser=pi'],
  ['set password=x\\ 1 next', 'set password=* next'],
  ['set password="x\\"1" next', 'set password="*" next'],
  ["set password='x1\\' next", "set password='*' next"],
  ['set \\"password\\":\\"x 1\\" next', 'set \\"password\\":\\"*\\" next'],
  ['set password="x" next', 'set password="*" next'],
  ['set --password x1 next', 'set --password * next'],
  ['set password=two words', 'set password=* words'],
  ['password: |\n  x1\n  user: x2\nport: 22', 'password: |\n  *\nport: 22'],
  ['password: >-\n  x1\n  - x2', 'password: >-\n  *'],
  ['password: >-\n  - x1', 'password: >-\n  *'],
  ['token: |\r\n  -\r\n  x1', 'token: |\r\n  *'],
  ['a:\n  secret: |2\n    - x1\n  port: 22', 'a:\n  secret: |2\n    *\n  port: 22'],
  ['a:\n  password:\n   x1\n   x2\n  port: 22\n', 'a:\n  password:\n   *\n  port: 22\n'],
  ['a:\n  password: |\n   x1\n  x2\n', 'a:\n  password: |\n   *\n  x2\n'],
  ['etcd:\n  password: x1\n', 'etcd:\n  password: *\n'],
  ['vault:\n  token: x1\netcd:\n  ', 'vault:\n  token: *\netcd:\n  '],
])('%j becomes %j', (text, expected) => {
  expect(hideNamed(text, '*')).toBe(expected);
});

it.each([
  'the password is wrong',
  'an invalid token: the member refuses it',
  'echo "password=" and more',
  'set password=$PASSWORD next',
  'password:\n  - first\n',
  'password:\n  from: a file\n',
  'password:\nport: 22\n',
  'etcd:\n  token: lab-1\nname: lab\n',
])('%j has no secret', (text) => {
  expect(hideNamed(text, '*')).toBe(text);
});

it('a value of several lines ends after 10,000 characters', () => {
  const line = `  ${'x'.repeat(97)}\n`;
  expect(hideNamed(`password: |\n${line.repeat(101)}`, '*')).toBe(`password: |\n  *\n${line}`);
});
