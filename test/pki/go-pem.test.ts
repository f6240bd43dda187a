/** The answers are those of Go's encoding/pem (Decode, called until it finds no more). */
import { expect, it } from 'vitest';
import { decodePemBlocks } from '../../src/pki/go-pem.ts';

/** Of "etcd!"; the text spans two lines. */
const BODY = 'ZXRj\nZCE=\n';
const block = (body = BODY, label = 'X', end = label) => `-----BEGIN ${label}-----\n${body}-----END ${end}-----\n`;
const good = block();

it.each<[string, string, string[]]>([
  ['nothing', '', []],
  ['a block', good, ['X etcd!']],
  ['two blocks in their order', good + block('ZWE=\n', 'Y'), ['X etcd!', 'Y ea']],
  ['a block after text', `Subject: pi1\n\n${good}`, ['X etcd!']],
  ['a block after an empty line', `\n${good}`, ['X etcd!']],
  ['a block that begins within a line', ` ${good}`, []],
  ['a block whose end lacks the line break', good.trimEnd(), ['X etcd!']],
  ['Windows’ line ends', good.replaceAll('\n', '\r\n'), ['X etcd!']],
  ['blanks and tabs at line ends', good.replaceAll('\n', ' \t \n'), ['X etcd!']],
  ['blanks in its text', block('ZX Rj\tZCE=\n'), ['X etcd!']],
  ['a form feed in its text', block('ZXRj\fZCE=\n'), []],
  ['headers', block(`Proc-Type: 4\nDEK-Info: x\n\n${BODY}`), ['X etcd! (Proc-Type: 4, DEK-Info: x)']],
  ['headers and nothing else', block('Proc-Type: 4\n'), []],
  ['headers and an empty line', block('Proc-Type: 4\n\n'), ['X  (Proc-Type: 4)']],
  ['an empty block', block(''), ['X ']],
  ['an empty block before another', block('') + good, ['X ', 'X etcd!']],
  ['no label', block(BODY, ''), [' etcd!']],
  ['a first line without its dashes', good.replace('X-----', 'X----') + good, ['X etcd!']],
  ['a label that ends otherwise, before another', block(BODY, 'X', 'Y') + good, ['X etcd!']],
  ['an end with text after it, before another', good.replace(/\n$/, ' x\n') + good, ['X etcd!']],
  ['a damaged character, before another', block('ZXRj\nZ!E=\n') + good, ['X etcd!']],
  ['a lost character, before another', block('ZXRj\nZCE\n') + good, ['X etcd!']],
  ['text after the padding', block('ZCE=ZXRj\n'), []],
  ['a block without an end, before another', `-----BEGIN X-----\n${BODY}${good}`, ['X etcd!']],
  ['a block without an end, after another', `${good}-----BEGIN X-----\n${BODY}`, ['X etcd!']],
  ['a first line alone', '-----BEGIN X-----', []],
  ['headers without an end', '-----BEGIN X-----\na: b\n', []],
])('decodePemBlocks finds in %s what Go finds', (_, text, expected) => {
  const found = decodePemBlocks(text).map(
    ({ label, der, headers }) => `${label} ${der}${headers.length > 0 ? ` (${headers.join(', ')})` : ''}`,
  );
  expect(found).toEqual(expected);
});

it('decodePemBlocks reads all blocks, as Go does', () => expect(decodePemBlocks(good.repeat(1001))).toHaveLength(1001));
