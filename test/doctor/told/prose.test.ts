import { describe, expect, it } from 'vitest';
import { findExpected, findProse } from '../../../src/doctor/told/prose.ts';

const LOG = 'E | raft: a';
const list = (found: readonly boolean[]): number[] => found.flatMap((is, index) => (is ? index : []));

describe('findExpected', () => {
  it.each([
    ['the next heading', ['Expected result:', 'it starts.', 'Actual result:', 'it stops.'], [0, 1]],
    ['the next marked heading', ['## Expected', 'It starts', '## Actual', 'It stops'], [0, 1]],
    ['a fence', ['**Expected** result', 'it starts.', '```', LOG], [0, 1]],
    ['the end, past a heading that is too long', ['## Expected', '## '.padEnd(81, 'a')], [0, 1]],
    ['nothing for a sentence', ['expected a value, got none.', 'it stops.'], []],
  ])('goes up to %s', (_, rows, expected) => expect(list(findExpected(rows))).toEqual(expected));
});

describe('findProse', () => {
  it.each([
    ['two words in the user’s voice', [' my cluster '], []],
    ['three words in the user’s voice', ['my cluster stops'], [0]],
    ['two words before a colon', ['my attempt: '], [0]],
    ['sentences without a voice or a log', ['The disk is full', '  ', 'It is old'], []],
    ['a sentence beside a setting', ['The disk is full', 'size=1'], [0]],
    ['a title', ['Cannot start cluster', LOG], [0]],
    ['an error further down', [LOG, '', 'Cannot write to the disk'], []],
    ['words that nothing joins', [LOG, '', 'Cluster stops daily'], []],
    ['one joining word after a blank row', [LOG, '  ', 'Cluster is down'], [2]],
    ['one joining word directly below a log', ['', LOG, 'Cluster is down'], []],
    ['two joining words directly below a log', [LOG, 'The cluster is down'], [1]],
    ['more numbers than words', [LOG, '', 'at 1 2 3 4'], []],
    ['a fence', ['```', '', 'The disk is full', '```', 'Cluster is down'], [4]],
    ['a row too long for a sentence', ['my cluster stops '.padEnd(1001, 'a')], []],
    ['a key of a file', ['etcd:', '  user: my', '  hosts: [my own one]'], []],
    ['a quotation and marks', [LOG, '', '- The log has `a: b`'], [2]],
  ])('with %s', (_, rows, expected) => expect(list(findProse(rows))).toEqual(expected));
});
