/** Values by etcd's tuning guide, and what etcd itself refuses. */
import { describe, expect, it } from 'vitest';
import { adviseOnDisks, adviseOnTiming, computeTiming, findTimingProblem, parseTiming } from '../../src/etcd/tuning.ts';

describe('computeTiming', () => {
  it.each([
    ['an SSD in the same network', { fsyncMs: 2, roundTripMs: 0.3 }, 100, 1000],
    ['a disk at the limit', { fsyncMs: 10 }, 100, 1000],
    ['an SD card', { fsyncMs: 38 }, 100, 1000],
    ['a bad SD card', { fsyncMs: 120 }, 150, 1500],
    ['two cities', { roundTripMs: 60 }, 100, 1000],
    ['two continents, by the 10 times and 0.5 to 1.5 of etcd’s guide', { roundTripMs: 130 }, 200, 2000],
    ['an SD card and two continents', { fsyncMs: 40, roundTripMs: 130 }, 250, 2500],
    ['a disk so slow that etcd’s upper limits apply', { fsyncMs: 20_000 }, 5000, 50_000],
  ])('returns values that etcd accepts for %s', (_, measured, heartbeatMs, electionMs) => {
    expect(computeTiming(measured)).toEqual({ heartbeatMs, electionMs });
    expect(findTimingProblem(computeTiming(measured))).toBeUndefined();
  });
});

describe('findTimingProblem', () => {
  it.each([
    [undefined, undefined, undefined],
    [200, undefined, undefined],
    [250, undefined, 'election-timeout (1000 ms) must be at least five times heartbeat-interval (250 ms).'],
    ['250', '5000', undefined],
    [100, 499, 'election-timeout (499 ms) must be at least five times heartbeat-interval (100 ms).'],
    [100, 500, undefined],
    [0, undefined, 'heartbeat-interval must be greater than 0.'],
    [1000, 60_000, 'election-timeout (60000 ms) must be at most 50000 ms.'],
  ])('checks heartbeat interval %s with election timeout %s', (heartbeat, election, expected) => {
    const timing = parseTiming(heartbeat, election);
    expect(timing && findTimingProblem(timing)).toBe(expected);
  });

  it('leaves a value that is no number to etcd’s own check', () =>
    expect(parseTiming('much', undefined)).toBeUndefined());
});

describe('adviseOnTiming', () => {
  const measured = { roundTripMs: 130 };
  it.each([
    ['no values in the profile', undefined, true],
    ['values that are too low', { heartbeatMs: 100, electionMs: 1000 }, true],
    ['a sufficient heartbeat interval alone', { heartbeatMs: 200, electionMs: 1000 }, true],
    ['sufficient values', { heartbeatMs: 250, electionMs: 5000 }, false],
    ['the values advised for a round trip of 100 ms', computeTiming({ roundTripMs: 100 }), false],
  ])('advises higher values only where the profile needs them: %s', (_, present, expected) => {
    const lines = adviseOnTiming(measured, present);
    expect(lines.slice(-2)).toEqual(expected ? ['    heartbeat-interval: 200', '    election-timeout: 2000'] : []);
  });
});

describe('adviseOnDisks', () => {
  const present = { heartbeatMs: 100, electionMs: 1000 };
  it('returns nothing for fast disks', () =>
    expect(adviseOnDisks(new Map(Object.entries({ pi1: 0.8, pi2: 9.9 })), { present })).toEqual([]));

  it('reports a slow disk without timing values where etcd’s defaults suffice', () => {
    const lines = adviseOnDisks(new Map(Object.entries({ pi1: 2, pi2: 41.2 })), { present });
    expect(lines[0]).toBe('Slow disk: syncing one write takes pi2 41 ms (99th percentile); etcd needs under 10 ms.');
    expect(lines.join()).not.toContain('extraArgs');
  });

  it('advises the same values for all members, by the slowest disk and the round-trip time', () => {
    const lines = adviseOnDisks(new Map(Object.entries({ pi1: 130, pi2: 41, pi3: 3 })), { present, roundTripMs: 40 });
    expect(lines[0]).toContain('pi1 130 ms, pi2 41 ms');
    expect(lines.slice(-2)).toEqual(['    heartbeat-interval: 200', '    election-timeout: 2000']);
  });
});
