/** Whether data that could not be read counts as a loss. The hosts are fakes. */
import { describe, expect, it } from 'vitest';
import type { Allowed } from '../../src/plan/allowed.ts';
import { withDataLosses } from '../../src/plan/data-losses.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { healthyWorld } from './fixtures.ts';

function findUnreadData(allowed: Allowed) {
  const input = { ...healthyWorld().input, allowed };
  const comparison = { readings: [{ host: 'pi2', problem: 'Read error.' }], restored: undefined, earlier: [] };
  const { findings } = withDataLosses(input, planCluster(input), comparison);
  return findings.find(({ id }) => id === 'data-unread');
}

describe('the unreadable data of a voter in a serving cluster', () => {
  it('is only noted while the quorum keeps its data', () => {
    expect(findUnreadData({})).toMatchObject({ severity: 'note', hosts: ['pi2'] });
  });

  it('is a loss in a restore, which replaces the data of that quorum', () => {
    expect(findUnreadData({ newToken: 'new-token' })).toMatchObject({ severity: 'warn', hosts: ['pi2'], isLoss: true });
  });
});
