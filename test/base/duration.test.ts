import { describe, expect, it } from 'vitest';
import { parseDuration, SECONDS_PER_DAY } from '../../src/base/duration.ts';
import { describeValidity } from '../../src/wizard/questions/certificates.ts';

const NOW = Date.UTC(2026, 11, 20, 12);

describe('parseDuration', () => {
  it.each([
    ['90', 90],
    [' 5 Years ', 1825],
    ['5y', 1825],
    ['18 months', 547.5],
    ['1y 6mo', 547.5],
    ['2 weeks', 14],
    ['720h', 30],
    ['1 day, 12 hours', 1.5],
    ['5 ans', 1825],
    ['18 mois', 547.5],
    ['2 года 6 месяцев', 912.5],
    ['90 дней', 90],
    ['5 年', 1825],
    ['3个月 2 天', 93.25],
  ])('reads "%s" as %d days', (text, days) => {
    expect((parseDuration(text, SECONDS_PER_DAY) ?? 0) / SECONDS_PER_DAY).toBeCloseTo(days);
  });

  it.each(['', 'soon', '5 parsecs', '-5', '1e9', '5,5 y', 'years', '9'.repeat(50)])('refuses "%s"', (text) => {
    expect(parseDuration(text, 1)).toBeUndefined();
  });
});

describe('describeValidity', () => {
  it.each([
    ['1825', '1825 days (5 years), until 19 December 2031'],
    ['5 years', '1825 days (5 years), until 19 December 2031'],
    ['90 days', '90 days, until 20 March 2027'],
    ['5', '5 days, until 25 December 2026; for years, type "5 years"'],
    ['soon', undefined],
  ])('describes "%s"', (text, description) => {
    expect(describeValidity(text, NOW)).toBe(description);
  });
});

it('a span of time has at most 40 characters', () => {
  expect([37, 38].map((blanks) => parseDuration(`1${' '.repeat(blanks)}hr`, 1))).toEqual([3600, undefined]);
});
