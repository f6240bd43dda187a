// biome-ignore-all lint/suspicious/noTemplateCurlyInString: what shells fill in.
import { expect, it } from 'vitest';
import { splitShellWords } from '../../src/base/shell-words.ts';

const VALUES: Readonly<Record<string, string>> = { A: 'a', TWO: 'one two', EMPTY: '', SPACED: ' x ' };

it.each<[text: string, words: string[]]>([
  ['', []],
  [' a  b\tc\n', ['a', 'b', 'c']],
  [`a"b c"'d e'f`, ['ab cd ef']],
  [`"" ''`, ['', '']],
  [String.raw`a\ b \"c\" "d\"e" "f\g" 'h\i'`, ['a b', '"c"', 'd"e', String.raw`f\g`, String.raw`h\i`]],
  ['a\\\nb', ['ab']],
  ['a\\', ['a\\']],
  ['a # b c\nd e#f', ['a', 'd', 'e#f']],
  ['# all', []],
  ['\\a', ['a']],
  ['""#a', ['#a']],
  ['a;b&c|d', ['a', 'b', 'c', 'd']],
  ['$A ${A}b "$A c" \'$A\'', ['a', 'ab', 'a c', '$A']],
  ['x$TWO "x$TWO"', ['xone', 'two', 'xone two']],
  ['a${SPACED}b', ['a', 'x', 'b']],
  ['$EMPTY "$EMPTY" a$EMPTY', ['', 'a']],
  ['${NONE:-b c} "${NONE:-b c}" ${EMPTY:-d} ${A:-e}', ['b', 'c', 'b c', 'd', 'a']],
  ['$NONE $(date) $', ['$NONE', '$(date)', '$']],
])('%j are the words %j', (text, words) => {
  expect(splitShellWords(text, (name) => VALUES[name])).toEqual(words);
});
