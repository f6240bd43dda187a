/** How many members and which zones a cluster can lose without losing its quorum. */

import { describe, expect, it } from 'vitest';
import { reduce, startWizard } from '../../src/wizard/reducer.ts';
import { describeFaultTolerance, describeZones } from '../../src/wizard/zones.ts';

const zoned = (...zones: (string | undefined)[]) => zones.map((zone, index) => ({ name: `pi${index + 1}`, zone }));

describe('the fault tolerance summary', () => {
  it.each([
    [['a', 'b', 'c'], 'You can lose any single zone.'],
    [['a', 'b', 'c', 'a', 'b'], 'You can lose any single zone.'],
    [['a', 'a', 'b'], 'Losing zone a stops the cluster: fewer than 2 of 3 members would be left.'],
    [['a', 'a', 'b', 'b'], 'Losing zone a or b stops the cluster: fewer than 3 of 4 members would be left.'],
    [['a', 'a', 'a'], 'Losing zone a stops the cluster: fewer than 2 of 3 members would be left.'],
    [['a', 'b', undefined], 'Also set a zone for pi3 to see which zones you can lose.'],
    [['a', undefined, undefined], 'Also set a zone for pi2, pi3 to see which zones you can lose.'],
    [[undefined, undefined, undefined], undefined],
    [['a', 'b'], undefined],
    [['a'], undefined],
  ])('describes zones %j: %s', (zones, sentence) => {
    expect(describeZones(zoned(...zones))).toBe(sentence);
  });

  it('advises against an even number of members but lets the user continue', () => {
    expect(describeFaultTolerance(zoned('a', 'b', 'c', 'd'))).toBe(
      '4 members: tolerates 1 failure. 4 members tolerate no more failures than 3; use an odd number. You can lose any single zone.',
    );
    expect(describeFaultTolerance(zoned(undefined, undefined))).toMatch(
      /^2 members: both must be up\. Three members tolerate 1 failure/,
    );
    const two = reduce(startWizard(), { type: 'addHosts', text: '10.0.0.1, 10.0.0.2' });
    expect(reduce({ ...two, current: 'hosts' }, { type: 'next', text: '' }).current).toBe('addressing');
  });
});
