import { describe, expect, it } from 'vitest';
import { correctTypos, findPastedCase, restoreCase } from '../../../src/doctor/log/typos.ts';

describe('correctTypos', () => {
  it.each([
    ['a letter too many', 'connection refuised.', 'connection refused.'],
    ['a missing letter', 'connection refsed.', 'connection refused.'],
    ['swapped letters', 'connection refsued.', 'connection refused.'],
    ['swapped first letters', 'avlid.', 'valid.'],
    ['a word that was cut off', 'connection refu', 'connection refused'],
  ])('corrects %s', (_, typed, meant) => expect(correctTypos(typed)).toBe(meant));

  it.each([
    ['endings', 'certificates refuse.'],
    ['two slips', 'refsuet rexfuxsed refsxed refxued.'],
    ['a word near two others', 'remotve.'],
    ['the start of two words', 'no remo'],
    ['the end of a command', 'etcdctl member list'],
    ['a long text', 'refsued '.padEnd(401, '.')],
  ])('leaves %s', (_, typed) => expect(correctTypos(typed)).toBe(typed));
});

describe('the case of letters', () => {
  it.each([
    ['ERROR: TLS HANDSHAKE FAILED WITH EOF', 'Error: TLS handshake failed with EOF', { letters: 'capital' }],
    ['unexpected eof', 'unexpected EOF', { letters: 'small' }],
    ['no leader', 'no leader', {}],
    ['NO LEADER', 'NO LEADER', {}],
    ['Unexpected eof', 'Unexpected eof', {}],
    ['TLS CA SAN EKU are eof', 'TLS CA SAN EKU are eof', {}],
  ])('in "%s" is restored as "%s"', (pasted, restored, found) => {
    expect([restoreCase(pasted), findPastedCase(pasted, restored)]).toEqual([restored, found]);
  });
});
