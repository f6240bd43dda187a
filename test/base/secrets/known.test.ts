import { beforeEach, expect, it } from 'vitest';
import { hideSecrets } from '../../../src/base/secrets/hide.ts';
import { forgetKnown, keepNamesReadable, registerSecret } from '../../../src/base/secrets/known.ts';

const SECRET = `q"7 'ß/x+&Zw`;

beforeEach(forgetKnown);

it('hides what this run read as a secret, in every form', () => {
  const forms = [
    SECRET,
    JSON.stringify(SECRET),
    encodeURIComponent(SECRET),
    SECRET.replaceAll("'", "'\\''"),
    ...['', 'a', 'ab', 'root:'].map((before) => Buffer.from(`${before}${SECRET}, and more`).toString('base64')),
    Buffer.from(SECRET).toString('base64url'),
  ];
  // Nothing else tells that it is one.
  for (const form of forms) expect(hideSecrets(`it is ${form} there`)).toContain(form);
  registerSecret(SECRET);
  for (const form of forms) expect(hideSecrets(`it is ${form} there`)).toContain('[left out]');
});

it('hides a plain word only where it stands alone', () => {
  registerSecret('cloudberry');
  expect(hideSecrets('pi@cloudberrypi answers cloudberry at cloudberry.home')).toBe(
    'pi@cloudberrypi answers [left out] at cloudberry.home',
  );
});

it('hides each new secret, and none that is the name of a host', () => {
  for (const secret of ['raven-one', 'raven-two']) {
    registerSecret(secret);
    expect(hideSecrets(`it is ${secret}`)).toBe('it is [left out]');
  }
  keepNamesReadable(['raven-two']);
  expect(hideSecrets('raven-one on raven-two')).toBe('[left out] on raven-two');
});

it('leaves what every text has', () => {
  for (const word of ['', ' ', 'pi', 'etcd', '1234', 'password']) registerSecret(word);
  expect(hideSecrets('the password of pi on port 1234 is for etcd')).toBe(
    'the password of pi on port 1234 is for etcd',
  );
});

it('hides the rest of a value in which another secret was found', () => {
  registerSecret('elder-flower');
  for (const text of [
    'passphrase: elder-flower X9-rest and',
    '--password="elder-flowerX9-rest"',
    '-u root:elder-flowerX9-rest',
  ])
    expect(hideSecrets(text)).not.toContain('X9');
});

it.each([
  ['a-1', false],
  ['a-1b', true],
  ['kiwi7', false],
  ['kiwi77', true],
])('takes %j for a secret: %s', (word, isHidden) => {
  registerSecret(` ${word}\n`);
  expect(hideSecrets(`it is ${word}`)).toBe(`it is ${isHidden ? '[left out]' : word}`);
});

it('hides the whole of a secret that begins with another one, and its whole form in JSON', () => {
  for (const secret of ['fig-9', 'fig-9-and-more', 'plum"8']) registerSecret(secret);
  expect(hideSecrets('fig-9-and-more <plum\\"8>')).toBe('[left out] <[left out]>');
});

it.each([
  ['', '[left out]Q=='],
  ['a', 'YW[left out]E='],
  ['ab', 'YWJ[left out]'],
])('leaves of the base64 of %j and a secret only what the neighbours share', (before, expected) => {
  registerSecret('medlar-741');
  expect(hideSecrets(Buffer.from(`${before}medlar-741`).toString('base64'))).toBe(expected);
});

it('shows the secrets of a former run, and hides its names if they are secrets now', () => {
  const text = 'sloe-1 sloe-2';
  const shown: string[] = [];
  for (const step of [
    () => registerSecret('sloe-1'),
    forgetKnown,
    () => [keepNamesReadable(['sloe-2']), registerSecret('sloe-2')],
    () => [forgetKnown(), registerSecret('sloe-2')],
  ]) {
    step();
    shown.push(hideSecrets(text));
  }
  expect(shown).toEqual(['[left out] sloe-2', text, text, 'sloe-1 [left out]']);
});
