import { expect, it } from 'vitest';
import {
  type Der,
  readElement,
  readOid,
  readSequence,
  readSmallInteger,
  readText,
  readTime,
} from '../../src/pki/der-reader.ts';

/** @returns the value, or the message of the error */
function read(reader: (element: Der) => unknown, hex: string): unknown {
  try {
    return reader(readElement(Buffer.from(hex, 'hex')));
  } catch (error) {
    return `✗ ${(error as Error).message}`;
  }
}
const size = ({ content }: Der) => content.length;
const zeros = (count: number) => '00'.repeat(count);
const time = (tag: string, text: string) => `${tag}0${text.length.toString(16)}${Buffer.from(text).toString('hex')}`;
const date = (element: Der) => new Date(readTime(element)).toISOString();

it.each<[string, unknown, (element: Der) => unknown, string]>([
  ['the longest short length', 127, size, `047f${zeros(127)}`],
  ['the shortest long length', 128, size, `048180${zeros(128)}`],
  ['a short length in the long form', '✗ a non-minimal length', size, `04817f${zeros(127)}`],
  ['a length of two bytes', 256, size, `04820100${zeros(256)}`],
  ['a length with a leading zero', '✗ a non-minimal length', size, `048200ff${zeros(255)}`],
  ['an indefinite length', '✗ a bad length', size, '30800000'],
  ['a length of five bytes', '✗ a bad length', size, `048501${zeros(4)}`],
  ['a length that is cut off', '✗ a bad length', size, '048201'],
  ['content that is cut off', '✗ cut off', size, '040200'],
  ['a tag alone', '✗ cut off', size, '04'],
  ['a long tag', '✗ a multi-byte tag', size, '1f0100'],
  ['the last identifier below arc 2', '1.39', readOid, '06014f'],
  ['an identifier below arc 2', '2.999.1', readOid, '0603883701'],
  ['an identifier that does not end', '✗ an invalid object identifier', readOid, '060180'],
  ['an identifier of 65 bytes', '✗ an invalid object identifier', readOid, `0641${zeros(65)}`],
  ['the largest number', 2 ** 39 - 1, readSmallInteger, '02057fffffffff'],
  ['a number of six bytes', '✗ a bad number', readSmallInteger, `020601${zeros(5)}`],
  ['a negative number', '✗ a bad number', readSmallInteger, '020180'],
  ['an empty number', '✗ a bad number', readSmallInteger, '0200'],
  ['a UniversalString', '\u{10ffff}\ufffd', readText, '1c080010ffff00110000'],
  ['a UniversalString that is cut off', '#000070', readText, '1c03000070'],
  ['a BMPString', 'pü€', readText, '1e06007000fc20ac'],
  ...['12', '13', '14', '16', '1a', '1b'].map((tag): [string, unknown, typeof readText, string] => [
    `a string of the type ${tag}`,
    '1ü',
    readText,
    `${tag}0231fc`,
  ]),
  ['an identifier with an empty middle byte', '1.2.16384', readOid, '06042a818000'],
  ['a text as an identifier', '✗ tag 13 where 6 belongs', readOid, '130131'],
  ['a missing element', '✗ tag none where 30 belongs', () => readSequence(undefined), '0500'],
  ['a BMPString that is cut off', '#70', readText, '1e0170'],
  ['the last UTCTime', '2049-12-31T23:59:59.000Z', date, time('17', '491231235959Z')],
  ['the first UTCTime', '1950-01-01T00:00:00.000Z', date, time('17', '500101000000Z')],
  ['a time without seconds', '✗ a bad time', date, time('17', '5001010000Z')],
  ['a text as a time', '✗ a missing time value', date, time('0c', '500101000000Z')],
])('%s is read as %j', (_title, expected, reader, hex) => {
  expect(read(reader, hex)).toBe(expected);
});
