import { describe, expect, it } from 'vitest';
import { type ClockReading, CONTROLLER_CLOCK, findTrueClock, getClockError } from '../../src/base/clocks.ts';

const synchronised = (skewMs: number): ClockReading => ({ skewMs, errorMs: 5, synchronised: true });
const unknown = (skewMs: number): ClockReading => ({ skewMs, errorMs: 5 });
const unset = (skewMs: number): ClockReading => ({ skewMs, errorMs: 5, synchronised: false });

describe('the wrong clock', () => {
  it.each<[string, ClockReading[], own: number, hosts: number[]]>([
    ['this computer’s, beside one synchronised host', [synchronised(40_000)], -40_000, [0]],
    ['the host’s, if nothing sets it', [unset(40_000)], 0, [40_000]],
    ['this computer’s, if two hosts agree', [unknown(-40_000), unknown(-40_000)], 40_000, [0, 0]],
    ['the hosts’, if they agree but nothing sets them', [unset(-40_000), unset(-40_000)], 0, [-40_000, -40_000]],
    ['the hosts’, if only one of them may be set', [unset(40_000), unknown(40_000)], 0, [40_000, 40_000]],
    ['every other one, beside one synchronised host', [unset(0), unset(0), synchronised(-9000)], 9000, [9000, 9000, 0]],
    ['the one further from this computer’s', [synchronised(3), synchronised(60_000)], 0, [0, 59_997]],
    ['the outer ones of three', [-9000, -5000, 2000].map(synchronised), 5000, [-4000, 0, 7000]],
    ['the outer ones of three that are ahead', [2000, 5000, 9000].map(synchronised), -5000, [-3000, 0, 4000]],
    ['none within the error of the measurement', [{ skewMs: 2500, errorMs: 2000 }], 0, [0]],
  ])('is %s', (_title, hosts, own, expected) => {
    const right = findTrueClock(hosts);
    expect(getClockError(CONTROLLER_CLOCK, right)).toBe(own);
    expect(hosts.map((each) => getClockError(each, right))).toEqual(expected);
  });
});
