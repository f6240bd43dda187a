/** Whole errors of reading and saving profiles: what they quote, in which order, and how much. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { asWizardError } from '../../src/base/errors.ts';
import { quote } from '../../src/base/quote.ts';
import { formatLine, formatValue, HIDDEN_VALUE } from '../../src/profile/format-value.ts';
import { readProfile } from '../../src/profile/read.ts';
import { consumerKind } from '../../src/profile/schema.ts';
import { ProfileStore } from '../../src/profile/store.ts';
import { createFolder } from '../create-folder.ts';

const profileOf = (name: string) => `schemaVersion: 1\nname: ${name}\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n`;
const LAB = profileOf('lab');
const long = (length: number) => 'x'.repeat(length);

function errorOf(work: () => unknown) {
  try {
    work();
  } catch (thrown) {
    const { message, why, next } = asWizardError(thrown);
    return { message, why, next };
  }
  return expect.fail('no error');
}
const read = (text: string, source = 'my lab.yaml') => errorOf(() => readProfile(text, source));
const listLines = (text: string) =>
  read(text)
    .why?.split('\n')
    .map((line) => Number(/line (\d+)/.exec(line)?.[1]));

describe('mistakes in the syntax', () => {
  const nine = (first: number) => Array.from({ length: 9 }, (_, index) => first + index);

  it.each([
    ['nine of many repeated fields', 'name: a\n'.repeat(12), nine(2)],
    [
      'nine of many items without a space',
      `hosts:\n${'  -name: a\n    address: b\n'.repeat(12)}`,
      nine(1).map((item) => 2 * item),
    ],
    ['one for each line', 'name: { name: a, name: b, name: c }\nname: d\n', [1, 2]],
    ['those of all kinds by their lines', 'name: a\nname: b\nzone: "\\q"\nzone: c\n', [2, 3, 4]],
    ['none below one after which the parser is lost', 'hosts:\n\t- a\nname: a\nname: b\n', [2]],
  ])('are reported: %s', (_, text, lines) => expect(listLines(text)).toEqual(lines));
});

describe('a quotation', () => {
  it.each<[string, unknown, string]>([
    ['name', long(60), `"${long(60)}"`],
    ['name', long(61), `"${long(59)}…"`],
    ['name', [long(57)], `["${long(57)}…`],
    ['name', undefined, 'undefined'],
    ['ssh', { user: 'pi' }, '{"user":"pi"}'],
    ['ssh', { adress: 'a' }, '{"adress":"a"}'],
    ['ssh', { geheimwort: 'a' }, HIDDEN_VALUE],
    ['password', 'a', HIDDEN_VALUE],
  ])('of %s with the value %j is short and holds no secret', (field, value, shown) => {
    expect(formatValue(field, value)).toBe(shown);
  });

  it('of a line is hidden if its first word is no field', () => {
    expect(formatLine('geheimwort: a')).toBe(HIDDEN_VALUE);
    expect(formatLine('additionalProperties: a')).toBe(HIDDEN_VALUE);
  });
});

describe('the store', () => {
  const store = new ProfileStore(createFolder());
  beforeAll(() => {
    mkdirSync(store.folder);
    const files = { 'other.yaml': LAB, 'broken.yaml': 'name: a\nname: b\nname: c', 'Old Copy.yaml': LAB, notes: LAB };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(store.folder, name), text);
  });

  it('saves no text over a profile that is there', async () => {
    await expect(store.saveText(profileOf('other'), 'new.yaml')).rejects.toMatchObject({
      message: 'A saved profile named other already exists.',
      next: [expect.any(String), 'etcd-wizard profile show other'],
    });
    expect(await store.text('other')).toBe(LAB);
  });

  it('names both names of a profile in the file of another', async () => {
    const path = store.path('other');
    await expect(store.load('other')).rejects.toMatchObject({
      message: `${path} contains a profile with a different name.`,
      why: expect.stringMatching(/^name is "lab", but the file is named "other"\. /),
      next: [expect.any(String), `etcd-wizard profile import ${quote(path)}`],
    });
  });
});

it('refuses a file whose first byte is no text', () => {
  expect(read('\0').why).toBe('Line 1, column 1 contains bytes that are not valid UTF-8. Save the file as UTF-8.');
});

it('says why aliases cannot be resolved', () => {
  const text = `a: &a [1]\nb: &b [${'*a,'.repeat(20)}]\nc: [${'*b,'.repeat(20)}]`;
  expect(read(text).why).toContain('The aliases (*name) expand too much');
});

it('lists every valid consumer for an unknown one', () => {
  const { why } = read(`${LAB}consumers: [nomad]\n`);
  for (const kind of consumerKind.options) expect(why).toContain(kind);
});
