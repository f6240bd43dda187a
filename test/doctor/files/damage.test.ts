/** Files in which Go finds fewer blocks than a reader would, and what is wrong with them. */
import { expect, it } from 'vitest';
import { describeBlockDamage, describePemDamage, describeTextDamage } from '../../../src/doctor/files/damage.ts';

const BODY = 'MIIBszCCAVmgAwIBAgIUcmVhbGx5IG5vIGNlcnRpZmljYXRlMAoGCCqGSM49';
const BLOCK = `-----BEGIN CERTIFICATE-----\n${BODY}\n-----END CERTIFICATE-----\n`;
const change = (from: string, to: string) => BLOCK.replace(from, to);

it.each<[string, RegExp, string]>([
  ['a byte-order mark', /^a byte-order mark/, `\xef\xbb\xbf${BLOCK}`],
  ['escaped line breaks', /line breaks are written as "\\n"/, BLOCK.replaceAll('\n', '\\n')],
  ['two blocks glued together', /^line 3 ends one block and starts the next/, BLOCK.trimEnd() + BLOCK],
  [
    'no END before the next BEGIN',
    /CERTIFICATE that starts on line 1 has no END line$/,
    `${BLOCK.slice(0, 90)}\n${BLOCK}`,
  ],
  ['all on one line', /^BEGIN and END are on one line \(1\)/, BLOCK.replaceAll('\n', '')],
  ['text after BEGIN', /^there is extra text after BEGIN on line 1/, change('E-----\n', 'E-----')],
  ['an indented BEGIN', /^line 2 is indented, as in YAML/, `pem: |\n  ${BLOCK}`],
  ['text before BEGIN', /^there is text before BEGIN on line 1/, `pem: ${BLOCK}`],
  ['an indented END', /^line 3 is indented, so Go cannot find the block’s END/, change('-----END', '  -----END')],
  ['another END', /^line 3 ends a KEY, but line 1 starts a CERTIFICATE/, change('END CERTIFICATE', 'END KEY')],
  [
    'an END with four dashes',
    /^the END line \(line 3\) must end with exactly five dashes/,
    change('E-----\n-', 'E-----\n-').slice(0, -2),
  ],
  ['a changed character', /is not valid base64: characters were altered$/, change('MIIB', 'M*IB')],
  ['a missing character', /is truncated: characters are missing$/, change('MIIB', 'MII')],
  ['an END without a label', /^line 3 ends a block, but/, change('END CERTIFICATE', 'END ')],
  ['text after END', /^the END line \(line 3\) must end/, `${BLOCK.trimEnd()} ok`],
  ['padding in the middle', /is not valid base64: characters were altered$/, change('MIIB', 'M=IB')],
  ['a whole block and a stray END before the damage', /^line 5 is indented, as/, `${BLOCK}-----END X-----\n ${BLOCK}`],
  ['headers before the damage', /^line 6 is indented, as/, `${change('MIIB', 'Proc-Type: 4\n\nMIIB')} ${BLOCK}`],
  ['no END', /starts on line 1 has no END line: the file is truncated$/, BLOCK.slice(0, 80)],
])('a file is explained that has %s', (_what, why, text) => {
  expect(describePemDamage(text, 0)).toMatch(why);
});

it('a file is not explained if Go reads all of its blocks', () => {
  expect(describePemDamage(`Certificate:\n${BLOCK}${BLOCK}`, 2)).toBeUndefined();
});

it.each<[string, RegExp, string]>([
  ['a web page', /^it is a web page/, '\n<!DOCTYPE html><html>'],
  ['JSON', /^it is JSON/, '{"data": {}}'],
  ['a value of a Kubernetes Secret', /as stored in a Kubernetes Secret$/, Buffer.from(BLOCK).toString('base64')],
  ['a block without its marks', /without BEGIN and END lines$/, BODY],
  ['other base64', /^it is some other base64-encoded data$/, Buffer.from('x'.repeat(40)).toString('base64')],
  ['long dashes', /^the dashes around BEGIN are malformed/, '\xe2\x80\x94BEGIN CERTIFICATE\xe2\x80\x94'],
])('a text without a block is recognized: %s', (_what, why, text) => {
  expect(describeTextDamage(text)).toMatch(why);
});

it('other texts are not explained', () => expect(describeTextDamage('to begin with, a letter')).toBeUndefined());

it.each([
  ['', /^there is nothing/],
  [BLOCK, /^it was base64-encoded twice$/],
  [BODY, /^it was base64-encoded twice$/],
  [' <html>', /^there is a web page/],
])('the content of a block is explained: %j', (text, why) => {
  expect(describeBlockDamage(Buffer.from(text))).toMatch(why);
  expect(describeBlockDamage(Buffer.from('0\x82\x01\xb3'))).toBeUndefined();
});

it.each([
  [BLOCK.slice(0, 90), 'the CERTIFICATE that starts on line 1 has no END line: the file is truncated'],
  [change('MIIB', 'M*IB'), 'the text between BEGIN (line 1) and END is not valid base64: characters were altered'],
  [change('MIIB', 'MII'), 'the base64 that starts on line 1 is truncated: characters are missing'],
  [`"${BLOCK}`, 'there is text before BEGIN on line 1, so Go skips the block'],
  ['No block', undefined],
])('names the place of the damage: %#', (text, said) => expect(describePemDamage(text, 0)).toBe(said));

it.each([
  ['\n{}', 'it is JSON, not PEM'],
  ['A'.repeat(40), 'it is some other base64-encoded data'],
  ['A'.repeat(36), undefined],
  ['*'.repeat(40), undefined],
])('describes %j as %j', (text, said) => expect(describeTextDamage(text)).toBe(said));
