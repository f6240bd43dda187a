import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { keepNumberTexts } from '../../src/base/yaml-numbers.ts';

it('a number stays as it was written where its value would be written otherwise', () => {
  const document = parseDocument('[1.10, 0042, 42, true]');
  keepNumberTexts(document);
  expect(document.toJS()).toEqual(['1.10', '0042', 42, true]);
});
