/** The lab's table of parties takes many minutes, so its coverage is checked here. */
import { describe, expect, it } from 'vitest';
import { type Combination, isPossible, listCombinations, listPairs } from './lab/parties/pairs.ts';
import { TABLE } from './lab/parties/table.ts';

const covered = Object.entries(TABLE).flatMap(([setup, { rows }]) =>
  rows.flatMap(({ event, computer, cases }) =>
    cases.flatMap(({ party }) => (party ? [{ party, event, setup, computer } as Combination] : [])),
  ),
);

describe('the lab’s table of parties', () => {
  it('covers every possible pair', () => {
    const possible = new Set(listCombinations().filter(isPossible).flatMap(listPairs));
    expect([...possible.difference(new Set(covered.flatMap(listPairs)))]).toEqual([]);
  });

  it('has no row that it calls impossible', () => {
    expect(covered.filter((each) => !isPossible(each))).toEqual([]);
  });
});
