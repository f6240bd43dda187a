import { expect, test } from 'vitest';
import { checkNewPassphrase } from '../../../src/base/secrets/new-passphrase.ts';

test.each(['abcdabcd', 'correct horse', '  пароль12  '])('takes %j as it is', (passphrase) => {
  expect(checkNewPassphrase(passphrase)).toBe(passphrase);
});

test.each(['abcdefg', 'abcabcabc', 'abcdefg ', '        '])('refuses %j and does not repeat it', (passphrase) => {
  const attempt = () => checkNewPassphrase(passphrase);
  expect(attempt).toThrow(/too easy to guess/);
  expect(attempt).not.toThrow(passphrase);
});

test('a passphrase that is too short is refused with the limits', () => {
  const next = ['Use at least 8 characters, 4 of them distinct. Several words work best.'];
  expect(() => checkNewPassphrase('short')).toThrow(expect.objectContaining({ next }));
});
