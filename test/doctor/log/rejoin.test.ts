import { describe, expect, it } from 'vitest';
import { isStart, joinBrokenRows, rejoinRows } from '../../../src/doctor/log/rejoin.ts';

const rejoin = (...rows: string[]) => rejoinRows(rows.map((text) => ({ text, width: text.length })));
/** A row of this length: the start, a long path, the end. */
const fill = (start: string, width: number, end = ''): string => `${start}/`.padEnd(width - end.length, 'x') + end;
const LOG = 'E | embed: ';
const OTHER = 'W | raft: ';

describe('isStart', () => {
  it.each([
    ['ETCD_NAME=pi1', true],
    ['  data-dir: /var/lib/etcd', true],
    ['well-known: fact', false],
  ])('of "%s" is %s', (row, expected) => expect(isStart(row)).toBe(expected));
});

describe('rows that a terminal cut', () => {
  it.each([
    ['within a path', 97, '', 'a.pem', ''],
    ['at the narrowest width', 60, '/', 'a.pem', ''],
    ['behind a word, whose blank was lost', 96, ' file', 'a.pem', ' '],
    ['before a flag, whose blank was lost', 96, '', '--name=a', ' '],
    ['within a path, one character early', 96, '', 'a.pem', ''],
    ['within a word', 97, ' fi', 'le', ''],
    ['before what looks like a program’s name', 97, ':', 'tls: bad', ''],
  ])('are joined %s', (_, width, end, rest, blank) => {
    const [first, second] = [fill(LOG, width === 60 ? 60 : 97, '/'), fill(OTHER, width, end)];
    expect(rejoin(first, 'b.pem', second, rest)).toEqual([`${first}b.pem`, second + blank + rest]);
  });

  it.each([
    ['is two characters short', fill(OTHER, 95), 'a.pem'],
    ['is followed by another program', fill(OTHER, 97), 'curl: (7) Failed'],
    ['is followed by an indented row', fill(OTHER, 97), '  a.pem'],
    ['is of a table, as the next one', fill('a  b  c  ', 97), 'e  f  g  h'],
  ])('stay apart where the row %s', (_, row, next) => {
    const [first, second] = [fill(LOG, 97), fill('I | wal: ', 97)];
    expect(rejoin(first, 'a', second, 'b', row, next)).toEqual([`${first}a`, `${second}b`, row, next]);
  });

  it.each([
    ['a  b  c  ', 'e  f  g'],
    ['a  b  ', 'e  f  g  h'],
  ])('are joined unless both have four columns: "%s", "%s"', (start, rest) => {
    const [first, second] = [fill(LOG, 97), fill(start, 97)];
    expect(rejoin(first, 'a', second, rest)).toEqual([`${first}a`, second + rest]);
  });

  it.each([
    ['narrower than a terminal', [fill(LOG, 59), 'a', fill(OTHER, 59), 'b']],
    ['alike but for their numbers', [fill(LOG, 97, '1'), 'a', fill(LOG, 97, '2'), 'b']],
    ['complete as often as not', [fill(LOG, 97), fill(OTHER, 97), 'a']],
  ])('are not assumed where the longest ones are %s', (_, rows) => expect(rejoin(...rows)).toBeUndefined());

  it.each([80, 100, 132])('are joined at the usual width of %i, even if there is only one', (width) => {
    expect(rejoin(fill(LOG, width), 'a.pem')).toEqual([`${fill(LOG, width)}a.pem`]);
  });

  it.each([
    ['the indent of a form', [fill(LOG, 100), `  ${fill('', 100)}`, '  a'], `${fill(LOG, 100)}${fill('', 100)}a`],
    ['a blank of their own', [fill(LOG, 100), ' failed'], `${fill(LOG, 100)} failed`],
    ['whole words at the cut', [fill(LOG, 100, ' connection'), 'refused'], `${fill(LOG, 100, ' connection')} refused`],
    ['a bracket after a word', [fill(LOG, 100, ' connection'), '(a)'], `${fill(LOG, 100, ' connection')} (a)`],
    ['the start of a word', [fill(LOG, 100, ' connect'), 'ion'], fill(LOG, 103, ' connection')],
    ['the end of a word', [fill(LOG, 100, ' un'), 'signed'], fill(LOG, 106, ' unsigned')],
  ])('are joined with %s', (_, rows, whole) => expect(rejoin(...rows)).toEqual([whole]));

  it.each([
    [102, true],
    [103, false],
  ])('of 100 characters beside one of %i are joined: %s', (width, isJoined) => {
    const [row, longest] = [fill(LOG, 100), fill(LOG, width)];
    expect(rejoin(row, 'a', longest)).toEqual(isJoined ? [`${row}a`, longest] : undefined);
  });
});

