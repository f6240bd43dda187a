import { describe, expect, it } from 'vitest';
import { countDaysLeft, getDueTime, isRenewalDue } from '../../src/pki/expiry.ts';

const DAY = 86_400_000;

it.each([
  [1.5, 1],
  [1, 1],
  [0.5, 0],
  [0, -1],
  [-0.01, -1],
  [-1.04, -1],
  [-2.9, -2],
  [-3, -3],
])('countDaysLeft turns %s days from now into %s', (days, expected) => {
  expect(countDaysLeft(1000 * DAY + days * DAY, 1000 * DAY)).toBe(expected);
});

/** Of 90 days, the first one being day 0. */
const dates = { notBefore: 0, notAfter: 90 * DAY };
const leaf = { ...dates, isCa: false };
const ca = { ...dates, isCa: true };

describe('a renewal is due', () => {
  it.each([
    ['a leaf', 'two thirds', leaf, 60],
    ['a CA', 'nine tenths', ca, 81],
  ])('for %s from %s of its life on', (_what, _share, info, day) => {
    expect(getDueTime({ ...info, notBefore: 30 * DAY, notAfter: 120 * DAY })).toBe((day + 30) * DAY);
    expect([day * DAY - 1, day * DAY].map((now) => isRenewalDue(info, now))).toEqual([false, true]);
  });
});
