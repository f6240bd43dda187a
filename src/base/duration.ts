/** Parses durations as users type them, in any supported language. */

const SECOND = 1;
const HOUR = 3600;
const DAY = 24 * HOUR;

/**
 * Each unit's spellings in English, French, Russian and Chinese, and its length in seconds. `m` means minutes, as in Go
 * and systemd.
 */
const UNITS: readonly (readonly [name: RegExp, seconds: number])[] = [
  [/^ms$/, SECOND / 1000],
  [/^(s(ec(onde?)?s?)?|с(ек(унд[аы]?)?)?|秒)$/, SECOND],
  [/^(m(in(ute)?s?)?|м(ин(ут[аы]?)?)?|分钟?)$/, 60],
  [/^(h((ou)?rs?|eures?)?|ч(ас(а|ов)?)?|小时)$/, HOUR],
  [/^(d(ays?)?|j(ours?)?|д(н|ень|ня|ней)?|[天日])$/, DAY],
  [/^(w((ee)?ks?)?|sem(aines?)?|нед(ел[яиь])?|周|星期)$/, 7 * DAY],
  [/^(mo(nths?|is)?|мес(яц(а|ев)?)?|个?月)$/, (365 / 12) * DAY],
  [/^(y((ea)?rs?)?|ans?|années?|г(ода?)?|лет|年)$/, 365 * DAY],
];

export const SECONDS_PER_DAY = DAY;

/**
 * `90`, `5 years`, `1y 6mo`, `1h30m`, `2.5 days`.
 * @param defaultUnit the unit of a bare number, in seconds
 * @returns seconds; undefined if the text is not a duration
 */
export function parseDuration(text: string, defaultUnit: number): number | undefined {
  const input = text.trim().toLowerCase();
  if (input.length > 40) return undefined;
  if (/^\d+(\.\d+)?$/.test(input)) return Number(input) * defaultUnit;
  // Anything else must be a series of numbers, each followed by its unit.
  if (!/^(\d+(\.\d+)?\s*\p{L}+[\s,]*)+$/u.test(input)) return undefined;
  let seconds = 0;
  for (const [, count, unitName = ''] of input.matchAll(/(\d+(?:\.\d+)?)\s*(\p{L}+)/gu)) {
    const unit = UNITS.find(([spellings]) => spellings.test(unitName));
    if (unit === undefined) return undefined;
    const [, unitSeconds] = unit;
    seconds += Number(count) * unitSeconds;
  }
  return seconds;
}