describe('rows that a mail broke', () => {
  const FLOWED = fill(LOG, 70, ' a ');

  it.each([
    ['a blank at the end', [FLOWED, 'file'], [`${FLOWED}file`]],
    ['quote marks', [`> ${FLOWED}`, '> file'], [`${FLOWED}file`]],
    ['a word longer than a row', [FLOWED, fill('', 70), 'y'], [`${FLOWED}${fill('', 70)}y`]],
    ['a last row that is not full', [FLOWED, fill('', 68), 'another'], [FLOWED + fill('', 68), 'another']],
    ['a lost blank', [FLOWED, fill('', 69, ' an'), 'end'], [`${FLOWED}${fill('', 69, ' an')} end`]],
    ['room for the next word', [FLOWED, 'short ', 'row'], [`${FLOWED}short `, 'row']],
    ['an open quotation', [`${LOG}"no`, '  such', 'file "', 'more'], [`${LOG}"no such file "`, 'more']],
    ['the prefix of syslog alone', ['Mar  1 10:00:00 a etcd[1]:  ', 'ended'], ['Mar  1 10:00:00 a etcd[1]: ended']],
    ['zap’s fields alone', ['warn a/b.go:1 failed', '{"a": 1}'], ['warn a/b.go:1 failed {"a": 1}']],
    ['JSON behind an open quotation', [`${LOG}"no`, '{"a": 1}'], undefined],
    ['a blank row behind an open quotation', [`${LOG}"no`, '  '], undefined],
    ['a quotation in a sentence', ['It says "no', 'such file'], undefined],
    ['a sentence below zap’s line', ['warn a/b.go:1 failed', 'Why?'], undefined],
    ['an endless quotation', [fill(`${LOG}"`, 4096), 'more'], undefined],
    ['a word cut by fold', [fill(LOG, 65), fill('', 65), 'y'], [`${fill(LOG, 65)}${fill('', 65)}y`]],
    ['a full row of short words', [fill(LOG, 65, ' a'), 'file'], [`${fill(LOG, 65, ' a')} file`]],
    ['a long path in a row that is not full', [fill(LOG, 62), fill('', 65)], [`${fill(LOG, 62)} ${fill('', 65)}`]],
  ])('with %s', (_, rows, whole) => expect(rejoin(...rows)).toEqual(whole));
});

describe('joinBrokenRows', () => {
  it.each([
    ['a colon and blanks', 'failed:  ', 'EOF', true],
    ['a row of blanks', '  ', 'failed', false],
    ['a colon before a row of blanks', 'failed:', '  ', false],
    ['a full row', fill('', 69), '"a"', true],
    ['a row with room for the word', fill('', 68), '"a" b', false],
    ['the longest row of a mail', fill('', 80), '"a"', true],
    ['a row too long for a mail', fill('', 81), '"a"', false],
  ])('joins behind %s', (_, first, second, isJoined) => {
    const rows = ['', first, second];
    expect(joinBrokenRows(rows)).toEqual(isJoined ? ['', `${first.trim()} ${second}`] : rows);
  });

  it('appends nothing to a setting', () => {
    const rows = ['etcd:', '  tls: on', 'failed again'];
    expect(joinBrokenRows(rows)).toEqual(rows);
  });
});
