import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { getQuota } from '../../src/etcd/quota.ts';
import { addSize, forecastSize, isWorthDefragmenting, type SizeRecord } from '../../src/health/database-size.ts';
import { createSizeRecorder } from '../../src/health/size-log.ts';
import { createFolder } from '../create-folder.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const MB = 1_000_000;
const QUOTA = 2 * 2 ** 30;
/** Sizes in MB, measured each hour. */
const measure = (hours: number, size: (hour: number) => number): readonly SizeRecord[] =>
  Array.from({ length: hours }, (_, hour) => hour).reduce<readonly SizeRecord[]>(
    (known, hour) => addSize(known, { at: hour * HOUR, bytes: size(hour) * MB }),
    [],
  );

describe('the forecast of a full database', () => {
  it('counts the days that the growth leaves', () => {
    // Half of the quota, and 30 MB a day.
    const forecast = forecastSize(
      measure(10 * 24, (hour) => 800 + (30 / 24) * hour),
      QUOTA,
    );
    expect(forecast?.bytesPerDay).toBeCloseTo(30 * MB, -5);
    expect(forecast?.days).toBe(35);
  });

  it('leaves out the history that each compaction deletes', () => {
    expect(
      forecastSize(
        measure(10 * 24, (hour) => 500 + (hour % 2) * 200),
        QUOTA,
      ),
    ).toBeUndefined();
  });

  it('begins anew after much was deleted', () => {
    const forecast = forecastSize(
      measure(10 * 24, (hour) => (hour < 120 ? 1500 : 100 + (hour - 120) * 4)),
      QUOTA,
    );
    expect(forecast?.bytesPerDay).toBeCloseTo(96 * MB, -6);
  });

  it.each([
    ['one measurement', measure(1, () => 1000)],
    ['measurements of a few hours', measure(8, (hour) => 100 + hour * 100)],
    ['a database that shrinks', measure(100, (hour) => 1000 - hour)],
    ['a database that hardly grows', measure(1000, (hour) => 1000 + hour / 100)],
    ['none', []],
  ])('is not made from %s', (_, sizes) => expect(forecastSize(sizes, QUOTA)).toBeUndefined());

  it('forgets measurements after a month, and those of a clock that was ahead', () => {
    const known = measure(100 * 24, () => 5);
    expect(known.length).toBeLessThanOrEqual(120);
    expect(addSize(known, { at: DAY, bytes: 1 })).toEqual([{ at: DAY, bytes: 1 }]);
  });
});

it.each([
  [{}, QUOTA],
  [{ 'quota-backend-bytes': 0 }, QUOTA],
  [{ 'quota-backend-bytes': '4294967296' }, 4294967296],
  [{ 'quota-backend-bytes': -1 }, undefined],
  [{ 'quota-backend-bytes': 'much' }, undefined],
])('the quota by the settings %j is %s', (settings, expected) => expect(getQuota(settings)).toBe(expected));

it.each([
  ['much unused space', 1000, 300, true],
  ['some unused space', 1000, 800, false],
  ['a small database', 50, 5, false],
  ['some unused space near the quota', 2000, 1700, true],
  ['keys alone near the quota', 2000, 1950, false],
])('decides whether a defragmentation pays with %s', (_, size, used, expected) =>
  expect(isWorthDefragmenting({ dbBytes: size * MB, dbInUseBytes: used * MB }, QUOTA)).toBe(expected),
);

const folder = createFolder();

it.each([[{ bytes: 5 }], [{ at: 5 }], [null]])(
  'a log of sizes with the damaged entry %j is replaced by a private one',
  async (entry) => {
    const path = join(folder, 'database-sizes.json');
    writeFileSync(path, JSON.stringify([{ at: Date.now() - DAY, bytes: 1 }, entry]));
    await createSizeRecorder(folder)(7);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual([{ at: expect.any(Number), bytes: 7 }]);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  },
);
