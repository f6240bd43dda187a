import { expect, it } from 'vitest';
import { parseYesNo } from '../../src/base/yes-no.ts';

it('an answer counts in any case and between blanks', () => {
  expect([' Yes ', 'НЕТ\r', 'maybe'].map(parseYesNo)).toEqual([true, false, undefined]);
});
