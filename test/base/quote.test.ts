import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { quote, quotePath } from '../../src/base/quote.ts';

/** What a shell makes of the word. */
const evaluateInShell = (word: string) =>
  execFileSync('sh', ['-c', `printf %s ${word}`], { env: { ...process.env, HOME: '/home/pi' }, encoding: 'utf8' });

describe('quoting for copied shell commands', () => {
  it.each(['plain', '', 'two words', "it's", '~/ca.pem', '$(id)', '-n', 'a\nb'])('quote keeps %j unchanged', (word) => {
    expect(evaluateInShell(quote(word))).toBe(word);
  });

  it.each([...'$`\\";&|<>()*?#~\t'])('quote protects %j in an otherwise plain word', (character) => {
    for (const word of [character, `${character}HOME`, `/et${character}`])
      expect(evaluateInShell(quote(word))).toBe(word);
  });

  it.each([
    ['~/ca.pem', '/home/pi/ca.pem'],
    ['~/my ca/root.pem', '/home/pi/my ca/root.pem'],
    ['~/', '/home/pi/'],
    ['~/$(id)', '/home/pi/$(id)'],
    ['~root/ca.pem', '~root/ca.pem'],
    ['/etc/a b', '/etc/a b'],
    ['', ''],
  ])('quotePath makes a shell expand %j to %j', (path, expected) => {
    expect(evaluateInShell(quotePath(path))).toBe(expected);
  });
});
